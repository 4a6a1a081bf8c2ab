package result

import (
	"cmp"
	"fmt"
	"slices"
)

// Excerpt returns at most so many rows of a statement, and a gap wherever others are left out. It keeps the marks, the
// beginning and the end, and then what is nearest to a mark. finish returns the i-th row as it is to be shown.
func Excerpt(rows []Row, most int, finish func(i int) Row) (shown []Row) {
	kept := byImportance(rows)[:min(len(rows), most)]
	slices.Sort(kept)
	next := 0
	for _, i := range kept {
		if i == next+1 { // a gap would be no shorter
			shown = append(shown, finish(next))
		} else if i > next {
			shown = append(shown, gapFor(rows[next:i]))
		}
		shown, next = append(shown, finish(i)), i+1
	}
	return shown
}

func gapFor(rows []Row) Row {
	gap := Row{Kind: "gap", Command: -1}
	for _, r := range rows {
		gap.Change += r.Change
		gap.Omitted += max(r.Omitted, 1)
		gap.Balance = cmp.Or(r.Balance, gap.Balance)
	}
	gap.Text = fmt.Sprintf("… %d more rows", gap.Omitted)
	return gap
}

// byImportance returns the positions of rows, the most telling first.
func byImportance(rows []Row) []int {
	// A request without an effect tells as little as a row that is so much further from a mark.
	const idle = 4
	var anchors []int
	for i, r := range rows {
		if r.Marked || r.Kind == "sent" {
			anchors = append(anchors, i)
		}
	}
	firstWrong := slices.IndexFunc(rows, func(r Row) bool { return r.Wrong })
	order, distance := make([]int, len(rows)), make([]int, len(rows))
	for i, r := range rows {
		order[i], distance[i] = i, len(rows)
		for _, anchor := range anchors {
			distance[i] = min(distance[i], max(i-anchor, anchor-i))
		}
		switch {
		case i == 0 || i == len(rows)-1 || i == firstWrong || r.Kind == "end":
			distance[i] = -1
		case r.Kind == "fault":
			distance[i] = (distance[i] + 1) / 2
		case !r.Marked && r.Balance != nil && r.Change == 0:
			distance[i] += idle
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(distance[a], distance[b]) })
	return order
}
