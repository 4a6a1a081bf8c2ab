// Package recordtest helps tests to store runs.
package recordtest

import (
	"io"

	"paxbank/client/record"
)

// Write writes a finished run as history.jsonl.
func Write(w io.Writer, run *record.Run) error {
	h := record.NewWriter(w)
	h.Begin(run)
	for i := range run.Sets {
		h.Set(&run.Sets[i])
	}
	h.End(run)
	return h.Err()
}
