package compare

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"paxbank/client/diff"
	"paxbank/client/escape"
	"paxbank/client/internal/judge/speed"
	"paxbank/client/record"
	"paxbank/client/regrade"
	"paxbank/client/report"
	"paxbank/client/testset"
)

// Stored compares two stored runs, set by set. Both are judged again, each with its own expected file.
func Stored(dirA, dirB string) (*Comparison, error) {
	a, errA := regrade.Open(dirA, "")
	b, errB := regrade.Open(dirB, "")
	if err := errors.Join(errA, errB); err != nil {
		return nil, err
	}
	x := newComparison(a.Run.TestSet, a.Run.Order, a.Run.Fault)
	x.A = comparedSide{Name: dirA, Verdict: a.Verdict().Verdict}
	x.B = comparedSide{Name: dirB, Verdict: b.Verdict().Verdict}
	x.Interrupted = a.Run.Interrupted || b.Run.Interrupted
	x.Notes = a.Notes
	if !slices.Equal(a.Notes, b.Notes) {
		x.Notes = slices.Concat(a.Notes, b.Notes)
	}
	if !a.SameRows(b) {
		x.Notes = append(x.Notes, "the expected files of the runs differ, so each verdict is by its own; a row that only one has shows no bug")
	}
	for _, difference := range a.Run.Setting().Differences(b.Run.Setting()) {
		x.Notes = append(x.Notes, "the runs differ in their "+escape.Text(difference))
	}
	var numbers []int
	for _, run := range []*record.Run{a.Run, b.Run} {
		for i := range run.Sets {
			numbers = append(numbers, run.Sets[i].Set.Number)
		}
	}
	slices.Sort(numbers)
	for _, number := range slices.Compact(numbers) {
		sideA, sideB := storedSet(a, number), storedSet(b, number)
		if sideA.Result != nil && sideB.Result != nil && !sameSet(sideA.Result, sideB.Result) {
			x.add(number, sideA, sideB, []diff.Difference{{Kind: diff.KindSet, Target: "itself", A: a.Run.TestSet, B: b.Run.TestSet, Class: diff.Undecidable, Cause: 1,
				Why: "the runs have other commands, live nodes or topologies in this set, so its outcomes and balances are not compared"}})
		} else {
			x.add(number, sideA, sideB, diff.Sets(sideA, sideB))
		}
		set := &x.Sets[len(x.Sets)-1]
		set.SpeedA, set.SpeedB = speedOf(sideA.Result), speedOf(sideB.Result)
	}
	return x, nil
}

func storedSet(r *regrade.Regrade, number int) diff.Side {
	for i := range r.Run.Sets {
		if r.Run.Sets[i].Set.Number == number {
			return diff.Side{Result: &r.Run.Sets[i], Verdict: &r.Verdicts[i]}
		}
	}
	return diff.Side{}
}

func sameSet(a, b *record.Set) bool {
	sameCommands := slices.EqualFunc(a.Set.Commands, b.Set.Commands, func(a, b testset.Command) bool { return a.Text == b.Text })
	return sameCommands && slices.Equal(a.Set.Live, b.Set.Live) && a.Topology.Hash() == b.Topology.Hash()
}

// setSpeed is that of one set in one run.
type setSpeed struct {
	Throughput float64 `json:"committed_per_s"`
	P50        float64 `json:"p50_us"`
	P99        float64 `json:"p99_us"`
}

// speedOf returns nil for a set that did not run, or had no calls.
func speedOf(set *record.Set) *setSpeed {
	if set == nil {
		return nil
	}
	throughput, ok := speed.Throughput(set)
	if !ok {
		return nil
	}
	latency := speed.Latencies(set, "")
	return &setSpeed{throughput, latency.P50, latency.P99}
}

// printSpeed prints a row for each set that has a speed in both runs.
func (x *Comparison) printSpeed(w io.Writer) error {
	latencies := func(a, b float64) string {
		show := func(us float64) string { return strconv.FormatFloat(us/1000, 'f', 1, 64) }
		return show(a) + " → " + show(b)
	}
	var rows [][]string
	for _, s := range x.Sets {
		if a, b := s.SpeedA, s.SpeedB; a != nil && b != nil {
			change := ""
			if a.Throughput > 0 {
				change = fmt.Sprintf("%+.0f %%", 100*(b.Throughput/a.Throughput-1))
			}
			rows = append(rows, []string{strconv.Itoa(s.Set), fmt.Sprintf("%.1f → %.1f", a.Throughput, b.Throughput), change, latencies(a.P50, b.P50), latencies(a.P99, b.P99)})
		}
	}
	if len(rows) == 0 {
		return nil
	}
	fmt.Fprintln(w, "\nSpeed, A → B. One run of each cannot tell a change from noise.")
	return report.PrintTable(w, []string{">Set", ">Throughput", ">Change", ">p50, ms", ">p99, ms"}, rows)
}
