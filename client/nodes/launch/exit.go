package launch

import (
	"cmp"
	"strings"
	"time"

	"paxbank/client/support/crashlog"
	"paxbank/client/support/textfmt"
)

const (
	// exceptionFrames is the number of frames that are shown of an exception.
	exceptionFrames = 3
	// maxMarkColumn is how far to the right the marks below a line of source may begin.
	maxMarkColumn = 50
)

// Exit is the end of a node that nobody has asked for.
type Exit struct {
	Node string
	At   time.Time
	// Reason has the exit status and the node's last words, as Processes.Ended gives them.
	Reason string
	// Exception has the lines that explain it, fit to show: the message, and below it, indented, the calls in the
	// bank's own files. It is empty unless the node has ended with a panic or an exception.
	Exception []string
	// Status is the exit status alone. PrintedLater is the last line that the node has printed after Exception, or "".
	Status, PrintedLater string
	// Log is the path of the node's log.
	Log string
}

// OnExit adds a function that hears of each node which ends by itself from now on. It is called once for each end, from
// any goroutine, after those that were added before.
func (f *Processes) OnExit(report func(Exit)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.onExit = append(f.onExit, report)
}

// reportEnd waits for the end of a node, and reports it unless paxbank has ended it.
func (f *Processes) reportEnd(n *node) {
	<-n.process.ended()

	f.mu.Lock()
	onPurpose, listeners := n.killed || f.stopped, f.onExit
	f.mu.Unlock()
	if onPurpose {
		return
	}

	exit := n.exit()
	f.cfg.Watch.NoteCrash(exit)
	for _, report := range listeners {
		report(exit)
	}
}

// exitOf describes a process that has just ended. Its output begins at an offset of its log.
func exitOf(id string, p process, path string, offset int64) Exit {
	exit := Exit{Node: id, At: time.Now(), Reason: describeExit(p, path, offset), Status: p.exitReason(), Log: path}
	if !isSignal(p.exitReason()) {
		log := endOfLog(path, offset, crashBytes)
		exit.Exception, exit.PrintedLater = fatalException(log), lineAfterException(log)
	}
	return exit
}

// fatalException returns Exit.Exception for the log of a program that has ended.
func fatalException(log string) []string {
	line, message := fatalComplaint(log)
	if message == "" {
		return nil
	}

	trace := crashlog.TraceAt(log, line)
	lines := []string{message + restOfPanic(log, line)}
	for i, frame := range trace.Frames[:min(len(trace.Frames), exceptionFrames)] {
		lines = append(lines, "  at "+quoted(frame))
		if i == 0 {
			lines = append(lines, sourceLines(trace.Source)...)
		}
	}
	return lines
}

// restOfPanic returns the further lines of the message of a Go panic that begins in a line of a log. Go indents them.
func restOfPanic(log string, line int) string {
	lines := strings.Split(log, "\n")[line:]
	if !strings.HasPrefix(lines[0], "panic: ") {
		return ""
	}

	var rest strings.Builder
	for _, further := range lines[1:] {
		if !strings.HasPrefix(further, "\t") {
			break
		}
		rest.WriteString(" " + strings.TrimSpace(further))
	}
	return quoted(rest.String())
}

// lineAfterException returns the last line of a log, if that follows the last exception and is no part of a stack trace.
func lineAfterException(log string) string {
	line, message := fatalComplaint(log)
	rest := strings.SplitN(log, "\n", line+1)
	last := crashlog.LastLines(optionalCall.ReplaceAllString(rest[len(rest)-1], ""), 1)
	if message == "" || last == nil {
		return ""
	}
	return quoted(last[0])
}

// sourceLines indents a line of source and the marks below it alike, whatever the depth of the line in its file. It cuts
// off the beginning if the marks would be out of view.
func sourceLines(source []string) (lines []string) {
	if len(source) == 0 {
		return nil
	}
	indentation := source[0][:len(source[0])-len(strings.TrimLeft(source[0], " \t"))]
	skipped := 0
	if marks := source[len(source)-1]; len(source) > 1 {
		firstMark := len(marks) - len(strings.TrimLeft(marks, " \t"))
		skipped = max(firstMark-len(indentation)-maxMarkColumn, 0)
	}

	for i, line := range source {
		line = strings.TrimRight(strings.TrimPrefix(line, indentation), " \t")
		if characters := []rune(line); skipped > 0 && len(characters) > skipped {
			line = cmp.Or(textfmt.If(i == 0, "…"), " ") + string(characters[skipped:])
		}
		if line != "" {
			lines = append(lines, "    "+quoted(line))
		}
	}
	return lines
}
