package grade

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// What must hold for scores and results after every command of a history.

func (w *world) readGrades(shard int) map[string]*score.Grade {
	grades := map[string]*score.Grade{}
	for _, who := range simStudents {
		g, err := store.Read(filepath.Join(w.results(shard), "submissions", who, store.GradeFile))
		if w.must(err); g != nil {
			grades[who] = g
		}
	}
	return grades
}

// inOrder returns the grades by name, so that a seed always finds the same violation first.
func inOrder(grades map[string]*score.Grade) (list []*score.Grade) {
	for _, who := range slices.Sorted(maps.Keys(grades)) {
		list = append(list, grades[who])
	}
	return list
}

func finishedResults(g *score.Grade) []score.SectionResult {
	if g == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Concat(g.Sections, g.Kept), func(r score.SectionResult) bool { return !r.Status.Final() })
}

// checkScores: each score is the right one, or is missing or marked as outdated. It is missing only for a reason.
func (w *world) checkScores(c command, before map[string]*score.Grade) {
	for _, g := range inOrder(w.stored[c.Shard]) {
		who, work := g.Submission, w.graded(g)
		got, want := gradetest.Points(g.Score), w.suite.score(work)
		named := slices.Contains(c.share(), who)
		if named && work != w.handedIn[who] && w.handedIn[who].flaw != tooLarge {
			w.fail("the grade of %s is for files that were replaced", who)
		}
		// The score of a group is for the last build, and no edit outdates what staff have set.
		setForGroup := w.suite.zeroGroup && work.flaw == noCompiler && g.BuildFailure() != nil
		if got != want && got != noScore && g.Stale() == "" && !setForGroup {
			w.fail("%s has %v points, want %v", who, got, want)
		}
		for i, sec := range w.suite.sections {
			if mayStillExecute := work.flaw == executesNothing && g.Score == nil; !mayStillExecute {
				w.checkSection(work, sec, &g.Sections[i])
			}
		}
		complete := named && c.Stop == "" && c.Budget == 0 && w.isHarmless(c.Trouble, work)
		known := c.Stop == "" && w.hasAllRuns(before[who], work)
		if (complete || known) && (got != want || g.Changes() != nil) {
			w.fail("%s has %v points and is outdated by %q, although all is there for %v", who, got, g.Changes(), want)
		}
		onlyCutShort := c.Trouble == "" || c.Trouble == noBuildSandbox || c.Trouble == workersEnded
		if got == noScore && want != noScore && onlyCutShort && !c.Merge && w.hadAllSections(before[who]) {
			w.fail("the score of %s has gone before its replacement is complete", who)
		}
		if c.Merge {
			w.checkMerged(c, g, before[who])
		}
	}
	for _, who := range c.share() {
		if w.stored[c.Shard][who] == nil {
			w.fail("%s has no grade", who)
		}
	}
}

func (w *world) checkSection(work handIn, sec simSection, r *score.SectionResult) {
	if r.Score == nil || r.Outdated != nil {
		return
	}
	if want := w.suite.sectionScore(work, sec); *r.Score != want {
		w.fail("%s has %v points in %s, want %v", work.who, *r.Score, sec.name, want)
	}
	if key, ran := w.runKeys[r.Key]; ran && r.Status == score.Graded && key != w.suite.runKey(work, sec) {
		w.fail("%s, %s: the runs are for %s, and not marked as outdated", work.who, sec.name, key)
	}
	if r.Status == score.Graded && len(r.Runs) != sec.repeats {
		w.fail("%s, %s: %d of %d runs count", work.who, sec.name, len(r.Runs), sec.repeats)
	}
}

// isHarmless reports whether a submission has to get its score in spite of a trouble.
func (w *world) isHarmless(t trouble, work handIn) bool {
	if t != registryDown {
		return t == "" || t == workerEndedOnce
	}
	losesPoints := func(sec simSection) bool { return w.suite.sectionScore(work, sec) != float64(sec.points) }
	fullPoints := work.download == unused && !slices.ContainsFunc(w.suite.sections, losesPoints)
	ownMistake := work.download == unused && (work.flaw == failsSet2 || work.flaw == flaky)
	return !work.fromRegistry() || work.flaw == badSyntax || fullPoints || ownMistake
}

// checkMerged: a merge takes the later files, and all that the shards have finished for them.
func (w *world) checkMerged(c command, g, before *score.Grade) {
	work := w.graded(g)
	for _, other := range []*score.Grade{before, w.stored[1][g.Submission], w.stored[2][g.Submission]} {
		if other != nil && g.Content != "" && w.graded(other).version > work.version {
			w.fail("the merge has given %s the grade of earlier files", work.who)
		}
		if c.Stop == "" && w.hasAllRuns(other, work) && (g.Score == nil || g.Changes() != nil) {
			w.fail("the merge has not taken the results of %s", work.who)
		}
	}
}

// needs returns how many sections have runs with a key, and how many runs these are.
func (w *world) needs(work handIn, key string) (sections, runs int) {
	for _, sec := range w.suite.sections {
		if w.suite.runKey(work, sec) == key {
			sections, runs = sections+1, runs+sec.repeats
		}
	}
	return sections, runs
}

// hasRuns reports whether a grade has a result for every section with a key. With settled, only those count that no
// retry could change.
func (w *world) hasRuns(g *score.Grade, work handIn, key string, settled bool) bool {
	missing, _ := w.needs(work, key)
	for _, r := range finishedResults(g) {
		clean := r.Score != nil && (r.Disruptions == nil || *r.Score < r.Max)
		if r.Status == score.Graded && w.runKeys[r.Key] == key && (clean || !settled) {
			missing--
		}
	}
	return missing <= 0
}

func (w *world) hasAllRuns(g *score.Grade, work handIn) bool {
	lacks := func(sec simSection) bool { return !w.hasRuns(g, work, w.suite.runKey(work, sec), true) }
	// A change of `manifest` marks a score as outdated, until the files show that it makes no difference.
	return !w.manifestWasNeeded && !slices.ContainsFunc(w.suite.sections, lacks)
}

// hadAllSections reports whether a grade has a settled score for each section, under its name and for its test set.
func (w *world) hadAllSections(g *score.Grade) bool {
	if g == nil || w.read == nil || g.Kept != nil {
		return false
	}
	return !slices.ContainsFunc(w.read.Sections, func(sec suite.Section) bool {
		r := g.Section(sec.Name)
		return r == nil || r.Score == nil || r.Disruptions != nil || r.Inputs != sec.Inputs
	})
}

// noteReasons notes what a command allows to run again.
func (w *world) noteReasons(c command) {
	if c.Again || c.Merge {
		clear(w.finishedRuns)
	}
	for _, who := range c.share() {
		if c.Again {
			w.askedAgain[who] = true
		}
	}
}

// mayRunAgain reports whether --again holds for a student. One that was not completed waits in the grade.
func (w *world) mayRunAgain(c command, who string) bool {
	waits := slices.ContainsFunc(finishedResults(w.stored[c.Shard][who]), func(r score.SectionResult) bool { return r.Again })
	return c.Again || w.askedAgain[who] && waits
}

func (w *world) checkBuildIsDue(c command, work handIn) {
	if !w.mayRunAgain(c, work.who) && w.hasAllRuns(w.stored[c.Shard][work.who], work) {
		w.fail("%s is built again without a reason", work.who)
	}
}

// checkRunIsDue: nothing runs again without a reason. known is the kind of fault that the build has shown, or "".
func (w *world) checkRunIsDue(c command, key string, work handIn, known score.DisruptionKind) {
	g := w.stored[c.Shard][work.who]
	_, runs := w.needs(work, key)
	disruptionStays := !slices.ContainsFunc(finishedResults(g), func(r score.SectionResult) bool {
		return w.runKeys[r.Key] == key && !slices.ContainsFunc(r.Disruptions, func(f score.Disruption) bool { return f.Kind == known })
	})
	// A section that has waited for a download or for space is repeated with all its runs.
	retried := slices.ContainsFunc(finishedResults(g), func(r score.SectionResult) bool {
		return w.runKeys[r.Key] == key && r.Score == nil && r.Disruptions != nil
	})
	switch {
	case w.finishedRuns[runAt{c.Shard, key}] >= runs && !retried:
		w.fail("a run that was finished is repeated: %s", key)
	case disruptionStays && !c.Again && w.hasRuns(g, work, key, false):
		w.fail("the sets run again although the failure has not gone: %s", key)
	case !w.mayRunAgain(c, work.who) && w.hasRuns(g, work, key, true):
		w.fail("a finished section runs again without a reason: %s", key)
	}
}

// checkNothingIsLost: no finished result has gone without its replacement, and each has its runs and logs.
func (w *world) checkNothingIsLost(c command, before map[string]*score.Grade) {
	for _, who := range simStudents {
		g, dir := w.stored[c.Shard][who], filepath.Join(w.results(c.Shard), "submissions", who)
		now := finishedResults(g)
		for _, old := range finishedResults(before[who]) {
			mayReplace := c.Merge || slices.Contains(c.share(), who)
			stays := slices.ContainsFunc(now, func(r score.SectionResult) bool {
				sameSection := r.Name == old.Name || r.Inputs == old.Inputs
				isComplete := r.Score != nil || r.Reason() == score.NoMajority || r.Reason() == score.NoTransfer
				return r.Key == old.Key || mayReplace && sameSection && (isComplete || old.Score == nil)
			})
			if !stays {
				w.fail("%s: the result of %s has gone without a replacement", who, old.Name)
			}
		}
		for _, r := range now {
			w.checkRunsExist(dir, &r)
		}
		if g != nil && g.Build != nil && g.Build.Log != "" && len(w.runKeys) > 0 && w.text(dir, g.Build.Log) != who {
			w.fail("%s: the log of the build is not whole", who)
		}
	}
}

func (w *world) checkRunsExist(dir string, r *score.SectionResult) {
	for _, run := range r.Runs {
		if log, key := w.text(dir, run.Dir, runLog), w.runKeys[r.Key]; key != "" && log != key {
			w.fail("%s has the log of %q, want that of %q", run.Dir, log, key)
		}
		if _, err := os.Stat(filepath.Join(dir, run.Dir, record.HistoryFile)); run.Sets != nil {
			w.must(err)
		}
		if w.runKeys[r.Key] != "" {
			w.checkAttempts(dir, &run)
		}
	}
}

// checkAttempts: the attempts that were judged are exactly those in the grade, from which the reports are made.
func (w *world) checkAttempts(dir string, run *score.SectionRun) {
	var stored string
	for _, other := range run.Others {
		stored += verdictsOf(other.Sets)
	}
	stored += verdictsOf(run.Sets)
	if judged := w.text(dir, run.Dir, judgedLog); judged != stored {
		w.fail("%s: %q were judged, and the grade has %q", run.Dir, judged, stored)
	}
}

// verdictsOf lists the sets that have one. A changed expected file changes the verdicts, but not their number.
func verdictsOf(sets []score.SetRun) (list string) {
	for _, set := range sets {
		list += fmt.Sprintf("set %d; ", set.Set)
	}
	return list
}

// checkExitCode: 0 says that all has been done and that no expected row is wrong, and nothing else does.
func (w *world) checkExitCode(c command, code int) {
	done := !slices.ContainsFunc(w.suite.sections, func(sec simSection) bool { return w.suite.wrongExpected[sec.file] })
	done = done && (!w.suite.otherMaximum || c.Shard > 0)
	for _, g := range w.stored[c.Shard] { // also those that were not named
		isOutdated := g.Score != nil && (g.Stale() != "" || gradebook.Unreplaced(g) != nil)
		done = done && !isOutdated
	}
	for _, who := range c.share() {
		g := w.stored[c.Shard][who]
		if g == nil || g.Override != nil {
			continue
		}
		again := slices.ContainsFunc(g.Sections, func(r score.SectionResult) bool { return r.Again })
		done = done && g.Score != nil && g.Changes() == nil && !again
		if again && !c.disturbed() && g.Score != nil {
			w.fail("%s is still to run again", who)
		}
	}
	if c.Names != nil && len(c.share()) > 0 && code != result.ExitInterrupted && done != (code == result.ExitPass) {
		w.fail("exit code %d, and all is done: %t", code, done)
	}
}

// checkClassPage: a score that may have suffered stands out, and a grade without one says what to do.
func (w *world) checkClassPage(class *gradebook.Class) {
	rows := class.Overview().Submissions
	for i, g := range class.All() {
		lost := slices.ContainsFunc(g.Sections, func(r score.SectionResult) bool {
			return r.Status == score.Graded && r.Outdated == nil && r.Score != nil && *r.Score < r.Max
		})
		if lost && w.graded(g).download == refusedURL && rows[i].Doubts == nil {
			w.fail("%s has lost points beside a refused URL, and does not stand out", g.Submission)
		}
		if g.Score == nil && (rows[i].Next == "" || rows[i].Note == "") {
			w.fail("%s has no score, and the class page does not say why", g.Submission)
		}
	}
}
