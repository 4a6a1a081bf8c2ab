package load

// Others measures the share of the processors that programs outside a tree of processes use between Start and Stop.
// A process of the tree that ends in between counts as another program. The zero value is ready.
type Others struct {
	pid           int
	before, after sample
}

// Start begins to measure, for a process and its descendants.
func (o *Others) Start(pid int) {
	r := machine()
	o.pid, o.before = pid, r.sample(pid)
}

// Stop ends the measurement.
func (o *Others) Stop() {
	r := machine()
	o.after = r.sample(o.pid)
}

// Share returns a fraction of 1. It is not known if the system does not tell, or the time is too short for its counters.
func (o *Others) Share() (share float64, known bool) { return o.share(machine().CPUs) }

func (o *Others) share(cpus float64) (share float64, known bool) {
	elapsed := o.after.at.Sub(o.before.at)
	if len(o.before.threads) == 0 || o.after.used == 0 || elapsed < watchWindow {
		return 0, false
	}
	used := o.after.used - o.before.used
	for id, thread := range o.after.threads {
		used -= thread.ran - o.before.threads[id].ran
	}
	return min(max(used.Seconds()/elapsed.Seconds()/cpus, 0), 1), true
}
