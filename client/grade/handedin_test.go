package grade

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/grade/feedback"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

const oneNode = "course: {bank: {clusters: 1, nodes_per_cluster: 1, items: 9}}\n"

// collect grades what is in the directory "handed in".
func (k *class) collect() *gradebook.Class {
	k.t.Helper()
	o := k.options()
	paths, _ := filepath.Glob(filepath.Join(k.dir, "handed in", "*"))
	if err := o.Collect(paths, "auto"); err != nil {
		k.t.Fatal(err)
	}
	return k.grade(k.t.Context(), o)
}

// expectGrade checks a score, -1 for none, and a part of the notes.
func expectGrade(t *testing.T, c *gradebook.Class, name string, score float64, note string) {
	t.Helper()
	for _, g := range c.All() {
		if g.Submission != name {
			continue
		}
		if notes := fmt.Sprint(gradebook.Note(g), g.Notices, g.Repairs); gradetest.Points(g.Score) != score || !strings.Contains(notes, note) {
			t.Errorf("%s: %v, %s; want %v, %s", name, gradetest.Points(g.Score), notes, score, note)
		}
		return
	}
	t.Errorf("%s has no grade", name)
}

func TestClassAsHandedIn(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	k := newClass(t, "")
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": oneNode + provideServer(t) + "limits: {bytes: 1MiB}\noverrides: scores.yaml\nsections: [{testset: a.csv, points: 10}]\n",
		"a.csv":      "1,\"(1, 2, 3)\",\n", "scores.yaml": "# none so far\n",
		"handed in/download.zip": testenv.Zip(t, gradetest.Files{
			"windows.zip": testenv.Zip(t, gradetest.Files{
				`lab\paxbank.yml`: "build: true && X=1 true\r\n" + strings.Replace(good, "server", "start", 1), `lab\start`: "#!/bin/sh\r\nexec ./server \"$@\"\r\n",
			}),
			"damaged.zip":              "PK",
			"large.tar.gz":             testenv.TarGz(t, gradetest.Files{"zeros": strings.Repeat("0", 2<<20)}),
			"no compiler/paxbank.yaml": "build: no-such-compiler\n" + good,
			"no runtime/paxbank.yaml":  "node: no-such-runtime {id} {listen} {data}\n",
			"no module/paxbank.yaml":   "build: echo \"No module named 'grpc'\" && false\n" + good,
			"no commands/main.go":      "",
			"typo/paxbank.yaml":        "build: sh build.sh\n" + good, "typo/build.sh": "if then\n",
			"__MACOSX/._windows.zip": "",
		}),
	})
	c := k.collect()
	expectGrade(t, c, "windows", 10, "converted from Windows line endings: start")
	expectGrade(t, c, "damaged", -1, "cannot be unpacked")
	expectGrade(t, c, "large", 0, "larger than 1 MiB")
	expectGrade(t, c, "no compiler", -1, score.MissingTool.Cause())
	expectGrade(t, c, "no runtime", -1, score.MissingTool.Cause())
	expectGrade(t, c, "no module", -1, score.AbsentModule.Cause())
	expectGrade(t, c, "no commands", -1, score.NoCommands.Cause())
	expectGrade(t, c, "typo", 0, "yntax error")
	page := testenv.ReadFile(t, c.Dir, gradebook.ClassPageFile)
	if len(c.Grades) != 8 || c.ExitCode() != result.ExitUnknown || !strings.Contains(page, "Ask the student for the file") || !strings.Contains(page, "submissions/no%20module/"+feedback.StaffFile) {
		t.Errorf("%d grades, exit code %d, page:\n%s", len(c.Grades), c.ExitCode(), page)
	}

	gradetest.Write(t, k.dir, gradetest.Files{"scores.yaml": "windows: {score: 9, reason: late}\nno module: {score: 7.5, reason: shown in person}\n"})
	again := k.options()
	again.Again = true
	for _, c := range []*gradebook.Class{k.grade(t.Context(), again), k.collect()} {
		expectGrade(t, c, "windows", 9, "by staff: late")
		expectGrade(t, c, "no module", 7.5, "shown in person")
	}
	if results := testenv.ReadFile(t, c.Dir, "submissions/no module/results.json"); !strings.Contains(results, `"score": 7.5`) {
		t.Errorf("the score is not in %s", results)
	}
	gradetest.Write(t, k.dir, gradetest.Files{"scores.yaml": ""})
	c = k.grade(t.Context(), k.options())
	expectGrade(t, c, "windows", 10, "made executable")
	expectGrade(t, c, "no module", -1, score.AbsentModule.Cause())
}

// None of these ran, but all may work on their students' machines.
func TestNoZeroForAnotherMachine(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	t.Parallel()
	k := newClass(t, "")
	const arguments = " --id {id} --listen {listen} --data {data}\n"
	project := testenv.Zip(t, gradetest.Files{"go.mod": "", "built": ""})
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": oneNode + "build: test -f built\nnode: ./server" + arguments + provideServer(t) + "sections: [{testset: a.csv}]\n",
		"a.csv":      "1,\"(1, 2, 3)\",\n",
		"handed in/download.zip": testenv.Zip(t, gradetest.Files{
			"loose_11_101_paxbank-1.yaml": "node: ./run.sh" + arguments, "loose_11_102_built": "",
			"loose_11_103_run.sh":  "\xff\xfe" + strings.Join(strings.Split("#!/bin/sh\r\nexec ./server \"$@\"\r\n", ""), "\x00") + "\x00",
			"bare_12_104_lab":      project,
			"twice_13_105_lab.zip": project, "twice_13_106_lab-1.zip": project,
			"link_14_link.html": "",
			"mac_15_107_a.zip":  testenv.Zip(t, gradetest.Files{"built": "", "bank": "\xcf\xfa\xed\xfe", intake.ManifestFile: "node: ./bank" + arguments}),
			"case_16_108_a.zip": testenv.Zip(t, gradetest.Files{"Main.c": "", intake.ManifestFile: "build: cat main.c\n"}),
			"typo_17_109_a.zip": testenv.Zip(t, gradetest.Files{"main.c": "", intake.ManifestFile: "name: Ann\n"}),
			"ends_19_111_a.zip": testenv.Zip(t, gradetest.Files{"built": "", intake.ManifestFile: "node: false" + arguments}),
			"both_20_112_a.zip": testenv.Zip(t, gradetest.Files{"paxbank.yml": good, "paxbank (1).yaml": good}),
			"lost_18_110_a.zip": testenv.Zip(t, gradetest.Files{"other.c": "", intake.ManifestFile: "build: cat main.c\n"}),
		}),
	})
	c := k.collect()
	expectGrade(t, c, "loose_11", 1, "paxbank-1.yaml is read as paxbank.yaml")
	expectGrade(t, c, "bare_12", 1, "unpacked: lab")
	expectGrade(t, c, "twice_13", -1, "beside lab, lab-1")
	expectGrade(t, c, "link_14", -1, score.OnlyALink.Cause())
	expectGrade(t, c, "mac_15", -1, score.OtherSystem.Cause())
	expectGrade(t, c, "case_16", -1, "differ in case")
	expectGrade(t, c, "typo_17", -1, score.BadManifest.Cause())
	expectGrade(t, c, "both_20", -1, "rename the right one")
	expectGrade(t, c, "lost_18", -1, "No such file")
	page := testenv.ReadFile(t, c.Dir, gradebook.ClassPageFile)
	for _, group := range []string{"its nodes did not start (1)", "not run (7)", "every set passed (2)"} {
		if !strings.Contains(page, group) {
			t.Errorf("the page has no group %q", group)
		}
	}
}

func TestNamesThatAreNotUTF8(t *testing.T) {
	testenv.NeedLinux(t)
	t.Parallel()
	k := newClass(t, "  - {testset: basics.csv, sets: 2}\n")
	gradetest.Write(t, k.dir, gradetest.Files{"handed in/M\xfcller/\xdcbung/paxbank.yaml": good, "handed in/M\xfcller/\xdcbung/\xe4/\xf6": ""})
	expectGrade(t, k.collect(), "Müller", 1, "the project is in the folder")
}

func TestDescriptions(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	k := newClass(t, "")
	// A console that knows the balances after the only set.
	console := func(prompt string, receiver int) string {
		return fmt.Sprintf(`while printf '%s> ' && read word item; do case $item in '') ;; 1) echo n1: 7;; 2) echo n1: %d;; *) echo n1: 10;; esac; done`, prompt, receiver)
	}
	description := func(prompt string) string {
		return "start: sh bank.sh {testset}\nprompt: '" + prompt + "> '\nnext: go\nask: ['show {item}']\ndeadline: 4s\n"
	}
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": oneNode + "console: c.yaml\nconsoles: consoles\nsections: [{testset: a.csv}]\n", "a.csv": "1,\"(1, 2, 3)\",\n",
		"c.yaml": description("bank"), "consoles/README": "",
	})
	k.add("fits", gradetest.Files{"lab/bank.sh": console("bank", 13)})
	k.add("wrong", gradetest.Files{"bank.sh": console("bank", 16)})
	k.add("no module", gradetest.Files{"bank.sh": "echo \"No module named 'grpc'\"; seq 30; exit 1"})
	k.add("misfit", gradetest.Files{"bank.sh": console("other", 13)})
	k.add("own", gradetest.Files{"bank.sh": console("mine", 13), intake.ManifestFile: "console: own.yaml\n", "own.yaml": description("mine") + "replicas: one\n"})
	k.add("invalid", gradetest.Files{"bank.sh": console("other", 13), intake.ManifestFile: "console: own.yaml\n", "own.yaml": "strat: x\n"})
	k.add("other folders", gradetest.Files{"bank.sh": "", intake.ManifestFile: "console: own.yaml\n", "own.yaml": description("bank") + "build: make server\n"})
	k.add("syntax error", gradetest.Files{"bank.sh": "if then", intake.ManifestFile: "console: own.yaml\n", "own.yaml": description("bank") + "build: sh -n bank.sh\n"})
	c := k.collect()
	expectGrade(t, c, "other folders", -1, score.MisfitBuild.Cause())
	expectGrade(t, c, "syntax error", 0, "did not build")
	expectGrade(t, c, "fits", 1, "")
	expectGrade(t, c, "no module", -1, score.AbsentModule.Cause())
	expectGrade(t, c, "wrong", 0, "")
	expectGrade(t, c, "misfit", -1, "it stopped, or did not start")
	expectGrade(t, c, "own", 1, "rules replace `replicas`")
	expectGrade(t, c, "invalid", -1, score.BadDescription.Cause())

	gradetest.Write(t, k.dir, gradetest.Files{"consoles/misfit.yaml": description("other"), "consoles/invalid.yaml": description("other")})
	c = k.collect()
	expectGrade(t, c, "misfit", 1, "staff supplied")
	expectGrade(t, c, "invalid", 1, "staff supplied")

	// A student checks the description before handing in.
	testenv.Run(t, filepath.Join(k.dir, "handed in/own"), testenv.Program(t, "client"), "run", "../../a.csv", "--clusters", "1", "--nodes-per-cluster", "1", "--items", "9")
}

func TestConsoleCannotReplaceTheContract(t *testing.T) {
	for suiteText, accepted := range map[string]bool{
		"sections: [{testset: basics.csv}]":                     true,
		"sections: [{testset: basics.csv}]\nown_console: false": false,
		"sections: [{testset: basics.csv}]\n" + good:            false,
		"sections: [{testset: basics.csv, randomise: true}]":    false,
	} {
		dir := t.TempDir()
		gradetest.Write(t, dir, gradetest.Basics)
		gradetest.Write(t, dir, gradetest.Files{"suite.yaml": suiteText, intake.ManifestFile: "console: c.yaml", "c.yaml": "start: x {testset}\nprompt: '> '\nnext: go\nask: [show]\n"})
		s, err := suite.Read(filepath.Join(dir, "suite.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		if how, _, err := intake.CommandsOf(s, dir, ""); (how.Console != "") != accepted {
			t.Errorf("%s: %+v, %v", suiteText, how, err)
		}
	}
}
