package grade

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/check"
	"paxbank/client/internal/explore"
	"paxbank/client/plan"
	"paxbank/client/testset"
	"paxbank/client/yamlfile"
)

// generated is the `explore` field of a section: schedules in place of a test set.
type generated struct {
	explore.List
	ShrinkBudget time.Duration // for each failure
}

const (
	// generatedFile is the name that the schedules have as a test set.
	generatedFile       = "explore.csv"
	maxSchedules        = 1000
	maxSeed             = 1<<31 - 1
	defaultShrinkBudget = time.Minute
	// scheduleLimit covers a schedule that fails, with the runs that confirm it.
	scheduleLimit = 90 * time.Second
)

var (
	noSchedules       = Review{"the generated tests cannot run on it", "Read its report. Then test its faults by hand, and set a score in `overrides`."}
	undecidedSchedule = Review{"a generated test has no verdict", "Read its report. Then grade it with --again, or set a score in `overrides`."}
)

// Confirmation says what came of repeating a generated test that failed.
type Confirmation struct {
	Set int `json:"set"`
	// Reduced is the text of a test set that fails in the same way, or "" if the failure did not happen again.
	Reduced string `json:"reduced,omitempty"`
}

// generated reads the `explore` field of a section.
func (r *suiteReader) generated(section yamlfile.Fields, s *Section) {
	n := section["explore"]
	if n == nil {
		return
	}
	for _, field := range []string{"testset", "sets", "repeats", "passes", "randomise", "performance"} {
		if other := section[field]; other != nil {
			r.Bad(other.Line, "`%s` does not apply to a section with `explore`, which runs its own list of schedules once", field)
		}
	}
	before := r.Errors()
	f := r.Mapping(n, "explore", "schedules", "seed", "restarts", "shrink_budget")
	if f["schedules"] == nil && r.Errors() == before {
		r.Bad(n.Line, "explore needs the number of `schedules`, as in {schedules: 20, seed: 7}")
	}
	g, seed := &generated{ShrinkBudget: defaultShrinkBudget}, 1
	r.Number(f, "schedules", &g.Schedules, 1, maxSchedules)
	r.Number(f, "seed", &seed, 0, maxSeed)
	r.boolean(f, "restarts", &g.Restarts)
	r.duration(f, "shrink_budget", &g.ShrinkBudget, time.Second, time.Hour)
	g.Seed = uint64(seed)
	s.generated, s.TestSet = g, generatedFile
	s.Limit += time.Duration(g.Schedules) * (scheduleLimit + g.ShrinkBudget)
}

// readPlan reads a test set, or generates it if g is not nil. Files beside the suite have no say in that.
func readPlan(path string, g *generated, options plan.Options) (*plan.Plan, error) {
	if g == nil {
		return options.Read(path)
	}
	dir, err := os.MkdirTemp("", "paxbank-schedules-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	return g.Plan(filepath.Join(dir, generatedFile), options)
}

// confirmation returns what came of repeating a set, or nil if that was not done.
func (r *SectionRun) confirmation(set int) *Confirmation {
	if at := slices.IndexFunc(r.Confirmations, func(c Confirmation) bool { return c.Set == set }); at >= 0 {
		return &r.Confirmations[at]
	}
	return nil
}

// settle lets only confirmed failures of generated tests stand. All schedules weigh the same, so
// none earns a part of its points.
func (r *SectionRun) settle() {
	for i := range r.Sets {
		set := &r.Sets[i]
		if set.Verdict != check.Fail {
			continue
		}
		switch c := r.confirmation(set.Set); {
		case c == nil:
			set.Verdict, set.Score, set.Note = check.Unknown, 0, "it failed, and could not be repeated to confirm that: "+set.Note
		case c.Reduced == "":
			*set = SetRun{Set: set.Set, Verdict: check.Pass, Score: set.Max, Max: set.Max, Reached: set.Reached, Note: "it failed once and not again, which costs nothing",
				NotJudged: []check.Gap{{Kind: "failure-not-confirmed", Count: 1, What: "1 failure", Remedy: "it did not happen again; `explore` searches for longer"}}}
		default:
			set.Score = 0
		}
	}
}

// holdUndecided withdraws the score of generated tests that would rest on a guess.
func (r *SectionResult) holdUndecided() {
	r.Review, r.Note = nil, ""
	run := &r.Runs[0]
	var undecided []string
	tested := run.NodesFailed && len(run.Sets) == 0 // nodes that do not start fail every test
	for i := range r.Sets {
		score := &r.Sets[i]
		at := slices.IndexFunc(run.Sets, func(set SetRun) bool { return set.Set == score.Set })
		switch {
		case at < 0 && tested && len(run.Sets) == 0:
		case at < 0 || score.Verdict == check.Unknown:
			undecided = append(undecided, strconv.Itoa(score.Set))
		case score.Verdict == check.Fail || run.Sets[at].Reached:
			tested = true
		default:
			score.Note = "its situation was not reached, which costs nothing"
		}
	}
	switch {
	case !tested:
		r.Note = noSchedules.Cause + ": no schedule reached its situation with a verdict"
		r.Score, r.Review, r.Verdict = nil, &noSchedules, check.Unknown
	case len(undecided) > 0:
		r.Note = fmt.Sprintf("%s: set %s; %s of %s points are certain", undecidedSchedule.Cause, oneLine(strings.Join(undecided, ", ")), scoreText(r.Score), number(r.Max))
		r.Score, r.Review = nil, &undecidedSchedule
	}
}

// toRepeat returns the set that a student gets for one that did not pass: the reduced one, if there is one.
func (r *SectionRun) toRepeat(set *plan.Set) *plan.Set {
	c := r.confirmation(set.Number)
	if c == nil {
		return set
	}
	file, err := testset.Parse(generatedFile, []byte(c.Reduced))
	if err != nil || len(file.Sets) != 1 {
		return set
	}
	return &plan.Set{Set: file.Sets[0], Topology: set.Topology}
}
