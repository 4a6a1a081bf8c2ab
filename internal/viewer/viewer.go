// Package viewer is the interactive part of report.html: a program for the browser that draws
// the traces of test sets. It is written in TypeScript, in src, and bundled with `make viewer`.
// The bundle is part of the repository, so that building the project needs only Go.
//
// The page contains its data and loads nothing:
//
//	<details class="set" data-diagram="0">…what the page says about Sets[0]…</details>
//	<script type="application/json" id="viewer-data">…a Page…</script>
//	<script type="text/plain" id="trace-0">…the packed trace of Sets[0], in base64…</script>
//	<script>…Script…</script>
//
// The charts of benchmarks are a second program, in charts: see ChartsScript.
//
// The types here are those of the page's data. A test writes them, and those of package trace,
// as TypeScript.
package viewer

import (
	"crypto/sha256"
	_ "embed" // of the bundle
	"encoding/base64"
)

// Script is the bundled program.
//
//go:embed dist/viewer.js
var Script string

// Style is its style sheet.
//
//go:embed dist/viewer.css
var Style string

// ScriptSource is the source expression that allows Script in a Content-Security-Policy, and no
// other script.
func ScriptSource() string { return SourceOf(Script) }

// SourceOf is ScriptSource for any script.
func SourceOf(script string) string {
	sum := sha256.Sum256([]byte(script))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// Page is what the viewer shows: the sets of a run.
type Page struct {
	Sets []Set `json:"sets"`
}

// Set is one set. Its trace is in an element of its own.
type Set struct {
	// Latencies has the latency of the tables by the position of a command, where that may be another time than the one
	// from its first send to its answer.
	Latencies map[int]string `json:"latencies,omitzero"`

	Name    string  `json:"name"`
	Number  string  `json:"number"`
	TestSet string  `json:"testset"`
	Verdict string  `json:"verdict"`
	Score   float64 `json:"score"`
	Max     float64 `json:"max"`
	// Causes are what went wrong, the most important first.
	Causes []Cause `json:"causes,omitzero"`
	// Marked are the lines of the test set that its clearest statement points to.
	Marked []int `json:"marked,omitzero"`
	// First: the page opens on this set.
	First bool `json:"-"`
	// Checks that did not pass, and how many there are in all.
	Checks []Check `json:"checks,omitzero"`
	Failed int     `json:"failed,omitzero"`
	// Note says why there is nothing to draw, or not everything.
	Note string `json:"note,omitzero"`
	// Traced: the page has the trace.
	Traced bool `json:"traced,omitzero"`
}

// Cause is a mistake that explains checks. If none is known, it is the first check.
type Cause struct {
	Name     string   `json:"name,omitzero"` // of a known mistake, see package diagnosis
	Title    string   `json:"title"`
	Line     int      `json:"line,omitzero"`
	Command  string   `json:"command,omitzero"`
	Evidence string   `json:"evidence,omitzero"`
	Rule     string   `json:"rule,omitzero"`
	Nodes    []string `json:"nodes,omitzero"`
	Items    []int64  `json:"items,omitzero"`
}

// Check is a check that did not pass.
type Check struct {
	Check    string   `json:"check"`
	Target   string   `json:"target"`
	Expected string   `json:"expected"`
	Actual   string   `json:"actual"`
	Verdict  string   `json:"verdict"`
	Message  string   `json:"message,omitzero"`
	Rule     string   `json:"rule,omitzero"`
	Lines    []int    `json:"lines,omitzero"`
	Nodes    []string `json:"nodes,omitzero"`
}
