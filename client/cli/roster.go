package cli

import "paxbank/client/grade"

// rosterFlags are the flags of the command grade that fill in a roster.
type rosterFlags struct {
	Roster       string `placeholder:"FILE.csv" help:"Fill the scores into this table from a course site, and write them beside the gradebook as upload.csv. Later gradings keep that up to date."`
	RosterKey    string `default:"ID" placeholder:"COLUMN" help:"Column of the roster that the submissions are named after (default: ID). A site's own export and download need none."`
	RosterColumn string `placeholder:"COLUMN" help:"Column of the roster for the scores; it is added if necessary. Default: the name of the suite, or Grade in Moodle's worksheet."`
}

// useRoster reads the roster before anything is graded, so that a mistake in it costs no time.
func (f *rosterFlags) useRoster(o *grade.Options) error {
	if f.Roster == "" {
		return nil
	}
	if err := o.UseRoster(f.Roster, f.RosterKey, f.RosterColumn); err != nil {
		return usage("--roster: %w", err)
	}
	return nil
}
