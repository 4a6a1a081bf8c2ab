package store

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/score"
	"paxbank/client/support/textfmt"
)

// ShardsDir is the directory of the shards in that of the class.
const ShardsDir = "shards"

// Paths returns where the source may be now.
func Paths(s score.Source, classDir string) []string {
	if s.Relative == "" {
		return []string{s.Path}
	}
	return slices.Compact([]string{s.Path, filepath.Join(disk.Abs(classDir), s.Relative)})
}

// All returns the grades in the directory of a class and in those of its shards. It skips what cannot
// be read, which grading reports.
func All(classDir string) (grades []*score.Grade) {
	shards, _ := filepath.Glob(filepath.Join(disk.GlobEscape.Replace(classDir), ShardsDir, "*")) // the pattern is valid
	for _, dir := range append([]string{classDir}, shards...) {
		entries, _ := os.ReadDir(filepath.Join(dir, "submissions"))
		for _, e := range entries {
			if grade, _ := Read(filepath.Join(dir, "submissions", e.Name(), GradeFile)); grade != nil {
				grades = append(grades, grade)
			}
		}
	}
	return grades
}

// GradeFile is the name of the grade in the results of a submission.
const GradeFile = "grade.json"

// Read reads a submission's grade. It returns nil if there is none, or if it has
// another version.
func Read(path string) (*score.Grade, error) {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("the grade %s cannot be read: %w", path, disk.Reason(err))
	}
	var g score.Grade
	if err := json.Unmarshal(data, &g); err != nil {
		return nil, fmt.Errorf("%s is not a valid grade: %w (remove it to grade the submission again)", path, err)
	}
	if g.Schema != score.Schema {
		return nil, nil
	}
	upgrade(&g)
	return &g, nil
}

// Write replaces the grade in the directory.
func Write(g *score.Grade, dir string) error {
	return disk.Replace(filepath.Join(dir, GradeFile), disk.Private, func(w io.Writer) error { return textfmt.JSON(w, g) })
}
