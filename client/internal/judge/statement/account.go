package statement

import (
	"cmp"
	"math"
	"slices"
	"time"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file has the account of one item, and finds the balances of the item that are wrong. An account has an entry for
// each debit and credit, and a sighting for each balance that a node or a read has shown.
//
// Say item 1 starts at 10, a debit of 3 has committed, and a credit of 2 is still under way when the item is read. Then
// the sighting is right with 7 or 9, and wrong with any other value.

const (
	// atEnd is the time of whatever was seen after the last command.
	atEnd = time.Duration(math.MaxInt64 - 1)
	// beforeEnd is later than every command, and earlier than the final balances. afterEnd is later than these too.
	beforeEnd = atEnd - 1
	afterEnd  = atEnd + 1
	// maxOptional is how many transfers may be undecided when a balance is checked. With more, nearly any balance is
	// possible.
	maxOptional = 10
)

// request is a transfer, a read or a move, with its answer.
type request struct {
	command *testset.Command
	call    *record.Call
	// position is the index in the set's commands. It is -1 for what is no command of the set, such as a transfer of an
	// earlier set or a read after the last command.
	position   int
	start, end time.Duration
	resent     bool // it was sent again after its answer

	// times is how often a transfer should have been applied: 0 or 1. If it is undecided, either is right.
	times     int64
	undecided bool
	// inferred says why times has its value, if the answer is not the reason: "item 3 shows that it was applied".
	inferred string
}

// decide settles how often a transfer should have been applied, for a reason other than its answer.
func (r *request) decide(times int64, reason string) {
	r.times = times
	r.undecided = false
	r.inferred = reason
}

// entry is one side of a transfer: the debit of its sender, or the credit of its receiver.
type entry struct {
	transfer *request
	change   int64 // negative for a debit
	// mayWait means that this side may rightly be prepared and not decided at the end of the set.
	mayWait bool
}

// optional reports whether a balance is right both with and without the entry, even at the end of the set.
func (e entry) optional() bool { return e.transfer.undecided || e.mayWait }

// mayCount reports whether a right balance can ever include the entry.
func (e entry) mayCount() bool { return e.transfer.times > 0 || e.optional() }

// due returns the time after which a sighting must include the entry of a committed transfer.
func (e entry) due() time.Duration {
	switch {
	case e.optional(): // no sighting has to include it
		return afterEnd
	case e.transfer.call.Outcome == outcome.Unknown: // its outcome was inferred, so only final balances must have it
		return beforeEnd
	}
	return e.transfer.end
}

// sighting is a balance that was seen, on nodes or in the answer to a read. It must include the transfers that were due
// before from, and may include those that were sent by until.
type sighting struct {
	value       int64
	from, until time.Duration
	nodes       []string
	read        *request // nil for the state of nodes
	// inFailedCheck means that a check which covers this balance, perhaps among others, has failed. Only such a
	// sighting is explained, since the rules of the set may excuse a difference in any other.
	inFailedCheck bool
	// wrong means that the entries do not give the value. findWrongSightings sets it.
	wrong bool
}

// finalSighting returns the sighting of a balance at the end of the set, without any nodes yet.
// inFailedCheck says whether a check of it has failed.
func finalSighting(balance int64, inFailedCheck bool) sighting {
	return sighting{value: balance, from: atEnd, until: atEnd, inFailedCheck: inFailedCheck}
}

// firstNode returns the first node that shows the balance, or "" if a console names none.
func (s *sighting) firstNode() string { return cmp.Or(s.nodes...) }

// account has what happened to one item, and the balances that were seen of it.
type account struct {
	item         int64
	start        int64   // the balance with which the set should begin
	entries      []entry // by the time at which they were sent
	reads, moves []*request
	sightings    []*sighting // by from
	lock         *lock       // nil unless the item is left locked

	// mayLag means that a node which shows the item may rightly lack some transfers.
	mayLag bool
	// replicasDiffer means that the nodes do not all have the same sighting.
	replicasDiffer bool
	// beforeInference is by how much the final balance was off before any outcome was inferred from it.
	beforeInference difference
	// finalDifferences remembers the results of finalDifference, by node.
	finalDifferences map[string]difference
}

// addNodeBalance notes that a node shows some balance of the account's item. Nodes with the same balance and times
// share one sighting, and more than one sighting means that the replicas differ.
// REQUIRES: no read was added yet.
func (a *account) addNodeBalance(node string, seen sighting) {
	at := slices.IndexFunc(a.sightings, func(s *sighting) bool {
		return s.value == seen.value && s.from == seen.from && s.until == seen.until
	})
	if at < 0 {
		at = len(a.sightings)
		a.sightings = append(a.sightings, &seen)
	}
	a.replicasDiffer = len(a.sightings) > 1

	shared := a.sightings[at]
	shared.inFailedCheck = shared.inFailedCheck || seen.inFailedCheck
	if node != "" {
		shared.nodes = lists.Including(shared.nodes, node)
	}
}

// addReadValue adds the balance that a read has returned. inFailedCheck says whether a check of the read has failed.
func (a *account) addReadValue(read *request, inFailedCheck bool) {
	seen := &sighting{
		value: read.call.Value, from: read.start, until: read.end, read: read, inFailedCheck: inFailedCheck,
	}
	if read.call.Node != "" {
		seen.nodes = []string{read.call.Node}
	}
	a.sightings = append(a.sightings, seen)
}

// balanceOn returns the balance of the account's item that a node has reported as its state, not in a read, or nil. If
// a submission's console prints balances without nodes, the node "" has that balance.
func (a *account) balanceOn(node string) *sighting {
	for _, s := range a.sightings {
		isOfNode := slices.Contains(s.nodes, node) || s.firstNode() == node
		if s.read == nil && isOfNode {
			return s
		}
	}
	return nil
}

// finalBalance returns the balance that a node has at the end of the set. If that was not seen, it returns the one that
// most nodes have, or else nil.
func (a *account) finalBalance(node string) *sighting {
	var commonest *sighting
	for _, s := range a.sightings {
		if s.read != nil || s.from != atEnd {
			continue
		}
		if slices.Contains(s.nodes, node) {
			return s
		}
		if commonest == nil || len(s.nodes) > len(commonest.nodes) {
			commonest = s
		}
	}
	return commonest
}

// expected returns the balance that an item should have had when it was observed: its start balance plus the transfers
// that had to be applied by then. It also returns the transfers that may or may not be included, because they were
// under way or are undecided.
func (a *account) expected(s *sighting) (want int64, optional []entry) {
	want = a.start
	for _, e := range a.entries {
		if e.due() < s.from {
			want += e.transfer.times * e.change
		} else if e.transfer.start <= s.until && e.mayCount() {
			optional = append(optional, e)
		}
	}
	return want, optional
}

// findWrongSightings sorts the transfers and the sightings of an item by time. It flags each sighting as
// wrong that the finished transfers do not give, with any choice of the ones that are under way or undecided. It skips
// a sighting with more than maxOptional of these.
func (a *account) findWrongSightings() {
	slices.SortStableFunc(a.entries, func(x, y entry) int { return cmp.Compare(x.transfer.start, y.transfer.start) })
	slices.SortStableFunc(a.sightings, func(x, y *sighting) int { return cmp.Compare(x.from, y.from) })

	// One sweep through time does the work of calling expected for each sighting. After the two inner loops:
	//   - want is the start balance plus the entries that were due before s.from, and notDue has all other entries;
	//   - unsent has the entries that were not sent before s.from, which are all in notDue too;
	//   - underWay has the entries that were sent before s.from. The ones that are due are dropped before it is used.
	unsent := lists.Filtered(a.entries, entry.mayCount)
	notDue := slices.SortedFunc(slices.Values(unsent), func(x, y entry) int { return cmp.Compare(x.due(), y.due()) })
	var underWay []entry
	want := a.start
	for _, s := range a.sightings {
		for len(unsent) > 0 && unsent[0].transfer.start < s.from {
			underWay = append(underWay, unsent[0])
			unsent = unsent[1:]
		}
		for len(notDue) > 0 && notDue[0].due() < s.from {
			want += notDue[0].change
			notDue = notDue[1:]
		}

		// A read may also include the transfers that were sent while it was under way.
		sentMeanwhile, _ := slices.BinarySearchFunc(unsent, s.until+1, func(e entry, t time.Duration) int {
			return cmp.Compare(e.transfer.start, t)
		})
		stillUnderWay := len(notDue) - len(unsent)
		if stillUnderWay+sentMeanwhile > maxOptional {
			continue
		}

		underWay = slices.DeleteFunc(underWay, func(e entry) bool { return e.due() < s.from })
		if s.value != want {
			optional := slices.Concat(underWay, unsent[:sentMeanwhile])
			s.wrong = !slices.Contains(subsetSums(optional), s.value-want)
		}
	}
}

// sightingToExplain returns the wrong sighting of an item's balance that is to be explained: the last one that nodes
// report as their state, or else the first wrong read, or else nil. It passes over the sightings whose checks have not
// failed.
func (a *account) sightingToExplain() *sighting {
	var chosen *sighting
	for _, s := range a.sightings {
		preferred := chosen == nil || s.read == nil
		if s.wrong && s.inFailedCheck && preferred {
			chosen = s
		}
	}
	return chosen
}

// otherItem returns the item of a transfer that is not the item of this account.
func (a *account) otherItem(transfer *request) int64 {
	return transfer.command.From + transfer.command.To - a.item
}
