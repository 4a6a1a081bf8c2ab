package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"paxbank/internal/testenv"
	"paxbank/server/paxos"
)

// With these variables set, the test binary is a process whose disk fails. This
// tests how a process ends.
const sickDir, sickCase = "PAXBANK_SICK_DIR", "PAXBANK_SICK_CASE"

// bulkyRecords of bulkyBytes fill Pebble's memtable several times, so that it has
// to create new files. On a full disk its log can continue for a while in files
// that were allocated before.
const (
	bulkyRecords = 100
	bulkyBytes   = 512 << 10
	sickExit     = 70
)

type operations []errorfs.OpKind

var (
	newFile = operations{errorfs.OpCreate, errorfs.OpReuseForWrite}
	write   = append(operations{errorfs.OpFileWrite, errorfs.OpFileWriteAt, errorfs.OpFilePreallocate}, newFile...)
	fsync   = operations{errorfs.OpFileSync, errorfs.OpFileSyncData, errorfs.OpFileSyncTo}
)

// diskFailures are ways in which a disk can fail, for files whose path contains
// file.
var diskFailures = []struct {
	name string
	file string
	ops  operations
	err  syscall.Errno
}{
	{"full", "", write, syscall.ENOSPC},
	{"no room for the log", ".log", write, syscall.ENOSPC},
	{"no room for tables", ".sst", write, syscall.ENOSPC},
	{"no room for the manifest", "MANIFEST", write, syscall.ENOSPC},
	{"no new files", "", newFile, syscall.ENOSPC},
	{"no new log", ".log", newFile, syscall.EIO},
	{"fsync fails", "", fsync, syscall.EIO},
	{"fsync of the log fails", ".log", fsync, syscall.EIO},
	{"fsync of tables fails", ".sst", fsync, syscall.EIO},
}

// writeToFailingDisk writes records to a store whose disk fails after the first,
// and prints a letter for each acknowledged one. Like a node, it exits in OnFatal.
func writeToFailingDisk(dir, name string) {
	for _, c := range diskFailures {
		if c.name != name {
			continue
		}
		var sick atomic.Bool
		_, missing := os.Stat(dir)
		sick.Store(missing == nil) // a restart: the disk has failed already
		injector := errorfs.InjectorFunc(func(op errorfs.Op) error {
			for _, kind := range c.ops {
				if sick.Load() && op.Kind == kind && strings.Contains(filepath.Base(op.Path), c.file) {
					return c.err
				}
			}
			return nil
		})
		end := func(err error) {
			fmt.Fprintf(os.Stderr, "server: n1: %v\n", err)
			os.Exit(sickExit)
		}
		s, err := Open(dir, Options{FS: errorfs.Wrap(vfs.Default, injector), OnFatal: end})
		if err == nil {
			err = s.Amend(identity)
		}
		for n := uint64(1); n <= bulkyRecords && err == nil; n++ {
			if err = s.Write([]paxos.Record{bulky(n)}); err == nil {
				fmt.Print("a")
			}
			sick.Store(true)
		}
		fmt.Fprintf(os.Stderr, "%d records are written, and OnFatal was not called: %v\n", bulkyRecords, err)
	}
	os.Exit(1)
}

func bulky(n uint64) paxos.Record {
	r := accepted(1, n, n)
	r.Data = bytes.Repeat([]byte{byte(n)}, bulkyBytes)
	return r
}

// TestFailingDisk: whatever operation fails, and on whichever goroutine of Pebble,
// the process ends at once with one line that names the cause. All acknowledged
// records are there when the disk works again.
func TestFailingDisk(t *testing.T) {
	testenv.Long(t)
	for _, c := range diskFailures {
		t.Run(c.name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "data")
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
			defer cancel()
			var stdout bytes.Buffer
			var line string
			for range 2 { // the second process is a restart on the same disk
				cmd := exec.CommandContext(ctx, os.Args[0])
				cmd.Env = append(os.Environ(), sickDir+"="+dir, sickCase+"="+c.name)
				var stderr bytes.Buffer
				cmd.Stdout, cmd.Stderr = &stdout, &stderr
				err := cmd.Run()
				var exit *exec.ExitError
				if !errors.As(err, &exit) || exit.ExitCode() != sickExit {
					t.Errorf("ended with %v, want exit status %d", err, sickExit)
				}
				line = stderr.String()
				if !strings.HasPrefix(line, "server: n1: data directory "+dir+": the disk failed: ") ||
					!strings.Contains(line, c.err.Error()) || strings.Count(line, "\n") != 1 {
					t.Errorf("said %.2000q, want one line with %q", line, c.err)
				}
			}
			acknowledged := strings.Count(stdout.String(), "a")
			if acknowledged < 1 || acknowledged == bulkyRecords {
				t.Errorf("%d records were acknowledged", acknowledged)
			}
			s := open(t, dir, Options{})
			defer s.Close()
			records := load(t, s)
			if len(records) < acknowledged || len(records) > acknowledged+1 {
				t.Fatalf("%d records are there, %d were acknowledged", len(records), acknowledged)
			}
			for i, r := range records {
				if r.Last != uint64(i+1) || !bytes.Equal(r.Data, bulky(r.Last).Data) {
					t.Errorf("record %d is damaged", i+1)
				}
			}
			t.Logf("%d records acknowledged; %s", acknowledged, strings.TrimPrefix(line, "server: n1: data directory "+dir+": "))
		})
	}
}

func TestLostAndFoundIsEmpty(t *testing.T) {
	dir := t.TempDir()
	check(t, os.Mkdir(filepath.Join(dir, "lost+found"), 0o700))
	for _, want := range []bool{false, true} {
		s := open(t, dir, Options{})
		if _, configured := s.Identity(); configured != want {
			t.Errorf("configured: %t, want %t", configured, want)
		}
		check(t, errors.Join(s.Configure(identity), s.Close()))
	}
}

func TestWrittenIsSyncedWithEveryLog(t *testing.T) {
	var created, recycled, synced atomic.Int64
	count := errorfs.InjectorFunc(func(op errorfs.Op) error {
		switch {
		case op.Kind == errorfs.OpCreate && strings.HasSuffix(op.Path, ".log"):
			created.Add(1)
		case op.Kind == errorfs.OpReuseForWrite:
			recycled.Add(1)
		case op.Kind == errorfs.OpFileSync && filepath.Base(op.Path) == writtenName:
			synced.Add(1)
		}
		return nil
	})
	s := open(t, t.TempDir(), Options{FS: errorfs.Wrap(vfs.Default, count)})
	check(t, s.Configure(identity))
	for n := uint64(1); n <= 6; n++ {
		check(t, s.Write([]paxos.Record{accepted(1, n, n)}))
		check(t, s.db.Flush())
	}
	check(t, s.Close())
	if recycled.Load() == 0 || synced.Load() != created.Load()+recycled.Load() {
		t.Errorf("%d syncs for %d new and %d recycled logs", synced.Load(), created.Load(), recycled.Load())
	}
}
