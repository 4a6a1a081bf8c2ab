package laws

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"google.golang.org/grpc/codes"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// A scenario is a set with one command in each line, and what the runner does with it. The bank has the clusters c1 (n1
// to n3, items 1 to 3) and c2 (n4 to n6, items 4 to 6), and every item begins with 10. The arguments of "run" are in
// scenarioOf. After a change, write the scenarios again with -rewrite, and read the difference.
func TestScenarios(t *testing.T) {
	testenv.Long(t)
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			x := scenarioOf(t, d)

			var text strings.Builder
			x.play(t, func(lines []transcriptLine, set *record.Set, _ error) {
				set.Semantics = x.rules
				text.WriteString(summariseCalls(lines))
				text.WriteString(summariseRecord(set))
			})
			return text.String()
		})
	})
}

// scenarioOf reads the arguments and the commands of a scenario. The line "next set" separates two sets.
func scenarioOf(t *testing.T, d *datadriven.TestData) *replay {
	const firstNodesLead = 2 // a seed
	x := &replay{trial: &trial{seed: firstNodesLead, rules: setting.Strict}}
	for commands := range strings.SplitSeq(d.Input, "\nnext set\n") {
		x.sets = append(x.sets, drawnSet{commands: strings.Split(commands, "\n")})
	}

	x.kept = d.HasArg("kept")
	x.lazy = d.HasArg("catches-up-with-next-transfer")
	x.adapter = d.HasArg("adapter")
	x.resolves = d.HasArg("offers-resolve")
	x.losesPort = d.HasArg("port-is-taken")
	if d.HasArg("lenient") {
		x.rules = setting.Lenient
	}
	d.MaybeScanArgs(t, "fault", &x.fault)
	if d.MaybeScanArgs(t, "unimplemented", &x.rejectedCall) {
		x.rejection = codes.Unimplemented
	}

	x.vote = time.Second
	d.MaybeScanArgs(t, "election-takes", &x.election)
	d.MaybeScanArgs(t, "catching-up-takes", &x.catchUp)
	d.MaybeScanArgs(t, "coordinator-aborts-after", &x.vote)
	d.MaybeScanArgs(t, "each-request-takes", &x.queue)
	return x
}

// routineCalls are left out of scenarios: the polls of every wait, and most calls that collect the final state.
var routineCalls = []string{"Status", "Trace", "Log", "TransactionStatus", "Locks", "Views", "Performance", "Balance"}

// summariseCalls shortens a transcript. Lines that follow each other are joined if they say the same, or are all reads.
func summariseCalls(lines []transcriptLine) string {
	type row struct {
		first, last  time.Duration
		nodes, calls []string
	}
	var rows []*row
	previous := ""
	for _, line := range lines {
		name, _, _ := strings.Cut(line.what, "[")
		if slices.Contains(routineCalls, name) {
			continue
		}

		call, _, _ := strings.Cut(line.what, " within ")
		bothAreReads := strings.HasPrefix(call, "Read") && strings.HasPrefix(previous, "Read")
		if call != previous && !bothAreReads {
			rows = append(rows, &row{first: line.at})
		}
		previous = call

		current := rows[len(rows)-1]
		current.last = line.at
		current.nodes = append(current.nodes, line.who)
		current.calls = append(current.calls, call)
	}

	distinct := func(words []string) []string { return slices.Compact(slices.Sorted(slices.Values(words))) }
	var text strings.Builder
	for _, r := range rows {
		nodes := strings.Join(distinct(r.nodes), " ")
		fmt.Fprintf(&text, "%7.3f s  %s %s", r.first.Seconds(), nodes, strings.Join(distinct(r.calls), ", "))
		if r.last-r.first >= time.Millisecond {
			fmt.Fprintf(&text, ": %d calls until %.3f s", len(r.calls), r.last.Seconds())
		}
		text.WriteString("\n")
	}
	return text.String()
}

// summariseRecord lists the outcomes and the problems of a set, and its verdict.
func summariseRecord(set *record.Set) string {
	var text strings.Builder
	for _, call := range set.Calls {
		fmt.Fprintf(&text, "record: %s %s", call.Command.Text, call.Outcome)
		if call.Outcome == outcome.Value {
			fmt.Fprint(&text, " ", call.Value)
		}
		if call.Resolved {
			text.WriteString(", told by Resolve")
		}
		text.WriteString("\n")
	}
	for _, problem := range set.Problems {
		fmt.Fprintf(&text, "problem %s: %s\n", problem.Kind, problem.Text)
	}
	if set.LeftOut > 0 {
		fmt.Fprintf(&text, "commands left out: %d\n", set.LeftOut)
	}
	fmt.Fprintf(&text, "verdict: %s\n", judge.Judge(set, nil).Verdict)
	return text.String()
}
