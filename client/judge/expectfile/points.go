package expectfile

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/table"
)

// This file spreads a total of points over the rows, for `expect --update --points 20`. Rows keep their proportions:
// rows worth 1 and 3 become 5 and 15.

// share is the points of one row. times is the number of sets in which the row earns them.
type share struct {
	points *float64
	times  int
}

// total returns what the rows are worth together, without the noise of binary fractions.
func total(shares []share) (sum float64) {
	for _, s := range shares {
		sum += *s.points * float64(s.times)
	}
	return math.Round(sum*1e6) / 1e6
}

// spread scales the points so that they add up to wanted. If no row has points, all get the same.
func spread(shares []share, wanted float64) {
	if total(shares) == wanted {
		return
	}
	if total(shares) == 0 {
		for _, s := range shares {
			*s.points = 1
		}
	}

	// Points are whole hundredths, or finer if some row would otherwise be rounded by more than a tenth.
	factor, perPoint := wanted/total(shares), 100.0
	for _, s := range shares {
		for *s.points > 0 && *s.points*factor*perPoint < 10 && perPoint < 1e6 {
			perPoint *= 10
		}
	}

	// Round every row down. Then hand out the rest, first to the rows that have lost most.
	exact := func(s share) float64 { return *s.points * factor * perPoint }
	units := func(s share) float64 { return math.Floor(exact(s) + 1e-6) }
	rest := math.Round(wanted * perPoint)
	for _, s := range shares {
		rest -= units(s) * float64(s.times)
	}
	byLoss := slices.SortedStableFunc(slices.Values(shares), func(a, b share) int {
		return cmp.Compare(exact(b)-units(b), exact(a)-units(a))
	})

	rounded := make([]float64, len(byLoss))
	for i, s := range byLoss {
		rounded[i] = units(s)
		if *s.points > 0 && rest >= float64(s.times) {
			rounded[i]++
			rest -= float64(s.times)
		}
	}
	// A row for all sets can leave more behind than one unit for each other row.
	if i := slices.IndexFunc(byLoss, func(s share) bool { return s.times == 1 && *s.points > 0 }); i >= 0 {
		rounded[i] += rest
	}
	for i, s := range byLoss {
		*s.points = rounded[i] / perPoint
	}
}

// formatPoints writes points for a cell. A file with decimal commas gets one, unless it could separate thousands.
func formatPoints(points float64, decimalComma bool) string {
	text := strconv.FormatFloat(points, 'f', -1, 64)
	if withComma := strings.Replace(text, ".", ",", 1); decimalComma && !table.Grouped(withComma) {
		return withComma
	}
	return text
}
