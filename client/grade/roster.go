package grade

import "paxbank/client/internal/grading/gradebook"

// UseRoster makes this and every later grading of the class fill the scores into a table that a course site has
// exported. key and column are headings; the default column is the name of the suite. It needs Suite, and reports a
// mistake in the table before anything is graded.
func (o *Options) UseRoster(export, key, column string) error {
	r, err := gradebook.ReadRoster(o.Suite, export, key, column)
	if err == nil {
		o.roster = r
	}
	return err
}
