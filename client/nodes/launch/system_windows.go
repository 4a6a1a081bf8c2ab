package launch

import (
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

// freeze suspends a process and its children, or resumes them.
func freeze(p process, frozen bool) error { return p.(freezer).Freeze(frozen) }

type freezer interface{ Freeze(frozen bool) error }

var _, _ freezer = (*plain)(nil), sandboxed{}

func (p *plain) Freeze(frozen bool) error { return p.all.Freeze(frozen) }

var getThreadTimes = windows.NewLazySystemDLL("kernel32.dll").NewProc("GetThreadTimes")

// threadTime returns the processor time that this thread has used. A thread may always ask that.
func threadTime() time.Duration {
	var created, exited, kernel, user int64 // in units of 100 ns
	_, _, _ = getThreadTimes.Call(uintptr(windows.CurrentThread()),
		uintptr(unsafe.Pointer(&created)), uintptr(unsafe.Pointer(&exited)),
		uintptr(unsafe.Pointer(&kernel)), uintptr(unsafe.Pointer(&user)))
	return time.Duration(kernel+user) * 100
}
