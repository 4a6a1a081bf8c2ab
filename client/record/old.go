package record

import (
	"cmp"
	"slices"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/internal/topology"
)

// deriveKinds sets the kind of events in files that were written before events had one.
// Their texts describe what a fault command did: "LF: n1 n4 killed". No other file reads
// facts from texts.
func deriveKinds(set *Set) {
	next := 0 // command
	for i := range set.Events {
		e := &set.Events[i]
		if e.Kind != "" {
			continue
		}
		e.Kind = Noted
		for k := next; k < len(set.Set.Commands); k++ {
			c := &set.Set.Commands[k]
			what, ok := strings.CutPrefix(e.Text, c.Text+": ")
			if !ok || c.Line != e.Line || !c.Marker() {
				continue
			}
			next = k + 1
			e.Kind = EventOf(c.Kind)
			for _, verb := range []string{" disconnected", " killed", " connected"} {
				if names, ok := strings.CutSuffix(what, verb); ok {
					e.Nodes = strings.Fields(names)
				}
			}
			break
		}
	}
}

// deriveReasons sets the typed reasons in files that have only the messages.
func deriveReasons(set *Set) {
	set.EndedBy = cmp.Or(set.EndedBy, interruptionIn(set.Unfinished))
	set.SocketsUnknown = set.SocketsUnknown || strings.HasPrefix(set.Unseen, "this system does not tell")
	for i := range set.Events {
		e := &set.Events[i]
		e.Omission = cmp.Or(e.Omission, omissionIn(e.Text))
	}
	for i := range set.Problems {
		if p := &set.Problems[i]; p.Kind == "" {
			p.GuessedKind = problemKindIn(p.Text)
		}
		switch p := &set.Problems[i]; {
		case p.Reason != "":
		case p.Kind == NoState && strings.HasSuffix(p.Text, "Status: no answer in time"):
			p.Reason = outcome.NoStatus
		case p.Kind == Stopped && strings.Contains(p.Text, "not implemented"):
			p.Reason = outcome.NotImplemented
		case strings.Contains(p.Text, "to finish two-phase commit"):
			p.Reason = outcome.OpenTransactions
		}
	}
	for i := range set.Calls {
		c := &set.Calls[i]
		if c.Reason == "" && strings.HasPrefix(c.Message, "not offered") {
			c.Reason = outcome.NotImplemented
		}
		if c.Reason == "" && c.Attempts == 0 && strings.HasPrefix(c.Message, "not sent: ") {
			c.Reason = outcome.Withheld
		}
		if _, who, ok := strings.Cut(c.Message, "no answer from "); ok && c.Unanswered == "" {
			c.Unanswered, _, _ = strings.Cut(who, ";")
		}
	}
}

// deriveDoubts marks what the records of earlier releases leave open, so that the judge need not know them.
func deriveDoubts(set *Set) {
	// Releases up to 0.11.0 did not list the holders of locks. Later ones store a list, even an empty one.
	set.HoldersUnknown = set.StartBalances != nil && set.LockHolders == nil

	// Only earlier releases name nodes in this problem: those of one cluster that had lately been slow or without a leader.
	for _, p := range set.Problems {
		if p.Kind != NotIdleAtEnd || len(p.Nodes) == 0 {
			continue
		}
		for _, cluster := range set.Topology.Clusters {
			if slices.ContainsFunc(cluster.Nodes, func(n topology.Node) bool { return n.ID == p.Nodes[0] }) {
				set.Unsteady = append(set.Unsteady, string(cluster.ID))
			}
		}
	}
}

// interruptionIn returns the one that Set.Unfinished names in the words of releases up to 0.14.0, or "".
func interruptionIn(unfinished string) Interruption {
	switch {
	case unfinished == "the user interrupted it":
		return ByUser
	case unfinished == "the disk was full":
		return ByFullDisk
	case strings.HasPrefix(unfinished, "it was ended by "):
		return ByTimeLimit
	}
	return ""
}

// omissionIn returns the one that the text of an event names in the words of releases up to 0.14.0, or "".
func omissionIn(text string) Omission {
	switch {
	case strings.HasSuffix(text, ": left out"):
		return LeftOut
	case strings.Contains(text, ": skipped: "):
		return Missed
	}
	return ""
}

// problemKindIn returns the kind that the text of a problem suggests, in files that have no kinds, or "".
func problemKindIn(text string) ProblemKind {
	for _, k := range [...]struct {
		part string
		kind ProblemKind
	}{
		{"not implemented by this node", Unimplemented},
		{"two-phase commit", NotIdle},
		{"has no majority", NoStepDown},
		{"a leader in ", NoLeader},
		{"to catch up", NotCaughtUp},
		{"to apply all entries", NotIdle},
	} {
		if strings.Contains(text, k.part) {
			return k.kind
		}
	}
	return ""
}
