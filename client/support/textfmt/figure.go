// Package figure formats rates, latencies and counts, so that all commands show them alike.
package textfmt

import (
	"fmt"
	"math"
	"strconv"
)

// Rate formats a rate, with a decimal below ten.
func Rate(v float64) string {
	if v < 10 {
		return strconv.FormatFloat(v, 'f', 1, 64)
	}
	return Thousands(int64(v + 0.5))
}

// Number formats a setting exactly.
func Number(v float64) string {
	if v == math.Trunc(v) {
		return Thousands(int64(v))
	}
	return Exact(v)
}

// Exact formats a number with all its digits, for programs.
func Exact(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }

// Count formats a number with groups of thousands.
func Thousands(n int64) string {
	s := strconv.FormatInt(n, 10)
	for i := len(s) - 3; i > 0 && s[i-1] != '-'; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// Latency formats microseconds with a suitable unit and three digits. Further digits of a latency are noise, and
// widen the tables.
func Latency(us float64) string {
	switch {
	case us < 10 && us != math.Trunc(us):
		return fmt.Sprintf("%.1f µs", us)
	case us < 999.5:
		return fmt.Sprintf("%.0f µs", us)
	case us < 999_500:
		return threeDigits(us/1000) + " ms"
	}
	return threeDigits(us/1_000_000) + " s"
}

// threeDigits formats a number of 1 or more.
func threeDigits(v float64) string {
	switch {
	case v < 9.995:
		return fmt.Sprintf("%.2f", v)
	case v < 99.95:
		return fmt.Sprintf("%.1f", v)
	}
	return fmt.Sprintf("%.0f", v)
}
