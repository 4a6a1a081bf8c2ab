// Package page answers the requests of the web page that runs the bank in a browser: it reads
// a test set, plays one of its sets with package world, and judges it with the checks that
// grade real banks. It is compiled to WebAssembly; here it is plain Go.
package page

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
	"paxbank/internal/viewer"
	"paxbank/site/world"
)

// Request is what the page asks for.
type Request struct {
	// TestSet is the text of a test set, and Topology that of a topology file; "" is the
	// default bank.
	TestSet  string `json:"testset"`
	Topology string `json:"topology,omitzero"`
	// Set is the number of the set to play. 0: only read the texts.
	Set int `json:"set,omitzero"`
	// Together: all commands between two fault commands are sent at once.
	Together bool    `json:"together,omitzero"`
	Faults   []Fault `json:"faults,omitzero"`
}

// Fault is a node that the user fails, or recovers (On), at a moment of the set.
type Fault struct {
	Time int64  `json:"t"` // µs since the start of the set
	Node string `json:"node"`
	On   bool   `json:"on,omitzero"`
}

// Reply is the answer. Without Errors, Sets lists all sets of the file.
type Reply struct {
	Errors   []Problem    `json:"errors,omitzero"`
	Warnings []Problem    `json:"warnings,omitzero"`
	Sets     []viewer.Set `json:"sets,omitzero"`
	Played   *viewer.Set  `json:"played,omitzero"`
	Trace    *trace.Trace `json:"trace,omitzero"`
}

// Data is what the page contains.
type Data struct {
	Samples []Sample `json:"samples"`
	Bugs    []Bug    `json:"bugs"`
	// Variable is the environment variable that chooses a planted bug.
	Variable string `json:"variable"`
	// Start is what is shown first, as in the address of the page.
	Start string `json:"start"`
}

// Samples are the names of the page's test sets in the folder testsets.
var Samples = []string{"walkthrough", "course", "partitions", "resharding", "levels"}

// Sample is a test set to begin with. Bank is its topology; "" is the default bank.
type Sample struct {
	Name string `json:"name"`
	Text string `json:"text"`
	Bank string `json:"bank,omitzero"`
}

// Bug is a planted bug: a mistake in a build of the core. Link leads to where it shows.
type Bug struct {
	Name  string `json:"name"` // in package mutants
	Title string `json:"title"`
	// Text says what the build does wrong in any set, and Story what happens where Link leads.
	Text  string `json:"text"`
	Story string `json:"story"`
	Link  string `json:"link"`
}

// Problem is an error in one of the texts. Line is 0 if it belongs to no line.
type Problem struct {
	Topology bool   `json:"topology,omitzero"` // in this text, and not in the test set
	Line     int    `json:"line,omitzero"`
	Column   int    `json:"column,omitzero"`
	Text     string `json:"text"`
}

// maxCommands bounds the commands of a set, as for the traces of real runs.
const maxCommands = record.TraceLimit

// Answer answers a request.
func Answer(q *Request) *Reply {
	r := &Reply{}
	top := topology.Default()
	if strings.TrimSpace(q.Topology) != "" {
		var err error
		if top, err = topology.ParseYAML("topology", []byte(q.Topology)); err != nil {
			r.Errors = append(r.Errors, Problem{Topology: true, Text: err.Error()})
			return r
		}
	}
	file, err := testset.Parse("testset", []byte(q.TestSet))
	rows, other := errors.AsType[testset.Errors](err)
	if err != nil && !other {
		r.Errors = append(r.Errors, Problem{Text: strings.TrimPrefix(err.Error(), "testset: ")})
		return r
	}
	if file != nil {
		wrong, warnings := file.CheckSets(func(int) *topology.Topology { return top })
		rows = append(testset.Join(testset.MaxErrors, rows, wrong), warnings...)
	}
	for _, e := range rows {
		p := Problem{Line: e.Line, Column: e.Column, Text: e.Text}
		if e.Warning {
			r.Warnings = append(r.Warnings, p)
		} else {
			r.Errors = append(r.Errors, p)
		}
	}
	if len(r.Errors) > 0 {
		return r
	}
	if len(file.Sets) == 0 {
		r.Errors = append(r.Errors, Problem{Text: "there is no set: the first line of a set begins with its number"})
		return r
	}
	for i := range file.Sets {
		set := &file.Sets[i]
		shown := viewer.Set{Name: fmt.Sprintf("Set %d", set.Number), Number: fmt.Sprint(set.Number), Traced: true}
		if n := len(set.Commands); n > maxCommands {
			shown.Traced, shown.Note = false, fmt.Sprintf("The set has %d commands, and this page plays up to %d. Run it with: paxbank run", n, maxCommands)
		}
		r.Sets = append(r.Sets, shown)
		if set.Number == q.Set && shown.Traced {
			r.play(set, top, q, shown)
		}
	}
	return r
}

func (r *Reply) play(set *testset.Set, top *topology.Topology, q *Request, shown viewer.Set) {
	var opt world.Options
	if q.Together {
		opt.Order = setting.Free
	}
	for _, f := range q.Faults {
		if _, _, ok := top.Lookup(f.Node); ok {
			opt.Faults = append(opt.Faults, world.Fault{At: time.Duration(f.Time) * time.Microsecond, Node: f.Node, Live: f.On})
		}
	}
	run, err := world.Play(set, top, opt)
	if err != nil {
		shown.Traced, shown.Note, shown.Verdict = false, err.Error(), string(result.Unknown)
		r.Played = &shown
		return
	}
	judgePlayed(run.Set, &shown)
	r.Played, r.Trace = &shown, run.Trace
}

// judgePlayed adds the verdict about a set.
func judgePlayed(set *record.Set, shown *viewer.Set) {
	clicked := set.Midflight != nil
	v := judge.Judge(set, nil)
	if clicked { // what they leave unknown is not the bank's doing
		v.Causes = slices.DeleteFunc(v.Causes, func(c result.Cause) bool {
			return !slices.ContainsFunc(c.Checks, func(i int) bool { return v.Checks[i].Verdict == result.Fail })
		})
	}
	shown.Verdict = string(v.Verdict)
	for _, c := range v.Causes {
		shown.Causes = append(shown.Causes, viewer.Cause{Name: c.Name, Title: c.Title, Line: c.Line, Command: c.Command, Evidence: c.Evidence, Rule: c.Rule, Nodes: c.Nodes, Items: c.Items})
	}
	for _, c := range v.Checks {
		if c.Verdict == result.Pass {
			continue
		}
		shown.Failed++
		shown.Checks = append(shown.Checks, viewer.Check{Check: c.Check, Target: c.Target, Expected: c.Expected, Actual: c.Actual, Verdict: string(c.Verdict), Message: c.Message, Rule: c.Rule, Lines: c.Lines, Nodes: c.Nodes})
	}
	if len(shown.Causes) == 0 && shown.Failed > 0 {
		c := shown.Checks[0]
		shown.Causes = []viewer.Cause{{Title: cmp.Or(c.Message, fmt.Sprintf("%s %s: want %s, got %s", c.Check, c.Target, c.Expected, c.Actual)), Nodes: c.Nodes}}
		if clicked && v.Verdict == result.Unknown {
			shown.Causes[0].Title, shown.Causes[0].Evidence = "nothing wrong was seen, but after your faults not all could be checked", c.Message
		}
	}
}
