// Package speed computes the throughput and the latencies of recorded sets. Tables, files and the rows of expected
// files all take their figures from it. It is pure.
package speed

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"sort"
	"time"

	"paxbank/client/internal/reading/condition"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// Latency summarises latencies, in microseconds.
type Latency struct {
	Count                    int
	Mean, P50, P95, P99, Max float64
	// Unanswered of the Count calls had no answer. They are the slowest, and count with the longest time
	// that any call was waited for.
	Unanswered int `json:",omitempty"`
	// P90 and P999 are 0 in the grades of earlier releases.
	P90, P999 float64 `json:",omitempty"`
}

// Statistic returns the field with a name such as p99. atLeast: it depends on a call without an
// answer, so the true value is higher, and not known.
func (l Latency) Statistic(name string) (us float64, atLeast bool) {
	fields := map[string]float64{"mean": l.Mean, "p50": l.P50, "p90": l.P90, "p95": l.P95, "p99": l.P99, "p99.9": l.P999, "max": l.Max}
	return fields[name], condition.Rank(name, l.Count) > l.Count-l.Unanswered
}

// Tally is what calls of one kind, or of all kinds, have come to.
type Tally struct {
	// Calls is their number. Committed counts transfers and moves, and Read the reads that returned a balance.
	Calls, Committed, Read int

	// answers has the latencies in microseconds, in a list for each kind. The tally of all kinds shares
	// these lists, so that each is sorted once.
	answers    [][]int64
	unanswered int
	longest    int64
}

func newTally() *Tally { return &Tally{answers: make([][]int64, 1)} }

func (t *Tally) add(c *record.Call) {
	switch c.Outcome {
	case outcome.Committed:
		t.Committed++
	case outcome.Value:
		t.Read++
	}
	t.addTime(waited(c), !unanswered(c))
}

func (t *Tally) addTime(took time.Duration, ended bool) {
	t.Calls++
	us := took.Microseconds()
	t.longest = max(t.longest, us)
	if !ended {
		t.unanswered++
		return
	}
	t.answers[0] = append(t.answers[0], us)
}

func (t *Tally) merge(other *Tally) {
	t.Calls += other.Calls
	t.Committed += other.Committed
	t.Read += other.Read
	t.unanswered += other.unanswered
	t.longest = max(t.longest, other.longest)
	t.answers = append(t.answers, other.answers...)
}

// waited returns the time from when a call was due until its outcome was known, or until the client gave up.
func waited(c *record.Call) time.Duration { return c.Held + max(c.End, c.ResolvedAt) - c.Start }

// unanswered reports whether the client gave up on a call. A read then counts as unavailable, although no node said so.
func unanswered(c *record.Call) bool {
	gaveUp := c.Unanswered != "" && !c.Resolved
	return gaveUp || !c.Outcome.Definite()
}

// Latency summarises the latencies of the calls.
func (t *Tally) Latency() Latency {
	if t.Calls == 0 {
		return Latency{}
	}
	sum := t.longest * int64(t.unanswered)
	for _, list := range t.answers {
		slices.Sort(list)
		for _, us := range list {
			sum += us
		}
	}
	return Latency{
		Count: t.Calls, Unanswered: t.unanswered, Mean: float64(sum) / float64(t.Calls), Max: float64(t.longest),
		P50: t.percentile("p50"), P90: t.percentile("p90"), P95: t.percentile("p95"), P99: t.percentile("p99"), P999: t.percentile("p99.9"),
	}
}

// percentile returns the latency at the nearest rank. REQUIRES: the lists of answers are sorted.
func (t *Tally) percentile(name string) float64 {
	rank := condition.Rank(name, t.Calls)
	return float64(sort.Search(int(t.longest), func(us int) bool { return t.answeredWithin(int64(us)) >= rank }))
}

// answeredWithin counts the answers that took at most us. REQUIRES: their lists are sorted.
func (t *Tally) answeredWithin(us int64) (n int) {
	for _, list := range t.answers {
		faster, _ := slices.BinarySearch(list, us+1)
		n += faster
	}
	return n
}

// Speed is what was measured in one set or in several. All throughputs and latencies of a run come from it.
type Speed struct {
	// All are the transfers and reads. ByKind also has the moves of items.
	All      Tally
	ByKind   map[string]*Tally
	Outcomes map[outcome.Outcome]int
	// Busy is the time with any command in flight, and Waiting the part of it in which a fault or a timeout
	// held one up.
	Busy, Waiting time.Duration
	// Overlapped: a set ran beside other copies of the bank.
	Overlapped bool
	// Shared: those copies may have slowed a command down. Healthy commands take turns, so they do not count.
	Shared bool
}

// Measure returns the speed of some sets together.
func Measure(sets ...record.Set) *Speed {
	s := measure(sets, func(*record.Set, *record.Call) bool { return true })
	for i := range sets {
		set := &sets[i]
		s.Busy += set.Busy
		s.Waiting += busy(set.OwnCalls(), func(c *record.Call) bool { return heldUp(set, c) })
	}
	return s
}

// measure tallies the calls that count.
func measure(sets []record.Set, counts func(*record.Set, *record.Call) bool) *Speed {
	s := &Speed{ByKind: map[string]*Tally{}, Outcomes: map[outcome.Outcome]int{}}
	for i := range sets {
		set, calls := &sets[i], sets[i].OwnCalls()
		s.Overlapped = s.Overlapped || set.Overlapped
		for k := range calls {
			c := &calls[k]
			if !counts(set, c) {
				continue
			}
			s.Shared = s.Shared || set.Overlapped && !healthy(set, c)
			s.Outcomes[c.Outcome]++
			kind := s.ByKind[c.Kind]
			if kind == nil {
				kind = newTally()
				s.ByKind[c.Kind] = kind
			}
			kind.add(c)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(s.ByKind)) {
		if kind != "move" {
			s.All.merge(s.ByKind[kind])
		}
	}
	return s
}

// Throughput returns the committed transactions per second, over the time with any command
// in flight: transfers that committed and reads that returned a balance. Refusing a
// transaction is no work. It returns false if no command was in flight.
func (s *Speed) Throughput() (tps float64, ok bool) {
	if s.Busy <= 0 {
		return 0, false
	}
	return float64(s.All.Committed+s.All.Read) / s.Busy.Seconds(), true
}

// MostlyWaiting reports whether the figures say more about faults and timeouts than about the bank's speed.
func (s *Speed) MostlyWaiting() bool { return s.Waiting > s.Busy/2 }

// Of returns the calls of one kind ("intra", "cross" or "read"), or of all kinds ("") but moves of items.
func (s *Speed) Of(kind string) *Tally {
	if kind == "" {
		return &s.All
	}
	return cmp.Or(s.ByKind[kind], &Tally{})
}

// Latencies summarises the calls that Of returns for one set.
func Latencies(set *record.Set, kind string) Latency { return Measure(*set).Of(kind).Latency() }

// Throughput is that of Measure, for one set.
func Throughput(set *record.Set) (tps float64, ok bool) { return Measure(*set).Throughput() }

// HistogramLatency computes the same statistics from the histogram of a node.
// Percentiles are the upper bounds of their buckets.
func HistogramLatency(h *record.Histogram) Latency {
	if h.Count == 0 {
		return Latency{}
	}
	at := func(p float64) float64 {
		rank := uint64(math.Ceil(p / 100 * float64(h.Count)))
		seen := uint64(0)
		for i, n := range h.Counts {
			if seen += n; seen >= rank && i < len(h.Upper) {
				return float64(min(h.Upper[i], h.MaxMicros))
			}
		}
		return float64(h.MaxMicros)
	}
	return Latency{Count: int(h.Count), Mean: float64(h.SumMicros) / float64(h.Count), P50: at(50), P95: at(95), P99: at(99), Max: float64(h.MaxMicros)}
}
