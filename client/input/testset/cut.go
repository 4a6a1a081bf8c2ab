package testset

import (
	"bytes"
	"errors"
	"slices"
)

// Cut returns the test set with only those sets that keep selects, for programs that read the file
// themselves: their rows are as in data, from which f was parsed.
func (f *File) Cut(data []byte, keep func(set int) bool) ([]byte, error) {
	if !slices.ContainsFunc(f.Sets, func(s Set) bool { return !keep(s.Number) }) {
		return data, nil
	}
	if bytes.IndexByte(data, 0) >= 0 {
		return nil, errors.New("a part of a test set can be run only if the file is UTF-8; this one is UTF-16")
	}
	var out []byte
	next, kept := 0, true // before the first set: the header
	line := 1
	for row := range bytes.Lines(data) {
		for next < len(f.Sets) && f.Sets[next].Line <= line {
			kept = keep(f.Sets[next].Number)
			next++
		}
		if line++; kept {
			out = append(out, row...)
		}
	}
	return out, nil
}
