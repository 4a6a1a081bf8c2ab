package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

// These tests hold the lists of the reference against the source. They read it as text, and so link none of it.

// section returns what a page of the reference has below a heading.
func section(t *testing.T, page, heading string) string {
	t.Helper()
	_, rest, found := strings.Cut(testenv.ReadFile(t, "reference", page), "\n## "+heading+"\n")
	if !found {
		t.Fatalf("%s has no heading %q", page, heading)
	}
	text, _, _ := strings.Cut(rest, "\n## ")
	return text
}

// found returns the first group of each match, sorted and each once.
func found(pattern, text string) (all []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// source returns the Go files below a path of the repository, without tests.
func source(t *testing.T, path string) string {
	t.Helper()
	var text strings.Builder
	err := filepath.WalkDir(filepath.Join("..", path), func(file string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") {
			return err
		}
		data, err := os.ReadFile(file)
		text.Write(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestTheListOfVariables(t *testing.T) {
	// With these, paxbank talks to its own processes.
	own := []string{"BANK_NAMED", "KILL_FAMILY", "PRIVATE_NETWORK", "SANDBOX_ENTRY", "SEPARATION", "SUPERVISOR"}
	listed := found("`PAXBANK_([A-Z_]+)", section(t, "cli.md", "Environment variables"))
	read := found(`"PAXBANK_([A-Z_]+)`, source(t, "client")+source(t, "internal/auth")+source(t, "internal/child"))
	if want := slices.Sorted(slices.Values(append(own, listed...))); !slices.Equal(read, want) {
		t.Errorf("the source has %q, and the page with the internal ones %q", read, want)
	}
}

func TestTheFieldsOfTheManifest(t *testing.T) {
	listed := found("(?m)^\\| `(\\w+)`", section(t, "manifest.md", "Fields"))
	accepted := found(`"(\w+)"`, strings.Join(found(`Mapping\(n, "the file",(.*)`, source(t, "client/input/project")), ""))
	if len(listed) == 0 || !slices.Equal(listed, accepted) {
		t.Errorf("the page has %q, and the source %q", listed, accepted)
	}
}

func TestTheFieldsOfAGrade(t *testing.T) {
	values := []string{"grade", "graded", "failed", "null"}
	written := found(`json:"(\w+)`, source(t, "client/grade/score"))
	for _, name := range found("`(\\w+)`", section(t, "run-formats.md", "grade.json")) {
		if !slices.Contains(written, name) && !slices.Contains(values, name) {
			t.Errorf("grade.json has no field %s", name)
		}
	}
}

func TestTheColumnsOfTheGradebook(t *testing.T) {
	listed := found("`(\\w+)`", section(t, "run-formats.md", "gradebook.csv"))
	lines := found(`(heads :?= .*|append\(heads, .*)`, source(t, "client/grade/gradebook/gradebook.go"))
	if written := found(`"(\w+)"`, strings.Join(lines, "")); len(listed) == 0 || !slices.Equal(listed, written) {
		t.Errorf("the page has %q, and the source %q", listed, written)
	}
}
