package launch

import (
	"os"
	"regexp"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/nodes/rpc"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

// explain returns why a node did not answer, for readers who do not know gRPC.
func explain(err error) string {
	switch st := status.Convert(err); {
	case st.Code() == codes.Unimplemented:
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
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return ""
	}
	from := max(offset, info.Size()-most)
	data := make([]byte, max(info.Size()-from, 0))
	n, _ := f.ReadAt(data, from) // after an error, use what was read
	return escape.Shown(string(data[:n]))
}

// complaint matches lines with which programs say why they end: a panic, an exception. A recovered panic
// is often logged behind a name or a time.
var complaint = regexp.MustCompile(`^((\S+ ){0,3}panic: |fatal error: |thread '.*' panicked |Exception in thread |terminate called |(Caused by: |Uncaught )?[\w.]*(Error|Exception)\b)`)

// notOffered matches what the code that gRPC generates prints for a call that a bank leaves out. paxbank tries
// optional calls on every bank, and itself names a missing one that it needs.
var notOffered = regexp.MustCompile(`NotImplementedError.*Method not implemented!|\bUNIMPLEMENTED: |code = Unimplemented`)

// lastWords returns the line of a log after offset that says why the program ended: the last
// one with a panic or an exception, else the last one of all. It is "" if there is none.
func lastWords(path string, offset int64) string {
	last := ""
	for l := range strings.Lines(endOfLog(path, offset, crashBytes)) {
		l = strings.TrimRight(l, " \t\r\n")
		telling := l != "" && !notOffered.MatchString(l)
		if telling && (complaint.MatchString(l) || !complaint.MatchString(last)) {
			last = l
		}
	}
	return escape.Text(textfmt.Cut(last, tailColumns))
}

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
	for i := len(lines) - 1; i >= 0; i-- {
		if complaint.MatchString(lines[i]) {
			from = min(from, i)
			break
		}
	}
	lines = lines[from:min(from+tailLines, len(lines))]
	for i, l := range lines {
		lines[i] = escape.Text(textfmt.Cut(l, tailColumns))
	}
	return "; the end of its log:\n    " + strings.Join(lines, "\n    ")
}
