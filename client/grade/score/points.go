package score

import (
	"math"
	"strconv"
)

// Text formats a score; "" means that there is none.
func Text(score *float64) string {
	if score == nil {
		return ""
	}
	return Format(*score)
}

// Format formats points with up to two decimals.
func Format(v float64) string { return strconv.FormatFloat(Round(v), 'f', -1, 64) }

// Round rounds points to hundredths. Sections are added up as they are, and only the total is rounded.
func Round(v float64) float64 { return math.Round(v*100) / 100 }

// Tidy removes rounding errors from sums of fractions such as 0.1.
func Tidy(points float64) float64 { return math.Round(points*1e6) / 1e6 }

// Points returns points as they are stored.
func Points(points float64) *float64 { return new(Tidy(points)) }
