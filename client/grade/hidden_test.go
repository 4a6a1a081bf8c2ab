package grade

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/grade/feedback"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/fakebank"
	"paxbank/client/report"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// telltaleCommand makes the test binary a node that tells the file "told" at the stage that the file "stage" names.
const telltaleCommand = "__telltale"

var nodeStages = []string{"start", "crash", "hang", "leader", "Configure", "Reset", "SubmitStream", "Database"}

func telltaleNode(listen string) error {
	stageFile, _ := os.ReadFile("stage")
	toldFile, _ := os.ReadFile("told")
	stage, told := string(stageFile), string(toldFile)
	fmt.Println(told)
	if stage == "start" {
		return errors.New(told)
	}
	one, err := topology.ParseYAML("bank", []byte(hiddenBank))
	if err != nil {
		return err
	}
	bank, err := fakebank.Start(one)
	if err != nil {
		return err
	}
	bank.Reject = func(_, method string) error {
		if method == stage {
			return status.Error(codes.Internal, told)
		}
		return nil
	}
	bank.OnTransfer = func(*pb.TransactionRequest) func() {
		if stage == "crash" {
			panic(told)
		}
		return func() {}
	}
	switch stage {
	case "hang":
		bank.Decide = func(string, *pb.TransactionRequest) fakebank.Fate { return fakebank.Swallow }
	case "leader":
		bank.SetDeluded("n1", told)
	}
	return forward(listen, bank.Topology().Clusters[0].Nodes[0].Address)
}

func forward(listen, to string) error {
	listener, err := net.Listen("tcp", listen)
	for err == nil {
		var in, out net.Conn
		if in, err = listener.Accept(); err != nil {
			break
		}
		if out, err = net.Dial("tcp", to); err == nil {
			go io.Copy(in, out)
			go io.Copy(out, in)
		}
	}
	return err
}

const hiddenBank = "clusters: [{id: c1, nodes: [n1], first_item: 1, last_item: 900000}]\n"

// consoleStages are consoles, in which `tell` prints the test set.
var consoleStages = map[string]string{
	"exit 0":       "tell",
	"exit 1":       "tell; exit 1",
	"no prompt":    "tell; sleep 100",
	"missing tool": `echo "No module named '$(tell)'"; exit 1`,
	"crash in set": "printf 'bank> '; read line; tell; exit 3",
	"hang in set":  "printf 'bank> '; read line; tell; grep -q '^1,' \"$file\" && sleep 100",
	"no balance":   "while printf 'bank> ' && read line; do tell; done",
	"as a node":    `while printf 'bank> ' && read line; do echo "$(tell): 5"; done`,
	"with a wrong": `while printf 'bank> ' && read line; do echo "n1: 77 $(tell)"; done`,
}

// hiddenSet returns a test set, and the numbers that only it has. Its titles have some of them too.
func hiddenSet(r *rand.Rand) (text string, items []string) {
	text = "Set Number,Transactions,Live Nodes,Title\n"
	for set := 1; set <= 2; set++ {
		from, to := strconv.Itoa(700_000+r.IntN(99_999)), strconv.Itoa(800_000+r.IntN(99_999))
		text += fmt.Sprintf("%d,\"(%s, %s, %d)\",,from %[2]s\n", set, from, to, 1+r.IntN(5))
		items = append(items, from, to)
	}
	return text, items
}

func expectHidden(t *testing.T, dir string, secrets []string) {
	t.Helper()
	for _, name := range append(slices.Clip(studentFiles), report.GradescopeFile) {
		text := testenv.ReadFile(t, dir, name)
		for _, secret := range secrets {
			if regexp.MustCompile(`(^|[^\d.])` + secret + `\b`).MatchString(text) {
				t.Errorf("%s of %s shows %s", name, filepath.Base(dir), secret)
			}
		}
	}
}

// hiddenClass returns a class without submissions, its hidden test set, and the numbers that only that has.
func hiddenClass(t *testing.T) (k *class, set string, items []string) {
	t.Helper()
	set, items = hiddenSet(rand.New(rand.NewPCG(50, 1)))
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	k = &class{t: t, dir: t.TempDir()}
	gradetest.Write(t, k.dir, gradetest.Files{
		"t.csv": set, "t.yaml": hiddenBank,
		"suite.yaml": fmt.Sprintf("node: '%s %s {listen} {id} {data}'\n", self, telltaleCommand) +
			"sections: [{testset: t.csv, commands: hidden, deadline: 1s}]\n",
	})
	return k, set, items
}

// expectToldOnlyToStaff grades the class. No student may see the items, and staff must see them for the tellers.
// It starts eight workers, so its test must not run beside others.
func (k *class) expectToldOnlyToStaff(items []string, tellers ...string) {
	t := k.t
	t.Helper()
	o := k.options()
	o.Jobs = 8
	c := k.grade(t.Context(), o)
	for _, g := range c.Grades {
		expectHidden(t, filepath.Join(c.Dir, "submissions", g.Submission), items)
	}
	for _, stage := range tellers {
		if shows(t, filepath.Join(c.Dir, "submissions", stage, feedback.StaffFile), items) == nil {
			t.Errorf("%s has not told the commands even to staff: %s", stage, gradebook.Note(find(t, c, stage)))
		}
	}
}

func TestNodesCannotTellHiddenCommands(t *testing.T) {
	testenv.Long(t)
	k, set, items := hiddenClass(t)
	for _, stage := range nodeStages {
		k.add(stage, gradetest.Files{"stage": stage, "told": set})
	}
	k.expectToldOnlyToStaff(items, "start", "Configure", "SubmitStream", "leader")
}

func TestConsolesCannotTellHiddenCommands(t *testing.T) {
	testenv.Long(t)
	k, _, items := hiddenClass(t)
	for stage, script := range consoleStages {
		k.add(stage, gradetest.Files{"bank.sh": "file=$1; tell() { tr '\\n' ' ' <\"$file\"; echo; }; " + script})
		gradetest.Write(t, k.dir, gradetest.Files{
			"suite.consoles/" + stage + ".yaml": "start: sh bank.sh {testset}\nprompt: 'bank> '\nnext: go\nask: ['show {item}']\ndeadline: 1s\nsettle: 100ms\n",
		})
	}
	k.expectToldOnlyToStaff(items, "exit 1", "crash in set")
}

// fixedTexts are the texts of a run that paxbank takes from its own lists.
var fixedTexts = []string{
	"Finding.Name", "Found.Title", "Check.Check", "Attempt.Verdict", "SetRun.Verdict", "Gap.Kind", "Gap.What", "Gap.Remedy",
	"OtherAttempt.Name", "OtherAttempt.Why", "Attempt.Reason",
}

// tell fills a value at random, with the secret in every text that is not fixed. So it covers new fields too.
func tell(v reflect.Value, field, secret string, r *rand.Rand) {
	switch v.Kind() {
	case reflect.String:
		if !slices.Contains(fixedTexts, field) && r.IntN(4) > 0 {
			v.SetString("text with " + secret)
		}
	case reflect.Bool:
		v.SetBool(r.IntN(2) == 0)
	case reflect.Pointer:
		if field != "Attempt.Set" && r.IntN(2) == 0 {
			v.Set(reflect.New(v.Type().Elem()))
			tell(v.Elem(), field, secret, r)
		}
	case reflect.Slice:
		n := r.IntN(3)
		v.Set(reflect.MakeSlice(v.Type(), n, n))
		for i := range n {
			tell(v.Index(i), field, secret, r)
		}
	case reflect.Struct:
		for f, value := range v.Fields() {
			if f.IsExported() {
				tell(value, v.Type().Name()+"."+f.Name, secret, r)
			}
		}
	}
}

func TestNoTextOfARunReachesAHiddenSection(t *testing.T) {
	testenv.System(t)
	s, err := suiteFrom(t, "sections: [{testset: basics.csv, commands: hidden, performance: [{measure: throughput, want: '>=5'}]}]")
	if err != nil {
		t.Fatal(err)
	}
	const secret = "424242"
	verdicts, dir := []result.Verdict{result.Pass, result.Pass, result.Fail, result.Unknown}, t.TempDir()
	known := result.Finding{Name: "known", Title: "a known mistake", Command: secret, Evidence: secret}
	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 0))
		result := score.SectionResult{Name: "basics", Status: []score.Status{score.Graded, score.Graded, score.Open, score.Broken}[r.IntN(4)], Note: secret}
		result.Console, result.Runs = []string{"", "start: x"}[r.IntN(2)], make([]score.SectionRun, 1+r.IntN(2))
		for i := range result.Runs {
			run := &result.Runs[i]
			tell(reflect.ValueOf(run).Elem(), "", secret, r)
			for j := range run.Sets {
				set := &run.Sets[j]
				set.Set, set.Verdict = j+1, verdicts[r.IntN(len(verdicts))]
				set.Causes = append(set.Causes, known)
			}
		}
		s.Sections[0].Score(&result)
		g := &score.Grade{Submission: "ann", Sections: []score.SectionResult{result}}
		g.Total()
		if _, err := feedback.Write(g, s, dir); err != nil {
			t.Fatal(err)
		}
		expectHidden(t, dir, []string{secret})
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}
