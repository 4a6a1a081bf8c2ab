package grade_test

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"paxbank/client/grade/disk"
	"paxbank/internal/testenv"
)

func TestPublishKeepsOnlyWhatAPersonHasChanged(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "book.csv")
	for _, step := range []struct{ edit, content, copy string }{
		{"from before the checksums", "one", "book.1.csv"},
		{"", "two", ""},
		{"", "three", ""},
		{"a remark", "three", "book.2.csv"},
		{"another", "", "book.3.csv"},
		{"", "four", ""},
		{"", "", ""},
	} {
		if step.edit != "" {
			if err := os.WriteFile(path, []byte(step.edit), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		var write func(io.Writer) error
		if step.content != "" {
			write = disk.Writing([]byte(step.content))
		}
		notes, err := disk.Publish(dir, disk.Output{Name: "book.csv", Write: write})
		if got, _ := os.ReadFile(path); err != nil || string(got) != step.content || (notes == nil) != (step.copy == "") {
			t.Fatalf("%v: the file has %q; %q, %v", step, got, notes, err)
		}
		if step.copy != "" && testenv.ReadFile(t, filepath.Join(dir, step.copy)) != step.edit {
			t.Errorf("%v: the edit is lost", step)
		}
	}
}
