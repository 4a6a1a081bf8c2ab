package grade

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/internal/testenv"
)

type student struct {
	first, last, account string
	id, sid              int
	dropped              bool
	team                 *team
}

func (s *student) name() string { return s.first + " " + s.last }

func (s *student) address() string { return s.account + "@example.edu" }

// team is one or more students who hand in together. Every attempt has a score that no other has.
type team struct {
	name     string
	id       int
	members  []*student
	attempts []int
}

// Names and accounts that are prefixes, fields or other spellings of each other.
var (
	firstNames = []string{"Ann", "Anna", "Kim", "Lee", "José", "Jose", "Sam", "Zoë Mae", "伟"}
	lastNames  = []string{"Lee", "Kim", "Le", "Ortiz", "O'Neil", "Müller", "Muller", "Lee-Wu", "van Dijk"}
	accounts   = []string{"okafor", "r_okafor", "okafor_r", "okafor2", "lee", "a_lee", "a_b_lee", "lee.a", "kim", "kim-lee", "s12", "s123", "late", "3_wu", "wu"}
	teamNames  = []string{"Team 1", "Team 11", "Team 1 B", "Quorum Crew", "Crew", "Équipe", "Split Brains", "7", "Two - Phase", "A", "B", "C", "D", "E", "F"}
)

func newCourse(r *rand.Rand, teams, resubmits bool) (students []*student, handedIn []*team) {
	ids, groups := r.Perm(len(accounts)), r.Perm(len(accounts))
	for _, i := range r.Perm(len(accounts))[:5+r.IntN(6)] {
		s := &student{
			first: firstNames[r.IntN(len(firstNames))], last: lastNames[r.IntN(len(lastNames))], account: accounts[i],
			// Ids of different kinds have the same numbers.
			id: 41 + ids[i], sid: 41 + groups[i], dropped: len(students) > 2 && r.IntN(5) == 0,
		}
		if len(students) > 2 && r.IntN(5) == 0 {
			s.first, s.last = students[2].first, students[2].last
		}
		if s.team = (&team{name: teamNames[i], id: s.sid}); teams && len(students) > 1 && r.IntN(2) == 0 {
			s.team = students[r.IntN(len(students))].team
		} else if len(students) < 2 || r.IntN(5) > 0 {
			handedIn = append(handedIn, s.team)
			for n := 0; n == 0 || resubmits && n < 3 && r.IntN(3) == 0; n++ {
				s.team.attempts = append(s.team.attempts, 10*len(handedIn)+n)
			}
		}
		s.team.members, students = append(s.team.members, s), append(students, s)
	}
	return students, handedIn
}

// site imitates a download and the export that belongs to it.
type site struct {
	name             string
	teams, resubmits bool
	// byName: they share no id, so a row is filled only if its name is unique in both.
	byName bool
	// files returns the files of the nth attempt. code is a zip with its project.
	files   func(t *team, n int, code string) gradetest.Files
	headers [][]string // in English and another language; the scores belong below the heading with *
	column  []string
	top     []string
	row     func(s *student, foreign bool) []string
}

func moodleFolder(name string, id int, code string) gradetest.Files {
	return gradetest.Files{fmt.Sprintf("%s_%d_assignsubmission_file/bank.zip", strings.ReplaceAll(name, "'", ""), id): code}
}

func participantOf(s *student, foreign bool) string {
	return map[bool]string{false: "Participant ", true: "Teilnehmer/in"}[foreign] + strconv.Itoa(s.id)
}

var sites = []site{
	{
		name: "Canvas", resubmits: true,
		files: func(t *team, n int, code string) gradetest.Files {
			s := t.members[0]
			prefix := strings.NewReplacer(" ", "", "'", "", "-", "").Replace(strings.ToLower(s.last+s.first)) + map[bool]string{true: "_LATE"}[s.id%4 == 0]
			if n < len(t.attempts)-1 { // the download has only the latest
				return nil
			}
			return gradetest.Files{fmt.Sprintf("%s_%d_%d_bank-%d.zip", prefix, s.id, 7000+t.attempts[n], n+1): code, fmt.Sprintf("%s_%d_%d_report.pdf", prefix, s.id, 8000+t.attempts[n]): ""}
		},
		headers: [][]string{{"Student", "ID", "SIS User ID", "SIS Login ID", "Lab 3 (design) (81)", "*Lab 3 (82)"}, {"Étudiant", "ID", "SIS User ID", "SIS Login ID", "Lab 30 (81)", "*Lab 3 (82)"}},
		top:     []string{"    Points Possible", "", "", "", "10.00", "200.00"},
		row: func(s *student, _ bool) []string {
			return []string{s.last + ", " + s.first, strconv.Itoa(s.id), strconv.Itoa(s.sid), s.account, "7.00", ""}
		},
	},
	{
		name: "Moodle",
		files: func(t *team, _ int, code string) gradetest.Files {
			return moodleFolder(t.members[0].name(), t.members[0].id, code)
		},
		headers: [][]string{{"Identifier", "Full name", "Email address", "*Grade", "Maximum Grade"}, {"ID", "Vollständiger Name", "E-Mail-Adresse", "*Bewertung", "Bestwertung"}},
		column:  []string{"Grade", "Bewertung"},
		row: func(s *student, foreign bool) []string {
			return []string{participantOf(s, foreign), s.name(), s.address(), "", "200.00"}
		},
	},
	{
		name: "Moodle, anonymous and without folders",
		files: func(t *team, _ int, code string) gradetest.Files {
			return gradetest.Files{fmt.Sprintf("Participant_%d_assignsubmission_file_bank.zip", t.members[0].id): code}
		},
		headers: [][]string{{"Identifier", "Status", "*Grade"}, {"ID", "Zustand", "*Bewertung"}},
		column:  []string{"Grade", "Bewertung"},
		row:     func(s *student, foreign bool) []string { return []string{participantOf(s, foreign), "Submitted", ""} },
	},
	{
		name: "Moodle, teams", teams: true,
		files:   func(t *team, _ int, code string) gradetest.Files { return moodleFolder(t.name, t.id, code) },
		headers: [][]string{{"Identifier", "Full name", "Status", "Group", "*Grade"}, {"ID", "Vollständiger Name", "Status", "Gruppe", "*Bewertung"}},
		column:  []string{"Grade", "Bewertung"},
		row: func(s *student, foreign bool) []string {
			return []string{participantOf(s, foreign), s.name(), "Submitted", s.team.name, ""}
		},
	},
	{
		name: "Moodle, gradebook", byName: true,
		files: func(t *team, _ int, code string) gradetest.Files {
			return moodleFolder(t.members[0].name(), t.members[0].id, code)
		},
		headers: [][]string{
			{"First name", "Last name", "ID number", "Email address", "*Assignment: Lab 3 (Real)", "Last downloaded from this course"},
			{"Vorname", "Nachname", "ID-Nummer", "E-Mail-Adresse", "*Aufgabe: Lab 3 (Punkte)", "Zuletzt aus diesem Kurs geladen"},
		},
		row: func(s *student, _ bool) []string {
			return []string{s.first, s.last, strconv.Itoa(s.sid), s.address(), "-", "1772485805"}
		},
	},
	{
		name: "Blackboard", resubmits: true,
		files: func(t *team, n int, code string) gradetest.Files {
			s := t.members[0]
			prefix := fmt.Sprintf("Lab_3_%s_attempt_2026-03-%02d-21-10-05", s.account, 9+n)
			return gradetest.Files{prefix + "_bank.zip": code, prefix + ".txt": fmt.Sprintf("Nom : %s (%s)\r\nExercice : Lab_3\r\n", s.name(), s.account)}
		},
		headers: [][]string{
			{"Last Name", "First Name", "Username", "Student ID", "*Lab 3 [Total Pts: 200 Score] |5501"},
			{"Apellidos", "Nombre", "Nombre de usuario", "ID de estudiante", "*Lab 3 [Puntos totales: 200 Puntuación] |5501"},
		},
		row: func(s *student, _ bool) []string {
			return []string{s.last, s.first, s.account, strconv.Itoa(s.sid), ""}
		},
	},
	{
		name: "Brightspace", resubmits: true, byName: true,
		files: func(t *team, n int, code string) gradetest.Files {
			s := t.members[0]
			return gradetest.Files{fmt.Sprintf("%d-883 - %s - %s/bank.zip", s.id, s.name(), []string{"Mar 31, 2026 910 PM", "Apr 1, 2026 1205 AM", "Apr 1, 2026 105 PM"}[n]): code, "index.html": ""}
		},
		headers: [][]string{
			{"OrgDefinedId", "Username", "Last Name", "First Name", "*Lab 3 Points Grade <Numeric MaxPoints:200>", "End-of-Line Indicator"},
			{"Code", "Identifiant", "Nom", "Prénom", "*Lab 3 Note en points <Numérique PointsMax:200>", "Indicateur de fin de ligne"},
		},
		row: func(s *student, _ bool) []string {
			return []string{fmt.Sprint("#00", s.sid), "#" + s.account, s.last, s.first, "", "#"}
		},
	},
	{
		name: "Gradescope", teams: true, resubmits: true,
		files: func(t *team, n int, code string) gradetest.Files {
			folder := fmt.Sprint("submission_", 9000+t.attempts[n])
			metadata := fmt.Sprintf("%s:\n  :created_at: 2026-03-0%d 21:10:05.120000000 Z\n  :submitters:\n", folder, n+1)
			for _, s := range t.members {
				metadata += fmt.Sprintf("  - :name: %s\n    :sid: '%d'\n    :email: %s\n", s.name(), s.sid, s.address())
			}
			return gradetest.Files{folder + "/bank.zip": code, "submission_metadata.yml": metadata}
		},
		headers: [][]string{{"First Name", "Last Name", "SID", "Email", "*Lab 3", "Lab 3 - Max Points"}, {"Prénom", "Nom", "Matricule", "Courriel", "*Lab 3", "Lab 3 - Max Points"}},
		row: func(s *student, _ bool) []string {
			return []string{s.first, s.last, strconv.Itoa(s.sid), s.address(), "", "200.0"}
		},
	},
	{
		name: "archives named after accounts",
		files: func(t *team, _ int, code string) gradetest.Files {
			return gradetest.Files{t.members[0].account + ".zip": code}
		},
		headers: [][]string{{"Name", "Login", "*Lab 3"}, {"Nom", "ID", "*Lab 3"}},
		row:     func(s *student, _ bool) []string { return []string{s.name(), s.account, ""} },
	},
}

// storeScores puts submissions into the class as grading does, but builds nothing: the score is the text of main.go.
func storeScores(t *testing.T, o Options, paths ...string) {
	t.Helper()
	if err := o.Collect(paths, "auto"); err != nil {
		t.Fatal(err)
	}
	defer o.release()
	g, scratch := newGrader(o), t.TempDir()
	g.rules, _ = fingerprint.Read(o.Suite) // it provides no files
	for _, name := range o.Submissions {
		dir, _, err := o.handedIn(name).Unpack(scratch, intake.Limits{Bytes: 1 << 20, Files: 99})
		old, _ := store.Read(filepath.Join(g.resultDir(name), store.GradeFile))
		if err = cmp.Or(err, os.MkdirAll(g.resultDir(name), 0o755)); err != nil {
			t.Fatal(err)
		}
		grade := g.newGrade(name, old)
		points, _ := strconv.ParseFloat(testenv.ReadFile(t, dir, "main.go"), 64)
		grade.Status, grade.Score, grade.Content = score.Graded, &points, o.contentOf(o.handedIn(name))
		if err := store.Write(grade, g.resultDir(name)); err != nil {
			t.Fatal(err)
		}
	}
}

// bareSuite is enough for storing grades and filling a roster.
func bareSuite() *suite.Suite {
	s := (&Options{}).suiteOrDefault()
	s.Name = "Lab 3"
	return s
}

// No score lands in the row of a student whom the files tell apart, and every row that shares an id with the
// download is filled, in whatever parts the class is graded. The reports go the same way.
func TestScoresReachTheirStudents(t *testing.T) {
	testenv.Long(t)
	seeds := uint64(8)
	if n, err := strconv.ParseUint(os.Getenv("SITE_SEEDS"), 10, 64); err == nil {
		seeds = n
	}
	pages := samplePages(t)
	for i, site := range sites {
		t.Run(site.name, func(t *testing.T) {
			t.Parallel()
			for seed := range seeds {
				t.Run(fmt.Sprint(seed), func(t *testing.T) { site.check(t, rand.New(rand.NewPCG(seed, uint64(i))), int(seed%2), pages) })
			}
		})
	}
}

func (site site) check(t *testing.T, r *rand.Rand, language int, pages gradetest.Files) {
	students, teams := newCourse(r, site.teams, site.resubmits)
	dir, files, submissions := t.TempDir(), gradetest.Files{}, 0
	for _, team := range teams {
		for n, score := range team.attempts {
			own := site.files(team, n, testenv.Zip(t, gradetest.Files{"main.go": strconv.Itoa(score)}))
			for name, text := range own {
				files[name] += text
			}
			submissions += min(len(own), 1)
		}
	}
	// With another maximum than the sites' there would be no upload.
	gradetest.Write(t, dir, gradetest.Files{"suite.yaml": "name: Lab 3\nsections: [{testset: a.csv, points: 200}]\n", "a.csv": "1,(1)\n"})
	tests, err := suite.Read(filepath.Join(dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	o := Options{Suite: tests, Dir: filepath.Join(dir, "class")}
	gradetest.Write(t, filepath.Join(dir, "unpacked"), files)
	gradetest.Write(t, dir, gradetest.Files{"download.zip": testenv.Zip(t, files), "again.tar.gz": testenv.TarGz(t, files)})
	parts, _ := filepath.Glob(filepath.Join(dir, "unpacked", "*"))
	parts = slices.DeleteFunc(parts, func(p string) bool { return strings.HasSuffix(p, ".html") || strings.HasSuffix(p, ".yml") })
	r.Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
	whole, alone := []string{filepath.Join(dir, "download.zip")}, parts[:1]
	for _, paths := range [][][]string{
		{whole, alone},
		{alone, parts[1 : 3%len(parts)+1], whole},
		{parts[len(parts)/2:], parts[:len(parts)/2]},
		{whole, {filepath.Join(dir, "again.tar.gz")}, parts},
	}[r.IntN(4)] {
		if len(paths) > 0 {
			storeScores(t, o, paths...)
		}
	}

	header := slices.Clone(site.headers[language])
	column := slices.IndexFunc(header, func(h string) bool { return h[0] == '*' })
	header[column] = header[column][1:]
	export := [][]string{header}
	if site.top != nil {
		export = append(export, site.top)
	}
	enrolled := slices.DeleteFunc(slices.Clone(students), func(s *student) bool { return s.dropped })
	for _, s := range enrolled {
		export = append(export, site.row(s, language == 1))
	}
	var text strings.Builder
	if err := csv.NewWriter(&text).WriteAll(export); err != nil {
		t.Fatal(err)
	}
	gradetest.Write(t, dir, gradetest.Files{"export.csv": text.String()})
	if err := o.UseRoster(filepath.Join(dir, "export.csv"), "", append(site.column, "", "")[language]); err != nil {
		t.Fatal(err)
	}
	c := &gradebook.Class{Suite: o.Suite, Dir: o.Dir, Others: store.All(o.Dir), Roster: o.roster}
	if err := c.Write(); err != nil {
		t.Fatal(err)
	}
	got, err := csv.NewReader(strings.NewReader(testenv.ReadFile(t, o.Dir, gradebook.UploadFile))).ReadAll()
	if err != nil || !slices.Contains(got[0], header[column]) || len(c.Others) != submissions {
		t.Fatalf("%d submissions, want %d; header %q; %v", len(c.Others), submissions, got[0], err)
	}
	uploaded := func(row []string) (cells []string) {
		for _, heading := range got[0] {
			cells = append(cells, strings.TrimSpace(row[slices.Index(header, heading)]))
		}
		return cells
	}
	var want [][]string
	for _, row := range export[:len(export)-len(enrolled)] {
		want = append(want, uploaded(row))
	}
	scores := map[*student]int{}
	for _, s := range enrolled {
		if scores[s] = site.scoreOf(s, enrolled, teams); scores[s] > 0 {
			row := site.row(s, language == 1)
			row[column] = strconv.Itoa(scores[s])
			want = append(want, uploaded(row))
		}
	}
	if !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("%q, want %q", got, want)
	}
	writeReports(t, c, pages)
	site.checkReports(t, c, files, students, scores)
	if t.Failed() {
		t.Logf("%q\n%s", slices.Sorted(maps.Keys(files)), testenv.ReadFile(t, o.Dir, gradebook.MatchesFile))
	}
}

// scoreOf returns the score that a student's row must get, or 0 if it must get none.
func (site site) scoreOf(s *student, enrolled []*student, teams []*team) int {
	own := s.team
	if site.byName { // the files do not tell a student from the only one of that name who has handed in
		namesakes := slices.DeleteFunc(slices.Clone(teams), func(t *team) bool { return t.members[0].name() != s.name() })
		if len(namesakes) != 1 || slices.ContainsFunc(enrolled, func(other *student) bool { return other != s && other.name() == s.name() }) {
			return 0
		}
		own = namesakes[0]
	}
	if len(own.attempts) == 0 {
		return 0
	}
	return own.attempts[len(own.attempts)-1]
}
