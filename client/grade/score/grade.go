package score

import (
	"bytes"
	"cmp"
	"encoding/json"
	"path"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/grade/identity"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// Schema is the version of grade.json. Fields may be added within a version; a change of
// meaning needs a new one.
const Schema = "paxbank.grade/1"

// Status is the state of a submission or of one of its sections.
type Status string

// The statuses.
const (
	// Graded: the section ran. Its score is final, if it has one.
	Graded Status = "graded"
	// Failed: the submission could not run through its own fault: it was rejected, did
	// not build, or exceeded its time limit. The score is 0 and final.
	Failed Status = "failed"
	// Open: not run yet, because of the budget or an interrupt, or waiting for a Review.
	Open Status = "not graded"
	// Broken: the grader failed, not the submission.
	Broken Status = "grader error"
)

// Final reports whether grading has come to an end. The score of a section that has run may still wait for staff.
func (s Status) Final() bool { return s == Graded || s == Failed }

// Grade is the content of grade.json: the result of one submission.
type Grade struct {
	Schema     string `json:"schema"`
	Submission string `json:"submission"`
	Pseudonym  string `json:"pseudonym"`
	Suite      string `json:"suite"`
	Status     Status `json:"status"`
	// Score is nil unless every section has a final score: a submission that was not
	// graded does not have 0 points.
	Score *float64 `json:"score"`
	Max   float64  `json:"max_score"`
	// Note describes a problem of the submission as a whole. It may quote the
	// submission's output, with control characters escaped.
	Note string `json:"note,omitempty"`
	// Notices are remarks about the submitted files.
	Notices     []string `json:"notices,omitempty"`
	Content     string   `json:"content"` // hash of the submitted files
	Containment string   `json:"containment"`
	// Factor is how many times slower than the reference this machine is, at least 1.
	Factor   float64         `json:"machine_factor"`
	Started  time.Time       `json:"started"`
	Seconds  float64         `json:"seconds"` // of the last grading that ran anything
	Build    *Build          `json:"build,omitempty"`
	Sections []SectionResult `json:"sections"`
	// Repairs say what was changed in the copy, and which dependencies could not be fetched.
	Repairs []string `json:"repairs,omitempty"`
	// Override is set if Score is that of the staff.
	Override *Override `json:"override,omitempty"`
	// Identity is whose the submission is. Grades of release 0.3.0 and before have none.
	Identity *Identity `json:"identity,omitempty"`
	// Sources are all places that the submission was read from, the most recent last.
	Sources []Source `json:"sources,omitempty"`
	// Majority says whether a bank that ran by a console needs a majority of its processes, in the last attempt.
	Majority *record.Majority `json:"majority,omitempty"`
	// OverrideFor is the Content for which staff set Override.
	OverrideFor *string `json:"override_content,omitempty"`
	// Adjustments are the points that staff have added or taken. Score includes them.
	Adjustments []Adjustment `json:"adjustments,omitempty"`
	// Reports is the version of the reports beside this file. Older ones are written again.
	Reports int `json:"reports,omitempty"`
	// OuterFiles is a hash of the files around its source folder, if it uses any of them.
	OuterFiles string `json:"beside,omitempty"`
	// Version is that of paxbank in the last grading that ran anything. Releases up to 0.9.0 stored none.
	Version string `json:"version,omitempty"`
	// Fetched: it was graded with --fetch.
	Fetched bool `json:"fetched,omitempty"`
	// Versions are those of the compilers that it got, by language.
	Versions map[string]string `json:"versions,omitempty"`
	// Added is what flags have added to the suite in its last grading. It is nil if that had no variables or files at all.
	Added []Added `json:"added,omitzero"`
	// Kept are the results that no section shows at present. They come back if an edit is undone.
	Kept []SectionResult `json:"kept,omitempty"`
	// HasCodes is false only in a file of a release up to 0.13.0. Package store adds the codes when it reads one.
	HasCodes bool `json:"has_codes,omitempty"`
}

// Build is the result of building the submission.
type Build struct {
	Key     string  `json:"key"` // hash of everything that the build depends on
	Command string  `json:"command,omitempty"`
	OK      bool    `json:"ok"`
	How     string  `json:"how,omitempty"` // how the build ended
	Seconds float64 `json:"seconds"`
	Log     string  `json:"log,omitempty"` // file in the submission's results
}

// SectionResult is the result of one section of the suite.
type SectionResult struct {
	Name string `json:"name"`
	Key  string `json:"key"` // hash of everything that the runs depend on
	// Fingerprint has a hash for each of these things, by name. SuiteCommands is a hash of the commands that the suite had
	// for the submission. Releases up to 0.4.0 stored neither.
	Fingerprint   map[string]string `json:"fingerprint,omitempty"`
	SuiteCommands string            `json:"offered,omitempty"`
	// Outdated names what has changed in the suite since the runs. The score stays until the section runs again.
	Outdated []string `json:"outdated,omitempty"`
	// Inputs and Expected are hashes of the test set with its topologies, and of the
	// expected file that the runs were checked against.
	Inputs   string `json:"inputs"`
	Expected string `json:"expected"`
	Status   Status `json:"status"`
	Note     string `json:"note,omitempty"`
	// Factor by which deadlines and thresholds were extended.
	Factor float64 `json:"machine_factor"`
	// Machine is the kind of machine it ran on, or "". What was measured is compared only
	// within a kind.
	Machine string `json:"machine,omitempty"`
	// Verdict over all runs that count, or "" if there are none.
	Verdict result.Verdict `json:"verdict,omitempty"`
	// Score is nil unless the status is final and no review is needed.
	Score      *float64          `json:"score"`
	Max        float64           `json:"max_score"`
	Visibility string            `json:"visibility"`
	Commands   string            `json:"commands,omitempty"` // what students see, as in the suite
	Passes     string            `json:"passes,omitempty"`
	Sets       []SetScore        `json:"sets,omitempty"`
	Thresholds []ThresholdResult `json:"performance,omitempty"`
	Runs       []SectionRun      `json:"runs,omitempty"`
	// Console is the description by which the section ran, or "".
	Console string `json:"console,omitempty"`
	// OwnConsole: the student has written that description.
	OwnConsole bool `json:"own_console,omitempty"`
	// NoMajority: paxbank has seen this program commit a transfer without a majority.
	NoMajority bool `json:"no_majority,omitempty"`
	// Exempt: a release up to 0.13.0 has judged the runs. Its score may be published, so the reasons that were added
	// since do not hold it. WouldWait is one that applies.
	Exempt    bool   `json:"exempt,omitempty"`
	WouldWait Reason `json:"would_wait,omitempty"`
	// NeedsReads: reads that staff's description does not show hold its score. Releases up to 0.14.0 gave their points.
	NeedsReads bool `json:"needs_reads,omitempty"`
	// Review is set if there is no score until staff have acted.
	Review *Review `json:"review,omitempty"`
	// Failure is set if the Review is about a failed build.
	Failure *Failure `json:"build_failure,omitempty"`
	// Disruptions are what went wrong on the side of others, in the build and in the runs.
	Disruptions []Disruption `json:"faults,omitempty"`
	// Conditions are those of the grading that made this result. Releases up to 0.5.0 stored them only for the grade.
	Conditions *Conditions `json:"conditions,omitempty"`
	// Tools is a hash of the machine's tools, if the build has failed by itself.
	Tools string `json:"tools,omitempty"`
	// Limits are those of its runs, and BareInputs is Inputs without comments. Release 0.6.0 stored neither.
	Limits     *Limits `json:"limits,omitempty"`
	BareInputs string  `json:"inputs_gist,omitempty"`
	// Certain are the points that its runs have earned for good, while it has no Score.
	Certain float64 `json:"certain_score,omitempty"`
	// Again: staff have asked for new runs, and these are not complete.
	Again bool `json:"again,omitempty"`
	// Replacement is a later attempt that has not come to a result, or nil.
	Replacement *SectionResult `json:"replacement,omitempty"`
}

// Limits can be raised without a new run of a submission that has not reached them.
type Limits struct {
	Build      time.Duration `json:"build_ns"`
	Submission time.Duration `json:"submission_ns"`
	Run        time.Duration `json:"run_ns"`
	Bytes      int64         `json:"bytes"`
	Files      int           `json:"files"`
	Memory     int64         `json:"memory"`
}

// EndedWith returns the hash of the tools with which a program of the result has ended by itself, or "".
func (r *SectionResult) EndedWith() string {
	for i := range r.Runs {
		if tools := r.Runs[i].Tools; tools != "" {
			return tools
		}
	}
	return r.Tools
}

// Conditions are the fields of a grade that hold for one grading. A result may outlive the next one.
type Conditions struct {
	Repairs     []string          `json:"repairs,omitempty"`
	Containment string            `json:"containment,omitempty"`
	Versions    map[string]string `json:"versions,omitempty"`
}

// SetScore is the result of one set over all runs.
type SetScore struct {
	Set     int            `json:"set"`
	Verdict result.Verdict `json:"verdict"`
	Share   float64        `json:"share"` // of the set's points, from 0 to 1
	Score   float64        `json:"score"`
	Max     float64        `json:"max_score"`
	Note    string         `json:"note,omitempty"` // why points are missing
	// Run is the position of the run that a report describes, and Passed the number of
	// runs that passed.
	Run    int `json:"run"`
	Passed int `json:"passed"`
	// Reason says why the set is unknown or not wholly judged, and Party whose that is.
	Reason Reason `json:"reason,omitempty"`
	Party  Party  `json:"party,omitempty"`
}

// ThresholdResult compares a performance threshold with the measurement.
type ThresholdResult struct {
	Threshold string  `json:"threshold"`
	Value     float64 `json:"value"`
	Met       bool    `json:"met"`
	Score     float64 `json:"score"`
	Max       float64 `json:"max_score"`
	Note      string  `json:"note,omitempty"`
}

// SectionRun is one run of a section.
type SectionRun struct {
	Dir string `json:"dir"` // in the submission's results
	// Seed of the random permutation of items and sets. Set if the section is
	// randomised.
	Seed    string  `json:"seed,omitempty"`
	Order   []int   `json:"set_order,omitempty"`
	Seconds float64 `json:"seconds"`
	Note    string  `json:"note,omitempty"`
	// NodesFailed: nodes could not be started or reached. Sets that did not run for this
	// reason fail instead of being unknown.
	NodesFailed bool `json:"nodes_failed,omitempty"`
	// SyntaxError has kept a console from starting, with the right compiler. Its sets without a verdict fail.
	SyntaxError string `json:"syntax_error,omitempty"`
	// Untested: it was paxbank that left out the sets which did not run.
	Untested bool `json:"untested,omitempty"`
	// OutOfTime: the run was stopped at the time limit of the section or of the submission.
	OutOfTime bool `json:"out_of_time,omitempty"`
	// Reference: the node is the reference server.
	Reference bool     `json:"reference_server,omitempty"`
	Sets      []SetRun `json:"sets"`
	Measured  Measured `json:"measured"`
	// Setting names what was measured.
	Setting string `json:"setting,omitempty"`
	// NotSearched: some of its processes could not be inspected, so Reference may be missing.
	NotSearched bool `json:"reference_not_searched,omitempty"`
	// Others are the further attempts of the run, in their order.
	Others []OtherAttempt `json:"other_attempts,omitempty"`
	// Inner are the reruns of generated tests, and the sets that ran ahead of an early end.
	Inner []OtherAttempt `json:"inner_attempts,omitempty"`
	// Confirmations are those of the generated tests that failed.
	Confirmations []Confirmation `json:"confirmations,omitempty"`
	// Tools is a hash of the machine's tools, if a program has ended by itself or got another compiler.
	Tools string `json:"tools,omitempty"`
	// Complete: the run has ended, and no retry would change it. A section that was cut short goes on after it.
	Complete bool `json:"complete,omitempty"`
}

// SetRun is the result of one set in one run.
type SetRun struct {
	Set     int            `json:"set"`
	Verdict result.Verdict `json:"verdict"`
	Score   float64        `json:"score"` // points of the expected file, or at most 1 without one
	Max     float64        `json:"max_score"`
	Note    string         `json:"note,omitempty"` // the first mistake
	// Reason says why the set is unknown, as far as it shows that itself.
	Reason Reason `json:"reason,omitempty"`
	// Reached: a set with mid-flight commands came to its situation.
	Reached bool `json:"reached,omitempty"`
	// Midflight: the set has mid-flight commands.
	Midflight bool `json:"midflight,omitempty"`
	// Executed: a console has shown a changed balance. Idle: it has shown none, although it had a transfer to execute.
	Executed bool `json:"executed,omitempty"`
	Idle     bool `json:"idle,omitempty"`
	// MissedDeadline is the `deadline` of the console's description, if the set took longer.
	MissedDeadline time.Duration `json:"outlasted_ns,omitempty"`
	// Doubt says why what a console printed cannot be judged. It may quote the program.
	Doubt string `json:"doubt,omitempty"`
	// Unproven: a console printed a wrong balance in a form that is not known to show balances.
	Unproven bool `json:"unproven,omitempty"`
	// Unanswered says how a console has hung or quit in the set.
	Unanswered string `json:"unanswered,omitempty"`
	// DescriptionWorks: this set or a calibration has shown that the description fits the console.
	DescriptionWorks bool `json:"worked,omitempty"`
	// Output is the end of what a console has printed in a set without a verdict, or in one that failed with a crash.
	Output string `json:"output,omitempty"`
	// Killed: a process was ended by a signal that may have come from outside.
	Killed bool `json:"killed,omitempty"`
	// FromOtherAttempt: the set did not pass in another attempt of a run that was disturbed. The run's files do not show it.
	FromOtherAttempt bool `json:"carried,omitempty"`
	// Causes are the mistakes, the most important first.
	Causes []result.Finding `json:"causes,omitempty"`
	// NotJudged is what the verdict does not cover.
	NotJudged []gap.Gap `json:"not_judged,omitempty"`
	// NeedsLeaderStop: NotJudged has an LF that nothing shows, and that holds the points. Releases up to 0.15.0 gave them.
	NeedsLeaderStop bool `json:"needs_leader_stop,omitempty"`
	// Elections are those that a console has shown.
	Elections *result.Elections `json:"elections,omitempty"`
	// Earlier are the attempts that do not count, within this attempt of the run.
	Earlier []record.Attempt `json:"earlier_tries,omitempty"`
	// Checks, failed ones first. Their number is limited; see maxChecks.
	Checks []result.Check `json:"checks,omitempty"`
}

// Equal reports whether two grades have the same content.
func (g *Grade) Equal(other *Grade) bool {
	a, err := json.Marshal(g)
	b, errOther := json.Marshal(other)
	return err == nil && errOther == nil && bytes.Equal(a, b)
}

// Section returns the result of a section, or nil if there is none.
func (g *Grade) Section(name string) *SectionResult {
	if g == nil {
		return nil
	}
	for i := range g.Sections {
		if g.Sections[i].Name == name {
			return &g.Sections[i]
		}
	}
	return nil
}

// Failure identifies builds that failed in the same way, so that staff can decide about them together.
type Failure struct {
	// Group is a key for the suite's overrides.
	Group string `json:"group"`
	// Symptom is what the builds printed, without what differs between submissions.
	Symptom string `json:"symptom"`
}

// BuildFailure returns how the build of a submission failed, if that waits for staff, or nil.
func (g *Grade) BuildFailure() *Failure {
	for i := range g.Sections {
		if r := &g.Sections[i]; r.Review != nil && r.Failure != nil {
			return r.Failure
		}
	}
	return nil
}

// Confirmation says what came of repeating a generated test that failed.
type Confirmation struct {
	Set int `json:"set"`
	// Verdict is that of the test with its reruns.
	Verdict result.Verdict `json:"verdict,omitempty"`
	// Reduced is the text of a smaller test set that fails in the same way, or "".
	Reduced string `json:"reduced,omitempty"`
}

// Confirmation returns what came of repeating a set, or nil if that was not done.
func (r *SectionRun) Confirmation(set int) *Confirmation {
	if at := slices.IndexFunc(r.Confirmations, func(c Confirmation) bool { return c.Set == set }); at >= 0 {
		return &r.Confirmations[at]
	}
	return nil
}

// RanReference reports whether the node of a run was the reference server.
func (g *Grade) RanReference() bool {
	return slices.ContainsFunc(g.Sections, func(r SectionResult) bool {
		return slices.ContainsFunc(r.Runs, func(run SectionRun) bool { return run.Reference })
	})
}

// Who returns the stored identity, or else what the name says.
func (g *Grade) Who() identity.Identity {
	if g.Identity != nil {
		return *g.Identity
	}
	return identity.FromName(g.Submission)
}

// TimedOut reports whether the result of a run may be due to a timeout.
func (r *SectionRun) TimedOut() bool {
	return r.Note != "" || slices.ContainsFunc(r.Sets, func(set SetRun) bool { return set.Verdict == result.Unknown })
}

// Identity is what a course site's download says about a submission: its site, ids, names, attempt and lateness.
type Identity = identity.Identity

// Source is a file or folder that a submission was read from.
type Source struct {
	Path   string `json:"path"`             // absolute
	Member string `json:"member,omitempty"` // in the download at Path
	// Relative is Path as seen from the directory of the class. It stays right if both are moved.
	Relative string `json:"relative,omitempty"`
}

// Passed returns the number of sets that have passed.
func (r *SectionRun) Passed() (n int) {
	for _, set := range r.Sets {
		if set.Verdict == result.Pass {
			n++
		}
	}
	return n
}

// Set returns the result of a set by its number, or nil if the run has none.
func (r *SectionRun) Set(number int) *SetRun {
	if at := slices.IndexFunc(r.Sets, func(set SetRun) bool { return set.Set == number }); at >= 0 {
		return &r.Sets[at]
	}
	return nil
}

// Place returns the folder or download in which the source lies.
func (s Source) Place() string {
	if s.Member != "" {
		return s.Path
	}
	return filepath.Dir(s.Path)
}

// Base returns the name of its file or folder.
func (s Source) Base() string { return path.Base(filepath.ToSlash(cmp.Or(s.Member, s.Path))) }
