// Package console runs a submission by its own console: it starts the client and the servers in
// pseudo-terminals, and types what the description says.
//
//	s, err := console.Start(ctx, console.Options{Console: description, Topology: t, TestSet: data, Name: "course.csv", Dir: dir})
//	defer s.Close()
//	for i := range sets {
//		parts, err := s.RunSet(ctx, &sets[i], i == 0, i == len(sets)-1)
//		more, err := s.Ask(ctx, t, items)                          // the tables
//		set := bank.Record(description, …, append(parts, more...)) // package transcript
//	}
//
// All processes run in one sandbox. Every wait has a deadline, and an error says what was waited
// for and what the screen showed.
//
// # Files
//
//	console.go    Session: start and end
//	workdir.go    the copy of the project in which it runs
//	processes.go  starting processes, readiness and crashes
//	startup.go    pauses and questions at the start
//	terminal.go   the output of one process
//	logs.go       joining the logs of sessions that ran side by side
//	wait.go       waiting for a prompt
//	sets.go       running a set
//	ask.go        asking for balances
//	times.go      when lines were printed and typed, for measuring
//	calibrate.go  Calibrate: trying a description on a small test set
//	diagnose.go   Diagnose: finding the field that makes it fail
//	confirm.go    Confirm: replaying what was learned from a session
//	majority.go   TryMajority: a transfer after most processes of a cluster were killed
//	record*.go    Record: a session that a person has with the program
package console

import (
	"bytes"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"paxbank/client/internal/supervisor"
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

	inCopy bool // also if the description does not ask for it
	// beforeClient is called when all other processes are ready. It may be nil.
	beforeClient func(*Session) error
}

// Session is a running program.
type Session struct {
	Options
	supervisor *supervisor.Supervisor
	unfollow   func() // or nil
	policy     *sandbox.Policy
	testset    string // its path, as the program knows it
	copied     string // directory with the copy of the project, or ""
	plainDir   string // directory that holds the test set in place of Dir, or ""

	client    *terminal
	terminals []*terminal   // the client's too
	changed   chan struct{} // a terminal has more
	polled    time.Time
	questions map[string]bool // unfinished lines at which a program has waited for input

	down map[string]bool // nodes that were told to fail
	set  setState

	typedAt map[int]time.Time // see Times
}

// Start starts the processes, and waits for the first prompt if that comes before the first set.
// The session is not nil if anything was started: it has what was printed, also after an error.
func Start(ctx context.Context, o Options) (*Session, error) {
	s, err := start(ctx, o)
	if err != nil || o.Console.RunsFirst && o.Console.Load == nil {
		return s, err
	}
	if err := s.await(ctx, s.client, wait{what: "the first prompt"}); err != nil {
		return s, inField("prompt", err)
	}
	last, err := s.typeLines(ctx, o.Console.Load, nil)
	if err == nil && last != nil && !o.Console.RunsFirst {
		err = s.await(ctx, last, wait{what: "the prompt after `load`"})
	}
	if err == nil && !o.Console.RunsFirst { // the client may have started or connected the servers
		_, atPrompt := s.pauses()
		err = Sleep(ctx, atPrompt)
	}
	return s, inField("load", err)
}

// lingerTimeout is how long a system keeps a port from programs that do not ask to reuse it.
const lingerTimeout = 70 * time.Second

// start starts the processes, and again while their last run still blocks a port.
func start(ctx context.Context, o Options) (*Session, error) {
	if o.Topology == nil {
		o.Topology = topology.Default()
	}
	if o.Progress == nil {
		o.Progress = func(string) {}
	}
	for began := time.Now(); ; {
		s := &Session{Options: o, changed: make(chan struct{}, 1), down: map[string]bool{}, questions: map[string]bool{}, client: &terminal{}}
		if err := s.openSandbox(); err != nil {
			return nil, errors.Join(err, s.Close())
		}
		err := s.startProcesses(ctx)
		if !errors.Is(err, errAddressInUse) || s.policy.HasOwnFiles() || time.Since(began) > lingerTimeout || !slices.ContainsFunc(s.namedPorts(), s.supervisor.Lingers) {
			return s, err
		}
		o.Progress("waiting until the system releases the ports of the last run")
		if err := errors.Join(s.Close(), Sleep(ctx, 10*time.Second)); err != nil {
			return nil, err
		}
	}
}

func (s *Session) openSandbox() error {
	data, err := s.dataDir()
	name := unusualInPath.ReplaceAllString(s.Name, "_")
	if err == nil {
		err = errors.Join(os.MkdirAll(s.Dir, 0o755), os.MkdirAll(data, 0o755), os.WriteFile(filepath.Join(data, name), s.TestSet, 0o644))
	}
	if err == nil {
		err = s.prepareWork()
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
	if s.supervisor, err = supervisor.Start(step); err == nil && s.Follow != nil {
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
func (s *Session) Text() []byte {
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	return bytes.Clone(s.client.text)
}

// Close ends all processes and removes their files.
func (s *Session) Close() (err error) {
	if s.unfollow != nil {
		s.unfollow()
		s.unfollow = nil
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
