package harness

import (
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/runner"
	"paxbank/client/nodes/running"
	"paxbank/client/report/mergedlog"
	"paxbank/client/support/load"
)

// Host is the machine on which a run takes place: this one, or one in memory.
type Host interface {
	running.Host
	// NewRunner returns what executes sets on nodes.
	NewRunner(runner.Options) (SetRunner, error)
	// Consoles starts the processes and terminals of a console. With nil they are real.
	Consoles() operator.StartHost
	// Follow reads what the processes print into a directory. It may return nil.
	Follow(dir string, live *mergedlog.Live) *mergedlog.Follower

	// Processors returns the number of processors that the run may use.
	Processors() float64
	// Contention measures how many times longer a computation takes now than on an idle machine.
	Contention() float64
	// Delay returns how long the watched processes have had to wait for processors since a moment.
	Delay(watch *load.Watch, since time.Time) load.Delay
	// Copies returns how many further banks like one that runs there is room for.
	Copies(running.Processes) int
}

// ThisMachine is the Host of a real run.
type ThisMachine struct{ running.Local }

// NewRunner returns a runner.
func (ThisMachine) NewRunner(o runner.Options) (SetRunner, error) {
	created, err := runner.New(o)
	if err != nil {
		return nil, err
	}
	return created, nil
}

// Consoles returns nil.
func (ThisMachine) Consoles() operator.StartHost { return nil }

// Follow follows the files of a directory.
func (ThisMachine) Follow(dir string, live *mergedlog.Live) *mergedlog.Follower {
	return mergedlog.Follow(dir, live)
}

// Processors allows for the limits of a container.
func (ThisMachine) Processors() float64 { return load.Processors() }

// Contention takes a fifth of a second.
func (ThisMachine) Contention() float64 { return launch.Contention() }

// Delay asks the watch.
func (ThisMachine) Delay(watch *load.Watch, since time.Time) load.Delay { return watch.Delay(since) }

// Copies asks the processes, which must be running.
func (ThisMachine) Copies(processes running.Processes) int { return processes.Copies() }
