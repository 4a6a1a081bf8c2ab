package launch

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"paxbank/client/support/invoked"
)

// diskInterval is how long a full disk may go unnoticed while paxbank waits for the bank.
const diskInterval = time.Second

// crashRoom is the free space below which the disk is the likely cause of a crash. A node that cannot grow a file gives
// back what it had reserved when it ends, so a single block can be written again.
const crashRoom = 64 << 20

// Watch ends a command when its disk is full. Nodes that cannot write elect no leader and commit nothing, which is not
// their mistake. Through Config.Watch it also hears of each node that ends by itself.
type Watch struct {
	// Dir is on the disk to watch. With "", none is watched.
	Dir string
	// EndsOnCrash also ends the command when a node ends by itself. A command that goes on asks Processes.Ended.
	EndsOnCrash bool
	// Probe writes a block to Dir. It is WriteOneBlock if it is nil.
	Probe func(dir string) error

	// freeBytes replaces the system's count, for tests.
	freeBytes func(dir string) (free uint64, known bool)
	// end cancels the context of the command. It is set by Start.
	end context.CancelCauseFunc
}

// FullDiskError says that the disk with a directory has no room left.
type FullDiskError struct{ dir string }

func (e *FullDiskError) Error() string {
	return "the disk with " + invoked.Path(e.dir) + " is full\n(make room, or choose another disk with --results)"
}

// Unwrap returns the error by which callers know a full disk.
func (e *FullDiskError) Unwrap() error { return syscall.ENOSPC }

// CrashError says that a node has ended by itself.
type CrashError struct{ Exit }

func (e *CrashError) Error() string {
	return fmt.Sprintf("node %s ended by itself (%s): see nodes/%[1]s.log", e.Node, e.Reason)
}

// Start returns a context that ends with a *FullDiskError or a *CrashError as its cause. stop ends the watch.
func (w *Watch) Start(parent context.Context) (ctx context.Context, stop func()) {
	ctx, w.end = context.WithCancelCause(parent)

	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(diskInterval):
				w.CheckDisk()
			}
		}
	}()
	return ctx, func() {
		w.end(nil)
		<-stopped
	}
}

// CheckDisk ends the command if the disk is full now. REQUIRES: Start was called, if there is a Dir.
func (w *Watch) CheckDisk() {
	if w.Dir == "" {
		return
	}
	probe := w.Probe
	if probe == nil {
		probe = WriteOneBlock
	}
	if err := probe(w.Dir); errors.Is(err, errDiskFull) || errors.Is(err, syscall.EDQUOT) {
		w.end(&FullDiskError{w.Dir})
	}
}

// NoteCrash takes the end of a node. It looks at the disk first: the node may have died of it, and the first cause stays.
func (w *Watch) NoteCrash(exit Exit) {
	w.CheckDisk()
	if w.isNearlyFull() {
		w.end(&FullDiskError{w.Dir})
	}
	if w.EndsOnCrash {
		w.end(&CrashError{exit})
	}
}

func (w *Watch) isNearlyFull() bool {
	count := w.freeBytes
	if count == nil {
		count = freeBytes
	}
	free, known := count(w.Dir)
	return w.Dir != "" && known && free < crashRoom
}

// WriteOneBlock writes a file and removes it. Unlike a count of the free blocks, that allows for quotas, for inodes and
// for the reserve of root.
func WriteOneBlock(dir string) error {
	const block = 4096

	file, err := os.CreateTemp(dir, ".probe-")
	if err != nil {
		return err
	}

	_, err = file.Write(make([]byte, block))
	return errors.Join(err, file.Close(), os.Remove(file.Name()))
}
