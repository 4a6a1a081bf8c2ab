package grade

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/roster"
	"paxbank/client/grade/score"
	"paxbank/client/report"
)

// What must hold for the files that people get.

func (w *world) text(path ...string) string {
	data, err := os.ReadFile(filepath.Join(path...))
	w.must(err)
	return string(data)
}

// cell returns a student's cell in a table, or "".
func (w *world) cell(table, who, column string) string {
	rows, err := csv.NewReader(strings.NewReader(table)).ReadAll()
	w.must(err)
	for _, row := range rows {
		if slices.Contains(row, who) {
			return row[slices.Index(rows[0], column)]
		}
	}
	return ""
}

// checkFiles: report, gradebook and upload agree, and no student gets what is not theirs to see.
func (w *world) checkFiles(shard int) {
	dir := w.results(shard)
	book, sent := w.text(dir, gradebook.GradebookFile), w.sentReports(dir)
	namesNobody := slices.ContainsFunc(simStudents, func(who string) bool {
		_, set := w.suite.setScores[who]
		return (set || w.suite.added[who] != 0) && w.cell(book, who, "status") == ""
	})
	// A shard may lack a student whom another has.
	table, column, blocked := gradebook.UploadFile, w.suite.column(), w.suite.otherMaximum || namesNobody && shard == 0
	if _, err := os.Stat(filepath.Join(dir, table)); (err != nil) != blocked {
		w.fail("the file to upload exists: %t, although the site has another maximum or an override names nobody: %t", err == nil, blocked)
	} else if blocked {
		table, column = gradebook.MatchesFile, "score"
	}
	upload := w.text(dir, table)
	for _, g := range inOrder(w.stored[shard]) {
		who, points := g.Submission, score.Text(g.Score)
		isPresent := g.Stale() == "" && gradebook.Unreplaced(g) == nil
		uploaded := map[bool]string{true: points}[isPresent && who != w.suite.byTeacher]
		a, b := w.cell(book, who, "score"), w.cell(upload, who, column)
		if keepsTeachers := blocked && who == w.suite.byTeacher && w.cell(upload, who, "status") == string(roster.Marked); a != points || b != uploaded && !keepsTeachers {
			w.fail("%s has %q points, %q in the gradebook and %q in the upload", who, points, a, b)
		}
		if !strings.Contains(w.cell(book, who, "note"), g.Stale()) {
			w.fail("the gradebook does not say that the score of %s is outdated", who)
		}
		reports := map[string]string{}
		for _, name := range []string{report.HTMLFile, report.MarkdownFile, report.JUnitFile, report.GradescopeFile} {
			reports[name] = w.text(dir, "submissions", who, name)
			w.checkSecrets(who, name, reports[name])
		}
		w.checkReports(g, reports)
		checksum, gets := sent[who]
		if shard == 0 && (gets != (uploaded != "") || gets && checksum != crc32.ChecksumIEEE([]byte(reports[report.HTMLFile]))) {
			w.fail("the archive does not have the report of %s for %q points", who, points)
		}
	}
}

// checkFilesAfterKill: the files of the class have no other scores than the stored ones.
func (w *world) checkFilesAfterKill(shard int) {
	dir := w.results(shard)
	table := func(name string) [][]string {
		data, _ := os.ReadFile(filepath.Join(dir, name))
		rows, _ := csv.NewReader(bytes.NewReader(data)).ReadAll()
		return rows
	}
	rows, book, sent := table(gradebook.UploadFile), table(gradebook.GradebookFile), w.sentReports(dir)
	for _, g := range inOrder(w.stored[shard]) {
		who := g.Submission
		for _, row := range rows {
			if points := row[len(row)-1]; slices.Contains(row, who) && points != score.Text(g.Score) {
				w.fail("after a kill, %s has %q points, and %s in the upload", who, score.Text(g.Score), points)
			}
		}
		for _, row := range book {
			if slices.Contains(row, who) && !slices.Contains([]string{"", score.Text(g.Score)}, row[slices.Index(book[0], "score")]) {
				w.fail("after a kill, %s has %q points, and the gradebook has %q", who, score.Text(g.Score), row)
			}
		}
		if checksum, gets := sent[who]; gets && checksum != crc32.ChecksumIEEE([]byte(w.text(dir, "submissions", who, report.HTMLFile))) {
			w.fail("after a kill, the archive has an old report of %s", who)
		}
		if text, err := os.ReadFile(filepath.Join(dir, "submissions", who, report.GradescopeFile)); err == nil {
			w.checkScoreForGradescope(g, string(text))
		}
	}
}

// sentReports returns the checksums of the reports in the archive, by student.
func (w *world) sentReports(dir string) map[string]uint32 {
	archive, err := zip.OpenReader(filepath.Join(dir, gradebook.ReportsFile))
	if err != nil {
		return nil
	}
	defer archive.Close()
	sums := map[string]uint32{}
	for _, f := range archive.File {
		sums[strings.TrimSuffix(f.Name, ".html")] = f.CRC32
	}
	return sums
}

func (w *world) checkSecrets(who, name, text string) {
	for _, file := range []string{"a", "b", "c"} {
		for _, item := range simFiles[file] {
			if !w.suite.shows(file, name == report.GradescopeFile) && strings.Contains(text, fmt.Sprintf(" %d", item)) {
				w.fail("%s of %s shows item %d of %s.csv", name, who, item, file)
			}
		}
	}
	for _, other := range simStudents {
		if other != who && strings.Contains(text, other) {
			w.fail("%s of %s has something of %s", name, who, other)
		}
	}
}

func (w *world) checkScoreForGradescope(g *score.Grade, text string) {
	var results struct {
		Score *float64
		Tests []struct{ Score float64 }
	}
	w.must(json.Unmarshal([]byte(text), &results))
	if results.Score == nil {
		results.Score = new(0.0)
		for _, test := range results.Tests {
			*results.Score += test.Score
		}
	}
	if g.Score != nil && *results.Score != *g.Score {
		w.fail("%s has %v points, and %v in %s", g.Submission, *g.Score, *results.Score, report.GradescopeFile)
	}
}

func (w *world) checkReports(g *score.Grade, reports map[string]string) {
	w.checkScoreForGradescope(g, reports[report.GradescopeFile])
	for _, name := range []string{report.MarkdownFile, report.HTMLFile} {
		for i, r := range g.Sections {
			points := fmt.Sprintf("%s of %v", score.Text(r.Score), r.Max)
			has := strings.Contains(reports[name], r.Name) && strings.Contains(reports[name], points)
			if r.Score != nil && !w.suite.sections[i].invisible && !has {
				w.fail("%s of %s lacks %s points in %s", name, g.Submission, points, r.Name)
			}
		}
		const mark = "graded before a change"
		if strings.Contains(reports[name], mark) != strings.Contains(g.Stale(), mark) {
			w.fail("%s of %s does not agree with %q", name, g.Submission, g.Stale())
		}
	}
}

// isOfThePast reports whether a line of a report rightly depends on when the class was graded.
func isOfThePast(line string) bool {
	return strings.HasPrefix(line, "- Started:") || strings.HasPrefix(line, "- Took:") || strings.Contains(line, "since staff set")
}

// withoutOtherAttempts takes the further attempts of a grade out of its report, which must have each of them.
func (w *world) withoutOtherAttempts(g *score.Grade, text string) string {
	for i, r := range g.Sections {
		for _, run := range r.Runs {
			for _, other := range run.Others {
				before, after, found := strings.Cut(text, "\n"+other.String())
				if !found && w.read.Sections[i].Visible() {
					w.fail("the report of %s lacks %q", g.Submission, other)
				}
				text = before + after
			}
		}
	}
	return strings.ReplaceAll(text, "```text\n```\n\n", "")
}

// outcome returns what the class has come to.
func (w *world) outcome() (lines []string) {
	book := w.text(w.results(0), gradebook.GradebookFile)
	for _, g := range inOrder(w.stored[0]) {
		who := g.Submission
		dir := filepath.Join(w.results(0), "submissions", who)
		lines = append(lines, who, w.cell(book, who, "status"), w.cell(book, who, "score"))
		if g.Override == nil {
			lines = append(lines, w.cell(book, who, "note"))
		}
		for _, r := range g.Sections {
			for _, run := range r.Runs {
				lines = append(lines, run.Dir)
			}
		}
		if _, err := fs.Stat(os.DirFS(dir), "aside"); err == nil && g.Kept == nil {
			lines = append(lines, "files are left aside")
		}
		if w.provide == "" { // the tables of real runs have their times
			text := w.withoutOtherAttempts(g, w.text(dir, report.MarkdownFile))
			lines = append(lines, slices.DeleteFunc(strings.Split(text, "\n"), isOfThePast)...)
		}
	}
	return lines
}

// checkRecovery: when the faults stop, one more grading gives what one that was never disturbed gives.
func (w *world) checkRecovery() {
	all := command{Names: simStudents}
	if w.perform(all); w.violation != "" {
		return
	}
	fresh := w.newWorld(filepath.Join(w.dir, "undisturbed"))
	fresh.use(w.suite)
	for _, work := range w.handedIn {
		fresh.receive(work)
	}
	fresh.perform(all)
	w.violation = fresh.violation
	if want, got := fresh.outcome(), w.outcome(); !slices.Equal(want, got) {
		w.fail("the last grading differs from an undisturbed one (-undisturbed +this):\n%s", cmp.Diff(want, got))
	}
}
