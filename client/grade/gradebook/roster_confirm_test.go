package gradebook

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/grade/gradetest"
)

func TestEncodingsOfConfirmations(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, gradetest.Files{"stored": "Jos\xe9: [Ren\xe9e, Zoë]\n", "cut": "\xff\xfe#\x00a"})

	got, err := readConfirmations(filepath.Join(dir, "stored"))
	if err != nil || !slices.Equal(got["José"], []string{"Renée", "Zoë"}) {
		t.Errorf("Windows-1252: got %q, %v", got, err)
	}
	if _, err := readConfirmations(filepath.Join(dir, "cut")); err == nil || !strings.Contains(err.Error(), "cut:1: file begins as UTF-16") {
		t.Errorf("UTF-16 that is cut in a comment: got %v", err)
	}
}
