package recipe

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Recipe has the commands of a description. All but Start may be empty.
type Recipe struct {
	Build string
	// Processes start in this order, before the servers.
	Processes []string
	// Servers is run once for each node.
	Servers string
	// Start starts the client.
	Start string
	// TestSet is the fixed path from which the client reads its test set.
	TestSet string
}

// Starts returns the commands in the order in which they run after the build.
func (r Recipe) Starts() []string {
	return nonEmpty(append(slices.Clone(r.Processes), r.Servers, r.Start))
}

func nonEmpty(all []string) []string { return filter(all, func(s string) bool { return s != "" }) }

// Failure says why a recipe does not work.
type Failure struct {
	// Step is the position of the command among the recipe's Starts, or BuildStep.
	Step int
	// Output has what that command printed, and wrote to a log file.
	Output string
	// Final: other commands would fail in the same way.
	Final bool
	// Err is for the caller.
	Err error
}

// BuildStep is the step before all others.
const BuildStep = -1

type attempt struct {
	recipe  Recipe
	failure Failure
}

// wrongCommand is an error that says more about a guess than about the project.
var wrongCommand = regexp.MustCompile(`(?i)usage|unrecognized|not defined|no such file|not found|NotFound|` +
	`could not find|cannot find|No module named|out of range|OutOfBounds|invalid literal|NumberFormat|required`)

// weight is higher for a failure that tells more about what keeps the project from starting.
func (a *attempt) weight() int {
	if a == nil {
		return -1
	}
	isReal := a.failure.Step == BuildStep || !wrongCommand.MatchString(a.failure.Output)
	return points(2, isReal) + points(1, a.failure.Step != BuildStep)
}

// Search yields recipes, each of which differs from the last where that has failed.
type Search struct {
	project      *Project
	plans        []plan
	supplies     supplies
	failedBuilds []string

	last, obstacle *attempt
}

// LikelyBuild returns the build of the most likely recipe, or "".
func (p *Project) LikelyBuild() string {
	r, _ := p.Search().Next()
	return r.Build
}

// Search begins with the recipes that the caller knows of, if any.
func (p *Project) Search(known ...Recipe) *Search {
	s := &Search{project: p}
	for _, r := range known {
		s.plans = append(s.plans, planOf(r))
	}
	s.plans = append(s.plans, p.plans()...)
	return s
}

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

// Next returns the same recipe until Failed is called.
func (s *Search) Next() (_ Recipe, more bool) {
	for ; len(s.plans) > 0; s.plans = s.plans[1:] {
		if r := s.recipe(s.plans[0]); !slices.Contains(s.failedBuilds, r.Build) {
			return r, true
		}
	}
	return Recipe{}, false
}

func (s *Search) recipe(p plan) (r Recipe) {
	builds := []string{p.build}
	for _, part := range p.parts {
		o := part.options[0]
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
	s.last = &attempt{s.recipe(s.plans[0]), f}
	if f.Final {
		s.obstacle, s.plans = s.last, nil
		return
	}

	parts := s.plans[0].parts
	part := parts[min(max(f.Step, 0), len(parts)-1)] // the caller may have added commands of its own
	if s.supplies.add(s.project, part.options[0].dir, f.Output) {
		return
	}
	if f.Step == BuildStep {
		s.failedBuilds = append(s.failedBuilds, s.last.recipe.Build)
		s.obstacle = weightier(s.obstacle, s.last)
		return
	}

	part.failure, part.options = weightier(part.failure, s.last), part.options[1:]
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

// Obstacle returns the failure that most likely keeps the project from starting, with its recipe. Failed must have
// been called.
func (s *Search) Obstacle() (Recipe, Failure) {
	a := cmp.Or(s.obstacle, s.last)
	return a.recipe, a.failure
}
