package store

import (
	"os"
	"path/filepath"
	"testing"
)

// The secret of a class and its pseudonyms do not change, and only the owner can read
// the secret.
func TestSecret(t *testing.T) {
	dir := t.TempDir()
	one, err := Secret(dir)
	if err != nil {
		t.Fatal(err)
	}
	again, err := Secret(dir)
	if err != nil || Pseudonym(one, "ada") != Pseudonym(again, "ada") {
		t.Errorf("the pseudonym changed: %v", err)
	}
	other, err := Secret(t.TempDir())
	if err != nil || Pseudonym(one, "ada") == Pseudonym(other, "ada") || Pseudonym(one, "ada") == Pseudonym(one, "bob") {
		t.Errorf("pseudonyms are not apart: %v", err)
	}
	info, err := os.Stat(filepath.Join(dir, secretFile))
	if err != nil || info.Mode().Perm()&0o007 != 0 {
		t.Errorf("%v, %v", info.Mode(), err)
	}
	if err := os.WriteFile(filepath.Join(dir, secretFile), []byte("short"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Secret(dir); err == nil {
		t.Error("a damaged secret was taken")
	}
}
