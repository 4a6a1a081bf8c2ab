package transcript

import (
	"strings"
	"time"
)

// Recording is what a person has typed to a console, and what that has printed.
type Recording struct {
	Typed []Typed
	After string // what was printed after the last line was typed
	// Others has what the other processes printed before each typed line, and after the last. It may
	// be nil. A line that was typed to one of them begins with its name, as in "@n1 PrintDB".
	Others [][]Part
	// Files has, in the same way, what the files of the project gained. Part.File is the path. It may be nil.
	Files [][]Part
	// LeftFiles: the program has written to its directory.
	LeftFiles bool
	// Timings has an entry for each typed line. It may be nil.
	Timings []Timing
	// Pause is what the client needed after the start of the other processes, or 0.
	Pause time.Duration
	// Listened has the ports that listened before the steps of the start, and Listening those before each typed line.
	// Both may be nil.
	Listened  Listening
	Listening [][]int
}

// Timing says how long things took around a typed line.
type Timing struct {
	Before  time.Duration // from the line before, or from the start
	Output  time.Duration // from the line to the last text that followed it in its terminal
	Silence time.Duration // the longest one within Output
	// Blocked: the program read its terminal again only after that silence, so the system can tell when it is done.
	Blocked bool
	// Idle is the end of Before in which the terminal printed nothing.
	Idle time.Duration
	// Unawaited: the system has shown that the program was not waiting for input when the line was typed.
	Unawaited bool `json:",omitzero"`
}

// Typed is a line that was typed, and what the program had printed since the one before.
type Typed struct{ Before, Line string }

// Text returns the recording as it is on the screen.
func (r *Recording) Text() string {
	var b strings.Builder
	echo := ""
	for _, t := range r.Typed {
		b.WriteString(withoutEcho(t.Before, echo) + t.Line + "\n")
		echo = t.Line
	}
	return b.String() + withoutEcho(r.After, echo)
}

// withoutEcho removes what the terminal has repeated of a line that was typed.
func withoutEcho(printed, typed string) string {
	rest := strings.TrimLeft(strings.TrimPrefix(printed, typed), "\r")
	if printed == rest && typed != "" { // nothing was repeated
		return printed
	}
	return strings.TrimPrefix(rest, "\n")
}

// WithoutLastLine returns the recording as it was before its last line was typed. It must have one.
func (r *Recording) WithoutLastLine() *Recording {
	kept := len(r.Typed) - 1
	earlier := *r
	earlier.Typed, earlier.After = r.Typed[:kept], r.Typed[kept].Before
	earlier.Timings = r.Timings[:min(kept, len(r.Timings))]
	earlier.Listening = r.Listening[:min(kept, len(r.Listening))]
	earlier.Others = r.Others[:min(kept+1, len(r.Others))]
	earlier.Files = r.Files[:min(kept+1, len(r.Files))]
	return &earlier
}
