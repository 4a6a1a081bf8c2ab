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
	name string // below the module
	// concurrent: its code or its tests start goroutines, or share memory with some.
	concurrent bool
	// beyondQuick: its tests may do more on request, or on a machine with a sandbox.
	beyondQuick bool
}

var (
	concurrency = regexp.MustCompile(`(?m)^\s*go [\w.]+\(|"sync(/atomic)?"|/x/sync/|\.AfterFunc\(`)
	environment = regexp.MustCompile(`"os/exec"|"paxbank/client/(support/sandbox|nodes/launch|harness)"|/internal/(testenv|viewer/browser)"`)
)

func listPackages() (pkgs []pkg, err error) {
	list := goCommand("list", "-f", "{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}", "./...")
	list.Stderr = os.Stderr
	listed, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	for path := range strings.FieldsSeq(string(listed)) {
		p := pkg{name: shortName(path)}
		files, _ := filepath.Glob(filepath.Join(p.name, "*.go")) // an import path has no sign of a pattern
		for _, file := range files {
			source, err := os.ReadFile(file)
			if err != nil {
				return nil, err
			}
			p.note(source)
		}
		pkgs = append(pkgs, p)
	}
	return pkgs, nil
}

// note adds what one of the package's files shows.
func (p *pkg) note(source []byte) {
	p.concurrent = p.concurrent || concurrency.Match(source)
	p.beyondQuick = p.beyondQuick || environment.Match(source)
}
