package compat

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

func TestStoredResultsOpen(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "tar", "gzip")
	client := filepath.Join(testenv.Programs(t, "client", "server"), "paxbank")
	for _, release := range testenv.Releases(t) {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			testenv.Run(t, "testdata", "tar", "-xzf", release+".tar.gz", "-C", dir)
			expect := func(wantCode int, line string, parts ...string) {
				t.Helper()
				out, code := testenv.Try(t, dir, append([]string{client}, strings.Fields(line)...)...)
				if code != wantCode {
					t.Errorf("%s: exit code %d, want %d\n%s", line, code, wantCode, out)
				}
				for _, part := range parts {
					if !strings.Contains(out, part) {
						t.Errorf("%s does not print %q:\n%s", line, part, out)
					}
				}
			}
			scores := func(ann string) {
				t.Helper()
				rows := strings.Split(testenv.ReadFile(t, dir, "results/class/suite/gradebook.csv"), "\n")
				if len(rows) != 4 || !strings.Contains(rows[1], ",graded,"+ann+",8,") || !strings.Contains(rows[2], ",failed,0,8,") {
					t.Errorf("want %s points for ann and 0 for bob: %q", ann, rows)
				}
			}
			expect(1, "regrade results/a/latest", "3 of 4")
			if release != "0.1.0" { // which had no traces
				expect(0, "view results/a/latest --export trace.json")
				if trace := testenv.ReadFile(t, dir, "trace.json"); !strings.Contains(trace, "(3, 11, 4)") {
					t.Error("the exported trace lacks the cross-shard transfer")
				}
			}
			expect(0, "bench --clusters 1 --nodes-per-cluster 1 --transactions 50 --compare results/bench/latest", "before")
			expect(2, "grade --suite suite.yaml --again", "no right bank can meet")
			scores("6")

			// The corrected value can only pass if the stored histories are read.
			testenv.WriteFiles(t, dir, map[string]string{"a.expected.csv": strings.Replace(testenv.ReadFile(t, dir, "a.expected.csv"), "1,8,1", "1,9,1", 1)})
			expect(0, "regrade results/a/latest --expected a.expected.csv", "4 of 4")
			expect(0, "grade --suite suite.yaml")
			scores("8")

			// Stored results are found without their section's name.
			renamed := strings.Replace(testenv.ReadFile(t, dir, "suite.yaml"), "Basics", "Part 1", 1)
			testenv.WriteFiles(t, dir, map[string]string{"suite.yaml": renamed})
			expect(0, "grade --suite suite.yaml --again")
			scores("8")

			if slices.Contains([]string{"0.1.0", "0.2.0", "0.3.0"}, release) { // which stored no roster
				return
			}
			expect(0, "grade c_young --suite lab.yaml --sandbox none --slow-machine-ok", "(unchanged)")
			if release != "0.4.0" {
				expect(2, "grade --suite staff.yaml", "has changed since staff set its score", "score set to 3")
			}
			for _, line := range []string{"grade --suite lab.yaml", "grade c_young --suite lab.yaml --sandbox none --slow-machine-ok --again"} {
				expect(0, line)
				if roster := testenv.ReadFile(t, dir, "results/class/lab/upload.csv"); !strings.Contains(roster, "Cy,young,5") {
					t.Errorf("%s: the confirmed match has no score:\n%s", line, roster)
				}
			}

			if release == "0.4.0" || release == "0.5.0" { // which set no results aside
				return
			}
			// The section that returns gets its result back, and a new run uses every field of the description.
			testenv.WriteFiles(t, dir, map[string]string{"menu.yaml": testenv.ReadFile(t, dir, "menu.before.yaml")})
			for _, line := range []string{"grade --suite menu.yaml", "grade dee --suite menu.yaml --sandbox none --slow-machine-ok --again"} {
				expect(0, line)
				if book := testenv.ReadFile(t, dir, "results/class/menu/gradebook.csv"); !strings.Contains(book, ",graded,5,5,") {
					t.Errorf("%s: want 5 of 5 points:\n%s", line, book)
				}
			}
		})
	}
}

// Another paxbank builds anew, so the cached build must only be no obstacle. A new test set makes it look for one.
func TestClassWithAKeptBuildIsGraded(t *testing.T) {
	testenv.NeedLinux(t)
	testenv.Need(t, "tar", "gzip", "bwrap")
	t.Parallel()
	client, dir := testenv.Program(t, "client"), t.TempDir()
	if out, code := testenv.Try(t, dir, "bwrap", "--unshare-all", "--ro-bind", "/", "/", "true"); code != 0 {
		testenv.Unsupported(t, out)
	}
	testenv.Run(t, "testdata", "tar", "-xzf", "0.6.0.tar.gz", "-C", dir)
	testenv.WriteFiles(t, dir, map[string]string{"kept.yaml": testenv.ReadFile(t, dir, "menu.after.yaml")})
	out := testenv.Run(t, dir, client, "grade", "eve", "--suite", "kept.yaml", "--slow-machine-ok")
	if book := testenv.ReadFile(t, dir, "results/class/kept/gradebook.csv"); !strings.Contains(book, ",graded,4,4,") {
		t.Errorf("want 4 of 4 points:\n%s\n%s", book, out)
	}
}

func TestAcceptedPointsAndSweepsOpen(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "tar", "gzip")
	t.Parallel()
	client, dir := filepath.Join(testenv.Programs(t, "client", "server"), "paxbank"), t.TempDir()
	testenv.Run(t, "testdata", "tar", "-xzf", "0.7.0.tar.gz", "-C", dir)
	for range 2 { // the second reads what the first has stored
		out := testenv.Run(t, dir, client, "grade", "--suite", "local.yaml")
		book := testenv.ReadFile(t, dir, "results/class/local/gradebook.csv")
		if !strings.Contains(book, ",graded,3,6,") || strings.Contains(out, "outdated") {
			t.Errorf("want the 3 of 6 points that were accepted:\n%s\n%s", book, out)
		}
		if !strings.Contains(out, "Warning: all-waiting") {
			t.Errorf("nothing says that the other points were lost to a limit of paxbank:\n%s", out)
		}
	}

	values, _ := filepath.Glob(filepath.Join(dir, "swept/bench/2*/rate-*")) // the pattern is valid
	if len(values) != 2 {
		t.Fatalf("the sweep has the benchmarks %q", values)
	}
	bench := strings.Fields("bench --clusters 1 --nodes-per-cluster 1 --transactions 50 --compare")
	if out := testenv.Run(t, dir, slices.Concat([]string{client}, bench, values[:1])...); !strings.Contains(out, "before") {
		t.Errorf("a value of the sweep is not compared:\n%s", out)
	}
}

func TestAbridgedRunOpensWhole(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "tar", "gzip")
	t.Parallel()
	client, dir := testenv.Program(t, "client"), t.TempDir()
	testenv.Run(t, "testdata", "tar", "-xzf", "0.8.0.tar.gz", "-C", dir)
	for balance, want := range map[string]int{"13": 0, "10": 1} { // of an item that set 2 has left out
		testenv.WriteFiles(t, dir, map[string]string{"rows.csv": "2,balance,1000," + balance + ",1\n"})
		if out, code := testenv.Try(t, dir, client, "regrade", "results/long/latest", "--expected", "rows.csv"); code != want {
			t.Errorf("a row that wants %s: exit code %d, want %d\n%s", balance, code, want, out)
		}
	}
}

func TestTrafficAndFailoverTimesOpen(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "tar", "gzip")
	t.Parallel()
	client, dir := testenv.Program(t, "client"), t.TempDir()
	testenv.Run(t, "testdata", "tar", "-xzf", "0.9.0.tar.gz", "-C", dir)
	testenv.Run(t, dir, client, "check", "traffic.csv")
	testenv.Run(t, dir, client, "regrade", "results/traffic/latest")
	for limit, want := range map[string]int{"<=60s": 0, "<=1ms": 1} {
		testenv.WriteFiles(t, dir, map[string]string{"rows.csv": "1,failover,," + limit + ",1\n"})
		if out, code := testenv.Try(t, dir, client, "regrade", "results/failover/latest", "--expected", "rows.csv"); code != want {
			t.Errorf("failover %s: exit code %d, want %d\n%s", limit, code, want, out)
		}
	}
}

func TestStatementsAndVersionedTrafficOpen(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "tar", "gzip")
	t.Parallel()
	client, dir := testenv.Program(t, "client"), t.TempDir()
	testenv.Run(t, "testdata", "tar", "-xzf", "0.10.0.tar.gz", "-C", dir)

	testenv.Run(t, dir, client, "check", "versioned.csv")
	testenv.Run(t, dir, client, "regrade", "results/versioned/latest")

	// The bank has applied (1, 2, 4) twice.
	out, code := testenv.Try(t, dir, client, "regrade", "results/wrong/latest")
	if code != 1 || !strings.Contains(out, "twice") {
		t.Errorf("exit code %d, want 1 and the transfer that was applied twice:\n%s", code, out)
	}
}

func TestNumberedConsolesAndRestoredBanksOpen(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "tar", "gzip")
	t.Parallel()
	programs, dir := testenv.Programs(t, "client", "server"), t.TempDir()
	client, server := filepath.Join(programs, "paxbank"), filepath.Join(programs, "paxbank-server")
	testenv.Run(t, "testdata", "tar", "-xzf", "0.11.0.tar.gz", "-C", dir)

	expect := func(program, line, want string) {
		t.Helper()
		if out := testenv.Run(t, dir, append([]string{program}, strings.Fields(line)...)...); !strings.Contains(out, want) {
			t.Errorf("%s does not print %q:\n%s", line, want, out)
		}
	}

	// Traffic of version 3 still stands for the same commands.
	expect(client, "check third.csv --clusters 2", testenv.ReadFile(t, dir, "results/third/latest/testset.csv"))
	expect(client, "regrade results/third/latest", "pass, 1 of 1 points")

	// The console counts its servers from 0, and had new processes for each set.
	for _, line := range []string{"grade --suite zero.yaml --again", "grade fay --suite zero.yaml --sandbox none --slow-machine-ok --again"} {
		expect(client, line, "fay")
		if book := testenv.ReadFile(t, dir, "results/class/zero/gradebook.csv"); !strings.Contains(book, ",graded,6,6,") {
			t.Errorf("%s: want 6 of 6 points:\n%s", line, book)
		}
	}

	// The expected row holds only if the bank begins with the restored balances.
	expect(server, "--check --topology restored.yaml.gz", "3 items, whose balances add up to 30")
	expect(client, "regrade results/restored/latest", "pass, 1 of 1 points")
	expect(client, "run restored.csv --topology restored.yaml --course restored.course.yaml", "pass, 1 of 1 points")

	expect(client, "bench --clusters 1 --nodes-per-cluster 1 --duration 1s --warmup 0s --compare light/bench/latest", "light-load latency")
}

func TestLockHoldersAndNamedAccountsOpen(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "tar", "gzip")
	t.Parallel()
	client, dir := filepath.Join(testenv.Programs(t, "client", "server"), "paxbank"), t.TempDir()
	testenv.Run(t, "testdata", "tar", "-xzf", "0.12.0.tar.gz", "-C", dir)

	expect := func(line, want string) {
		t.Helper()
		if out := testenv.Run(t, dir, append([]string{client}, strings.Fields(line)...)...); !strings.Contains(out, want) {
			t.Errorf("%s does not print %q:\n%s", line, want, out)
		}
	}

	expect("regrade results/held/latest", "pass, 6 of 6 points")

	// Only the comment of the expected file says that its bank has 20 items.
	expect("check held.csv", "Bank (held.expected.csv): 2 clusters of 1 node, items 1–20")

	for _, line := range []string{"grade --suite named.yaml --again", "grade gus --suite named.yaml --sandbox none --slow-machine-ok --again"} {
		expect(line, "gus")
		if book := testenv.ReadFile(t, dir, "results/class/named/gradebook.csv"); !strings.Contains(book, ",graded,5,5,") {
			t.Errorf("%s: want 5 of 5 points:\n%s", line, book)
		}
	}

	// The stored benchmark has the trials of its search.
	expect("bench --clusters 1 --nodes-per-cluster 1 --duration 1s --warmup 0s --compare light/bench/latest", "Compared with")
}

func TestFilesInWindows1252Open(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "tar", "gzip")
	t.Parallel()
	client, dir := testenv.Program(t, "client"), t.TempDir()
	testenv.Run(t, "testdata", "tar", "-xzf", "0.13.0.tar.gz", "-C", dir)

	expect := func(line, want string) {
		t.Helper()
		if out := testenv.Run(t, dir, append([]string{client}, strings.Fields(line)...)...); !strings.Contains(out, want) {
			t.Errorf("%s does not print %q:\n%s", line, want, out)
		}
	}

	// A command of the run has a no-break space, and its title an accent.
	expect("regrade results/latin/latest --write", "pass, 2 of 2 points")
	if summary := testenv.ReadFile(t, dir, "results/latin/latest/summary.txt"); !strings.Contains(summary, "Café") {
		t.Errorf("the title is lost:\n%s", summary)
	}

	const grade = "grade hal --suite latin.yaml --sandbox none --slow-machine-ok"
	expect(grade, "(unchanged)")
	for _, line := range []string{"grade --suite latin.yaml", "grade --suite latin.yaml --again", grade + " --again"} {
		expect(line, "Windows-1252")
		if got, want := testenv.ReadFile(t, dir, "results/class/latin/upload.csv"), "\ufeffStudent,Login,Lab\nRenée,hal,5\n"; got != want {
			t.Errorf("%s: upload.csv is %q, want %q", line, got, want)
		}
	}
}

func TestClassWithAGuessableHiddenSectionOpens(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "tar", "gzip")
	t.Parallel()
	client, dir := filepath.Join(testenv.Programs(t, "client", "server"), "paxbank"), t.TempDir()
	testenv.Run(t, "testdata", "tar", "-xzf", "0.13.0.tar.gz", "-C", dir)
	class := filepath.Join(dir, "results", "class", "hidden")
	scores := func() string {
		_, row, _ := strings.Cut(testenv.ReadFile(t, class, "gradebook.csv"), "\n")
		return strings.Join(strings.Split(row, ",")[:6], ",")
	}
	stored := scores()
	if err := os.Chmod(class, 0o755); err != nil || !strings.Contains(stored, ",graded,") {
		t.Fatal(stored, err)
	}

	late := exec.Command(client, "grade", "bob", "--suite", "hidden.yaml", "--sandbox", "none", "--slow-machine-ok", "--again")
	late.Dir = dir
	if out, _ := late.CombinedOutput(); late.ProcessState.ExitCode() != 64 || !strings.Contains(string(out), "seed:") {
		t.Errorf("a new run is not refused:\n%s", out)
	}
	for _, flags := range [][]string{nil, {"--again"}} {
		testenv.Run(t, dir, append([]string{client, "grade", "--suite", "hidden.yaml"}, flags...)...)
		if now := scores(); now != stored {
			t.Errorf("%q: the scores are %s, and were %s", flags, now, stored)
		}
	}
	if info, err := os.Stat(class); err != nil || info.Mode().Perm() != 0o750 {
		t.Errorf("the class is not closed: %v, %v", info.Mode(), err)
	}
}
