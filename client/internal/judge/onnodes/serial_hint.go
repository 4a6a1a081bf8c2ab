package onnodes

import (
	"cmp"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/outcome"
	"paxbank/client/owners"
	"paxbank/client/record"
	"paxbank/internal/history"
)

// hint returns where the bank says that it has executed a transfer, and whether one without a known
// outcome seems to have happened. Package history verifies both.
//
// A log names the very entry, but a checkpoint may have cut it off. An answer always arrives, but names only
// an index that includes the transfer, and after a resend that may be a much later one.
func (f *Evidence) hint(c *record.Call) (h history.Hint, likely bool) {
	if c.Kind == "read" || c.Outcome.Definite() && c.Outcome != outcome.Committed {
		return h, false
	}
	if f.logged == nil {
		f.logged = f.placesInLogs()
	}
	logged := f.logged[indexed.RequestOf(c)]
	h.From = cmp.Or(logged.From, c.Index)
	h.To = cmp.Or(logged.To, c.PeerIndex)
	if c.Kind == "intra" {
		h.To = h.From
	}
	h.From = f.placeOfItem(c.Command.From, h.From)
	h.To = f.placeOfItem(c.Command.To, h.To)
	return h, f.InferredOutcomes[c] == outcome.Committed
}

// placeOfItem returns index, or 0 for an item that has moved: the indexes of two logs have no order.
func (f *Evidence) placeOfItem(item int64, index uint64) uint64 {
	if last, _ := f.Index.Owners.Last(item); last > owners.Before {
		return 0
	}
	return index
}

// placesInLogs returns the indexes at which the most advanced replicas have applied each transfer. Of several
// attempts, the last one has committed.
func (f *Evidence) placesInLogs() map[indexed.Request]history.Hint {
	places := map[indexed.Request]history.Hint{}
	for cluster, node := range f.MostAdvanced {
		if node == nil {
			continue
		}
		has := func(item int64) bool {
			at, known := f.Index.OwnerAtEnd(item)
			return known && at == cluster
		}
		for i := range node.Log {
			row := &node.Log[i]
			decision := row.Phase == "C" || row.Phase == "A"
			if !applied(node, row) || decision || row.ClientID == 0 {
				continue
			}
			q := indexed.Request{Client: row.ClientID, Timestamp: row.Timestamp}
			place := places[q]
			if has(row.From) {
				place.From = row.Index
			}
			if has(row.To) {
				place.To = row.Index
			}
			places[q] = place
		}
	}
	return places
}
