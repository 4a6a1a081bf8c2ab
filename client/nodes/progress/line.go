package progress

import "strings"

// LongWait is the progress line of a wait that takes long. It reaches the screen as a text, since others put their labels
// before it, and grading sends it through a pipe.
type LongWait struct {
	// Missing is what the wait is for, and Outlook how long it may last. Outlook must not contain the separator.
	Missing, Outlook string
}

// The parts of the line that String adds.
const (
	separator = "; "
	howToStop = " (Ctrl-C stops the run)"
)

func (w LongWait) String() string { return w.Brief() + howToStop }

// Brief returns the line without its advice.
func (w LongWait) Brief() string { return w.Missing + separator + w.Outlook }

// Lines returns the line as two, for a narrow screen.
func (w LongWait) Lines() (first, second string) { return w.Missing, "  " + w.Outlook + howToStop }

// ParseLongWait is the inverse of String. ok is false for any other progress line.
func ParseLongWait(line string) (w LongWait, ok bool) {
	brief, ok := strings.CutSuffix(line, howToStop)
	if !ok {
		return w, false
	}
	w.Missing, w.Outlook, ok = strings.CutLast(brief, separator)
	return w, ok
}
