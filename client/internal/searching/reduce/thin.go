package reduce

import (
	"context"
	"slices"
	"strings"

	"paxbank/client/internal/judge"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// readableStream is the number of commands at which the search ends. It is above longSet, since every second one is a pause.
const readableStream = 19

// thinning reduces a stream. Each failure names items, and so says which candidates come next. It is pure.
type thinning struct {
	bank    *topology.Topology
	best    testset.Set
	verdict *judge.SetVerdict // of best
	// passes is how often the candidates of one best set are tried, and pass counts these from 0.
	passes, pass int

	todo []testset.Set
	// again are readable sets that have failed once, perhaps by chance.
	again []testset.Set
	// tried and failed count runs by textOf.
	tried, failed map[string]int
}

func newThinning(set testset.Set, v *judge.SetVerdict, bank *topology.Topology, passes int) *thinning {
	t := &thinning{bank: bank, best: set, verdict: v, passes: passes, tried: map[string]int{}, failed: map[string]int{}}
	t.plan()
	return t
}

func textOf(set testset.Set) string {
	var text strings.Builder
	for _, c := range set.Commands {
		text.WriteString(c.Text + ";")
	}
	return text.String()
}

// plan lists the candidates of the best set. A focused one may end the search at once, but may also lack a request that no
// finding names. So they take turns with blind cuts, which gain less and fail more often.
func (t *thinning) plan() {
	parts := focusedStreams(t.best, t.verdict, t.bank)
	var focused, blind []testset.Set
	for some := range slices.Chunk(parts, 3) {
		for _, percent := range []int64{100, 65, 140} {
			for _, part := range some {
				focused = append(focused, retimed(part, percent))
			}
		}
	}
	for _, stage := range streamStages {
		for _, unwanted := range stage(t.best.Commands, t.bank) {
			blind = append(blind, unwanted.onTime(t.best))
		}
	}
	focused, blind = slices.DeleteFunc(focused, t.isVain), slices.DeleteFunc(blind, t.isVain)
	t.todo = nil
	for turn := range slices.Chunk(focused, 2) {
		n := min(1, len(blind))
		t.todo, blind = slices.Concat(t.todo, turn, blind[:n]), blind[n:]
	}
	t.todo = append(t.todo, blind...)
}

func (t *thinning) isVain(set testset.Set) bool {
	return !set.Midflight() || len(set.Commands) >= len(t.best.Commands) || t.tried[textOf(set)] > t.pass
}

// next returns the candidate to run now, if any is left.
func (t *thinning) next() (set testset.Set, ok bool) {
	if len(t.again) > 0 {
		set, t.again = t.again[0], t.again[1:]
		return set, true
	}
	for len(t.todo) > 0 {
		set, t.todo = t.todo[0], t.todo[1:]
		if !t.isVain(set) {
			t.tried[textOf(set)]++
			return set, true
		}
	}
	if t.pass+1 >= t.passes {
		return set, false
	}
	t.pass++
	t.plan()
	return t.next()
}

// learn takes a candidate into account that has failed, and reports whether it is the best set now.
func (t *thinning) learn(set testset.Set, v *judge.SetVerdict) bool {
	t.failed[textOf(set)]++
	switch {
	case len(set.Commands) >= len(t.best.Commands):
		return false
	case len(set.Commands) <= readableStream && t.failed[textOf(set)] == 1:
		t.again = append(t.again, slices.Repeat([]testset.Set{set}, steadyRuns)...) // one of these may pass
		return false
	case len(set.Commands) <= readableStream && t.failed[textOf(set)] < steadyRuns:
		return false
	}
	t.best, t.verdict, t.pass = set, v, 0
	t.plan()
	return true
}

// thin is search for a stream.
func (s *shrinking) thin(ctx context.Context, better func(testset.Set)) error {
	t := newThinning(s.best, s.verdict, s.set.Topology, s.Attempts)
	banks := s.startBanks(ctx, max(1, s.Jobs))
	defer banks.stop()
	running, free := 0, 0
	for len(t.best.Commands) > readableStream {
		// A candidate is chosen only when a bank is free for it, since every failure changes the choice.
		for free > 0 {
			set, ok := t.next()
			if !ok {
				break
			}
			banks.waiting <- &candidate{Set: set}
			running, free = running+1, free-1
		}
		if running == 0 && free > 0 {
			return nil
		}
		select {
		case <-banks.free:
			free++
		case ended := <-banks.ended:
			s.runs++
			running--
			if _, failed := s.shows(ended.Set, &ended.verdict); failed && t.learn(ended.Set, &ended.verdict) {
				better(t.best)
			}
		case <-banks.ctx.Done():
			return context.Cause(banks.ctx)
		}
	}
	return errReadable
}
