package child

import (
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/windows"
)

// job is a job object: Windows ends all its processes at once, also when this program ends
// without having done so.
type job struct {
	handle    windows.Handle
	suspended suspended
}

func attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
}

// own is a job with this program, and thereby all that it starts from then on. A program that is
// killed between starting another one and newJob leaves nothing behind either.
var own = sync.OnceValue(func() error {
	_, err := newJob(windows.CurrentProcess()) // open as long as this program runs
	return err
})

// newJob makes a job with a process. Windows ends what is in it when its last handle is closed.
func newJob(process windows.Handle) (windows.Handle, error) {
	handle, err := windows.CreateJobObject(nil, nil)
	if err != nil {
		return 0, err
	}
	limits := windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION{
		BasicLimitInformation: windows.JOBOBJECT_BASIC_LIMIT_INFORMATION{LimitFlags: windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE},
	}
	_, err = windows.SetInformationJobObject(handle, windows.JobObjectExtendedLimitInformation,
		uintptr(unsafe.Pointer(&limits)), uint32(unsafe.Sizeof(limits)))
	if err == nil {
		err = windows.AssignProcessToJobObject(handle, process)
	}
	if err != nil {
		return 0, errors.Join(err, windows.CloseHandle(handle))
	}
	return handle, nil
}

// Start starts the command and puts it into its job.
func (p *Process) Start() error {
	if err := own(); err != nil {
		return fmt.Errorf("this program cannot be put into a job object: %w", err)
	}
	p.findProgram()
	p.suspended.processes = map[uint32]windows.Handle{}
	// It runs only once it is in its job. A launcher, such as the python of a virtual environment, starts another at once.
	p.cmd.SysProcAttr.CreationFlags |= windows.CREATE_SUSPENDED
	if err := p.cmd.Start(); err != nil {
		return err
	}
	var failed error
	err := p.cmd.Process.WithHandle(func(h uintptr) {
		p.handle, failed = newJob(windows.Handle(h))
		failed = errors.Join(failed, apply(resumeProcess, windows.Handle(h)))
	})
	if err = errors.Join(err, failed); err != nil {
		return errors.Join(fmt.Errorf("the program cannot be put into a job object: %w", err), p.cmd.Process.Kill())
	}
	runtime.AddCleanup(p, func(h windows.Handle) { _ = windows.CloseHandle(h) }, p.handle)
	return nil
}

// findProgram replaces the search of package exec, which also refuses ./node in the directory ".".
func (p *Process) findProgram() {
	name := p.cmd.Args[0]
	p.cmd.Path, p.cmd.Err = FindProgram(p.cmd.Dir, name)
	p.cmd.Args[0] = filepath.FromSlash(name) // cmd, which runs batch files, takes a slash for an option
}

// StartBound is Start: no process of a job outlives this one.
func (p *Process) StartBound() error { return p.Start() }

// Unbind does nothing, since a process cannot leave its job.
func (p *Process) Unbind() {}

// Signal sends what Windows has of signals: Ctrl-Break, which Go programs see as
// os.Interrupt, for SIGTERM and SIGINT, and the end for SIGKILL.
func (p *Process) Signal(sig syscall.Signal) error {
	switch sig {
	case syscall.SIGKILL:
		err := windows.TerminateJobObject(p.handle, 1)
		return errors.Join(err, p.Freeze(false)) // which closes the handles
	case syscall.SIGTERM, syscall.SIGINT:
		return windows.GenerateConsoleCtrlEvent(windows.CTRL_BREAK_EVENT, uint32(p.cmd.Process.Pid))
	}
	return fmt.Errorf("windows has no signal %s", sig)
}

// Halt ends the program at once, as Kill does.
func (p *Process) Halt() { p.Kill() }
