package gradebook

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"

	"github.com/gocarina/gocsv"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/roster"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/input/legacy"
	"paxbank/client/input/plan"
	"paxbank/client/support/textfmt"
	"paxbank/internal/textfile"
)

// Files of a class that has a roster.
const (
	UploadFile    = "upload.csv"
	MatchesFile   = "roster-matches.csv"
	ConfirmedFile = "roster-confirmed.yaml"
	// rosterStateFile and rosterExportFile let every later grading fill the roster again.
	rosterStateFile  = ".roster.json"
	rosterExportFile = ".roster-export"
)

// Roster is how the roster of a class is filled.
type Roster struct {
	Export string `json:"export"` // absolute path
	Key    string `json:"key"`
	Column string `json:"column"`
	// Given has the scores that uploads have had for each row, the latest last.
	Given map[string][]string `json:"given"`

	data          []byte // of the export
	given         bool   // by this command
	confirmations map[string][]string
	replacements  map[string][]string // see replacePrefix
	// filled and matches are the result of the last filling.
	filled  *roster.Roster
	matches []roster.Match
	notes   []string
}

// ReadRoster reads the table that a course site has exported.
func ReadRoster(s *suite.Suite, export, key, column string) (*Roster, error) {
	r := &Roster{Export: disk.Abs(export), Key: cmp.Or(key, roster.DefaultKey), Column: cmp.Or(column, s.Name), given: true}
	r.Given = map[string][]string{}
	var err error
	if r.data, err = plan.ReadFile(export, roster.MaxBytes); err != nil {
		return nil, fmt.Errorf("%s cannot be read: %w", export, err)
	}
	_, err = r.parse(s)
	return r, err
}

func (r *Roster) parse(s *suite.Suite) (*roster.Roster, error) {
	data := r.data
	if !r.given {
		data = legacy.Migrate(data)
	}
	return roster.Parse(disk.Shown(r.Export), data, roster.Options{Key: r.Key, Column: r.Column, Max: score.Format(suite.RosterMax(s)), Default: r.Column == s.Name})
}

// OpenRoster takes the roster that was given, or else the one that the class has, if any.
func (c *Class) OpenRoster(r *Roster) error {
	stored, path := &Roster{}, filepath.Join(c.Dir, rosterStateFile)
	data, err := os.ReadFile(path)
	if err == nil {
		if err = json.Unmarshal(data, stored); err == nil {
			stored.data, err = os.ReadFile(filepath.Join(c.Dir, rosterExportFile))
		}
	}
	switch {
	case r != nil:
		if err := disk.Replace(filepath.Join(c.Dir, rosterExportFile), disk.Private, disk.Writing(r.data)); err != nil {
			return err
		}
	case err == nil:
		r = stored
		if len(textfile.Flaws(textfile.Decode(r.data))) > 0 {
			const format = "the roster of this class is not UTF-8, and is read as Windows-1252; if names are garbled, save %s as CSV UTF-8 and name it with --roster"
			r.notes = append(r.notes, fmt.Sprintf(format, disk.Shown(r.Export)))
		}
		if now, err := plan.ReadFile(r.Export, roster.MaxBytes); err == nil && !bytes.Equal(now, r.data) {
			r.notes = append(r.notes, fmt.Sprintf("%s has changed, and is not read again unless --roster names it", disk.Shown(r.Export)))
		}
	default:
		return nil
	}
	if r.Given = stored.Given; r.Given == nil {
		r.Given = givenByEarlierRelease(c.Dir)
	}
	r.confirmations, err = readConfirmations(filepath.Join(c.Dir, ConfirmedFile))
	r.takeReplacements()
	c.Roster = r
	return err
}

// fillRoster fills the roster with the current scores, and returns its files. Those without content are to be removed.
func (c *Class) fillRoster() (files []disk.Output, err error) {
	r := c.Roster
	if r == nil {
		return nil, nil
	}
	if r.filled, err = r.parse(c.Suite); err != nil {
		return []disk.Output{{Name: UploadFile}}, err
	}
	r.filled.Replaceable = r.replaceable()
	r.matches = r.filled.Fill(c.forRoster(), roster.Attempts(c.Suite.Attempts), r.confirmations)
	c.markEarlier(r.matches)

	upload := disk.Output{Name: UploadFile}
	lacksDecision := c.Elsewhere == nil && len(c.UnknownNames()) > 0
	if !lacksDecision && !c.HasOtherMaximum() {
		upload.Write = r.filled.WriteUpload
		r.noteGiven()
	}
	err = disk.Replace(filepath.Join(c.Dir, rosterStateFile), disk.Private, func(w io.Writer) error { return json.NewEncoder(w).Encode(r) })
	return []disk.Output{{Name: MatchesFile, Write: r.writeMatches}, upload}, err
}

// ResolveNames applies the overrides that name a student as the roster does to the student's submissions.
func (c *Class) ResolveNames() {
	table, err := c.Roster.parse(c.Suite)
	if err != nil { // Write reports it
		return
	}
	submissionsOf := table.Finder(c.forRoster(), c.Roster.confirmations)
	for _, name := range c.UnknownNames() {
		c.Suite = c.Suite.WithOverridesFor(name, submissionsOf(name))
	}
}

// markEarlier adds to the reason of each match why its score is not a present one.
func (c *Class) markEarlier(matches []roster.Match) {
	grades := c.byName()
	for i := range matches {
		if g := grades[matches[i].Submission]; g != nil {
			matches[i].Reason = textfmt.Remarks(matches[i].Reason, whyEarlier(g))
		}
	}
}

// forRoster returns the whole class. A shard adds the submissions of the others without scores, since one of them
// may be a later attempt or have an equal name.
func (c *Class) forRoster() (all []roster.Submission) {
	here := map[string]bool{}
	for _, g := range c.All() {
		here[g.Submission] = true
		all = append(all, roster.Submission{Name: g.Submission, Identity: g.Who(), Inferred: g.Identity == nil, Score: c.rosterScore(g)})
	}
	for name, id := range c.Elsewhere {
		if !here[name] {
			all = append(all, roster.Submission{Name: name, Identity: id})
		}
	}
	return all
}

// matchRow is a row of MatchesFile.
type matchRow struct {
	Line       string `csv:"line"`
	Row        string `csv:"id"`
	Student    string `csv:"student"`
	Submission string `csv:"submission"`
	Status     string `csv:"status"`
	Score      string `csv:"score"`
	Before     string `csv:"before"`
	Late       string `csv:"late"`
	Reason     string `csv:"reason"`
}

func (r *Roster) writeMatches(w io.Writer) error {
	rows := []matchRow{}
	for _, m := range r.matches {
		m.Reason = textfmt.Remarks(m.Reason, m.SiteStatus)
		row := matchRow{Row: textfmt.Cell(m.Row), Student: textfmt.Cell(m.Student), Submission: textfmt.Cell(m.Submission), Status: string(m.Status), Score: m.Score, Before: textfmt.Cell(m.Before), Reason: textfmt.Cell(m.Reason)}
		if m.Line > 0 {
			row.Line = strconv.Itoa(m.Line)
		}
		if m.Late {
			row.Late = "late"
		}
		rows = append(rows, row)
	}
	return gocsv.Marshal(rows, w)
}
