package starter

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

var markedHang = regexp.MustCompile(`(?://|#) (lock|future|queue|loop|waiters): (.+)`)

func TestTheScreenHasTheLineOfAHang(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	if os.Getenv("INTEROP") != "all" {
		testenv.Optional(t, "only with INTEROP=all")
	}
	client := testenv.Program(t, "client")
	for _, section := range strings.Split(testenv.ReadFile(t, "testdata/hangs.txt"), "\n== ")[1:] {
		heading, code, _ := strings.Cut(section, "\n")
		parts := strings.SplitN(heading, " ", 3)
		language, file, anchor := parts[0], parts[1], parts[2]
		t.Run(language, func(t *testing.T) {
			dir := t.TempDir()
			testenv.Run(t, dir, client, "init", ".", "--lang", language)
			source := withCodeBelow(t, testenv.ReadFile(t, dir, file), anchor, code)
			source = strings.Replace(source, "\t\"sync\"\n", "\t\"os\"\n\t\"sync\"\n", 1)
			testenv.WriteFiles(t, dir, map[string]string{file: source})

			for i, line := range strings.Split(source, "\n") {
				m := markedHang.FindStringSubmatch(line)
				if m == nil {
					continue
				}
				want := strings.Replace(m[2], "here", fmt.Sprintf("%s:%d ", filepath.Base(file), i+1), 1)
				screen, code := command(t, dir, "env", "HANG="+m[1], client, "run", "steps/1-one-node.csv", "--deadline=1s", "--stuck-after=5s")
				if words := unreachable[language]; words != "" && strings.Contains(strings.ToLower(screen), words) {
					t.Skipf("its packages cannot be installed:\n%s", screen)
				}
				if code == 0 || !strings.Contains(strings.Join(strings.Fields(screen), " "), want) {
					t.Errorf("%s: exit code %d, and the screen lacks %q:\n%s", m[1], code, want, screen)
				}
			}
		})
	}
}

func withCodeBelow(t *testing.T, source, anchor, code string) string {
	t.Helper()
	before, after, found := strings.Cut(source, anchor)
	if !found {
		t.Fatalf("no line has %q", anchor)
	}
	restOfLine, below, _ := strings.Cut(after, "\n")
	return before + anchor + restOfLine + "\n" + code + below
}

// BenchmarkEditAndRun times one turn of a student: an edit, the build, and a run of the second step. It uses the
// registries of this machine. PAXBANK may name another paxbank, whose starters are then used.
func BenchmarkEditAndRun(b *testing.B) {
	client := os.Getenv("PAXBANK")
	if client == "" {
		client = testenv.Program(b, "client")
	}
	edited := map[string]string{"go": "bank.go", "python": "bank.py", "java": "src/main/java/bank/Bank.java", "node": "bank.js"}
	for _, language := range testenv.Sizes("go", "python", "java", "node") {
		b.Run(language, func(b *testing.B) {
			dir, file := b.TempDir(), edited[language]
			testenv.Run(b, dir, client, "init", ".", "--lang", language)
			testenv.Run(b, dir, client, "run", "steps/2-two-nodes.csv")
			for b.Loop() {
				// Moving every line changes the compiled program.
				testenv.WriteFiles(b, dir, map[string]string{file: "\n" + testenv.ReadFile(b, dir, file)})
				testenv.Run(b, dir, client, "run", "steps/2-two-nodes.csv")
			}
		})
	}
}
