package testenv

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"sync"
	"testing"
)

// Once marks a test whose result does not depend on the user, the sandbox or the optional programs, unless these
// change the given settings. CI runs the tests on several such machines, and skips this one when it has passed whole
// with the same settings. Elsewhere Once does nothing.
func Once(t testing.TB, settings ...any) {
	t.Helper()
	dir := os.Getenv(PassedDir)
	if dir == "" {
		return
	}
	key := sha256.Sum256(fmt.Appendln(nil, packageDir, t.Name(), settings))
	mark := filepath.Join(dir, fmt.Sprintf("%x", key))
	if _, err := os.Stat(mark); err == nil {
		t.Skip(PassedPrefix)
	}
	t.Cleanup(func() {
		_, isPartial := partial.Load(t.Name())
		if t.Failed() || t.Skipped() || isPartial {
			return
		}
		_ = os.WriteFile(mark, nil, 0o644) // without the mark, the test only runs again
	})
}

// packageDir is found at start, since tests may change their directory.
var packageDir, _ = os.Getwd()

// partial has the names of the tests of which a part was skipped.
var partial sync.Map

// skip skips a test. The tests that it is a part of then have not passed whole.
func skip(t testing.TB, reason string) {
	t.Helper()
	for name := t.Name(); name != "." && name != "/"; name = path.Dir(name) {
		partial.Store(name, true)
	}
	t.Skip(reason)
}
