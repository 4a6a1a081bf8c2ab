package grade_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/internal/testenv"
)

func TestScan(t *testing.T) {
	dir := t.TempDir()
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("answers"), 0o644); err != nil {
		t.Fatal(err)
	}
	gradetest.Write(t, dir, map[string]string{"src/main.c": "int main", "run.sh": "#!/bin/sh", ".git/config": "x", "data.txt": "y"})
	testenv.NamedPipe(t, filepath.Join(dir, "pipe"))
	if err := errors.Join(os.Symlink("src/main.c", filepath.Join(dir, "inside")), os.Symlink(secret, filepath.Join(dir, "absolute")),
		os.Symlink("../../../../etc/passwd", filepath.Join(dir, "src", "out")), os.Symlink("nowhere", filepath.Join(dir, "dangling")),
		os.Chmod(filepath.Join(dir, "data.txt"), 0o600)); err != nil {
		t.Fatal(err)
	}
	limits := suite.Limits{Bytes: 1 << 20, Files: 100}
	h, err := intake.Scan(dir, limits)
	if err != nil {
		t.Fatal(err)
	}
	var paths []string
	for _, e := range h.Entries {
		paths = append(paths, e.Path)
	}
	if want := []string{"data.txt", "inside", "run.sh", "src", "src/main.c"}; !slices.Equal(paths, want) {
		t.Errorf("took %q, want %q", paths, want)
	}
	if notices := strings.Join(h.Notices, "\n"); len(h.Notices) != 4 || !strings.Contains(notices, `"pipe" is left out: neither a file nor a directory`) ||
		!strings.Contains(notices, `"src/out" is left out: a symbolic link that leads out of the submission`) {
		t.Errorf("notices:\n%s", notices)
	}
	to := t.TempDir()
	if err := h.CopyTo(dir, to); err != nil {
		t.Fatal(err)
	}
	copied, err := intake.Scan(to, limits)
	if err != nil || copied.Hash != h.Hash || len(copied.Notices) != 0 {
		t.Errorf("the copy differs: %v, %v", copied, err)
	}
	info, err := os.Stat(filepath.Join(to, "run.sh"))
	if err != nil || info.Mode().Perm() != 0o755 {
		t.Errorf("run.sh cannot be run any more: %v, %v", info, err)
	}

	for what, change := range map[string]func() error{
		"content": func() error { return os.WriteFile(filepath.Join(to, "data.txt"), []byte("z"), 0o644) },
		"mode":    func() error { return os.Chmod(filepath.Join(to, "run.sh"), 0o644) },
		"name":    func() error { return os.Rename(filepath.Join(to, "data.txt"), filepath.Join(to, "data")) },
		"link": func() error {
			return errors.Join(os.Remove(filepath.Join(to, "inside")), os.Symlink("src", filepath.Join(to, "inside")))
		},
	} {
		before, err := intake.Scan(to, limits)
		if err != nil {
			t.Fatal(err)
		}
		if err := change(); err != nil {
			t.Fatal(err)
		}
		if after, err := intake.Scan(to, limits); err != nil || after.Hash == before.Hash {
			t.Errorf("a changed %s gives the same hash (%v)", what, err)
		}
	}
	for _, c := range []struct {
		limits suite.Limits
		want   string
	}{
		{suite.Limits{Bytes: 10, Files: 100}, "its files are larger than 10 bytes"},
		{suite.Limits{Bytes: 1 << 20, Files: 2}, "it has more than 2 files"},
	} {
		var no *score.RejectedError
		if _, err := intake.Scan(dir, c.limits); !errors.As(err, &no) || no.Why != c.want {
			t.Errorf("%+v: %v, want %q", c.limits, err, c.want)
		}
	}
}

func TestOnlyALimitThatTheSuiteNamesRejects(t *testing.T) {
	onlyBytes := suite.Limits{FilesByDefault: true}
	if _, rejected := errors.AsType[*score.RejectedError](intake.TooLarge(onlyBytes)); !rejected {
		t.Errorf("too large: %v", intake.TooLarge(onlyBytes))
	}
	if held, _ := errors.AsType[*score.HeldError](intake.TooManyFiles(onlyBytes)); held == nil || held.Reason != score.DefaultSize {
		t.Errorf("too many files: %v", intake.TooManyFiles(onlyBytes))
	}
}
