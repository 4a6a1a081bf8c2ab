package table

import (
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"github.com/gocarina/gocsv"
)

// maxTitles is how many rows are searched for the header.
const maxTitles = 100

// Header finds the header, and goes on behind it. score rates a row as the header: 0 if it is none, and below
// 0 if it is data, which ends the search. The last of the best rows is the header, or nil; those before it
// are titles.
func (s *Scanner) Header(score func([]Cell) int) (header []Cell, titles [][]Cell) {
	best, at, n := 1, -1, 0
	for _, row := range s.Again(&errorList{}).Rows() {
		points := score(row)
		if points < 0 || n == maxTitles {
			break
		}
		if points >= best {
			best, at = points, n
		}
		n++
	}
	if at < 0 {
		return nil, nil
	}
	for _, header = range s.Rows() {
		if len(titles) == at {
			break
		}
		titles = append(titles, header)
	}
	return header, titles
}

// Column is the number of a column, from 1; 0 is a column that the table does not have.
type Column int

// Of returns the cell of a row in the column, or an empty one behind the row.
func (c Column) Of(row []Cell) Cell {
	if c > 0 && int(c) <= len(row) {
		return row[c-1]
	}
	return row[len(row)-1].Following()
}

// Bind returns the columns of a table as T, a struct of Columns with the tags of gocsv. names has the tag that
// each column answers to, or "". Two columns with one name are reported, by their cells in the header.
//
// gocsv decodes one row that holds the numbers of the columns. The other rows then need no reflection, and
// their cells keep their positions.
func Bind[T any](names []string, header []Cell, diag Reporter) (columns T) {
	var tags, numbers []string
	for i, name := range names {
		if name == "" {
			continue
		}
		if first := slices.Index(names, name); first == i {
			tags, numbers = append(tags, name), append(numbers, strconv.Itoa(i+1))
		} else if i < len(header) {
			diag.Error(header[i].Place(), "the header is ambiguous: both %q and %q name the column %s (rename or remove one)", header[first].Text, header[i].Text, name)
		}
	}
	if tags == nil {
		return columns
	}
	var bound []T
	if err := gocsv.UnmarshalString(strings.Join(tags, ",")+"\n"+strings.Join(numbers, ","), &bound); err != nil {
		panic(err) // T or a name is wrong, and neither comes from the file
	}
	return bound[0]
}

var (
	wordStart = regexp.MustCompile(`(\p{Ll})(\p{Lu})`)
	noWord    = regexp.MustCompile(`[^\pL\pN#]+`)
)

// Words returns the title of a column as lower-case words: "live nodes" for LiveNodes and LIVE_NODES.
func Words(title string) string {
	const longest = 200
	title = wordStart.ReplaceAllString(title[:min(len(title), longest)], "$1 $2")
	return strings.TrimSpace(noWord.ReplaceAllString(strings.ToLower(title), " "))
}
