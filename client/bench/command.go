package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"runtime/pprof"
	"time"

	"paxbank/client/internal/nodes/control"
	"paxbank/client/launch"
	"paxbank/internal/auth"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// The exit codes of Run.
const (
	exitPass        = 0
	exitFail        = 1
	exitUnknown     = 2
	exitUsage       = 64
	exitNodes       = 69
	exitInternal    = 70
	exitInterrupted = 130
)

// Values of --fault.
const (
	faultPause = "pause"
	faultKill  = "kill"
)

// gcPercent makes the garbage collector of the load generator run less often. With the
// default, it takes a tenth of the CPU time with unary calls, on a machine that is shared
// with the nodes. Above memoryLimit it runs as often as necessary. The echo process of the
// baseline has the same settings.
const (
	gcPercent   = 800
	memoryLimit = 1 << 30
)

// Command is `client bench`, filled in by the command line.
type Command struct {
	Preset       string         `arg:"" optional:"" placeholder:"PRESET" help:"A named workload: course-200, course-2000, course-30000, course-5x5, smallbank, ycsb-a, ycsb-b or ycsb-c. Flags override its settings. The preset cost runs no load, and counts the message delays, messages and bytes of one transfer. Default: transfers between random items of one cluster."`
	Transactions *int64         `placeholder:"N" help:"Measure N operations (transfers and reads), instead of for a --duration."`
	Duration     *time.Duration `placeholder:"10s" help:"How long to measure (default 10s)."`
	Warmup       *time.Duration `placeholder:"2s" help:"How long the load runs before the measurement begins (default 2s; 0s with --transactions)."`
	Clients      *int           `placeholder:"N" help:"Number of simulated clients (default 16)."`
	Inflight     *int           `placeholder:"N" help:"How many operations each client has in flight, that is, sent and not yet answered (default 256; 8 with --unary; with --rate, 16,384 for all clients together). Without --clients, --inflight, --rate and --fail, paxbank chooses the load: it lowers the load if the bank is overloaded, and also measures the latency of one operation at a time."`
	Rate         float64        `placeholder:"N" help:"Start N operations per second, however slow the bank is (an open loop). Latency counts from the scheduled start. Default: a client starts an operation whenever one of its operations has ended (a closed loop)."`
	Arrivals     string         `enum:"poisson,constant" default:"poisson" help:"With --rate: the gaps between operations are random (poisson) or equal (constant)."`
	Unary        bool           `help:"Send each transfer and read as a gRPC call of its own, instead of on a stream."`
	Read         *float64       `placeholder:"%" help:"Percentage of the operations that are reads, such as 20."`
	ReadLevel    string         `enum:"linearizable,quorum,session,eventual" default:"linearizable" help:"Consistency level of reads: linearizable, quorum, session or eventual. Session and eventual reads are spread over all nodes."`
	Cross        *float64       `placeholder:"%" help:"Percentage of the transfers that go across clusters (cross-shard), such as 20. The others stay within a cluster (intra-shard)."`
	Skew         *float64       `placeholder:"0…1" help:"How strongly operations favour a few items of each cluster: the exponent of a Zipf distribution. 0 favours none, and 0.99 is strongly skewed."`
	Hot          string         `placeholder:"80:20" help:"Hot items: 80:20 sends 80 % of the accesses to 20 % of the items."`
	Groups       *int           `placeholder:"N" help:"Divide the items at random into N groups that the bank is not told about. 90 % of the transfers stay within a group, so resharding can make them cheaper."`
	Reshard      time.Duration  `placeholder:"10s" help:"This long after the measurement begins, move items so that fewer transfers go across clusters, and report the throughput before and after. Default workload: --groups 300."`
	Seed         uint64         `default:"1" help:"Seed of the random operations."`
	Repeat       int            `default:"1" help:"Number of runs, each on a fresh bank. Prints the medians, and from 6 runs on their 95 % confidence intervals."`
	Sweep        string         `placeholder:"rate=1000,2000" help:"Measure once for each value of one flag: rate, clients, inflight, cross, read, skew, delay, clusters, nodes-per-cluster or items. Prints a row for each value, and writes report.html, sweep.csv and the plot sweep.svg."`
	Threshold    []string       `sep:"none" placeholder:"'p99 cross <=20ms'" help:"End with exit code 1 unless this limit is met. Write a measure and a comparison, as in 'throughput >=1000'. The measures are throughput, the latencies mean, p50, p90, p95, p99, p99.9 and max, failover (with --fail), and failed (the share of operations that were aborted or got no answer, as in 'failed <=1%'). A word after a latency selects operations: intra (within a cluster), cross, read, or healthy (those that met no failed leader). 'healthy <=1s' limits the slowest healthy operation. Limits apply to the main load, not to the light load after it. With 'bench cost', write delays, messages or bytes, then intra or cross, as in 'delays cross <=10'. May be repeated."`
	Serve        bool           `help:"Measure nothing: keep a fresh bank running for a client of your own until Ctrl-C. Prints the addresses and grpcurl commands."`
	Fail         []string       `placeholder:"n1@5s" help:"Fail a node, or a role such as c1.leader, this long after the measurement begins. May be repeated."`
	Recover      []string       `placeholder:"n1@8s" help:"Recover a failed node at this time. Name the node as in --fail."`
	Fault        string         `enum:"pause,kill" default:"pause" help:"How nodes fail: pause (disconnect) or kill (kill -9, restarted from its disk)."`
	Deadline     time.Duration  `default:"5s" help:"How long an operation may take, counted from its scheduled start."`
	Delay        string         `placeholder:"20ms" help:"Delay every message between nodes by this time, one way. 1ms,40ms means 1ms within a cluster and 40ms between clusters. 'bench cost' tries delays from a twentieth of this time to twice this time, and takes 40ms by default."`
	Compare      []string       `placeholder:"RUN_DIR" help:"Compare the result with the earlier benchmark in this directory, and draw both in the report. Given twice, it compares two stored benchmarks and measures nothing."`
	Floor        bool           `help:"Also measure a baseline without any bank: how many disk syncs, gRPC calls and streamed messages this machine can do."`
	JSON         bool           `name:"json" help:"Print only the result, as JSON."`
	CPUProfile   string         `name:"cpuprofile" placeholder:"FILE" help:"Write a CPU profile of paxbank itself."`
	Profile      string         `placeholder:"DIR" help:"Write CPU, allocation, mutex and block profiles of every node and of paxbank for the measured time, such as n1.cpu.pprof. Reference server only."`
	EchoServer   bool           `hidden:"" help:"Serve as the echo process of --floor."`
}

// Env is the environment of a benchmark.
type Env struct {
	Stdin          io.Reader // of the echo process
	Stdout, Stderr io.Writer
	// Progress replaces the progress line; "" clears it. It may be nil.
	Progress func(string)
	// Topology is the topology that the user chose, with addresses if Attach is set; nil
	// selects that of the preset, or the default.
	Topology *topology.Topology
	// ShapedByCourse: Topology is that of a course and not of flags, so a preset's own shape comes first.
	ShapedByCourse bool
	// Program and Course name the nodes and the course for people. They may be empty.
	Program, Course string
	// Command starts a node, with {id}, {listen} and {data} in its arguments; empty
	// for our own server. Name is the command as the user gave it.
	Command []string
	WorkDir string // as in package launch
	Name    string
	// Attach uses nodes that are already running.
	Attach bool
	// FaultCommand stops and starts these; see launch.Hosts. It may be empty.
	FaultCommand []string
	// Access has the credentials for the nodes; nil means none. Nodes that Run starts also
	// get a control token.
	Access *auth.Access
	// Dir is an existing directory for the files of the run, the logs of the nodes and,
	// while they run, their data.
	Dir string
	// Before is an earlier benchmark to compare with, or nil.
	Before *Result
	// Flags are the names of the flags that the user gave, such as --rate.
	Flags []string
	// Commit and Host describe the program and the machine.
	Commit, Host string
	// Processes is called with the started processes, and with nil when they have ended. It
	// may be nil.
	Processes func(*launch.Processes)
}

// Check returns what is wrong with the flags. It creates nothing.
func (c *Command) Check(env Env) error {
	_, err := c.checked(env)
	return err
}

// checked checks the flags, and returns the benchmarks that they ask for.
func (c *Command) checked(env Env) ([]*point, error) {
	if c.Repeat < 1 {
		return nil, errors.New("--repeat must be at least 1")
	}
	if c.CPUProfile != "" {
		if _, err := os.Stat(filepath.Dir(c.CPUProfile)); err != nil {
			return nil, fmt.Errorf("--cpuprofile: %w", err)
		}
	}
	if c.Serve {
		if err := checkServe(c.Preset, env.Flags); err != nil {
			return nil, err
		}
	}
	if c.Preset == costPreset {
		plan, err := c.checkCost(&env)
		return []*point{{command: *c, env: env, plan: plan}}, err
	}
	return c.points(env)
}

// Run runs the benchmark and returns the exit code: 0 when every run passed, 1
// when a check found something wrong or a threshold was missed, 2 when something is unknown or a run is
// void, 64 for wrong usage, 69 when nodes could not be started or reached, 70 after an
// internal error, 130 when ctx ended. The error is a message for the user.
func (c *Command) Run(ctx context.Context, env Env) (exitCode int, err error) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(memoryLimit)
	}
	if c.EchoServer {
		if err := serveEcho(env.Stdin, env.Stdout); err != nil {
			return exitInternal, err
		}
		return exitPass, nil
	}
	if env.Progress == nil {
		env.Progress = func(string) {}
	}
	env.Stderr = cmp.Or(env.Stderr, io.Discard)
	if env.Processes == nil {
		env.Processes = func(*launch.Processes) {}
	}
	points, err := c.checked(env)
	if err != nil {
		return exitUsage, err
	}
	if c.CPUProfile != "" {
		f, err := os.Create(c.CPUProfile)
		if err != nil {
			return exitUsage, fmt.Errorf("--cpuprofile: %w", err)
		}
		defer f.Close()
		if err := pprof.StartCPUProfile(f); err != nil {
			return exitInternal, err
		}
		defer pprof.StopCPUProfile()
	}
	switch {
	case c.Serve:
		return serve(ctx, points[0])
	case c.Preset == costPreset:
		return c.cost(ctx, env, points[0].plan)
	case c.Sweep != "":
		return c.sweep(ctx, env, points)
	}
	result, code, err := points[0].measure(ctx)
	if result == nil {
		return code, err
	}
	show := func(w io.Writer) error { return result.printBrief(w, env.Before) }
	if c.JSON {
		show = result.json
	}
	if err := show(env.Stdout); err != nil {
		return exitInternal, fmt.Errorf("printing: %w", err)
	}
	return cmp.Or(code, result.exitCode()), err
}

// point is one benchmark: the only one of a command, or that for one value of a sweep.
type point struct {
	command Command
	env     Env
	plan    *plan
	value   float64 // in a sweep
}

// measure starts the bank, executes the runs and writes their files. If it has to stop early, it
// returns an exit code other than exitPass, and the result of the runs that have finished, if any.
func (p *point) measure(ctx context.Context) (result *Result, exitCode int, err error) {
	result = &Result{Schema: Schema, Started: time.Now().UTC().Truncate(time.Second)}
	var s *setup
	for err == nil && len(result.Runs) == 0 {
		// A lower load gets new nodes, since the old ones may still work on their backlog.
		if s, err = open(ctx, p.plan, p.env); err == nil {
			result.Runs, err = p.runs(ctx, s)
			s.close()
		}
	}
	p.env.Progress("")
	switch {
	case ctx.Err() != nil:
		exitCode, err = exitInterrupted, nil
	case err != nil:
		exitCode = exitNodes
	case s.profiled != nil:
		exitCode, err = exitInternal, s.profiled
	}
	if len(result.Runs) == 0 {
		return nil, exitCode, err
	}
	result.Settings = p.plan.settings
	result.summarise()
	result.checkThresholds(p.plan.thresholds)
	if p.env.Dir != "" {
		if err := result.write(p.env.Dir, p.env.Before); err != nil {
			return result, exitInternal, err
		}
	}
	return result, exitCode, err
}

// runs executes the runs. It returns none if the load had to be lowered, because all must have the same.
func (p *point) runs(ctx context.Context, s *setup) (runs []*Run, err error) {
	for n := range p.command.Repeat {
		run, err := s.repetition(ctx, &p.command, n)
		if err != nil {
			return runs, err
		}
		if p.lowerLoad(run) {
			return nil, nil
		}
		runs = append(runs, run)
	}
	return runs, nil
}

// setup is a running bank with its plan and environment.
type setup struct {
	plan      *plan
	env       Env
	bank      *bank
	processes *launch.Processes
	temp      string // temporary directory, if Env.Dir is empty
	dir       string
	// profiled is the error of the profiler.
	profiled error
}

// logs returns the directory of the nodes' logs.
func (s *setup) logs() string { return filepath.Join(s.dir, "nodes") }

// open starts the nodes, or attaches to running ones.
func open(ctx context.Context, p *plan, env Env) (s *setup, err error) {
	s = &setup{plan: p, env: env, dir: env.Dir}
	defer func() {
		if err != nil {
			s.close()
		}
	}()
	if s.dir == "" {
		if s.temp, err = os.MkdirTemp("", "paxbank-bench-"); err != nil {
			return s, err
		}
		s.dir = s.temp
	}
	t, access := p.topology, env.Access
	if env.Attach {
		if err := access.Check(ctx, t.Nodes()); err != nil {
			return s, err
		}
	} else {
		env.Progress(fmt.Sprintf("starting %d nodes", len(t.Nodes())))
		command := env.Command
		if p.settings.Profiled {
			if command, err = profileCommand(command); err != nil {
				return s, err
			}
		}
		s.processes, err = launch.Start(ctx, launch.Config{
			Topology: t, Command: command, WorkDir: s.env.WorkDir, Access: access, LogDir: s.logs(), DataDir: filepath.Join(s.dir, "data"),
		})
		if err != nil {
			return s, err
		}
		s.env.Processes(s.processes)
		t, access = s.processes.Topology(), s.processes.Access()
	}
	s.bank, err = connect(t, access)
	if err == nil && p.proxied {
		err = s.startProxy()
	}
	return s, err
}

// close stops what open started.
func (s *setup) close() {
	if s.bank != nil {
		s.release()
		s.bank.close()
	}
	if s.processes != nil {
		s.env.Progress("stopping the nodes")
		s.processes.Stop()
		s.env.Processes(nil)
		s.env.Progress("")
	}
	if s.temp != "" {
		os.RemoveAll(s.temp)
	}
}

// release leaves attached nodes as a working bank.
func (s *setup) release() {
	if !s.env.Attach {
		return
	}
	var hosts control.Restarter
	if len(s.env.FaultCommand) > 0 {
		hosts = launch.NewHosts(s.env.FaultCommand, s.plan.topology, s.env.Access)
	}
	if err := s.bank.control.Release(hosts, false); err != nil {
		s.env.Progress("")
		fmt.Fprintln(cmp.Or(s.env.Stderr, io.Discard), err)
	}
}

// repetition executes one run on a fresh bank.
func (s *setup) repetition(ctx context.Context, c *Command, n int) (*Run, error) {
	var baseline *Baseline
	if c.Floor {
		var err error
		if baseline, err = measureBaseline(ctx, s.dir, len(s.bank.nodes), s.plan.load, baselineDuration, s.env.Progress); err != nil {
			return nil, err
		}
	}
	if err := s.restartKilled(ctx); err != nil {
		return nil, err
	}
	s.env.Progress("resetting the nodes")
	if err := s.bank.reset(ctx); err != nil {
		return nil, s.plan.blameDelay(err)
	}
	if n == 0 && len(s.plan.events) > 0 {
		if err := s.bank.rehearseElection(ctx); err != nil {
			return nil, err
		}
	}
	l := s.plan.load
	if err := s.chooseStreams(ctx, &l); err != nil {
		return nil, err
	}
	if l.reshard > 0 && l.unary {
		return nil, errors.New("--reshard needs nodes that implement SubmitStream")
	}
	e := newEngine(l, s.bank)
	before, err := s.bank.applied(ctx)
	if err != nil {
		return nil, err
	}
	m := &measurement{setup: s, engine: e, nemesis: &nemesis{engine: e, events: s.plan.events}, resharding: &resharding{engine: e, at: l.reshard}}
	switch {
	case c.Fault != faultKill:
	case s.env.Attach:
		m.nemesis.killer = launch.NewHosts(s.env.FaultCommand, s.plan.topology, s.env.Access)
	default:
		m.nemesis.killer = s.processes
	}
	if c.Profile != "" {
		if m.profiler, err = newProfiler(c.Profile, l.duration, s.logs(), s.bank.nodes); err != nil {
			return nil, err
		}
		defer m.profiler.stop()
	}
	title := fmt.Sprintf("run %d of %d", n+1, c.Repeat)
	runErr := m.run(ctx, title)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	s.env.Progress("checking balances and replicas")
	all := e.result()
	a := e.audit(ctx, before, all.commits)
	if ctx.Err() != nil { // the checks were cut short
		return nil, ctx.Err()
	}
	if err := s.undelayed(all); err != nil && !a.failed() {
		return nil, err // its figures would claim a delay that it did not have
	}
	if runErr != nil {
		a.problems = append(a.problems, runErr.Error())
	}
	run := m.result(all, a)
	if run.Verdict == Pass && c.measuresLightLoad() && run.lowered(&l) == 0 {
		light, checks := s.measureLightLoad(ctx, e, run.Seconds, title)
		if checks.failed() {
			run = m.result(all, checks) // a wrong bank has no rates, whichever load has shown the mistake
		} else {
			run.LightLoad = light
		}
	}
	if baseline != nil {
		baseline.compare(run, &l)
		run.Baseline = baseline
	}
	if run.FsyncsPerS != nil {
		s.plan.settings.Fsync = "synced writes, as the nodes count them"
	}
	return run, nil
}

// chooseStreams selects unary calls where the nodes implement no stream.
func (s *setup) chooseStreams(ctx context.Context, l *load) error {
	const none = "unary (no stream is offered)"
	if l.unary {
		return nil
	}
	submits, err := s.bank.supports(ctx, pb.Bank_SubmitStream_FullMethodName)
	if err != nil {
		return err
	}
	if !submits {
		l.unary, s.plan.settings.Submission = true, none
	}
	if !l.mix.HasReads() {
		return nil
	}
	reads, err := s.bank.supports(ctx, pb.Bank_ReadStream_FullMethodName)
	if err != nil {
		return err
	}
	if !reads || l.unary {
		l.unaryReads, s.plan.settings.Reads = true, none
	}
	return nil
}

// restartKilled restarts nodes that an earlier run has killed.
func (s *setup) restartKilled(ctx context.Context) error {
	if s.processes == nil {
		return nil
	}
	for id := range s.processes.Ended() {
		address, err := s.processes.Restart(ctx, id)
		if err != nil {
			return err
		}
		if err := s.bank.moved(id, address); err != nil {
			return err
		}
	}
	s.bank.topology = s.processes.Topology()
	return nil
}
