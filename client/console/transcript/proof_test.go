package transcript

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// style is a way to print the tables of a bank.
type style struct {
	layout      string // of a node's table: list, rows, sentences or objects
	sign        string
	changedOnly bool
	stamp       string // before each table
	number      string // the format of a balance

	// These show only in the set, and never in the calibration with all nodes live.
	width    int    // at which lines are broken, or 0
	hardWrap bool   // also within a number
	most     int    // rows of a table, or 0
	down     string // what is printed for a node that is down; "" is its table
}

func randomStyle(r *rand.Rand) style {
	pick := func(all ...string) string { return all[r.IntN(len(all))] }
	s := style{
		layout: pick("list", "list", "rows", "sentences", "objects"), sign: pick(": ", " = ", " -> "), changedOnly: r.IntN(3) == 0,
		stamp: pick("", "2026/03/04 09:14:07 ", "[12:07:13.004] "), number: pick("%d", "%d", "%d.00", "$%d"),
		down: pick("", "no answer", "14 UNAVAILABLE: nobody listens", "503 (service unavailable)", "error code 111"),
	}
	switch r.IntN(4) {
	case 0:
		s.width, s.hardWrap = 40+r.IntN(40), r.IntN(3) == 0
	case 1:
		s.most = 4 + r.IntN(4)
	}
	return s
}

func (s style) table(node string, items []int64, balances map[int64]int64) string {
	var entries []string
	for _, item := range items {
		number := fmt.Sprintf(s.number, balances[item])
		switch {
		case s.changedOnly && balances[item] == 10:
		case s.layout == "sentences":
			entries = append(entries, fmt.Sprintf("Balance of item %d on %s is %s", item, node, number))
		case s.layout == "objects":
			entries = append(entries, fmt.Sprintf("  {\n    \"cash\" : %d,\n    \"seen\" : 17,\n    \"owner\" : \"%d\"\n  }", balances[item], item))
		default:
			entries = append(entries, fmt.Sprint(item, s.sign, number))
		}
	}
	if s.most > 0 && len(entries) > s.most {
		entries = append(entries[:s.most], fmt.Sprintf("... and %d more", len(entries)-s.most))
	}
	if s.layout == "list" {
		return s.wrapped(s.stamp+node+": {"+strings.Join(entries, ", ")+"}") + "\n"
	}
	return s.stamp + "Store of " + node + ":\n" + strings.Join(entries, "\n") + "\n"
}

func (s style) wrapped(line string) (text string) {
	for s.width > 0 && len(line) > s.width {
		end := s.width
		if !s.hardWrap {
			end = strings.LastIndexByte(line[:end], ' ')
		}
		text, line = text+line[:end]+"\n", strings.TrimPrefix(line[end:], " ")
	}
	return text + line
}

// print returns the answer of a bank after a set. wrong is added to one balance of its first node.
func (s style) print(set *testset.Set, t *topology.Topology, items []int64, wrong map[int64]int64) []Part {
	text := ""
	for i, n := range t.Nodes() {
		after, balances := serialBalances(set, t), map[int64]int64{}
		for _, item := range items {
			balances[item] = 10
			if value, named := after[item]; named && set.StartsLive(n.ID) {
				balances[item] = value
			}
			if i == 0 {
				balances[item] += wrong[item]
			}
		}
		if set.StartsLive(n.ID) || s.down == "" {
			text += s.table(n.ID, items, balances)
			continue
		}
		for _, item := range Items(set, t) {
			text += fmt.Sprintf("%s: item %d: %s\n", n.ID, item, s.down)
		}
	}
	return []Part{{Text: text, Line: 1, Asked: true}}
}

// calibrated returns what a run knows after its calibration, and after that with the last node down.
func calibrated(t *testing.T, s style, bank *topology.Topology) *Console {
	c, err := NewCalibration(&testset.File{}, nil, bank, false)
	if err != nil {
		t.Fatal(err)
	}
	d := &Console{ChangedOnly: s.changedOnly}
	parts := s.print(&c.Sets[0], bank, c.Asked(0), nil)
	if c.Compare(d, 0, parts).Defect != nil {
		derived := c.Derived(d, [][]Part{parts})
		if derived == nil {
			t.Fatalf("%+v: the calibration is not understood:\n%s", s, parts[0].Text)
		}
		d = derived.Console
	}
	d = d.WithLinePatterns(c.Proves(d, 0, parts))
	down := c.WithNodesDown(d, []string{"n3"})
	return d.WithLinePatterns(down.Refutes(d, s.print(&down.Sets[0], bank, c.Asked(0), nil)))
}

// verdictOf judges as a run does: a verdict that rests on suspects is unknown.
func verdictOf(d *Console, set *testset.Set, bank *topology.Topology, parts []Part) result.Verdict {
	reading := (&Bank{Order: setting.Free, Semantics: setting.Lenient}).Read(d, set, bank, parts)
	verdict := judge.Set(&reading.Record, nil).Verdict
	if suspects := reading.Suspects(); suspects != nil && judge.Set(&reading.Without(suspects).Record, nil).Verdict != verdict {
		doubted := reading.Doubted(suspects)
		return judge.Set(&doubted, nil).Verdict
	}
	return verdict
}

func TestOnlyProvenLinePatternsCostPoints(t *testing.T) {
	bank, _ := topology.Uniform(1, 3, 300, 10)
	count := map[string]int{}
	for seed := range testenv.Seeds[uint64](t, 300) {
		r := rand.New(rand.NewPCG(seed, 49))
		s, set := randomStyle(r), &testset.Set{Number: 1}
		if r.IntN(2) == 0 {
			set.Live = []string{"n1", "n2"}
		}
		var items []int64
		for _, i := range r.Perm(300)[:14] {
			items = append(items, int64(i+1))
		}
		for pair := range slices.Chunk(items[:12], 2) { // the last transfer lacks the money
			set.Commands = append(set.Commands, testset.NewTransfer(bank, pair[0], pair[1], 1+r.Int64N(9)))
		}
		set.Commands = append(set.Commands, testset.NewTransfer(bank, items[12], items[13], 11))
		wrong := map[int64]int64{items[r.IntN(len(items))]: []int64{21, 35, -40}[r.IntN(3)]}
		slices.Sort(items)

		d := calibrated(t, s, bank)
		right, faulty := s.print(set, bank, items, nil), s.print(set, bank, items, wrong)
		ofRight, ofFaulty := verdictOf(d, set, bank, right), verdictOf(d, set, bank, faulty)
		asCalibrated := s.most == 0 && s.width == 0
		if ofRight == result.Fail || asCalibrated && ofRight != result.Pass {
			t.Fatalf("seed %d, %+v: a right bank gets %s:\n%s", seed, s, ofRight, right[0].Text)
		}
		if ofFaulty == result.Pass || asCalibrated && ofFaulty != result.Fail {
			t.Fatalf("seed %d, %+v: a bank with %v gets %s:\n%s", seed, s, wrong, ofFaulty, faulty[0].Text)
		}
		count["right "+string(ofRight)]++
		count["wrong "+string(ofFaulty)]++
	}
	if testenv.Quick(t) { // a few seeds need not cover both sides
		return
	}
	if count["right unknown"] == 0 || count["right pass"] < 200 || count["wrong fail"] < 200 {
		t.Errorf("the styles do not cover both sides: %v", count)
	}
}

func TestLinePatterns(t *testing.T) {
	for text, want := range map[string]string{
		"n1: 7":                              "_ : #",
		"12:00:01 n1: -7":                    "_ : #",
		"n2: down, n1: 7, n3: 7":             "_ : #",
		"Server 1: 7, Server 2: 7":           "server _ : #",
		"Server 2: 7, Server 1: 7":           "server _ : #",
		"n1: 7.00":                           "_ : #.#",
		"n1: 1,000,000":                      "_ : #,#",
		"n1: 14 UNAVAILABLE: nobody listens": "_ : # unavailable nobody listens",
		"Balance of client 21 on server 1 is 7 units": "balance of client on server _ is # units",
	} {
		shown := (&Console{}).Read([]Part{{Text: text, Item: "21", Asked: true}}, topology.Default())
		at := slices.IndexFunc(shown.Balances, func(b record.Printed) bool { return b.Node == "n1" })
		if at < 0 || shown.linePatternOf(&shown.Balances[at]) != want {
			t.Errorf("%q: read %+v, want the form %q", text, shown.Balances, want)
		}
	}
}

// A saved output cannot be calibrated, so only its own sets can put a line pattern in doubt.
func TestLinePatternsOfASavedOutput(t *testing.T) {
	bank, _ := topology.Uniform(1, 3, 30, 10)
	set := &testset.Set{Number: 1, Live: []string{"n1", "n2"}, Commands: []testset.Command{testset.NewTransfer(bank, 21, 22, 3)}}
	run := &Run{Sets: []*testset.Set{set}, On: []*topology.Topology{bank}, Order: setting.Free, Semantics: setting.Lenient}
	for _, c := range []struct {
		live, down string
		want       result.Verdict
	}{
		{"{21: 7, 22: 13}", "{21: 10, 22: 10}", result.Pass},
		{"{21: 7, 22: 13}", "{21: 14, 22: 14}", result.Fail},
		{"{21: 7, 22: 13}", "item 21: 14 UNAVAILABLE: gone", result.Unknown},
		{"{21: 1, 22: 2}", "{21: 10, 22: 10}", result.Fail}, // no line pattern is proven
	} {
		records := run.Read(&Console{}, fmt.Sprintf("Set 1\nn1: %s\nn2: %[1]s\nn3: %s\n", c.live, c.down))
		if got := judge.Set(&records[0], nil).Verdict; got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
