package grade

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"github.com/gocarina/gocsv"

	"paxbank/client/internal/identity"
	"paxbank/client/internal/roster"
	"paxbank/client/plan"
)

// Files of a class that has a roster.
const (
	RosterFile    = "roster.csv"
	MatchesFile   = "roster-matches.csv"
	ConfirmedFile = "roster-confirmed.yaml"
	// rosterStateFile and rosterExportFile let every later grading fill the roster again.
	rosterStateFile  = ".roster.json"
	rosterExportFile = ".roster-export"
)

// rosterState is how the roster of a class is filled.
type rosterState struct {
	Export string `json:"export"` // absolute path
	Key    string `json:"key"`
	Column string `json:"column"`
	// Written is a hash of RosterFile, which shows whether a person has changed it since.
	Written string `json:"written"`

	data          []byte // of the export
	given         bool   // by this command
	confirmations map[string][]string
	// filled and matches are the result of the last filling.
	filled  *roster.Roster
	matches []roster.Match
	notes   []string
}

// UseRoster makes this and every later grading of the class fill the scores into a table that a course site has
// exported. key and column are headings; the default column is the name of the suite. It needs Suite, and reports a
// mistake in the table before anything is graded.
func (o *Options) UseRoster(export, key, column string) error {
	r := &rosterState{Export: abs(export), Key: cmp.Or(key, roster.DefaultKey), Column: cmp.Or(column, o.Suite.Name), given: true}
	var err error
	if r.data, err = plan.ReadFile(export, roster.MaxBytes); err != nil {
		return fmt.Errorf("%s cannot be read: %w", export, err)
	}
	if _, err = r.parse(o.Suite); err == nil {
		o.roster = r
	}
	return err
}

func (r *rosterState) parse(s *Suite) (*roster.Roster, error) {
	return roster.Parse(shown(r.Export), r.data, roster.Options{Key: r.Key, Column: r.Column, Max: number((&Class{Suite: s}).max())})
}

// openRoster returns the roster that was given, or else the one that the class has, or nil.
func (g *grader) openRoster() (*rosterState, error) {
	stored, path := &rosterState{}, filepath.Join(g.Dir, rosterStateFile)
	data, err := os.ReadFile(path)
	if err == nil {
		if err = json.Unmarshal(data, stored); err == nil {
			stored.data, err = os.ReadFile(filepath.Join(g.Dir, rosterExportFile))
		}
	}
	r := g.roster
	switch {
	case r != nil:
		r.Written = stored.Written
		if err := replace(filepath.Join(g.Dir, rosterExportFile), 0o600, writing(r.data)); err != nil {
			return nil, err
		}
	case err == nil:
		r = stored
		if now, err := plan.ReadFile(r.Export, roster.MaxBytes); err == nil && !bytes.Equal(now, r.data) && key(now) != r.Written {
			r.notes = append(r.notes, fmt.Sprintf("%s has changed, and is not read again unless --roster names it", shown(r.Export)))
		}
	default:
		if _, err := os.Stat(filepath.Join(g.Dir, RosterFile)); err == nil {
			g.Note("%s may be out of date: name the export with --roster once more, and it is kept up to date", shown(abs(filepath.Join(g.Dir, RosterFile))))
		}
		return nil, nil
	}
	r.confirmations, err = readConfirmations(filepath.Join(g.Dir, ConfirmedFile))
	return r, err
}

func writing(data []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	}
}

// writeRoster fills the roster with the current scores.
func (c *Class) writeRoster() (err error) {
	r := c.roster
	if r == nil {
		return nil
	}
	if r.filled, err = r.parse(c.Suite); err != nil {
		return errors.Join(err, os.RemoveAll(filepath.Join(c.Dir, RosterFile)))
	}
	r.matches = r.filled.Fill(c.forRoster(), roster.Attempts(c.Suite.Attempts), r.confirmations)
	var filled bytes.Buffer
	if err := errors.Join(r.filled.Write(&filled), r.keepEdits(c.Dir, filled.Bytes())); err != nil {
		return err
	}
	if err := replace(filepath.Join(c.Dir, RosterFile), 0o600, writing(filled.Bytes())); err != nil {
		return err
	}
	r.Written = key(filled.Bytes())
	return errors.Join(
		replace(filepath.Join(c.Dir, rosterStateFile), 0o600, func(w io.Writer) error { return json.NewEncoder(w).Encode(r) }),
		replace(filepath.Join(c.Dir, MatchesFile), 0o600, r.writeMatches))
}

// forRoster returns the whole class. A shard adds the submissions of the others without scores, since one of them
// may be a later attempt or have an equal name.
func (c *Class) forRoster() (all []roster.Submission) {
	here := map[string]bool{}
	for _, g := range c.All() {
		here[g.Submission] = true
		all = append(all, roster.Submission{Name: g.Submission, Identity: g.identity(), Inferred: g.Identity == nil, Score: scoreText(g.Score)})
	}
	for name, id := range c.elsewhere {
		if !here[name] {
			all = append(all, roster.Submission{Name: name, Identity: id})
		}
	}
	return all
}

// identity returns the stored identity, or else what the name says.
func (g *Grade) identity() identity.Identity {
	if g.Identity != nil {
		return *g.Identity
	}
	return identity.FromName(g.Submission)
}

// keepEdits moves the roster aside if a person has changed it.
func (r *rosterState) keepEdits(dir string, next []byte) error {
	path := filepath.Join(dir, RosterFile)
	data, err := os.ReadFile(path)
	if err != nil || r.Written == "" || key(data) == r.Written || bytes.Equal(data, next) {
		return nil
	}
	for n := 1; ; n++ {
		name := fmt.Sprintf("roster.%d.csv", n)
		if _, err := os.Lstat(filepath.Join(dir, name)); errors.Is(err, fs.ErrNotExist) {
			r.notes = append(r.notes, fmt.Sprintf("%s was changed by hand; that version is kept as %s", RosterFile, name))
			return os.Rename(path, filepath.Join(dir, name))
		} else if err != nil {
			return err
		}
	}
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

func (r *rosterState) writeMatches(w io.Writer) error {
	rows := []matchRow{}
	for _, m := range r.matches {
		row := matchRow{Row: cell(m.Row), Student: cell(m.Student), Submission: cell(m.Submission), Status: string(m.Status), Score: m.Score, Before: cell(m.Before), Reason: cell(m.Reason)}
		if m.Line > 0 {
			row.Line = strconv.Itoa(m.Line)
		}
		if m.Late {
			row.Late = "late"
		}
		rows = append(rows, row)
	}
	return gocsv.MarshalCSV(rows, gocsv.NewSafeCSVWriter(csv.NewWriter(w)))
}
