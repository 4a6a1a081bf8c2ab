package transcript

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/input/testset"
)

// Learn proposes a description of the console of a recording, which ran the sets of run or the first of
// them. All its fields are guesses until a trial run has confirmed them.
func Learn(r *Recording, run *Run) *Proposal { return Proposals(r, run, "")[0] }

// Proposals returns the descriptions that can explain a recording, at least one, the most likely first.
// base is a valid description with the fields that the user gave, or "".
func Proposals(r *Recording, run *Run, base string) []*Proposal {
	given, l := (&Proposal{base: base}).with(), newLearner(run, base)
	steps := l.withoutStartup(stepsOf(r, l.names))
	if !given.given("numbering") {
		l = l.withBestNumbering(steps)
		given = given.withNumbering(l.base.numbering)
	}
	if r.Pause > 0 {
		given = cmp.Or(given.pausedBeforeClient(r.Pause), given)
	}

	commands := l.commandMaker().withArguments(steps)
	all := l.withCommands(commands).proposals(r, given)
	if trips := l.commandMaker().roundTrips(steps); len(trips) < len(commands) {
		all = merged(all, l.withCommands(trips).proposals(r, given))
	}
	if all == nil {
		all = append(all, bestReading(l.withoutCommands(given, r), run, l.partsByHeading(r.Text())))
	}

	if right, _, _ := all[0].agreed(); right == 0 && !given.given("read_from") {
		return append(logSearch{run, l.names}.proposals(r, base), all...)
	}
	return all
}

// learner guesses what the commands of one recording are for.
type learner struct {
	run   *Run
	base  *Console
	names *names

	startup  []string      // entries of `answers` for what other processes asked at their start
	starting time.Duration // the longest that one of them took after its answer

	commands []step
	shown    map[answerKey]int  // cache of nodesShown
	own      map[answerKey]bool // cache of answersItself
}

func newLearner(run *Run, base string) *learner {
	c := (&Proposal{base: base}).with().Console
	return &learner{run: run, base: c, names: c.names(run.On[0])}
}

func (l *learner) commandMaker() commandMaker { return commandMaker{l.run, l.names} }

// withCommands returns the learner for one way to divide the recording into commands.
func (l *learner) withCommands(commands []step) *learner {
	next := *l
	next.commands, next.shown, next.own = commands, map[answerKey]int{}, map[answerKey]bool{}
	return &next
}

// distinct returns the first use of each command, or the first at a prompt if that was typed ahead.
func (l *learner) distinct() (all []*step) {
	for i := range l.commands {
		s := &l.commands[i]
		if at := slices.IndexFunc(all, s.same); at < 0 {
			all = append(all, s)
		} else if all[at].question == "" && s.question != "" {
			all[at] = s
		}
	}
	return all
}

// position returns where a command was typed first.
func (l *learner) position(s *step) int {
	return slices.IndexFunc(l.commands, func(o step) bool { return o.same(s) })
}

// namesTransfers reports whether the output of a command mentions a transfer of the sets.
func (l *learner) namesTransfers(s *step) bool {
	return slices.ContainsFunc(l.run.Sets, func(set *testset.Set) bool { return said(s.output, set, l.names) != nil })
}

// proposals returns one for each ask and each way to run sets, the most likely first.
func (l *learner) proposals(r *Recording, given *Proposal) []*Proposal {
	l.run = cmp.Or(l.typedRun(), l.run)

	asks := l.asks()
	ranks := ranking{wayOf: map[*Proposal]wayKey{}, explainedBy: map[wayKey]int{}}
	var byAsk [][]*Proposal
	for _, ask := range asks {
		var all []*Proposal
		for _, w := range append(l.waysToRun(ask), l.waysUnasked(ask, asks)...) {
			p := l.propose(r, given, w, ask, asks)
			if p == nil {
				continue
			}
			all = append(all, p)
			ranks.wayOf[p] = w.key()
			if mayBeOutputOfSet := ask != asks[0] && l.namesTransfers(ask); !mayBeOutputOfSet {
				ranks.explainedBy[w.key()] += p.explained()
			}
		}
		if all != nil {
			byAsk = append(byAsk, all)
		}
	}
	return ranks.ordered(byAsk)
}

// propose returns the scored proposal for a way and an ask, or nil if they make no valid description.
func (l *learner) propose(r *Recording, given *Proposal, w way, ask *step, asks []*step) *Proposal {
	seen := slices.Concat(l.timingFields(w, ask), l.doneField(w), l.reportPatterns(r))
	p := given.with(w.fields...).withScript(l.scriptOf(w, ask, asks)).with(seen...)
	if p == nil {
		return nil
	}
	if r.LeftFiles && p.Console.TakesTestSet() && !p.Console.RunsInCopy() {
		p = p.with(guess("restart", "each_set", "the program writes files, so each set gets a new copy of the project"))
	}

	parts, end := l.partsBySet(w, ask)
	menu := cmp.Or(w.next, ask).before
	return bestReading(p.recorded(w.plausible, l.timesOf(r, w), end, menu), l.run, parts)
}
