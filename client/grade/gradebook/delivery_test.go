package gradebook

import (
	"cmp"
	"strings"
	"testing"

	"paxbank/client/grade/identity"
	"paxbank/client/grade/roster"
	"paxbank/client/grade/score"
	"paxbank/client/support/textfmt"
)

// planOf returns the plan for a download, as lines. An empty export means that the class has no roster.
func planOf(t *testing.T, export string, confirmed map[string][]string, download ...string) string {
	t.Helper()
	found, _ := identity.Recognise(identity.Place{Names: download})
	grades := map[string]*score.Grade{}
	var class []roster.Submission
	for _, file := range download {
		id := found[file].Identity
		name := cmp.Or(id.ShortName(), file)
		grades[name] = &score.Grade{Submission: name, Identity: &id, Sources: []score.Source{{Path: "/all.zip", Member: file}}}
		class = append(class, roster.Submission{Name: name, Identity: id, Score: "7"})
	}
	matches := roster.Unlisted(class, roster.Latest)
	if export != "" {
		table, err := roster.Parse("export.csv", []byte(export), roster.Options{Key: roster.DefaultKey, Column: "Lab 3", Default: true})
		if err != nil {
			t.Fatal(err)
		}
		matches = table.Fill(class, roster.Latest, confirmed)
	}
	p := newDelivery(grades, matches)
	var lines []string
	for _, f := range p.Files {
		lines = append(lines, f.Name+" <- "+f.Submission)
	}
	for _, why := range textfmt.SortedKeys(p.Without) {
		lines = append(lines, strings.Join(p.Without[why], ", ")+": "+why)
	}
	return strings.Join(lines, "\n")
}

func TestWhoGetsWhichReport(t *testing.T) {
	const (
		canvas    = "Student,ID,SIS Login ID,Section,Lab 3 (8)\n\"Lee, Ann\",41,alee,A,\n\"Wu, Bo\",42,bwu,A,\n\"Ng, Cy\",43,cng,A,EX\n"
		worksheet = "Identifier,Full name,Grade\nParticipant 41,Ann Lee,\nParticipant 42,Bo Wu,\n"
	)
	fromCanvas := []string{"leeann_41_7001_bank.zip", "ngcy_LATE_43_7003_bank.zip"}
	for name, c := range map[string]struct {
		export    string
		confirmed map[string][]string
		download  []string
		want      []string
	}{
		"Canvas": {canvas, nil, fromCanvas, []string{
			"leeann_41_7001_report.zip <- leeann_41", "cng: " + marked, "bwu: " + noSubmission,
		}},
		"a team at Canvas": {canvas, map[string][]string{"leeann_41": {"alee", "bwu"}}, fromCanvas, []string{
			"leeann_41_7001_report.zip <- leeann_41", "cng: " + marked, "bwu: " + onlyInGroup,
		}},
		"handed in for another student": {canvas, map[string][]string{"leeann_41": {"bwu"}}, fromCanvas, []string{
			"bwu: " + unreachable, "cng: " + marked, "alee: " + noSubmission,
		}},
		"a name that Canvas would take for an id": {"", nil, []string{"7_LATE_41_7001_main.go"}, []string{
			"student7_41_7001_report.html <- 7_41",
		}},
		"a team in Moodle's worksheet": {worksheet, map[string][]string{"Ann Lee_41": {"Ann Lee", "Bo Wu"}}, []string{"Ann Lee_41_assignsubmission_file"}, []string{
			"Ann Lee_41_assignsubmission_file_/report.html <- Ann Lee_41", "Bo Wu_42_assignsubmission_file_/report.html <- Ann Lee_41",
		}},
		"the latest attempt, without a roster": {"", nil, []string{"41-9 - Ann Lee - Mar 2, 2026 910 PM - a.zip", "41-9 - Ann Lee - Mar 3, 2026 910 PM - a.zip"}, []string{
			"41-9 - Ann Lee - Mar 3, 2026 910 PM - report.html <- 41-9 - Ann Lee - Mar 3, 2026 910 PM",
		}},
		"accounts that are no file names": {"Login,Lab 3\n../a,\n", map[string][]string{"x": {"../a"}}, []string{"x"}, []string{"-a.html <- x"}},
	} {
		if got := planOf(t, c.export, c.confirmed, c.download...); got != strings.Join(c.want, "\n") {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}
