package judgetest

import (
	"slices"

	"paxbank/client/judge/result"
)

// FalselyCertain returns the line of a transfer that is marked as certain and was not damaged, or 0.
func FalselyCertain(v *result.SetVerdict, damaged []int) int {
	for _, s := range v.Statements {
		for _, m := range s.Marks {
			if m.Certain && m.Effect != "wrong-read" && !slices.Contains(damaged, m.Line) {
				return m.Line
			}
		}
	}
	return 0
}

// PointsAt reports whether the clearest statement marks at most three commands, and one of them is damaged.
func PointsAt(v *result.SetVerdict, damaged []int) bool {
	if len(v.Statements) == 0 {
		return false
	}
	marks := v.Statements[0].Marks
	return len(marks) <= 3 && slices.ContainsFunc(marks, func(m result.Mark) bool { return slices.Contains(damaged, m.Line) })
}
