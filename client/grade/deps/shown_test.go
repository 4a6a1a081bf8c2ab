package deps

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

func TestWithoutNamespacesNoLinkLeadsIntoTheStore(t *testing.T) {
	testenv.System(t)
	s := &Supplier{Request: Request{Store: t.TempDir(), Scratch: t.TempDir(), Policy: sandbox.Policy{Mode: sandbox.Auto}}}
	action, output, cache := strings.Repeat("a", 64), strings.Repeat("b", 64), t.TempDir()
	testenv.WriteFiles(t, s.Store, files{goObjects + "/" + output: "compiled"})
	if err := s.seedCache(cache, []string{"v1 " + action + " " + output + " 8 1\n"}); err != nil {
		t.Fatal(err)
	}
	object, err := filepath.EvalSymlinks(filepath.Join(cache, "bb", output+"-d"))
	if err != nil || testenv.ReadFile(t, object) != "compiled" || strings.HasPrefix(object, s.Scratch) != s.Policy.Alone() {
		t.Errorf("without namespaces: %t; the link leads to %s, %v", s.Policy.Alone(), object, err)
	}
}
