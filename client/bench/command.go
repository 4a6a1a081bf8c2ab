package bench

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"runtime/pprof"

	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/running"
	"paxbank/client/record/events"
	"paxbank/client/support/userfile"
	"paxbank/internal/auth"
	"paxbank/internal/topology"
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

// gcPercent makes the garbage collector of the load generator run less often. With the
// default, it takes a tenth of the CPU time with unary calls, on a machine that is shared
// with the nodes. Above memoryLimit it runs as often as necessary. The echo process of the
// baseline has the same settings.
const (
	gcPercent   = 800
	memoryLimit = 1 << 30
)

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
	// Before is the baseline to compare with, or nil.
	Before *Stored
	// Save keeps a benchmark that has passed on an idle machine, once its files are written. Its error ends the command. It
	// may be nil.
	Save func() error
	// Flags are the names of the flags that the user gave, such as --rate.
	Flags []string
	// Commit and Host describe the program and the machine.
	Commit, Host string
	// Processes is called with the started processes, and with nil when they have ended. It
	// may be nil.
	Processes func(*launch.Processes)
	// Facts gets each stall and crash. It may be nil.
	Facts events.Sink
	// Machine is where the nodes run; nil is this one.
	Machine running.Host

	watch *launch.Watch // set by Run
}

// Run runs the benchmark and returns the exit code: 0 when every run passed, 1
// when a check found something wrong, a node crashed or a threshold was missed, 2 when something is unknown or a run is
// void, 64 for wrong usage, 69 when nodes could not be started or reached, 70 with a full disk
// or after an internal error, 130 when ctx ended. The error is a message for the user.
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
	env.Machine = cmp.Or[running.Host](env.Machine, running.Local{})
	env.watch = &launch.Watch{Dir: env.Dir, Probe: env.Machine.Probe, EndsOnCrash: !c.Serve} // with --serve, the user may end nodes
	ctx, stopWatching := env.watch.Start(ctx)
	defer stopWatching()

	points, err := c.checked(env)
	if err != nil {
		return exitUsage, err
	}
	if c.CPUProfile != "" {
		if err := keepProfile(c.CPUProfile, env.Stderr); err != nil {
			return exitUsage, fmt.Errorf("--cpuprofile: %w", err)
		}
		f, err := os.OpenFile(c.CPUProfile, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o666&userfile.Audience(filepath.Dir(c.CPUProfile)))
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
	case len(c.Sweep) > 0:
		return c.sweep(ctx, env, points)
	}
	result, code, err := points[0].measure(ctx)
	if result == nil {
		return code, err
	}
	return result.ending(points[0].before).conclude(&env, c.JSON, code, err)
}
