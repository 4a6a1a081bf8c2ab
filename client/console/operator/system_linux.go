package operator

import (
	"io/fs"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// withDescriptor calls use unless the file is closed. File.Fd would make its reads block.
func withDescriptor(f *os.File, use func(fd int)) {
	if raw, err := f.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { use(int(fd)) })
	}
}

// handOverKey returns the end-of-file key, or "" while the program reads single keys.
func handOverKey(pty *os.File) (key string, known bool) {
	withDescriptor(pty, func(fd int) {
		modes, err := unix.IoctlGetTermios(fd, unix.TCGETS)
		known = err == nil
		if known && modes.Lflag&unix.ICANON != 0 {
			key = string(modes.Cc[unix.VEOF : unix.VEOF+1])
		}
	})
	return key, known
}

// hasUnreadInput reports whether the program has not yet taken all that was typed. Its side of the terminal is
// opened only for this, or the end of the program would not close it.
func hasUnreadInput(pty *os.File) (unread bool) {
	withDescriptor(pty, func(fd int) {
		theirs, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), unix.TIOCGPTPEER, unix.O_RDONLY|unix.O_NOCTTY|unix.O_NONBLOCK|unix.O_CLOEXEC)
		if errno != 0 {
			return
		}
		defer unix.Close(int(theirs))
		polled := []unix.PollFd{{Fd: int32(theirs), Events: unix.POLLIN}}
		_, err := unix.Poll(polled, 0)
		unread = err == nil && polled[0].Revents&unix.POLLIN != 0
	})
	return unread
}

// accessed returns when a file was last read.
func accessed(info fs.FileInfo) time.Time {
	return time.Unix(info.Sys().(*syscall.Stat_t).Atim.Unix())
}

// stopEditing makes a terminal hand over each key without showing it. Ctrl-C still interrupts. restore is nil if the
// file is no terminal.
func stopEditing(terminal *os.File) (restore func()) {
	withDescriptor(terminal, func(fd int) {
		before, err := unix.IoctlGetTermios(fd, unix.TCGETS)
		if err != nil {
			return
		}
		modes := *before
		modes.Lflag &^= unix.ICANON | unix.ECHO
		modes.Cc[unix.VMIN], modes.Cc[unix.VTIME] = 1, 0
		if unix.IoctlSetTermios(fd, unix.TCSETS, &modes) != nil {
			return
		}
		restore = func() { // the terminal may be gone by then
			withDescriptor(terminal, func(fd int) { _ = unix.IoctlSetTermios(fd, unix.TCSETS, before) })
		}
	})
	return restore
}
