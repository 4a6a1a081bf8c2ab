package record

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/internal/testenv/seeded"
	"paxbank/internal/topology"
)

// same compares runs. What a parser keeps for itself in a command or a set is of
// no use to a check.
var same = cmp.Options{
	cmpopts.EquateEmpty(),
	cmpopts.IgnoreUnexported(testset.Command{}, testset.Set{}),
	cmpopts.IgnoreFields(Set{}, "Trace"),          // it has a file of its own
	cmpopts.IgnoreFields(Set{}, "StepDivisor"),    // only tests set it
	cmpopts.IgnoreFields(Stall{}, "OffersStacks"), // it holds only while the stall lasts
	cmpopts.IgnoreFields(Crash{}, "Log"),          // likewise
	// These are set where a file is read.
	cmpopts.IgnoreFields(Problem{}, "GuessedKind"),
	cmpopts.IgnoreFields(Set{}, "HoldersUnknown", "Unsteady"),
}

// runs generates runs in which any exported field has any value, so that the test
// fails for a new field that the file does not have.
func runs(t *testing.T) *rapid.Generator[Run] {
	t.Helper()
	topologies := rapid.Custom(func(t *rapid.T) *topology.Topology {
		top, err := topology.Uniform(rapid.IntRange(1, 3).Draw(t, "clusters"), rapid.IntRange(1, 3).Draw(t, "nodes"), 100, 10)
		if err != nil {
			t.Fatal(err)
		}
		top.Items.Version = rapid.Uint64().Draw(t, "version")
		if rapid.Bool().Draw(t, "balances") {
			top.Balances = map[int64]int64{3: 100, 70: 0}
			top.ItemNames = map[int64]string{1: "A", 2: "B"}
		}
		if rapid.Bool().Draw(t, "ranges") && len(top.Clusters) > 1 {
			top.Items.Ranges = append(top.Items.Ranges, topology.Range{First: 200, Last: 299, Cluster: 0})
		}
		return top
	})
	cfg := rapid.MakeConfig{
		Types: map[reflect.Type]*rapid.Generator[any]{
			reflect.TypeFor[*topology.Topology](): topologies.AsAny(),
			reflect.TypeFor[time.Time](): rapid.Custom(func(t *rapid.T) time.Time {
				return time.Unix(rapid.Int64Range(0, 1<<33).Draw(t, "s"), rapid.Int64Range(0, 999_999_999).Draw(t, "ns"))
			}).AsAny(),
			reflect.TypeFor[testset.Kind]():  rapid.IntRange(int(testset.Transfer), int(testset.Reshard)).AsAny(),
			reflect.TypeFor[EventKind]():     rapid.SampledFrom([]EventKind{Failed, Recovered, LeaderFailed, Partitioned, Healed, Resharded, Noted}).AsAny(),
			reflect.TypeFor[string]():        rapid.StringN(0, 5, -1).AsAny(),
			reflect.TypeFor[map[int]int64](): rapid.Just[map[int]int64](nil).AsAny(), // an abridged set comes back whole
			reflect.TypeFor[*Set]():          rapid.Just[*Set](nil).AsAny(),          // it has a directory of its own
		},
	}
	// Inner lists first: a generator takes what is there when it is made.
	short[string](cfg)
	short[uint64](cfg)
	short[testset.Command](cfg)
	short[Call](cfg)
	short[LogRow](cfg)
	short[StatusRow](cfg)
	short[Lock](cfg)
	short[View](cfg)
	short[Problem](cfg)
	short[Transferred](cfg)
	short[PlannedMove](cfg)
	short[Reshard](cfg)
	short[Node](cfg)
	short[Found](cfg)
	short[Attempt](cfg)
	short[Set](cfg)
	return rapid.MakeCustom[Run](cfg)
}

// short bounds the lists of V that cfg generates, so that a run stays small.
func short[V any](cfg rapid.MakeConfig) {
	cfg.Types[reflect.TypeFor[[]V]()] = rapid.SliceOfN(rapid.MakeCustom[V](cfg), 0, 2).AsAny()
}

func TestHistoryComesBack(t *testing.T) {
	g := runs(t)
	seeded.Check(t, func(rt *rapid.T) {
		run := g.Draw(rt, "run")
		run.CutOff = false    // its place in the file is the lack of the last line
		if run.Parts == nil { // that marks an old run, which Read completes
			run.Parts = map[string]string{}
		}
		var b bytes.Buffer
		if err := write(&b, &run); err != nil {
			rt.Fatal(err)
		}
		got, err := Read(&b)
		if err != nil {
			rt.Fatal(err)
		}
		if diff := cmp.Diff(&run, got, same); diff != "" {
			rt.Fatalf("-written +read:\n%s", diff)
		}
	})
}

func written(t testing.TB, run *Run) string {
	t.Helper()
	var b bytes.Buffer
	if err := write(&b, run); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// sample is the run in testdata/sample.jsonl: a set in which n4 fails and a
// transfer between clusters is aborted without being undone, and a skipped set.
func sample(t testing.TB) *Run {
	t.Helper()
	run, _ := stored(t, "sample.jsonl")
	return run
}

// stored reads a file under testdata.
func stored(t testing.TB, name string) (*Run, string) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	run, err := Read(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	return run, string(data)
}

// Events had no kind once; what a fault command did was only in their texts.
func TestEventsWithoutKind(t *testing.T) {
	old, text := stored(t, "recorded-without-kinds.jsonl")
	if strings.Contains(text, `"kind":"leader_fail"`) {
		t.Fatal("the file is not an old one")
	}
	current, _ := stored(t, "recorded.jsonl")
	if diff := cmp.Diff(current, old, same); diff != "" {
		t.Errorf("-current +old:\n%s", diff)
	}
}

func TestDeriveKinds(t *testing.T) {
	marker := func(line int, kind testset.Kind, text string) testset.Command {
		return testset.Command{Line: line, Kind: kind, Text: text}
	}
	set := Set{Set: testset.Set{Commands: []testset.Command{
		marker(2, testset.Fail, "F(n1)"), marker(2, testset.Fail, "F(n1)"), marker(3, testset.LeaderFail, "LF"), marker(3, testset.LeaderFail, "LF"),
	}}}
	want := []Event{
		{Line: 1, Kind: Noted, Text: "reset: epoch 1"},
		{Line: 2, Kind: Failed, Nodes: []string{"n1"}, Text: "F(n1): n1 killed"},
		{Line: 2, Kind: Failed, Text: "F(n1): it had failed already"},
		{Line: 3, Kind: LeaderFailed, Nodes: []string{"n2", "n5"}, Text: "LF: n2 n5 disconnected"},
		{Line: 3, Kind: LeaderFailed, Text: "LF: no cluster has a leader"},
		{Line: 3, Kind: Noted, Text: "LF: a third time, for which there is no command"},
	}
	for _, e := range want {
		set.Events = append(set.Events, Event{Line: e.Line, Text: e.Text})
	}
	deriveKinds(&set)
	if diff := cmp.Diff(want, set.Events); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// Problems were mere texts once. They are read as such and written as the same bytes.
func TestProblemsWithoutKind(t *testing.T) {
	run := sample(t)
	run.Sets = run.Sets[:1]
	run.Sets[0].Problems = []Problem{{Text: "interrupted"}}
	text := written(t, run)
	if !strings.Contains(text, `,"text":"interrupted"}`) || strings.Contains(text, `"kind":""`) {
		t.Fatalf("not the line of an older program:\n%s", text)
	}
	got, err := Read(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(run.Sets[0].Problems, got.Sets[0].Problems); diff != "" {
		t.Errorf("-written +read:\n%s", diff)
	}
}

// A history that was read is written as the same bytes.
func TestFilesAreWrittenAsTheyWereRead(t *testing.T) {
	for _, name := range []string{"sample.jsonl", "recorded.jsonl"} {
		run, text := stored(t, name)
		if diff := cmp.Diff(objects(t, text), objects(t, written(t, run))); diff != "" {
			t.Errorf("%s (-read +written):\n%s", name, diff)
		}
	}
}

// A list of live nodes that is empty differs from no list.
func TestEmptyLiveListIsNotNoList(t *testing.T) {
	run := sample(t)
	run.Sets = run.Sets[:1]
	for _, listed := range [][]string{nil, {}} {
		run.Sets[0].Set.Live = listed
		got, err := Read(strings.NewReader(written(t, run)))
		if err != nil {
			t.Fatal(err)
		}
		if live := got.Sets[0].Set.Live; (live == nil) != (listed == nil) {
			t.Errorf("listed %#v, read %#v", listed, live)
		}
	}
}

// Addresses name machines, so they stay away from what is handed on.
func TestHistoryHasNoAddresses(t *testing.T) {
	run := sample(t)
	run.Topology.Clusters[0].Nodes[0].Address = "machine.example:7001"
	if text := written(t, run); strings.Contains(text, "machine") {
		t.Error(text)
	}
}

// Wherever a history is cut off, what is read are the whole sets before. Inside a
// line one place is like the other, so not all are tried.
func TestTornHistory(t *testing.T) {
	run := sample(t)
	text := written(t, run)
	first := strings.Index(text, "\n") + 1
	whole := 0
	for at := 0; at < len(text); {
		line := text[at : at+strings.Index(text[at:], "\n")+1]
		for _, in := range []int{0, 1, len(line) / 2, len(line) - 1} {
			got, err := Read(strings.NewReader(text[:at+in]))
			if at < first {
				if !errors.Is(err, ErrNoHistory) {
					t.Fatalf("cut at %d: %v", at+in, err)
				}
				continue
			}
			if !errors.Is(err, ErrUnfinished) {
				t.Fatalf("cut at %d: %v", at+in, err)
			}
			if diff := cmp.Diff(run.Sets[:whole], got.Sets, same); diff != "" {
				t.Fatalf("cut at %d (-written +read):\n%s", at+in, diff)
			}
		}
		at += len(line)
		if strings.Contains(line, `"type":"set_end"`) {
			whole++
		}
	}
	if whole != len(run.Sets) {
		t.Fatalf("%d sets ended, want %d", whole, len(run.Sets))
	}
	// A page of zeros where the end was to be, as some file systems leave it.
	if got, err := Read(strings.NewReader(text[:len(text)-5] + "\x00\x00\x00\n")); !errors.Is(err, ErrUnfinished) || len(got.Sets) != 2 {
		t.Errorf("with zeros at the end: %v", err)
	}
}

func TestHistoryThatIsWrong(t *testing.T) {
	run := sample(t)
	text := written(t, run)
	replace := func(old, new string) string {
		if !strings.Contains(text, old) {
			t.Fatalf("the history has no %s", old)
		}
		return strings.Replace(text, old, new, 1)
	}
	for _, c := range []struct{ name, text, want string }{
		{"nothing", "", "it is empty: not a history"},
		{"no history", "set,line\n1,2\n", "does not begin as one"},
		{"older", replace(`"schema":"paxbank.history/1",`, ""), "older program, which kept too little"},
		{"newer", replace("paxbank.history/1", "paxbank.history/12"), "paxbank.history/12, newer than this program, which reads paxbank.history/1"},
		{"another", replace("paxbank.history/1", "other/1"), `its schema is "other/1"`},
		{"no JSON", replace(`{"type":"command"`, `{{"type":"command"`), "line 3: "},
		{"a type", replace(`"type":"observation"`, `"type":"remark"`), `line 9: lines of type "remark" are unknown`},
		{"an operation", replace(`"op":"read"`, `"op":"write"`), `op "write" is unknown`},
		{"the set", replace(`{"type":"call","set":1`, `{"type":"call","set":2`), "a line of set 2 among those of set 1"},
		{"two the same", replace(`"number":3`, `"number":2`), "none of them is number 3, or two are the same"},
		{"a row", replace(`"log":[[1,4]]`, `"log":[[1,9]]`), "node n1: there are no rows 1 to 9 before it"},
		{"row order", replace(`"row":2`, `"row":3`), "row 3 follows row 1"},
		{"a node", replace(`{"type":"node","set":1,"node":"n2"`, `{"type":"node","set":1,"node":"n3"`), "node n3: its balances do not stand before it"},
		{"a time", replace(`"start_us":50`, `"start_us":50.1234`), "at most three decimals"},
		{"a client", replace(`"client":"0000000000000abc"`, `"client":"xyz"`), "not a hexadecimal number"},
		{"a start", replace(`"text":"2026-11-22T10:00:00Z"`, `"text":"today"`), "line 1: "},
		{"a topology", replace(`"last_item":10`, `"last_item":0`), "topology: "},
		{"the end", text + text, "a line behind the end of the run"},
		{"the order", replace(`{"type":"set_end","set":1}`+"\n", ""), `a line of type "set" is out of place`},
	} {
		if _, err := Read(strings.NewReader(c.text)); err == nil || !strings.Contains(err.Error(), c.want) || errors.Is(err, ErrUnfinished) {
			t.Errorf("%s: %v, want %s", c.name, err, c.want)
		}
	}
}

// A check may depend on the order of two events in one microsecond.
func TestMicrosecondsAreExact(t *testing.T) {
	for d, want := range map[time.Duration]string{
		0: "0", 812 * time.Microsecond: "812", 812_250: "812.25", 1: "0.001", -1_001: "-1.001", 1<<63 - 1: "9223372036854775.807", -1 << 63: "-9223372036854775.808",
	} {
		b, err := Duration(d).MarshalJSON()
		var got Duration
		if err != nil || string(b) != want || got.UnmarshalJSON(b) != nil || time.Duration(got) != d {
			t.Errorf("%d is written %s, read %d (%v)", d, b, got, err)
		}
	}
}

// largeSet is a set of n transfers with the logs of nine nodes.
func largeSet(b *testing.B, n int) *Run {
	b.Helper()
	top := topology.Default()
	set := Set{Set: testset.Set{Number: 1, Line: 1}, Topology: top, Ended: time.Hour}
	logs := make([][]LogRow, len(top.Clusters))
	for i := range n {
		c := i % len(top.Clusters)
		from := top.Items.Ranges[c].First + int64(i%1000)*2
		cmd := testset.Command{Line: i + 2, Column: 4, Kind: testset.Transfer, From: from, To: from + 1, Amount: 1, Text: fmt.Sprintf("(%d, %d, 1)", from, from+1)}
		set.Set.Commands = append(set.Set.Commands, cmd)
		at := time.Duration(i) * 100 * time.Microsecond
		set.Calls = append(set.Calls, Call{Command: cmd, Batch: 1, Kind: "intra", ClientID: 0x7e59dbc589d81f63, Timestamp: uint64(i + 1), Start: at, End: at + 812_345,
			Reply: outcome.Reply{Outcome: outcome.Committed, Attempts: 1, Node: top.Clusters[c].Nodes[0].ID}})
		index := uint64(len(logs[c]) + 1)
		logs[c] = append(logs[c], LogRow{Index: index, Seq: index, Kind: "transfer", Text: cmd.Text, Status: "E", Effect: "applied", Ballot: "1.n1", Origin: "1.n1",
			ClientID: 0x7e59dbc589d81f63, Timestamp: uint64(i + 1), From: cmd.From, To: cmd.To, Amount: 1})
	}
	for c, cl := range top.Clusters {
		statuses := make([]StatusRow, 0, len(logs[c]))
		for _, r := range logs[c] {
			statuses = append(statuses, StatusRow{Seq: r.Seq, Status: "E", Text: r.Text, ClientID: r.ClientID, Timestamp: r.Timestamp})
		}
		for _, node := range cl.Nodes {
			set.Nodes = append(set.Nodes, Node{ID: node.ID, Cluster: cl.ID, Live: true, Reachable: true, Log: logs[c], Statuses: statuses})
		}
	}
	return &Run{TestSet: "large.csv", Topology: top, Sets: []Set{set}}
}

func BenchmarkHistory(b *testing.B) {
	run := largeSet(b, 30_000)
	var text bytes.Buffer
	if err := write(&text, run); err != nil {
		b.Fatal(err)
	}
	b.Run("write", func(b *testing.B) {
		b.ReportAllocs()
		b.SetBytes(int64(text.Len()))
		for b.Loop() {
			if err := write(io.Discard, run); err != nil {
				b.Fatal(err)
			}
		}
	})
	b.Run("read", func(b *testing.B) {
		b.ReportAllocs()
		b.SetBytes(int64(text.Len()))
		for b.Loop() {
			if _, err := Read(bytes.NewReader(text.Bytes())); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// The topology of a history is held to the same rules as one from a file.
func TestHistoryWithEvilNames(t *testing.T) {
	run := &Run{Topology: topology.Default()}
	var out bytes.Buffer
	if err := write(&out, run); err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(out.String(), `"n1"`, `"../../evil"`, 1)
	if _, err := Read(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), "cannot be the name of a node") {
		t.Errorf("error %v", err)
	}
}

// write writes a finished run.
func write(w io.Writer, run *Run) error {
	h := NewWriter(w)
	h.Begin(run)
	for i := range run.Sets {
		h.Set(&run.Sets[i])
	}
	h.End(run)
	return h.Err()
}

// objects decodes each line of a history, since the order of keys is no part of the format.
func objects(t *testing.T, text string) (all []map[string]any) {
	t.Helper()
	for line := range strings.Lines(text) {
		decoder := json.NewDecoder(strings.NewReader(line))
		decoder.UseNumber()
		var object map[string]any
		if err := decoder.Decode(&object); err != nil {
			t.Fatal(err)
		}
		all = append(all, object)
	}
	return all
}
