package arch

import (
	"fmt"
	"slices"
	"strings"
)

// job is a group of the client's packages, as client/README.md lists them.
type job struct {
	name     string
	packages []string // below client; "x/..." for a subtree
	uses     []string // the other jobs that it may import
}

// jobs has every package of the client. A job uses only earlier ones, so it reaches no later one, not even through
// others. A package belongs to the last job that names it.
var jobs = []job{
	{name: "support", packages: []string{"internal/support/...", "child", "escape", "netns", "ports", "procgroup", "sandbox", "yamlfile"}},
	{name: "reading", packages: []string{"internal/reading/...", "course", "outcome", "partition", "plan", "testset"},
		uses: []string{"support"}},
	{name: "judging", packages: []string{"internal/judge/...", "cause", "check", "oracle", "owners", "record"},
		uses: []string{"reading"}},
	{name: "nodes", packages: []string{"internal/nodes/...", "doctor", "launch", "links", "project", "quota", "rpc", "runner", "schema", "session"},
		uses: []string{"support", "reading", "judging"}},
	{name: "consoles", packages: []string{"internal/consoles/...", "console", "transcript"},
		uses: []string{"support", "reading", "judging", "nodes"}},
	{name: "reporting", packages: []string{"internal/reporting/...", "internal/support/format", "diff", "regrade", "report"},
		uses: []string{"support", "reading", "judging", "consoles"}},
	{name: "measuring", packages: []string{"internal/measuring/...", "bench"},
		uses: []string{"support", "reading", "judging", "nodes", "consoles"}},
	{name: "running", packages: []string{"harness"},
		uses: []string{"support", "reading", "judging", "nodes", "consoles", "reporting", "measuring"}},
	{name: "searching", packages: []string{"internal/searching/...", "shrink"},
		uses: []string{"support", "reading", "judging", "nodes", "consoles", "reporting", "running"}},
	{name: "grading", packages: []string{"internal/grading/...", "grade"},
		uses: []string{"support", "reading", "judging", "nodes", "consoles", "reporting", "measuring", "running", "searching"}},
	{name: "commands", packages: []string{"internal/cli/...", "starter"},
		uses: []string{"support", "reading", "judging", "nodes", "consoles", "reporting", "measuring", "running", "searching", "grading"}},
	{name: "tests", packages: []string{"internal/support/plantest", "internal/grading/fixture", "chaos", "flood", "hosts", "interop/..."},
		uses: []string{"support", "reading", "judging", "nodes", "running"}},
}

// jobOf returns the job of a package below client, or nil.
func jobOf(path string) *job {
	for i := range slices.Backward(jobs) {
		if matchesAny(jobs[i].packages, path) {
			return &jobs[i]
		}
	}
	return nil
}

// checkJobs finds the client's packages that have no job, or import one that theirs does not use.
func checkJobs(pkgs []*pkg) (findings []string) {
	for _, p := range pkgs {
		path, inClient := strings.CutPrefix(p.local(), "client/")
		if !inClient {
			continue
		}
		own := jobOf(path)
		if own == nil {
			findings = append(findings, fmt.Sprintf("%s has no job: move it into the folder of one", p.local()))
			continue
		}
		for _, imported := range p.Imports {
			to, inClient := strings.CutPrefix(local(imported), "client/")
			other := jobOf(to)
			if inClient && other != nil && other != own && !slices.Contains(own.uses, other.name) {
				findings = append(findings, fmt.Sprintf("%s must not import client/%s: %s does not use %s", p.local(), to, own.name, other.name))
			}
		}
	}
	return findings
}
