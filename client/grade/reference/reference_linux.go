package reference

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"slices"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"paxbank/client/support/procgroup"
)

// Search looks for the reference server among the processes that this one has started, whichever script stands in
// front of it.
func Search() Result {
	result := Absent
	var tried []os.FileInfo
	for _, pid := range procgroup.Descendants(os.Getpid()) {
		program, err := openProgram(pid)
		if errors.Is(err, fs.ErrPermission) {
			result = NotSearched
		}
		if err != nil { // or it has ended
			continue
		}
		info, _ := program.Stat() // it is open
		isNew := !slices.ContainsFunc(tried, func(other os.FileInfo) bool { return os.SameFile(info, other) })
		found := isNew && isReference(fmt.Sprintf("/proc/self/fd/%d", program.Fd()))
		program.Close()
		if found {
			return Found
		}
		tried = append(tried, info)
	}
	return result
}

// openProgram opens the file that a process runs. Root lacks CAP_SYS_PTRACE in most containers, and then has to ask
// as the user of the process.
func openProgram(pid int) (*os.File, error) {
	link := fmt.Sprintf("/proc/%d/exe", pid)
	if program, err := os.Open(link); !errors.Is(err, fs.ErrPermission) {
		return program, err
	}
	process, err := procfs.NewProc(pid)
	if err != nil {
		return nil, err
	}
	status, err := process.NewStatus()
	if err != nil {
		return nil, err
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	openFilesAs(int(status.UIDs[0]), int(status.GIDs[0]))
	defer openFilesAs(os.Geteuid(), os.Getegid())
	return os.Open(link)
}

// openFilesAs changes the user and the group of this thread. Without the right to, it does nothing.
func openFilesAs(user, group int) {
	_, _ = unix.SetfsgidRetGid(group)
	_, _ = unix.SetfsuidRetUid(user)
}
