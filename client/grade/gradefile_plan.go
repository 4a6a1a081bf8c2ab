package grade

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"paxbank/client/grade/build"
	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
)

// agenda is what a grading has to do for a submission.
type agenda struct {
	attempts []*attempt // of the sections that have to run, in the order of the suite
	// before is the score before stored runs were checked again, or nil.
	before *float64
}

// examine notes what has been read of a submission, and returns the attempts that its files call for. readErr is what
// reading has ended with. With an error, the attempts cannot run.
func (f *gradeFile) examine(src *source, readErr error) (agenda, error) {
	f.grade.Fetched = f.grade.Fetched || f.class.Fetch
	f.grade.Added = f.class.Suite.Added()
	var todo agenda
	_, rejected := errors.AsType[*score.RejectedError](readErr)
	_, held := errors.AsType[*score.HeldError](readErr)
	if unreadable := readErr != nil && !rejected && !held; unreadable { // nothing new is known of it
		for i := range f.grade.Sections {
			todo.attempts = append(todo.attempts, f.class.newAttempt(i))
		}
		return todo, readErr
	}

	besideChanged := f.besideChanged(src)
	f.grade.Notices = src.notices
	if src.content() != f.grade.Content || readErr != nil {
		f.grade.Content, f.grade.Started = src.content(), time.Now().UTC()
	}
	f.grade.OuterFiles = cmp.Or(src.beside, &intake.Files{}).Hash
	if readErr == nil {
		return f.plan(src, f.class.Again || besideChanged)
	}

	// No command starts it, so its results must get another fingerprint than a run would.
	unusable := intake.Commands{Build: src.supplied}
	f.compare(unusable, src.supplied)
	for i := range f.grade.Sections {
		todo.attempts = append(todo.attempts, f.begin(i, unusable, src.supplied))
	}
	return todo, readErr
}

// besideChanged reports whether only the files beside the project differ from those of the last grading.
func (f *gradeFile) besideChanged(src *source) bool {
	sameProject := src.content() == cmp.Or(f.last, f.grade).Content
	return sameProject && src.beside != nil && f.grade.OuterFiles != "" && f.grade.OuterFiles != src.beside.Hash
}

// fingerprint returns all that the runs of a section depend on.
func (f *gradeFile) fingerprint(sec *suite.Section, how intake.Commands) *fingerprint.Fingerprint {
	return new(f.class.rules.Of(sec, f.grade.Content, how))
}

// compare arranges the stored results for the files that have been read.
func (f *gradeFile) compare(how intake.Commands, supplied string) {
	f.class.arrange(f.grade, func(r *score.SectionResult, sec *suite.Section) []string {
		return f.class.rules.Differences(r, sec, f.fingerprint(sec, how))
	})
	for i := range f.class.Suite.Sections {
		r, sec := &f.grade.Sections[i], &f.class.Suite.Sections[i]
		if build.FailedUnfairly(r) {
			r.Status, r.Score = score.Open, nil
		}
		if r.Status.Final() {
			f.class.rules.Restamp(r, sec, f.fingerprint(sec, how), supplied)
		}
		if isCurrent(r) && r.OwnConsole != how.OwnConsole { // staff have adopted the student's description, or ceased to
			r.OwnConsole = how.OwnConsole
			sec.Score(r)
		}
	}
}

// plan begins an attempt for each section that has to run, and with again for all. Where only the expected file has
// changed, it judges the stored runs again.
func (f *gradeFile) plan(src *source, again bool) (todo agenda, err error) {
	f.compare(src.commands, src.supplied)
	for i := range f.grade.Sections {
		r := &f.grade.Sections[i]
		r.Again = r.Again || r.Status.Final() && (again || f.mayHaveLackedATool(r) || f.lostWithAnotherCompiler(r, src))
		if slices.Equal(r.Outdated, []string{expectedPart}) {
			f.class.progress(src.name, "checking stored runs")
			todo.before = f.last.Score
			if err := f.recheck(i); err != nil {
				return todo, err
			}
		}
		if f.due(r) {
			todo.attempts = append(todo.attempts, f.begin(i, src.commands, src.supplied))
		} else {
			r.Replacement = nil
		}
	}
	return todo, nil
}

// wantsNewBuild reports whether staff have asked for new runs, now or in a grading that was cut short.
func (f *gradeFile) wantsNewBuild() bool {
	return f.class.Again || slices.ContainsFunc(f.grade.Sections, func(r score.SectionResult) bool { return r.Again })
}

// mayHaveLackedATool reports whether a program of a result has ended by itself, and the machine's tools have changed since.
func (f *gradeFile) mayHaveLackedATool(r *score.SectionResult) bool {
	return r.EndedWith() != "" && r.Verdict != result.Pass && r.EndedWith() != f.class.tools()
}

// lostWithAnotherCompiler reports whether a result has not passed, and its submission now gets another release.
func (f *gradeFile) lostWithAnotherCompiler(r *score.SectionResult, src *source) bool {
	if r.Verdict == result.Pass || r.Conditions == nil || len(r.Conditions.Versions) == 0 {
		return false
	}
	// A final score that has the class's own Python stands, also if the project asks for another.
	isFinalWithUsual := r.Score != nil && !f.class.compilers().versions.ChangedSince(r.Conditions.Versions)
	return !isFinalWithUsual && f.class.compilersFor(src).versions.ChangedSince(r.Conditions.Versions)
}

// due reports whether a section has to run. docs/reference/grading.md lists the same reasons.
func (f *gradeFile) due(r *score.SectionResult) bool {
	ruling, _ := score.RulingOn(r)
	unfetched := slices.ContainsFunc(r.Disruptions, func(disruption score.Disruption) bool { return disruption.Reason == score.NotFetched })
	fetchMayHelp := f.class.Fetch && unfetched && ruling != score.Stands
	return !isCurrent(r) || r.Again || score.AwaitsRetry(r) || fetchMayHelp
}

func isCurrent(r *score.SectionResult) bool { return r.Status.Final() && r.Outdated == nil }

// begin returns the attempt of the i-th section. supplied is the description that staff have written, or "".
func (f *gradeFile) begin(i int, how intake.Commands, supplied string) *attempt {
	a := f.class.newAttempt(i)
	a.inputs = f.fingerprint(a.section, how)
	a.result.Console, a.result.OwnConsole = how.Console, how.OwnConsole
	a.result.NeedsReads = how.Console != ""
	f.class.rules.Stamp(&a.result, a.inputs, supplied)
	if !f.class.Again {
		a.resume(&f.grade.Sections[i])
	}
	return a
}

// postpone ends the attempts of sections that have run, as long as the disruption that they wait for stays, and returns the
// others. Another run would be no more final, and a bank that fails by chance could try its luck at every grading.
func (f *gradeFile) postpone(attempts []*attempt, disruptions []score.Disruption) (open []*attempt) {
	if !score.MayGoAway(disruptions) || f.class.Again {
		return attempts
	}
	for _, a := range attempts {
		switch r := &f.grade.Sections[a.index]; {
		case !isCurrent(r), score.AwaitsRetry(r) && !stillHas(r, disruptions):
			open = append(open, a)
		case score.AwaitsRetry(r):
			r.Replacement = nil
		default:
			a.withhold(score.Outcome{Ran: true, Disruptions: disruptions})
			f.offer(a)
		}
	}
	return open
}

// stillHas reports whether the disruption that a result waits for is among those of a new build.
func stillHas(r *score.SectionResult, disruptions []score.Disruption) bool {
	_, awaited := score.RulingOn(r)
	return slices.ContainsFunc(disruptions, func(f score.Disruption) bool { return f.Kind == awaited.Kind && f.Reason == awaited.Reason })
}
