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
	byLine := lists.Filtered(rows, namesLine)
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

// followCommands gives each row whose command is gone to an edited form of that command which has no row: a transfer
// between the same items, or else a command with the same sender, or else one with the same receiver. A row such as
// line:12 does not say what its command was, so such rows need as many commands without a row, and take them in order.
func (s *predictedSet) followCommands(lost []*oldRow) {
	const sender, receiver = 0, 1
	for _, check := range []string{testset.CheckOutcome, testset.CheckValue} {
		free := func(f *freshRow) bool { return f.check == check && !f.listed }
		waiting := func(r *oldRow) bool { return r.Check == check && r.stale != "" }

		for _, parts := range [][]int{{sender, receiver}, {sender}, {receiver}} {
			for _, row := range lists.Filtered(lost, waiting) {
				edited := func(f *freshRow) bool { return free(f) && agreeIn(parts, row.Target, f.target) }
				if at := slices.IndexFunc(s.fresh, edited); at >= 0 {
					row.follow(s.fresh[at])
				}
			}
		}

		rows, commands := lists.Filtered(lists.Filtered(lost, waiting), namesLine), lists.Filtered(s.fresh, free)
		if len(rows) == len(commands) {
			for i, row := range rows {
				row.follow(commands[i])
			}
		}
	}
}

// agreeIn reports whether two targets such as (1, 2, 3)#2 have the same words at some positions in their brackets.
func agreeIn(positions []int, a, b string) bool {
	words := func(target string) []string {
		command, _, _ := strings.Cut(target, "#")
		return strings.Split(strings.Trim(command, "()"), ", ")
	}
	x, y := words(a), words(b)
	differs := func(i int) bool { return i >= len(x) || x[i] != y[i] }
	return len(x) == len(y) && !slices.ContainsFunc(positions, differs)
}

func namesLine(r *oldRow) bool { return strings.HasPrefix(r.Target, "line:") }

// follow makes a row that of a predicted result.
func (r *oldRow) follow(f *freshRow) {
	r.stale, r.target, r.expected, f.listed = "", f.target, f.expected, true
}
