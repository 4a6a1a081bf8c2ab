package grade

import (
	"archive/zip"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"paxbank/client/grade/feedback"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/report"
	"paxbank/client/support/textfmt"
	"paxbank/internal/testenv"
)

const hiddenCommand = "(71002, 71003, 4)"

// samplePages returns the pages of a submission, for a suite with hidden sections. They say "report of SCORE.".
func samplePages(t *testing.T) gradetest.Files {
	t.Helper()
	s, dir := secretSuite(t), t.TempDir()
	g := &score.Grade{Submission: "sample", Note: "report of SCORE."}
	for i := range s.Sections {
		r := score.SectionResult{Name: s.Sections[i].Name, Status: score.Graded, Runs: []score.SectionRun{{NodesFailed: true, Note: hiddenCommand}}}
		if r.Name == "Open" {
			r.Runs[0].Note = "visible"
		}
		s.Sections[i].Score(&r)
		g.Sections = append(g.Sections, r)
	}
	if _, err := feedback.Write(g, s, dir); err != nil {
		t.Fatal(err)
	}
	return gradetest.Files{report.HTMLFile: testenv.ReadFile(t, dir, report.HTMLFile), feedback.StaffFile: testenv.ReadFile(t, dir, feedback.StaffFile)}
}

// writeReports gives each stored grade the pages, with its score.
func writeReports(t *testing.T, c *gradebook.Class, pages gradetest.Files) {
	t.Helper()
	for _, g := range c.All() {
		for name, page := range pages {
			own := strings.ReplaceAll(page, "SCORE", score.Text(g.Score))
			gradetest.Write(t, filepath.Join(c.Dir, "submissions", g.Submission), gradetest.Files{name: own})
		}
	}
}

func unzip(t *testing.T, archive string) map[string]string {
	t.Helper()
	r, err := zip.NewReader(strings.NewReader(archive), int64(len(archive)))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, f := range r.File {
		data, err := fs.ReadFile(r, f.Name)
		if err != nil {
			t.Fatal(err)
		}
		files[f.Name] = string(data)
	}
	return files
}

// receives imitates how a site finds the students for a file of the archive. download is what it has handed out.
func (site site) receives(s *student, name string, download gradetest.Files) bool {
	fields := strings.Split(name, "_")
	switch strings.TrimSuffix(strings.Fields(site.name)[0], ",") {
	case "Canvas": // the first two numbers are those of the user and of a file of the submission
		numbers := slices.DeleteFunc(fields, func(f string) bool { _, err := strconv.Atoi(f); return err != nil })
		isOwn := func(file string) bool { return strings.Contains(file, fmt.Sprintf("_%d_%s_", s.id, numbers[1])) }
		return numbers[0] == strconv.Itoa(s.id) && slices.ContainsFunc(textfmt.SortedKeys(download), isOwn)
	case "Moodle":
		id := s.id
		if site.teams {
			id = s.team.id
		}
		return fields[1] == strconv.Itoa(id) && fields[2] == "assignsubmission" && fields[3] == "file"
	case "Brightspace":
		return strings.HasPrefix(name, fmt.Sprintf("%d-883 - ", s.id))
	}
	return name == s.account+".html" || name == s.address()+".html"
}

var reportOf = regexp.MustCompile(`report of (\d+)\.`)

// checkReports checks that every student with a score gets its report, that nobody gets another's, and that the
// output names the rest.
func (site site) checkReports(t *testing.T, c *gradebook.Class, download gradetest.Files, students []*student, scores map[*student]int) {
	var output strings.Builder
	if err := errors.Join(c.WriteReports(), c.PrintReports(&output)); err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	if archive, err := os.ReadFile(filepath.Join(c.Dir, gradebook.ReportsFile)); err == nil {
		files = unzip(t, string(archive))
	}
	received := map[*student]int{}
	for name, page := range files {
		if strings.HasSuffix(name, ".zip") {
			page = unzip(t, page)[report.HTMLFile]
		}
		if strings.Contains(page, hiddenCommand) || strings.Contains(page, "Hush") {
			t.Errorf("%s shows a hidden section", name)
		}
		for _, s := range students {
			if !site.receives(s, name, download) {
				continue
			}
			received[s], _ = strconv.Atoi(reportOf.FindStringSubmatch(page)[1])
			if !slices.Contains(s.team.attempts, received[s]) {
				t.Errorf("%s brings %s the report of another student", name, s.account)
			}
		}
	}
	for s, want := range scores {
		takenForNamesake := want != 0 && !slices.Contains(s.team.attempts, want)
		if received[s] != want && !takenForNamesake {
			t.Errorf("%s has the score %d, and the report of %d", s.account, want, received[s])
		}
		if want == 0 && !strings.Contains(output.String(), "no report") {
			t.Errorf("%s gets none, but the output is:\n%s", s.account, &output)
		}
	}
}

// The time for a student stays the same in a class of any size.
func BenchmarkReports(b *testing.B) {
	page := strings.Repeat("<tr><td>(1001, 3001, 4)</td><td>committed</td></tr>\n", 2000)
	for _, size := range testenv.Sizes(150, 600) {
		b.Run(strconv.Itoa(size), func(b *testing.B) {
			c := &gradebook.Class{Suite: bareSuite(), Dir: b.TempDir()}
			for i := range size {
				name := fmt.Sprint("student", i)
				c.Others = append(c.Others, &score.Grade{Submission: name, Score: score.Points(1)})
				testenv.WriteFiles(b, c.Dir, gradetest.Files{"submissions/" + name + "/" + report.HTMLFile: page})
			}
			for b.Loop() {
				if err := c.WriteReports(); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(b.Elapsed().Seconds()*1000/float64(b.N*size), "ms/student")
		})
	}
}
