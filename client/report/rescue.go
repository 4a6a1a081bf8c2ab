package report

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"paxbank/client/input/plan"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
	"paxbank/client/support/userfile"
	"paxbank/internal/trace"
)

// recordNames are patterns for the files of a run that have no checksum: its inputs and records, and what a killed
// write has left. A name that is missing here only leads to a copy.
var recordNames = []string{
	plan.TestSetInput, plan.CourseInput, plan.GivenInput, plan.ExpectedInput, "expected.[0-9]*.csv", "topology*.yaml",
	record.HistoryFile, trace.File, SummaryFile, "summary.[0-9]*.json", TransactionsFile, LogFile,
	"merged.log", "items.csv", "explore.csv", "repeat.json", "REDUCED.csv", "REDUCED.expected.csv",
	userfile.WrittenFile, ".program", ".*.*.[0-9]*",
}

// nodeDirs are patterns for the directories of a run into which the tested program writes, under names of its choice.
var nodeDirs = []string{"nodes", "data", "data-group-*", "project-logs", "speed"}

// Rescue copies what a person has added or changed in a directory of runs, before that is removed. A copy gets the
// same relative path in the directory to. It returns the number of such files. The directories of nodes are not searched.
func Rescue(runs, to string) (count int, err error) {
	err = filepath.WalkDir(runs, func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil || path == runs {
			return err
		}
		dir, name := filepath.Dir(path), entry.Name()
		inRun := dir != filepath.Clean(runs)
		if entry.IsDir() && inRun && matches(nodeDirs, name) {
			return fs.SkipDir
		}
		if !entry.Type().IsRegular() || inRun && matches(recordNames, name) {
			return nil
		}

		relative, _ := filepath.Rel(runs, path) // it lies below
		file := userfile.File{Path: path, CopyName: userfile.Numbered(filepath.Join(to, relative))}
		file.Expendable = func(old []byte) bool { return userfile.ReadWritten(dir).Has(name, old) }
		kept, err := file.Keep()
		if kept != "" {
			count++
		}
		return err
	})
	return count, err
}

// RescueNote tells the user of the copies of Rescue.
func RescueNote(count int, to string) string {
	return fmt.Sprintf("%s of earlier runs may have been added or changed by hand: see %s", textfmt.Count(count, "file"), to)
}

func matches(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		matched, _ := filepath.Match(pattern, name) // the patterns are well-formed
		return matched
	})
}
