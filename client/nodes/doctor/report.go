package doctor

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/internal/topology"
)

// Result of a probe.
type Result string

// The results.
const (
	OK       Result = "ok"
	Missing  Result = "missing"   // UNIMPLEMENTED, or an answer that is always empty
	Wrong    Result = "wrong"     // implemented, but not as specified
	NotTried Result = "not tried" // skipped after an earlier failure
	NotHere  Result = "not here"  // not applicable to this topology; not counted
)

// Finding is the result of one probe.
type Finding struct {
	Level  int    `json:"level"`
	Call   string `json:"call"`
	Probe  string `json:"probe"`
	Result Result `json:"result"`
	Want   string `json:"want"`
	Got    string `json:"got,omitempty"` // unless OK: the actual behaviour, or why it was not tried
	// Page is what specifies the behaviour: a name in the .proto files, such as Bank.Submit, or a
	// heading in docs/reference/protocol.md.
	Page string `json:"page"`
	// Whose says whose mistake it is, if the nodes are served by an adapter.
	Whose string `json:"whose,omitempty"`
	// Cost is the consequence for a graded run; empty when OK.
	Cost string `json:"cost,omitempty"`
}

// Level is the result of one level.
type Level struct {
	Level    int    `json:"level"`
	Complete bool   `json:"complete"`
	Verdict  string `json:"verdict"`
}

// Report is the result of the check suite. client doctor --json prints it.
type Report struct {
	Findings []Finding `json:"findings"`
	Levels   []Level   `json:"levels"`
	// Advice lists the next steps, the most important one first.
	Advice []string `json:"advice"`

	next nextThing
}

// Sound reports whether all calls of L0 and L1 behave as specified.
func (r *Report) Sound() bool {
	return len(r.Levels) > 1 && r.Levels[0].Complete && r.Levels[1].Complete
}

// report builds the report from the findings.
func (s *suite) report() *Report {
	r := &Report{}
	absent := s.absent()
	for i := range probes {
		f := s.findings[probes[i].id]
		s.describe(f, &probes[i], absent)
		r.Findings = append(r.Findings, *f)
	}
	for level := range 3 {
		r.Levels = append(r.Levels, r.level(level))
	}
	r.advise(s.top, &s.Options)
	return r
}

// absent returns the calls that are missing, each with what the node answered.
func (s *suite) absent() map[string]string {
	absent := map[string]string{}
	for i := range probes {
		if f := s.findings[probes[i].id]; f.Result == Missing {
			absent[probes[i].call] = f.Got
		}
	}
	return absent
}

// describe adds what is known about a probe to its result.
func (s *suite) describe(f *Finding, p *probe, absent map[string]string) {
	c := callNamed(p.call)
	if got, ok := absent[p.call]; ok && f.Result == NotTried {
		f.Result, f.Got = Missing, got
	}
	f.Level, f.Call, f.Probe, f.Want, f.Page = c.level, p.call, p.what, p.want, p.page
	switch f.Result {
	case Missing:
		f.Cost = c.missing
	case Wrong, NotTried:
		f.Cost = p.cost
	}
	if header, served := s.adapter.Load().(string); served {
		f.Whose = whose(f, header)
	}
}

func callNamed(name string) *call {
	i := slices.IndexFunc(calls, func(c call) bool { return c.name == name })
	return &calls[i]
}

// of returns the findings of a call.
func (r *Report) of(name string) []Finding {
	return slices.DeleteFunc(slices.Clone(r.Findings), func(f Finding) bool { return f.Call != name })
}

// mostSevere returns the result of a call as a whole: one wrong probe makes it wrong.
func mostSevere(list []Finding) Result {
	for _, res := range []Result{Missing, Wrong, NotTried, OK} {
		if slices.ContainsFunc(list, func(f Finding) bool { return f.Result == res }) {
			return res
		}
	}
	return NotHere
}

// level summarises one level. It counts calls, not probes: a call is a unit of work.
func (r *Report) level(level int) Level {
	count := map[Result]int{}
	total := 0
	for _, c := range calls {
		if c.level != level {
			continue
		}
		if res := mostSevere(r.of(c.name)); res != NotHere {
			count[res]++
			total++
		}
	}
	l := Level{Level: level, Complete: count[OK] == total}
	name := fmt.Sprintf("L%d", level)
	if l.Complete {
		l.Verdict = name + " complete"
		return l
	}
	missing := "missing"
	if level == 2 {
		missing = "not offered"
		if count[Missing] == total {
			l.Verdict = name + ": optional, and not offered"
			return l
		}
	}
	var parts []string
	words := map[Result]string{Missing: missing, Wrong: "not as the contract says", NotTried: "not tried to the end"}
	for _, res := range []Result{Missing, Wrong, NotTried} {
		if count[res] > 0 {
			parts = append(parts, fmt.Sprintf("%d of %d calls %s", count[res], total, words[res]))
		}
	}
	l.Verdict = name + ": " + strings.Join(parts, ", ")
	return l
}

// noItem finds answers that a bank gives if it has other items than the one that it was configured with.
var noItem = regexp.MustCompile(`(?i)\bno (?:such )?item\b`)

// advise lists what to implement or correct, in the order of the steps.
func (r *Report) advise(bank *topology.Topology, o *Options) {
	r.Advice = []string{}
	if slices.ContainsFunc(r.Findings, func(f Finding) bool {
		asksForNoItem := f.Probe == probes[malformed].what || f.Probe == probes[readsBad].what
		return f.Result == Wrong && !asksForNoItem && noItem.MatchString(f.Got)
	}) {
		items := bank.Items.Ranges
		r.Advice = append(r.Advice, fmt.Sprintf("describe your bank, which seems to have other items than this one (%d clusters, items %d to %d): --course, or --clusters, --nodes-per-cluster and --items",
			len(bank.Clusters), items[0].First, items[len(items)-1].Last))
		r.next = nextThing{sentence: "Next, " + r.Advice[0] + "."}
	}

	tasks := r.tasks(bank)
	if len(r.Advice) == 0 {
		r.next = r.nextOf(tasks, o)
	}
	for _, t := range tasks {
		r.Advice = append(r.Advice, t.advice(o))
	}
}
