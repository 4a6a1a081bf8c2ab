package testenv

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestBuildSaysWhatIsWrong(t *testing.T) {
	if runtime.GOOS == "windows" {
		Unsupported(t, "run.sh needs bash")
	}
	const compiler = `case $1 in version) echo go version go1.100.1 ;; build) printf 'a/b\nb.go:1: wrong\n' >&2; exit 1 ;; esac`
	for _, c := range []struct {
		name, program, want string
		code, lines         int
	}{
		{"missing", "exit 127", "needs Go 1.26 or newer, but none is in PATH", 69, 1},
		{"too old", "echo go version go1.9.7 linux/amd64", "but this is Go 1.9", 69, 1},
		{"cannot update itself", `[ "$GOTOOLCHAIN" = local ] && echo go version go1.22.1`, "but this is Go 1.22", 69, 1},
		{"wrong source", compiler, "b.go:1: wrong", 1, 2},
	} {
		dir := t.TempDir()
		files := map[string]string{"go.mod": "module m\n\ngo 1.26.0\n", "go": "#!/bin/sh\n" + c.program}
		for _, name := range []string{"run.sh", "internal/tools/build.sh", "internal/tools/env.sh"} {
			files[name] = ReadFile(t, ModuleRoot(t), name)
		}
		WriteFiles(t, dir, files)
		if err := os.Chmod(filepath.Join(dir, "go"), 0o755); err != nil {
			t.Fatal(err)
		}
		out, code := Try(t, dir, "env", "GO=./go", "GOTOOLCHAIN=auto", "bash", "run.sh")
		if code != c.code || !strings.Contains(out, c.want) || strings.Count(out, "\n") != c.lines {
			t.Errorf("%s: exit code %d after\n%s", c.name, code, out)
		}
	}
}
