package testset

import (
	"slices"
	"strings"

	"paxbank/internal/textfile"
)

// Cut returns the test set with only those sets that keep selects, for programs that read the file
// themselves: their rows are as in data, from which f was parsed.
func (f *File) Cut(data []byte, keep func(set int) bool) []byte {
	if !slices.ContainsFunc(f.Sets, func(s Set) bool { return !keep(s.Number) }) {
		return data
	}
	var out strings.Builder
	next, kept := 0, true // before the first set: the header
	line := 1
	for row := range strings.Lines(textfile.Decode(data)) {
		for next < len(f.Sets) && f.Sets[next].Line <= line {
			kept = keep(f.Sets[next].Number)
			next++
		}
		if line++; kept {
			out.WriteString(row)
		}
	}
	return textfile.EncodeLike(data, out.String())
}
