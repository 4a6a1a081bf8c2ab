package score

import (
	"slices"
	"strings"

	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// Review says why a section has no score although grading was tried: the cause may not be the student's.
type Review struct {
	Cause string `json:"cause"`
	Next  string `json:"next"` // what staff can do
}

const supplyDescription = "describe its console with `paxbank describe NAME --suite SUITE`"

// The reviews of a submission that cannot be read or started.
var (
	BadArchive     = Review{"its archive cannot be unpacked", "Unpack it into a directory with the submission's name, and grade that."}
	NoCommands     = Review{"it is not known how to start it", "Add a file paxbank.yaml to it, or " + supplyDescription + "."}
	BadDescription = Review{"its console description has errors", "Correct it: " + supplyDescription + "."}
	BadManifest    = Review{"its manifest has errors", "Correct its paxbank.yaml and grade it again, or set a score in `overrides`."}
	Elsewhere      = Review{"it has a link and no files", "Download the project into a directory with the submission's name, and grade that."}
	FilesBeside    = Review{"it uses files beside its source folder", "Only bubblewrap can give it these. Grade it on a machine that has that, or set a score in `overrides`."}
	Misfit         = Review{"it does not work with its description", describeAgain}
)

// The reviews of a console that ran, and has sets without a verdict.
var (
	SlowSet      = Review{"it outlasted `deadline`", "It may only be slow. Raise `deadline` in its console description, and grade again."}
	SlowRun      = Review{"it reached the time limit", "Raise the section's `limit` or the suite's `limits.submission`, and grade again. If it only waits, " + supplyDescription + "."}
	NoTimeLeft   = Review{"the time limit kept sets from running", SlowRun.Next}
	EndedEarly   = Review{"it ended before its last set", "Read its report. If it met one of the suite's `limits`, raise that and grade again; or set a score in `overrides`."}
	NoMidflight  = Review{"a console cannot run mid-flight faults", "Take these sets out of the section, or set a score in `overrides`."}
	OpenEvidence = Review{"its balances allow no verdict", "Its report says what is open. Decide that from the output, and set a score in `overrides`."}
	UnprovenForm = Review{"it printed a line that may be a wrong balance", "Run `paxbank describe NAME --suite SUITE`: it asks whether that line shows a balance."}
)

// HungOrSlow is the review of a console that keeps its balances, and has not answered within the limit.
var HungOrSlow = Review{
	"it hangs or is very slow",
	"Read what it printed last. To give it more time, raise `deadline` in its console description and grade again. " +
		"To count these sets as failed for all that wait, add `" + AllWaiting + ": {score: certain, reason: WHY}` to `overrides`.",
}

// The reviews of the file that a console was given.
var (
	RefusedTestSet = Review{"it ended on the test set before it showed a balance", "Read its last words in its report. If it cannot read the file, mend that and grade again. Otherwise check its description, or set a score in `overrides`."}
	OddTestSet     = Review{"it ended on a test set that it may be unable to read", "If the file is why, mend it and grade again. " + describeAgain}
	OtherForm      = Review{"its own test file has another form", "Check that the test set has the form that students were given."}
)

// The reviews of faults that paxbank has seen on its own side.
var (
	GraderFailed = Review{"the grader failed", "Remove the cause and grade again."}
	FullDisk     = Review{"the disk was full", "Make room in the directory for temporary files, or set TMPDIR. Then grade again."}
	FilledDisk   = Review{"it filled the disk", "If the disk is too small for a right solution, set TMPDIR and grade it with --again."}
	DeniedCall   = Review{"the sandbox does not allow a system call", "Only its output says so. Look for that call in its source, then see docs/reference/sandbox.md; or set a score in `overrides`."}
	BadCommand   = Review{"its command is not valid in a shell", "Correct the command in the suite or in its console description, and grade again."}
	SlowBuild    = Review{"its build ran out of time", "Raise the suite's `limits.build`, and grade again." + SeeGroups}
)

// HeldError reports that a submission needs a review.
type HeldError struct {
	Review
	Detail string
}

func (e *HeldError) Error() string { return e.Cause + ": " + textfmt.OneLine(e.Detail) }

// Hold leaves a section without a score. The next grading tries it again.
func (r *SectionResult) Hold(e *HeldError) {
	r.Status, r.Note, r.Review, r.Runs = Open, e.Error(), &e.Review, nil
}

// hasWorked reports whether a run has shown that the description fits its program.
func hasWorked(run *SectionRun) bool {
	return slices.ContainsFunc(run.Sets, func(set SetRun) bool { return set.Verdict == result.Pass || set.Worked })
}

// hasEnded reports whether a program has ended or hung in the last set that was run.
func hasEnded(run *SectionRun) bool {
	last := &run.Sets[len(run.Sets)-1]
	return slices.ContainsFunc(last.Checks, isEnd) || last.Unanswered != ""
}

func isEnd(c result.Check) bool { return c.Check == result.CheckProcess && c.Verdict == result.Fail }

// NeedsDescription reports whether the next step is to describe the submission's console.
func (r *Review) NeedsDescription() bool {
	reviews := []Review{NoCommands, BadDescription, MisfitBuild, UnprovenForm}
	hasCause := func(other Review) bool { return other.Cause == r.Cause }
	return slices.ContainsFunc(reviews, hasCause) || strings.HasSuffix(r.Next, describeAgain)
}

// Review returns the first section that waits for staff, or nil.
func (g *Grade) Review() *SectionResult {
	for i := range g.Sections {
		if g.Sections[i].Review != nil && g.Override == nil {
			return &g.Sections[i]
		}
	}
	return nil
}

// RejectedError reports that a submission cannot be graded, for a reason of its own.
type RejectedError struct {
	Why string
	// Certain: no fault of others could explain it.
	Certain bool
	// Ended: its build has failed by itself, and not at a limit.
	Ended bool
}

func (e *RejectedError) Error() string { return e.Why }

// ReferenceNode is the review of a submission that has a score, and ran the reference server.
var ReferenceNode = Review{"its node is the reference server", "Check that the suite means to provide it. If not, set a score in `overrides`."}

// NotSearched is the review of a submission whose processes paxbank was not allowed to inspect.
var NotSearched = Review{"the search for the reference server did not run", "paxbank could not see which programs these run. Check that none is a copy of the reference server."}
