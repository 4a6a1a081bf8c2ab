package statement

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/internal/judge/result"
)

// Excerpt returns at most so many rows of a statement, and a gap wherever others are left out. It keeps the marks, the
// beginning and the end, and then what is nearest to a mark. finish returns the i-th row as it is to be shown.
func Excerpt(rows []result.Row, most int, finish func(i int) result.Row) (shown []result.Row) {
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

func gapFor(rows []result.Row) result.Row {
	gap := result.Row{Kind: "gap", Command: -1}
	for _, r := range rows {
		gap.Change += r.Change
		gap.Omitted += max(r.Omitted, 1)
		gap.Balance = cmp.Or(r.Balance, gap.Balance)
	}
	gap.Text = fmt.Sprintf("… %d more rows", gap.Omitted)
	return gap
}

// byImportance returns the positions of rows, the most telling first.
func byImportance(rows []result.Row) []int {
	// A request without an effect tells as little as a row that is so much further from a mark.
	const idle = 4
	var anchors []int
	for i, r := range rows {
		if r.Marked || r.Kind == "sent" {
			anchors = append(anchors, i)
		}
	}
	firstMarked := slices.IndexFunc(rows, func(r result.Row) bool { return r.Marked })
	firstWrong := slices.IndexFunc(rows, func(r result.Row) bool { return r.Wrong })
	underWay := 0 // of the marked requests
	order, distance := make([]int, len(rows)), make([]int, len(rows))
	for i, r := range rows {
		order[i], distance[i] = i, len(rows)
		for _, anchor := range anchors {
			distance[i] = min(distance[i], max(i-anchor, anchor-i))
		}
		if r.Kind == "sent" {
			underWay++
		} else if r.Marked {
			underWay = max(underWay-1, 0)
		}
		isEvent := r.Kind == "fault" || r.Kind == "leader"
		switch {
		case i == 0 || i == len(rows)-1 || i == firstMarked || i == firstWrong:
			distance[i] = -2
		case r.Marked || r.Kind == "end":
			distance[i] = -1
		case isEvent && underWay > 0:
			distance[i] = 1
		case isEvent:
			distance[i] = 1 + distance[i]/2
		case !r.Marked && r.Balance != nil && r.Change == 0:
			distance[i] += idle
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(distance[a], distance[b]) })
	return order
}
