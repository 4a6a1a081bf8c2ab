package operator

import (
	"slices"
	"time"

	"paxbank/client/console/transcript"
)

// notes builds a recording: each typed line with its times, and what the processes and the project's files have gained
// before it.
//
// The guide reads snapshots in another goroutine. So a list that a snapshot shares is never changed in place.
type notes struct {
	workspace *workspace
	processes *processes
	listened  transcript.Listening

	recording transcript.Recording // up to the last line
	files     *fileWatch           // nil if the project was not copied
	grown     []transcript.Part    // of the files since the last line
	typedAt   []*terminal          // of each line
}

func newNotes(w *workspace, p *processes, listened transcript.Listening) *notes {
	n := &notes{workspace: w, processes: p, listened: listened}
	if w.isCopy() {
		n.files = watchFiles(w.policy.Work)
	}
	return n
}

func (n *notes) isEmpty() bool { return n.recording.Typed == nil }

// beginLine ends the output of the last line, and adds an empty one for a terminal. waited is the time since the last
// line, and idle is how long the process has been silent.
func (n *notes) beginLine(at *terminal, waited, idle time.Duration) {
	state := n.processes.input(at)
	unawaited := state == working || state == neverSeenReading
	n.typedAt = append(n.typedAt, at)

	r := n.withOutput((*terminal).take)
	r.Typed = append(r.Typed, transcript.Typed{Before: r.After})
	r.Timings = append(r.Timings, transcript.Timing{Before: waited, Idle: min(idle, waited), Unawaited: unawaited})
	r.Listening = append(r.Listening, n.processes.host.Listening())
	n.recording, n.grown = *r, nil
}

func (n *notes) addToLine(typed string) {
	lines := slices.Clone(n.recording.Typed)
	lines[len(lines)-1].Line += typed
	n.recording.Typed = lines
}

// noteTiming is told again and again how long the output of the last line has taken so far. A jump in that time is a
// silence within the output. blocked: the program did not read its terminal meanwhile.
func (n *notes) noteTiming(output time.Duration, blocked bool) {
	if n.isEmpty() {
		return
	}
	t := &n.recording.Timings[len(n.recording.Timings)-1]
	t.Silence = max(t.Silence, output-t.Output)
	t.Output = max(t.Output, output)
	t.Blocked = blocked
}

// snapshot returns the recording as if the session ended now.
func (n *notes) snapshot() *transcript.Recording {
	r := n.withOutput((*terminal).peek)
	r.Timings = slices.Clone(r.Timings)
	for i, at := range n.typedAt { // nothing is known of a program that the system has never shown waiting
		r.Timings[i].Unawaited = r.Timings[i].Unawaited && at.seenReading
	}
	r.Listened, r.LeftFiles = n.listened, n.workspace.hasNewFiles()
	return r
}

// withOutput returns the recording with what was printed and written since the last line.
func (n *notes) withOutput(outputOf func(*terminal) transcript.Part) *transcript.Recording {
	r := n.recording
	var others []transcript.Part
	for _, t := range n.processes.terminals {
		if t != n.processes.client {
			others = append(others, outputOf(t))
		}
	}
	r.Others = append(slices.Clip(r.Others), others)
	r.After = outputOf(n.processes.client).Text

	if n.files != nil {
		n.grown = appendGrowth(n.grown, n.files.growth())
		r.Files = append(slices.Clip(r.Files), n.grown)
	}
	return &r
}
