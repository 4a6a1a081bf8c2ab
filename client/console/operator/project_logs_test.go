package operator

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"paxbank/client/support/sandbox"
)

func TestOnlyTheTextThatAProjectWroteIsKept(t *testing.T) {
	project, work, kept := t.TempDir(), t.TempDir(), t.TempDir()
	long := strings.Repeat("an early line\n", 20_000) + "the last line\n"
	written := fstest.MapFS{
		"logs/s1.log": {Data: []byte(long)},
		"bank.db":     {Data: []byte("SQLite\x00")},
		"input.csv":   {Data: []byte("the test set\n")},
	}
	if err := os.CopyFS(work, written); err != nil {
		t.Fatal(err)
	}
	handedIn := time.Unix(1e9, 0)
	for _, dir := range []string{project, work} {
		path := filepath.Join(dir, "main.py")
		if err := os.WriteFile(path, []byte("pass\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, handedIn, handedIn); err != nil {
			t.Fatal(err)
		}
	}

	if err := keepWrittenFiles(project, work, kept, "input.csv"); err != nil {
		t.Fatal(err)
	}

	var names []string
	for name := range ownFiles(os.DirFS(kept)) {
		names = append(names, name)
	}
	if !slices.Equal(names, []string{"logs/s1.log.txt"}) {
		t.Fatalf("kept %v, want only the log", names)
	}
	text, _ := fs.ReadFile(os.DirFS(kept), names[0])
	_, lines, _ := strings.Cut(string(text), "bytes are left out]\n")
	if len(lines) > maxProjectLogSize || !strings.HasPrefix(lines, "an early line\n") || !strings.HasSuffix(long, lines) {
		t.Errorf("kept %d bytes that begin with %.80q, want the last whole lines", len(text), text)
	}
}

func TestOnlyAFreshLogExplainsAFailure(t *testing.T) {
	work := t.TempDir()
	files := fstest.MapFS{
		"old.log":      {Data: []byte("FATAL of last year\n")},
		"client_1.log": {Data: []byte("starting\nFATAL no folder\n")},
	}
	if err := os.CopyFS(work, files); err != nil {
		t.Fatal(err)
	}
	if err := os.Chtimes(filepath.Join(work, "old.log"), time.Unix(1e9, 0), time.Unix(1e9, 0)); err != nil {
		t.Fatal(err)
	}
	w := &workspace{opened: time.Unix(1e9+1, 0), options: &Options{}, policy: &sandbox.Policy{Work: work}}

	if got := w.loggedError(); got != "the program has written into client_1.log: FATAL no folder" {
		t.Errorf("got %q", got)
	}
	if w.opened = time.Now().Add(time.Hour); w.loggedError() != "" {
		t.Errorf("an earlier log is quoted: %q", w.loggedError())
	}
}

func TestTheEndOfAVeryLongLineIsKept(t *testing.T) {
	work := t.TempDir()
	line := strings.Repeat("x", 2*maxProjectLogSize) + " FATAL no peers\n"
	if err := os.WriteFile(filepath.Join(work, "n1.log"), []byte(line), 0o644); err != nil {
		t.Fatal(err)
	}

	kept := maps.Collect(endsOfFiles(work, func(string, fs.FileInfo) bool { return true }))["n1.log"]

	if !strings.HasSuffix(kept, "x FATAL no peers\n") {
		t.Errorf("kept %.80q", kept)
	}
}
