package watch

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

// The results of a run are no change, however their directory is named: PAXBANK_RESULTS is
// often absolute. Each run would start the next one.
func TestWatchIgnoresResults(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	for _, name := range []string{"node.go", "results/watch/first/junit.xml"} {
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte("x"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, results := range []string{"results", "./results/", filepath.Join(dir, "results")} {
		w := Watcher{Skip: results}
		if got := slices.Sorted(maps.Keys(w.scan(nil))); !slices.Equal(got, []string{"node.go"}) {
			t.Errorf("--results %s: watched %q, want node.go alone", results, got)
		}
	}
}

func TestWhatIsWatched(t *testing.T) {
	for rules, want := range map[string]string{
		"": "gen/a.go lib/linked/b.go lib/one.go paxbank.yaml src/bin/node.rs",
		"# output\r\n/build/\r\ngen\r\n*.yaml\r\n": "bin/node.js lib/linked/b.go lib/one.go paxbank.yaml src/bin/node.rs",
	} {
		dir, outside := t.TempDir(), t.TempDir()
		t.Chdir(dir)
		files := map[string]string{"lib/.gitignore": "*_gen.go"}
		for name := range strings.FieldsSeq("src/bin/node.rs bin/node.js build/a.go gen/a.go lib/x_gen.go paxbank.yaml dbg/CMakeCache.txt dbg/a.c node_modules/a.js") {
			files[name] = "x"
		}
		if rules != "" {
			files[".gitignore"] = rules
		}
		testenv.WriteFiles(t, dir, files)
		testenv.WriteFiles(t, outside, map[string]string{"b.go": "x"})
		for link, target := range map[string]string{"lib/linked": outside, "lib/one.go": filepath.Join(outside, "b.go"), "lib/circle": dir} {
			if err := os.Symlink(target, link); err != nil {
				testenv.Unsupported(t, err)
			}
		}

		if got := filepath.ToSlash(strings.Join(slices.Sorted(maps.Keys(new(Watcher).scan(nil))), " ")); got != want {
			t.Errorf("with the rules %q: %s, want %s", rules, got, want)
		}
	}
}

func TestRulesOfTheRepositoryAndRulesForEverything(t *testing.T) {
	for _, c := range []struct{ top, own, want string }{
		{"lab/gen/\nbuild\n", "*.log", "bank.js src/a.js"},
		{"/gen\n", "build", "bank.js gen/a.js src/a.js"},
		{"gen\n", "!gen\nbuild", "bank.js gen/a.js src/a.js"},
		{"", "*", "bank.js gen/a.js src/a.js"},
		{"lab/\n", "gen\nbuild", "bank.js src/a.js"},
	} {
		top := t.TempDir()
		testenv.WriteFiles(t, top, map[string]string{
			".git/HEAD": "", ".gitignore": c.top, "lab/.gitignore": c.own,
			"lab/bank.js": "x", "lab/src/a.js": "x", "lab/gen/a.js": "x", "lab/build/a.js": "x",
		})
		t.Chdir(filepath.Join(top, "lab"))

		got := filepath.ToSlash(strings.Join(slices.Sorted(maps.Keys(new(Watcher).scan(nil))), " "))
		if got != c.want {
			t.Errorf("with %q above %q: %s, want %s", c.top, c.own, got, c.want)
		}
	}
}

func TestASourceThatGitTracksIsNotIgnored(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		testenv.Unsupported(t, err)
	}
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{
		".gitignore": "bank*", "src/bank/Main.java": "x", "bank.log": "x", "bank_gen.go": "x",
	})
	testenv.Run(t, dir, "git", "init")
	testenv.Run(t, dir, "git", "add", "--force", "src", "bank.log")

	want := []string{filepath.Join(dir, "src", "bank", "Main.java")}
	if got := trackedDespiteRules(t.Context(), dir); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyAFileThatStopsRunAfterRunIsSuspected(t *testing.T) {
	for changes, want := range map[string]bool{"a a a a": true, "a a a": false, "a a b a": false, "a a . a a": false} {
		var restarts Restarts
		suspected := false
		for file := range strings.FieldsSeq(changes) {
			if file == "." {
				restarts.Finished()
			} else {
				suspected = restarts.Stopped(file)
			}
		}
		if suspected != want {
			t.Errorf("%s: suspected is %v", changes, suspected)
		}
	}
}
