package trace

import (
	"bytes"
	"encoding/json"
	"io"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// bank is a set with a cross-shard transfer and a read, as the driver knows it.
func bank() *Trace {
	return &Trace{
		Schema: Schema, Set: 1, End: 100_000, Initial: map[int64]int64{1: 10, 11: 10}, Live: []string{"a", "b", "c"}, Leaders: []string{"a", "c"},
		Clusters: []Cluster{{ID: "c1", Nodes: []string{"a", "b"}, Items: [][2]int64{{1, 10}}}, {ID: "c2", Nodes: []string{"c"}, Items: [][2]int64{{11, 20}}}},
		Commands: []Command{
			{Line: 2, Text: "(1, 11, 3)", Kind: "transfer", From: 1, To: 11, Amount: 3, Client: "000000000000002a", Timestamp: 1, Start: 1000, End: 5000, Outcome: "committed", Node: "a"},
			{Line: 3, Text: "(1)", Kind: "read", Item: 1, Start: 6000, End: 7000, Outcome: "value", Node: "a"},
			{Line: 4, Text: "F(b)", Kind: "fail", Start: 8000, End: 8000, Nodes: []string{"b"}},
		},
		Logs: []Logged{{Command: 1, Nodes: []string{"a"}, Seq: 2}},
	}
}

// joined is the same with the given recordings. a and c have clocks that are 1 s ahead and
// behind.
func joined(a, b, c []Event) *Trace {
	t := bank()
	Join(t, []Recording{
		{Node: "a", Offset: -1_000_000, Until: 90_000, Events: a}, {Node: "b", Until: 90_000, Events: b},
		{Node: "c", Offset: 1_000_000, Until: 90_000, Events: c, Dropped: 2}, {Node: "stranger", Events: []Event{{Kind: Lead}}},
	})
	return t
}

func TestJoin(t *testing.T) {
	const aClock, cClock = 1_000_000, -1_000_000
	got := joined([]Event{
		{Time: aClock + 1500, Kind: Receive, Message: Submit, Client: 42, Timestamp: 1},
		{Time: aClock + 1500, Kind: Lock, Item: 1, Client: 42, Timestamp: 1},
		{Time: aClock + 1600, Kind: Send, To: "b", Message: Accept, Number: 7, Index: 5},
		{Time: aClock + 1600, Kind: Send, To: "c", Message: TwoPCPrepare, Number: 1, Client: 42, Timestamp: 1, Phase: "P"},
		{Time: aClock + 1700, Kind: Logs, Index: 5, Seq: 5, Phase: "P", Client: 42, Timestamp: 1},
		{Time: aClock + 2500, Kind: Receive, To: "b", Message: Accepted, Number: 8, Index: 5},
		{Time: aClock + 4000, Kind: Send, Message: Answer, Text: "committed", Client: 42, Timestamp: 1},
		{Time: aClock + 6100, Kind: Receive, Message: ReadItem, Item: 1},
		{Time: aClock + 6200, Kind: Send, To: "b", Message: Heartbeat, Number: 3},
		{Time: aClock + 6300, Kind: Send, To: "b", Message: Heartbeat, Number: 4}, // not recorded there
		{Time: aClock + 6500, Kind: Send, Message: Answer, Text: "value", Item: 1},
		{Time: aClock + 8500, Kind: Send, To: "b", Message: Commit, Number: 9, Index: 6},
	}, []Event{
		{Time: 2000, Kind: Receive, To: "a", Message: Accept, Number: 7, Index: 5},
		{Time: 2400, Kind: Send, To: "a", Message: Accepted, Number: 8, Index: 5},
		{Time: 6250, Kind: Receive, To: "a", Message: Heartbeat, Number: 3},
	}, []Event{
		{Time: cClock + 1400, Kind: Receive, To: "a", Message: TwoPCPrepare, Number: 1}, // 0.2 ms too early: the clocks are not exact
	})
	one, two := []int{1}, []int{2}
	want := []Event{
		{Time: 1000, Kind: Send, To: "a", Arrived: 1500, Message: Submit, Commands: one},
		{Time: 1500, Kind: Lock, Node: "a", Item: 1, Commands: one},
		{Time: 1600, Kind: Send, Node: "a", To: "b", Arrived: 2000, Message: Accept, Index: 5, Seq: 5, Phase: "P", Commands: one},
		{Time: 1600, Kind: Send, Node: "a", To: "c", Arrived: 1600, Message: TwoPCPrepare, Phase: "P", Commands: one},
		{Time: 1700, Kind: Logs, Node: "a", Index: 5, Seq: 5, Phase: "P", Commands: one},
		{Time: 2400, Kind: Send, Node: "b", To: "a", Arrived: 2500, Message: Accepted, Index: 5, Seq: 5, Phase: "P", Commands: one},
		{Time: 4000, Kind: Send, Node: "a", Arrived: 5000, Message: Answer, Text: "committed", Commands: one},
		{Time: 6000, Kind: Send, To: "a", Arrived: 6100, Message: ReadItem, Item: 1, Commands: two},
		{Time: 6200, Kind: Send, Node: "a", To: "b", Arrived: 6250, Message: Heartbeat, Commands: two, By: "time"},
		{Time: 6500, Kind: Send, Node: "a", Arrived: 7000, Message: Answer, Text: "value", Item: 1, Commands: two},
		{Time: 8500, Kind: Send, Node: "a", To: "b", Lost: true, Message: Commit, Index: 6},
	}
	for i := range got.Events {
		got.Events[i].Client, got.Events[i].Timestamp, got.Events[i].Number = 0, 0, 0
	}
	if diff := cmp.Diff(want, got.Events); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if diff := cmp.Diff([]string{"a", "b", "c"}, got.Recorded); diff != "" || got.Dropped != 2 || got.Logs != nil {
		t.Errorf("recorded %v, dropped %d, logs %v", got.Recorded, got.Dropped, got.Logs)
	}
}

// A message that is sent again has the same number; each arrival belongs to the last one
// before it.
func TestJoinRepeatedMessages(t *testing.T) {
	m := Event{Message: TwoPCCommit, Number: 5, Client: 42, Timestamp: 1}
	send, receive := m, m
	send.Kind, send.To, receive.Kind, receive.To = Send, "b", Receive, "a"
	at := func(e Event, t int64) Event { e.Time = t; return e }
	got := joined([]Event{at(send, 1_010_000), at(send, 1_020_000), at(send, 1_030_000)}, []Event{at(receive, 20_100), at(receive, 30_100)}, nil)
	var arrived []int64
	for _, e := range got.Events {
		arrived = append(arrived, e.Arrived)
	}
	if diff := cmp.Diff([]int64{0, 20_100, 30_100}, arrived); diff != "" || !got.Events[0].Lost {
		t.Errorf("-want +got:\n%s\n%+v", diff, got.Events)
	}
}

func TestFileComesBack(t *testing.T) {
	first, second := joined([]Event{{Time: 1, Kind: Lead, On: true}}, nil, nil), bank()
	second.Set = 2
	var b bytes.Buffer
	var packed [][]byte
	for _, tr := range []*Trace{first, second} {
		p, err := Pack(tr)
		if err != nil {
			t.Fatal(err)
		}
		packed = append(packed, p)
		b.Write(p)
	}
	whole := bytes.Clone(b.Bytes())
	var got []*Trace
	err := Read(&b, func(p []byte, tr *Trace) error {
		if !bytes.Equal(p, packed[len(got)]) {
			t.Errorf("trace %d: other bytes than were written", len(got)+1)
		}
		got = append(got, tr)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]*Trace{first, second}, got); diff != "" {
		t.Errorf("-written +read:\n%s", diff)
	}
	if one, err := Unpack(packed[1]); err != nil || one.Set != 2 {
		t.Errorf("%v, %v", one, err)
	}
	for cut := 1; cut < len(whole); cut += 7 {
		if cut == len(packed[0]) {
			continue
		}
		if err := Read(bytes.NewReader(whole[:cut]), func([]byte, *Trace) error { return nil }); err == nil {
			t.Fatalf("%d of %d bytes are read without an error", cut, len(whole))
		}
	}
}

func TestReadRefusesOtherFiles(t *testing.T) {
	other := bank()
	other.Schema = "paxbank.trace/2"
	p, err := Pack(other)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Unpack(p); err == nil || !strings.Contains(err.Error(), "this program reads paxbank.trace/1") {
		t.Error(err)
	}
	if _, err := Unpack([]byte("{}")); err == nil {
		t.Error("a file that is not compressed is accepted")
	}
	if _, err := Unpack(nil); err == nil {
		t.Error("an empty file has a trace")
	}
}

// The export has a span for every command and lock, and every arrow has two ends.
func TestChrome(t *testing.T) {
	tr := joined([]Event{
		{Time: 1_001_500, Kind: Lock, Item: 1, Client: 42, Timestamp: 1},
		{Time: 1_001_600, Kind: Send, To: "b", Message: Accept, Number: 7, Index: 5},
		{Time: 1_003_000, Kind: Apply, Index: 5, Seq: 5, Phase: "P", Client: 42, Timestamp: 1, Item: 1, Before: 10, After: 7},
		{Time: 1_004_000, Kind: Unlock, Item: 1, Client: 42, Timestamp: 1},
		{Time: 1_005_000, Kind: Lock, Item: 2, Client: 42, Timestamp: 1}, // ends with the leadership
		{Time: 1_006_000, Kind: Lead},
	}, []Event{{Time: 2000, Kind: Receive, To: "a", Message: Accept, Number: 7}}, nil)
	var b bytes.Buffer
	if err := Chrome(&b, tr, tr); err != nil {
		t.Fatal(err)
	}
	var file struct {
		TraceEvents []struct {
			Name, Cat, Ph, ID string
			TS                int64
			PID               int
		}
	}
	d := json.NewDecoder(&b)
	if err := d.Decode(&file); err != nil {
		t.Fatal(err)
	}
	if _, err := d.Token(); err != io.EOF {
		t.Error("text behind the JSON")
	}
	count, ends := map[string]int{}, map[string]int{}
	for _, e := range file.TraceEvents {
		count[e.Cat+" "+e.Ph]++
		if _, err := strconv.ParseUint(strings.TrimPrefix(e.ID, "0x"), 16, 64); err != nil && (e.Ph == "s" || e.Ph == "f") {
			t.Errorf("Perfetto would drop this arrow: %v", err)
		}
		if e.ID != "" {
			ends[e.Cat+e.ID]++
		}
	}
	want := map[string]int{"command b": 6, "command e": 6, "lock b": 4, "lock e": 4, "message X": 4, "message s": 2, "message f": 2, "apply i": 2, "lead i": 2, " M": 2 * (4*2 + 3*2)}
	if diff := cmp.Diff(want, count); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	for id, n := range ends {
		if n != 2 {
			t.Errorf("%s has %d ends", id, n)
		}
	}
}
