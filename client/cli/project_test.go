package cli

import (
	"os"
	"testing"

	"paxbank/client/harness"
	"paxbank/internal/testenv"
)

func TestAProgramThatMayBeMistakenIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	const text = "node: ./node {id} {listen} {data}\n"
	testenv.WriteFiles(t, ".", map[string]string{"a/paxbank.yaml": text, "a/t.csv": "", "b/paxbank.yaml": text, "b/steps/t.csv": "", "t.csv": ""})
	own := &harness.Implementation{Name: "./node", Source: "a/paxbank.yaml", WorkDir: "a"}
	want := map[string]string{"a/t.csv": "", "t.csv": "", "b/steps/t.csv": own.Source}
	if os.Symlink("b/steps", "link") == nil { // Windows asks for a privilege
		want["link/t.csv"] = own.Source
	}

	for testSet, named := range want {
		if got := unexpectedProgram(own, testSet); got != named {
			t.Errorf("%s: got %q, want %q", testSet, got, named)
		}
		if got := unexpectedProgram(&harness.Implementation{Name: "./node"}, testSet); got != "" {
			t.Errorf("%s with --node-cmd: got %q", testSet, got)
		}
		if got := unexpectedProgram(&harness.Implementation{}, testSet); got != "reference server" {
			t.Errorf("%s on the reference server: got %q", testSet, got)
		}
	}
}
