package intake

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/suite"
	"paxbank/internal/testenv"
)

func TestManifest(t *testing.T) {
	const node = "node: ./mine {id} {listen} {data}\n"
	for _, c := range []struct {
		rule, suiteNode, manifest string
		want                      Commands
		wrong                     string
	}{
		{suite.ManifestAllowed, "./suite", "", Commands{Build: "make", Node: "./suite"}, ""},
		{suite.ManifestAllowed, "./suite", node, Commands{Build: "make", Node: "./mine {id} {listen} {data}"}, ""},
		{suite.ManifestAllowed, "./suite", "build: ./b\n" + node, Commands{Build: "./b", Node: "./mine {id} {listen} {data}"}, ""},
		{suite.ManifestAllowed, "./suite", "build: echo Gr\xfc\xdfe\n", Commands{Build: "echo Grüße", Node: "./suite"}, ""},
		{suite.ManifestAllowed, "./suite", "\xff\xfe#\x00\x00\xd8", Commands{}, "cut or damaged"},
		{suite.ManifestIgnored, "./suite", node, Commands{Build: "make", Node: "./suite"}, ""},
		{suite.ManifestRequired, "./suite", "", Commands{}, "it has no paxbank.yaml"},
		{suite.ManifestAllowed, "", "build: x", Commands{}, "no `node` command"},
		{suite.ManifestAllowed, "./suite", "run: x", Commands{}, `paxbank.yaml:1: the file has no field "run"`},
		{suite.ManifestAllowed, "./suite", "node: ./x {id}", Commands{}, "{listen}, {data} are missing"},
		{suite.ManifestAllowed, "./suite", "a: b: c", Commands{}, "not YAML"},
	} {
		dir := t.TempDir()
		if c.manifest != "" {
			gradetest.Write(t, dir, map[string]string{ManifestFile: c.manifest})
		}
		s := &suite.Suite{Build: "make", Node: c.suiteNode, Manifest: c.rule}
		got, _, err := CommandsOf(s, dir, "")
		switch {
		case c.wrong == "" && (err != nil || got != c.want):
			t.Errorf("%s, %q: %+v, %v; want %+v", c.rule, c.manifest, got, err, c.want)
		case c.wrong != "" && (err == nil || !strings.Contains(err.Error(), c.wrong)):
			t.Errorf("%s, %q: error %v, want %q", c.rule, c.manifest, err, c.wrong)
		}
	}
	dir := t.TempDir()
	testenv.NamedPipe(t, filepath.Join(dir, ManifestFile))
	if _, _, err := CommandsOf((&suite.Suite{Manifest: suite.ManifestAllowed}), dir, ""); err == nil || !strings.Contains(err.Error(), "is not a file") {
		t.Errorf("a pipe as manifest: %v", err)
	}
}

func TestOwnDescriptionMayBeInWindows1252(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, map[string]string{
		ManifestFile: "console: c.yaml\n",
		"c.yaml":     "start: sh b\xe4nk.sh {testset}\nprompt: '> '\nnext: go\nask: [show]\n",
	})
	got, _, err := CommandsOf(&suite.Suite{Manifest: suite.ManifestAllowed, OwnConsole: true}, dir, "")
	if err != nil || got.Node != "sh bänk.sh {testset}" {
		t.Errorf("got %+v, %v", got, err)
	}
}
