package child

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
	"unsafe"

	"golang.org/x/sys/windows"
)

// The documented calls suspend only single threads, which may start others meanwhile.
var (
	ntdll          = windows.NewLazySystemDLL("ntdll.dll")
	suspendProcess = ntdll.NewProc("NtSuspendProcess")
	resumeProcess  = ntdll.NewProc("NtResumeProcess")
)

func apply(function *windows.LazyProc, process windows.Handle) error {
	if status, _, _ := function.Call(uintptr(process)); status != 0 {
		return windows.NTStatus(status)
	}
	return nil
}

// suspended has the frozen processes of a job, by ID. Windows counts suspensions, so each gets only one.
type suspended struct {
	mu        sync.Mutex
	processes map[uint32]windows.Handle
}

// Freeze suspends the program and all that it started, or resumes them.
func (p *Process) Freeze(frozen bool) error {
	s := &p.suspended
	s.mu.Lock()
	defer s.mu.Unlock()
	if !frozen {
		s.resume()
		return nil
	}
	// Until a process is suspended, it can start another.
	for before := -1; before < len(s.processes); {
		before = len(s.processes)
		ids, err := members(p.handle)
		for _, id := range ids {
			err = errors.Join(err, s.add(id))
		}
		if err != nil {
			s.resume()
			return fmt.Errorf("the processes cannot be frozen: %w", err)
		}
	}
	return nil
}

// add suspends a process, unless it is suspended or has ended.
func (s *suspended) add(id uint32) error {
	if _, known := s.processes[id]; known {
		return nil
	}
	process, err := windows.OpenProcess(windows.PROCESS_SUSPEND_RESUME, false, id)
	if err == nil {
		s.processes[id] = process
		err = apply(suspendProcess, process)
	}
	if ended := err == windows.ERROR_INVALID_PARAMETER || err == windows.STATUS_PROCESS_IS_TERMINATING; ended {
		return nil
	}
	return err
}

func (s *suspended) resume() {
	for _, process := range s.processes {
		_ = apply(resumeProcess, process) // it may have been killed
		_ = windows.CloseHandle(process)
	}
	clear(s.processes)
}

// members returns the IDs of the processes in a job.
func members(job windows.Handle) (ids []uint32, err error) {
	const most = 1024 // as many as a sandbox allows a node
	// JOBOBJECT_BASIC_PROCESS_ID_LIST
	list := new(struct {
		_, count uint32
		ids      [most]uintptr
	})
	// The call takes the address as a number, which would not follow a stack that moves.
	var pinned runtime.Pinner
	pinned.Pin(list)
	defer pinned.Unpin()
	address, size := uintptr(unsafe.Pointer(list)), uint32(unsafe.Sizeof(*list))
	err = windows.QueryInformationJobObject(job, windows.JobObjectBasicProcessIdList, address, size, nil)
	for _, id := range list.ids[:list.count] {
		ids = append(ids, uint32(id))
	}
	return ids, err
}
