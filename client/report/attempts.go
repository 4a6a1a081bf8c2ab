package report

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// AttemptsDir is the directory, in a results directory, with the attempts that do not count. 1 is the
// results directory of first attempts, 2 that of second ones.
const AttemptsDir = "tries"

// earlier is a results directory of attempts that do not count, each of another set.
type earlier struct {
	*Recorder
	run      record.Run
	verdicts []result.SetVerdict
}

// WriteAttempt writes an attempt that does not count into a results directory of its own. number is 1 for the
// first attempt of a set.
func (r *Recorder) WriteAttempt(run *record.Run, number int, set *record.Set, v *result.SetVerdict) error {
	if number > len(r.attempts) {
		name := path.Join(AttemptsDir, strconv.Itoa(number))
		if err := r.newAttempts(name); err != nil {
			return cannotWrite(name, err)
		}
		recorder := NewRecorder(filepath.Join(r.dir, filepath.FromSlash(name)))
		recorder.toRun = "../../"
		r.attempts = append(r.attempts, &earlier{Recorder: recorder})
	}
	t := r.attempts[number-1]
	sets := append(t.run.Sets, *set)
	t.run, t.verdicts = *run, append(t.verdicts, *v)
	t.run.Sets, t.run.NotRun = sets, nil
	t.run.CutOff = true // an attempt may have passed, and no file says so of a run before its end
	return t.Write(&t.run, t.verdicts)
}

// newAttempts makes a results directory with the same input files, so that it can be checked again.
func (r *Recorder) newAttempts(name string) error {
	root, err := os.OpenRoot(r.dir)
	if err != nil {
		return err
	}
	defer root.Close()
	if err := root.MkdirAll(name, 0o755); err != nil {
		return err
	}
	topologies, err := fs.Glob(root.FS(), strings.TrimSuffix(plan.TopologyInput, ".yaml")+"*.yaml")
	if err != nil {
		return err
	}
	for _, input := range append(topologies, plan.TestSetInput, plan.ExpectedInput, plan.CourseInput) {
		data, err := root.ReadFile(input)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil {
			err = root.WriteFile(path.Join(name, input), data, 0o644)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

var verdictVerbs = map[result.Verdict]string{result.Pass: "passed", result.Fail: "failed"}

// Tried says what an attempt came to that does not count, as the end of a sentence. and is what follows
// from it, such as "runs again".
func Tried(t *record.Attempt, and string) string {
	text := cmp.Or(verdictVerbs[result.Verdict(t.Verdict)], "had no clear result")
	switch {
	case t.Reason != "":
		text += " " + t.Reason + ", and " + and
	case t.Overlapped:
		text += " while other sets ran, which may have slowed it, and " + and
	default:
		text += fmt.Sprintf(" on a busy machine (%s times slower than when idle), and %s", number(t.Contention), and)
	}
	for i, x := range t.Found {
		f := result.Finding{Title: x.Title, Line: x.Line, Command: x.Command, Evidence: x.Evidence}
		text += []string{": ", ". Also "}[min(i, 1)] + f.Title
		if where := f.Where(); where != "" {
			text += "; " + where
		}
	}
	return oneLine(text, maxMessage)
}

// triedTexts returns a sentence for each attempt of a set that does not count.
func triedTexts(earlier []record.Attempt) (list []string) {
	for i := range earlier {
		list = append(list, fmt.Sprintf("Attempt %d %s", i+1, Tried(&earlier[i], "does not count")))
	}
	return list
}

// runAgain says which sets of a section were run again, or returns "".
func (s *Section) runAgain() string {
	var sets []string
	text := "repeated because the machine was busy"
	for i := range s.Sets {
		if set := &s.Sets[i]; len(set.Earlier) > 0 && !set.Skipped {
			if slices.ContainsFunc(set.Earlier, func(t record.Attempt) bool { return t.Reason != "" }) {
				text = "repeated"
			}
			if s.isSet(set) {
				return text
			}
			sets = append(sets, strconv.Itoa(set.Set))
		}
	}
	if len(sets) == 0 {
		return ""
	}
	return text + ": set " + strings.Join(slices.Compact(sets), ", ")
}
