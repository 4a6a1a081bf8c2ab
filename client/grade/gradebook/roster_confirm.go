package gradebook

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/roster"
	"paxbank/client/grade/suite"
	"paxbank/client/input/legacy"
	"paxbank/client/input/plan"
	"paxbank/client/support/textfmt"
	"paxbank/client/support/userfile"
	"paxbank/internal/textfile"
	"paxbank/internal/yamlfile"
)

const confirmedIntroduction = `# Whose a submission is, where the files do not say it for certain.
# Name a row of the roster by its id, account, address or name:
#
#   "a submission": alee
#   "a team's submission": [alee, bwu]
#   "one that does not count": []
#
# A number of the export stays unless paxbank has given it, or you allow the change:
#
#   "replace alee": 40
#
# To confirm a proposal below, remove its first "# ". Then grade again.
`

// ConfirmationError reports a mistake in ConfirmedFile.
type ConfirmationError struct{ error }

// readConfirmations returns the rows that staff have named, by submission.
func readConfirmations(path string) (map[string][]string, error) {
	data, err := plan.ReadFile(path, roster.MaxBytes)
	if errors.Is(err, fs.ErrNotExist) || err == nil && suite.OnlyComments(data) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("%s cannot be read: %w", path, err)
	}
	r, all := yamlfile.Reader{Name: path}, map[string][]string{}
	r.Pairs(r.Document(legacy.FromWindows(data)), "the file", "a mapping such as `submission: account`", func(key, value *yaml.Node) {
		rows := []*yaml.Node{value}
		if value.Kind == yaml.SequenceNode {
			rows = value.Content
		}
		all[key.Value] = nil
		for _, row := range rows {
			if row.Kind != yaml.ScalarNode || yamlfile.IsNull(row) {
				r.Bad(key.Line, "%s needs a student, a list of students, or [] for none", key.Value)
			}
			all[key.Value] = append(all[key.Value], row.Value)
		}
	})
	if err := r.Err(); err != nil {
		return nil, &ConfirmationError{err}
	}
	return all, nil
}

// propose adds the new proposals to ConfirmedFile, as comments. What staff have written there stays.
func (c *Class) propose() error {
	r, path := c.Roster, filepath.Join(c.Dir, ConfirmedFile)
	if r == nil {
		return nil
	}
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		data = []byte(confirmedIntroduction)
	} else if err != nil {
		return err
	}
	// A line replaces all matches of its submission, so it repeats the certain ones.
	certain := map[string][]string{}
	for _, m := range r.matches {
		if m.Line > 0 && m.Status != roster.Proposed {
			certain[m.Submission] = append(certain[m.Submission], strconv.Quote(m.Row))
		}
	}
	text, added := r.withoutSpentReplacements(textfile.Decode(data)), ""
	for _, m := range r.matches {
		var line, why string
		_, decided := r.confirmations[m.Submission]
		switch {
		case r.keepsNumber(m):
			line = fmt.Sprintf("%q: %q", replacePrefix+m.Row, r.filled.NumberIn(m.Before))
			why = "paxbank has " + m.Score
		case m.Status == roster.Proposed && !decided:
			rows := slices.Concat(certain[m.Submission], []string{strconv.Quote(m.Row)})
			line = fmt.Sprintf("%q: [%s]", m.Submission, strings.Join(rows, ", "))
			why = m.Reason
		}
		if line != "" && !strings.Contains(legacy.Text(text)+added, line) {
			added += fmt.Sprintf("\n# %s  # %s\n", line, textfmt.OneLine(strings.TrimPrefix(m.Student+": "+why, ": ")))
		}
	}
	if text+added == textfile.Decode(data) && err == nil {
		return nil
	}
	isRepeated := func(old []byte) bool { return bytes.Equal(old, data) }
	_, err = disk.Update(userfile.File{Path: path, Mode: disk.Private, Expendable: isRepeated}, textfile.EncodeLike(data, text+added))
	return err
}
