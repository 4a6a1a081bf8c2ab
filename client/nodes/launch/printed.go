package launch

import (
	"math"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/crashlog"
)

// printedLines is the number of a node's last lines that Printed quotes.
const printedLines = 2

// Printed is what a node has printed, fit to show.
type Printed struct {
	// Exception is its last panic or exception, or "": "KeyError: 7 (at node.py:30)". A thread can die of one while
	// its process goes on. Later ones often follow from the first, so a different first one stands before it:
	// "KeyError: 7 (at node.py:30) … TimeoutError".
	Exception string
	// LastLines are its last different lines that are no part of a stack trace.
	LastLines []string
}

// Printed returns a function that tells what a node has printed since this call. That ends where Stacks has asked it.
func (f *Processes) Printed() func(id string) Printed {
	positions := map[string]int64{}
	for id, log := range f.logs {
		positions[id] = log.position()
	}
	return func(id string) Printed {
		log := f.logs[id]
		if log == nil {
			return Printed{}
		}

		end := int64(math.MaxInt64)
		f.mu.Lock()
		if n := f.nodes[id]; n != nil && n.dumped {
			end = log.offset(n.dumpedAt)
		}
		f.mu.Unlock()
		return printedIn(partOfLog(log.path, log.offset(positions[id]), end, crashBytes))
	}
}

func printedIn(log string) Printed {
	p := Printed{Exception: exceptionsIn(log)}
	for _, line := range crashlog.LastLines(optionalCall.ReplaceAllString(log, ""), printedLines) {
		p.LastLines = append(p.LastLines, quoted(line))
	}
	return p
}

// optionalCall matches what Python's gRPC logs for a call that a bank does not offer: a line, and then a stack trace.
var optionalCall = regexp.MustCompile(`(?m)^(?:.*(?:NotImplementedError|Method not implemented!).*\n)?` +
	`Traceback \(most recent call last\):\r?\n(?:[ \t].*\n)*NotImplementedError: Method not implemented!\r?$|` +
	`^.*Method not implemented!.*$`)

// exceptionsIn returns Printed.Exception for a log.
func exceptionsIn(log string) string {
	line, message := lastComplaint(log)
	if message == "" {
		return ""
	}
	last := crashlog.Exception{Message: message, Place: quoted(crashlog.TraceAt(log, line).Place())}

	// Either may have been cut short. Every text contains "", which stands for no stack trace.
	first := firstException(log)
	if strings.Contains(last.Message, strings.TrimSuffix(first.Message, "…")) {
		return last.String()
	}
	return first.String() + " … " + last.String()
}

// firstException returns the first uncaught exception in a log, or else the first one that has a stack trace. It has no
// message if there is none.
func firstException(log string) crashlog.Exception {
	all := slices.DeleteFunc(crashlog.Exceptions(log), func(e crashlog.Exception) bool {
		return notOffered.MatchString(e.Message)
	})
	if len(all) == 0 {
		return crashlog.Exception{}
	}

	uncaught := slices.IndexFunc(all, func(e crashlog.Exception) bool { return e.Uncaught })
	first := all[max(uncaught, 0)]
	return crashlog.Exception{Message: quoted(first.Message), Place: quoted(first.ShortPlace())}
}
