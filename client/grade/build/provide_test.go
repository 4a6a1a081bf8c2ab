package build

import (
	"os"
	"path/filepath"
	"testing"

	"paxbank/client/grade/gradetest"
)

func TestProvide(t *testing.T) {
	from, to := t.TempDir(), t.TempDir()
	gradetest.Write(t, from, map[string]string{"proto/v1/a.proto": "ours", "tool": "tool"})
	gradetest.Write(t, to, map[string]string{"proto/v1/a.proto": "theirs", "proto/extra": "theirs", "mine": "theirs"})
	if err := provide(map[string]string{"proto": filepath.Join(from, "proto"), "bin/tool": filepath.Join(from, "tool")}, to); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"proto/v1/a.proto": "ours", "bin/tool": "tool", "mine": "theirs"} {
		if data, err := os.ReadFile(filepath.Join(to, name)); err != nil || string(data) != want {
			t.Errorf("%s: %q, %v; want %q", name, data, err, want)
		}
	}
	if _, err := os.Stat(filepath.Join(to, "proto/extra")); err == nil {
		t.Error("what the submission had under a provided name is still there")
	}
	if info, err := os.Stat(filepath.Join(to, "bin/tool")); err != nil || info.Mode().Perm() != 0o755 {
		t.Errorf("the tool cannot be run: %v, %v", info, err)
	}
}
