package grade

import (
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/grade/build"
	"paxbank/client/grade/feedback"
	"paxbank/client/grade/fingerprint"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/support/textfmt"
)

// Durations on the reference machine, measured with the server of this repository. Most
// submissions are slower.
const (
	// A build starts with empty caches, and compiles the standard library and gRPC, unless they were fetched.
	buildEstimate        = 40 * time.Second
	fetchedBuildEstimate = 20 * time.Second
	consoleSetEstimate   = 15 * time.Second // with the wait for stable balances
)

// computing is the part of a run on nodes that takes longer on a slow machine. In the rest, they wait for timers.
const computing = 0.25

// tellingBound is how many times the expected time a bound may be, and still help to plan. The default limits of all
// sets add up to days.
const tellingBound = 10

// Estimate is the expected duration of grading a class.
type Estimate struct {
	Submissions, Left int           // all, and those that are not completely graded
	Likely            time.Duration // with Jobs submissions in parallel
	Most              time.Duration // if everything reaches its time limit
	Measured          bool          // Likely is based on submissions that are graded already
}

// Estimate calculates the time for the remaining submissions from the suite, or from the
// submissions that are already graded.
func (o *Options) Estimate() (Estimate, error) {
	factor := o.Speed.Factor()
	e := Estimate{Submissions: len(o.Submissions)}
	rules, err := fingerprint.Read(o.Suite)
	if err != nil {
		return e, err
	}
	grader := newGrader(*o)
	grader.rules = rules
	var spent time.Duration
	done := 0
	for _, dir := range o.Submissions {
		g, err := store.Read(filepath.Join(o.Dir, "submissions", filepath.Base(dir), store.GradeFile))
		if err != nil {
			return e, err
		}
		if g != nil && g.Status.Final() && !o.Again && !grader.suiteChanged(g) {
			spent += feedback.Seconds(g.Seconds)
			done++
		}
	}
	e.Left = e.Submissions - done
	one, most := estimate(o.Suite, o.Fetch, factor)
	if done >= 3 {
		one, e.Measured = spent/time.Duration(done), true
	}
	rounds := (e.Left + o.Jobs - 1) / o.Jobs
	e.Likely, e.Most = one*time.Duration(rounds), most*time.Duration(rounds)
	if o.AddsJobs() { // half of the bound, since starts and builds need the processors
		jobs := max(o.Jobs, o.mostJobs()/2)
		e.Likely = one * time.Duration((e.Left+jobs-1)/jobs)
		e.Likely = max(e.Likely, min(one, machine.Scaled(estimateBuild(o.Suite, o.Fetch), factor))*time.Duration(rounds))
	}
	if o.Fetch && e.Left > 0 {
		e.Likely += machine.Scaled(buildEstimate, factor)
		e.Most += machine.Scaled(build.FetchLimit, factor) * time.Duration(rounds)
	}
	e.Likely = min(e.Likely, e.Most)
	if o.Budget > 0 {
		e.Most = min(e.Most, o.Budget+most) // running submissions are finished
		e.Likely = min(e.Likely, o.Budget+one)
	}
	return e, nil
}

// suiteChanged reports whether a section of a stored grade will run again, whatever the submission's files are.
func (g *grader) suiteChanged(stored *score.Grade) bool {
	return slices.ContainsFunc(g.newGrade(stored.Submission, stored).Sections, func(r score.SectionResult) bool {
		return r.Again || r.Outdated != nil && !slices.Equal(r.Outdated, []string{expectedPart})
	})
}

// estimate returns the expected and the maximum time for one submission, on a machine that is slower than the
// reference by a factor.
func estimate(s *suite.Suite, fetch bool, factor float64) (likely, most time.Duration) {
	if likely = machine.Scaled(estimateBuild(s, fetch), factor); likely > 0 {
		most = s.Limits.Build
	}
	console := s.Console != "" || s.Consoles != ""
	for i := range s.Sections {
		sec := &s.Sections[i]
		run := machine.Scaled(suite.UsualTime(sec), 1+computing*(factor-1))
		if console {
			run += machine.Scaled(consoleSetEstimate, factor) * time.Duration(len(sec.Plan.Sets))
		}
		likely += run * time.Duration(sec.Repeats)
		most += (sec.TimeFor(console) + worker.StopGrace) * time.Duration(sec.Repeats)
	}
	allowed := suite.SubmissionTime(s, console)
	most = min(most, allowed+worker.StopGrace)
	return min(likely, machine.Scaled(allowed, factor)), machine.Scaled(most, factor)
}

// estimateBuild returns the expected time for one build on the reference machine.
func estimateBuild(s *suite.Suite, fetch bool) time.Duration {
	switch {
	case s.Build == "" && s.Manifest == suite.ManifestIgnored:
		return 0
	case fetch:
		return fetchedBuildEstimate
	}
	return buildEstimate
}

// timeLeft extrapolates from the submissions that this grading has run. The caller holds g.mu.
func (g *grader) timeLeft() time.Duration {
	return time.Since(g.started) / time.Duration(max(g.ran, g.Jobs, len(g.state)+1)) * time.Duration(len(g.Submissions)-g.handled)
}

// String returns the estimate as text.
func (e Estimate) String() string {
	text := textfmt.Count(e.Submissions, "submission")
	if e.Left < e.Submissions {
		text += fmt.Sprintf(", %d of them already graded", e.Submissions-e.Left)
	}
	if e.Left == 0 {
		return text
	}
	how := "estimated from the suite; slow or wrong banks take longer"
	if e.Measured {
		how = "estimated from the others"
	}
	text += fmt.Sprintf(": about %s (%s)", textfmt.Duration(e.Likely), how)
	if e.Most <= tellingBound*e.Likely {
		text += ", at most " + textfmt.Duration(e.Most)
	}
	return text
}
