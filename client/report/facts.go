package report

import (
	"fmt"
	"io"
	"strings"
	"sync"

	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/client/support/invoked"
)

// Facts returns the reader that shows a stall or a crash as soon as it is known. It writes each in one piece, in lines of
// the width that columns returns.
func Facts(w io.Writer, columns func() int) events.Sink {
	var shownCrashes sync.Map // nodes may crash at the same time

	return func(e events.Event) {
		var text strings.Builder
		fitted := Fit(&text, columns())

		// A strings.Builder takes everything.
		switch e := e.(type) {
		case events.Stalled:
			_ = PrintStall(fitted, e.Set, e.Topology, e.Facts, e.FailsIn)
		case events.Crashed:
			_, isRepetition := shownCrashes.LoadOrStore(fmt.Sprint(e.Reason, e.Exception), true)
			e.Log = invoked.Path(e.Log)
			_ = PrintCrash(fitted, record.Crash(e), isRepetition)
		default:
			return
		}
		fmt.Fprint(w, text.String())
	}
}
