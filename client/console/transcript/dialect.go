package transcript

import (
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/internal/textfile"
	"paxbank/internal/topology"
)

func dialectOf(file *testset.File, data []byte) testset.Dialect {
	return testset.DialectOf(file, decoded(string(data)))
}

// Renumbered returns a test set in which the given sets have the numbers 1, 2, …, on the same lines.
// Many programs look their sets up by a counter.
func Renumbered(file *testset.File, data []byte, numbers []int) []byte {
	if len(numbers) == len(file.Sets) || !dialectOf(file, data).Numbered {
		return data
	}
	lines, next := strings.SplitAfter(textfile.Decode(data), "\n"), 0
	for i, set := range file.Sets {
		if !slices.Contains(numbers, set.Number) {
			continue
		}
		next++
		for k := set.Line - 1; k < len(lines) && (i+1 == len(file.Sets) || k < file.Sets[i+1].Line-1); k++ {
			lines[k] = testset.WithSetNumber(lines[k], next)
		}
	}
	return textfile.EncodeLike(data, strings.Join(lines, ""))
}

// Padded returns some sets of a file followed by one that is never run, with the given number. Many
// programs end after their last set, before its balances can be asked for.
func Padded(file *testset.File, data, sets []byte, number int, t *topology.Topology) []byte {
	if d := dialectOf(file, data); len(file.Sets) > 1 && d.Own {
		padded := d.Pad([]byte(textfile.Decode(sets)), number, t)
		return textfile.EncodeLike(sets, string(padded))
	}
	return sets
}
