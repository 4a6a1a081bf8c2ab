package grade_test

import (
	"archive/zip"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"paxbank/client/grade/intake"
	"paxbank/client/grade/suite"
)

func TestTheCopyOfAnArchiveKeepsTimes(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	old := time.Date(2020, 1, 2, 3, 4, 6, 0, time.UTC)
	file, err := os.Create(filepath.Join(t.TempDir(), "ann.zip"))
	must(err)
	archive := zip.NewWriter(file)
	for name, modified := range map[string]time.Time{"bank": old, "bank.c": time.Now().Add(time.Hour)} {
		_, err := archive.CreateHeader(&zip.FileHeader{Name: name, Modified: modified})
		must(err)
	}
	must(errors.Join(archive.Close(), file.Close()))
	dir, _, err := intake.Submission{Parts: []intake.Part{{Path: file.Name()}}}.Unpack(t.TempDir(), intake.Limits{Bytes: 1 << 20, Files: 9})
	must(err)
	files, err := intake.Scan(dir, suite.Limits{Bytes: 1 << 20, Files: 9})
	must(err)
	work := t.TempDir()
	must(files.CopyTo(dir, work))
	product, errProduct := os.Stat(filepath.Join(work, "bank"))
	source, errSource := os.Stat(filepath.Join(work, "bank.c"))
	must(errors.Join(errProduct, errSource))
	if !product.ModTime().Equal(old) || source.ModTime().After(time.Now()) {
		t.Errorf("the product is from %s, and its source from %s", product.ModTime(), source.ModTime())
	}
}
