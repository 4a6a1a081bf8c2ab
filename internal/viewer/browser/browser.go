// Package browser runs the tests of pages in a browser: programs for Node.js that drive
// Chromium. It is for tests only.
package browser

import (
	"os"
	"os/exec"
	"testing"

	"paxbank/internal/testenv"
)

// Run runs the tests in a directory with the environment env, or skips the test and says what
// is missing. root is the root of the module. The tests get the path of the browser in CHROMIUM.
func Run(t *testing.T, root, dir string, env ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "node", "--test", dir+"/")
	cmd.Dir = root
	cmd.Env = append(append(os.Environ(), "CHROMIUM="+Find(t, root)), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// Find returns the program of the browser, or skips the test.
func Find(t *testing.T, root string) string {
	t.Helper()
	testenv.Long(t)
	testenv.NeedNodeModules(t, "internal/viewer")
	if path := os.Getenv("CHROMIUM"); path != "" {
		return path
	}
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	testenv.Missing(t, "chromium", "apt-get install chromium, or name it in CHROMIUM")
	return ""
}
