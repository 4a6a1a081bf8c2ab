package compat

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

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

// promised are the Go packages that the users' docs show.
var promised = []string{"paxbank/adapter", "paxbank/proto/paxbank/v1"}

func TestGoAPIIsCompatible(t *testing.T) {
	old, apidiff := testenv.ReleasedSource(t), tool(t, "apidiff")
	for _, pkg := range promised {
		api := filepath.Join(t.TempDir(), "api")
		testenv.Run(t, old, apidiff, "-w", api, pkg)
		for line := range strings.Lines(testenv.Run(t, testenv.ModuleRoot(t), apidiff, "-incompatible", api, pkg)) {
			if strings.HasPrefix(line, "- ") {
				t.Errorf("%s %s", pkg, line)
			}
		}
	}
}

// A flag at the start of a line, its short form, and whether it takes a value.
var flagInHelp = regexp.MustCompile(`(?m)^ {1,8}((?:-\w, )?--?[\w\[\]-]+=?)`)

func matches(re *regexp.Regexp, text string) (found []string) {
	for _, m := range re.FindAllStringSubmatch(text, -1) {
		found = append(found, strings.Split(m[1], ", ")...)
	}
	return found
}

// testdata/help.txtar has the help of the last release.
func TestCommandLineIsCompatible(t *testing.T) {
	testenv.Long(t)
	dir := testenv.Programs(t, "client", "server")
	run := func(line string) (string, int) { return testenv.Try(t, dir, "sh", "-c", "./"+line) }

	upgradeSteps := testenv.ReadFile(t, testenv.ModuleRoot(t), "docs", "upgrading.md")
	helps := txtar.Parse([]byte(testenv.ReadFile(t, "testdata", "help.txtar"))).Files
	if len(helps) < 15 {
		t.Fatalf("the release has only %d commands", len(helps))
	}
	for _, help := range helps {
		line, before := help.Name, string(help.Data)
		after, code := run(line)
		flags := matches(flagInHelp, before)
		if code != 0 || len(flags) == 0 {
			t.Errorf("%s: exit code %d; the release has the flags %q", line, code, flags)
		}
		for _, flag := range flags {
			if !slices.Contains(matches(flagInHelp, after), flag) && !strings.Contains(upgradeSteps, "`"+flag+"` is gone") {
				t.Errorf("%s no longer has %s, and docs/upgrading.md does not say that it is gone", line, flag)
			}
		}
	}

	const bank = " --clusters 1 --nodes-per-cluster 1 --items 9"
	const grade = "paxbank grade ann --suite suite.yaml --sandbox none --slow-machine-ok"
	testenv.WriteFiles(t, dir, map[string]string{
		"a.csv": "1,\"(1, 2, 3)\",\n", "bad.csv": "1,\"(1, 2, 0)\",\n,F(n77),\n", "empty.txt": "hello\n",
		"wrong.csv":  "Set Number,Check,Target,Expected,Points\n1,balance,1,8,1\n",
		"suite.yaml": "build: 'false'\nnode: ./bank {id} {listen} {data}\nsections: [{testset: a.csv}]\n", "ann/README": "nothing",
	})
	for _, c := range []struct {
		code int
		line string
	}{
		{0, "paxbank --version"},
		{0, "paxbank check a.csv"},
		{0, "paxbank expect a.csv"},
		{0, "paxbank run a.csv --order serial --fault kill --semantics strict --print all" + bank},
		{0, "paxbank regrade results/a/latest"},
		{1, "paxbank run a.csv --expected wrong.csv" + bank},
		{2, grade + " --budget 1ns"},
		{0, grade},
		{64, "paxbank grade nobody --suite suite.yaml"},
		{64, "paxbank check bad.csv"},
		{64, "paxbank run missing.csv"},
		{64, "paxbank run --no-such-flag"},
		{64, "paxbank no-such-command"},
		{69, "paxbank run a.csv --node-cmd 'false {id} {listen} {data}'" + bank},
		{64, "paxbank-server --no-such-flag"},
		{69, "paxbank-server --id n1 --listen unix://$PWD/a.csv/socket --data data"},
		{70, "paxbank-server --id n1 --listen 127.0.0.1:0 --data a.csv"},
	} {
		if out, code := run(c.line); code != c.code {
			t.Errorf("%s: exit code %d, want %d\n%s", c.line, code, c.code, out)
		}
	}
}
