package cli

import (
	"paxbank/client/record/events"
	"paxbank/client/report"
)

// facts returns the reader that shows a hang or a crash long before the verdict, where the progress goes.
func (d *cli) facts() events.Sink {
	return report.Facts(d.stderr, func() int {
		columns, _ := report.Size(d.stderr)
		return columns
	})
}
