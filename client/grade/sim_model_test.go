package grade

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/grade/gradetest"
)

// The model of a course: what staff and students have written, and the scores that follow from it. It shares no
// code with the grader.

// simFiles are the test sets, with the receivers of their two sets. These numbers give a set away.
var simFiles = map[string][2]int{"a": {7171, 7272}, "b": {8181, 8282}, "c": {9191, 9292}}

// timedFile has expected rows about speed.
const timedFile = "c"

var simStudents = []string{"annika", "bogdan", "cyprian"}

type simSection struct {
	name, file, passes        string
	points, repeats, deadline int
	invisible, commandsHidden bool
}

func (sec simSection) forgivesSecondRun() bool {
	return sec.repeats == 1 || sec.passes == "any" || sec.passes == "majority" && sec.repeats == 3
}

// description is what staff have written about a submission's console.
type description string

const (
	undescribed  description = ""
	described    description = "right"
	withoutRead  description = "right, but without the field for reads"
	withView     description = "right, for sets with LF"
	withoutView  description = "right, for sets with LF, but without the field for views"
	notYAML      description = "not YAML"
	openQuote    description = "an open quote in build"
	wrongServers description = "a wrong servers line"
)

// simSuite is all that staff write.
type simSuite struct {
	sections      []simSection
	env, build    int             // versions
	needsManifest bool            // which no submission has
	passesReads   bool            // that a description does not show
	passesStops   bool            // of leaders, that nothing shows
	zeroGroup     bool            // builds that lack their compiler get 0
	wrongExpected map[string]bool // for set 2, by file
	setScores     map[string]int
	added         map[string]int
	otherMaximum  bool   // on the course site
	byTeacher     string // the student whose grade a teacher has entered there
	descriptions  map[string]description
}

func (s simSuite) clone() simSuite {
	s.sections, s.wrongExpected = slices.Clone(s.sections), maps.Clone(s.wrongExpected)
	s.setScores, s.added, s.descriptions = maps.Clone(s.setScores), maps.Clone(s.added), maps.Clone(s.descriptions)
	return s
}

// files returns the suite as files. An empty text stands for a file that does not exist.
func (s simSuite) files(provide, group string) gradetest.Files {
	text := "name: Lab\ncourse: {bank: {clusters: 1, nodes_per_cluster: 1, items: 9999}}\noverrides: scores.yaml\nown_console: true\n" +
		"node: sh node.sh --id {id} --listen {listen} --data {data}\nlimits: {bytes: 1KiB, submission: 9h}\n" +
		fmt.Sprintf("build: sh build.sh %d\nenv: {ROUND: '%d'}\n", s.build, s.env) + provide
	if s.needsManifest {
		text += "manifest: required\n"
	}
	if s.passesReads {
		text += "unjudged_reads: pass\n"
	}
	if s.passesStops {
		text += "unjudged_leader_stops: pass\n"
	}
	text += "sections:\n"
	for _, sec := range s.sections {
		text += fmt.Sprintf("- {name: %s, testset: %s.csv, points: %d, repeats: %d, deadline: %ds",
			sec.name, sec.file, sec.points, sec.repeats, sec.deadline)
		if sec.passes != "" {
			text += ", passes: " + sec.passes
		}
		if sec.invisible {
			text += ", visibility: hidden"
		}
		if sec.commandsHidden {
			text += ", commands: hidden"
		}
		text += "}\n"
	}
	files := gradetest.Files{"suite.yaml": text, "scores.yaml": "# decisions\n", "export.csv": "Student,Login," + s.column() + "\n"}
	for file, to := range simFiles {
		second := map[bool]int{false: 13, true: 99}[s.wrongExpected[file]]
		files[file+".csv"] = fmt.Sprintf("1,\"(1, %d, 3)\",\n2,\"(1, %d, 3)\",\n", to[0], to[1])
		files[file+".expected.csv"] = "Set Number,Check,Target,Expected,Points\n" +
			fmt.Sprintf("1,balance,%d,13,1\n2,balance,%d,%d,1\n", to[0], to[1], second)
		if file == timedFile {
			files[file+".expected.csv"] += "*,max,,<=60s,1\n"
		}
	}
	for _, who := range simStudents {
		files["export.csv"] += fmt.Sprintf("%s,%s,%s\n", strings.ToUpper(who), who, map[string]string{s.byTeacher: "0.07"}[who])
		files["suite.consoles/"+who+".yaml"] = s.descriptions[who].text()
		if points, set := s.setScores[who]; set {
			files["scores.yaml"] += fmt.Sprintf("%s: {score: %d, reason: shown}\n", who, points)
		} else if s.added[who] != 0 {
			files["scores.yaml"] += fmt.Sprintf("%s: {add: %d, reason: extra}\n", who, s.added[who])
		}
	}
	if s.zeroGroup {
		files["scores.yaml"] += group + ": {score: 0, reason: not allowed}\n"
	}
	return files
}

// column returns the heading of the scores in the site's export.
func (s simSuite) column() string {
	return map[bool]string{false: "Lab", true: "Lab (999 pts)"}[s.otherMaximum]
}

func (d description) text() string {
	const right = "servers: ./server {number}\nstart: ./client {testset}\nprompt: '> '\nask: [db]\n"
	return map[description]string{
		described: right, withoutRead: right + "setup: echo " + string(withoutRead) + "\n", notYAML: right + "next: [\n", openQuote: right + "build: make 'all\n",
		withView: right + "view: 'NEW-VIEW .*'\n", withoutView: right + "setup: echo " + string(withoutView) + "\n",
		wrongServers: right + "setup: echo " + string(wrongServers) + "\n",
	}[d]
}

// flaw is what is wrong with a submission itself.
type flaw string

const (
	flawless     flaw = "is right"
	failsSet2    flaw = "fails set 2"
	flaky        flaw = "fails set 2 in the second run"
	hangsInSet2  flaw = "hangs in set 2"
	fillsDisk    flaw = "fills the disk in set 2"
	crashes      flaw = "crashes at its start"
	doesNotBuild flaw = "does not build"
	badSyntax    flaw = "has a syntax error"
	tooLarge     flaw = "is too large"
	deniedCall   flaw = "needs io_uring"
	noCompiler   flaw = "needs a compiler that is missing"
	overLimit    flaw = "exceeds a limit of the sandbox in set 2"
	// These four are right on nodes.
	needsNoMajority flaw = "commits without a majority"
	executesNothing flaw = "changes no balance"
	electsNobody    flaw = "ignores LF, and has no elections"
	hidesReads      flaw = "has its own description, without the field for reads"
)

func (f flaw) passesAllSets() bool {
	return slices.Contains([]flaw{flawless, needsNoMajority, executesNothing, electsNobody, hidesReads}, f)
}

// download is what the build of a submission asks a registry for.
type download string

const (
	noDownload    download = "nothing"
	unused        download = "a package that it does not use"
	forBuild      download = "a package for its build"
	forStart      download = "a package for its start"
	forSet2       download = "a package for set 2"
	refusedURL    download = "a URL that is refused"
	absentPackage download = "a file that does not exist"
)

func (d download) fromRegistry() bool { return strings.HasPrefix(string(d), "a package") }

// handIn is one version of a student's submission.
type handIn struct {
	who     string
	version int
	flaw
	download
}

// files returns the submission. Its scripts are for histories with real processes.
func (h handIn) files() gradetest.Files {
	files := gradetest.Files{"README": fmt.Sprintf("# %v\n", h), "build.sh": "true\n", "node.sh": "exec ./server \"$@\"\n"}
	files["paxbank.yaml"], files["own.yaml"] = "", ""
	switch h.flaw {
	case hidesReads:
		files["paxbank.yaml"], files["own.yaml"] = "console: own.yaml\n", described.text()
	case tooLarge:
		files["README"] += strings.Repeat("#", 2000)
	case doesNotBuild:
		files["build.sh"] = "false\n"
	case badSyntax:
		files["build.sh"] = "if then\n"
	case crashes:
		files["node.sh"] = "false\n"
	}
	return files
}

// noScore is the right score of a submission that needs a look.
const noScore = -1.0

// sectionScore returns the right score in a section, when nothing is disturbed.
func (s simSuite) sectionScore(h handIn, sec simSection) float64 {
	d := s.descriptions[h.who]
	console := d != undescribed || h.flaw == hidesReads
	switch {
	case h.flaw == tooLarge, s.needsManifest && !console:
		return 0
	case d == notYAML, d == openQuote, h.flaw == noCompiler:
		return noScore
	case h.flaw == badSyntax:
		return 0
	case h.flaw == doesNotBuild && (h.download == refusedURL || h.download == absentPackage):
		return noScore
	case h.flaw == doesNotBuild:
		return 0
	case d == wrongServers, console && (h.flaw == crashes || h.flaw == hangsInSet2):
		return noScore
	case h.flaw == crashes && h.download == refusedURL, h.flaw == deniedCall:
		return noScore
	case h.flaw == crashes:
		return 0
	case h.flaw == fillsDisk, h.flaw == overLimit:
		return noScore
	case console && (sec.file == timedFile || h.flaw == needsNoMajority || h.flaw == executesNothing):
		return noScore
	case !s.passesReads && (d == withoutRead || h.flaw == hidesReads && d == undescribed):
		return noScore
	case !s.passesStops && console && (d == withoutView || h.flaw == electsNobody):
		return noScore
	}

	runsSet2 := h.flaw.passesAllSets() || h.flaw == flaky && sec.forgivesSecondRun()
	switch {
	case runsSet2 && !s.wrongExpected[sec.file]:
		return float64(sec.points)
	case runsSet2 && sec.file == timedFile: // it still meets the row about speed
		return float64(sec.points) * 3 / 4
	}
	return float64(sec.points) / 2
}

// score returns the right total.
func (s simSuite) score(h handIn) float64 {
	if points, set := s.setScores[h.who]; set {
		return float64(points)
	}
	total := float64(s.added[h.who])
	d := s.descriptions[h.who]
	if s.zeroGroup && h.flaw == noCompiler && d != notYAML && d != openQuote {
		return total
	}
	for _, sec := range s.sections {
		points := s.sectionScore(h, sec)
		if points == noScore {
			return noScore
		}
		total += points
	}
	return total
}

// runKey names all that the runs of a section depend on.
func (s simSuite) runKey(h handIn, sec simSection) string {
	return fmt.Sprint(h, sec.file, sec.repeats, sec.deadline, s.env, s.build, s.descriptions[h.who])
}

// shows reports whether students may see the commands of a test set. Gradescope hides invisible sections itself.
func (s simSuite) shows(file string, gradescope bool) bool {
	return slices.ContainsFunc(s.sections, func(sec simSection) bool {
		return sec.file == file && !sec.commandsHidden && (gradescope || !sec.invisible)
	})
}
