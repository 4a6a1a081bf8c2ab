package shrink

import (
	"slices"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/internal/topology"
)

// longSet is the number of commands above which a set is hard to read.
const longSet = 12

// readableStream is that number for a stream, in which every second command is a pause.
const readableStream = 19

func (s *shrinking) isLongMidflight() bool { return s.set.Midflight() && len(s.set.Commands) > longSet }

// reduce gives the loop the generators for its kind of set.
func (s *shrinking) reduce(l *loop) error {
	bank := s.set.Topology
	if isStream(&s.set.Set) {
		l.short, l.readable = readableStream, readableStream
		return l.repeat(s.Attempts, func(l *loop) { cutStream(l, bank) })
	}

	if s.set.Midflight() {
		l.short = longSet
	}
	if s.isLongMidflight() {
		l.readable = longSet
		dropEarlier(l)
		s.cutEarlier(l) // first, since they run before every candidate
		for _, unwanted := range firstCuts(s.set.Commands, &s.seen, s.verdict, bank) {
			l.offer(unwanted.change)
		}
		return l.repeat(s.Attempts, func(l *loop) { cutHistory(l, bank) })
	}

	if s.Form != nil || s.isWorthFocus() {
		s.focus(l)
	}
	return l.repeat(s.Attempts, func(l *loop) {
		dropEarlier(l)
		s.minimise(l)
		s.cutEarlier(l)
	})
}

// change applies a cut to the last set of a candidate.
func (unwanted cut) change(c candidate) candidate { return candidate{unwanted.from(c.set), c.before} }

// cutHistory offers the cuts of all stages.
func cutHistory(l *loop, bank *topology.Topology) {
	cutDownTo := func(commands int, stages []stage) {
		for _, stage := range stages {
			for _, unwanted := range stage(l.best.set.Commands, bank) {
				if len(l.best.set.Commands) <= commands {
					return
				}
				l.offer(unwanted.change)
			}
		}
	}
	cutDownTo(fewCommands, stages)
	cutDownTo(0, fineStages)
}

// cutStream offers the parts of a stream until one fails, whose findings then say what comes next. A focused part may
// end the search at once, but may also lack a request that no finding names. So they take turns with blind cuts, which
// gain less and fail more often.
func cutStream(l *loop, bank *topology.Topology) {
	whole := l.best.set
	isVain := func(part testset.Set) bool {
		return !part.Midflight() || len(part.Commands) >= len(whole.Commands) || l.isVain(candidate{set: part})
	}
	focused := slices.DeleteFunc(withOtherTimings(focusedStreams(whole, l.best.verdict, bank)), isVain)
	blind := slices.DeleteFunc(blindStreams(whole, bank), isVain)

	var parts []testset.Set
	for turn := range slices.Chunk(focused, 2) {
		n := min(1, len(blind))
		parts, blind = slices.Concat(parts, turn, blind[:n]), blind[n:]
	}
	for _, part := range append(parts, blind...) {
		if l.offer(to(candidate{set: part})) {
			return
		}
	}
}

// The generators below need the result of each offer for the next, so their loop has one bank. Package shrink returns
// only the candidate and the error that the loop has already.

// minimise offers the candidates of package shrink.
func (s *shrinking) minimise(l *loop) {
	bank := s.set.Topology
	// Low items and equal amounts would make a console's output harder to read.
	o := SetOptions{Simplify: !s.failure.Expected() && s.Form == nil}
	_, _ = Set(l.best.set, bank, o, func(set testset.Set) (bool, error) {
		if !s.inForm(&set) {
			return false, nil
		}
		if len(set.Live) == len(bank.Nodes()) {
			set.Live = nil
		}
		failed := l.offer(to(candidate{set, l.best.before}))
		return failed, l.err
	})
}

// dropEarlier offers the set after fewer earlier sets.
func dropEarlier(l *loop) {
	_, _ = Minimise(l.best.before, func(before []plan.Set) (bool, error) {
		failed := l.offer(to(candidate{l.best.set, before}))
		return failed, l.err
	})
}

// cutEarlier offers the set after earlier sets with fewer commands.
func (s *shrinking) cutEarlier(l *loop) {
	for i, earlier := range l.best.before {
		_, _ = Minimise(earlier.Commands, func(commands []testset.Command) (bool, error) {
			before := slices.Clone(l.best.before)
			before[i].Commands = commands
			failed := before[i].InOrder() && s.allows(&before[i].Set) && l.offer(to(candidate{l.best.set, before}))
			return failed, l.err
		})
	}
}

// firstCuts returns the cuts that the failure of a history points to, beginning with its clearest statement.
func firstCuts(all []testset.Command, seen *result.Check, v *result.SetVerdict, bank *topology.Topology) []cut {
	cuts := aroundContradiction(all, seen, v.Causes, bank)
	if _, items := evidence(v); items != nil {
		cuts = slices.Insert(cuts, 0, otherItems(all, items, bank))
	}
	return cuts
}
