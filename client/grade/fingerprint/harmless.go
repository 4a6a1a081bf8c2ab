package fingerprint

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/console/transcript"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
	"paxbank/client/support/procgroup"
)

// A change that cannot alter a result does not outdate it. Such changes are undone before fingerprints are compared,
// so the hashes are those that earlier releases have stored.

// The forms in which descriptions are hashed. Release 0.6.0 used the second.
func gist(description string) string     { return suite.Gist(description, "") }
func verbatim(description string) string { return description }

// describedAsRun returns the description by which a result ran, if today's would give the same; or else today's.
func describedAsRun(r *score.SectionResult, today string) string {
	if today == r.Console || gist(today) == gist(r.Console) {
		return r.Console
	}
	if r.Verdict != result.Pass || suite.Gist(today, "deadline") != suite.Gist(r.Console, "deadline") {
		return today
	}
	was, _ := transcript.ParseConsole("", []byte(r.Console))
	if is, err := transcript.ParseConsole("", []byte(today)); err == nil && was != nil && is.Deadline > was.Deadline {
		return r.Console
	}
	return today
}

func (f *Fingerprint) bounds() *score.Limits {
	l := f.Limits
	return &score.Limits{Build: l.Build, Submission: l.Submission, Run: f.Limit, Bytes: l.Bytes, Files: l.Files, Memory: l.Memory}
}

// asRun returns f without the changes that cannot alter a result.
func (f Fingerprint) asRun(r *score.SectionResult) *Fingerprint {
	f.Commands.Console = describedAsRun(r, f.Commands.Console)
	f.OneTest = f.OneTest && r.Fingerprint[oneTestPart] != "" // runs with all sets can be scored as one test
	was, l := r.Limits, &f.Limits
	if was == nil || r.Status != score.Graded && r.Tools == "" { // its build may have met one
		return &f
	}
	l.Build, l.Bytes, l.Files = min(l.Build, was.Build), min(l.Bytes, was.Bytes), min(l.Files, was.Files)
	if !slices.ContainsFunc(r.Runs, func(run score.SectionRun) bool { return run.OutOfTime }) {
		l.Submission, f.Limit = min(l.Submission, was.Submission), min(f.Limit, was.Run)
	}
	usual := procgroup.Limits{}.OrDefaults().Memory
	if cmp.Or(l.Memory, usual) >= cmp.Or(was.Memory, usual) && !slices.ContainsFunc(r.Runs, score.MayHaveLackedMemory) {
		l.Memory = was.Memory
	}
	return &f
}

// Adopt prepares a stored result for comparisons. It records what release 0.6.0 has not, as long as that is
// unchanged, and it takes over files of the test set that differ only in their comments, titles or encoding.
func (s Suite) Adopt(r *score.SectionResult, sec *suite.Section) {
	if r == nil || r.Fingerprint == nil {
		return
	}
	f := s.Of(sec, "", intake.Commands{Console: r.Console})
	parts := f.parts()
	if r.Limits == nil && r.Fingerprint["limits"] == parts["limits"] && r.Fingerprint["limit"] == parts["limit"] {
		r.Limits = f.bounds()
	}
	switch {
	case r.Inputs == sec.Inputs:
		r.BareInputs = sec.Gist
	case r.BareInputs == sec.Gist, slices.Contains(s.formerInputs[sec.Name](), r.Inputs):
		r.Fingerprint = maps.Clone(r.Fingerprint)
		r.Fingerprint[TestSetPart] = parts[TestSetPart]
		r.Inputs, r.BareInputs, r.Key = sec.Inputs, sec.Gist, store.Hash(r.Fingerprint)
	}
}
