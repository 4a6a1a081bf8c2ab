package runner

import (
	"errors"
	"net"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/internal/links"
	"paxbank/internal/ports"
)

// openSecondPorts listens at one distance above the ports of nodes, and returns that distance.
func openSecondPorts(t *testing.T, r *Runner, ids []string) int {
	t.Helper()
	for offset := 1; offset <= ports.Above; offset++ {
		opened := 0
		for _, id := range ids {
			if l, err := net.Listen("tcp", ports.Add(r.nodes.addressOf(id), offset)); err == nil {
				t.Cleanup(func() { l.Close() })
				opened++
			}
		}
		if opened == len(ids) {
			return offset
		}
	}
	t.Fatal("no distance is free")
	return 0
}

func linkedBank(t *testing.T, opt Options) *Runner {
	t.Helper()
	b, r := bank(t, opt)
	l, err := links.New(b.Topology(), links.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	r.proxy.links = l
	return r
}

// A port that the nodes open in the middle of a set is forwarded, and the set begins again if it can.
func TestLatePort(t *testing.T) {
	live := []string{"n1", "n2", "n3", "n4", "n5"}
	for name, c := range map[string]struct {
		keep          bool
		before, tries int
	}{
		"first set":      {false, 0, 2},
		"later set":      {false, 1, 2},
		"first kept set": {true, 0, 2},
		"later kept set": {true, 1, 1},
	} {
		t.Run(name, func(t *testing.T) {
			r := linkedBank(t, Options{KeepState: c.keep})
			for range c.before {
				run(t, r, testset.Set{Number: 1, Commands: []testset.Command{read(1, 1)}})
			}
			offset, tries := 0, 0
			r.options.Events = func(e events.Event) {
				shown, _ := e.(events.Progress)
				step := string(shown)
				if !strings.Contains(step, "until the nodes are idle") {
					return
				}
				if tries++; tries == 1 {
					offset = openSecondPorts(t, r, r.nodes.ids)
				}
			}
			res := run(t, r, testset.Set{Number: 2, Live: live, Commands: []testset.Command{transfer(1, 1, 2, 3), read(2, 1)}})
			if tries != c.tries || len(res.Problems) > 0 || res.Calls[1].Value != 7 {
				t.Errorf("%d tries, problems %v, balance %d", tries, res.Problems, res.Calls[1].Value)
			}
			conn, err := net.Dial("tcp", ports.Add(r.proxy.links.Addresses("n1")["n2"], offset))
			if err != nil {
				t.Fatal(err)
			}
			conn.Close()
		})
	}
}

func TestRefusedNodesAreNotCalledStuck(t *testing.T) {
	r := linkedBank(t, Options{KeepState: true})
	stuck := record.Set{Problems: []record.Problem{{Kind: record.NoLeader, Watched: 1}}}
	res, err := r.endSetAfterLatePort(t.Context(), stuck, nil)
	if !errors.Is(err, errLatePort) || len(res.Problems) != 1 || res.Problems[0].Kind != record.Stopped {
		t.Errorf("%v, problems %v", err, res.Problems)
	}
}
