package arch

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"paxbank/internal/testenv"
)

// root is the path from this package to the repository's root.
var root = filepath.Join("..", "..")

var loadOnce = sync.OnceValues(func() ([]*pkg, error) { return load(root) })

// module returns the packages of the module and everything they depend on.
func module(t *testing.T) []*pkg {
	t.Helper()
	touchDirectories(t)
	pkgs, err := loadOnce()
	if err != nil {
		t.Fatal(err)
	}
	return pkgs
}

// touchDirectories opens every directory of the repository. go test records the files
// that a test opens, but not those that go list and git read; without this a new file
// would not invalidate the cached result.
func touchDirectories(t *testing.T) {
	t.Helper()
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil // deleted meanwhile
		}
		if err == nil && d.IsDir() && slices.Contains([]string{".git", "bin", "results"}, d.Name()) {
			return fs.SkipDir
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func report(t *testing.T, findings []string) {
	t.Helper()
	for _, f := range findings {
		t.Error(f)
	}
}

// sources calls f with every non-test file of the packages.
func sources(t *testing.T, want func(p *pkg) bool, f func(p *pkg, name string, src []byte)) {
	t.Helper()
	n := 0
	for _, p := range module(t) {
		if p.local() == "" || !want(p) {
			continue
		}
		for _, file := range p.GoFiles {
			src, err := os.ReadFile(filepath.Join(p.Dir, file))
			if err != nil {
				t.Fatal(err)
			}
			f(p, filepath.Join(p.local(), file), src)
			n++
		}
	}
	if n == 0 {
		t.Fatal("no source file was checked")
	}
}

func TestRulesNameExistingPackages(t *testing.T) {
	pkgs := module(t)
	patterns := slices.Concat(pure, offline, testHelpers)
	for _, a := range arrows {
		patterns = slices.Concat(patterns, []string{a.from}, a.except, a.only, a.never)
	}
	for _, pattern := range patterns {
		if !slices.ContainsFunc(pkgs, func(p *pkg) bool { return matches(pattern, p.local()) }) {
			t.Errorf("no package matches %s; was it renamed?", pattern)
		}
	}
}

func TestPurePackagesImportNoWorld(t *testing.T) {
	report(t, checkImports(module(t)))
}

func TestPurePackagesDoNothingImpure(t *testing.T) {
	sources(t, func(p *pkg) bool { return isPure(p.local()) }, func(_ *pkg, name string, src []byte) {
		report(t, checkPure(name, src))
	})
}

func TestOfflinePackagesLinkNoGRPC(t *testing.T) {
	report(t, checkOffline(module(t)))
}

func TestArrowsPointOneWay(t *testing.T) {
	report(t, checkArrows(module(t), arrows))
}

func TestProgramsThatReadTestSetsReadWorkbooks(t *testing.T) {
	const workbook = Module + "/client/input/workbook"
	for _, p := range module(t) {
		if p.Name == "main" && slices.Contains(p.Deps, workbook) && !slices.Contains(p.Deps, workbook+"/xlsx") {
			t.Errorf("%s would panic on a workbook: import _ %q", p.local(), workbook+"/xlsx")
		}
	}
}

func TestNoDecisionReadsADiagnosis(t *testing.T) {
	for _, path := range slices.Concat(deciding, decidingPackages, passingOn) {
		if _, err := os.Stat(filepath.Join(root, path)); err != nil {
			t.Errorf("%v; was it renamed?", err)
		}
	}
	sources(t, func(*pkg) bool { return true }, func(_ *pkg, name string, src []byte) {
		report(t, checkNoDiagnosis(filepath.ToSlash(name), src))
	})
}

func TestNumbersComeFromTheTopology(t *testing.T) {
	isTopologyFree := func(p *pkg) bool { return slices.Contains(topologyFree, p.local()) }
	sources(t, isTopologyFree, func(_ *pkg, name string, src []byte) {
		report(t, checkTopologyFree(name, src))
	})
}

func TestEveryPackageHasAComment(t *testing.T) {
	for _, p := range module(t) {
		if p.local() == "" {
			continue
		}
		files := p.GoFiles
		if len(files) == 0 {
			files = slices.Concat(p.TestGoFiles, p.XTestGoFiles)
		}
		commented := false
		for _, file := range files {
			src, err := os.ReadFile(filepath.Join(p.Dir, file))
			if err != nil {
				t.Fatal(err)
			}
			has, err := packageComment(file, src)
			if err != nil {
				t.Error(err)
			}
			commented = commented || has
		}
		if !commented {
			t.Errorf("package %s has no package comment: describe it in doc.go", p.local())
		}
	}
}

func TestTextStandsAlone(t *testing.T) {
	testenv.Need(t, "git")
	if _, err := os.Stat(filepath.Join(root, ".git")); errors.Is(err, fs.ErrNotExist) {
		t.Skip("not a git checkout")
	}
	touchDirectories(t)
	files, err := repositoryFiles(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		info, err := os.Lstat(filepath.Join(root, name))
		if errors.Is(err, fs.ErrNotExist) || err == nil && !info.Mode().IsRegular() {
			continue // deleted but not yet committed; or a link
		}
		if err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			t.Fatal(err)
		}
		report(t, checkText(name, text))
	}
}
