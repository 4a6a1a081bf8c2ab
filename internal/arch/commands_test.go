package arch

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"paxbank/internal/testenv"
)

var (
	goTestCommand = regexp.MustCompile("go test((?: \\./[\\w/-]+)+)([^`\n]*)")
	selector      = regexp.MustCompile(`-(run|bench) '?([^' ]+)`)
	testFunction  = regexp.MustCompile(`(?m)^func ((?:Test|Benchmark)\w*)\(`)
)

// staleCommands finds the go test commands of a page that select nothing. go test itself reports them as ok.
func staleCommands(name, page string, module fs.FS) (findings []string) {
	for _, command := range goTestCommand.FindAllStringSubmatch(page, -1) {
		functions := testFunctions(module, strings.Fields(command[1]))
		for _, flag := range selector.FindAllStringSubmatch(command[2], -1) {
			prefix, pattern := map[string]string{"run": "Test", "bench": "Benchmark"}[flag[1]], flag[2]
			selected := func(function string) bool {
				matches, _ := regexp.MatchString(pattern, function) // a broken pattern selects nothing
				return matches && strings.HasPrefix(function, prefix)
			}
			if pattern != "^$" && !slices.ContainsFunc(functions, selected) {
				findings = append(findings, fmt.Sprintf("%s: %s selects nothing in%s", name, flag[0], command[1]))
			}
		}
	}
	return findings
}

// testFunctions returns the names of the tests and benchmarks in some directories.
func testFunctions(module fs.FS, dirs []string) (names []string) {
	for _, dir := range dirs {
		files, _ := fs.Glob(module, path.Join(dir, "*_test.go")) // without files, the caller finds nothing selected
		for _, file := range files {
			source, _ := fs.ReadFile(module, file)
			for _, m := range testFunction.FindAllSubmatch(source, -1) {
				names = append(names, string(m[1]))
			}
		}
	}
	return names
}

func TestDocumentsNameTestsThatExist(t *testing.T) {
	testenv.Need(t, "git")
	names, err := repositoryFiles(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if strings.HasSuffix(name, ".md") {
			report(t, staleCommands(name, testenv.ReadFile(t, root, name), os.DirFS(root)))
		}
	}
}

func TestStaleCommands(t *testing.T) {
	module := fstest.MapFS{"a/a_test.go": {Data: []byte("package a\nfunc TestOne(t *T) {}\nfunc BenchmarkTwo(b *B) {}\n")}}
	for command, stale := range map[string]bool{
		"go test ./a -run TestOne -v":          false,
		"go test ./b ./a -run '^$' -bench Two": false,
		"go test ./a -run '^$' -bench One":     true,
		"go test ./b -run TestOne":             true,
	} {
		if got := staleCommands("a.md", "Run `"+command+"`.", module); len(got) > 0 != stale {
			t.Errorf("%s: %q", command, got)
		}
	}
}
