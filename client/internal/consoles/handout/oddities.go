package handout

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/testset"
)

const nodeList = `\[\pL+\d+(, ?\pL+\d+)*\]`

// rule is what a row must match when its cells are joined by line breaks.
type rule struct {
	pattern *regexp.Regexp
	breach  string
}

// plainRow describes the rows that every course has.
var plainRow = []rule{
	{regexp.MustCompile(`^\d*\n`), "the row does not begin with a plain set number and a comma"},
	{
		regexp.MustCompile(`^.*\n(\(\w+(, ?\w+, ?\d+)?\)|[FR]\(\pL+\d+\)|LF)(\n|$)`),
		"the second cell is not one command such as (1, 2, 3), (1), F(n1), R(n1) or LF",
	},
	{regexp.MustCompile(`^(\n.*(\n|$)|.+\n.*\n` + nodeList + `(\n|$))`), "the third cell does not list the live nodes as [n1, n2]"},
	{regexp.MustCompile(`^(\n.*\n{0,2}|.+\n.*\n.*(\n` + nodeList + `)?)$`), "the row has further cells"},
}

// Oddities names what a program may be unable to read in a mended test set: the first line of each kind. They quote
// nothing of the file.
func Oddities(file *testset.File, mended []byte) (found []string) {
	if unnumbered(file, strings.Split(string(mended), "\n")) {
		return nil
	}
	named := map[int]bool{-1: true}
	for rows := csv.NewReader(bytes.NewReader(mended)); ; {
		row, err := rows.Read()
		if refusal, is := errors.AsType[*csv.ParseError](err); is {
			return append(found, fmt.Sprintf("line %d: a CSV reader refuses it (%v)", refusal.Line, refusal.Err))
		}
		if err == io.EOF {
			return found
		}
		line, _ := rows.FieldPos(0)
		broken := firstBrokenRule(row)
		if line != file.HeaderLine && !named[broken] {
			named[broken] = true
			found = append(found, fmt.Sprintf("line %d: %s", line, plainRow[broken].breach))
		}
	}
}

func firstBrokenRule(row []string) int {
	text := strings.Join(row, "\n")
	return slices.IndexFunc(plainRow, func(r rule) bool { return !r.pattern.MatchString(text) })
}
