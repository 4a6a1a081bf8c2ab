package operator

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"paxbank/client/internal/consoles/handout"
	"paxbank/client/internal/consoles/operator/screen"
	"paxbank/client/internal/consoles/operator/supervisor"
	"paxbank/client/internal/consoles/operator/trust"
	"paxbank/client/internal/support/sleep"
	"paxbank/client/sandbox"
	"paxbank/client/transcript"
	"paxbank/internal/topology"
)

// Options say what is run.
type Options struct {
	Console *transcript.Console
	// Topology is the bank; nil is the default one.
	Topology *topology.Topology
	// TestSet has the rows of the sets, and Name is the name of the file that the program reads.
	TestSet []byte
	Name    string
	// Dir is a directory for the files of the program. It is created, and removed by Close.
	Dir string
	// Logs is a directory where the output of each process is appended to NAME.log; "" for none.
	Logs string
	// Note is written to each log before the output, as a line of its own.
	Note string
	// Project is the directory of a project without a sandbox; "" is the working directory.
	Project string
	// Sandbox contains the program; nil runs it with the rights of this process.
	Sandbox *sandbox.Policy
	// Separate: without a sandbox, the program still shares no port, process or file with another session. It must
	// run in a copy. See CanSeparate.
	Separate bool
	// Follow is given the process below which all others run. It may be nil. stop is called before they end.
	Follow func(pid int) (stop func())
	// Silent: the terminal does not repeat what is typed.
	Silent bool
	// WarmUp is a pause between the start of the servers and the first set.
	WarmUp time.Duration
	// BeforeClient: that pause comes before the client is started, and not at its first prompt.
	BeforeClient bool
	// Timed: the session notes its Times, and does not wait for silence after a prompt if it has its answer.
	Timed bool
	// Progress is told what is being waited for. It may be nil.
	Progress func(string)
	// InCopy: it runs in a copy of the project, also if the description does not ask for that.
	InCopy bool
	// WhenReady is called before the client is started, when all other processes are ready. It may be nil.
	WhenReady func(*Session) error
	// Ports are those that earlier starts have shown. They are waited for, like those of the description.
	Ports trust.Ports
	// Grace is how long a set is awaited beyond the deadline.
	Grace time.Duration
	// Extension, unless nil, is called if a program is still busy at the deadline for its prompt. It returns how much
	// longer the prompt is awaited, and a function that is called afterwards.
	Extension func() (time.Duration, func())
	// StartDeadline, unless 0, replaces the description's deadline for the waits and pauses of a start. A search
	// shortens that, and a bank that had no time to get ready would fail every candidate.
	StartDeadline time.Duration
	// Host replaces real processes and terminals, for tests. It may be nil.
	Host StartHost

	watcher  *watcher              // or nil
	launched func() (ended func()) // Setting.Launched
}

func (o *Options) sandboxed() bool { return o.Sandbox != nil && o.Sandbox.Mode != sandbox.None }

// project returns the directory of the project itself.
func (o *Options) project() string {
	if o.Sandbox != nil {
		return o.Sandbox.Work
	}
	return cmp.Or(o.Project, ".")
}

// Session is a running program.
type Session struct {
	Options
	supervisor Host
	unfollow   func() // or nil
	unlaunch   func() // or nil
	policy     *sandbox.Policy
	testset    string // its path, as the program knows it
	copied     string // directory with the copy of the project, or ""
	plainDir   string // directory that holds the test set in place of Dir, or ""

	client    *terminal
	terminals []*terminal   // the client's too
	changed   chan struct{} // a terminal has more
	awaiting  *promptWait   // or nil
	polled    time.Time
	questions map[string]bool // unfinished lines at which a program has waited for input

	started  time.Time            // when all processes were
	listened transcript.Listening // before the steps of its start

	down map[string]bool // nodes that were told to fail
	// blocked has the items of typed transfers without a majority, which may stay locked.
	blocked map[int64]bool
	set     setState
	turns   *turns // or nil

	typedAt map[int]time.Time // see Times
}

// Start starts the processes, and waits for the first prompt if that comes before the first set.
// The session is not nil if anything was started: it has what was printed, also after an error.
func Start(ctx context.Context, o Options) (*Session, error) {
	forSets := o.Console
	if o.StartDeadline != 0 {
		o.Console = WithDeadline(forSets, o.StartDeadline)
	}
	s, err := startUpToFirstSet(ctx, o)
	if s != nil {
		s.Console = forSets
	}
	return s, err
}

// WithDeadline returns a copy of a description with another deadline.
func WithDeadline(c *transcript.Console, deadline time.Duration) *transcript.Console {
	changed := *c
	changed.Deadline = deadline
	return &changed
}

func startUpToFirstSet(ctx context.Context, o Options) (*Session, error) {
	s, err := start(ctx, o)
	if err != nil {
		return s, err
	}
	if c := o.Console; c.RunsFirst && c.Load == nil {
		if c.Listening[transcript.BeforeLoad] != nil { // an answer begins the first set
			err = s.before(ctx, transcript.BeforeLoad, 0)
		}
		return s, err
	}
	if err := s.await(ctx, s.client, wait{what: "the first prompt"}); err != nil {
		return s, inField("prompt", err)
	}
	if err := s.load(ctx); err != nil || o.Console.RunsFirst {
		return s, inField("load", err)
	}
	_, atPrompt := s.pauses() // the client may have started or connected the servers
	return s, s.before(ctx, transcript.BeforeFirstSet, atPrompt)
}

func (s *Session) load(ctx context.Context) error {
	if s.Console.Load == nil {
		return nil
	}
	if err := s.before(ctx, transcript.BeforeLoad, 0); err != nil {
		return err
	}
	last, err := s.typeLines(ctx, s.Console.Load, nil)
	if err != nil || last == nil || s.Console.RunsFirst {
		return err
	}
	return s.await(ctx, last, wait{what: "the prompt after `load`"})
}

// lingerTimeout is how long a system keeps a port from programs that do not ask to reuse it.
const lingerTimeout = 70 * time.Second

// start starts the processes, and again while their last run still blocks a port.
func start(ctx context.Context, o Options) (*Session, error) {
	o.Topology = cmp.Or(o.Topology, topology.Default())
	if o.Progress == nil {
		o.Progress = func(string) {}
	}
	for began := time.Now(); ; {
		s := &Session{Options: o, changed: make(chan struct{}, 1), down: map[string]bool{}, questions: map[string]bool{}}
		s.blocked = map[int64]bool{}
		s.client, s.listened = &terminal{screen: screen.New()}, transcript.Listening{}
		if err := s.openSandbox(); err != nil {
			return nil, errors.Join(err, s.Close())
		}
		err := s.startProcesses(ctx)
		s.started = time.Now()
		if !errors.Is(err, errAddressInUse) || s.policy.HasOwnFiles() || time.Since(began) > lingerTimeout || !slices.ContainsFunc(s.namedPorts(), s.supervisor.Lingers) {
			return s, err
		}
		o.Progress("waiting until the system releases the ports of the last run")
		if err := errors.Join(s.Close(), sleep.For(ctx, 10*time.Second)); err != nil {
			return nil, err
		}
	}
}

func (s *Session) openSandbox() error {
	s.TestSet = handout.Compact(s.TestSet)
	data, err := s.dataDir()
	name := unusualInPath.ReplaceAllString(s.Name, "_")
	if err == nil {
		err = errors.Join(os.MkdirAll(s.Dir, 0o755), os.MkdirAll(data, 0o755), os.WriteFile(filepath.Join(data, name), s.TestSet, 0o644))
	}
	if err == nil {
		err = cmp.Or(writeStandIns(data), s.prepareWork())
	}
	if err != nil {
		return err
	}
	if s.testset = filepath.Join(data, name); s.policy.HasOwnFiles() {
		s.testset = filepath.Join(sandbox.DataDir, name)
	}
	ports := s.Console.OpenPorts
	if ports == nil {
		ports = s.namedPorts()
	}
	step := sandbox.Step{
		Policy: s.policy, Log: filepath.Join(s.Dir, "sandbox.log"), Data: data, OwnNetwork: true, Ports: ports, Env: []string{"TERM=xterm"},
	}
	if s.Separate {
		step = supervisor.Separated(step)
	}
	if s.Host == nil {
		s.Host = startSystem
	}
	if s.supervisor, err = s.Host(step); err == nil && s.Follow != nil {
		s.unfollow = s.Follow(s.supervisor.PID())
	}
	return err
}

// CanSeparate says why this system does not allow Options.Separate, or returns nil.
func CanSeparate() error { return canSeparate() }

var canSeparate = sync.OnceValue(func() error {
	dir, err := os.MkdirTemp("", "paxbank-try-")
	if err != nil {
		return err
	}
	policy := &sandbox.Policy{Mode: sandbox.None, Work: dir}
	s := &Session{Options: Options{Console: &transcript.Console{OpenPorts: []int{}}, Name: "none", Dir: dir, Sandbox: policy, Separate: true}}
	if err = s.openSandbox(); err == nil {
		_, err = s.supervisor.Exits()
	}
	return errors.Join(err, s.Close())
})

// Ended reports whether the client has ended.
func (s *Session) Ended() bool {
	_ = s.poll() // a sandbox that has ended ends all terminals
	return s.client.ended()
}

// Text returns all that the client printed.
func (s *Session) Text() []byte { return []byte(s.client.tail(2 * maxText)) }

// LastLines returns the end of what the client printed.
func (s *Session) LastLines() string { return s.client.end() }

// Close ends all processes and removes their files.
func (s *Session) Close() (err error) {
	if s.unfollow != nil {
		s.unfollow()
		s.unfollow = nil
	}
	if s.unlaunch != nil {
		s.unlaunch()
		s.unlaunch = nil
	}
	if s.supervisor != nil {
		s.supervisor.Close()
	}
	for _, t := range s.terminals {
		err = errors.Join(err, t.close())
	}
	s.terminals = nil
	return errors.Join(err, removeAll(s.Dir), removeAll(s.copied), removeAll(s.plainDir))
}

// removeAll removes a directory also if the program has taken away the right to.
func removeAll(dir string) error {
	if os.RemoveAll(dir) == nil {
		return nil
	}
	_ = exec.Command("chmod", "-R", "u+rwX", dir).Run()
	return os.RemoveAll(dir)
}

// fieldError is an error with the field of the description that is most likely at fault.
type fieldError struct {
	field string
	error
}

func (e *fieldError) Unwrap() error { return e.error }

func inField(field string, err error) error {
	if _, has := errors.AsType[*fieldError](err); has || err == nil {
		return err
	}
	return &fieldError{field, err}
}
