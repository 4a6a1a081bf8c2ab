package operator

import (
	"strings"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/support/crashlog"
)

const (
	// MaxStart is the longest that a program which keeps working may take to start. Some warm up for minutes.
	MaxStart = 10 * time.Minute
	// activityPeriod is longer than the pauses between two lines of progress.
	activityPeriod = 20 * time.Second
)

// Activity tells a program that works on its start from one that is stuck. Its zero value has seen nothing.
type Activity struct {
	gists map[string]bool // of the lines so far; see transcript.Gist
	read  int             // bytes of the output

	// Of the present period:
	began       time.Time
	looks, busy int
	hasNews     bool

	worked bool // in the last period
}

// Observe takes the output so far, and whether a process is computing at this moment.
func (a *Activity) Observe(now time.Time, output string, isBusy bool) {
	if a.gists == nil {
		a.gists, a.began = map[string]bool{}, now
	}
	end := strings.LastIndexAny(output, "\r\n") + 1
	for line := range strings.Lines(output[min(a.read, end):end]) {
		gist := transcript.Gist(line)
		isProgress := !a.gists[gist] && !crashlog.Mentioned(line) && !strings.Contains(strings.ToLower(line), "retry")
		a.gists[gist], a.hasNews = true, a.hasNews || isProgress
	}
	a.read = end

	a.looks++
	if isBusy {
		a.busy++
	}
	if now.Sub(a.began) >= activityPeriod {
		mostlyComputes := 2*a.busy > a.looks // idle servers are busy now and then
		a.worked = a.hasNews || mostlyComputes
		a.began, a.looks, a.busy, a.hasNews = now, 0, 0, false
	}
}

// GoesOn reports whether the program has lately printed something new that is no error, or has mostly computed.
func (a *Activity) GoesOn() bool { return a.worked || a.hasNews }
