package grade_test

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/suite"
	"paxbank/internal/testenv"
)

func TestManifest(t *testing.T) {
	const node = "node: ./mine {id} {listen} {data}\n"
	for _, c := range []struct {
		rule, suiteNode, manifest string
		want                      intake.Commands
		wrong                     string
	}{
		{suite.ManifestAllowed, "./suite", "", intake.Commands{Build: "make", Node: "./suite"}, ""},
		{suite.ManifestAllowed, "./suite", node, intake.Commands{Build: "make", Node: "./mine {id} {listen} {data}"}, ""},
		{suite.ManifestAllowed, "./suite", "build: ./b\n" + node, intake.Commands{Build: "./b", Node: "./mine {id} {listen} {data}"}, ""},
		{suite.ManifestAllowed, "./suite", "build: echo Gr\xfc\xdfe\n", intake.Commands{Build: "echo Grüße", Node: "./suite"}, ""},
		{suite.ManifestAllowed, "./suite", "\xff\xfe#\x00\x00\xd8", intake.Commands{}, "cut or damaged"},
		{suite.ManifestIgnored, "./suite", node, intake.Commands{Build: "make", Node: "./suite"}, ""},
		{suite.ManifestRequired, "./suite", "", intake.Commands{}, "it has no paxbank.yaml"},
		{suite.ManifestAllowed, "", "build: x", intake.Commands{}, "no `node` command"},
		{suite.ManifestAllowed, "./suite", "run: x", intake.Commands{}, `paxbank.yaml:1: the file has no field "run"`},
		{suite.ManifestAllowed, "./suite", "node: ./x {id}", intake.Commands{}, "{listen}, {data} are missing"},
		{suite.ManifestAllowed, "./suite", "a: b: c", intake.Commands{}, "not YAML"},
	} {
		dir := t.TempDir()
		if c.manifest != "" {
			gradetest.Write(t, dir, map[string]string{intake.ManifestFile: c.manifest})
		}
		s := &suite.Suite{Build: "make", Node: c.suiteNode, Manifest: c.rule}
		got, _, err := intake.CommandsOf(s, dir, "")
		switch {
		case c.wrong == "" && (err != nil || got != c.want):
			t.Errorf("%s, %q: %+v, %v; want %+v", c.rule, c.manifest, got, err, c.want)
		case c.wrong != "" && (err == nil || !strings.Contains(err.Error(), c.wrong)):
			t.Errorf("%s, %q: error %v, want %q", c.rule, c.manifest, err, c.wrong)
		}
	}
	dir := t.TempDir()
	testenv.NamedPipe(t, filepath.Join(dir, intake.ManifestFile))
	if _, _, err := intake.CommandsOf((&suite.Suite{Manifest: suite.ManifestAllowed}), dir, ""); err == nil || !strings.Contains(err.Error(), "is not a file") {
		t.Errorf("a pipe as manifest: %v", err)
	}
}

func TestOwnDescriptionMayBeInWindows1252(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, map[string]string{
		intake.ManifestFile: "console: c.yaml\n",
		"c.yaml":            "start: sh b\xe4nk.sh {testset}\nprompt: '> '\nnext: go\nask: [show]\n",
	})
	got, _, err := intake.CommandsOf(&suite.Suite{Manifest: suite.ManifestAllowed, OwnConsole: true}, dir, "")
	if err != nil || got.Node != "sh bänk.sh {testset}" {
		t.Errorf("got %+v, %v", got, err)
	}
}
