package report

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/userfile"
	"paxbank/internal/atomicfile"
	"paxbank/internal/trace"
)

// Recorder writes the files of a results directory during a run: history.jsonl, summary.json,
// summary.txt, performance.csv, the files that are rendered from its Grade and, for large sets,
// the side files. The history is appended to. The other files are replaced atomically, so that
// they are complete if the process is killed.
type Recorder struct {
	dir   string
	toRun string // see Grade.ToRun
	size  int64  // size of the history without the remains of a failed write
	sets  int    // number of sets in the history
	// traces is the same of the traces, and tracedSets the number of sets whose trace is there.
	traces     int64
	tracedSets int
	ended      bool // the last line of the history has been written
	// planned are the sets that are part of the grade before they have been run.
	planned []Planned
	// verdicts are those of the last Write.
	verdicts []result.SetVerdict
	// scored is the number of sets that the files with scores have.
	scored int
	// paged is the time of the run up to which the pages show it.
	paged    time.Duration
	sided    int        // number of sets that the side files are up to date with
	attempts []*earlier // by number of the attempt, from 1
	// written has the checksums of the files that a person may edit later.
	written userfile.Written
}

// NewRecorder returns a recorder for dir, which must exist and must not contain a history.
func NewRecorder(dir string) *Recorder { return &Recorder{dir: dir, written: userfile.Written{}} }

// Begin writes the grade with no points for the planned sets that have yet to run. The files therefore exist even if the
// run is killed immediately. It is called again if the plan grows, and then keeps the verdicts that Write has got.
func (r *Recorder) Begin(run *record.Run, planned []Planned) error {
	r.planned = planned
	return r.publish(gradeFiles(FromRun(run, r.verdicts, planned...)))
}

// Write appends the new sets of run to the history and writes the other files that are due.
// verdicts[i] is the verdict of run.Sets[i]. Sets that have been written must not change.
func (r *Recorder) Write(run *record.Run, verdicts []result.SetVerdict) error {
	r.verdicts = verdicts
	if r.complete(run) && largeSets(run.Sets) != nil { // Finish comes next, and writes the history beside the side files
		return nil
	}
	if err := errors.Join(r.history(run, false), r.appendTraces(run)); err != nil {
		return err
	}
	if !r.scoresDue(run) {
		return nil
	}
	r.scored = len(run.Sets)
	list := files(r.dir, run, verdicts, r.grade(run, verdicts))
	if !r.pagesDue(run, verdicts) {
		list = slices.DeleteFunc(list, func(f file) bool { return slices.Contains(pages, f.name) })
	}
	return r.replace(run, list)
}

func (r *Recorder) grade(run *record.Run, verdicts []result.SetVerdict) *Grade {
	g := FromRun(run, verdicts, r.planned...)
	g.ToRun = r.toRun
	return g
}

// complete reports whether all planned sets have ended.
func (r *Recorder) complete(run *record.Run) bool {
	return len(r.planned) > 0 && len(run.Sets) == len(r.planned)
}

// replace runs the jobs that record the sets, and then writes the files, so that no score is stored without
// its record. Meanwhile the files are rendered into memory. The side files are too large for that and have no scores,
// so they are written beside the jobs, and only if a large set has been added.
func (r *Recorder) replace(run *record.Run, list []file, jobs ...func() error) error {
	var side, rest []file
	for _, f := range list {
		if f.name != TransactionsFile && f.name != LogFile {
			rendered, render := f.inMemory()
			rest, jobs = append(rest, rendered), append(jobs, render)
		} else if largeSets(run.Sets[r.sided:]) != nil {
			side = append(side, f)
		}
	}
	if err := writeFiles(r.dir, side, jobs...); err != nil {
		return err
	}
	r.sided = len(run.Sets)
	return r.publish(rest)
}

// publish writes files, and then their checksums.
func (r *Recorder) publish(list []file) error {
	contents := make([]bytes.Buffer, len(list))
	for i, f := range list {
		list[i].write = func(w io.Writer) error { return f.write(io.MultiWriter(w, &contents[i])) }
	}
	if err := writeFiles(r.dir, list); err != nil {
		return err
	}
	for i, f := range list {
		r.written[f.name] = []string{userfile.Checksum(contents[i].Bytes())}
	}
	return r.written.Store(r.dir)
}

// pages are the files with the tables of every set.
var pages = []string{"summary.txt", MarkdownFile, HTMLFile}

// A file has all sets so far, so writing it after every set takes quadratic time. The history never lags.
const (
	// fewSets is the number of sets up to which that does not matter for scores, nor for the page of a failure.
	fewSets = 20
	// pagesEvery is how far the pages lag while sets pass.
	pagesEvery = 10 * time.Second
	// lagPerSet is how far any file lags, for each set in it. Writing thus takes a fixed share of a run.
	lagPerSet = time.Second
)

// overdue reports whether the pages lag too far. REQUIRES: the run has a set.
func (r *Recorder) overdue(run *record.Run) bool {
	sets := len(run.Sets)
	return run.Sets[sets-1].Ended-r.paged >= max(pagesEvery, time.Duration(sets)*lagPerSet)
}

// scoresDue reports whether the files other than the pages have to be written now.
func (r *Recorder) scoresDue(run *record.Run) bool {
	sets := len(run.Sets)
	return sets <= fewSets || sets >= 2*r.scored || r.overdue(run)
}

// pagesDue reports whether the pages have to be written now.
func (r *Recorder) pagesDue(run *record.Run, verdicts []result.SetVerdict) bool {
	last := min(len(run.Sets), len(verdicts)) - 1
	if r.complete(run) {
		return false // Finish comes next
	}
	if last < 1 {
		return true
	}
	urgent := verdicts[last].Verdict != result.Pass && last < fewSets
	if !urgent && !r.overdue(run) {
		return false
	}
	r.paged = run.Sets[last].Ended
	return true
}

// Finish is Write for a run that has ended.
func (r *Recorder) Finish(run *record.Run, verdicts []result.SetVerdict) error {
	records := func() error {
		err := errors.Join(r.history(run, true), r.appendTraces(run))
		for _, t := range r.attempts {
			t.run.CutOff = err != nil || len(run.NotRun) > 0
			err = cmp.Or(err, t.Finish(&t.run, t.verdicts))
		}
		return err
	}
	return r.replace(run, files(r.dir, run, verdicts, r.grade(run, verdicts)), records)
}

// history appends to history.jsonl. It first removes an incomplete line that a failed attempt
// may have left. Rewriting the whole file after every set would take quadratic time.
func (r *Recorder) history(run *record.Run, ended bool) error {
	if r.sets == len(run.Sets) && r.size > 0 && (r.ended || !ended) {
		return nil
	}
	err := r.append(record.HistoryFile, &r.size, func(w io.Writer) error {
		h := record.NewWriter(w)
		if r.size == 0 {
			h.Begin(run)
		}
		for i := r.sets; i < len(run.Sets); i++ {
			h.Set(&run.Sets[i])
		}
		if ended {
			h.End(run)
		}
		return h.Err()
	})
	if err == nil {
		r.sets, r.ended = len(run.Sets), ended
	}
	return err
}

// appendTraces appends the traces of new sets to trace.jsonl.gz.
func (r *Recorder) appendTraces(run *record.Run) error {
	var traces []byte
	for i := r.tracedSets; i < len(run.Sets); i++ {
		traces = append(traces, run.Sets[i].Trace...)
	}
	if len(traces) > 0 {
		err := r.append(trace.File, &r.traces, func(w io.Writer) error {
			_, err := w.Write(traces)
			return err
		})
		if err != nil {
			return err
		}
	}
	r.tracedSets = len(run.Sets)
	return nil
}

// append appends to a file whose valid size is *size, and updates that.
func (r *Recorder) append(name string, size *int64, write func(io.Writer) error) (err error) {
	// Nodes may have had access to the results directory. os.Root does not follow a
	// symbolic link that leads out of it. The other files are written by renaming.
	root, err := os.OpenRoot(r.dir)
	if err != nil {
		return cannotWrite(name, err)
	}
	defer root.Close()
	f, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return cannotWrite(name, err)
	}
	defer func() {
		if err = errors.Join(err, f.Close()); err != nil {
			err = cannotWrite(name, err)
		}
	}()
	if err := f.Truncate(*size); err != nil {
		return err
	}
	if _, err := f.Seek(*size, io.SeekStart); err != nil {
		return err
	}
	w := bufio.NewWriterSize(f, 1<<16)
	if err := write(w); err != nil {
		return err
	}
	if err := w.Flush(); err != nil {
		return err
	}
	if err := f.Sync(); err != nil {
		return err
	}
	end, err := f.Seek(0, io.SeekCurrent)
	if err != nil {
		return err
	}
	*size = end
	return nil
}

// Store writes all files of a results directory but the history, for a result that no Recorder has followed. g is the
// grade of the run.
func Store(dir string, run *record.Run, verdicts []result.SetVerdict, g *Grade) error {
	r := NewRecorder(dir)
	return r.replace(run, files(dir, run, verdicts, g))
}

// Rewrite writes the files of a run that was checked again into its results directory. If the
// content of a file changes, the previous version is kept as NAME.N.EXTENSION, with the lowest
// unused N; kept contains these names. extra contains further files, by name, that are replaced
// in the same way. Files that are rendered from the grade are kept only if a person may have
// changed them, since the summary contains the same information. The history is not changed.
func Rewrite(dir string, run *record.Run, verdicts []result.SetVerdict, extra map[string][]byte) (kept []string, err error) {
	var list []file
	for _, name := range slices.Sorted(maps.Keys(extra)) {
		list = append(list, file{name: name, write: func(w io.Writer) error {
			_, err := w.Write(extra[name])
			return err
		}})
	}
	written := userfile.ReadWritten(dir)
	for _, f := range append(list, files(dir, run, verdicts, FromRun(run, verdicts))...) {
		var fresh bytes.Buffer
		if err := f.write(&fresh); err != nil {
			return kept, cannotWrite(f.name, err)
		}
		stored := userfile.File{Path: filepath.Join(dir, f.name), Mode: 0o644}
		stored.Expendable = func(old []byte) bool { return f.rendered && written.Has(f.name, old) }
		earlier, err := stored.Replace(fresh.Bytes())
		if earlier != "" {
			kept = append(kept, filepath.Base(earlier))
			written[filepath.Base(earlier)] = written[f.name] // an unedited copy is paxbank's own too
		}
		if err != nil {
			return kept, cannotWrite(f.name, err)
		}
		written[f.name] = []string{userfile.Checksum(fresh.Bytes())}
	}
	return kept, written.Store(dir)
}

// writeAtomically replaces a file of a run in progress.
func writeAtomically(path string, write func(io.Writer) error) error {
	if err := atomicfile.Write(path, 0o644, write); err != nil {
		return cannotWrite(filepath.Base(path), err)
	}
	return nil
}

func cannotWrite(name string, err error) error { return fmt.Errorf("cannot write %s: %w", name, err) }
