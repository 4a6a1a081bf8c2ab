package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/grade/gradebook"
	"paxbank/client/harness"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/support/lists"
)

// newestRun returns the run directory below results that was started last, or a class that was graded since. It passes over
// directories without a run, such as those of doctor.
func newestRun(results string) (string, error) {
	var started []string
	for _, parent := range slices.Concat(subdirectories(results), subdirectories(filepath.Join(results, watchDir))) {
		started = append(started, runsByTime(parent)...)
	}
	slices.SortStableFunc(started, func(a, b string) int {
		if byName := cmp.Compare(filepath.Base(b), filepath.Base(a)); byName != 0 {
			return byName
		}
		return compareWritten(b, a) // the test sets of one command have the same time
	})
	candidates := lists.Filtered(subdirectories(filepath.Join(results, "class")), isClass)
	if i := slices.IndexFunc(started, func(dir string) bool { return runIn(dir) != "" }); i >= 0 {
		candidates = append(candidates, runIn(started[i]))
	}
	if candidates != nil {
		return slices.MaxFunc(candidates, compareWritten), nil
	}
	return "", fmt.Errorf("no run in %s: run a test set first, or name a run directory", results)
}

// runsByTime returns the directories in parent whose names are times, the oldest first. A copy of latest is not among
// them.
func runsByTime(parent string) []string {
	return slices.DeleteFunc(subdirectories(parent), func(dir string) bool {
		isTime, _ := filepath.Match("[0-9]*T*Z*", filepath.Base(dir)) // the pattern is valid
		return !isTime
	})
}

// runIn returns the run that a directory stands for, or "". shrink, explore, diff and --repeat
// write several runs below theirs: of these it is the last that did not pass, or else the last.
func runIn(dir string) string {
	if _, ok := writtenAt(dir); ok && !exists(filepath.Join(dir, "repeat.json")) {
		return dir
	}
	if newest := harness.ResolveLatest(filepath.Join(dir, "latest")); exists(newest) {
		return runIn(newest)
	}
	var runs []string
	for _, sub := range subdirectories(dir) {
		if _, ok := writtenAt(sub); ok {
			runs = append(runs, sub)
		} else { // a finding of explore
			runs = append(runs, slices.DeleteFunc(subdirectories(sub), func(d string) bool { return !exists(filepath.Join(d, record.HistoryFile)) })...)
		}
	}
	if len(runs) == 0 || !exists(filepath.Join(runs[0], record.HistoryFile)) {
		return ""
	}
	slices.SortStableFunc(runs, func(a, b string) int { return cmp.Or(compareWritten(b, a), cmp.Compare(b, a)) })
	return runs[max(0, slices.IndexFunc(runs, didNotPass))]
}

// writtenAt returns when the record or the report in a directory was written, if it has one.
func writtenAt(dir string) (time.Time, bool) {
	for _, name := range []string{record.HistoryFile, report.HTMLFile, gradebook.ClassPageFile} {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil {
			return info.ModTime(), true
		}
	}
	return time.Time{}, false
}

func compareWritten(a, b string) int {
	first, _ := writtenAt(a)
	second, _ := writtenAt(b)
	return first.Compare(second)
}

func isClass(dir string) bool { return exists(filepath.Join(dir, gradebook.ClassPageFile)) }

func didNotPass(run string) bool {
	data, err := os.ReadFile(filepath.Join(run, report.SummaryFile))
	var summary struct{ Verdict result.Verdict }
	return err == nil && json.Unmarshal(data, &summary) == nil && summary.Verdict != result.Pass
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// subdirectories returns those of a directory, without links. One that cannot be read has none.
func subdirectories(dir string) (list []string) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if e.IsDir() {
			list = append(list, filepath.Join(dir, e.Name()))
		}
	}
	return list
}
