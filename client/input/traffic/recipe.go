package traffic

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/table"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// Recipe is a file that stands for generated sets:
//
//	Traffic Sets,Seed,Restarts,Version
//	7,1,no,3
type Recipe struct {
	Sets     int
	Seed     uint64
	Restarts bool
	// Version is that of the generator: 1 in a file without that column.
	Version int
}

const (
	maxSets = 200
	// maxRecipe spares a large test set a second reading.
	maxRecipe = 64 << 10
	example   = "write the header Traffic Sets,Seed,Restarts,Version and one row such as 7,1,no,3"
)

// complaints collects the errors of a file.
type complaints struct {
	name string
	errs []error
}

func (c *complaints) Error(at table.Place, format string, args ...any) {
	c.errs = append(c.errs, fmt.Errorf("%s:%d:%d: %s", c.name, at.Line, at.Column, fmt.Sprintf(format, args...)))
}

func (*complaints) Warn(table.Place, string, ...any) {}

// columns returns the position of each title in a row, or -1.
func columns(row []table.Cell) (sets, seed, restarts int) {
	return find(row, "traffic sets"), find(row, "seed"), find(row, "restarts")
}

func find(row []table.Cell, title string) int {
	return slices.IndexFunc(row, func(c table.Cell) bool { return table.Words(c.Text) == title })
}

// isHeader needs two titles, since one alone may be the heading of an ordinary test set.
func isHeader(row []table.Cell) bool {
	sets, seed, restarts := columns(row)
	return sets >= 0 && max(seed, restarts) >= 0
}

// ReadRecipe reads a file. It returns nil and no error for a file that is no recipe.
func ReadRecipe(name string, data []byte) (*Recipe, error) {
	if len(data) > maxRecipe {
		return nil, nil
	}
	bad := &complaints{name: name}
	var rows [][]table.Cell
	for _, row := range table.Open(data, bad, isHeader).Rows() {
		if rows != nil || isHeader(row) {
			rows = append(rows, slices.Clone(row))
		}
	}
	if rows == nil {
		return nil, nil
	}
	sets, seed, restarts := columns(rows[0])
	if len(rows) != 2 || min(seed, restarts) < 0 {
		bad.Error(rows[0][0].Place(), "%s", example)
		return nil, errors.Join(bad.errs...)
	}
	cell := func(at int) table.Cell { return table.Column(at + 1).Of(rows[1]) }
	r := &Recipe{
		Sets:     bad.number(cell(sets), "Traffic Sets", 1, maxSets),
		Seed:     uint64(bad.number(cell(seed), "Seed", 0, math.MaxInt32)),
		Restarts: bad.yes(cell(restarts), "Restarts"),
		Version:  1,
	}
	if version := find(rows[0], "version"); version >= 0 {
		r.Version = bad.number(cell(version), "Version", 1, latestVersion)
	}
	return r, errors.Join(bad.errs...)
}

func (c *complaints) number(cell table.Cell, title string, least, most int) int {
	n, err := strconv.Atoi(cell.Text)
	if err != nil || n < least || n > most {
		c.Error(cell.Place(), "%s is %q, want a number from %d to %d", title, cell.Text, least, most)
	}
	return n
}

func (c *complaints) yes(cell table.Cell, title string) bool {
	yes, known := map[string]bool{"yes": true, "true": true, "no": false, "false": false}[strings.ToLower(cell.Text)]
	if !known {
		c.Error(cell.Place(), "%s is %q, want yes or no", title, cell.Text)
	}
	return yes
}

// Expand returns the sets as a test set in the canonical form. on returns the bank of a set.
func (r *Recipe) Expand(on func(set int) *topology.Topology) ([]byte, error) {
	var file testset.File
	for number := 1; number <= r.Sets; number++ {
		if !Possible(on(number)) {
			return nil, errors.New("traffic needs a bank with at least two items")
		}
		title, commands := r.set(on(number), number)
		set := testset.Set{Number: number, Title: title}
		for _, text := range commands {
			set.Commands = append(set.Commands, testset.Command{Text: text})
		}
		file.Sets = append(file.Sets, set)
	}
	var text bytes.Buffer
	err := file.Format(&text)
	return text.Bytes(), err
}
