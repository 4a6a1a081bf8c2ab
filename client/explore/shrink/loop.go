package shrink

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
)

// steadyFailures is how often a short mid-flight set has to fail, with at most one pass in between. Sets that had failed
// only twice went on to fail in one of five runs.
const steadyFailures = 3

// errReadable ends a search whose set is short enough. Further runs would take minutes, and gain a row or two.
var errReadable = errors.New("it is short enough to read")

// candidate is a set, with the earlier sets that run before it.
type candidate struct {
	set    testset.Set
	before []plan.Set
}

func (c candidate) size() int { return len(c.set.Commands) + countCommands(c.before) }

// key identifies a candidate. It has the lines, since expected rows refer to them.
func (c candidate) key() string {
	var key strings.Builder
	for _, set := range append(Bare(c.before), c.set) {
		fmt.Fprintln(&key, set.Number, set.Live)
		for _, command := range set.Commands {
			fmt.Fprintln(&key, command.Line, command.Text)
		}
	}
	return key.String()
}

// change makes a simpler candidate of the best one.
type change func(best candidate) candidate

// to is the change to a candidate that is already made.
func to(c candidate) change { return func(candidate) candidate { return c } }

// trial is a candidate with its runs.
type trial struct {
	candidate
	change change
	parent *trial // the best one when the change was applied

	failures, passes int
	verdict          *result.SetVerdict // of its latest failure
}

// outcome is the end of a run. Without a trial, it says that a further bank has started.
type outcome struct {
	trial   *trial
	verdict *result.SetVerdict
	failed  bool
}

// loop runs the changes that it is offered, and keeps the best candidate. It reaches banks only through start and await.
type loop struct {
	best *trial
	// short is the number of commands up to which a set needs steadyFailures, and readable that at which the search ends.
	short, readable int

	start  func(*trial)
	await  func() (outcome, error)
	better func(candidate)

	todo           []*trial
	banks, running int
	tries          map[string]int // by key
	vainPasses     int            // since the last one that has found a better candidate
	// err has ended the search. Later offers are ignored.
	err error
}

// newLoop returns a loop for one bank, and for a candidate that has failed with a verdict.
func newLoop(whole candidate, v *result.SetVerdict) *loop {
	return &loop{best: &trial{candidate: whole, change: to(whole), verdict: v}, banks: 1, tries: map[string]int{}}
}

// repeat calls a generator until so many passes in a row have found no better candidate.
func (l *loop) repeat(passes int, generate func(*loop)) error {
	for l.err == nil && l.vainPasses < passes {
		before := l.best
		generate(l)
		l.workWhile(func() bool { return l.best == before && l.running > 0 })

		l.vainPasses++
		if l.best != before {
			l.vainPasses = 0
		}
	}
	return l.err
}

// offer runs a change, and returns once a bank is free for the next. It reports whether there is a better candidate
// by then. On one bank, that is the result of this change.
func (l *loop) offer(c change) bool {
	before := l.best
	l.todo = append(l.todo, &trial{change: c})
	l.workWhile(func() bool { return l.running == l.banks })
	return l.best != before
}

// workWhile starts all trials that wait, and takes outcomes while it has to.
func (l *loop) workWhile(mustWait func() bool) {
	for l.err == nil {
		switch {
		case len(l.todo) > 0 && l.running < l.banks:
			l.startNext()
		case len(l.todo) > 0 || mustWait():
			l.awaitNext()
		default:
			return
		}
	}
}

func (l *loop) startNext() {
	t := l.todo[0]
	l.todo = l.todo[1:]
	if t.parent == nil {
		t.candidate, t.parent = t.change(l.best.candidate), l.best
		if l.isVain(t.candidate) {
			return
		}
		l.tries[t.key()]++
	}

	l.running++
	l.start(t)
}

// isVain reports whether a candidate is no gain, or has had its try in this pass.
func (l *loop) isVain(c candidate) bool {
	if len(c.set.Commands) == 0 || c.size() > l.best.size() {
		return true
	}
	key := c.key()
	return key == l.best.key() || l.tries[key] > l.vainPasses
}

func (l *loop) awaitNext() {
	o, err := l.await()
	switch {
	case err != nil:
		l.err = err
	case o.trial == nil:
		l.banks++
	default:
		l.running--
		l.learn(o)
	}
}

// learn counts a run. This is the rule against chance.
func (l *loop) learn(o outcome) {
	t := o.trial
	if !o.failed {
		t.passes++
		if t.failures > 0 && t.passes == 1 {
			l.runAgain(t, 1)
		}
		return
	}

	t.failures++
	t.verdict = o.verdict
	switch {
	case len(t.set.Commands) > l.short, t.failures == steadyFailures:
		l.accept(t)
	case t.failures == 1:
		l.runAgain(t, steadyFailures-1)
	}
}

func (l *loop) runAgain(t *trial, times int) {
	l.todo = slices.Concat(slices.Repeat([]*trial{t}, times), l.todo)
}

// accept takes a candidate that fails. If another bank has found a better one meanwhile, the smaller of the two stays,
// and the change of the other is tried on it.
func (l *loop) accept(t *trial) {
	if t.parent != l.best {
		if t.size() >= l.best.size() {
			l.todo = append(l.todo, &trial{change: t.change})
			return
		}
		l.todo = append(l.todo, &trial{change: l.best.change})
	}

	l.best = t
	l.better(t.candidate)
	if len(t.set.Commands) <= l.readable {
		l.err = errReadable
	}
}
