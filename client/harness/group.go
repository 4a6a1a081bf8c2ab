package harness

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// group is one process for each node of the bank, and the set that they run.
type group struct {
	*nodeSource
	busy  bool
	set   int       // position in the plan
	since time.Time // when the set began; zero before the first one
	// shared: other groups have been running during the set.
	shared bool
}

// newGroup returns a further group with directories of its own. Its nodes are not started.
func newGroup(x *run, number int) *group {
	s := newNodeSource(x)
	s.logs, s.data = filepath.Join(s.logs, fmt.Sprintf("group-%d", number)), fmt.Sprintf("%s-%d", s.data, number)
	s.voice.hold()
	return &group{nodeSource: s}
}

// serves reports whether the nodes are running, and can take the set at position i as they are.
func (g *group) serves(i int) bool {
	return g.bank != nil && !g.bank.backlogged && g.bank.planned == g.plan.Sets[i].Topology
}

// abandon removes a group that did not start. Its complaints would mislead the reader of the logs.
func (g *group) abandon() {
	g.stop()
	_ = os.RemoveAll(g.logs) // what is left gets merged
}

// appendLogs moves the logs in one directory to the end of those in another.
func appendLogs(from, to string) error {
	logs, err := os.ReadDir(from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, log := range logs {
		err = errors.Join(err, appendFile(filepath.Join(from, log.Name()), filepath.Join(to, log.Name())))
	}
	if err != nil {
		return fmt.Errorf("writing results: %w", err)
	}
	return os.RemoveAll(from)
}

func appendFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
