// Package fingerprint has all that the runs of a section depend on, as one value. A run gets that value and a result
// keeps its hashes, so a score is current exactly as long as a new run would get the same.
package fingerprint

import (
	"maps"
	"path/filepath"
	"reflect"
	"sync"
	"time"

	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/input/setting"
	"paxbank/client/support/textfmt"
)

// Fingerprint is all that the runs of one section of one submission depend on. Points and the expected file are no
// part of it: stored runs are scored and judged again.
//
// The tag of a field is its name in grade.json and in notes. Empty fields are not hashed, so a new field leaves
// stored results current as long as a suite does not use it.
type Fingerprint struct {
	Content  string          `part:"the submission"` // hash of its files
	Commands intake.Commands `part:"the commands"`

	Provided       string         `part:"provide"` // hash of the files
	Env            []string       `part:"env"`
	Tools          []string       `part:"tools"` // their names only, since machines keep them in different places
	PythonPackages []string       `part:"python_packages"`
	Building       suite.Building `part:"the rules for builds"`
	Limits         suite.Limits   `part:"limits"`

	Inputs        string           `part:"the test set"` // hash of the selected sets, their course and their topologies
	Generated     *suite.Generated `part:"explore"`
	setting.Rules                  // each is a part with the name that setting.Parts gives it
	Limit         time.Duration    `part:"limit"`
	Repeats       int              `part:"repeats"`
	Randomise     bool             `part:"randomise"`
	OneTest       bool             `part:"one_test"`
	AtOnce        bool             `part:"whether transfers are typed at once"`
	// Timed runs have the machine to themselves, and record no messages.
	Timed bool `part:"whether speed counts"`
	// Alone: they are not Timed, but rows of the expected file are about speed.
	Alone bool `part:"whether the expected file checks speed"`
}

// The parts that callers tell apart.
const (
	commandsPart = "the commands"
	oneTestPart  = "one_test"
	// TestSetPart is the part without which stored runs cannot even be judged again.
	TestSetPart = "the test set"
	// TimedPart is the part without which the speed of stored runs means nothing.
	TimedPart = "whether speed counts"
)

// Suite is a suite with the files that it provides, as they were when the grading began.
type Suite struct {
	suite    *suite.Suite
	provided string
	// formerInputs is suite.FormerInputs by the name of a section. Few gradings need it.
	formerInputs map[string]func() []string
}

// Read hashes the files that a suite provides.
func Read(s *suite.Suite) (Suite, error) {
	provided, err := s.HashProvided()
	former := map[string]func() []string{}
	for _, sec := range s.Sections {
		former[sec.Name] = sync.OnceValue(func() []string { return suite.FormerInputs(sec.Plan) })
	}
	return Suite{s, provided, former}, err
}

// Of returns the fingerprint of a section, for a submission with this content and these commands.
func (s Suite) Of(sec *suite.Section, content string, how intake.Commands) Fingerprint {
	console := how.Console != ""
	f := Fingerprint{
		Content: content, Commands: how,
		Provided: s.provided, Env: s.suite.Env, PythonPackages: s.suite.PythonPackages,
		Building: s.suite.Building, Limits: s.suite.Limits,
		Inputs: sec.Inputs, Generated: sec.Generated, Limit: sec.LimitFor(console),
		Repeats: sec.Repeats, Rules: sec.RulesFor(console),
		Randomise: sec.Randomise, Timed: s.suite.Measures(sec), AtOnce: suite.TypesAtOnce(sec, how.Console),
	}
	f.OneTest = sec.OneTest
	f.Alone = !f.Timed && suite.ExpectsSpeed(sec)
	for _, tool := range s.suite.Tools {
		f.Tools = append(f.Tools, filepath.Base(tool))
	}
	return f
}

// hashDigits is the length of a part's hash: 96 bits.
const hashDigits = 24

// parts returns a hash of each field that is not empty.
func (f *Fingerprint) parts() map[string]string {
	parts := map[string]string{}
	rules := setting.Setting{Rules: f.Rules}
	for _, part := range rules.Only(setting.ChangesResult).Said() {
		parts[part.Record] = store.Hash(part.Value(rules))[:hashDigits]
	}

	for field, value := range reflect.ValueOf(*f).Fields() {
		if field.Anonymous || value.IsZero() {
			continue
		}
		hash := store.Hash(value.Interface())
		if hash != store.Hash(reflect.Zero(field.Type).Interface()) {
			parts[field.Tag.Get("part")] = hash[:hashDigits]
		}
	}
	return parts
}

// differing returns the names of the parts that differ.
func differing(stored, current map[string]string) (names []string) {
	both := maps.Clone(stored)
	maps.Copy(both, current)
	for _, name := range textfmt.SortedKeys(both) {
		if stored[name] != current[name] {
			names = append(names, name)
		}
	}
	return names
}

// Key returns a hash of the whole fingerprint.
func (f *Fingerprint) Key() string { return store.Hash(f.parts()) }

// BuildKey returns a hash of what a build depends on.
func (f *Fingerprint) BuildKey() string {
	return store.Hash(f.Content, f.Commands.Build, f.Env, f.Provided, f.Limits)
}

// Stamp records that a result belongs to a fingerprint. supplied is staff's description of the submission, or "".
func (s Suite) Stamp(r *score.SectionResult, f *Fingerprint, supplied string) {
	r.Key, r.Fingerprint, r.SuiteCommands, r.Outdated = f.Key(), f.parts(), s.offered(r, supplied, gist), nil
	r.Limits = f.bounds()
}

// offered returns a hash of the suite's side of a submission's commands. The other side is in its files.
func (s Suite) offered(r *score.SectionResult, supplied string, form func(description string) string) string {
	if supplied != "" {
		return store.Hash(s.suite.Build, s.suite.Manifest, form(describedAsRun(r, supplied)))[:hashDigits]
	}
	return store.Hash(s.suite.Build, s.suite.Manifest, s.suite.Node, form(describedAsRun(r, s.suite.Console)), s.suite.OwnConsole)[:hashDigits]
}

// Current reports whether a result is what a run with this fingerprint would give.
func (s Suite) Current(r *score.SectionResult, sec *suite.Section, f *Fingerprint) bool {
	f = f.asRun(r)
	return r.Key == f.Key() || r.Key == formerKey(sec, f) && !s.timedSince(r, sec)
}

// Differences names the parts in which a result differs from a fingerprint, or returns nil if it is current.
func (s Suite) Differences(r *score.SectionResult, sec *suite.Section, f *Fingerprint) []string {
	switch f = f.asRun(r); {
	case s.Current(r, sec, f):
		return nil
	case r.Fingerprint != nil && !maps.Equal(r.Fingerprint, f.parts()):
		return differing(r.Fingerprint, f.parts())
	case r.Inputs != sec.Inputs:
		return []string{TestSetPart}
	case s.timedSince(r, sec):
		return []string{TimedPart}
	}
	return []string{"the submission or the suite"}
}

// Restamp records how a stored result compares with a fingerprint, so that Changes later says the same.
func (s Suite) Restamp(r *score.SectionResult, sec *suite.Section, f *Fingerprint, supplied string) {
	f = f.asRun(r)
	differences := s.Differences(r, sec, f)
	switch {
	case differences == nil:
		r.Key, r.Fingerprint, r.SuiteCommands = f.Key(), f.parts(), s.offered(r, supplied, gist)
	case r.Fingerprint == nil:
		r.Fingerprint, r.SuiteCommands = f.parts(), s.offered(r, supplied, gist)
		r.Fingerprint[differences[0]] = "other"
	}
}

// Changes names what has changed in the suite since a result was graded, without a look at the submission's files.
// dir has the results of the submission.
func (s Suite) Changes(g *score.Grade, r *score.SectionResult, sec *suite.Section, supplied, dir string) []string {
	if r.Fingerprint == nil {
		return s.formerChanges(g, r, sec, supplied, dir)
	}
	f := s.Of(sec, g.Content, intake.Commands{Console: r.Console})
	current := f.asRun(r).parts()
	current[commandsPart] = r.Fingerprint[commandsPart]
	if r.SuiteCommands != s.offered(r, supplied, gist) && r.SuiteCommands != s.offered(r, supplied, verbatim) {
		current[commandsPart] = "other"
	}
	return differing(r.Fingerprint, current)
}
