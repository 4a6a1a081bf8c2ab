package record

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
)

// A trace says which links do not work, with either way to cut them.
func TestLinksInTraces(t *testing.T) {
	top, err := topology.ParseYAML("t.yaml", []byte("clusters:\n  - {id: c1, nodes: [{id: a}, {id: b}], first_item: 1, last_item: 9}\n  - {id: c2, nodes: [{id: c}], first_item: 10, last_item: 19}\ninitial_balance: 1\n"))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ fault, commands, want string }{
		{setting.Pause, "P(a | b); F(a); H", "0 a-b b-a, 2 a+b b+a"},
		{setting.Pause, "P(a > c); P(a > b); H(b)", "0 a-c, 1 a-b, 2 a+b"},
		{setting.Partition, "F(a); R(a)", "0 a-b a-c b-a c-a, 1 a+b a+c b+a c+a"},
		// What F has cut is not healed by H, and what P has cut not by R.
		{setting.Partition, "P(a | b); F(a); H; R(a)", "0 a-b b-a, 1 a-b a-c b-a c-a, 3 a+b a+c b+a c+a"},
		{setting.Partition, "P(a | b); F(a); R(a)", "0 a-b b-a, 1 a-b a-c b-a c-a, 2 a+c c+a"},
		{setting.Partition, "F(c)", ""}, // the only one of its cluster: disconnected
	} {
		list, err := new(testset.Set).ParseTyped(c.commands, top, nil)
		if err != nil {
			t.Fatal(err)
		}
		set := Set{Set: testset.Set{Commands: list}, Topology: top, Fault: c.fault}
		for i := range list {
			e := Event{At: time.Duration(i) * time.Microsecond, Kind: EventOf(list[i].Kind)}
			if list[i].Node != "" {
				e.Nodes = []string{list[i].Node}
			}
			set.Events = append(set.Events, e)
		}
		var got []string
		last := int64(-1)
		for _, e := range TraceOf(time.Time{}, &set).Events {
			link := fmt.Sprintf("%s%s%s", e.Node, map[bool]string{true: "+", false: "-"}[e.On], e.To)
			if e.Kind != trace.Link || int64(e.Commands[0]-1) != e.Time {
				t.Errorf("%s: %+v", c.commands, e)
			}
			if e.Time != last {
				last = e.Time
				got = append(got, fmt.Sprint(e.Time))
			}
			got[len(got)-1] += " " + link
		}
		if text := strings.Join(got, ", "); text != c.want {
			t.Errorf("%s with --fault %s: %s, want %s", c.commands, c.fault, text, c.want)
		}
	}
}
