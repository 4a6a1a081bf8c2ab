package launch

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/client/support/crashlog"
	"paxbank/client/support/escape"
)

// LoggedErrors returns a function that gives the last panic or exception which a node has printed since this call,
// or "". A thread can die of one while its process goes on. Later ones often follow from the first, so a different
// first one stands before it: "KeyError: 7 … TimeoutError".
func (f *Processes) LoggedErrors() func(id string) string {
	positions := map[string]int64{}
	for id, log := range f.logs {
		positions[id] = log.position()
	}
	return func(id string) string {
		file := cmp.Or(f.logs[id], &nodeLog{})
		log := endOfLog(file.path, file.offset(positions[id]), crashBytes)
		_, last := lastComplaint(log)
		if last == "" {
			return ""
		}

		// Either may have been cut short. Every text contains "", which stands for no stack trace.
		first := firstException(log)
		if strings.Contains(last, strings.TrimSuffix(first, "…")) {
			return last
		}
		return first + " … " + last
	}
}

// firstException returns the message of the first uncaught exception in a log, or else of the first one that has a
// stack trace. It returns "" if there is none.
func firstException(log string) string {
	all := slices.DeleteFunc(crashlog.Exceptions(log), func(e crashlog.Exception) bool {
		return notOffered.MatchString(e.Message)
	})
	if len(all) == 0 {
		return ""
	}

	uncaught := slices.IndexFunc(all, func(e crashlog.Exception) bool { return e.Uncaught })
	return escape.Text(all[max(uncaught, 0)].Message)
}
