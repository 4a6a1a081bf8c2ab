package cli

import (
	"cmp"
	"fmt"
	"path/filepath"

	"paxbank/client/escape"
	"paxbank/client/grade"
	"paxbank/client/harness"
	"paxbank/client/internal/roster"
	"paxbank/client/plan"
	"paxbank/internal/atomicfile"
)

// rosterFlags are the flags of client grade that fill in a roster.
type rosterFlags struct {
	Roster       string `placeholder:"FILE.csv" help:"Fill the scores into this table from a course site, and write it to roster.csv beside the gradebook."`
	RosterKey    string `default:"ID" placeholder:"COLUMN" help:"Column of the roster whose values are in the names of the submissions (default: ID)."`
	RosterColumn string `placeholder:"COLUMN" help:"Column of the roster for the scores; it is added if necessary. Default: the name of the suite."`

	roster *roster.Roster
}

// readRoster reads the roster before anything is graded, so that a mistake in it costs no time.
func (f *rosterFlags) readRoster(suite *grade.Suite) error {
	if f.Roster == "" {
		return nil
	}
	f.RosterColumn = cmp.Or(f.RosterColumn, suite.Name)
	data, err := plan.ReadFile(f.Roster, roster.MaxBytes)
	if err == nil {
		f.roster, err = roster.Parse(f.Roster, data, f.RosterKey, f.RosterColumn)
	}
	if err != nil {
		return usage("--roster: %w", err)
	}
	return nil
}

func (f *rosterFlags) fillRoster(d *cli, class *grade.Class) error {
	if f.roster == nil {
		return nil
	}
	filled, left := f.roster.Fill(class.Scores())
	path := filepath.Join(class.Dir, "roster.csv")
	if err := atomicfile.Write(path, 0o600, f.roster.Write); err != nil {
		return fmt.Errorf("writing the roster: %w", err)
	}
	text := fmt.Sprintf("\nRoster with %d of %d submissions: %s\n", filled, len(class.All()), harness.Shown(path))
	if f.roster.Added {
		text += fmt.Sprintf("  added the column %q (--roster-column names an existing one)\n", f.RosterColumn)
	}
	list := func(why string, names []string) {
		for _, name := range names {
			text += "  " + why + ": " + escape.Text(name) + "\n"
		}
	}
	list("ambiguous", left.Ambiguous)
	list("not in the roster", left.NoRow)
	list("no score yet", left.NoScore)
	list("no submission", left.NoSubmission)
	_, err := fmt.Fprint(d.stdout, text)
	return err
}
