package causes

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/outcome"
)

const answeredWithoutMajority = "a transfer is answered as committed without a majority"

// titleOf returns the sentence and the rule of a diagnosis, as precisely as the record allows.
// call is the command that shows it, or -1.
func (s *causeSearch) titleOf(f *diagnosis, call int) (title, rule string) {
	title, rule = cmp.Or(f.title, f.mistake.Title), cmp.Or(f.rule, f.mistake.Rule)
	wrong := s.wrongTransfers(f)
	onlyCross := len(wrong) > 0 && lists.All(wrong, func(i int) bool { return s.Set.Calls[i].Kind == "cross" })
	switch f.mistake {
	case silent:
		switch {
		case call < 0 && indexed.FoundStuck(s.Set):
			title = "the bank does not finish a request"
		case call < 0:
			title = "a node gives no usable answer"
		case s.Set.Calls[call].Errored:
			title = "a node answers with an error"
		case refusedToTheEnd(&s.Set.Calls[call]):
			title = "commands are not executed in time"
		}
	case noMajority:
		if call >= 0 && s.Set.Calls[call].Outcome == outcome.Committed { // it need not have changed anything
			title = answeredWithoutMajority
		}
	case locked:
		switch {
		case len(f.left)+len(f.audits) == 0: // it may have been released later
			title = "a command fails at a lock that should be free"
		case len(s.failed(onnodes.KindCleanEnd)) == 0: // it may wait for a cluster that is out of reach
			title = "an item is still locked at the end"
		case call < 0 || s.blamed[call] == f: // it has only met the lock
		case s.Set.Calls[call].Outcome == outcome.Aborted:
			title = "a lock is not released after an abort"
		case s.Set.Calls[call].Outcome == outcome.Committed:
			title = "a lock is not released after a commit"
		}
	case lost:
		if s.unfunded(f) {
			title, rule = "a transfer that the sender cannot pay is answered as committed", fundsRule
		}
	case notPaidBack:
		if slices.ContainsFunc(wrong, func(i int) bool { return s.Set.Calls[i].Outcome != outcome.Aborted }) {
			title = "the sender pays for a transfer that did not commit"
		}
	case notCredited, notDebited:
		if onlyCross {
			title = strings.Replace(title, "committed transfer", "transfer between clusters", 1)
		}
	case firstNode:
		if call >= 0 && s.reachedParticipant([]int{call}) && s.otherLeader(call) != "" {
			title = "a coordinator asks the first node of the other cluster instead of its leader"
		}
	case twiceReplayed:
		if len(f.nodes) > 0 {
			title = "a recovered node applies transfers a second time"
		}
	}
	return title, rule
}
