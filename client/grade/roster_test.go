package grade_test

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"paxbank/client/grade/identity"
	"paxbank/client/grade/roster"
)

// rosterClass returns the submissions with these names in a download, with the scores 1, 2 and so on. A name that begins
// with "old:" is that of a class without identities.
func rosterClass(metadata string, files ...string) (all []roster.Submission) {
	names := slices.Clone(files)
	if metadata != "" {
		names = append(names, "submission_metadata.yml")
	}
	found, _ := identity.Recognise(identity.Place{Names: names, Read: func(string) ([]byte, error) { return []byte(metadata), nil }})
	for i, file := range files {
		s := roster.Submission{Name: file, Identity: found[file].Identity, Score: fmt.Sprint(i + 1)}
		if name, old := strings.CutPrefix(file, "old:"); old {
			s.Name, s.Identity, s.Inferred = name, identity.FromName(name), true
		} else if s.Identity.Site != "" {
			s.Name = s.Identity.ShortName()
		}
		all = append(all, s)
	}
	return all
}

// outcome returns for each row its score, ? for a proposal, or - for neither.
func outcome(matches []roster.Match) string {
	rows := map[int]string{}
	for _, m := range matches {
		switch {
		case m.Line == 0:
		case m.Status == roster.Filled || m.Status == roster.Replaced:
			rows[m.Line] = m.Score
		case m.Status == roster.Proposed:
			rows[m.Line] = cmp.Or(rows[m.Line], "?")
		default:
			rows[m.Line] = cmp.Or(rows[m.Line], "-")
		}
	}
	var cells []string
	for _, line := range slices.Sorted(maps.Keys(rows)) {
		cells = append(cells, rows[line])
	}
	return strings.Join(cells, " ")
}

func TestMatches(t *testing.T) {
	const (
		canvas      = "Student,ID,SIS User ID,SIS Login ID,Lab 3 (8)\nPoints Possible,,,,10\n\"Lee, Ann\",41,42,alee,\n\"Wu, Bo\",42,41,bwu,\n"
		worksheet   = "Identifier,Full name,Grade\nParticipant 41,Ann Lee,\nParticipant 42,Bo Wu,\nParticipant 43,Cy Ng,\n"
		brightspace = "Username,Last Name,First Name,Teams,Lab 3,End-of-Line Indicator\n#alee,Lee,Ann,Red,,#\n#bwu,Wu,Bo,Red,,#\n#klee,Lee,Kim,Blue,,#\n"
		okafors     = "Username,Lab 3\nokafor,\nr_okafor,\nvance,\n"
		moodle      = "_assignsubmission_file"
		first, next = "_attempt_2026-03-01-10-00-00_a.zip", "_attempt_2026-03-02-09-00-00_a.zip"
		annAndBo    = "submission_9:\n  :submitters:\n  - {':name': Ann Lee, ':sid': '42', ':email': alee@example.edu}\n  - {':name': Bo Wu, ':email': bwu@example.edu}\n"
	)
	type rows = map[string][]string
	for name, c := range map[string]struct {
		export, key, metadata string
		files                 []string
		attempts              roster.Attempts
		confirmed             rows
		want                  string
	}{
		"a whole account":                    {export: "ID\nann\nann_lee\n#bo\ncy@example.com\n070.0\n", files: []string{"ann_lee", "Bo", "cy", "70"}, want: "- 1 2 3 4"},
		"a field is no account":              {export: "ID\nokafor\nvance\n", files: []string{"r_okafor", "vance"}, want: "? 2"},
		"leading zeros that tell rows apart": {export: "ID\n007\n7\n", files: []string{"7"}, want: "- 1"},
		"the prefix of all repositories":     {export: "ID\nann\nann-lee\n", files: []string{"lab-3-ann-lee", "lab-3-bo"}, want: "- 1"},
		"a prefix that is part of accounts":  {export: "ID\nr_a\nb\nc\n", files: []string{"r_a", "r_b", "r_c"}, want: "1 ? ?"},
		"a suffix with a version":            {export: "ID\nann\nbo\nlee\n", files: []string{"ann_1_handin", "bo_12_handin", "a_lee_1_handin"}, want: "1 2 ?"},
		"a long number":                      {export: "ID\n110045123\n3\n", files: []string{"lab_3_110045123_marsh"}, want: "1 -"},
		"two domains":                        {export: "Email\nkim@cs.example.edu\nbo@cs.example.edu\n", files: []string{"kim@law.example.edu_1_x", "bo@cs.example.edu_2_x"}, want: "- 2"},
		"an account in two domains":          {export: "Email\nkim@cs.example.edu\nkim@law.example.edu\n", files: []string{"kim"}, want: "? ?"},
		"two submissions of one name":        {export: "ID\nann\nbo\nbo\n", files: []string{"ann", "ann (2)", "bo"}, want: "? ? ?"},
		"a name in either order":             {export: canvas, files: []string{"Ann Lee", "wubo"}, want: "1 2"},
		"names that differ in an accent":     {export: "Name\nJosé Ruiz\n", files: []string{"Jose Ruiz"}, want: "?"},
		"a team in the key column":           {export: "Name,Team\nAnn Lee,red\nBo Wu,red\nCy Ng,blue\n", key: "Team", files: []string{"red"}, want: "1 1 -"},

		"Canvas's id, whatever the key": {export: canvas, key: "SIS User ID", files: []string{"leeann_41_900_a.zip", "wubo_LATE_42_901_a.zip"}, want: "1 2"},
		"Canvas, a namesake who left":   {export: canvas, files: []string{"leeann_77_900_a.zip", "wubo_42_901_a.zip"}, want: "? 2"},
		"Canvas, a changed name":        {export: canvas, files: []string{"smithann_41_900_a.zip", "wubo_42_901_a.zip"}, want: "1 2"},
		"Moodle's id is not Canvas's":   {export: canvas, files: []string{"Ann Lee_42" + moodle, "Cy Ng_41" + moodle}, want: "1 -"},
		"Moodle teams, without groups":  {export: worksheet, files: []string{"Red_41" + moodle, "Blue_42" + moodle}, want: "? ? -"},
		"Moodle teams, by member":       {export: worksheet, files: []string{"Red-Ann Lee_41" + moodle, "Red-Bo Wu_42" + moodle}, want: "1 2 -"},
		"Moodle, a changed name":        {export: worksheet, files: []string{"Ann Lee_41" + moodle, "Bo Wu_42" + moodle, "Cy Park_43" + moodle}, want: "1 2 3"},

		"Brightspace teams":             {export: brightspace, files: []string{"7-1 - Red - Mar 1, 2026 402 PM", "8-1 - Blue - Mar 1, 2026 402 PM"}, want: "1 1 2"},
		"Brightspace, a reversed name":  {export: brightspace, files: []string{"7-1 - Lee Kim - Mar 1, 2026 402 PM"}, want: "- - ?"},
		"Brightspace, last names first": {export: brightspace, files: []string{"7-1 - Lee Kim - 1 mars 2026 1602", "8-1 - Wu Bo - 1 mars 2026 1602"}, want: "- 2 1"},
		"attempts in an unknown order":  {export: brightspace, files: []string{"7-1 - Ann Lee - 1 xyz 2026 1602", "7-1 - Ann Lee - 2 zyx 2026 1602"}, want: "? - -"},

		"Blackboard without receipts":   {export: okafors, files: []string{"L_r_okafor" + first, "L_vance" + first}, want: "- 1 2"},
		"accounts where the key says":   {export: "Konto,Nachname,Vorname,Lab 3 [Punkte: 9] |1\nvance,Vance,Tom,\n", key: "Konto", files: []string{"L_vance" + first}, want: "1"},
		"a surname is no account":       {export: "Nachname,Vorname,Konto,Lab 3 [Punkte: 9] |1\nVance,Al,av,\nLee,Tom,vance,\n", key: "Nachname", files: []string{"L_vance" + first}, want: "- 1"},
		"the column shows the account":  {export: okafors, files: []string{"Lab_3_r_okafor" + first}, want: "- 1 -"},
		"the class shows the account":   {export: okafors, files: []string{"Hw_3_r_okafor" + first, "Hw_3_vance" + first}, want: "- 1 2"},
		"nothing shows the account":     {export: okafors, files: []string{"Hw_r_okafor" + first}, want: "? ? -"},
		"the latest attempt":            {export: okafors, files: []string{"L_vance" + next, "L_vance" + first}, want: "- - 1"},
		"the first attempt":             {export: okafors, files: []string{"L_vance" + first, "L_vance" + next}, attempts: roster.First, want: "- - 1"},
		"the best attempt":              {export: okafors, files: []string{"L_vance" + next, "L_vance" + first}, attempts: roster.Best, want: "- - 2"},
		"Gradescope into Canvas":        {export: canvas, metadata: annAndBo, files: []string{"submission_9"}, want: "1 1"},
		"Gradescope without metadata":   {export: "Name,SID,Submission ID\nAnn Lee,9,8\nBo Wu,1,9\nCy Ng,2,9\n", files: []string{"submission_9"}, want: "- 1 1"},
		"a submitter's ids in two rows": {export: "SID,Email\n42,x@example.edu\n7,alee@example.edu\n", metadata: annAndBo, files: []string{"submission_9"}, want: "? ?"},
		"a student in two sections":     {export: "Name,SID,Section\nAnn Lee,42,a\nAnn Lee,42,b\n", metadata: annAndBo, files: []string{"submission_9"}, want: "1 1"},
		"stored names of Canvas":        {export: canvas, files: []string{"old:leeann_41", "old:wubo_42"}, want: "1 2"},
		"stored names of Moodle":        {export: worksheet, files: []string{"old:Ann Lee_41", "old:Red_42"}, want: "1 ? -"},
		"stored names of Blackboard":    {export: okafors, files: []string{"old:okafor_2026-03-01-10-00-00", "old:vance_2026-03-01-10-00-00"}, want: "? ? 2"},
		"stored names, a key of names":  {export: "ID\n\"Lee, Ann\"\n\"Wu, Bo\"\n", files: []string{"old:leeann_123", "old:Bo Wu_12"}, want: "1 2"},

		"staff name an account":   {export: "Email\na@x.edu\nb@x.edu\nb@y.edu\n", files: []string{"red"}, confirmed: rows{"red": {"a", "b"}}, want: "1 - -"},
		"staff name a team":       {export: canvas, files: []string{"red"}, confirmed: rows{"red": {"alee", "Bo Wu"}}, want: "1 1"},
		"staff correct a match":   {export: canvas, files: []string{"alee"}, confirmed: rows{"alee": {"bwu"}}, want: "- 1"},
		"staff leave one out":     {export: "ID\nann\n", files: []string{"ann", "ann (2)"}, confirmed: rows{"ann": nil}, want: "2"},
		"staff name two rows":     {export: canvas, files: []string{"alee"}, confirmed: rows{"alee": {"41"}}, want: "- -"},
		"staff name a line":       {export: "Name\nSam Ortiz\nSam Ortiz\n", files: []string{"Sam Ortiz"}, confirmed: rows{"Sam Ortiz": {"Sam Ortiz (line 3)"}}, want: "- 1"},
		"staff choose an attempt": {export: okafors, files: []string{"L_vance" + next, "L_vance" + first}, confirmed: rows{"vance_2026-03-01-10-00-00": {"vance"}}, want: "- - 2"},
		"staff name the student":  {export: okafors, files: []string{"L_tv" + next, "L_tv" + first}, confirmed: rows{"tv_2026-03-01-10-00-00": {"vance"}}, want: "- - 1"},
	} {
		r, err := roster.Parse("r.csv", []byte(c.export), roster.Options{Key: cmp.Or(c.key, roster.DefaultKey), Column: "Lab 3"})
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		matches := r.Fill(rosterClass(c.metadata, c.files...), c.attempts, c.confirmed)
		if got := outcome(matches); got != c.want {
			t.Errorf("%s: %s, want %s\n%+v", name, got, c.want, matches)
		}
	}
}

func TestColumns(t *testing.T) {
	for export, want := range map[string]string{
		"ID,Lab 3 (design) (1),Lab 3 (2),Lab 30 (3)\nPoints Possible,1,5.00,2\n":         "Lab 3 (2), 5.00",
		"ID,Lab 3 (design document) (8801),Lab 3: Bank (8802)\n":                         "added Lab 3, ",
		"ID,Lab 3 [part 2],Lab 3 (draft)\n":                                              "added Lab 3, ",
		"ID,lab_3 (10 points)\n":                                                         "lab_3 (10 points), 10",
		"ID,Lab 3 [bonus] [Total Pts: 4 Score] |1,Lab 3 [Total Pts: up to 9 Score] |2\n": "Lab 3 [Total Pts: up to 9 Score] |2, 9",
		"ID,Lab 3 Design Points Grade <Numeric MaxPoints:5>,End\n#a,,#\n":                "added Lab 3 Points Grade <Numeric MaxPoints:100>, ",
		"ID,Lab 3 Points Grade <Numeric MaxPoints:5 Weight:10>\n":                        "Lab 3 Points Grade <Numeric MaxPoints:5 Weight:10>, 5",
		"ID,Lab 3 Entwurf Punkte <Zahl Max:5>,Lab 3 Punkte <Zahl Max:7>\n":               "Lab 3 Punkte <Zahl Max:7>, 7",
		"ID,Assignment: Lab 3 (Percentage),Assignment: Lab 3 (Real)\n":                   "Assignment: Lab 3 (Real), ",
		"ID,Review: Lab 3 (draft)\n":                                                     "added Lab 3, ",
		"ID,Name,Lab 3,Bestwertung\nTeilnehmer/in1,A B,,\"20,00\"\n":                     "Lab 3, 20,00",
		"ID,Lab 3,Lab 4\na,,20\n":                                                        "Lab 3, ",
	} {
		r, err := roster.Parse("r.csv", []byte(export), roster.Options{Key: roster.DefaultKey, Column: "Lab 3", Max: "100"})
		if err != nil {
			t.Errorf("%s: %v", export, err)
		} else if got := map[bool]string{true: "added "}[r.Added] + r.Column + ", " + r.Max; got != want {
			t.Errorf("%s: %q, want %q", export, got, want)
		}
	}
}

func TestCells(t *testing.T) {
	for in, want := range map[string]string{
		"ID,Lab 3,x\r\na,,\"\"\"Al\"\"\"\r\nb,EX,\r\nc,3,\r\nd,4,\r\n":            "ID,Lab 3\r\na,7.5\r\n[filled left as it was no score yet no submission]",
		"\ufeffTitle\nid;x\nA;Müller\n":                                           "\ufeffTitle\nid;Lab 3\nA;7,5\n[filled]",
		"ID,Lab 3\na,\"9,50\"\nb,-\n":                                             "ID,Lab 3\na,\"7,5\"\nb,0\n[replaced filled]",
		"ID,Lab 3\na,85\nb,Needs Grading(9.50)\n":                                 "ID,Lab 3\n[left as it was left as it was]",
		"ID;Lab 3\na;7.50\nb;Needs Grading(85.00)\n":                              "ID;Lab 3\na;7.5\nb;0\n[filled replaced]",
		"Nom,Prénom,Compte,Lab 3 [Points : 9] |1\nA,B,a,À noter\nC,D,b,À noter\n": "Nom,Prénom,Compte,Lab 3 [Points : 9] |1\nA,B,a,7.5\nC,D,b,0\n[replaced replaced]",
		"Username,Lab 3 [Total Pts: 9] |1\na,Exempt\nb,Exempt\n":                  "Username,Lab 3 [Total Pts: 9] |1\n[left as it was left as it was]",
	} {
		r, err := roster.Parse("r.csv", []byte(in), roster.Options{Key: roster.DefaultKey, Column: "Lab 3"})
		if err != nil {
			t.Fatal(err)
		}
		r.Replaceable = map[string][]string{"a": {"9.5"}, "b": {"85"}}
		var statuses []roster.Status
		for _, m := range r.Fill([]roster.Submission{{Name: "a", Score: "7.5"}, {Name: "b", Score: "0"}, {Name: "c"}}, roster.Latest, nil) {
			if m.Line > 0 {
				statuses = append(statuses, m.Status)
			}
		}
		var out strings.Builder
		if err := r.WriteUpload(&out); err != nil || out.String()+fmt.Sprint(statuses) != want {
			t.Errorf("%q %v, %v\nwant %q", &out, statuses, err, want)
		}
	}
}

func TestBadRosters(t *testing.T) {
	for in, want := range map[string]string{
		"": "no column", "Wer,Was\n": `it has ["Wer" "Was"]`, "ID,id\n": "several", "ID,Lab 3 (1),Lab 3 (2)\n": "whole heading", "PK\x03\x04\x00": "not text",
	} {
		if _, err := roster.Parse("r.csv", []byte(in), roster.Options{Key: roster.DefaultKey, Column: "Lab 3"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", in, err, want)
		}
	}
	if _, err := roster.Parse("r.csv", []byte("ID,Email\na,a@example.edu\n"), roster.Options{Key: roster.DefaultKey, Column: "Email"}); err == nil {
		t.Error("scores may replace the addresses")
	}
}

func FuzzFill(f *testing.F) {
	f.Add("x,ID\n1,ann\n2\n", "ann")
	f.Add("Identifier,Full name,Group\nParticipant 1,A B,C\n", "C_1_assignsubmission_file")
	f.Add("a,b,c,d [Total Pts: 1] |1\n1,2,x_y,\n", "L_x_y_attempt_2026-03-01-10-00-00_a.zip")
	f.Add("a,b,c,d\n#1,x,y,#\n", "1-2 - y x - Mar 1, 2026 402 PM")
	f.Fuzz(func(t *testing.T, in, file string) {
		r, err := roster.Parse("r.csv", []byte(in), roster.Options{Key: roster.DefaultKey, Column: "Score"})
		if err != nil {
			return
		}
		all := rosterClass("", file)
		isListed := func(m roster.Match) bool { return m.Submission == all[0].Name }
		if !slices.ContainsFunc(r.Fill(all, roster.Latest, nil), isListed) || r.WriteUpload(io.Discard) != nil {
			t.Error("the submission is not listed, or the roster is not written")
		}
	})
}
