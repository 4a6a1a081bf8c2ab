package textfmt

import (
	"fmt"
	"math"
	"strconv"
	"time"
)

// Count returns "1 set" or "2 sets". Words whose plural is not made with an s are given in both forms:
// Count(n, "row is", "rows are").
func Count(n int, one string, many ...string) string {
	switch {
	case n == 1:
		return "1 " + one
	case len(many) > 0:
		return fmt.Sprintf("%d %s", n, many[0])
	}
	return fmt.Sprintf("%d %ss", n, one)
}

// Thousands formats a number with groups of thousands.
func Thousands(n int64) string {
	s := strconv.FormatInt(n, 10)
	for i := len(s) - 3; i > 0 && s[i-1] != '-'; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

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

// Size formats bytes in the largest unit that leaves a whole number or at least three digits. It rounds down.
func Size(bytes int64) string {
	for i, name := range []string{"GiB", "MiB", "KiB"} {
		unit := int64(1) << (30 - 10*i)
		isWhole := bytes >= unit && bytes%unit == 0
		if isWhole || bytes >= 100*unit {
			return fmt.Sprintf("%d %s", bytes/unit, name)
		}
	}
	return fmt.Sprintf("%d bytes", bytes)
}

// Duration formats a duration in seconds, minutes or hours.
func Duration(d time.Duration) string {
	switch {
	case d < 90*time.Second:
		return fmt.Sprintf("%.0f s", d.Seconds())
	case d < 90*time.Minute:
		return fmt.Sprintf("%.0f min", d.Minutes())
	}
	return fmt.Sprintf("%.1f h", d.Hours())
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
