package grade

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/judge/result"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

const threeSets = "1,\"(5, 6, 2)\",\"[n1, n2, n3]\"\n2,\"(7, 8, 3)\",\"[n1, n2, n3]\"\n3,\"(1, 2, 3)\",\"[n1, n2, n3]\"\n"

// played is a class whose workers are played. Their machine has the tools that it names.
type played struct {
	*class
	tools    string
	each     func(j *worker.Job)
	progress func(string)
}

func newPlayed(t *testing.T) *played {
	testenv.NeedLinux(t)
	k := &class{t: t, dir: t.TempDir()}
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": "course: {bank: {clusters: 1, items: 9}}\nnode: ./bank {id} {listen} {data}\nprovide: {settings: settings}\noverrides: scores.yaml\nsections: [{testset: a.csv, points: 3}]\n",
		"a.csv":      threeSets, "settings": "as hashed", "scores.yaml": "",
	})
	k.add("ann", gradetest.Files{"bank.py": "pass"})
	return &played{class: k, tools: "old", each: func(*worker.Job) {}}
}

// addToSuite puts a line at the top of the suite.
func (k *played) addToSuite(line string) {
	gradetest.Write(k.t, k.dir, gradetest.Files{"suite.yaml": line + "\n" + testenv.ReadFile(k.t, k.dir, "suite.yaml")})
}

// play grades the class with one attempt after the other. An attempt has a letter for each set: passed, failed, killed,
// ended by itself, or - for not run. An x ends the worker from outside, and an s finds saved state.
func (k *played) play(attempts string) *gradebook.Class {
	t, earlier := k.t, strings.Fields(attempts)
	t.Helper()
	suite, err := suite.Read(filepath.Join(k.dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	o := Options{Suite: suite, Submissions: k.submissions, Dir: filepath.Join(k.dir, "class"), Jobs: 1, Sandbox: sandbox.None, Speed: machine.Reference}
	o.findShell = noShell
	o.admit, o.admitLater, o.contention = context.Cause, context.Cause, func() float64 { return 1 }
	o.tools, o.Progress = func() string { return k.tools }, k.progress
	if _, err := os.Stat(filepath.Join(k.dir, "export.csv")); err == nil {
		if err := o.UseRoster(filepath.Join(k.dir, "export.csv"), "Email", "Lab"); err != nil {
			t.Fatal(err)
		}
	}
	o.runWorker = func(_ context.Context, _ []string, j *worker.Job, _ time.Duration, send func(*worker.Event)) (*worker.End, error) {
		if len(earlier) == 0 {
			return nil, fmt.Errorf("one try too many")
		}
		attempt, end := earlier[0], &worker.End{}
		earlier = earlier[1:]
		k.each(j)
		for i, letter := range attempt {
			set := score.SetRun{Set: i + 1, Verdict: result.Fail, Max: 1, Killed: letter == 'k'}
			switch letter {
			case 'x':
				return nil, worker.ErrCutShort
			case '-':
				continue
			case 'e':
				end.Ending = fmt.Sprintf("exit status 1\n  File \"bank.py\", line %d\nOSError: no ledgerfmt\nbye", len(earlier))
			case 's':
				end.Saved = []string{"bank.db"}
				continue
			case 'p':
				set.Verdict, set.Score = result.Pass, 1
			}
			send(&worker.Event{Set: &set})
		}
		return end, nil
	}
	c := k.grade(t.Context(), o)
	if len(earlier) > 0 {
		t.Errorf("the tries %q are left", earlier)
	}
	return c
}

func TestWhichAttemptCounts(t *testing.T) {
	testenv.System(t)
	for name, c := range map[string]struct {
		attempts string
		points   float64
		note     string
	}{
		"a mistake counts at once":     {"pfp", 2, ""},
		"killed from outside":          {"pkf ppp" + strings.Repeat(" -p", confirmations), 3, ""},
		"it kills itself now and then": {"pkp ppp -p -p -k", 2, "another attempt"},
		"it kills itself":              {"pkp pkp", 2, ""},
		"an earlier loss stays":        {"fkp ppp" + strings.Repeat(" -p", confirmations), 2, "another attempt"},
		"also if the worker is ended":  {"fx ppp", 2, "another attempt"},
		"a worker is ended twice":      {"px px", -1, "ended from outside"},
		"saved state":                  {"pffs ppp", 3, "saved state that was handed in: bank.db"},
		"state that comes back":        {"pffs pff", 1, "no better result"},
		"files that the program needs": {"ppfs fff ppfs", 2, ""},
	} {
		t.Run(name, func(t *testing.T) {
			class := newPlayed(t).play(c.attempts)
			expectGrade(t, class, "ann", c.points, c.note)
			report := testenv.ReadFile(t, class.Dir, "submissions", "ann", "report.md")
			if want := len(strings.Fields(c.attempts)) - 1; c.points >= 0 && strings.Count(report, "\nAnother attempt (") != want {
				t.Errorf("the report should have %d other attempts:\n%s", want, report)
			}
		})
	}
}

func TestClassPageNamesASecondFailure(t *testing.T) {
	testenv.System(t)
	for attempts, want := range map[string]bool{"pfps ppp": false, "fx fpp": false, "pfx pfps ppp": true} {
		page := testenv.ReadFile(t, newPlayed(t).play(attempts).Dir, gradebook.ClassPageFile)
		if strings.Contains(page, "a second failure of a set was set aside") != want {
			t.Errorf("%s: want %t", attempts, want)
		}
	}
}

func TestProvidedFilesAreReadOnce(t *testing.T) {
	k := newPlayed(t)
	k.progress = func(text string) {
		if strings.Contains(text, "reading") { // the grading has begun
			gradetest.Write(t, k.dir, gradetest.Files{"settings": "edited"})
		}
	}
	k.each = func(j *worker.Job) {
		if got, original := testenv.ReadFile(t, j.Work, "settings"), testenv.ReadFile(t, k.dir, "settings"); got != "as hashed" || original != "edited" {
			t.Errorf("the run has %q, and staff have %q", got, original)
		}
	}
	k.play("ppp")
}

func TestFilesBesideTheSourceFolder(t *testing.T) {
	needSandbox(t)
	t.Parallel()
	k := newClass(t, "")
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": oneNode + provideServer(t) + "build: test -f ../config/program\nnode: sh node.sh --id {id} --listen {listen} --data {data}\nsections: [{testset: a.csv}]\n",
		"a.csv":      "1,\"(1, 2, 3)\",\n",
	})
	k.add("ann", gradetest.Files{"app/node.sh": `touch ../config/log && exec "$(cat ../config/program)" "$@"`, "config/program": "false"})
	expectGrade(t, k.grade(t.Context(), k.options()), "ann", 0, "")
	gradetest.Write(t, k.submissions[0], gradetest.Files{"config/program": "./server"})
	expectGrade(t, k.grade(t.Context(), k.options()), "ann", 1, "")
}

func TestFilesBesideWithoutBubblewrap(t *testing.T) {
	for source, want := range map[string]float64{
		`open("../config/a.json")`:          -1,
		`HERE.parent / "config" / "a.json"`: -1,
		`open("../absent/a.json") # config`: 2,
	} {
		k := newPlayed(t)
		k.submissions = nil
		k.add("bob", gradetest.Files{"app/bank.py": source, "config/a.json": "{}"})
		c := k.play("pfp")
		if expectGrade(t, c, "bob", want, ""); want < 0 {
			expectGrade(t, c, "bob", want, score.FilesBeside.Cause()+": config")
		}
	}
}

func TestAnEndingIsTriedAgainWithOtherTools(t *testing.T) {
	testenv.System(t)
	k := newPlayed(t)
	k.add("bob", gradetest.Files{"bank.py": "other"})
	k.add("cy", gradetest.Files{"bank.py": "wrong"})
	c := k.play("pep epp pfp")
	if page := testenv.ReadFile(t, c.Dir, gradebook.ClassPageFile); !strings.Contains(page, "a program ended with: OSError: no ledgerfmt (2)") {
		t.Errorf("the page has no group of two:\n%s", page)
	}
	expectGrade(t, k.play(""), "ann", 2, "")
	k.tools = "new"
	expectGrade(t, k.play("ppp epp"), "ann", 3, "")
	expectGrade(t, k.play(""), "bob", 2, "")
}

func TestAnEndingWithoutPointsIsListedOnce(t *testing.T) {
	page := testenv.ReadFile(t, newPlayed(t).play("eee").Dir, gradebook.ClassPageFile)
	looks, _, _ := strings.Cut(page, `<section id="sets">`)
	if strings.Count(looks, ">ann</a>") != 1 || !strings.Contains(looks, "ended with: OSError: no ledgerfmt (1)") || !strings.Contains(looks, "(score 0)") {
		t.Errorf("want ann once, with her ending and her score:\n%s", looks)
	}
}

func TestCertainPoints(t *testing.T) {
	testenv.System(t)
	k := newPlayed(t)
	k.add("wrong", gradetest.Files{"bank.rb": "wrong"}) // of which the suite names no version
	k.add("not started", gradetest.Files{"bank.py": "", intake.ManifestFile: "node: [\n"})
	k.addToSuite("versions: {python: 2.1}")
	decide := func(line string, ann, notStarted float64) {
		t.Helper()
		gradetest.Write(t, k.dir, gradetest.Files{"scores.yaml": line})
		c := k.play("")
		expectGrade(t, c, "ann", ann, "")
		expectGrade(t, c, "not started", notStarted, "")
		expectGrade(t, c, "wrong", c.Suite.Max()/3, "")
	}
	c := k.play("pep pff")
	expectGrade(t, c, "ann", -1, "2 of 3 points so far; "+score.OtherVersion.Cause())
	if page := testenv.ReadFile(t, c.Dir, gradebook.ClassPageFile); !strings.Contains(page, "&#34;ann&#34;: {score: certain, reason: WHY}") {
		t.Errorf("the page has no line to paste:\n%s", page)
	}
	decide("ann: {score: certain, reason: read}", 2, -1)
	decide("all-waiting: {score: certain, reason: read}", 2, -1)
	gradetest.Write(t, k.dir, gradetest.Files{"suite.yaml": strings.Replace(testenv.ReadFile(t, k.dir, "suite.yaml"), "points: 3", "points: 30", 1)})
	decide("all-waiting: {score: certain, reason: read}\nnot started: {score: certain, reason: read}", 20, 0)
	decide("all-waiting: {score: certain, reason: read}\nann: {score: 5, reason: shown}", 5, -1)
	decide("", -1, -1)
}

func TestOverridesThatNameAStudent(t *testing.T) {
	k := newPlayed(t)
	gradetest.Write(t, k.dir, gradetest.Files{
		"export.csv":  "Name,Email,Lab\nAnn Lee,ann@example.edu,\nBo Wu,bo@example.edu,\n",
		"scores.yaml": "ann@example.edu: {add: -1, reason: late}\nAnn Lee: {add: -0.5, reason: style}\n",
	})
	c := k.play("ppp")
	if expectGrade(t, c, "ann", 1.5, "late"); !strings.Contains(testenv.ReadFile(t, c.Dir, gradebook.UploadFile), "1.5") || len(c.UnknownNames()) > 0 {
		t.Errorf("the upload lacks the score, or %q are unknown", c.UnknownNames())
	}
	gradetest.Write(t, k.dir, gradetest.Files{"scores.yaml": "bo@example.edu: {add: -1, reason: late}\n"})
	c = k.play("")
	if _, err := os.Stat(filepath.Join(c.Dir, gradebook.UploadFile)); err == nil || len(c.UnknownNames()) != 1 {
		t.Errorf("there is a file to upload, or %q are unknown", c.UnknownNames())
	}
}

func TestOverridesThatNameNobody(t *testing.T) {
	c := gradebook.Class{Grades: []*score.Grade{{Submission: "ann"}}, Suite: &suite.Suite{
		Overrides:   map[string]score.Override{"ann": {}, "bob": {}, "build-0a1b2c3d": {}},
		Adjustments: map[string][]score.Adjustment{"ann@example.edu": nil, "bob": nil},
	}}
	if got := c.UnknownNames(); !slices.Equal(got, []string{"ann@example.edu", "bob"}) {
		t.Errorf("got %q", got)
	}
}

// savingBank is right if it moves each amount once. It keeps the balance of each item in a file.
const savingBank = `balance() { cat "db/$1" 2>/dev/null || echo 10; }
mkdir -p db
echo started >>db/log
sed -n 's/.*(\([0-9]*\), \([0-9]*\), \([0-9]*\)).*/\1 \2 \3/p' "$1" >transfers
exec 3<transfers
while printf 'bank> ' && read -r word item; do
	if [ "$word" = go ]; then
		read -r from to amount <&3
		left=$(($(balance "$from") - amount)) got=$(($(balance "$to") + amount + (to == 8) * %d))
		echo $left >"db/$from"; echo $got >"db/$to"
	else
		b=$(balance "$item"); echo "n1: $b, n2: $b, n3: $b"
	fi
done
`

func TestSavedStateIsLeftOut(t *testing.T) {
	k := votingClass(t, ", execution: local", nil)
	gradetest.Write(t, k.dir, gradetest.Files{
		"a.csv":  threeSets,
		"c.yaml": "restart: each_set\nstart: sh bank.sh {testset}\nprompt: 'bank> '\nnext: go\nask: ['show {item}']\nsettle: 100ms\ndeadline: 5s\n",
	})
	k.add("saved", gradetest.Files{"bank.sh": fmt.Sprintf(savingBank, 0), "db/log": "old", "db/7": "7", "db/8": "13"})
	k.add("wrong", gradetest.Files{"bank.sh": fmt.Sprintf(savingBank, 1), "db/log": "old"})
	c := k.grade(t.Context(), k.options())
	expectGrade(t, c, "saved", 1, "without the saved state")
	if g := find(t, c, "wrong"); g.Correct() || g.Repairs != nil && strings.Contains(fmt.Sprint(g.Repairs), "saved state") {
		t.Errorf("a wrong bank has %v points, and the repairs %q", gradetest.Points(g.Score), g.Repairs)
	}
	if _, err := os.Stat(filepath.Join(k.submissions[0], "db", "7")); err != nil {
		t.Errorf("what was handed in has changed: %v", err)
	}
}

func TestSavedStateBesideTheProjectIsLeftOut(t *testing.T) {
	needSandbox(t)
	k := votingClass(t, ", execution: local", nil)
	const description = "restart: each_set\nstart: sh bank.sh {testset}\nprompt: 'bank> '\nnext: go\nask: ['show {item}']\nsettle: 100ms\ndeadline: 5s\n"
	gradetest.Write(t, k.dir, gradetest.Files{"a.csv": strings.SplitAfter(threeSets, "\n")[0], "c.yaml": description})
	bank := strings.ReplaceAll(fmt.Sprintf(savingBank, 0), "db", "../db")
	k.add("ann", gradetest.Files{"app/bank.sh": bank, "db/log": "old", "db/5": "7", "db/6": "13"})
	expectGrade(t, k.grade(t.Context(), k.options()), "ann", 1, "without the saved state that was handed in: ../db")
}

// oddBank is right, but runs a command when it is given the transfer from 7, and another when it is asked for 7.
const oddBank = `read -r from to amount <<END
$(sed -n 's/.*(\([0-9]*\), \([0-9]*\), \([0-9]*\)).*/\1 \2 \3/p' "$1")
END
moved=0
while printf 'bank> ' && read -r word item; do
	if [ "$word" = go ]; then
		moved=$amount
		if [ "$from" = 7 ]; then %s; fi
		continue
	fi
	if [ "$item" = 7 ]; then %s; fi
	b=$((10 - (item == from) * moved + (item == to) * moved))
	echo "n1: $b, n2: $b, n3: $b"
done
`

const oddConsole = "restart: each_set\nstart: sh bank.sh {testset}\nprompt: 'bank> '\nnext: go\nask: ['show {item}']\nsettle: 100ms\ndeadline: 1s\n"

func TestConsolesThatDoNotAnswer(t *testing.T) {
	needSandbox(t)
	k := votingClass(t, ", execution: local", nil)
	gradetest.Write(t, k.dir, gradetest.Files{"a.csv": strings.Join(strings.SplitAfter(threeSets, "\n")[:2], ""), "c.yaml": oddConsole})
	banks := map[string]struct {
		inSet, asked string
		points       float64
		note         string
	}{
		"hangs in a set":     {"sleep 600", ":", 0.5, "did not answer: waited 10s"},
		"hangs when asked":   {":", "sleep 600", 0.5, "did not answer: waited 10s"},
		"quits":              {"exit 0", ":", 0.5, "did not answer: it ended"},
		"is slow":            {"sleep 2", ":", 1, ""},
		"asks an unforeseen": {"printf 'Sure? '; read -r answer", ":", -1, "0.5 of 1 points are certain"},
	}
	for name, bank := range banks {
		k.add(name, gradetest.Files{"bank.sh": fmt.Sprintf(oddBank, bank.inSet, bank.asked)})
	}
	o := k.options()
	o.Jobs = len(banks)
	c := k.grade(t.Context(), o)
	for name, bank := range banks {
		expectGrade(t, c, name, bank.points, bank.note)
	}
}
