// Command notice writes NOTICE: every module that is linked into client and server,
// with its licence and the notices that the licence requires.
//
//	go run ./internal/gen/notice > NOTICE
//	go run ./internal/gen/notice -system windows/amd64 ./client     one program on one system
//
// A test fails if NOTICE differs from the output of the first.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// programs are packages, and the systems that they are built for: the linked modules differ
// a little between them.
type programs struct {
	packages []string
	systems  [][]string
}

var all = programs{
	packages: []string{"./client", "./server"},
	systems: [][]string{
		{"GOOS=linux", "GOARCH=amd64", "CGO_ENABLED=1"},
		{"GOOS=linux", "GOARCH=amd64", "CGO_ENABLED=0"},
		{"GOOS=darwin", "GOARCH=arm64", "CGO_ENABLED=1"},
		{"GOOS=windows", "GOARCH=amd64", "CGO_ENABLED=0"},
	},
}

func main() {
	system := flag.String("system", "", "GOOS/GOARCH, without cgo (default: all that we build for)")
	flag.Parse()
	chosen := all
	if flag.NArg() > 0 {
		chosen.packages = flag.Args()
	}
	if goos, arch, ok := strings.Cut(*system, "/"); ok {
		chosen.systems = [][]string{{"GOOS=" + goos, "GOARCH=" + arch, "CGO_ENABLED=0"}}
	}
	root, err := moduleRoot()
	if err == nil {
		err = write(os.Stdout, root, &chosen)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "notice: %v\n", err)
		os.Exit(1)
	}
}

func moduleRoot() (string, error) {
	out, err := exec.Command("go", "env", "GOMOD").Output()
	return filepath.Dir(strings.TrimSpace(string(out))), err
}

// module is a linked module.
type module struct {
	Path, Version, Dir string
	Main               bool
	files              map[string]bool // files with its licences
}

// legal matches the names of licence files.
var legal = regexp.MustCompile(`(?i)^(.*_)?(licen[cs]e|copying|notice|patents)([._-].*)?$`)

// linked lists the modules of the programs, by path.
func linked(root string, of *programs) (map[string]*module, error) {
	all := map[string]*module{}
	for _, platform := range of.systems {
		cmd := exec.Command("go", append([]string{"list", "-tags=", "-deps", "-json=Dir,Module"}, of.packages...)...)
		cmd.Dir, cmd.Env = root, append(os.Environ(), platform...)
		var failed bytes.Buffer
		cmd.Stderr = &failed
		out, err := cmd.Output()
		if err != nil {
			return nil, fmt.Errorf("go list: %w: %s", err, failed.String())
		}
		for d := json.NewDecoder(bytes.NewReader(out)); ; {
			var p struct {
				Dir    string
				Module *module
			}
			if err := d.Decode(&p); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				return nil, fmt.Errorf("go list: %w", err)
			}
			if p.Module == nil || p.Module.Main {
				continue
			}
			m := all[p.Module.Path]
			if m == nil {
				m = p.Module
				m.files = map[string]bool{}
				all[m.Path] = m
				if err := m.find(filepath.Join(m.Dir, "licenses"), true); err != nil {
					return nil, err
				}
			}
			// Code copied from other projects has its licence in its own directory.
			for dir := p.Dir; len(dir) >= len(m.Dir); dir = filepath.Dir(dir) {
				if err := m.find(dir, false); err != nil {
					return nil, err
				}
			}
		}
	}
	return all, nil
}

// find adds the licence files of a directory, or all its files.
func (m *module) find(dir string, all bool) error {
	entries, err := os.ReadDir(dir)
	if all && errors.Is(err, os.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		if e.Type().IsRegular() && !strings.HasSuffix(e.Name(), ".go") && (all || legal.MatchString(e.Name())) {
			m.files[filepath.Join(dir, e.Name())] = true
		}
	}
	return err
}

// bundledCharts returns uPlot, whose licence make viewer puts beside the bundles.
func bundledCharts(viewer string) (*module, error) {
	data, err := os.ReadFile(filepath.Join(viewer, "package.json"))
	if err != nil {
		return nil, err
	}
	var manifest struct{ Dependencies map[string]string }
	if err := json.Unmarshal(data, &manifest); err != nil {
		return nil, err
	}

	bundles := filepath.Join(viewer, "dist")
	files := map[string]bool{filepath.Join(bundles, "uplot.LICENSE"): true}
	return &module{Path: "uPlot", Version: "v" + manifest.Dependencies["uplot"], Dir: bundles, files: files}, nil
}

// apacheEnd is the last line of the Apache licence's terms; instructions for its use
// follow.
const apacheEnd = "END OF TERMS AND CONDITIONS"

// write prints the notice of programs of the module at root.
func write(w io.Writer, root string, of *programs) error {
	own, err := os.ReadFile(filepath.Join(root, "LICENSE"))
	if err != nil {
		return err
	}
	terms, _, found := strings.Cut(string(own), apacheEnd)
	if !found {
		return errors.New("LICENSE is not the Apache licence")
	}
	modules, err := linked(root, of)
	if err != nil {
		return err
	}
	goroot, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return err
	}
	standard := filepath.Join(strings.TrimSpace(string(goroot)), "LICENSE")
	modules[""] = &module{Path: "the Go standard library and runtime", Dir: filepath.Dir(standard), files: map[string]bool{standard: true}}
	if modules["uPlot"], err = bundledCharts(filepath.Join(root, "internal", "viewer")); err != nil {
		return err
	}

	texts := map[string][]string{} // text → modules with this text
	for _, path := range slices.Sorted(maps.Keys(modules)) {
		m := modules[path]
		if len(m.files) == 0 {
			return fmt.Errorf("%s has no file with its licence", m.Path)
		}
		for _, name := range slices.Sorted(maps.Keys(m.files)) {
			data, err := os.ReadFile(name)
			if err != nil {
				return err
			}
			text := plain(string(data), terms)
			owner := strings.TrimSpace(m.Path + " " + m.Version)
			if rel, err := filepath.Rel(m.Dir, name); err == nil && filepath.Dir(rel) != "." {
				owner += " (" + filepath.ToSlash(rel) + ")"
			}
			if !slices.Contains(texts[text], owner) {
				texts[text] = append(texts[text], owner)
			}
		}
	}
	out := bufio.NewWriter(w)
	fmt.Fprint(out, "paxbank\n\nThis product is licensed under the Apache License, Version 2.0 (see LICENSE).\nIts programs contain the software below, under the licences given with it.\nGenerated by internal/gen/notice; do not edit.\n")
	for _, text := range slices.SortedFunc(maps.Keys(texts), func(a, b string) int {
		return slices.Compare(append(slices.Clone(texts[a]), a), append(slices.Clone(texts[b]), b))
	}) {
		fmt.Fprintf(out, "\n%s\n\n", strings.Repeat("=", 80))
		for _, owner := range texts[text] {
			fmt.Fprintln(out, owner)
		}
		fmt.Fprintf(out, "\n%s\n", text)
	}
	return out.Flush()
}

// plain returns a text without trailing blanks. An Apache licence, whose terms are in
// LICENSE, is reduced to its copyright lines.
func plain(text, terms string) string {
	lines := strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
	for i, l := range lines {
		lines[i] = strings.TrimRight(l, " \t\f")
	}
	text = strings.Trim(strings.Join(lines, "\n"), "\n")
	words := func(s string) string { return strings.Join(strings.Fields(s), " ") }
	before, after, found := strings.Cut(text, apacheEnd)
	if !found || !strings.HasSuffix(words(before), words(terms)) {
		return text
	}
	result := "Apache License, Version 2.0 (see LICENSE)"
	for line := range strings.Lines(after) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "Copyright") && !strings.ContainsAny(line, "[{") {
			result += "\n" + line
		}
	}
	return result
}
