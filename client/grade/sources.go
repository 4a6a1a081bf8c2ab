package grade

import (
	"os"
	"path/filepath"
	"slices"

	"paxbank/client/internal/identity"
)

// Identity is what a course site's download says about a submission: its site, ids, names, attempt and lateness.
type Identity = identity.Identity

// Source is a file or folder that a submission was read from.
type Source struct {
	Path   string `json:"path"`             // absolute
	Member string `json:"member,omitempty"` // in the download at Path
	// Relative is Path as seen from the directory of the class. It stays right if both are moved.
	Relative string `json:"relative,omitempty"`
}

// paths returns where the source may be now.
func (s Source) paths(classDir string) []string {
	if s.Relative == "" {
		return []string{s.Path}
	}
	return slices.Compact([]string{s.Path, filepath.Join(abs(classDir), s.Relative)})
}

// identify gives a grade what is known of its origin, from the last grading and from this one.
func (g *grader) identify(grade, old *Grade) {
	if old != nil {
		grade.Identity, grade.Sources = old.Identity, slices.Clone(old.Sources)
	}
	entry := grade.Submission
	if handedIn, collected := g.collected[entry]; collected && handedIn.Identity.Key != "" {
		grade.Identity = &handedIn.Identity
	} else if !collected {
		at := slices.IndexFunc(g.Submissions, func(dir string) bool { return filepath.Base(dir) == entry })
		if at < 0 {
			return
		}
		entry = g.Submissions[at]
	}
	for _, part := range g.handedIn(entry).Parts {
		source := Source{Path: part.Path, Member: part.Member}
		grade.Sources = slices.DeleteFunc(grade.Sources, func(s Source) bool { return s.Path == source.Path && s.Member == source.Member })
		source.Relative, _ = filepath.Rel(abs(g.classDir), part.Path) // there is none to another drive
		grade.Sources = append(grade.Sources, source)
	}
}

// storedGrades returns the grades in the directory of a class and in those of its shards. It skips what cannot
// be read, which grading reports.
func storedGrades(classDir string) (grades []*Grade) {
	shards, _ := filepath.Glob(filepath.Join(globEscape.Replace(classDir), shardsDir, "*")) // the pattern is valid
	for _, dir := range append([]string{classDir}, shards...) {
		entries, _ := os.ReadDir(filepath.Join(dir, "submissions"))
		for _, e := range entries {
			if grade, _ := readGrade(filepath.Join(dir, "submissions", e.Name(), GradeFile)); grade != nil {
				grades = append(grades, grade)
			}
		}
	}
	return grades
}

// storedSources returns the files and folders of every submission that the class has seen. Some may be gone.
func (g *grader) storedSources() (paths []string) {
	for _, grade := range storedGrades(g.classDir) {
		for _, source := range grade.Sources {
			paths = append(paths, source.paths(g.classDir)...)
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}
