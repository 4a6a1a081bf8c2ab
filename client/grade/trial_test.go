package grade

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

// tried returns what a trial grading says of a bank with a description. change may replace the worker.
func tried(t *testing.T, suiteText, description, bank string, change func(*Options)) (said string, fits bool) {
	t.Helper()
	dir := t.TempDir()
	gradetest.Write(t, dir, gradetest.Files{
		"suite.yaml": suiteText, "a.csv": threeSets + ",F(n3),\n", "suite.consoles/ann.yaml": description, "ann/bank.sh": bank,
	})
	o := Options{Dir: filepath.Join(dir, "class"), Sandbox: sandbox.None, Speed: machine.Reference, Worker: []string{os.Args[0], worker.Command}}
	var err error
	if o.Suite, err = suite.Read(filepath.Join(dir, "suite.yaml")); err != nil {
		t.Fatal(err)
	}
	change(&o)
	opened, err := OpenSubmission(o, filepath.Join(dir, "ann"))
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	lines, fits, err := opened.Try(t.Context())
	if _, absent := os.Stat(o.Dir); err != nil || absent == nil {
		t.Fatalf("it has failed, or has stored something: %v", err)
	}
	return strings.Join(lines, "\n"), fits
}

func labSuite(sets, fields string) string {
	return fmt.Sprintf("course: {bank: {clusters: 1, items: 9}, sets: %s}\nsections: [{name: Lab, testset: a.csv%s}]\n", sets, fields)
}

func TestWhatATrialSays(t *testing.T) {
	testenv.System(t)
	testenv.NeedLinux(t)
	const typed = "start: sh bank.sh\ntype: {transfer: '{from} {to} {amount}'}\nask: [db]\n"
	pass, fail := score.SetRun{Verdict: result.Pass}, score.SetRun{Verdict: result.Fail, Note: "money is lost"}
	unread, local := score.SetRun{Verdict: result.Unknown, Doubt: "unread"}, score.SetRun{Verdict: result.Unknown, Reason: "local-execution"}
	unshown := score.SetRun{Verdict: result.Pass, NotJudged: []gap.Gap{{Kind: string(gap.ReadPattern)}}}
	fresh, kept := labSuite("fresh", ""), labSuite("kept", ", repeats: 2")
	for name, c := range map[string]struct {
		suite, description string
		sets               []score.SetRun // nil: the first one does not end
		want               string
		fits               bool
	}{
		"every set has its start": {fresh, oddConsole, []score.SetRun{pass}, "set 1: pass\nAt this pace the whole suite takes about 21 s", true},
		"every run has its start": {kept, oddConsole, []score.SetRun{pass, pass}, "set 2: pass\nAt this pace the whole suite takes about 34 s", true},
		"a bug can be graded":     {kept, oddConsole, []score.SetRun{pass, fail}, "set 2: fail; money is lost", true},
		"it does not fit":         {fresh, oddConsole, []score.SetRun{unread}, "no score: it does not work with its description", false},
		"it lacks a field":        {fresh, oddConsole, []score.SetRun{unshown}, fieldNotLearned, false},
		"it needs a person":       {fresh, oddConsole, []score.SetRun{local}, "no score: paxbank cannot judge local execution", true},
		"it is slow":              {kept, oddConsole, nil, "set 1: no verdict within 50 s", true},
		"a later set needs more":  {fresh, typed, []score.SetRun{pass}, "add `fail`", false},
		"a hidden set needs more": {labSuite("fresh", ", commands: hidden"), typed, []score.SetRun{pass}, "Simple transfers, set 1: pass", true},
	} {
		play := func(ctx context.Context, _ []string, _ *worker.Job, _ time.Duration, send func(*worker.Event)) (*worker.End, error) {
			if c.sets == nil {
				<-ctx.Done()
			}
			for i, set := range c.sets {
				set.Set = i + 1
				send(&worker.Event{Set: &set})
			}
			inSets := time.Duration(len(c.sets)) * 5 * time.Second
			time.Sleep(2*time.Second + inSets)
			return &worker.End{InSets: inSets, Stopped: ctx.Err() != nil}, nil
		}
		synctest.Test(t, func(t *testing.T) {
			said, fits := tried(t, c.suite, c.description, "", func(o *Options) { o.runWorker = play })
			if !strings.Contains(said, c.want) || fits != c.fits {
				t.Errorf("%s: it fits: %t\n%s", name, fits, said)
			}
		})
	}
}

func TestTrialGivesNoHiddenSet(t *testing.T) {
	testenv.NeedLinux(t)
	testenv.Long(t)
	t.Parallel()
	for _, fields := range []string{", sets: 1", ", visibility: hidden"} {
		given := filepath.Join(t.TempDir(), "given")
		bank := fmt.Sprintf("cat \"$1\" >>%q\n", given) + fmt.Sprintf(savingBank, 0)
		said, fits := tried(t, labSuite("kept", fields), strings.Replace(oddConsole, "1s", "20s", 1), bank, func(*Options) {})
		if files := testenv.ReadFile(t, given); strings.Contains(files, "(7, 8, 3)") || !fits || !strings.Contains(said, "set 1: pass") {
			t.Errorf("%s: %s\nThe program got:\n%s", fields, said, files)
		}
	}
}
