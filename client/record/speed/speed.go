package speed

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
)

// Speed is what was measured in one set, or in several together. The calls of paxbank's own warm-up do not count.
// A command counts with its first result, whatever came of a second try.
type Speed struct {
	// All has the transfers and reads. ByKind has them by their kind of call, and also the moves of items.
	All      Tally
	ByKind   map[record.CallKind]*Tally
	Outcomes map[outcome.Outcome]int
	// Busy is the time with any command in flight. Waiting is the part of it in which a fault or a timeout held one up.
	Busy, Waiting time.Duration
	// Overlapped is true if a set ran beside other copies of the bank.
	Overlapped bool
}

// Measure returns the speed of all commands of some sets together.
func Measure(sets ...record.Set) *Speed {
	anyHeldUp := false
	speed := tallyCalls(sets, func(set *record.Set, call *record.Call) bool {
		anyHeldUp = anyHeldUp || wasHeldUp(set, call)
		return true
	})
	for i := range sets {
		set := &sets[i]
		speed.Busy += set.Busy
		if anyHeldUp { // a second pass over millions of calls takes long
			speed.Waiting += timeInFlight(set.OwnCalls(), func(call *record.Call) bool { return wasHeldUp(set, call) })
		}
	}
	return speed
}

// tallyCalls returns a Speed with the counts and latencies of those calls for which include is true. It has no times
// yet.
func tallyCalls(sets []record.Set, include func(*record.Set, *record.Call) bool) *Speed {
	speed := &Speed{ByKind: map[record.CallKind]*Tally{}, Outcomes: map[outcome.Outcome]int{}}
	for i := range sets {
		set := &sets[i]
		speed.Overlapped = speed.Overlapped || set.Overlapped

		calls := set.OwnCalls()
		for k := range calls {
			if call := calls[k].AtFirstResult(); include(set, call) {
				speed.add(call)
			}
		}
	}

	for _, kind := range slices.Sorted(maps.Keys(speed.ByKind)) {
		if kind != record.MoveCall {
			speed.All.merge(speed.ByKind[kind])
		}
	}
	return speed
}

// add counts one call under its kind and its outcome.
func (s *Speed) add(call *record.Call) {
	s.Outcomes[call.Outcome]++

	tally := s.ByKind[call.Kind]
	if tally == nil {
		tally = newTally()
		s.ByKind[call.Kind] = tally
	}
	tally.add(call)
}

// Throughput returns the successful commands per second, over the time with any command in flight. These are the
// transfers that committed and the reads that returned a balance; a refusal is no work. ok is false if no command was
// in flight.
func (s *Speed) Throughput() (perSecond float64, ok bool) {
	if s.Busy <= 0 {
		return 0, false
	}
	return float64(s.All.Committed+s.All.Read) / s.Busy.Seconds(), true
}

// MostlyWaiting reports whether more than half of the time with commands in flight was spent waiting for faults and
// timeouts. The figures then say little about the bank's speed.
func (s *Speed) MostlyWaiting() bool { return s.Waiting > s.Busy/2 }

// Of returns the tally for one kind of call. For "", it returns that of all kinds but moves.
func (s *Speed) Of(kind record.CallKind) *Tally {
	if kind == "" {
		return &s.All
	}
	return cmp.Or(s.ByKind[kind], &Tally{})
}

// Latencies summarises the latencies in one set, for one kind of call, as Of takes it.
func Latencies(set *record.Set, kind record.CallKind) Latency {
	return Measure(*set).Of(kind).Latency()
}

// Throughput returns the successful commands per second in one set. ok is false if no command was in flight.
func Throughput(set *record.Set) (perSecond float64, ok bool) { return Measure(*set).Throughput() }
