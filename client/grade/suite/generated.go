package suite

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"paxbank/client/explore/form"
	"paxbank/client/explore/list"
	"paxbank/client/input/plan"
	"paxbank/internal/yamlfile"
)

// Generated is the `explore` field of a section: schedules in place of a test set.
type Generated struct {
	list.List
	ShrinkBudget time.Duration // for each failure
	// Like: the histories have the form of the section's test set, and count like the sets of any file.
	Like bool `json:",omitzero"`
}

const (
	// GeneratedFile is the name that the schedules have as a test set.
	GeneratedFile       = "explore.csv"
	MaxSchedules        = 1000
	defaultSeed         = 1 // also that of `paxbank explore`, and of the shipped traffic
	maxSeed             = 1<<31 - 1
	defaultShrinkBudget = time.Minute
	// scheduleLimit covers a schedule that fails, with the runs that confirm it.
	scheduleLimit = 90 * time.Second
	// historyLimit is the same for a history, which has several faults in a row.
	historyLimit = 5 * time.Minute
	// trafficLimit covers a set of traffic on a slow bank, which gets its requests later.
	trafficLimit = 3 * time.Minute
	// likeLimit covers a set in the form of the course, on nodes.
	likeLimit = 30 * time.Second
	// MaxReduced is how many failed sets in the form of the course are reduced. On a console each takes minutes.
	MaxReduced = 3
)

// Midflight reports whether a section generates sets with mid-flight faults. g may be nil.
func Midflight(g *Generated) bool { return g != nil && !g.Like }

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
	f := r.Mapping(n, "explore", "schedules", "histories", "like", "seed", "restarts", "shrink_budget")
	if f["schedules"] == nil && f["histories"] == nil && r.Errors() == before {
		r.Bad(n.Line, "explore needs the number of `schedules` or `histories`, as in {histories: 20, seed: 7}")
	}
	g, seed := &Generated{ShrinkBudget: defaultShrinkBudget}, defaultSeed
	r.Number(f, "schedules", &g.Schedules, 1, MaxSchedules)
	r.Number(f, "histories", &g.Histories, 1, MaxSchedules)
	r.Number(f, "seed", &seed, 0, maxSeed)
	r.boolean(f, "restarts", &g.Restarts)
	r.duration(f, "shrink_budget", &g.ShrinkBudget, time.Second, time.Hour)
	g.Seed = uint64(seed)
	s.Generated, s.TestSet = g, GeneratedFile
	if g.Like = f["like"] != nil; g.Like {
		r.Text(f, "like", &s.TestSet)
		if f["schedules"] != nil || f["restarts"] != nil {
			r.Bad(n.Line, "`schedules` and `restarts` do not apply with `like`; write {like: course.csv, histories: 20}")
		}
		s.Limit += time.Duration(g.Histories)*likeLimit + MaxReduced*(historyLimit+g.ShrinkBudget)
		return
	}
	s.Limit += time.Duration(g.Schedules) * (scheduleLimit + g.ShrinkBudget)
	s.Limit += time.Duration(g.Histories) * (historyLimit + g.ShrinkBudget)
}

// ReadPlan reads a test set, or generates it if g is not nil. No other file beside the suite has a say in that.
func ReadPlan(path string, g *Generated, options plan.Options) (*plan.Plan, error) {
	if g == nil {
		return options.Read(path)
	}
	dir, err := os.MkdirTemp("", "paxbank-schedules-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	generated := filepath.Join(dir, GeneratedFile)
	if !g.Like {
		return g.Plan(generated, options)
	}
	like, err := ReadForm(path, options)
	if err != nil {
		return nil, err
	}
	return g.PlanLike(like, generated)
}

// ReadForm returns the form of a test set.
func ReadForm(path string, options plan.Options) (*form.Form, error) {
	course, err := options.Read(path)
	if err != nil {
		return nil, err
	}
	return form.OfPlan(course, options)
}

// ReducedName names, in a run's directory, the record of a reduced set, and with ".csv" the set itself.
func ReducedName(set int) string { return fmt.Sprintf("explore-%d", set) }
