package gradebook

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/internal/testenv"
)

// upload writes the files of a class in which ann has some of 100 points, and returns her cell in the upload.
func upload(t *testing.T, dir, export string, points float64) string {
	t.Helper()
	testenv.WriteFiles(t, dir, map[string]string{
		"export.csv": export, "t.csv": "1,(1)\n", "suite.yaml": "name: Lab\nsections: [{testset: t.csv, points: 100}]\n",
		"submissions/ann/report.html": "",
	})
	s, err := suite.Read(filepath.Join(dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	section := score.SectionResult{Status: score.Graded, Score: &points}
	c := &Class{Suite: s, Dir: dir, Grades: []*score.Grade{{Submission: "ann", Status: score.Graded, Score: &points, Sections: []score.SectionResult{section}}}}
	r, err := ReadRoster(s, filepath.Join(dir, "export.csv"), "", "")
	if err == nil {
		err = c.OpenRoster(r)
	}
	if err == nil {
		err = c.Finish()
	}
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(dir, UploadFile))
	if err != nil {
		return "no file"
	}
	_, cell, _ := strings.Cut(strings.TrimSpace(string(text)), "\nann,")
	return cell
}

func TestUploadReplacesOnlyNumbersOfPaxbank(t *testing.T) {
	dir := t.TempDir()
	for i, step := range []struct {
		onSite string
		points float64
		want   string
	}{
		{"", 0, "0"},
		{"0.00", 100, "100"}, // a regrading
		{"0", 100, "100"},    // that upload has not been made
		{"100", 100, "100"},
		{"0", 100, ""}, // now a teacher has entered it
		{"40", 100, ""},
		{"40", 40, "40"},
	} {
		if got := upload(t, dir, "ID,Lab\nann,"+step.onSite+"\n", step.points); got != step.want {
			t.Fatalf("step %d, %+v: the upload has %q", i+1, step, got)
		}
	}

	proposals := testenv.ReadFile(t, dir, ConfirmedFile)
	testenv.WriteFiles(t, dir, map[string]string{ConfirmedFile: strings.Replace(proposals, `# "replace ann": "0"`, `"replace ann": "0"`, 1)})
	for _, step := range [][2]string{{"55", ""}, {"0", "90"}, {"90", "90"}, {"0", ""}} {
		onSite, want := step[0], step[1]
		if got := upload(t, dir, "ID,Lab\nann,"+onSite+"\n", 90); got != want {
			t.Errorf("after 0 was confirmed, %s on the site: the upload has %q", onSite, got)
		}
	}
}

func TestScoresOfAnEarlierReleaseCountAsGiven(t *testing.T) {
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{MatchesFile: "line,id,submission,status,score\n2,ann,ann,filled,70\n"})
	if got := upload(t, dir, "ID,Lab\nann,70\n", 80); got != "80" {
		t.Errorf("the upload has %q", got)
	}
}

func TestNoUploadForAnotherMaximum(t *testing.T) {
	dir := t.TempDir()
	for _, step := range [][2]string{{"100", "80"}, {"50", "no file"}, {"100", "80"}} {
		if got := upload(t, dir, "ID,Lab ("+step[0]+" pts)\nann,\n", 80); got != step[1] {
			t.Errorf("out of %s: %q", step[0], got)
		}
	}
}

func TestOnlyTheUploadHasScores(t *testing.T) {
	const export = "ID,Lab 2,Lab\nann,80,\n"
	for _, byPaxbank := range []bool{true, false} {
		dir := t.TempDir()
		if byPaxbank {
			if _, err := disk.Publish(dir, disk.Output{Name: formerRosterFile, Write: disk.Writing([]byte(export))}); err != nil {
				t.Fatal(err)
			}
		}
		testenv.WriteFiles(t, dir, map[string]string{formerRosterFile: export})
		if err := (&Class{Dir: dir}).Withdraw(); err != nil {
			t.Fatal(err)
		}

		upload(t, dir, export, 90)
		text, err := os.ReadFile(filepath.Join(dir, formerRosterFile))
		if byPaxbank && err == nil || !byPaxbank && string(text) != export {
			t.Errorf("written by paxbank: %t; %s has %q", byPaxbank, formerRosterFile, text)
		}
	}
}
