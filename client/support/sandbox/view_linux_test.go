package sandbox

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

// prefixScene returns a scene and a directory with files that every user may read.
func prefixScene(t *testing.T, files map[string]string) (*scene, string) {
	if k := system().kind; k != bubblewrap && (k != ownUser || !landlocked()) {
		testenv.Unsupported(t, "this system has neither namespaces nor Landlock")
	}
	old := homes
	t.Cleanup(func() { homes = old })
	homes = func() []string { return nil }
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, files)
	testenv.Run(t, dir, "chmod", "-R", "a+rx", filepath.Dir(dir))
	return newScene(t, Auto), dir
}

func link(t *testing.T, target, name string) {
	t.Helper()
	if err := os.Symlink(target, name); err != nil {
		t.Fatal(err)
	}
}

func TestProgramsBehindLinks(t *testing.T) {
	s, dir := prefixScene(t, map[string]string{
		"cache/1.0/bin/compiler": "#!/bin/sh\ncat \"$(dirname \"$(readlink -f \"$0\")\")/../VERSION\"\n", "cache/1.0/VERSION": "version one\n",
		"scripts/helper": "#!/bin/sh\necho helped\n", "scripts/solution": canary, "links/README": "",
	})
	link(t, "1.0", dir+"/cache/current")
	link(t, dir+"/cache/current/bin/compiler", dir+"/links/compiler")
	link(t, "../scripts/helper", dir+"/links/helper")
	link(t, "links", dir+"/path")
	t.Setenv("PATH", os.Getenv("PATH")+":"+dir+"/path")
	if _, text := s.shell(t, "compiler; helper; cat "+dir+"/scripts/solution"); !strings.HasPrefix(text, "version one\nhelped\n") || strings.Contains(text, canary) {
		t.Errorf("it printed:\n%s", text)
	}
}

func TestInnerPathDecides(t *testing.T) {
	s, dir := prefixScene(t, map[string]string{
		"tool": "1", "source/store/library": "2", "named": "3", "source/solution": canary, "source/store/server": canary, "server": canary,
	})
	link(t, "server", dir+"/alias")
	s.policy.Visible = []string{dir, dir + "/source/store", dir + "/named"}
	if problems := s.policy.Withhold(dir+"/source", dir+"/source/store/server", dir+"/server", dir+"/named"); problems != nil {
		t.Fatal(problems)
	}
	_, text := s.shell(t, "cd "+dir+"; cat tool source/store/library named source/solution source/store/server server alias")
	if !strings.HasPrefix(text, "123") || strings.Contains(text, canary) {
		t.Errorf("it printed:\n%s", text)
	}
	if problems := s.policy.Withhold(dir); len(problems) != 1 {
		t.Errorf("a directory is both needed and withheld: %q", problems)
	}
}

// Debian's pip fails if such a file exists and cannot be read.
func TestReleaseFilesAreReadable(t *testing.T) {
	s, _ := prefixScene(t, nil)
	if r, text := s.shell(t, `for f in /etc/debian_version /etc/lsb-release /etc/redhat-release; do test ! -e "$f" || cat "$f" || exit; done`); r != Success {
		t.Errorf("%s: %s", r, text)
	}
}

func TestLoginsOfAnInstallationAreHidden(t *testing.T) {
	s, dir := prefixScene(t, map[string]string{
		"a/bin/tool": "", "a/conf/m2.conf": "beside\n", "a/conf/settings.xml": "<password>" + canary + "</password>",
		"a/etc/npmrc": "//m.test/:_authToken=" + canary, "a/pip.conf": "index-url = https://staff:" + canary + "@m.test/",
		"b/bin/tool": "", "b/conf/settings.xml": "<!-- <password>example</password> -->\n", "b/pip.conf": "quiet = 1\n",
	})
	t.Setenv("PATH", os.Getenv("PATH")+":"+dir+"/a/bin:"+dir+"/b/bin")
	_, text := s.shell(t, "cd "+dir+"; cat a/conf/m2.conf b/pip.conf b/conf/settings.xml a/conf/settings.xml a/etc/npmrc a/pip.conf")
	if !strings.HasPrefix(text, "beside\nquiet = 1\n<!--") || strings.Contains(text, canary) {
		t.Errorf("it printed:\n%s", text)
	}
}

func TestOnlyTheNamedEntriesStay(t *testing.T) {
	s, dir := prefixScene(t, map[string]string{
		"bin/tool": "1", "lib/own": "2", "lib/site/pip/main": "3", "lib/site/named": "4", "envs/a/bin/tool": "5",
		"lib/site/solution": canary, "lib/site/pip/withheld": canary, "lib/other/bin/solution": canary, "envs/b/solution": canary, "links/README": "",
	})
	link(t, "own", dir+"/lib/alias")
	link(t, "../lib/other/bin/solution", dir+"/links/solution")
	t.Setenv("PATH", os.Getenv("PATH")+":"+dir+"/links:"+dir+"/envs/a/bin")
	s.policy.Visible = []string{dir, dir + "/lib/site/named"}
	s.policy.Withheld = []string{dir + "/lib/site/pip/withheld"}
	s.policy.Only = map[string][]string{dir: {"bin", "lib", "links"}, dir + "/lib": {"own", "alias", "site", "gone"}, dir + "/lib/site": {"pip"}}

	_, text := s.shell(t, "cd "+dir+"; cat bin/tool lib/alias lib/site/pip/main lib/site/named envs/a/bin/tool; ls -d lib/own; ls bin; "+
		"cat lib/site/solution lib/site/pip/withheld links/solution envs/b/solution")
	if !strings.HasPrefix(text, "12345lib/own\ntool\n") || strings.Contains(text, canary) {
		t.Errorf("it printed:\n%s", text)
	}
	s.policy.Withheld = nil
	if _, text := s.shell(t, "ls "+dir+"/lib/site"); !strings.Contains(text, "pip\n") {
		t.Errorf("an interpreter cannot list what stays: %s", text)
	}
}
