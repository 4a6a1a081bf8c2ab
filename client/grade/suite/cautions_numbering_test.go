package suite

import (
	"os"
	"slices"
	"testing"
	"testing/fstest"
)

func TestDescriptionsWithAnUntestedNumberingAreNamed(t *testing.T) {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"ann.yaml":       {Data: []byte("ask: [PrintDB] # sure: 6 balances right in a trial run\n")},
		"ann.yaml.draft": {Data: []byte("replicas: one\n")},
		"bob.yaml":       {Data: []byte("replicas: one\n")},
		"eve.yaml":       {Data: []byte("numbering: from_0 # sure: 6 balances right in a trial run\n")},
		"joe.yaml":       {Data: []byte("ask: [PrintDB]\n")},
	})
	if err != nil {
		t.Fatal(err)
	}

	if got, want := withUntestedNumbering(dir), []string{"ann.yaml", "bob.yaml"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
