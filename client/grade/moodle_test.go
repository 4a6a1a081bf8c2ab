package grade

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/report"
	"paxbank/internal/testenv"
)

// moodleCourse is an assignment of testdata/moodle, with its class.
type moodleCourse struct {
	*moodle
	t       *testing.T
	files   string
	options Options
}

// newMoodleCourse has a suite of 100 points, with further fields.
func newMoodleCourse(t *testing.T, name, fields string) *moodleCourse {
	dir, files := t.TempDir(), filepath.Join("testdata", "moodle", name)
	gradetest.Write(t, dir, gradetest.Files{
		"suite.yaml": "sections: [{testset: t.csv, points: 100}]\n" + fields,
		"t.csv":      "Set Number,Transactions,Live Nodes\n1,\"(1, 2, 3)\",\"[n1, n2, n3]\"\n",
	})
	s, err := suite.Read(filepath.Join(dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	return &moodleCourse{newMoodle(t, testenv.ReadFile(t, files, "ws.csv")), t, files, Options{Suite: s, Dir: t.TempDir()}}
}

// moodleScore is different for every student or group. The default group has no number.
func moodleScore(number string, bonus float64) float64 {
	n, _ := strconv.ParseFloat(number, 64)
	return n + bonus
}

// gradeAndUpload gives each folder of a download its moodleScore, and does what the output says. It returns that.
func (k *moodleCourse) gradeAndUpload(download, worksheet string, bonus float64) string {
	t, dir, projects := k.t, k.t.TempDir(), gradetest.Files{}
	for name := range unzip(t, testenv.ReadFile(t, k.files, download)) {
		if folder := path.Dir(name); strings.HasSuffix(folder, "_file") {
			projects[folder+"/main.go"] = fmt.Sprint(moodleScore(strings.Split(folder, "_")[1], bonus))
		}
	}
	gradetest.Write(t, dir, gradetest.Files{download: testenv.Zip(t, projects)})
	o := k.options
	storeScores(t, o, filepath.Join(dir, download))
	gradetest.Write(t, dir, gradetest.Files{worksheet: k.export(worksheet)})
	if err := o.UseRoster(filepath.Join(dir, worksheet), "", ""); err != nil {
		t.Fatal(err)
	}
	c := &gradebook.Class{Suite: o.Suite, Dir: o.Dir, Others: store.All(o.Dir)}
	if err := c.OpenRoster(o.roster); err != nil {
		t.Fatal(err)
	}
	writeReports(t, c, gradetest.Files{report.HTMLFile: "SCORE"})
	var out strings.Builder
	if err := errors.Join(c.Write(), c.WriteReports(), c.PrintRoster(&out), c.PrintReports(&out)); err != nil {
		t.Fatal(err)
	}
	k.uploadFeedback(unzip(t, testenv.ReadFile(t, o.Dir, gradebook.ReportsFile))) // the harder order
	allowNewer := strings.Contains(out.String(), `Tick "Allow updating records`)
	if err := k.uploadWorksheet(testenv.ReadFile(t, o.Dir, gradebook.UploadFile), allowNewer); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// export returns a recorded worksheet. Where it has grades, they are those that the course has now.
func (k *moodleCourse) export(worksheet string) string {
	graded := regexp.MustCompile(`(?m)^"(Participant \d+)"(.*Graded[^"]*"),[\d.]+,`)
	return graded.ReplaceAllStringFunc(testenv.ReadFile(k.t, k.files, worksheet), func(row string) string {
		parts := graded.FindStringSubmatch(row)
		return fmt.Sprintf("%q%s,%.2f,", parts[1], parts[2], k.records[parts[1]].grade)
	})
}

// A term: an upload, a teacher's comments and grades, a regrade, and a second upload.
func TestMoodleTerm(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		graded        int
		fields, later string
		factor        float64
	}{
		"plain": {graded: 8}, "team": {graded: 9}, "deteam": {graded: 9}, "text": {graded: 3},
		"blind": {graded: 6, later: "2"},
		"max50": {graded: 6, fields: "scale_to: 50", factor: 0.5},
	} {
		t.Run(name, func(t *testing.T) {
			k := newMoodleCourse(t, name, c.fields)
			withScore := func(r moodleRecord, bonus float64) moodleRecord {
				points := moodleScore(r.number, bonus)
				r.grade = points * cmp.Or(c.factor, 1)
				if r.number != "" {
					r.report = fmt.Sprint(points)
				}
				return r
			}
			k.gradeAndUpload("download.zip", "ws.csv", 0.5)
			want, graded := map[string]moodleRecord{}, 0
			for id, r := range k.records {
				r.comment, r.modified = "<p>See my notes.</p>", k.now
				if r.grade < 0 {
					r.grade = 11
					want[id] = *r
					continue
				}
				if *r != withScore(*r, 0.5) {
					t.Errorf("first upload, %s: %+v", id, r)
				}
				want[id] = withScore(*r, 20.5)
				graded++
			}
			if graded != c.graded {
				t.Errorf("%d students got a grade, want %d", graded, c.graded)
			}
			k.gradeAndUpload("download"+c.later+".zip", "ws"+c.later+".csv", 20.5)
			for id, r := range k.records {
				if *r != want[id] {
					t.Errorf("second upload, %s: %+v, want %+v", id, r, want[id])
				}
			}
		})
	}
}

// The output names exactly the students who get a report but no grade.
func TestMoodleDropsNoScoreInSilence(t *testing.T) {
	t.Parallel()
	for name, fields := range map[string]string{"max50": "scale_to: 50", "plain": ""} {
		k := newMoodleCourse(t, name, fields)
		out := k.gradeAndUpload("download.zip", "ws.csv", 96)
		if !strings.Contains(out, "will drop") {
			t.Errorf("%s:%s", name, out)
		}
		rows, _ := moodleRows(testenv.ReadFile(t, k.files, "ws.csv"))
		for _, row := range rows {
			r := k.records[row[k.id]]
			dropped := r.report != "" && r.grade < 0
			if dropped != strings.Contains(out, "above the maximum: "+row["Email address"]) {
				t.Errorf("%s has %+v:%s", row["Email address"], r, out)
			}
		}
	}
}

func TestMoodleStatusIsPointedOut(t *testing.T) {
	t.Parallel()
	out := newMoodleCourse(t, "plain", "").gradeAndUpload("download.zip", "ws.csv", 0)
	for text, want := range map[string]int{
		`Dana Draft_7 counts, but is "Draft`: 1, "counts, but": 1, `rreopen@example.edu is "Reopened`: 1,
		"handed in late": 8, "no submission: dnosub@example.edu\n": 2, "no submission: rreopen": 0,
	} {
		if strings.Count(out, text) != want {
			t.Errorf("want %q %d times:%s", text, want, out)
		}
	}
}

// A number joins the folders of two downloads, but never two folders of one.
func TestMoodleNumberAcrossDownloads(t *testing.T) {
	t.Parallel()
	const code = "_assignsubmission_file/main.go"
	dir, o := t.TempDir(), Options{Suite: bareSuite(), Dir: t.TempDir()}
	gradetest.Write(t, dir, gradetest.Files{
		"1.zip": testenv.Zip(t, gradetest.Files{"Participant_4" + code: "1", "Red_6" + code: "2"}),
		"2.zip": testenv.Zip(t, gradetest.Files{"Ada_4" + code: "1", "Red_6" + code: "2"}),
		"3.zip": testenv.Zip(t, gradetest.Files{"Bo_6" + code: "3", "Red_6" + code: "4"}),
	})
	storeScores(t, o, filepath.Join(dir, "1.zip"), filepath.Join(dir, "2.zip"))
	storeScores(t, o, filepath.Join(dir, "3.zip"))
	if got := scoresOf(o.Dir); got != "Bo_6=3, Participant_4=1, Red_6=4" {
		t.Error(got)
	}
}
