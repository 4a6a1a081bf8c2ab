package mergedlog

import (
	"slices"

	"paxbank/client/judge/result"
)

// Blamed returns the lines of the test set to look at first: those that the clearest statement marks, or else that
// of the first cause or failed check which has one.
func Blamed(v *result.SetVerdict) (lines []int) {
	for _, s := range v.Statements[:min(1, len(v.Statements))] {
		for _, m := range s.Marks {
			if m.Line > 0 { // the start of the set has no line
				lines = append(lines, m.Line)
			}
		}
	}
	if lines != nil {
		return lines
	}
	if i := slices.IndexFunc(v.Causes, func(c result.Cause) bool { return c.Line > 0 }); i >= 0 {
		return []int{v.Causes[i].Line}
	}
	if i := slices.IndexFunc(v.Checks, func(c result.Check) bool { return c.Verdict == result.Fail && len(c.Lines) > 0 }); i >= 0 {
		return v.Checks[i].Lines[:1]
	}
	return nil
}
