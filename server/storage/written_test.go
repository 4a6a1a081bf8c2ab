package storage

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/server/paxos"
)

// TestLostWritesAreNoticed: whatever happens to a file of a data directory, the directory
// is refused, is known to have lost something, or has everything. It must never come up
// with less and without a word.
func TestLostWritesAreNoticed(t *testing.T) {
	const writes = 30
	fill := func(t *testing.T) string {
		dir := t.TempDir()
		s := open(t, dir, Options{})
		check(t, s.Configure(identity, paxos.Founder(paxos.Disk{Node: 1, Number: identity.Disk})))
		for i := range uint64(writes) {
			check(t, s.Write([]paxos.Record{accepted(1, i+1, i+1)}))
		}
		// The process is killed: nothing is flushed or closed.
		copied := t.TempDir()
		check(t, os.CopyFS(filepath.Join(copied, "data"), os.DirFS(dir)))
		check(t, s.Close())
		return filepath.Join(copied, "data")
	}
	names := func(dir string) []string {
		entries, err := os.ReadDir(dir)
		check(t, err)
		var list []string
		for _, e := range entries {
			list = append(list, e.Name())
		}
		return list
	}
	found := map[string]bool{}
	for _, name := range names(fill(t)) {
		for what, harm := range map[string]func(path string, data []byte) error{
			"deleted": func(path string, _ []byte) error { return os.Remove(path) },
			"emptied": func(path string, _ []byte) error { return os.Truncate(path, 0) },
			"cut":     func(path string, data []byte) error { return os.Truncate(path, int64(len(data)/2)) },
			"cut inside its records": func(path string, data []byte) error {
				return os.Truncate(path, int64(len(strings.TrimRight(string(data), "\x00"))*2/3))
			},
			"changed": func(path string, data []byte) error {
				if len(data) > 0 {
					data[len(strings.TrimRight(string(data), "\x00"))/2] ^= 1
				}
				return os.WriteFile(path, data, 0o644)
			},
		} {
			dir := fill(t)
			path := filepath.Join(dir, name)
			data, err := os.ReadFile(path)
			check(t, err)
			check(t, harm(path, data))
			s, err := Open(dir, Options{})
			if err != nil {
				found["refused"] = true
				continue
			}
			frames := 0
			if _, ok := s.Identity(); ok || s.WentBack() {
				for _, r := range load(t, s) {
					if r.Kind == paxos.RecordFrame {
						frames++
					}
				}
			}
			switch {
			case s.WentBack():
				found["went back"] = true
			case frames < writes:
				t.Errorf("%s %s: %d of %d writes are there, and nothing was noticed", name, what, frames, writes)
			default:
				found["complete"] = true
			}
			check(t, s.Close())
		}
	}
	for _, result := range []string{"refused", "went back", "complete"} {
		if !found[result] {
			t.Errorf("no directory was %s", result)
		}
	}
}

// TestWentBackEnds: the directory is trusted again once it has another number.
func TestWentBackEnds(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, Options{})
	check(t, s.Configure(identity))
	check(t, s.Write([]paxos.Record{promise(1), accepted(1, 1, 1), commit(1)}))
	check(t, s.Close())
	check(t, os.Remove(filepath.Join(dir, writtenName)))

	s = open(t, dir, Options{})
	if !s.WentBack() {
		t.Fatal("the file is missing, and nothing was noticed")
	}
	id, _ := s.Identity()
	id.Disk++
	check(t, s.Amend(id, paxos.Record{Kind: paxos.RecordWentBack, Commit: 1}))
	check(t, s.Write([]paxos.Record{accepted(1, 2, 2)}))
	check(t, s.Close())

	s = open(t, dir, Options{})
	defer s.Close()
	if s.WentBack() {
		t.Error("it has a new number and still counts as gone back")
	}
	var got []paxos.RecordKind
	for _, r := range load(t, s) {
		got = append(got, r.Kind)
	}
	if want := []paxos.RecordKind{paxos.RecordPromise, paxos.RecordFrame, paxos.RecordCommit, paxos.RecordWentBack, paxos.RecordFrame}; !slices.Equal(got, want) {
		t.Errorf("records %v, want %v", got, want)
	}
}

// TestFormat1IsRead: a directory without numbers is trusted as it is.
func TestFormat1IsRead(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, Options{})
	check(t, s.Configure(identity))
	check(t, s.Write([]paxos.Record{promise(1)}))
	check(t, s.db.Set(keyIdentity, encodeIdentity(1, stamped{identity, s.next}), s.wo))
	check(t, s.Close())
	check(t, os.Remove(filepath.Join(dir, writtenName)))
	s = open(t, dir, Options{})
	defer s.Close()
	if id, ok := s.Identity(); !ok || id.Disk != 0 || id.NodeID != identity.NodeID || string(id.Config) != string(identity.Config) || s.WentBack() {
		t.Errorf("read as %+v, %v, went back %v", id, ok, s.WentBack())
	}
}

func TestTheFirstWriteRaisesTheFormat(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, Options{})
	check(t, s.Configure(identity, promise(1)))
	check(t, s.db.Set(keyIdentity, encodeIdentity(2, stamped{identity, position{s.next.write - 1, s.next.seq}}), s.wo))
	check(t, s.Close())

	for _, want := range []uint32{2, FormatVersion} {
		s = open(t, dir, Options{})
		id, _ := s.Identity()
		if s.version != want || id.Disk != identity.Disk || s.WentBack() {
			t.Errorf("format %d, want %d; read as %+v, went back %v", s.version, want, id, s.WentBack())
		}
		if len(load(t, s)) == 0 {
			t.Errorf("format %d has no records", s.version)
		}
		check(t, s.Write([]paxos.Record{promise(2)}))
		check(t, s.Close())
	}
}

// An earlier server must be able to read the identity, to say that it is too old for the directory.
func TestPebbleFormatStays(t *testing.T) {
	s := open(t, t.TempDir(), Options{})
	defer s.Close()
	if got := s.db.FormatMajorVersion(); got != 24 {
		t.Errorf("Pebble's format is %d, and the release 0.3.0 reads up to 24", got)
	}
}
