package handout

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/testset"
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

// OddLine is a line of a mended test set that a program may be unable to read.
type OddLine struct {
	Line int
	Why  string // it quotes nothing of the file
}

func (o OddLine) String() string { return fmt.Sprintf("line %d: %s", o.Line, o.Why) }

// OddLines returns all such lines.
func OddLines(file *testset.File, mended []byte) (found []OddLine) {
	if unnumbered(file, strings.Split(string(mended), "\n")) {
		return nil
	}
	for rows := csv.NewReader(bytes.NewReader(mended)); ; {
		row, err := rows.Read()
		if refusal, is := errors.AsType[*csv.ParseError](err); is {
			found = append(found, OddLine{refusal.Line, fmt.Sprintf("a CSV reader refuses it (%v)", refusal.Err)})
			continue
		}
		if err == io.EOF {
			return found
		}
		line, _ := rows.FieldPos(0)
		if broken := firstBrokenRule(row); broken >= 0 && line != file.HeaderLine {
			found = append(found, OddLine{line, plainRow[broken].breach})
		}
	}
}

// Oddities names the first odd line of each kind.
func Oddities(file *testset.File, mended []byte) (found []string) {
	named := map[string]bool{}
	for _, odd := range OddLines(file, mended) {
		if !named[odd.Why] {
			named[odd.Why] = true
			found = append(found, odd.String())
		}
	}
	return found
}

func firstBrokenRule(row []string) int {
	text := strings.Join(row, "\n")
	return slices.IndexFunc(plainRow, func(r rule) bool { return !r.pattern.MatchString(text) })
}
