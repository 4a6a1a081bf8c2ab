package launch

import (
	"maps"
	"math"
	"os"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/nodes/rpc"
	"paxbank/client/support/crashlog"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

// explain returns why a node did not answer, for readers who do not know gRPC.
func explain(err error) string {
	switch st := status.Convert(err); {
	case rpc.IsMissing(err):
		return "it speaks gRPC but does not offer paxbank.v1.Control"
	case st.Code() == codes.DeadlineExceeded:
		return "it accepts connections but does not answer"
	case st.Code() == codes.Unavailable && strings.Contains(st.Message(), rpc.ConnectionRefused):
		return "nothing listens there"
	case st.Code() == codes.Unavailable:
		return "what listens there does not speak gRPC"
	default:
		return escape.Text(st.Message())
	}
}

// endOfLog returns up to most bytes from the end of a log, but none before offset, as a terminal shows them. It is ""
// if the file cannot be read.
func endOfLog(path string, offset, most int64) string {
	return partOfLog(path, offset, math.MaxInt64, most)
}

// partOfLog is endOfLog for a log that is taken to end at the offset end.
func partOfLog(path string, offset, end, most int64) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return ""
	}
	end = min(end, info.Size())
	from := max(offset, end-most)
	data := make([]byte, max(end-from, 0))
	n, _ := f.ReadAt(data, from) // after an error, use what was read
	return escape.Shown(string(data[:n]))
}

// notOffered matches what the code that gRPC generates prints for a call that a bank leaves out. paxbank tries
// optional calls on every bank, and itself names a missing one that it needs.
var notOffered = regexp.MustCompile(`NotImplementedError.*Method not implemented!|\bUNIMPLEMENTED: |code = Unimplemented`)

// lastComplaint returns the last panic or exception of a log with the number of its line, or "" if there is none.
func lastComplaint(log string) (line int, text string) {
	complaints := crashlog.Complaints(log)
	maps.DeleteFunc(complaints, func(_ int, text string) bool { return notOffered.MatchString(text) })
	if len(complaints) == 0 {
		return 0, ""
	}
	line = slices.Max(slices.Collect(maps.Keys(complaints)))
	return line, quoted(complaints[line])
}

// describeExit says how a process has ended, and what its log says about that after offset. A program that a signal
// has ended had no last words.
func describeExit(p process, path string, offset int64) string {
	reason := p.exitReason()
	if words := lastWords(path, offset); words != "" && !isSignal(reason) {
		return reason + ": " + words
	}
	return reason
}

// lastWords returns what a log says after offset on why the program ended: its last panic or exception, unless
// another error follows, or else its last line. It is "" if there is none.
func lastWords(path string, offset int64) string {
	log := endOfLog(path, offset, crashBytes)
	if _, complaint := fatalComplaint(log); complaint != "" {
		return complaint
	}
	return quoted(lastLine(log))
}

// isSignal reports whether the system gives a signal as the reason of an exit.
func isSignal(reason string) bool { return strings.HasPrefix(reason, "signal: ") }

// fatalComplaint is lastComplaint, unless another error follows it.
func fatalComplaint(log string) (line int, text string) {
	line, text = lastComplaint(log)
	if text == "" || crashlog.Supersedes(lastLine(log), text) {
		return 0, ""
	}
	return line, text
}

// lastLine returns the last line of a log that is not empty, nor about an optional call.
func lastLine(log string) string {
	for _, line := range slices.Backward(strings.Split(log, "\n")) {
		if line = strings.TrimRight(line, " \t\r"); line != "" && !notOffered.MatchString(line) {
			return line
		}
	}
	return ""
}

// quoted makes a line of an untrusted program fit to show.
func quoted(line string) string { return escape.Text(textfmt.Cut(line, tailColumns)) }

// tail returns the last lines of a node's log after offset, for an error message, or those that
// begin with its last complaint: a stack trace may follow. The log is the output of an untrusted
// program, so it is escaped.
func tail(path string, offset int64) string {
	text := strings.TrimSpace(endOfLog(path, offset, tailBytes))
	if text == "" {
		return "; it printed nothing"
	}
	lines := strings.Split(text, "\n")
	from := max(len(lines)-tailLines, 0)
	if line, complaint := lastComplaint(text); complaint != "" {
		from = min(from, line)
	}
	lines = lines[from:min(from+tailLines, len(lines))]
	for i, l := range lines {
		lines[i] = quoted(l)
	}
	return "; the end of its log:" + indentedBelow(lines)
}

// indentedBelow returns lines that continue a message.
func indentedBelow(lines []string) string { return "\n    " + strings.Join(lines, "\n    ") }

// whereItStands continues a message with the most telling of a node's stacks, if it has any.
func whereItStands(stacks []crashlog.Stack) string {
	if len(stacks) == 0 {
		return ""
	}
	frames := stacks[0].Frames
	return "\n  It stands at:" + indentedBelow(frames[:min(len(frames), exceptionFrames)])
}
