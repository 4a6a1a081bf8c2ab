package xlsx

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
	"golang.org/x/net/html/charset"

	"paxbank/client/input/workbook"
)

// survey is what the library's reader of rows passes over in silence: it stops at broken XML as at the end of the
// sheet, returns a formula without a result or a lost text as an empty cell and a date as a number, and knows no
// merged cells.
type survey struct {
	err     error
	hasRows bool
	// sharedText is the size of the shared texts in all cells, in bytes. The file has each of them only once.
	sharedText int64
	merged     []workbook.Area
	dates      []date
}

func (b *book) part(name string) []byte {
	part, _ := b.file.Pkg.Load(name)
	data, _ := part.([]byte)
	return data
}

func decoder(data []byte) *xml.Decoder {
	d := xml.NewDecoder(bytes.NewReader(data))
	d.CharsetReader = charset.NewReaderLabel
	return d
}

type relationship struct {
	ID     string `xml:"Id,attr"`
	Type   string `xml:"Type,attr"`
	Target string `xml:"Target,attr"`
}

// relationships returns those of a part, with their targets as names of parts.
func (b *book) relationships(part string) ([]relationship, error) {
	var file struct {
		All []relationship `xml:"Relationship"`
	}
	dir, name := path.Split(part)
	err := decoder(b.part(dir + "_rels/" + name + ".rels")).Decode(&file)
	for i, r := range file.All {
		target, absolute := strings.CutPrefix(strings.ReplaceAll(r.Target, `\`, "/"), "/")
		if file.All[i].Target = target; !absolute {
			file.All[i].Target = path.Join(dir, target)
		}
	}
	return file.All, err
}

// findSheets finds the part of each sheet with cells.
func (b *book) findSheets() error {
	top, err := b.relationships("")
	at := slices.IndexFunc(top, func(r relationship) bool { return strings.HasSuffix(r.Type, "/officeDocument") })
	if at < 0 {
		return cmp.Or(err, errors.New("it has no workbook"))
	}
	var book struct {
		Sheets []struct {
			Name string `xml:"name,attr"`
			ID   string `xml:"id,attr"`
		} `xml:"sheets>sheet"`
		Calculation struct {
			OnLoad bool `xml:"fullCalcOnLoad,attr"`
		} `xml:"calcPr"`
	}
	parts, err := b.relationships(top[at].Target)
	if err = errors.Join(err, decoder(b.part(top[at].Target)).Decode(&book)); err != nil {
		return err
	}
	b.textSizes = b.measureTexts()
	b.uncalculated = book.Calculation.OnLoad
	for _, sheet := range book.Sheets {
		at := slices.IndexFunc(parts, func(r relationship) bool { return r.ID == sheet.ID })
		switch {
		case at < 0:
			b.parts[strings.ToLower(sheet.Name)] = "" // surveying reports it
		case strings.HasSuffix(parts[at].Type, "/worksheet"): // not a chart
			b.parts[strings.ToLower(sheet.Name)] = parts[at].Target
		}
	}
	return nil
}

// survey returns the survey of a sheet, or nil if there is no such sheet with cells.
func (b *book) survey(name string) *survey {
	name = strings.ToLower(name)
	part, ok := b.parts[name]
	if ok && b.surveys[name] == nil {
		s := &survey{}
		s.err, b.surveys[name] = s.read(b.part(part), b), s
	}
	return b.surveys[name]
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// cell is a cell while its elements are read.
type cell struct {
	at, kind, style, value string
	formula, hasValue      bool
}

// lacksResult reports whether it is a formula that would pass for an empty cell. Only a text can be empty.
func (c cell) lacksResult() bool {
	return c.formula && (!c.hasValue || c.value == "" && c.kind != "str" && c.kind != "inlineStr")
}

func noResult(at string) error {
	return fmt.Errorf("the formula in %s has no saved result (open and save the file in a spreadsheet)", cmp.Or(at, "a cell"))
}

func damaged(row int, err error) error {
	return fmt.Errorf("it is damaged at row %d (open and save the file in a spreadsheet): %w", max(row, 1), err)
}

// read reads the XML of a sheet.
func (s *survey) read(data []byte, book *book) error {
	if len(bytes.TrimSpace(data)) == 0 {
		return damaged(1, errors.New("its content is missing"))
	}
	r := &sheetReader{survey: s, book: book}
	for d := decoder(data); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return damaged(r.row, err)
		}
		if err := r.take(token); err != nil {
			return err
		}
	}
	// A program that leaves calculating to the next one stores 0 for every result.
	if book.uncalculated && r.firstZero != "" && !r.calculated {
		return noResult(r.firstZero)
	}
	return nil
}

// sheetReader is the state of a survey between two tokens.
type sheetReader struct {
	*survey
	book    *book
	row     int
	cell    cell
	inValue bool
	// firstZero is the first formula with the result 0. calculated: a formula has another.
	firstZero  string
	calculated bool
}

func (r *sheetReader) take(token xml.Token) error {
	switch t := token.(type) {
	case xml.StartElement:
		return r.begin(t)
	case xml.CharData:
		if r.inValue {
			r.cell.value += string(t)
		}
	case xml.EndElement:
		if r.inValue = false; t.Name.Local == "c" {
			return r.endCell(r.cell)
		}
	}
	return nil
}

func (r *sheetReader) begin(e xml.StartElement) error {
	switch e.Name.Local {
	case "row":
		next, err := strconv.Atoi(cmp.Or(attribute(e, "r"), strconv.Itoa(r.row+1)))
		if err != nil || next <= r.row {
			return damaged(r.row, errors.New("its rows are not in order"))
		}
		r.row, r.hasRows = next, true
	case "c":
		r.cell = cell{at: attribute(e, "r"), kind: cmp.Or(attribute(e, "t"), "n"), style: attribute(e, "s")}
	case "f":
		r.cell.formula = true
	case "v", "is":
		r.cell.hasValue, r.inValue = true, true
	case "mergeCell":
		r.addMerged(attribute(e, "ref"))
	}
	return nil
}

func (r *sheetReader) endCell(c cell) error {
	if c.kind == "n" && r.book.showsDate(c.style) {
		r.addDate(c)
	}
	if c.kind == "s" && c.hasValue {
		size, found := r.book.textSize(c.value)
		if !found {
			return damaged(r.row, fmt.Errorf("the text of %s is missing", cmp.Or(c.at, "a cell")))
		}
		r.sharedText += int64(size)
	}
	switch {
	case !c.formula:
	case c.lacksResult():
		return noResult(c.at)
	case c.value == "0":
		r.firstZero = cmp.Or(r.firstZero, c.at)
	default:
		r.calculated = true
	}
	return nil
}

// measureTexts returns the size of each shared text in bytes, up to any damage.
func (b *book) measureTexts() (sizes []int) {
	var table struct {
		Texts []struct {
			Plain string   `xml:"t"`
			Runs  []string `xml:"r>t"`
		} `xml:"si"`
	}
	// The library reads them from this part alone. A workbook need not have it.
	_ = decoder(b.part("xl/sharedStrings.xml")).Decode(&table)
	for _, text := range table.Texts {
		sizes = append(sizes, len(text.Plain)+len(strings.Join(text.Runs, "")))
	}
	return sizes
}

// textSize returns the size of the shared text that a cell's value names.
func (b *book) textSize(index string) (size int, found bool) {
	i, err := strconv.ParseUint(strings.TrimSpace(index), 10, 31)
	if err != nil || int(i) >= len(b.textSizes) {
		return 0, false
	}
	return b.textSizes[i], true
}

// addMerged ignores what is no range, since that merges nothing.
func (s *survey) addMerged(name string) {
	from, to, _ := strings.Cut(name, ":")
	left, top, err := excelize.CellNameToCoordinates(from)
	right, bottom, errTo := excelize.CellNameToCoordinates(to)
	if err == nil && errTo == nil {
		s.merged = append(s.merged, workbook.Area{
			Name: name, Left: min(left, right), Top: min(top, bottom), Right: max(left, right), Bottom: max(top, bottom),
		})
	}
}
