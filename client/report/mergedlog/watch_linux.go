package mergedlog

import (
	"context"
	"encoding/binary"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// watchWrites returns a function that waits until files of a directory are written or ctx ends, and gives their
// names in the order of their first writes. It returns nil if the system has no watches left.
func watchWrites(ctx context.Context, dir string) func() []string {
	fd, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	if err != nil {
		return nil
	}
	events := os.NewFile(uintptr(fd), "inotify")
	if _, err := unix.InotifyAddWatch(fd, dir, unix.IN_MODIFY); err != nil {
		events.Close()
		return nil
	}
	context.AfterFunc(ctx, func() { events.Close() })
	buffer := make([]byte, 64<<10)
	return func() []string {
		n, err := events.Read(buffer)
		if err != nil {
			time.Sleep(time.Millisecond) // the caller must not spin
		}
		return namesIn(buffer[:n])
	}
}

// namesIn returns the distinct names in events of inotify(7). The header of each ends with the length of its name.
func namesIn(events []byte) (names []string) {
	const header = unix.SizeofInotifyEvent
	for len(events) >= header {
		end := header + binary.NativeEndian.Uint32(events[header-4:])
		if name := unix.ByteSliceToString(events[header:end]); !slices.Contains(names, name) {
			names = append(names, name)
		}
		events = events[end:]
	}
	return names
}
