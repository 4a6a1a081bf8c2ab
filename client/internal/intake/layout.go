package intake

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/project"
)

const (
	// maxWrappers is how many folders may enclose a project.
	maxWrappers = 6
	// maxSurveyed bounds the search in a submission whose size is not checked yet.
	maxSurveyed = 200_000
)

// Content says what a directory contains. Paths are relative to it.
type Content struct {
	HasSource bool
	// Manifests are the folders with a manifest that lie nearest to the top.
	Manifests []string
	archives  []string
}

// Survey searches a directory without following links. It skips what cannot be read.
func Survey(dir string) Content {
	var c Content
	seen, nearest := 0, maxWrappers
	_ = filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error {
		if seen++; seen > maxSurveyed {
			return fs.SkipAll
		}
		if err != nil || file == dir {
			return nil
		}
		name := filepath.ToSlash(file[len(dir)+1:])
		switch depth := strings.Count(name, "/"); {
		case d.IsDir() && (isJunk(name) || d.Name() == "node_modules" || d.Name() == "results"):
			return fs.SkipDir
		case d.IsDir() || isJunk(name):
		case project.IsManifest(d.Name()) && depth <= nearest:
			if depth < nearest {
				nearest, c.Manifests = depth, nil
			}
			c.Manifests = slices.Compact(append(c.Manifests, path.Dir(name)))
		case isArchive(name) && d.Type().IsRegular():
			c.archives = append(c.archives, name)
		case sourceFile.MatchString(d.Name()):
			c.HasSource = true
		}
		return nil
	})
	return c
}

// Unwrap returns the folder that holds the project, relative to dir: it descends while there is a single
// folder with nothing but documents beside it. It does not enter a folder that the commands refer to.
func Unwrap(dir, commands string) string {
	inner := "."
	for range maxWrappers {
		entries, _ := os.ReadDir(filepath.Join(dir, inner)) // copying reports the error
		entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool {
			return isJunk(e.Name()) || document.MatchString(e.Name()) && !isProjectFile(e.Name()) || !e.IsDir() && isArchive(e.Name())
		})
		if len(entries) > 1 { // a report may have a folder of its own
			entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool {
				return e.IsDir() && !Survey(filepath.Join(dir, inner, e.Name())).HasSource
			})
		}
		if len(entries) != 1 || !entries[0].IsDir() || belongsToProject(filepath.Join(dir, inner, entries[0].Name()), commands) {
			break
		}
		inner = filepath.Join(inner, entries[0].Name())
	}
	return inner
}

func belongsToProject(folder, commands string) bool {
	name := regexp.QuoteMeta(strings.ToValidUTF8(filepath.Base(folder), "?"))
	usedAsFolder := regexp.MustCompile(`(^|[\s'"=]|\./)` + name + `/|(cd|-C|-m|-cp|--prefix) +(\./)?` + name + `\b|go (build|run|install) .*\./` + name + `(\s|$)`)
	if usedAsFolder.MatchString(commands) {
		_, err := os.Stat(filepath.Join(folder, filepath.Base(folder)))
		return err != nil // in bank/bank, they mean the inner one
	}
	hasBuildFile := slices.ContainsFunc([]string{"go.mod", "package.json", "pom.xml", "Cargo.toml"}, func(file string) bool {
		_, err := os.Lstat(filepath.Join(folder, file))
		return err == nil
	})
	return projectPart.MatchString(filepath.Base(folder)) && !hasBuildFile
}

// IsProject reports whether a directory has source or build files at its top.
func IsProject(dir string) bool {
	entries, _ := os.ReadDir(dir) // copying reports the error
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return !isJunk(e.Name()) && isProjectFile(e.Name()) })
}
