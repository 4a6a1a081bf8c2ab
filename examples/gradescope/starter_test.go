package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/modfile"

	"paxbank/internal/testenv"
)

func TestOnlyAGoThatBuildsTheStarterIsPacked(t *testing.T) {
	for _, c := range []struct{ file, version, want string }{
		{"go/VERSION", "go1.26.8", "has go1.26.8, but the starter needs"},
		{"go/VERSION", "go1.9", "has go1.9, but"},
		{"go/VERSION", "go" + starterGo + "rc1", "the starter needs"},
		{"node/VERSION", "go1.100.0", "it lacks go/VERSION"},
		{"go/VERSION", "go" + starterGo + ".0", ""},
		{"go/VERSION", "go1.100.0", ""},
	} {
		var data bytes.Buffer
		compressed := gzip.NewWriter(&data)
		archive := tar.NewWriter(compressed)
		files := fstest.MapFS{c.file: {Data: []byte(c.version + "\ntime 2027-01-01T00:00:00Z\n")}}
		path := filepath.Join(t.TempDir(), "go.tar.gz")
		if err := errors.Join(archive.AddFS(files), archive.Close(), compressed.Close(), os.WriteFile(path, data.Bytes(), 0o644)); err != nil {
			t.Fatal(err)
		}

		if c.want == "" {
			if err := checkGoArchive(path); err != nil {
				t.Errorf("%s: %v", c.version, err)
			}
		} else if err := pack("suite.yaml", path+".zip", "amd64", path, defaults); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s in %s: got %v, want %q", c.version, c.file, err, c.want)
		}
	}
}

func TestTheModulesOfTheStarterArePacked(t *testing.T) {
	expectPacked(t, "today", testenv.ReadFile(t, "../starter-go/go.mod"))
}

// A class keeps the starter with which it began, also when staff upgrade.
func TestTheModulesOfTheReleasedStarterArePacked(t *testing.T) {
	expectPacked(t, "released", testenv.ReleasedFile(t, "examples/starter-go/go.mod"))
}

func expectPacked(t *testing.T, release, goMod string) {
	t.Helper()
	file, err := modfile.Parse("go.mod", []byte(goMod), nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, required := range file.Require {
		if !slices.Contains(starterModules, required.Mod.String()) {
			t.Errorf("starterModules lacks %s (%s)", required.Mod, release)
		}
	}
}
