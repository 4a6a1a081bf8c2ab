package build

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"paxbank/client/grade/intake"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/suite"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

func TestMain(m *testing.M) {
	sandbox.Early()
	os.Exit(m.Run())
}

// keeper builds one submission again and again.
type keeper struct {
	*testing.T
	Copy
	last  string // the mark of the last build
	notes string // of the last build
}

func newKeeper(t *testing.T, script string) *keeper {
	testenv.NeedLinux(t)
	testenv.Need(t, "bwrap", "tar")
	s := &suite.Suite{Limits: suite.Limits{Build: time.Minute, Submission: time.Hour, Bytes: 1 << 20, Files: 10}}
	k := &keeper{T: t, Copy: Copy{
		Name: "ann", Root: t.TempDir(), Dependencies: t.TempDir(), Commands: intake.Commands{Build: "sh build.sh"},
		Suite: s, Factor: 1, Turns: &machine.Turns{Jobs: 1}, Progress: func(string) {},
		Policy: func() *sandbox.Policy { return &sandbox.Policy{Mode: sandbox.Required, Env: s.Env, Visible: s.Tools} },
	}}
	if err := k.Policy().Check(true); err != nil {
		testenv.Unsupported(t, err)
	}
	if machine.ReadSpace(k.Dependencies).Free < 2*diskReserve {
		testenv.Unsupported(t, "the disk is too full for cached builds")
	}
	testenv.WriteFiles(t, k.Root, map[string]string{"build.sh": script + "\ntee mark </proc/sys/kernel/random/uuid"})
	return k
}

func (k *keeper) must(err error) {
	k.Helper()
	if err != nil {
		k.Fatal(err)
	}
}

// expect builds a copy, checks whether its command has run, and then writes to it as a recording does.
func (k *keeper) expect(runs bool, when string) {
	k.Helper()
	c := k.Copy
	k.notes = ""
	c.Note = func(text string) { k.notes += text }
	files, err := intake.Scan(c.Root, c.Suite.Limits)
	k.must(err)
	c.Files, c.Scratch, c.Logs = files, k.TempDir(), k.TempDir()
	clock := machine.NewAllowance(time.Hour, func() {})
	defer clock.Stop()
	k.must(c.Prepare(k.Context()))
	_, err = c.Build(k.Context(), clock)
	k.must(err)
	mark := testenv.ReadFile(k.T, c.Work, "mark")
	if log := testenv.ReadFile(k.T, c.Logs, buildLog); (mark != k.last) != runs || log != mark {
		k.Errorf("%s: want a new build: %t. The mark was %q and is %q, and the log %q", when, runs, k.last, mark, log)
	}
	k.last = mark
	k.must(os.WriteFile(filepath.Join(c.Work, "mark"), []byte("a test set"), 0o644))
	k.Files = files
}

func TestABuildIsKeptWhileNothingChanges(t *testing.T) {
	k, tools, provided := newKeeper(t, "mkfifo pipe; ln -s /nowhere link"), t.TempDir(), t.TempDir()
	write := func(dir string) func() {
		return func() { testenv.WriteFiles(t, dir, map[string]string{"new": "file"}) }
	}
	k.Suite.Tools, k.Suite.Provide = []string{tools}, map[string]string{"lib": provided}
	testenv.WriteFiles(t, k.Root, map[string]string{"client/pom.xml": ""})
	k.Commands.Build += " 'go build'" // which a start command would need more for
	kit := t.TempDir()
	testenv.WriteFiles(t, kit, map[string]string{"bin/tool": "", "lib/python3/site-packages/old": ""})
	t.Setenv("PATH", os.Getenv("PATH")+":"+filepath.Join(kit, "bin"))
	k.expect(true, "at first")
	k.Commands.Console = "build: 'sh build.sh ''go build'''\nstart: ./bank\nnext: client"
	k.expect(false, "with a description")
	k.Commands.Build += " # tool"
	k.Commands.Console = "start: ./bank\nservers: cargo run"
	k.expect(true, "with Cargo")
	for name, change := range map[string]func(){
		"another program":  write(filepath.Join(kit, "bin")),
		"a library":        write(filepath.Join(kit, "lib", "python3", "site-packages")),
		"the servers":      func() { k.Commands.Console = "start: java -cp client/target Main" },
		"a generous limit": func() { k.Suite.Limits.Build *= 2 },
	} {
		change()
		k.expect(false, "after a change of "+name)
	}
	for _, change := range []struct {
		name, reason string
		apply        func()
	}{
		{"files", "", write(k.Root)},
		{"tools", "`tools` has changed", write(tools)},
		{"its program", "`tool` has changed", func() { testenv.WriteFiles(t, kit, map[string]string{"bin/tool": "newer"}) }},
		{"provide", "provides has changed", write(provided)},
		{"student", "", func() { k.Name = "bob" }},
		{"command", "command has changed", func() { k.Commands.Build += " all" }},
		{"start", "needs `cargo`", func() { k.Commands.Console = "start: cargo run" }},
		{"env", "`env` has changed", func() { k.Suite.Env = []string{"A=b"} }},
		{"archive", "cannot be read", func() { k.must(os.Truncate(string(k.archive()), 2000)) }},
	} {
		change.apply()
		k.expect(true, "after a change of "+change.name)
		if !strings.Contains(k.notes, change.reason) {
			t.Errorf("after a change of %s, the reason is %q", change.name, k.notes)
		}
		k.expect(false, "with the same "+change.name)
	}
	k.Again = true
	k.expect(true, "with Again")
	k.Again, k.Dependencies = false, filepath.Join(tools, "store")
	k.expect(true, "with another store")
	if _, err := os.Stat(string(k.archive())); err == nil {
		t.Error("a build is kept where classmates can see it")
	}
}

func TestABuildThatMissedADownloadIsNotKept(t *testing.T) {
	testenv.Need(t, "curl")
	var status atomic.Int64
	registry := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(int(status.Load()))
		fmt.Fprint(w, "data")
	}))
	defer registry.Close()
	k := newKeeper(t, "curl -s -o data "+registry.URL+"/data")
	k.Suite.Downloads = []string{registry.URL}
	k.expect(true, "at first")
	k.expect(true, "without Fetch")
	k.ForTrial = true
	k.expect(false, "for a trial")
	k.ForTrial = false
	k.Fetch = true
	for _, code := range []int64{http.StatusForbidden, http.StatusNotFound, http.StatusOK} {
		status.Store(code)
		k.expect(true, fmt.Sprint("with the first ", code))
		k.expect(code == http.StatusForbidden, fmt.Sprint("with the second ", code))
	}
}

func TestKeptBuildsStayWithinTheirLimit(t *testing.T) {
	k := newKeeper(t, string(make([]byte, 600<<10)))
	write := func(name string) error {
		return archive(filepath.Join(k.Dependencies, name)).write(t.Context(), keptBuild{}, k.Root, 1<<20)
	}
	k.must(write("first"))
	if write("second") == nil {
		t.Error("a build is kept beyond the limit")
	}
	k.must(os.Chtimes(filepath.Join(k.Dependencies, "first"), time.Time{}, time.Now().Add(-2*archiveLife)))
	k.must(write("second"))
}

func TestFetchBuildsAnewOnlyIfItMayInstallSomething(t *testing.T) {
	for file, anew := range map[string]bool{"notes.txt": false, "lab/requirements.txt": true} {
		k := newKeeper(t, "")
		testenv.WriteFiles(t, k.Root, map[string]string{file: "\n"})
		k.expect(true, "at first")
		k.Fetch = true
		k.expect(anew, "with Fetch and "+file)
		k.expect(false, "again with Fetch and "+file)
	}
}
