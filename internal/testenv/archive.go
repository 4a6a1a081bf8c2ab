package testenv

import (
	"archive/tar"
	"archive/zip"
	"compress/gzip"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"
)

// Zip returns a zip archive of texts by name.
func Zip(t testing.TB, files map[string]string) string {
	t.Helper()
	var archive strings.Builder
	w := zip.NewWriter(&archive)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		file, err := w.Create(name)
		if err == nil {
			_, err = io.WriteString(file, files[name])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return archive.String()
}

// TarGz returns a tar.gz archive of texts by name. A text "-> target" is a symbolic link.
func TarGz(t testing.TB, files map[string]string) string {
	t.Helper()
	var archive strings.Builder
	compressed := gzip.NewWriter(&archive)
	w := tar.NewWriter(compressed)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		h, text := &tar.Header{Name: name, Mode: 0o644}, files[name]
		if target, link := strings.CutPrefix(text, "-> "); link {
			h.Typeflag, h.Linkname, text = tar.TypeSymlink, target, ""
		}
		h.Size = int64(len(text))
		err := w.WriteHeader(h)
		if err == nil {
			_, err = io.WriteString(w, text)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(w.Close(), compressed.Close()); err != nil {
		t.Fatal(err)
	}
	return archive.String()
}
