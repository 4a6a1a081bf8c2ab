package fingerprint

import (
	"cmp"
	"path/filepath"

	"paxbank/client/console/transcript"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/harness/regrade"
)

// Releases up to 0.4.0 stored one key for a section, and no parts. Such a result is current as long as that key
// is, so an upgrade runs nothing again.

// formerKey returns the key that those releases stored.
func formerKey(sec *suite.Section, f *Fingerprint) string {
	start := f.Commands.Node + f.Commands.Console
	if f.Commands.Console != "" && f.Timed {
		start += "\x00measured"
	}
	return store.Hash(f.BuildKey(), start, f.Inputs, f.Deadline, sec.Limit, f.Repeats, sec.Order, f.Fault, f.Randomise, f.Semantics)
}

// timedSince reports whether a section has got its first thresholds after it ran, which its former key does not show.
func (s Suite) timedSince(r *score.SectionResult, sec *suite.Section) bool {
	ranked := s.suite.Leaderboard != nil && s.suite.Leaderboard.Section == sec.Name
	return r.Status == score.Graded && len(r.Thresholds) == 0 && len(sec.Performance) > 0 && !ranked
}

// formerChanges is Changes for a result without parts. It tries the key with the commands that the result had.
func (s Suite) formerChanges(g *score.Grade, r *score.SectionResult, sec *suite.Section, supplied, dir string) []string {
	switch {
	case r.Inputs != sec.Inputs:
		return []string{TestSetPart}
	case s.timedSince(r, sec):
		return []string{TimedPart}
	case r.Key == "" || g.Build == nil: // nothing to compare with
		return nil
	case r.Status == score.Graded && s.describedOtherwise(g, r, supplied):
		return []string{commandsPart}
	}
	f := s.Of(sec, g.Content, intake.Commands{Build: g.Build.Command, Node: s.suite.Node, Console: r.Console})
	if f.BuildKey() != g.Build.Key {
		return []string{"`provide`, `env` or `limits`"}
	}
	if len(r.Runs) == 0 || r.Key == formerKey(sec, &f) {
		return nil
	}
	f.Commands.Node = ownStart(r, dir)
	mayHaveOwn := r.Console != "" || s.suite.Manifest != suite.ManifestIgnored
	if mayHaveOwn && r.Key == formerKey(sec, &f) {
		return nil
	}
	return []string{"the rules of the section"}
}

// describedOtherwise reports whether the submission would now run by another description than the result has.
func (s Suite) describedOtherwise(g *score.Grade, r *score.SectionResult, supplied string) bool {
	if supplied == "" && suite.RanByOwnConsole(g) {
		return false
	}
	return r.Console != cmp.Or(supplied, s.suite.Console)
}

// ownStart returns the command that started the programs of a result, or "".
func ownStart(r *score.SectionResult, dir string) string {
	if r.Console != "" {
		description, err := transcript.ParseConsole("console", []byte(r.Console))
		if err != nil {
			return ""
		}
		return description.Start
	}
	stored, err := regrade.Load(filepath.Join(dir, filepath.FromSlash(r.Runs[0].Dir)))
	if err != nil {
		return ""
	}
	return stored.Run.NodeCmd
}
