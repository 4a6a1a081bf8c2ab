package intake

import (
	"bytes"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/project"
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
	Archives  []string
	// Link is a file that may point to a project elsewhere, or "".
	Link string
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
			c.Archives = append(c.Archives, name)
		case project.IsSourceFile(d.Name()):
			c.HasSource = true
		case linkFile.MatchString(d.Name()):
			c.Link = name
		case depth == 0 && d.Type().IsRegular() && isUnnamedArchive(file):
			c.Archives = append(c.Archives, name)
		}
		return nil
	})
	return c
}

// isUnnamedArchive recognises an archive that has lost its extension, or the tar of .tar.gz. Documents are zip
// files too, but have an extension.
func isUnnamedArchive(file string) bool {
	if extension := filepath.Ext(file); extension != "" && extension != ".gz" {
		return false
	}
	head, _ := readHead(file) // copying reports the error
	return bytes.HasPrefix(head, []byte("PK\x03\x04")) || bytes.HasPrefix(head, []byte("\x1f\x8b"))
}

// Alternatives returns the folders and archives of a directory that may each be the project, if it is none
// itself: it has no build file, and at most scripts or notes beside them.
func Alternatives(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // copying reports the error
	for _, e := range entries {
		switch name := e.Name(); {
		case project.IsBuildFile(name) || project.IsManifest(name):
			return nil
		case isJunk(name) || projectPart.MatchString(name):
		case !e.IsDir() && isArchive(name), e.IsDir() && hasBuildFile(filepath.Join(dir, name)):
			names = append(names, name)
		}
	}
	return names
}

func hasBuildFile(dir string) bool {
	entries, _ := os.ReadDir(dir) // copying reports the error
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return project.IsBuildFile(e.Name()) })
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
	isModule := slices.ContainsFunc([]string{"go.mod", "package.json", "pom.xml", "Cargo.toml"}, func(file string) bool {
		_, err := os.Lstat(filepath.Join(folder, file))
		return err == nil
	})
	return projectPart.MatchString(filepath.Base(folder)) && !isModule
}

// IsProject reports whether a directory has source or build files at its top.
func IsProject(dir string) bool {
	entries, _ := os.ReadDir(dir) // copying reports the error
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return !isJunk(e.Name()) && isProjectFile(e.Name()) })
}

// holdsProjects reports whether a directory is no project itself, and has several folders or archives that may be.
func holdsProjects(dir string) bool {
	entries, _ := os.ReadDir(dir) // copying reports the error
	projects := slices.DeleteFunc(entries, func(e fs.DirEntry) bool {
		hasCode := isArchive(e.Name()) || e.IsDir() && Survey(filepath.Join(dir, e.Name())).HasSource
		return !hasCode || isJunk(e.Name()) || projectPart.MatchString(e.Name())
	})
	return len(projects) > 1 && !IsProject(dir)
}
