package userfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"paxbank/internal/testenv"
)

func TestReplaceKeepsWhatPaxbankHasNotWritten(t *testing.T) {
	dir := t.TempDir()
	f := File{Path: filepath.Join(dir, "t.csv"), Mode: 0o666, Expendable: func(old []byte) bool { return string(old) == "own" }}
	old := ""
	for _, step := range []struct{ content, copy string }{
		{"one", ""}, {"one", ""}, {"own", "t.1.csv"}, {"two", ""}, {"one", "t.2.csv"}, {"three", "t.1.csv"},
	} {
		kept, err := f.Replace([]byte(step.content))
		if err != nil || testenv.ReadFile(t, f.Path) != step.content || (kept == "") != (step.copy == "") {
			t.Fatalf("%v: kept %q, %v", step, kept, err)
		}
		if kept != "" && (filepath.Base(kept) != step.copy || testenv.ReadFile(t, kept) != old) {
			t.Errorf("%v: %s does not have %q", step, kept, old)
		}
		old = step.content
	}
}

func TestAFileThatCannotBeKeptStays(t *testing.T) {
	path := filepath.Join(t.TempDir(), "t.csv")
	if err := Create(path, 0o666, []byte("mine")); err != nil {
		t.Fatal(err)
	}
	f := File{Path: path, CopyName: func(int) string { return filepath.Join(path, "copy") }}
	if _, err := f.Replace([]byte("new")); !errors.As(err, new(*CopyError)) {
		t.Errorf("Replace: %v", err)
	}
	if err := Create(path, 0o666, []byte("new")); !errors.Is(err, fs.ErrExist) {
		t.Errorf("Create: %v", err)
	}
	if got := testenv.ReadFile(t, path); got != "mine" {
		t.Errorf("the file has %q", got)
	}
}

func TestReplaceKeepsModeAndLink(t *testing.T) {
	if runtime.GOOS == "windows" {
		return // it has no modes
	}
	dir := t.TempDir()
	real, link := filepath.Join(dir, "real.csv"), filepath.Join(dir, "link.csv")
	if err := errors.Join(os.WriteFile(real, []byte("old"), 0o600), os.Chmod(real, 0o660), os.Symlink("real.csv", link)); err != nil {
		t.Fatal(err)
	}
	kept, err := File{Path: link, Mode: 0o666}.Replace([]byte("new"))
	if err != nil || testenv.ReadFile(t, real) != "new" {
		t.Fatalf("the target of the link was not written: %v", err)
	}
	for path, want := range map[string]fs.FileMode{real: 0o660, kept: 0o660, link: fs.ModeSymlink} {
		if info, err := os.Lstat(path); err != nil || info.Mode() != want && info.Mode().Type() != want {
			t.Errorf("%s: %v, %v; want the mode %v", path, info, err, want)
		}
	}
}
