package build

import (
	"bytes"
	"os"
	"path"
	"slices"
	"strings"

	"paxbank/client/grade/intake"
	"paxbank/client/support/sandbox"
	"paxbank/internal/textfile"
)

const (
	// maxSource is the size above which a file is not taken for a student's source, in bytes.
	maxSource = 1 << 20
	// maxFilesRead bounds the names of an output that are looked up, and maxNamesakes the files for each.
	maxFilesRead = 30
	maxNamesakes = 10
)

// ownFiles returns the submitted files that a program may mean by a name. A file is not the student's if
// the suite has provided it, the build has rewritten it, or it is a copy of a library.
func (c *Copy) ownFiles() ownFiles {
	known := map[string][]ownFile{}
	// Scripts are repaired in the copy, and may get another first line.
	plain := func(text []byte) []byte {
		text = bytes.ReplaceAll([]byte(textfile.Decode(text)), []byte("\r"), nil)
		if bytes.HasPrefix(text, []byte("#!")) {
			_, text, _ = bytes.Cut(text, []byte("\n"))
		}
		return text
	}
	return func(file string) []ownFile {
		if _, ok := known[file]; ok || len(known) == maxFilesRead {
			return known[file]
		}
		known[file] = nil
		for _, name := range named(c.Files, file) {
			if built := readRegular(c.Work, name); built != nil && bytes.Equal(plain(built), plain(readRegular(c.Root, name))) && !c.Suite.Provides(name) {
				known[file] = append(known[file], ownFile{name, built})
			}
		}
		return known[file]
	}
}

// ownNames returns the name of the submission, and the paths of its files.
func (c *Copy) ownNames() []string {
	own := []string{c.Name}
	for _, e := range c.Files.Entries {
		own = append(own, e.Path)
	}
	return own
}

// libraryDirs hold code that others wrote.
var libraryDirs = []string{"node_modules", "vendor", "site-packages"}

// named returns the files that a program may mean by a name, in whichever directory it ran.
func named(h *intake.Files, file string) (names []string) {
	file = path.Clean(strings.TrimSpace(file))
	exact, isExact := strings.CutPrefix(file, sandbox.WorkDir+"/")
	for strings.HasPrefix(file, "../") {
		file = file[len("../"):]
	}
	for _, e := range h.Entries {
		matches := isExact && e.Path == exact || strings.HasSuffix("/"+e.Path, "/"+file)
		if matches && len(names) < maxNamesakes && !slices.ContainsFunc(strings.Split(e.Path, "/"), func(dir string) bool { return slices.Contains(libraryDirs, dir) }) {
			names = append(names, e.Path)
		}
	}
	return names
}

// readRegular returns the content of a file below dir, or nil. A build may have left anything in its place.
func readRegular(dir, name string) []byte {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil
	}
	defer root.Close()
	if info, err := root.Lstat(name); err != nil || !info.Mode().IsRegular() || info.Size() > maxSource {
		return nil
	}
	content, _ := root.ReadFile(name) // what cannot be read is no evidence
	return content
}
