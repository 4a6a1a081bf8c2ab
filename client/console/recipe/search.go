package recipe

import (
	"cmp"
	"io/fs"
	"math"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// Recipe has the commands of a description. One without Start is only built, to see which programs that makes.
type Recipe struct {
	Build string `json:"build,omitempty"`
	// Processes start in this order, before the servers.
	Processes []string `json:"processes,omitempty"`
	// Servers is run once for each node.
	Servers string `json:"servers,omitempty"`
	// Start starts the client.
	Start string `json:"start,omitempty"`
	// TestSet is the fixed path from which the client reads its test set.
	TestSet string `json:"testset,omitempty"`
}

// Starts returns the commands in the order in which they run after the build.
func (r Recipe) Starts() []string {
	return nonEmpty(append(slices.Clone(r.Processes), r.Servers, r.Start))
}

// startsServersOf reports whether two recipes start the same programs before their clients, and at least one.
func (r Recipe) startsServersOf(other Recipe) bool {
	startsAny := r.Servers != "" || r.Processes != nil
	return startsAny && r.Servers == other.Servers && slices.Equal(r.Processes, other.Processes)
}

func nonEmpty(all []string) []string { return filter(all, func(s string) bool { return s != "" }) }

// Failure says why a recipe does not work.
type Failure struct {
	// Step is the position of the command among the recipe's Starts, or BuildStep. With NoServers it is ignored.
	Step int
	// Output has what that command printed, and wrote to a log file.
	Output string
	// NoServers: the client waits for input, but of the bank's nodes only the number Seen has come up.
	NoServers bool
	Seen      int
	// Final: other arguments would fail in the same way.
	Final bool
	// Doubtful are missing modules of Python that the search does not install. It sets them itself.
	Doubtful []string
	// Err is for the caller.
	Err error
}

// BuildStep is the step before all others.
const BuildStep = -1

type attempt struct {
	recipe  Recipe
	failure Failure
}

// These errors say more about a guess than about the project.
var (
	wrongArguments = regexp.MustCompile(
		`(?i)usage|unrecognized|not defined|out of range|OutOfBounds|invalid (?:literal|value|syntax|int|choice)|NumberFormat`)
	wrongPlace = regexp.MustCompile(`(?i)no such file|not found|NotFound|could not find|cannot find|No module named|required`)
)

// weight is higher for a failure that tells more about what keeps the project from starting.
func (a *attempt) weight() int {
	if a == nil {
		return -1
	}
	switch f := a.failure; {
	case f.Final:
		return math.MaxInt
	case f.NoServers: // it has reached the prompt, and the more it has brought up the better
		return 5 + f.Seen + len(a.recipe.Starts())
	case f.Step == BuildStep:
		return 2
	case f.Doubtful != nil:
		return 3
	case wrongArguments.MatchString(f.Output):
		return 0
	case wrongPlace.MatchString(f.Output):
		return 1
	}
	return 3
}

// isOfServers reports whether a process that starts before the client has failed.
func (a *attempt) isOfServers() bool {
	return a != nil && !a.failure.NoServers && a.failure.Step != BuildStep && a.failure.Step < len(a.recipe.Starts())-1
}

// Search yields recipes, each of which differs from the last where that has failed.
type Search struct {
	project *Project
	// plans come before toolchains, which have none yet.
	plans        []plan
	toolchains   []toolchain
	supplies     supplies
	failedBuilds []string

	// obstacle is the most telling failure of the plans that have ended, and pending that of the part which has
	// failed last in the present one.
	last, pending, obstacle *attempt
}

// LikelyBuild returns the build of the most likely recipe, or "".
func (p *Project) LikelyBuild() string {
	r, _ := p.Search().Next()
	return r.Build
}

// Search begins with the recipes that the caller knows of, if any.
func (p *Project) Search(known ...Recipe) *Search {
	s := &Search{project: p, toolchains: p.allToolchains()}
	for _, r := range known {
		s.plans = append(s.plans, planOf(r))
	}
	return s
}

// Approve lets the search install packages that it would doubt.
func (s *Search) Approve(modules []string) { s.supplies.approved = modules }

func planOf(r Recipe) plan {
	known := plan{toolchain: toolchain{root: ".", build: r.Build}}
	for _, command := range r.Starts() {
		known.parts = append(known.parts, &part{options: []option{{command: command, testSet: r.TestSet}}})
	}
	known.parts[len(known.parts)-1].role = clientRole
	if r.Servers != "" {
		known.parts[len(known.parts)-2].role = serverRole
	}
	return known
}

// Next returns the same recipe until Built or Failed is called.
func (s *Search) Next() (_ Recipe, more bool) {
	for len(s.plans)+len(s.toolchains) > 0 {
		if len(s.plans) == 0 {
			s.plans, s.toolchains = s.plansOf(s.toolchains[0]), s.toolchains[1:]
		} else if r := s.recipe(s.plans[0]); slices.Contains(s.failedBuilds, r.Build) {
			s.plans = s.plans[1:]
		} else {
			return r, true
		}
	}
	return Recipe{}, false
}

// plansOf returns a plan without parts if only the build can show the programs.
func (s *Search) plansOf(t toolchain) []plan {
	if t.made != nil {
		return []plan{{toolchain: t}}
	}
	return s.project.plans(t)
}

// Built takes the copy of the project in which a recipe without Start was built.
func (s *Search) Built(built fs.FS) {
	t := s.plans[0].toolchain
	t.programs = t.made(built)
	s.plans = s.project.plans(t)
}

func (s *Search) recipe(p plan) (r Recipe) {
	builds := []string{p.build}
	for _, part := range p.parts {
		o := part.options[0]
		o.command = s.supplies.withModulePath(o.dir, o.command)
		builds = append(builds, o.build)
		switch {
		case part.role == clientRole:
			r.Start, r.TestSet = o.command, o.testSet
		case part.role == serverRole && isPerNode(o.command):
			r.Servers = o.command
		default:
			r.Processes = append(r.Processes, o.command)
		}
	}

	r.Build = inTurn(append(s.supplies.steps(), inDir(p.root, inTurn(builds))))
	return r
}

// inTurn joins the steps of a build.
func inTurn(steps []string) string { return strings.Join(distinct(nonEmpty(steps)), " && ") }

// Failed takes the failure of the recipe that Next has returned.
func (s *Search) Failed(f Failure) {
	_, f.Doubtful = s.project.missingPackages(f.Output, s.supplies.approved)
	s.last = &attempt{s.recipe(s.plans[0]), f}
	if f.Final {
		s.obstacle, s.plans = s.last, s.plans[1:]
		if startsOnlyClient := len(s.last.recipe.Starts()) <= 1; startsOnlyClient { // else it may have started its servers too
			s.plans, s.toolchains = nil, nil
		}
		s.plans = slices.DeleteFunc(s.plans, func(p plan) bool { return s.recipe(p).startsServersOf(s.last.recipe) })
		return
	}

	current := s.plans[0]
	if f.Step == BuildStep {
		if !s.supplies.add(s.project, current.root, f.Output) {
			s.failedBuilds = append(s.failedBuilds, s.last.recipe.Build)
			s.obstacle = weightier(s.obstacle, s.last)
		}
		return
	}

	at := min(f.Step, len(current.parts)-1) // the caller may have added commands of its own
	if f.NoServers {
		// A client often shows its menu without servers, which must not hide why they fail.
		if len(current.parts) > 1 || !s.obstacle.isOfServers() {
			s.obstacle = weightier(s.obstacle, s.last)
		}
		at = len(current.parts) - 2
	}
	if at < 0 { // other arguments would not make a client start servers
		s.plans = s.plans[1:]
		return
	}

	part := current.parts[at]
	if s.supplies.add(s.project, part.options[0].dir, f.Output) {
		return
	}
	part.failure, part.options = weightier(part.failure, s.last), part.options[1:]
	s.pending = part.failure
	if len(part.options) == 0 {
		s.obstacle, s.plans = weightier(s.obstacle, part.failure), s.plans[1:]
	}
}

// weightier prefers the earlier of equals, since it was the more likely recipe.
func weightier(earlier, later *attempt) *attempt {
	if later.weight() > earlier.weight() {
		return later
	}
	return earlier
}

// Obstacle returns the failure that most likely keeps the project from starting, with its recipe. If nothing has
// failed, it has no Err.
func (s *Search) Obstacle() (Recipe, Failure) {
	a := cmp.Or(s.obstacle, s.pending, s.last, &attempt{})
	return a.recipe, a.failure
}
