package suite

import (
	"path/filepath"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/internal/testenv"
)

// A stored result is taken over if the gist of its files is the same.
func TestTitlesAreNoPartOfTheGist(t *testing.T) {
	gistOf := func(text string) string {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, map[string]string{"t.csv": text})
		p, err := new(plan.Options).Read(filepath.Join(dir, "t.csv"))
		if err != nil {
			t.Fatal(err)
		}
		return hashInputs(p, true)
	}

	plain := gistOf("Set Number,Transactions,Live Nodes\n# remark\n1,\"(1, 2, 3)\",\n,(1),\n")
	if gistOf("Set Number,Transactions,Live Nodes,Title\n# remark\n1,\"(1, 2, 3)\",,a transfer\n,(1),,\n") != plain {
		t.Error("titles change the gist")
	}
	if gistOf("Set Number,Transactions,Live Nodes,Title\n# remark\n1,\"(1, 2, 4)\",,a transfer\n,(1),,\n") == plain {
		t.Error("another amount leaves the gist")
	}
}
