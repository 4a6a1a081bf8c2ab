package sandbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"paxbank/internal/child"
)

// Step is one program that runs in a sandbox. Its temporary files are in a directory
// beside Data or, without that, beside the policy's Work.
type Step struct {
	Policy *Policy
	// Args are the program and its arguments. A program without a slash is looked up
	// in PATH, as the sandbox shows it.
	Args []string
	// Log gets what the program prints, appended to what it has. It must not lie
	// where the program may write.
	Log string
	// Stdin, when set, is the program's standard input. The caller closes it once the step has started.
	Stdin *os.File
	// Ports are further TCP ports that a program without a network of its own may connect to, unless
	// another program listens there.
	Ports []int
	// Data, when set, is a directory that the program may write: DataDir in the
	// sandbox, or its own name where there are no separate files.
	Data string
	// Files are files below Data that the program also finds at other absolute paths, by these paths. Nothing is made
	// there on this machine. They need separate files.
	Files map[string]string
	// Sockets, when set, is a directory that programs of this policy may write, under
	// its own name. It needs separate files.
	Sockets string
	// Env is KEY=VALUE in addition to the policy's.
	Env []string
	// OwnNetwork: the program has no network but a loopback of its own. Otherwise it
	// shares that of this process, which must be a private one (see Worker).
	OwnNetwork bool
	// Outlet, when set, is a port at which the program reaches this process. It needs OwnNetwork.
	Outlet *Outlet
	// Timeout of Execute; 0 means none but the context's.
	Timeout time.Duration
	// Excused, when set, is a clock whose progress does not count towards Timeout.
	Excused func() time.Duration
	// Prepare, when set, may change the command of a program without a sandbox before it starts.
	Prepare func(*exec.Cmd)
}

// Execute runs a step to its end. When its time is up, or ctx ends, everything in its
// sandbox is killed; the end of ctx is an error, returned with the result so far.
func Execute(ctx context.Context, s Step) (End, error) {
	p, err := Start(s)
	if err != nil {
		return End{}, err
	}
	select {
	case <-p.Done():
		return p.End(), p.err
	case <-s.timeUp(p.Done()):
		p.late.Store(ctx.Err() == nil)
	case <-ctx.Done():
	}
	p.Kill()
	return p.End(), ctx.Err()
}

// excuseInterval is the shortest wait between two calls of Step.Excused.
const excuseInterval = 20 * time.Millisecond

// timeUp returns a channel that is closed when the step has used up its time, unless it has ended before.
func (s *Step) timeUp(ended <-chan struct{}) <-chan struct{} {
	if s.Timeout <= 0 {
		return nil
	}
	excused := s.Excused
	if excused == nil {
		excused = func() time.Duration { return 0 }
	}
	up, deadline := make(chan struct{}), time.Now().Add(s.Timeout-excused())
	go func() {
		for left := s.Timeout; left > 0; left = time.Until(deadline.Add(excused())) {
			select {
			case <-ended:
				return
			case <-time.After(max(left, excuseInterval)):
			}
		}
		close(up)
	}()
	return up
}

// Process is a program that runs in a sandbox.
type Process struct {
	kind        kind
	cmd         *exec.Cmd
	log         *os.File
	outlet      *Outlet  // or nil
	work        string   // of its policy
	temp        string   // directory of its temporary files
	written     []string // directories that it may write, temp first
	containment          // what a sandbox has besides

	killed atomic.Bool // by this process
	late   atomic.Bool // Execute's time was up
	done   chan struct{}
	end    End   // valid once done is closed
	err    error // of this package; valid once done is closed
}

// Start starts a step. It succeeds only once the sandbox has come up and reached the command.
func Start(s Step) (p *Process, err error) {
	if err = s.Policy.Check(s.OwnNetwork); err == nil {
		p, err = start(s.Policy.kind(), &s)
	}
	if err != nil && s.Policy.Mode != None { // without a sandbox, the program itself may be missing
		ReportIncident(s.Policy.Work, err)
	}
	return p, err
}

// Error reports that a sandbox could not be set up. The program is not at fault: what it does
// wrong is in its Result.
type Error struct{ err error }

func (e *Error) Error() string { return e.err.Error() }
func (e *Error) Unwrap() error { return e.err }

func start(k kind, s *Step) (*Process, error) {
	log, err := child.OpenLog(s.Log, os.O_RDWR|noFollow)
	if err != nil {
		return nil, err
	}
	p := &Process{kind: k, log: log, work: s.Policy.Work, outlet: s.Outlet, done: make(chan struct{})}
	if err = p.prepare(s); err == nil {
		if s.Stdin != nil {
			p.cmd.Stdin = s.Stdin
		}
		started := make(chan error)
		go p.attend(started)
		err = <-started
	}
	if err != nil {
		return nil, &Error{errors.Join(fmt.Errorf("sandbox: %w", err), log.Close(), p.remove())}
	}
	return p, nil
}

// prepare makes the directory for temporary files, and the command that becomes the
// program.
func (p *Process) prepare(s *Step) (err error) {
	beside := cmp.Or(s.Data, s.Policy.Work)
	if p.temp, err = os.MkdirTemp(filepath.Dir(beside), filepath.Base(beside)+".tmp-"); err != nil {
		return err
	}
	p.written = []string{p.temp}
	if s.Data != "" {
		p.written = append(p.written, s.Data)
	}
	work, temp := cmp.Or(s.Policy.Work, p.temp), p.temp
	if p.kind == bubblewrap {
		work, temp = WorkDir, "/tmp"
	}
	home := temp
	if s.Policy.Work != "" && !s.Policy.WorkReadOnly {
		p.written, home = append(p.written, s.Policy.Work), work
	}
	// Scripts use tput, which fails without TERM.
	usual := []string{"PATH=" + os.Getenv("PATH"), "HOME=" + home, "LANG=C.UTF-8", "TERM=xterm", "TMPDIR=" + temp}
	env := slices.Concat(usual, s.Policy.Env, s.Env)
	for i, v := range env {
		env[i] = strings.ReplaceAll(v, WorkPlace, work)
	}
	p.cmd = exec.Command(s.Args[0], s.Args[1:]...)
	p.cmd.Env, p.cmd.Dir = env, work
	if p.kind != none {
		return p.contain(s)
	}
	if s.Prepare != nil {
		s.Prepare(p.cmd)
	}
	return nil
}

// remove removes what the sandbox had to itself.
func (p *Process) remove() error {
	p.release()
	if os.RemoveAll(p.temp) == nil {
		return nil
	}
	_ = exec.Command("chmod", "-R", "u+rwX", p.temp).Run() // the program may have taken away the right to
	return os.RemoveAll(p.temp)
}

// attend starts the process and waits for its end. It keeps its thread: the kernel
// kills the process when the thread that started it ends (PR_SET_PDEATHSIG).
func (p *Process) attend(started chan<- error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	first := time.Now()
	p.cmd.Stdout, p.cmd.Stderr = p.log, p.log
	logged, _ := p.log.Seek(0, io.SeekEnd) // at worst, an error quotes too much
	if err := p.begin(); err != nil {
		started <- err
		return
	}
	if !p.await() {
		started <- p.notReached(logged)
		return
	}
	started <- nil
	defer close(p.done)
	ended, exceeded := make(chan struct{}), make(chan string)
	go func() {
		why := ""
		if p.kind != none {
			why = p.watch(ended)
		}
		exceeded <- why
	}()
	_ = p.cmd.Wait() // the state says more
	close(ended)
	why := <-exceeded
	p.clear()
	switch status := p.cmd.ProcessState.Sys().(syscall.WaitStatus); {
	case why != "":
		p.end = End{OverLimit, killedFor(why)}
	case p.late.Load():
		p.end = End{OutOfTime, Result(fmt.Sprintf("killed: not finished after %s", time.Since(first).Round(time.Millisecond)))}
	case status.Signaled():
		p.end = endBy(status.Signal())
		if p.kind == bubblewrap && !p.killed.Load() { // the program cannot send a signal to bwrap
			ReportIncident(p.work, fmt.Errorf("sandbox: it was ended from outside (%s)", p.end.Result))
		}
	case p.kind == bubblewrap && status.ExitStatus() > 128: // like a shell, bwrap reports a signal as 128 and its number
		p.end = endBy(syscall.Signal(status.ExitStatus() - 128))
	default:
		p.end = endWith(status.ExitStatus())
	}
	if p.end.Cause == OverLimit {
		ReportExcess(p.end.Result)
	}
	p.err = errors.Join(p.log.Chmod(0o644), shorten(p.log), p.log.Close(), p.remove())
}

// maxComplaint is how many bytes are quoted of what a failed sandbox has printed.
const maxComplaint = 400

// notReached returns the error of a sandbox that ends before its command. logged is where its output begins.
func (p *Process) notReached(logged int64) error {
	_ = p.cmd.Wait() // the state says more
	p.clear()
	complaint := make([]byte, maxComplaint)
	n, _ := p.log.ReadAt(complaint, logged) // it is usually shorter
	why := cmp.Or(strings.TrimSpace(string(complaint[:n])), p.cmd.ProcessState.String())
	return fmt.Errorf("it did not come up: %s", why)
}

// keep bytes of a log are kept: the first three quarters and the last quarter.
const keep = 1 << 20

func shorten(log *os.File) error {
	info, err := log.Stat()
	if err != nil || info.Size() <= keep {
		return err
	}
	mark := fmt.Sprintf("\n[%d bytes of output are left out here]\n", info.Size()-keep)
	return child.CutLog(log, keep-keep/4, mark, keep/4)
}

// Done is closed when the program has ended and nothing of it is left.
func (p *Process) Done() <-chan struct{} { return p.done }

// Result waits until the program has ended and returns what became of it.
func (p *Process) Result() Result { return p.End().Result }

// End is Result with the cause.
func (p *Process) End() End {
	<-p.done
	return p.end
}

// PID is a process whose descendants the program and all that it started are.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Kill kills everything in the sandbox, and returns when nothing is left.
func (p *Process) Kill() {
	p.killed.Store(true)
	for {
		p.kill()
		select {
		case <-p.done:
			return
		case <-time.After(time.Second): // it may have been about to start something
		}
	}
}
