package runner

import (
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"paxbank/client/input/testset"
	"paxbank/internal/links"
)

// linkedRunner returns a runner whose nodes are all live, and have not used their links yet.
func linkedRunner(t *testing.T) *Runner {
	_, r := bank(t, Options{})
	l, err := links.New(r.nodes.topology, links.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	r.proxy.links = l
	for _, id := range r.nodes.ids {
		r.nodes.live[id] = true
	}
	return r
}

// useLink returns when the link has seen a connection.
func useLink(t *testing.T, l *links.Links, from, to string) {
	l.Moved(to, "unix://"+t.TempDir()+"/absent") // so the link closes the connection
	conn, err := net.Dial("tcp", l.Addresses(from)[to])
	if err != nil {
		return // the reset has overtaken the end of the dial
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	_, _ = io.Copy(io.Discard, conn) // a reset is an end too
}

func TestWhetherANodeThatCannotCallMayLead(t *testing.T) {
	for name, c := range map[string]struct {
		opened       [][2]string
		oneWay, want bool
	}{
		"it has no connection":          {nil, true, false},
		"it opens its own":              {[][2]string{{"n1", "n3"}, {"n3", "n1"}}, true, false},
		"it sends on its peer's stream": {[][2]string{{"n1", "n3"}}, true, true},
		"that stream is cut too":        {[][2]string{{"n1", "n3"}}, false, false},
	} {
		r := linkedRunner(t)
		for _, link := range c.opened {
			useLink(t, r.proxy.links, link[0], link[1])
		}
		r.nodes.cuts = r.nodes.cuts.After(&testset.Command{Kind: testset.Partition, OneWay: c.oneWay, Groups: [][]string{{"n3"}, {"n1", "n2"}}})
		if able := r.nodes.possibleLeaders(0); slices.Contains(able, "n3") != c.want {
			t.Errorf("%s: %v may lead", name, able)
		}
	}
}
