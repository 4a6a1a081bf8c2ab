package rows

import (
	"slices"
	"strings"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/testset"
)

// An edit of the test set may leave a row without its command. The functions here find the command that the row now
// stands for, so that the row keeps its points and notes.

// maxShift is the number of lines by which a set is searched above and below its old place.
const maxShift = 1000

// followLines mends rows such as line:12 after lines were added or removed above their set. All such rows of a set
// move by the same number of lines: the smallest with which each names a command again, and is right.
func (s *predictedSet) followLines(rows []*oldRow) {
	byLine := lists.Filtered(rows, func(r *oldRow) bool { return strings.HasPrefix(r.Target, "line:") })
	stale := slices.ContainsFunc(byLine, func(r *oldRow) bool { return r.stale != "" })
	// A single row that is wrong would also fit some other line by chance.
	wrong := len(byLine) > 1 && slices.ContainsFunc(byLine, func(r *oldRow) bool { return s.prospect.Impossible(&r.Expectation) != "" })
	if !stale && !wrong {
		return
	}

	for distance := 1; distance <= maxShift; distance++ {
		for _, shift := range []int{distance, -distance} {
			if !slices.ContainsFunc(byLine, func(r *oldRow) bool { return s.shifted(r, shift) == nil }) {
				for _, r := range byLine {
					r.follow(s.shifted(r, shift))
				}
				return
			}
		}
	}
}

// shifted returns the predicted row of the command some lines away from the one that a row names. It returns nil if
// there is none, or if the row would be wrong about it.
func (s *predictedSet) shifted(row *oldRow, shift int) *freshRow {
	e := row.Expectation
	e.TargetLine += shift
	if same := s.freshRowsOf(&e); len(same) == 1 && s.prospect.Impossible(&e) == "" {
		return same[0]
	}
	return nil
}

// followCommands gives rows whose command is gone to commands that have no row. It prefers the transfer between the
// same items, whose amount has changed. Otherwise it needs as many commands as rows, and pairs them in their order.
func (s *predictedSet) followCommands(lost []*oldRow) {
	for _, check := range []string{testset.CheckOutcome, testset.CheckValue} {
		free := func(f *freshRow) bool { return f.check == check && !f.listed }
		waiting := func(r *oldRow) bool { return r.Check == check && r.stale != "" }

		for _, row := range lists.Filtered(lost, waiting) {
			items := row.Target[:strings.LastIndex(row.Target, ",")+1]
			sameItems := func(f *freshRow) bool { return free(f) && items != "" && strings.HasPrefix(f.target, items) }
			if at := slices.IndexFunc(s.fresh, sameItems); at >= 0 {
				row.follow(s.fresh[at])
			}
		}

		rows, commands := lists.Filtered(lost, waiting), lists.Filtered(s.fresh, free)
		if len(rows) == len(commands) {
			for i, row := range rows {
				row.follow(commands[i])
			}
		}
	}
}

// follow makes a row that of a predicted result.
func (r *oldRow) follow(f *freshRow) {
	r.stale, r.target, r.expected, f.listed = "", f.target, f.expected, true
}
