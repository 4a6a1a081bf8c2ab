package report

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/judge"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// A set keeps its points if its fault does not happen. So wherever a pass is shown, it says that too.

const withoutItsFault = "without its fault"

func passedWithoutFault(v *result.SetVerdict) bool {
	return v.Verdict == result.Pass && slices.ContainsFunc(v.NotJudged, judge.WithoutFault)
}

// withoutFaults continues a tally, as in ", 16 sets without their fault", or is "". noun may be "".
func withoutFaults(sets []result.SetVerdict, noun string) string {
	n := 0
	for i := range sets {
		if passedWithoutFault(&sets[i]) {
			n++
		}
	}
	switch {
	case n == 0:
		return ""
	case n == 1:
		return ", 1 " + strings.TrimSpace(noun+" "+withoutItsFault)
	case noun == "":
		return fmt.Sprintf(", %d without their fault", n)
	}
	return fmt.Sprintf(", %d %ss without their fault", n, noun)
}

// faultRemarks says in what a set was easier than it is written. Each remark continues "Set 3".
func faultRemarks(set *record.Set) (remarks []string) {
	switch line, why := set.MissedFault(); {
	case why == "":
	case set.RefusedTraffic() != "":
		remarks = append(remarks, "could not test its faults: "+why)
	case set.Midflight != nil && set.Midflight.Missed != "":
		remarks = append(remarks, fmt.Sprintf("skipped its faults from line %d on: %s", line, why))
	default:
		remarks = append(remarks, fmt.Sprintf("skipped a fault in line %d: %s", line, why))
	}
	if m := set.Midflight; m != nil && m.Window > 0 {
		remarks = append(remarks, fmt.Sprintf("had less traffic, since the bank is slow: %d requests at a time for each cluster", m.Window))
	}
	return append(remarks, secondTries(set)...)
}

// isToldBySetsRemark reports whether a note on what was not judged only repeats one of the faultRemarks.
func isToldBySetsRemark(g gap.Gap) bool { return gap.Kind(g.Kind) == gap.NoEffect }

// secondTries returns a remark that names the commands which the bank refused at first and executed later, if there are
// any.
func secondTries(set *record.Set) []string {
	var commands []string
	calls := set.OwnCalls()
	for i := range calls {
		if call := &calls[i]; call.FirstRefusal != "" && call.Outcome.Definite() && !call.Outcome.Refused() {
			commands = append(commands, fmt.Sprintf("line %d %s", call.Command.Line, call.Command.InWords()))
		}
	}
	if commands == nil {
		return nil
	}

	const mostNamed = 3
	named := textfmt.List(commands, mostNamed)
	return []string{"needed a second try for " + named + ", which the bank refused at first"}
}

// ownCommands counts the commands of a set without its warm-up.
func ownCommands(set *record.Set) int {
	warmUps := len(set.Calls) - len(set.OwnCalls())
	return len(set.Set.Commands) - warmUps
}

// verdicts returns those of all sets.
func (g *Grade) verdicts() (all []result.SetVerdict) {
	for i := range g.Sections {
		for j := range g.Sections[i].Sets {
			all = append(all, g.Sections[i].Sets[j].SetVerdict)
		}
	}
	return all
}
