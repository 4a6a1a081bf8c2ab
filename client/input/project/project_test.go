package project

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"paxbank/client/support/shell"
	"paxbank/internal/testenv"
)

const node = "node: ./my-node --id {id} --listen {listen} --data {data}\n"

func write(t *testing.T, text string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, File), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestRead(t *testing.T) {
	p, err := Read(write(t, "# my bank\nbuild: make\n"+node))
	if err != nil || p.Build != "make" || p.Node != "./my-node --id {id} --listen {listen} --data {data}" {
		t.Fatalf("got %+v, %v", p, err)
	}
	if _, err := p.Command(); err == nil || !strings.HasPrefix(err.Error(), "paxbank.yaml:3: node: the program ./my-node cannot be started: no such file") {
		t.Errorf("a program that was not built: %v", err)
	}
	if _, err := Read(t.TempDir()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("no file: %v", err)
	}
	for text, want := range map[string]string{
		"":                            "paxbank.yaml:1: the file is empty",
		"build: make\nnodes: x\n":     `paxbank.yaml:2: the file has no field "nodes"; it may have build, node`,
		"build: make\nnode: ./x {id}": "paxbank.yaml:2: node: {listen}, {data} are missing;",
		"build: 'make":                "paxbank.yaml:1: not YAML",
		"- node":                      "paxbank.yaml:1: the file must be a mapping",
		node + "build: [make]":        "paxbank.yaml:2: build must be a string",
		strings.Repeat("#", 70_000):   "paxbank.yaml is larger than 64 KiB",
	} {
		if _, err := Read(write(t, text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%.40q: error %v, want %s", text, err, want)
		}
	}
	// Reading a pipe would block.
	dir := t.TempDir()
	testenv.NamedPipe(t, filepath.Join(dir, File))
	if _, err := Read(dir); err == nil || !strings.Contains(err.Error(), "is not a file") {
		t.Errorf("a pipe: %v", err)
	}
}

// A project can have other commands on Windows, and they are checked everywhere.
func TestWindows(t *testing.T) {
	const text = "build: make\n" + node + "windows:\n  node: my-node {id} {listen} {data}\n"
	for _, c := range []struct {
		windows bool
		node    string
		line    int
	}{{false, strings.TrimSuffix(strings.TrimPrefix(node, "node: "), "\n"), 2}, {true, "my-node {id} {listen} {data}", 4}} {
		if p, err := parse([]byte(text), c.windows); err != nil || p.Build != "make" || p.Node != c.node || p.nodeLine != c.line {
			t.Errorf("on Windows %v: %+v, %v", c.windows, p, err)
		}
	}
	if p, err := parse([]byte("build: make\n"+node+"windows: {build: nmake}\n"), true); err != nil || p.Build != "nmake" || p.Node == "" {
		t.Errorf("only another build: %+v, %v", p, err)
	}
	if _, err := parse([]byte(node+"windows: {node: my-node}\n"), false); err == nil || !strings.HasPrefix(err.Error(), "paxbank.yaml:2: node: {id}, {listen}, {data} are missing") {
		t.Errorf("without placeholders: %v", err)
	}
}

func TestCommandMissing(t *testing.T) {
	p, err := Parse([]byte("build: make\n"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Command(); err == nil || !strings.HasPrefix(err.Error(), "paxbank.yaml:1: it has no command that starts a node") {
		t.Errorf("got %v", err)
	}
}

func TestBuild(t *testing.T) {
	dir := t.TempDir()
	if err := Build(t.Context(), File, "touch built", dir); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(dir, "built")); err != nil {
		t.Errorf("the build did not run in the directory: %v", err)
	}
	if err := Build(t.Context(), File, "sh -c 'sleep 3 & echo done'", dir); err != nil {
		t.Errorf("a build that leaves a job behind: %v", err)
	}
	err := Build(t.Context(), File, "sh -c 'echo main.go:7: undefined: x; exit 3'", dir)
	if err == nil || !strings.Contains(err.Error(), "exit status 3") || !strings.HasSuffix(err.Error(), "\n    main.go:7: undefined: x") {
		t.Errorf("a build that fails: %v", err)
	}
	if err := Build(t.Context(), File, "no-such-compiler x", dir); err == nil || !strings.Contains(err.Error(), "not found") {
		t.Errorf("a program that does not exist: %v", err)
	}
}

// A build that is stopped leaves no process behind, also none that it started in the
// background.
func TestBuildIsStopped(t *testing.T) {
	dir := t.TempDir()
	pipe := filepath.Join(dir, "pipe")
	testenv.NamedPipe(t, pipe)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() {
		done <- Build(ctx, File, "sh -c '(exec 3>pipe; sleep 1000) & wait'", dir)
	}()
	r, err := os.Open(pipe) // returns once the child has opened it
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	cancel()
	if err := <-done; !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
	if err := r.SetReadDeadline(time.Now().Add(20 * time.Second)); err != nil {
		t.Fatal(err)
	}
	if _, err := r.Read(make([]byte, 1)); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("a child of the build still has the pipe open")
	}
}

// FuzzParse checks that a file is either accepted with commands that can be run, or
// rejected with a line number.
func FuzzParse(f *testing.F) {
	for _, s := range []string{node, "build: make\n" + node, "a: &x [*x]", "node: 'x", "{}", "- node", "node: {id}\nnode: y", "\x00", "build: \"a\\\\\""} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		p, err := Parse([]byte(text))
		if err != nil {
			if !strings.HasPrefix(err.Error(), File+":") {
				t.Fatalf("the error names no line: %v", err)
			}
			return
		}
		for _, line := range []string{p.Build, p.Node} {
			if line == "" {
				continue
			}
			if _, err := shell.Split(line); err != nil {
				t.Fatalf("took %q: %v", line, err)
			}
		}
		if p.Node != "" && !strings.Contains(p.Node, "{listen}") {
			t.Fatalf("took the node command %q", p.Node)
		}
	})
}

func TestBuildsOfSeveralLines(t *testing.T) {
	for text, want := range map[string]string{
		"build: |\n  mkdir a\n  # it's here\n  touch 'a/b c'\n": "a/b c",
		"build: |\n  touch\n  a\n":                              "a",
		"build: |\n  sh -c 'mkdir a\n  touch a/b'\n":            "a/b",
		"# Jos\xe9\nbuild: touch a\n":                           "a",
		"build:\n" + node:                                       File,
		"build: |\n  false\n  touch a\n":                        "",
	} {
		dir := write(t, text)
		p, err := Read(dir)
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		err = Build(t.Context(), File, p.Build, dir)
		if _, missing := os.Stat(filepath.Join(dir, want)); missing != nil || (err != nil) != (want == "") {
			t.Errorf("%q: %v, %v", text, err, missing)
		}
	}
}
