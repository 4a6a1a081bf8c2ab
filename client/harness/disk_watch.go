package harness

import (
	"context"
	"errors"
	"os"
	"syscall"
	"time"
)

// diskInterval is how long a full disk may go unnoticed while paxbank waits for the bank.
const diskInterval = time.Second

// diskWatch ends a run when the disk with the run directory is full. Nodes that cannot write elect no leader and commit
// nothing, which is not their mistake. A caller that puts their data elsewhere, with Options.Scratch, watches that disk.
type diskWatch struct {
	dir string
	// probe writes a little to a directory.
	probe func(dir string) error
	// endRun cancels the context of the run. It is set by start.
	endRun context.CancelCauseFunc
}

// fullDiskError says that the disk with a directory has no room left.
type fullDiskError struct{ dir string }

func (e *fullDiskError) Error() string {
	return "the disk with " + Shown(e.dir) + " is full\n(make room, or choose another disk with --results)"
}

// Unwrap returns the error by which callers know a full disk.
func (e *fullDiskError) Unwrap() error { return syscall.ENOSPC }

// start returns a context that ends with a fullDiskError as its cause when the disk is full. stop ends the watch.
func (w *diskWatch) start(parent context.Context) (ctx context.Context, stop func()) {
	ctx, w.endRun = context.WithCancelCause(parent)

	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(diskInterval):
				w.check()
			}
		}
	}()
	return ctx, func() {
		w.endRun(nil)
		<-stopped
	}
}

// check ends the run if the disk is full now.
func (w *diskWatch) check() {
	if err := w.probe(w.dir); errors.Is(err, errDiskFull) || errors.Is(err, syscall.EDQUOT) {
		w.endRun(&fullDiskError{w.dir})
	}
}

// writeOneBlock writes a file and removes it. Unlike a count of the free blocks, that allows for quotas, for inodes and
// for the reserve of root.
func writeOneBlock(dir string) error {
	const block = 4096

	file, err := os.CreateTemp(dir, ".probe-")
	if err != nil {
		return err
	}

	_, err = file.Write(make([]byte, block))
	return errors.Join(err, file.Close(), os.Remove(file.Name()))
}
