package grade

import (
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// moodle is a model of one assignment, with the import of mod/assign/feedback/offline. Where Moodle would pass over
// an unknown student or misread a number, the model refuses the file.
type moodle struct {
	moodleLanguage
	max     float64
	now     time.Time
	records map[string]*moodleRecord // by identifier
}

// moodleLanguage has the headings, which must be exact, and the decimal sign.
type moodleLanguage struct{ id, grade, maximum, modified, comment, group, decimal string }

var moodleLanguages = []moodleLanguage{
	{"Identifier", "Grade", "Maximum Grade", "Last modified (grade)", "Feedback comments", "Group", "."},
	{"ID", "Bewertung", "Bestwertung", "Zuletzt geändert (Bewertung)", "Feedback als Kommentar", "Gruppe", ","},
}

// moodleGroups are the ids of the groups in testdata/moodle.
var moodleGroups = map[string]string{"Quorum Crew": "1", "Équipe_2: l'élan & co": "2", "Group 3": "3"}

type moodleRecord struct {
	number          string  // under which files reach the student
	grade           float64 // -1 is none
	comment, report string
	modified        time.Time
}

func moodleRows(file string) (rows []map[string]string, err error) {
	cells, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(file, "\ufeff"))).ReadAll()
	if err != nil || len(cells) < 2 {
		return nil, errors.Join(errors.New("no table"), err)
	}
	for _, line := range cells[1:] {
		row := map[string]string{}
		for i, heading := range cells[0] {
			row[heading] = line[i]
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// newMoodle returns the assignment of a worksheet, without grades.
func newMoodle(t *testing.T, worksheet string) *moodle {
	t.Helper()
	rows, err := moodleRows(worksheet)
	if err != nil {
		t.Fatal(err)
	}
	m := &moodle{now: time.Date(2027, 1, 4, 9, 0, 0, 0, time.UTC), records: map[string]*moodleRecord{}}
	isUsed := func(l moodleLanguage) bool { return rows[0][l.id] != "" }
	m.moodleLanguage = moodleLanguages[slices.IndexFunc(moodleLanguages, isUsed)]
	if m.max, err = m.number(rows[0][m.maximum]); err != nil {
		t.Fatal(err)
	}
	for _, row := range rows {
		id := row[m.id]
		m.records[id] = &moodleRecord{number: id[strings.IndexAny(id, "123456789"):], grade: -1}
		if group, inGroups := row[m.group]; inGroups {
			m.records[id].number = moodleGroups[group]
		}
	}
	return m
}

func (m *moodle) number(text string) (float64, error) {
	if text == "" {
		return -1, nil
	}
	return strconv.ParseFloat(strings.Replace(text, m.decimal, ".", 1), 64)
}

// uploadWorksheet imports a file. allowNewer is the box for records that were modified more recently.
func (m *moodle) uploadWorksheet(file string, allowNewer bool) error {
	rows, err := moodleRows(file)
	if err != nil {
		return err
	}
	for _, heading := range []string{m.id, m.grade, m.modified} {
		if _, ok := rows[0][heading]; !ok {
			return fmt.Errorf("no column %q", heading)
		}
	}
	for _, row := range rows {
		record := m.records[row[m.id]]
		grade, err := m.number(row[m.grade])
		if record == nil || err != nil {
			return fmt.Errorf("bad row %q", row)
		}
		// A dash, or a date that is not in English, is older than any record.
		exported, _ := time.Parse("Monday, 2 January 2006, 3:04 PM", row[m.modified])
		if record.modified.After(exported.Add(time.Minute)) && !allowNewer {
			continue
		}
		if grade != record.grade && 0 <= grade && grade <= m.max {
			record.grade, record.modified = grade, m.now
		}
		if comment, ok := row[m.comment]; ok && comment != record.comment {
			record.comment, record.modified = comment, m.now
		}
	}
	return nil
}

// uploadFeedback attaches reports, which counts as a change of their records.
func (m *moodle) uploadFeedback(files map[string]string) {
	for name, page := range files {
		for _, record := range m.records {
			if strings.Split(name, "_")[1] == record.number {
				record.report, record.modified = page, m.now
			}
		}
	}
}

// The model goes wrong in the ways that Moodle does.
func TestMoodleModel(t *testing.T) {
	const short, whole = "Identifier,Grade,Last modified (grade)\n", "Identifier,Grade,Last modified (grade),Feedback comments\n"
	for _, c := range []struct {
		file       string
		allowNewer bool
		want       string
	}{
		{short + "Participant 4,7,-", true, "7 Good <nil>"},
		{short + "Participant 4,7,-", false, "3 Good <nil>"},
		{short + `Participant 4,7,"Monday, 4 January 2027, 9:00 AM"`, false, "7 Good <nil>"},
		{short + `Participant 4,7,"Montag, 4. Januar 2027, 09:00"`, false, "3 Good <nil>"},
		{short + "Participant 4,10.01,-", true, "3 Good <nil>"},
		{whole + "Participant 4,,-,", true, "3  <nil>"},
		{"Identifier,Grade\nParticipant 4,7", true, `3 Good no column "Last modified (grade)"`},
	} {
		m := newMoodle(t, "Identifier,Maximum Grade\nParticipant 4,10.00")
		record := m.records["Participant 4"]
		record.grade, record.comment, record.modified = 3, "Good", m.now
		err := m.uploadWorksheet(c.file, c.allowNewer)
		if got := fmt.Sprintf("%v %s %v", record.grade, record.comment, err); got != c.want {
			t.Errorf("%q: %s, want %s", c.file, got, c.want)
		}
	}
}
