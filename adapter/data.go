package adapter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"google.golang.org/protobuf/proto"

	"paxbank/internal/atomicfile"
	pb "paxbank/proto/paxbank/v1"
)

// The data directory has the configuration, and a folder for the files of the author's node. It may also have anything
// else, since the user chooses it.

const (
	// markFile is in each folder that an adapter has made, and may therefore remove.
	markFile = ".paxbank-adapter"
	// unusedMark is its text while the node is stopped, and is known to have its initial balances.
	unusedMark = "unused\n"
	// lastLookTimeout bounds the question for the balances at the end. paxbank kills a node 3 s after SIGTERM.
	lastLookTimeout = time.Second
)

// nodeDirName matches the names of usualDir and spareDir. A user's copy of one has the mark too.
var nodeDirName = regexp.MustCompile(`^node(-epoch-[0-9]+)?$`)

func (a *adapter) file() string     { return filepath.Join(a.data, "adapter.pb") }
func (a *adapter) usualDir() string { return filepath.Join(a.data, "node") }

// spareDir is the node's folder if the epoch has begun with something else at usualDir.
func (a *adapter) spareDir() string { return fmt.Sprintf("%s-epoch-%d", a.usualDir(), a.epoch) }

// nodeDir returns the node's folder in the present epoch.
func (a *adapter) nodeDir() string {
	if exists(a.spareDir()) {
		return a.spareDir()
	}
	return a.usualDir()
}

// prepareNodeDir stores the epoch, and returns the folder in which the node is to start: an empty one unless it starts
// again. The folder has no mark, so that the node finds only its own files. isOwn says that it is to get one.
func (a *adapter) prepareNodeDir(again bool) (dir string, isOwn bool, err error) {
	if !again {
		if err := a.removeNodeDirs(); err != nil {
			return "", false, err
		}
	}
	if err := a.save(); err != nil { // before the folder is made, for stored
		return "", false, err
	}

	dir = a.nodeDir()
	switch {
	case again && exists(dir):
		return dir, os.Remove(filepath.Join(dir, markFile)) == nil, nil
	case exists(dir):
		fmt.Fprintf(os.Stderr, "%s%s was not made by this adapter, so the node uses %s. If you do not need the first, delete it\n", Prefix, dir, a.spareDir())
		dir = a.spareDir()
	}
	return dir, true, os.Mkdir(dir, 0o700)
}

// removeNodeDirs removes the folders that an adapter has made for its node.
func (a *adapter) removeNodeDirs() error {
	entries, _ := os.ReadDir(a.data) // save makes it, or reports the error
	for _, entry := range entries {
		dir := filepath.Join(a.data, entry.Name())
		if isOwn := entry.IsDir() && nodeDirName.MatchString(entry.Name()) && hasMark(dir); !isOwn {
			continue
		}
		if err := os.RemoveAll(dir); err != nil {
			return err
		}
	}
	return nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

func hasMark(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, markFile))
	return err == nil
}

// writeMark may fail: a folder without the mark is kept, and counts as in use.
func writeMark(dir, text string) { _ = os.WriteFile(filepath.Join(dir, markFile), []byte(text), 0o600) }

// seesInitialBalances reports whether a live node shows that no balance has changed. The next process could not find
// that out, since a node that has just started may not have executed its log yet.
func (a *adapter) seesInitialBalances() bool {
	a.mu.Lock()
	mayBeUnused := a.live && len(a.calls) == 0
	a.mu.Unlock()
	if !mayBeUnused {
		return false
	}

	ctx, cancel := context.WithTimeout(context.Background(), lastLookTimeout)
	defer cancel()
	_, err := a.balances(ctx)

	a.mu.Lock()
	defer a.mu.Unlock()
	return err == nil && len(a.modified) == 0
}

// noteUnused tells the next process that a reset loses nothing.
func (a *adapter) noteUnused() {
	if dir := a.nodeDir(); hasMark(dir) {
		writeMark(dir, unusedMark)
	}
}

// save writes the configuration, so that a process that was killed knows its epoch.
func (a *adapter) save() error {
	text, err := proto.Marshal(&pb.ConfigureRequest{NodeId: a.id, Topology: a.topology, Epoch: a.epoch})
	if err != nil {
		return err
	}
	return cmp.Or(os.MkdirAll(a.data, 0o700), atomicfile.WriteBytes(a.file(), 0o600, text))
}

// stored returns what save has written, which is empty for a new directory. It returns an error if the directory
// seems to be for something else.
func (a *adapter) stored() (*pb.ConfigureRequest, error) {
	text, err := os.ReadFile(a.file())
	saved := &pb.ConfigureRequest{}
	wasUsed := err == nil && proto.Unmarshal(text, saved) == nil && saved.GetEpoch() > 0
	if len(text) > 0 && !wasUsed {
		return nil, fmt.Errorf("--data: %s is not the adapter's: name a new directory", a.file())
	}
	found, err := os.Lstat(a.usualDir())
	if err != nil || wasUsed && found.IsDir() {
		return saved, nil
	}
	return nil, fmt.Errorf("--data: %s is not the adapter's: name a new directory", a.usualDir())
}

// load learns what the last process has left. The node starts only at Configure.
func (a *adapter) load() error {
	saved, err := a.stored()
	if saved.GetEpoch() == 0 {
		return err
	}

	a.epoch, a.size = saved.GetEpoch(), sizeOf(saved.GetTopology())
	mark, _ := os.ReadFile(filepath.Join(a.nodeDir(), markFile)) // without one, the node counts as in use
	a.unused = string(mark) == unusedMark
	a.hash, err = fingerprint(saved.GetTopology())
	return err
}
