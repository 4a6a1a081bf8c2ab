package adapter

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"paxbank/internal/grpcopts"
	"paxbank/internal/testenv"
	pb "paxbank/proto/paxbank/v1"
)

// keeper is a node that notes which files it finds at its start, and then writes one.
type keeper struct {
	echo
	dir      string
	found    []string
	balances map[int64]int64
	err      error // of Balances
}

func (k *keeper) Start(c *Config) error {
	entries, err := os.ReadDir(c.Dir)
	k.dir, k.found = c.Dir, nil
	for _, entry := range entries {
		k.found = append(k.found, entry.Name())
	}
	return errors.Join(err, os.WriteFile(filepath.Join(c.Dir, "log"), nil, 0o600), k.echo.Start(c))
}

func (k *keeper) Balances(context.Context) (map[int64]int64, error) { return k.balances, k.err }

// headerKeeper keeps the header of a call.
type headerKeeper struct {
	grpc.ServerTransportStream
	header metadata.MD
}

func (a *headerKeeper) SetHeader(header metadata.MD) error {
	a.header = header
	return nil
}

func statusOf(t *testing.T, s control) (*pb.StatusReply, metadata.MD) {
	t.Helper()
	var call headerKeeper
	st, err := s.Status(grpc.NewContextWithServerTransportStream(t.Context(), &call), nil)
	if err != nil {
		t.Fatal(err)
	}
	return st, call.header
}

func TestARestartedAdapterSaysWhatItHolds(t *testing.T) {
	for name, c := range map[string]struct {
		node           keeper
		killed, unused bool
	}{
		"initial balances":  {node: keeper{balances: map[int64]int64{1: 10}}, unused: true},
		"a changed balance": {node: keeper{balances: map[int64]int64{1: 7}}},
		"no answer":         {node: keeper{err: errors.New("no majority")}},
		"killed":            {killed: true},
	} {
		first := configure(t, &c.node)
		setLive(t, first, true)
		if _, header := statusOf(t, first); !slices.Equal(header.Get(grpcopts.BankSize), []string{"9"}) {
			t.Errorf("%s: the header is %v", name, header)
		}
		if !c.killed {
			_ = first.close()
		}

		_ = serveFrom(t, &keeper{}, first.data).close() // a process that nobody has configured changes nothing
		s := serveFrom(t, &keeper{}, first.data)
		st, header := statusOf(t, s)
		saysUnused := len(header.Get(grpcopts.Unused)) > 0
		if st.GetEpoch() != 1 || saysUnused != c.unused || !slices.Equal(header.Get(grpcopts.BankSize), []string{"9"}) {
			t.Errorf("%s: %v, %v", name, st, header)
		}

		configureEpoch(t, s, 1)
		if serveFrom(t, &keeper{}, first.data).unused {
			t.Errorf("%s: a node that has run since still counts as unused", name)
		}
	}
}

func TestOnlyAMarkedFolderIsEmptied(t *testing.T) {
	n := &keeper{}
	s := configure(t, n)
	restartIn := func(epoch uint64, wantDir string, wantFound ...string) {
		t.Helper()
		_ = s.close()
		s = serveFrom(t, n, s.data)
		configureEpoch(t, s, epoch)
		if filepath.Base(n.dir) != wantDir || !slices.Equal(n.found, wantFound) {
			t.Fatalf("epoch %d: the node has found %q in %s", epoch, n.found, n.dir)
		}
	}
	restartIn(1, "node", "log")
	restartIn(2, "node")

	// A folder without the mark may be the user's, or that of an adapter which wrote none.
	if err := os.Remove(filepath.Join(n.dir, markFile)); err != nil {
		t.Fatal(err)
	}
	testenv.WriteFiles(t, s.data, map[string]string{"node.backup/" + markFile: "", "node-epoch-1/mine": ""})
	restartIn(2, "node", "log")
	restartIn(3, "node-epoch-3")
	restartIn(3, "node-epoch-3", "log")
	restartIn(4, "node-epoch-4")

	for name, want := range map[string]bool{"node/log": true, "node.backup": true, "node-epoch-1/mine": true, "node-epoch-3": false} {
		if exists(filepath.Join(s.data, name)) != want {
			t.Errorf("%s exists: %t", name, !want)
		}
	}
}
