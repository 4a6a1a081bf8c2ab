package compat

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

// tool builds a tool of internal/tools and returns its path.
func tool(t *testing.T, name string) string {
	t.Helper()
	command := []string{"go", "tool", "-n", "-modfile=internal/tools/go.mod", name}
	testenv.Run(t, testenv.ModuleRoot(t), command...) // prints downloads too
	return strings.TrimSpace(testenv.Run(t, testenv.ModuleRoot(t), command...))
}

func TestProtoIsCompatible(t *testing.T) {
	old := testenv.ReleasedSource(t)
	testenv.NeedNodeModules(t, "internal/tools")
	root := testenv.ModuleRoot(t)
	testenv.Run(t, root, filepath.Join(root, "internal/tools/node_modules/.bin/buf"), "breaking", "--against", old)
}

// The types of these packages are aliases of types in internal ones. That breaks no program, but apidiff follows no
// alias into another package: it calls every use of such a type a change, and does not compare its fields.
var aliasPackages = map[string][]string{
	"client/check":   {"judge", "judge/gap", "judge/onconsole", "judge/result"},
	"client/cause":   {"judge", "judge/result"},
	"client/console": {"consoles/operator"},
	"client/grade":   {"grading/gradebook", "grading/machine", "grading/score", "grading/store", "grading/suite"},
}

var (
	changedType = regexp.MustCompile(`: changed from (.*) to (.*)$`)
	// qualifier names a package that declares or exports such types.
	qualifier = regexp.MustCompile(`paxbank/client/(?:check|cause|console|grade|internal/[\w/]+)\.`)
)

// onlyMoved reports whether a complaint of apidiff is about a type that is
// the same but for the package that declares it.
func onlyMoved(complaint string) bool {
	m := changedType.FindStringSubmatch(qualifier.ReplaceAllString(complaint, ""))
	return m != nil && m[1] == m[2]
}

// releasedAs returns the package of a release that a package was split from, or the package itself.
func releasedAs(source, path string) string {
	if _, err := os.Stat(filepath.Join(source, strings.TrimPrefix(path, "paxbank"))); err != nil {
		return path[:strings.LastIndexByte(path, '/')]
	}
	return path
}

func TestGoAPIIsCompatible(t *testing.T) {
	old, apidiff := testenv.ReleasedSource(t), tool(t, "apidiff")
	compare := func(path string, flags ...string) (complaints []string) {
		api := filepath.Join(t.TempDir(), "api")
		testenv.Run(t, old, slices.Concat([]string{apidiff}, flags, []string{"-w", api, releasedAs(old, path)})...)
		out := testenv.Run(t, testenv.ModuleRoot(t), slices.Concat([]string{apidiff}, flags, []string{"-incompatible", api, path})...)
		for line := range strings.Lines(out) {
			if line = strings.TrimSpace(line); strings.HasPrefix(line, "- ") && !onlyMoved(line) {
				complaints = append(complaints, line)
			}
		}
		return complaints
	}
	for _, complaint := range compare("paxbank", "-m") {
		t.Error(complaint)
	}
	// The run above has compared the packages' own names, which an internal one
	// need not have. These look into the types that are declared there.
	ownName := regexp.MustCompile(`^- \w+: (removed|changed from func)`)
	for pkg, targets := range aliasPackages {
		aliased := aliasesIn(t, pkg)
		for _, target := range targets {
			for _, complaint := range compare("paxbank/client/internal/" + target) {
				if !ownName.MatchString(complaint) && aliased[firstName.FindString(complaint)] {
					t.Errorf("%s %s", pkg, complaint)
				}
			}
		}
	}
}

var (
	firstName = regexp.MustCompile(`\w+`)
	alias     = regexp.MustCompile(`(?m)^(?:type |\t)(\w+) += \w+\.\w+`)
)

// aliasesIn returns the names that a package takes from others.
func aliasesIn(t *testing.T, pkg string) map[string]bool {
	names := map[string]bool{}
	files, _ := filepath.Glob(filepath.Join(testenv.ModuleRoot(t), pkg, "*.go")) // the pattern is valid
	for _, file := range files {
		for _, m := range alias.FindAllStringSubmatch(testenv.ReadFile(t, file), -1) {
			names[m[1]] = true
		}
	}
	return names
}

var (
	commandInHelp = regexp.MustCompile(`(?m)^  ([a-z]+) +[A-Z]`)
	// A flag at the start of a line, its short form, and whether it takes a value.
	flagInHelp = regexp.MustCompile(`(?m)^ {1,8}((?:-\w, )?--?[\w\[\]-]+=?)`)
)

func matches(re *regexp.Regexp, text string) (found []string) {
	for _, m := range re.FindAllStringSubmatch(text, -1) {
		found = append(found, strings.Split(m[1], ", ")...)
	}
	return found
}

func TestCommandLineIsCompatible(t *testing.T) {
	old, current := testenv.ReleasedPrograms(t, "client", "server"), testenv.Programs(t, "client", "server")
	run := func(dir, line string) (string, int) { return testenv.Try(t, dir, "sh", "-c", "./"+line) }

	overview, _ := run(old, "client --help")
	helps := []string{"server --help"}
	for _, command := range matches(commandInHelp, overview) {
		helps = append(helps, "client "+command+" --help")
	}
	if len(helps) < 15 {
		t.Fatalf("found only %q in:\n%s", helps, overview)
	}
	for _, line := range helps {
		before, _ := run(old, line)
		after, code := run(current, line)
		flags := matches(flagInHelp, before)
		if code != 0 || len(flags) == 0 {
			t.Errorf("%s: exit code %d; the release has the flags %q", line, code, flags)
		}
		for _, flag := range flags {
			if !slices.Contains(matches(flagInHelp, after), flag) {
				t.Errorf("%s no longer has %s", line, flag)
			}
		}
	}

	const bank = " --clusters 1 --nodes-per-cluster 1 --items 9"
	const grade = "client grade ann --suite suite.yaml --sandbox none --slow-machine-ok"
	for _, dir := range []string{old, current} {
		testenv.WriteFiles(t, dir, map[string]string{
			"a.csv": "1,\"(1, 2, 3)\",\n", "bad.csv": "1,\"(1, 2, 0)\",\n,F(n77),\n", "empty.txt": "hello\n",
			"wrong.csv":  "Set Number,Check,Target,Expected,Points\n1,balance,1,8,1\n",
			"suite.yaml": "build: 'false'\nnode: ./bank {id} {listen} {data}\nsections: [{testset: a.csv}]\n", "ann/README": "nothing",
		})
		for _, c := range []struct {
			code int
			line string
		}{
			{0, "client --version"},
			{0, "client check a.csv"},
			{0, "client expect a.csv"},
			{0, "client run a.csv --order serial --fault kill --semantics strict --print all" + bank},
			{0, "client regrade results/a/latest"},
			{1, "client run a.csv --expected wrong.csv" + bank},
			{2, grade + " --budget 1ns"},
			{0, grade},
			{64, "client grade nobody --suite suite.yaml"},
			{64, "client check bad.csv"},
			{64, "client run missing.csv"},
			{64, "client run --no-such-flag"},
			{64, "client no-such-command"},
			{69, "client run a.csv --node-cmd 'false {id} {listen} {data}'" + bank},
			{64, "server --no-such-flag"},
			{69, "server --id n1 --listen unix://$PWD/a.csv/socket --data data"},
			{70, "server --id n1 --listen 127.0.0.1:0 --data a.csv"},
		} {
			if out, code := run(dir, c.line); code != c.code {
				t.Errorf("%s (released: %t): exit code %d, want %d\n%s", c.line, dir == old, code, c.code, out)
			}
		}
	}
}
