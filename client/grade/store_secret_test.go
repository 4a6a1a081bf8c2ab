package grade_test

import (
	"os"
	"path/filepath"
	"testing"

	"paxbank/client/grade/store"
)

// The secret of a class and its pseudonyms do not change, and only the owner can read
// the secret.
func TestSecret(t *testing.T) {
	dir := t.TempDir()
	one, err := store.Secret(dir)
	if err != nil {
		t.Fatal(err)
	}
	again, err := store.Secret(dir)
	if err != nil || store.Pseudonym(one, "ada") != store.Pseudonym(again, "ada") {
		t.Errorf("the pseudonym changed: %v", err)
	}
	other, err := store.Secret(t.TempDir())
	if err != nil || store.Pseudonym(one, "ada") == store.Pseudonym(other, "ada") || store.Pseudonym(one, "ada") == store.Pseudonym(one, "bob") {
		t.Errorf("pseudonyms are not apart: %v", err)
	}
	info, err := os.Stat(filepath.Join(dir, "secret"))
	if err != nil || info.Mode().Perm()&0o007 != 0 {
		t.Errorf("%v, %v", info.Mode(), err)
	}
	if err := os.WriteFile(filepath.Join(dir, "secret"), []byte("short"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := store.Secret(dir); err == nil {
		t.Error("a damaged secret was taken")
	}
}
