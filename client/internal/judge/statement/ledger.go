package statement

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

const (
	// atEnd is the time of what was seen after the last command.
	atEnd = time.Duration(math.MaxInt64 - 1)
	// maxOptional transfers may be undecided when an item is seen. With more, nearly any balance is possible.
	maxOptional = 10
	// cannotCommit is why a transfer without a majority counts as not applied.
	cannotCommit = "it cannot commit"
)

// ledger has the accounts of a set.
type ledger struct {
	*indexed.Index
	timeline *indexed.Timeline // of nodes
	failed   []finding.Finding
	requests []*request
	accounts map[int64]*account
	phases   []int                                 // of a console, by command
	logs     map[string]map[int64][]*record.LogRow // by node and item, made on demand
	// orderly: the transfers of an item ran one after the other, and their messages arrived.
	orderly bool
	// strayed: an item is wrong that no transfer names. Then an amount that fits is likely a coincidence. It may be one
	// if the set is puzzling: the transfers of some wrong item cannot explain it.
	strayed, puzzling bool
	// guessed: several outcomes are unknown, so the balances may not tell which of them have happened.
	guessed bool
}

// request is a transfer or a read.
type request struct {
	*testset.Command
	position   int // in the set's commands; -1 for a transfer of an earlier set
	call       *record.Call
	start, end time.Duration
	// times is how often a transfer should have been applied: 0 or 1. If it is open, either is right.
	times int64
	open  bool
	// inferred says where times is from, if it is not from an answer.
	inferred string
	resent   bool
}

// entry is one side of a transfer.
type entry struct {
	*request
	change int64
	// waiting: this side may rightly be prepared and not decided.
	waiting bool
}

func (e entry) optional() bool { return e.open || e.waiting }

// due returns the time after which the balance must have the entry.
func (e entry) due() time.Duration {
	switch {
	case e.optional():
		return atEnd + 1
	case e.call.Outcome == outcome.Unknown:
		return atEnd - 1
	}
	return e.end
}

// sighting is a balance that was seen. It must have the transfers that were due before from, and may have those that
// were sent by until.
type sighting struct {
	value       int64
	from, until time.Duration
	nodes       []string
	read        *request // nil for the state of nodes
	// judged: a check has failed that covers it. Otherwise the rules of the set may excuse a difference.
	judged bool
	wrong  bool
}

// account is what happened to an item.
type account struct {
	item, start  int64
	entries      []entry // by start
	reads, moves []*request
	sightings    []*sighting // by from
	lock         *lock
	// unsure: a node may have begun with another balance, or may lag.
	unsure bool
	// split: its replicas differ.
	split bool
	// atEnd has its last difference by node, once that was needed.
	atEnd map[string]difference
}

func (l *ledger) account(item int64) *account {
	if l.accounts[item] == nil {
		l.accounts[item] = &account{item: item, start: l.Set.StartBalance(item), atEnd: map[string]difference{}}
	}
	return l.accounts[item]
}

func (l *ledger) sorted() []*account {
	return slices.SortedFunc(maps.Values(l.accounts), func(a, b *account) int { return cmp.Compare(a.item, b.item) })
}

// enter adds a call to the accounts of its items.
func (l *ledger) enter(position int, c *record.Call) *request {
	r := &request{Command: &c.Command, position: position, call: c, start: c.Start, end: max(c.End, c.ResolvedAt)}
	r.open = !c.Outcome.Definite()
	if c.Outcome == outcome.Committed {
		r.times = 1
	}
	switch {
	case r.Kind == testset.Read:
		a := l.account(r.Item)
		a.reads = append(a.reads, r)
	case r.Kind == testset.Move:
		a := l.account(r.Item)
		a.moves = append(a.moves, r)
	case r.Kind == testset.Transfer && r.From != r.To:
		sender, receiver := l.account(r.From), l.account(r.To)
		sender.entries = append(sender.entries, entry{request: r, change: -r.Amount})
		receiver.entries = append(receiver.entries, entry{request: r, change: r.Amount})
	}
	if position >= 0 {
		l.requests = append(l.requests, r)
	}
	return r
}

// seeState adds the balance of a node. Nodes that agree share a sighting. REQUIRES: no read was added yet.
func (a *account) seeState(node string, seen sighting) {
	at := slices.IndexFunc(a.sightings, func(s *sighting) bool {
		return s.value == seen.value && s.from == seen.from && s.until == seen.until
	})
	if at < 0 {
		at, a.sightings = len(a.sightings), append(a.sightings, &seen)
	}
	a.split = len(a.sightings) > 1
	s := a.sightings[at]
	s.judged = s.judged || seen.judged
	if node != "" {
		s.nodes = lists.Including(s.nodes, node)
	}
}

// final returns the balance at the end that a node has, or else most nodes; nil if none was seen.
func (a *account) final(node string) (most *sighting) {
	for _, s := range a.sightings {
		switch {
		case s.read != nil || s.from != atEnd:
		case slices.Contains(s.nodes, node):
			return s
		case most == nil || len(s.nodes) > len(most.nodes):
			most = s
		}
	}
	return most
}

// expected returns the balance that a sighting should have, and the entries that it may have besides.
func (a *account) expected(s *sighting) (want int64, optional []entry) {
	want = a.start
	for _, e := range a.entries {
		if e.due() < s.from {
			want += e.times * e.change
		} else if e.start <= s.until && e.mayCount() {
			optional = append(optional, e)
		}
	}
	return want, optional
}

func (e entry) mayCount() bool { return e.times > 0 || e.optional() }

// sums returns what any choice of entries adds up to, ascending. REQUIRES: there are at most maxOptional.
func sums(entries []entry) []int64 {
	all := []int64{0}
	for _, e := range entries {
		for _, sum := range all {
			all = append(all, sum+e.change)
		}
		slices.Sort(all)
		all = slices.Compact(all)
	}
	return all
}

// reconcile finds the sightings that are wrong.
func (l *ledger) reconcile() {
	accounts := l.sorted()
	// The sender's cluster decides a transfer, so its balance is asked first.
	for _, sendersOnly := range []bool{true, false, false} {
		for _, a := range accounts {
			l.inferOutcomes(a, sendersOnly)
		}
	}
	for _, a := range accounts {
		a.check()
		if s := a.toExplain(); s != nil && s.read == nil && !a.unsure {
			l.strayed = l.strayed || a.entries == nil
			l.puzzling = l.puzzling || len(a.entries) <= maxTogether && a.needs(nil, s) // more explain nearly anything
		}
	}
}

// inferOutcomes gives open transfers the outcome that an item's last balance leaves them. That reveals one that is
// applied on one side only.
func (l *ledger) inferOutcomes(a *account, sendersOnly bool) {
	s := a.final("")
	if s == nil || a.lock != nil {
		return
	}
	want, optional := a.expected(s)
	if len(optional) > maxOptional {
		return
	}
	for i, e := range optional {
		if e.waiting || e.position < 0 || sendersOnly && e.From != a.item {
			continue
		}
		others := sums(slices.Concat(optional[:i], optional[i+1:]))
		without := slices.Contains(others, s.value-want)
		with := slices.Contains(others, s.value-want-e.change)
		if with && !without {
			e.open, e.times, e.inferred = false, 1, l.name(a.item)+" has it"
		} else if without && !with {
			e.open, e.inferred = false, l.name(a.item)+" lacks it"
		}
	}
}

// check compares all sightings with what expected returns for them, in one pass.
func (a *account) check() {
	slices.SortStableFunc(a.entries, func(x, y entry) int { return cmp.Compare(x.start, y.start) })
	slices.SortStableFunc(a.sightings, func(x, y *sighting) int { return cmp.Compare(x.from, y.from) })
	unsent := lists.Filtered(a.entries, entry.mayCount)
	notDue := slices.SortedFunc(slices.Values(unsent), func(x, y entry) int { return cmp.Compare(x.due(), y.due()) })
	want := a.start
	var underWay []entry
	for _, s := range a.sightings {
		for ; len(unsent) > 0 && unsent[0].start < s.from; unsent = unsent[1:] {
			underWay = append(underWay, unsent[0])
		}
		for ; len(notDue) > 0 && notDue[0].due() < s.from; notDue = notDue[1:] {
			want += notDue[0].change
		}
		sentMeanwhile, _ := slices.BinarySearchFunc(unsent, s.until+1, func(e entry, t time.Duration) int { return cmp.Compare(e.start, t) })
		if len(notDue)-len(unsent)+sentMeanwhile > maxOptional {
			continue
		}
		underWay = slices.DeleteFunc(underWay, func(e entry) bool { return e.due() < s.from })
		s.wrong = s.value != want && !slices.Contains(sums(slices.Concat(underWay, unsent[:sentMeanwhile])), s.value-want)
	}
}

// toExplain returns the wrong state of some nodes, or else the first wrong read, or nil.
func (a *account) toExplain() (chosen *sighting) {
	for _, s := range a.sightings {
		if s.wrong && s.judged && (chosen == nil || s.read == nil) {
			chosen = s
		}
	}
	return chosen
}

// otherItem returns the item of a transfer that is not the account's.
func (a *account) otherItem(r *request) int64 { return r.From + r.To - a.item }

// clustersOf returns the clusters that had the items of a request, the sender's first.
func (l *ledger) clustersOf(r *request) (clusters []int) {
	for _, item := range r.Items() {
		if c, exists := l.Owners.At(item, max(r.position, 0)); exists {
			clusters = lists.Including(clusters, c)
		}
	}
	return clusters
}

func (l *ledger) hasFailed(kinds ...*finding.Kind) bool {
	return slices.ContainsFunc(l.failed, func(f finding.Finding) bool { return slices.Contains(kinds, f.Kind) })
}

// wrongBalances returns the failed checks that compare an item with what the test set predicts.
func (l *ledger) wrongBalances() []finding.Finding {
	return lists.Filtered(l.failed, func(f finding.Finding) bool { return f.Balances != nil })
}

// blames reports whether a failed check is about a request.
func (l *ledger) blames(r *request) bool {
	return slices.ContainsFunc(l.failed, func(f finding.Finding) bool {
		return f.Row == nil && f.Command != nil && f.Command.Line == r.Line && f.Command.Column == r.Column
	})
}
