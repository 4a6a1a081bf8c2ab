package storage

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// watchFS calls failed for every write, sync or file creation that fails. Pebble
// handles such errors in one of three ways, depending on where they occur. It calls
// Fatalf of its logger, which is right. It panics while it holds a lock, which ends
// the process with pages of stack traces instead of one line (if a new log file
// cannot be created). Or it retries in the background without end, while memory
// fills up and writes stall (if a table cannot be written). A node has to stop at
// the first error.
type watchFS struct {
	vfs.FS
	failed func(error)
	newLog atomic.Pointer[written] // is synced with every new log
}

// report reports an error, if any, and returns it.
func (w *watchFS) report(err error) error {
	if err != nil {
		w.failed(err)
	}
	return err
}

func (w *watchFS) file(f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, w.report(err)
	}
	return &watchFile{f, w}, nil
}

func (w *watchFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := w.file(w.FS.Create(name, category))
	if err == nil && strings.HasSuffix(name, ".log") {
		return w.beginLog(&logFile{File: f})
	}
	return f, err
}

// beginLog syncs the number of writes before Pebble changes to the log f.
func (w *watchFS) beginLog(f vfs.File) (vfs.File, error) {
	if last := w.newLog.Load(); last != nil {
		if err := last.Sync(); err != nil {
			return nil, errors.Join(err, f.Close())
		}
	}
	return f, nil
}

func (w *watchFS) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := w.file(w.FS.ReuseForWrite(oldname, newname, category))
	if err != nil {
		return nil, err
	}
	return w.beginLog(f) // only logs are recycled
}

func (w *watchFS) OpenReadWrite(name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	return w.file(w.FS.OpenReadWrite(name, category, opts...))
}

// OpenDir opens a directory to sync it.
func (w *watchFS) OpenDir(name string) (vfs.File, error) { return w.file(w.FS.OpenDir(name)) }

func (w *watchFS) Rename(oldname, newname string) error {
	return w.report(w.FS.Rename(oldname, newname))
}

// Unwrap implements vfs.FS.
func (w *watchFS) Unwrap() vfs.FS { return w.FS }

// watchFile is a file opened for writing. Errors of Preallocate are not reported:
// the file system may not support it, and a write fails soon enough.
type watchFile struct {
	vfs.File
	fs *watchFS
}

func (f *watchFile) Write(p []byte) (int, error) {
	n, err := f.File.Write(p)
	return n, f.fs.report(err)
}

func (f *watchFile) WriteAt(p []byte, at int64) (int, error) {
	n, err := f.File.WriteAt(p, at)
	return n, f.fs.report(err)
}

func (f *watchFile) Sync() error { return f.fs.report(f.File.Sync()) }

func (f *watchFile) SyncData() error { return f.fs.report(f.File.SyncData()) }

func (f *watchFile) SyncTo(length int64) (full bool, err error) {
	full, err = f.File.SyncTo(length)
	return full, f.fs.report(err)
}

// logFile is a new write-ahead log that is extended with zeros in advance while
// writes are small. A synced write into existing space does not change the length
// and extents of the file, which saves a third to a half of the time. Pebble
// recycles old logs for the same reason, but only once it has some. Its reader
// stops at zeros.
type logFile struct {
	vfs.File
	at, end int64
	// Bytes written since the last sync, and between that and the previous one.
	unsynced, synced int
}

const (
	// zeroedAtOnce has room for several hundred small writes, and takes no
	// noticeable time to write.
	zeroedAtOnce = 256 << 10
	// smallSync: above this number of bytes per sync, writing the zeros costs more
	// than it saves.
	smallSync = 16 << 10
)

var zeros [zeroedAtOnce]byte

func (f *logFile) Write(p []byte) (int, error) {
	f.unsynced += len(p)
	if max(f.unsynced, f.synced) <= smallSync && f.at+int64(len(p)) > f.end {
		n, err := f.WriteAt(zeros[:], max(f.at, f.end))
		f.end = max(f.at, f.end) + int64(n)
		if err != nil {
			return 0, err
		}
	}
	n, err := f.File.Write(p)
	f.at += int64(n)
	return n, err
}

func (f *logFile) SyncData() error {
	f.unsynced, f.synced = 0, f.unsynced
	return f.File.SyncData()
}

func (f *logFile) Sync() error {
	f.unsynced, f.synced = 0, f.unsynced
	return f.File.Sync()
}

// logger discards Pebble's messages, and turns a fatal one into a failed store.
type logger struct{ s *Store }

func (logger) Infof(string, ...any)  {}
func (logger) Errorf(string, ...any) {}
func (l logger) Fatalf(format string, args ...any) {
	// The cause was reported before. Pebble's prefix adds nothing.
	msg := strings.TrimPrefix(fmt.Sprintf(format, args...), "pebble: fatal commit error: ")
	_ = l.s.fail(errors.New(msg))
}
