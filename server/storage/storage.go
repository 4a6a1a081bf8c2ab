// Package storage stores the durable state of a node: its identity, its promise,
// the entries it has accepted and its last checkpoint. It uses Pebble, whose
// write-ahead log provides atomic, synced batches. The database is read only when a
// node starts.
//
// The identity, the promise, the commit index and the checkpoint have one key each.
// Every piece of a checkpoint has its own key. So has every log frame, numbered in the order
// of writing. A frame is
// stored as it was received, so a batch of entries costs one key. Every value has a
// checksum, so damage on the disk is reported as an error and never read as a wrong
// balance.
//
// Files: storage.go opening, reading and writing a data directory; codec.go the
// format of keys and values; written.go noticing that the latest writes are missing;
// watch.go detecting disk failures, and faster syncs; compactions.go when Pebble compacts.
package storage

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"runtime"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"paxbank/server/paxos"
)

// FormatVersion is the version of the format of keys and values. Directories of a
// higher version are refused. Version 1 had no numbers for disks and no file "written".
// Version 3 has the keys and values of 2, but its log may have short entries, which a
// server of format 2 would take for damage.
const FormatVersion = 3

// pebbleFormat is the format of Pebble's own files. Pebble upgrades a directory to the format that it is
// asked for when it opens it, and an older server cannot open it afterwards. So an update of Pebble must
// not change this.
const pebbleFormat = pebble.FormatValueSeparation

// Pebble's caches. A node reads its log only when it starts, so both can be small,
// because nine nodes share one machine. But a mem table should hold more than the
// entries between two checkpoints (50,000, about 10 MB): entries that a checkpoint
// drops before they are flushed are never written to a table.
const (
	cacheBytes    = 8 << 20
	memTableBytes = 16 << 20
)

// Identity identifies the node and epoch that a directory belongs to.
type Identity struct {
	NodeID string
	// Config is the configuration (topology, limits) in the encoding of the caller.
	Config []byte
	// Topology is the fingerprint of the topology.
	Topology uint64
	Epoch    uint64
	// Disk is the number of the directory (paxos.Disk); 0 in one of format 1.
	Disk uint64
}

// Options are options for opening a store. The zero value is right for a node.
type Options struct {
	// FS is the file system; nil: that of the operating system.
	FS vfs.FS
	// Unsynced disables every fsync. Such a node loses acknowledged entries when the
	// machine fails. It exists for a test that shows that fsync matters, and that
	// the crash tests detect its absence.
	Unsynced bool
	// OnFatal is called when the disk has failed, possibly on a goroutine of Pebble.
	// That can happen during Open. The node must stop then. If it is nil, the next Write
	// returns the error, and Open may wait until the disk has room.
	OnFatal func(error)
}

// Store is an open data directory. Write, Configure and Amend must not be called
// concurrently. The other methods are safe for concurrent use.
type Store struct {
	dir   string
	fs    vfs.FS
	db    *pebble.DB
	lock  *pebble.Lock
	wo    *pebble.WriteOptions
	cache *pebble.Cache

	identity   Identity
	configured bool
	version    uint32 // of the identity
	written    *written
	wentBack   bool

	next   position // of the next record
	frames []frame  // all frames on disk, in the order of writing
	syncs  atomic.Uint64

	onFatal   func(error)
	fatalOnce sync.Once
	fatal     atomic.Pointer[error]
}

// frame is the number and the last index of a log frame, to find those that a
// checkpoint covers.
type frame struct{ seq, last uint64 }

// sharingViolation is how Windows says that another process has a file open.
const sharingViolation = syscall.Errno(32)

// lockError explains why a directory could not be locked. Pebble returns the bare errno of the
// lock, an error with a path if the file cannot be created, and a text if this process has the lock.
func lockError(dir string, err error) error {
	var path *fs.PathError
	var errno syscall.Errno
	isErrno := errors.As(err, &errno)
	held := errno == syscall.EAGAIN || errno == syscall.EACCES
	if runtime.GOOS == "windows" {
		held = errno == sharingViolation
	}
	switch {
	case errors.As(err, &path):
		return fmt.Errorf("data directory %s cannot be written: %w", dir, rootCause(err))
	case isErrno && !held:
		return fmt.Errorf("data directory %s cannot be locked: %w; choose a --data on a local file system", dir, err)
	}
	return fmt.Errorf("data directory %s is in use by another process; stop that one or choose another --data", dir)
}

// Open opens a data directory and locks it against other processes. It creates the
// directory if necessary. An error names the directory and what to do.
func Open(dir string, opts Options) (*Store, error) {
	if opts.FS == nil {
		opts.FS = vfs.Default
	}
	if err := opts.FS.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("data directory %s cannot be made: %w", dir, rootCause(err))
	}
	lock, err := pebble.LockDirectory(dir, opts.FS)
	if err != nil {
		return nil, lockError(dir, err)
	}
	s := &Store{dir: dir, fs: opts.FS, lock: lock, onFatal: opts.OnFatal, wo: pebble.Sync}
	if opts.Unsynced {
		s.wo = pebble.NoSync
	}
	if err := s.open(opts.FS); err != nil {
		err = errors.Join(err, s.Close())
		return nil, oneLine(err)
	}
	return s, nil
}

func (s *Store) open(fsys vfs.FS) error {
	if err := checkForeign(s.dir, fsys); err != nil {
		return err
	}
	raw, err := lastWriteInLogs(s.dir, fsys)
	if err != nil {
		return fmt.Errorf("data directory %s cannot be read: %w", s.dir, rootCause(err))
	}
	s.cache = pebble.NewCache(cacheBytes)
	watched := &watchFS{FS: fsys, failed: func(err error) { _ = s.fail(err) }}
	opts := &pebble.Options{
		FS:                 watched,
		Lock:               s.lock,
		Cache:              s.cache,
		MemTableSize:       memTableBytes,
		FormatMajorVersion: pebbleFormat,
		Logger:             logger{s},
		MaxOpenFiles:       64,
		// Most frames are dropped by a checkpoint before that many tables exist, and are
		// then never rewritten.
		L0CompactionThreshold: 8,
		L0StopWritesThreshold: 18,
	}
	opts.Experimental.CompactionScheduler = newCompactions()
	// Errors are reported from here on: Open retries the flush of what it has recovered
	// until that succeeds.
	db, err := pebble.Open(s.dir, opts)
	if failure := s.failure(); err != nil && failure != nil {
		return failure // not damage: nobody should replace a directory because its disk is full
	}
	if err != nil {
		return openError(s.dir, err)
	}
	s.db = db
	if err := s.readIdentity(); err != nil {
		return err
	}
	if err := s.readFrames(); err != nil {
		return err
	}
	// Pebble interprets damage near the end of its log as an interrupted write, and
	// silently drops everything after it. But a write begins only once the previous
	// one is on disk. If there is any trace of write k+1, write k was acknowledged
	// and must not be missing.
	if raw > s.next.write {
		return s.damaged(fmt.Errorf("write %d is missing although write %d, which was made later, is there", s.next.write, raw))
	}
	if err := s.openWritten(watched); err != nil {
		return fmt.Errorf("data directory %s cannot be used: %w", s.dir, rootCause(err))
	}
	return nil
}

// openWritten finds out whether the directory has lost its latest writes.
func (s *Store) openWritten(watched *watchFS) error {
	w, last, ok, err := openWritten(s.dir, watched)
	s.written = w
	if err != nil {
		return err
	}
	switch {
	case ok:
		s.wentBack = last > s.next.write // even the identity can be missing
	case s.configured && s.version > 1:
		s.wentBack = true // without a readable number nobody knows what was there
	default:
		if err := w.create(s.dir, watched, s.next.write); err != nil {
			return err
		}
	}
	watched.newLog.Store(w)
	return nil
}

// WentBack reports whether the directory has lost writes that were synced, without being
// damaged otherwise: for example because its newest log was deleted. It is over once
// Configure or Amend gives the directory a new number.
func (s *Store) WentBack() bool { return s.wentBack }

// lastWriteInLogs reads the write-ahead logs before Pebble removes them.
func lastWriteInLogs(dir string, fsys vfs.FS) (last uint64, err error) {
	names, err := fsys.List(dir)
	if err != nil {
		return 0, err
	}
	for _, name := range names {
		if !strings.HasSuffix(name, ".log") {
			continue
		}
		f, err := fsys.Open(fsys.PathJoin(dir, name))
		if err != nil {
			return 0, err
		}
		data, err := io.ReadAll(f)
		if err := errors.Join(err, f.Close()); err != nil {
			return 0, err
		}
		last = max(last, lastWriteIn(data))
	}
	return last, nil
}

// checkForeign refuses a directory with other contents, and a database whose
// MANIFEST is missing. Pebble would create an empty one beside the remaining files,
// and the node would lose its promises.
func checkForeign(dir string, fsys vfs.FS) error {
	desc, err := pebble.Peek(dir, fsys)
	if err != nil {
		return openError(dir, err)
	}
	if desc.Exists {
		return nil
	}
	names, err := fsys.List(dir)
	if err != nil {
		return fmt.Errorf("data directory %s cannot be read: %w", dir, rootCause(err))
	}
	sort.Strings(names)
	for _, name := range names {
		switch {
		case name == writtenName || strings.HasSuffix(name, ".log") || strings.HasSuffix(name, ".sst") || strings.HasSuffix(name, ".blob"):
			return damaged(dir, fmt.Errorf("it contains %s but no MANIFEST", name))
		case name == "LOCK" || strings.HasPrefix(name, "marker.") || strings.HasPrefix(name, "MANIFEST-") ||
			strings.HasPrefix(name, "OPTIONS-") || strings.HasSuffix(name, ".dbtmp"):
			// Left by a process that stopped while it created the directory.
		case name == probeName || name == ownTopologyName:
			// They hold nothing of a bank.
		case name == "lost+found":
			// The directory is the root of a new file system.
		default:
			return fmt.Errorf("data directory %s is not one of a server: it holds %s; choose an empty one", dir, name)
		}
	}
	return nil
}

func (s *Store) damaged(err error) error { return damaged(s.dir, err) }

func damaged(dir string, err error) error {
	return fmt.Errorf("data directory %s is damaged and cannot be used: %w; %s", dir, err, Replace)
}

// openError tells damage from what an operator can mend without giving up the data.
func openError(dir string, err error) error {
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
		return fmt.Errorf("data directory %s cannot be read: %w", dir, rootCause(err))
	}
	return damaged(dir, rootCause(err))
}

// Replace is what to do about a damaged directory.
const Replace = "move it away and start with an empty one, which the other nodes of the cluster fill"

func (s *Store) get(key []byte) ([]byte, error) {
	value, closer, err := s.db.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, s.damaged(rootCause(err))
	}
	defer closer.Close()
	return bytes.Clone(value), nil
}

func (s *Store) readIdentity() error {
	value, err := s.get(keyIdentity)
	if err != nil || value == nil {
		return err
	}
	version, id, err := decodeIdentity(value)
	if version > FormatVersion {
		return fmt.Errorf("data directory %s has format %d, this server supports up to %d; use a newer one", s.dir, version, FormatVersion)
	}
	if err != nil {
		return s.damaged(err)
	}
	s.identity, s.configured, s.version = id.Identity, true, version
	s.next = position{id.write + 1, id.seq}
	return nil
}

// readFrames fills the list of frames and finds the next record number. It checks
// every record, so that damage is detected when the node starts.
func (s *Store) readFrames() error {
	return s.each(func(at position, r *paxos.Record) {
		s.next.write = max(s.next.write, at.write+1)
		s.next.seq = max(s.next.seq, at.seq+1)
		if r.Kind == paxos.RecordFrame {
			s.frames = append(s.frames, frame{at.seq, r.Last})
		}
	})
}

// each calls f for every record, in the order of keys. The record's Data is valid
// during the call.
func (s *Store) each(f func(at position, r *paxos.Record)) (err error) {
	it, err := s.db.NewIter(nil)
	if err != nil {
		return s.damaged(rootCause(err))
	}
	defer func() {
		if e := it.Close(); e != nil && err == nil {
			err = s.damaged(rootCause(e))
		}
	}()
	for ok := it.First(); ok; ok = it.Next() {
		key := it.Key()
		if bytes.Equal(key, keyIdentity) {
			continue
		}
		value, err := it.ValueAndErr()
		if err != nil {
			return s.damaged(rootCause(err))
		}
		at, r, err := decodeRecord(key, value)
		if err != nil {
			return s.damaged(err)
		}
		f(at, &r)
	}
	return nil
}

// Identity returns the identity of the directory, or false if it is empty.
func (s *Store) Identity() (Identity, bool) { return s.identity, s.configured }

// Dir returns the directory.
func (s *Store) Dir() string { return s.dir }

// Syncs returns the number of synced writes.
func (s *Store) Syncs() uint64 { return s.syncs.Load() }

// Load returns all records on disk, in the order of writing.
func (s *Store) Load() ([]paxos.Record, error) {
	type numbered struct {
		seq uint64
		paxos.Record
	}
	var all []numbered
	err := s.each(func(at position, r *paxos.Record) {
		r.Data = bytes.Clone(r.Data)
		all = append(all, numbered{at.seq, *r})
	})
	if err != nil {
		return nil, err
	}
	sort.Slice(all, func(i, j int) bool { return all[i].seq < all[j].seq })
	records := make([]paxos.Record, len(all))
	for i := range all {
		records[i] = all[i].Record
	}
	return records, nil
}

// Configure atomically replaces the contents of the directory by a new identity and the
// first records. A reset does this.
func (s *Store) Configure(id Identity, first ...paxos.Record) error {
	if err := s.identify(id, true, first); err != nil {
		return err
	}
	s.frames = nil
	return nil
}

// Amend durably replaces the identity, and adds records: addresses and limits can change
// while the data remain. The records must not be log frames or checkpoints.
func (s *Store) Amend(id Identity, more ...paxos.Record) error { return s.identify(id, false, more) }

func (s *Store) identify(id Identity, wipe bool, records []paxos.Record) error {
	id.Config = bytes.Clone(id.Config)
	b := s.db.NewBatch()
	if wipe {
		if err := b.DeleteRange([]byte{0}, keyEnd, nil); err != nil {
			return s.fail(err)
		}
	}
	for i := range records {
		if err := setRecord(b, s.next, &records[i]); err != nil {
			return s.fail(err)
		}
		s.next.seq++
	}
	if err := b.Set(keyIdentity, encodeIdentity(FormatVersion, stamped{id, s.next}), nil); err != nil {
		return s.fail(err)
	}
	if err := s.commit(b); err != nil {
		return err
	}
	s.wentBack = s.wentBack && id.Disk == s.identity.Disk
	s.identity, s.configured, s.version = id, true, FormatVersion
	return nil
}

// Write writes the records atomically. When it returns nil, they survive a crash of
// the machine. After an error the contents of the disk are unknown: the node must
// not acknowledge anything and has to stop.
//
// A batch with only a RecordCommit would not need the fsync, but would remain in a
// buffer of this process, and a killed node would restart with an older commit
// index. Such batches are rare, so they are synced too.
func (s *Store) Write(records []paxos.Record) error {
	if len(records) == 0 {
		return nil
	}
	b := s.db.NewBatch()
	if hasOlderFormat := s.configured && s.version < FormatVersion; hasOlderFormat {
		if err := b.Set(keyIdentity, encodeIdentity(FormatVersion, stamped{s.identity, s.next}), nil); err != nil {
			return s.fail(err)
		}
		s.version = FormatVersion
	}
	var checkpoint, checkpointSeq uint64
	frames := s.frames
	for i := range records {
		r := &records[i]
		if err := setRecord(b, s.next, r); err != nil {
			return s.fail(err)
		}
		switch r.Kind {
		case paxos.RecordFrame:
			frames = append(frames, frame{s.next.seq, r.Last})
		case paxos.RecordCheckpoint:
			checkpoint, checkpointSeq = r.Commit, s.next.seq
		}
		s.next.seq++
	}
	if err := s.commit(b); err != nil {
		return err
	}
	s.frames = frames
	if checkpoint > 0 {
		return s.truncate(checkpoint, checkpointSeq)
	}
	return nil
}

// truncate drops the frames that the checkpoint at index covers, and the pieces of
// earlier ones. Frames written after it remain until the next checkpoint, so that there is always a trace of the
// last write (see open). It needs no fsync: frames that reappear after a crash are
// below the checkpoint.
func (s *Store) truncate(index, before uint64) error {
	covered := func(f frame) bool { return f.last <= index && f.seq < before }
	b := s.db.NewBatch()
	if err := b.DeleteRange(pieceKey(0, 0), pieceKey(index, 0), nil); err != nil {
		return s.fail(err)
	}
	run := 0 // number of covered frames at the front, dropped as one range
	for run < len(s.frames) && covered(s.frames[run]) {
		run++
	}
	var err error
	if run > 0 {
		err = b.DeleteRange(frameKey(0), frameKey(s.frames[run-1].seq+1), nil)
	}
	keep := s.frames[:0]
	for _, f := range s.frames[run:] {
		if covered(f) {
			err = errors.Join(err, b.Delete(frameKey(f.seq), nil))
		} else {
			keep = append(keep, f)
		}
	}
	s.frames = keep
	if err = errors.Join(err, s.db.Apply(b, pebble.NoSync)); err != nil {
		return s.fail(err)
	}
	return s.failure()
}

// commit writes b durably and closes it.
func (s *Store) commit(b *pebble.Batch) error {
	if err := s.failure(); err != nil {
		return err
	}
	s.syncs.Add(1)
	err := s.db.Apply(b, s.wo)
	if failure := s.failure(); failure != nil {
		return failure // more precise, and Apply may return nil after it
	}
	if err != nil {
		return s.fail(err)
	}
	s.next.write++
	if err := s.written.set(s.next.write); err != nil {
		return s.fail(err)
	}
	return b.Close()
}

// failure returns why the disk has failed. If OnFatal is running on another goroutine,
// it waits for it: what OnFatal does, like ending the process, comes before whatever
// the caller does about the error.
func (s *Store) failure() error {
	err := s.fatal.Load()
	if err == nil {
		return nil
	}
	s.fatalOnce.Do(func() {}) // waits
	return *err
}

// fail records that the disk has failed, and calls OnFatal.
func (s *Store) fail(cause error) error {
	s.fatalOnce.Do(func() {
		err := oneLine(fmt.Errorf("data directory %s: the disk failed: %w", s.dir, rootCause(cause)))
		s.fatal.Store(&err)
		if s.onFatal != nil {
			s.onFatal(err)
		}
	})
	return s.failure()
}

// Close closes the directory and releases its lock.
func (s *Store) Close() error {
	var err error
	if s.db != nil {
		err = s.db.Close()
		s.db = nil
	}
	if s.written != nil {
		err = errors.Join(err, s.written.Close())
		s.written = nil
	}
	if s.cache != nil {
		s.cache.Unref()
		s.cache = nil
	}
	if s.lock != nil {
		err = errors.Join(err, s.lock.Close())
		s.lock = nil
	}
	return err
}

// rootCause removes the additional information that Pebble adds to errors.
func rootCause(err error) error {
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		return fmt.Errorf("%s %s: %w", path.Op, filepath.Base(path.Path), path.Err)
	}
	return err
}

// oneLine joins the lines of an error message.
func oneLine(err error) error {
	if s := err.Error(); strings.Contains(s, "\n") {
		return errors.New(strings.ReplaceAll(strings.TrimSpace(s), "\n", "; "))
	}
	return err
}

var _ io.Closer = (*Store)(nil)
