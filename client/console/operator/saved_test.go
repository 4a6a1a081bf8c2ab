package operator

import (
	"testing"
	"testing/fstest"
)

// paxbank advises to remove the files that a bank has read and that are no programs.
func TestModulesAreNoSavedState(t *testing.T) {
	for name, want := range map[string]bool{"bank/node.py": true, "go.mod": true, "data/n1.json": false, "n1.db": false} {
		if got := isProgram(fstest.MapFS{name: {Data: []byte("text")}}, name); got != want {
			t.Errorf("%s is a program: %t", name, got)
		}
	}
}
