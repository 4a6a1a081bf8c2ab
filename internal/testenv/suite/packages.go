package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// pkg is a package with tests.
type pkg struct {
	name  string // below the module
	tests []string
}

var declaration = regexp.MustCompile(`(?m)^func ((?:Test|Fuzz|Example)\w*)\(`)

func listPackages() (pkgs []pkg, err error) {
	list := goCommand("list", "-f", "{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}", "./...")
	list.Stderr = os.Stderr
	listed, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	for path := range strings.FieldsSeq(string(listed)) {
		name := shortName(path)
		tests, err := testsIn(name)
		if err != nil {
			return nil, err
		}
		pkgs = append(pkgs, pkg{name, tests})
	}
	return pkgs, nil
}

// testsIn returns the tests that the files of a directory declare, for any system.
func testsIn(dir string) (tests []string, err error) {
	files, _ := filepath.Glob(filepath.Join(dir, "*_test.go")) // an import path has no sign of a pattern
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		for _, m := range declaration.FindAllSubmatch(source, -1) {
			if name := string(m[1]); name != "TestMain" {
				tests = append(tests, name)
			}
		}
	}
	return tests, nil
}
