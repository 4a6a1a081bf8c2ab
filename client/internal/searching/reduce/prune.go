package reduce

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// longSet is the number of commands above which a mid-flight set is hard to read, and is pruned. Package shrink would
// begin with halves, which nearly always lose the situation, and would start new processes for each candidate.
const longSet = 12

// steadyRuns is how often in a row a set has to fail that is short enough to be the result. Otherwise the search would
// end at sets that fail only by chance.
const steadyRuns = 3

// errReadable ends a search whose set is short enough. Further runs would take minutes, and gain a row or two.
var errReadable = errors.New("it is short enough to read")

// candidate is one run of a smaller set.
type candidate struct {
	testset.Set
	cut cut // that has made it; nil if it is to prove the hoped set
	// alone: its cut is one of the first. These are so large that they mostly fail for different reasons.
	alone bool
	// speculative: it was cut from a set that had yet to fail, after so many setbacks.
	speculative bool
	setbacks    int
}

// pruning reduces a history on several banks at once, none of which waits for another. It is pure.
type pruning struct {
	bank  *topology.Topology
	width int   // candidates at a time
	first []cut // are tried before the stages
	start func(*candidate)
	// await returns a candidate that has ended. An error ends the search.
	await  func() (c *candidate, failed bool, err error)
	better func(testset.Set)

	best testset.Set // has failed
	// hoped is best without all the cuts that have failed since. Mostly they fail together too.
	hoped testset.Set
	// proving is an earlier hoped set that has yet to fail in owed runs, of which unstarted have not begun.
	proving         testset.Set
	owed, unstarted int
	setbacks        int   // hoped sets that have passed
	doubtful        []cut // have passed when cut from an unproven set

	stages  []stage // that are left in this pass
	fine    bool    // they are fineStages
	todo    []cut
	tried   map[string]bool
	running int
}

// run tries all cuts, until the set can be read or so many passes in a row have removed nothing. Timing decides whether
// a candidate fails.
func (p *pruning) run(set testset.Set, attempts int) error {
	p.best, p.hoped = set, set
	for vain := 0; vain < attempts; {
		before := len(p.best.Commands)
		if err := p.pass(); err != nil {
			return err
		}
		if vain++; len(p.best.Commands) < before {
			vain = 0
		}
	}
	return nil
}

func (p *pruning) pass() error {
	p.stages, p.fine, p.tried = stages, false, map[string]bool{}
	for len(p.best.Commands) > longSet {
		for ; p.running < p.width; p.running++ {
			c := p.next()
			if c == nil {
				break
			}
			p.start(c)
		}
		if p.running == 0 {
			return nil
		}
		c, failed, err := p.await()
		if p.running--; err != nil {
			return err
		}
		p.learn(c, failed)
	}
	return errReadable
}

func (p *pruning) unproven() bool { return len(p.hoped.Commands) < len(p.best.Commands) }

// next returns the candidate to run now, or nil if that depends on those that run.
func (p *pruning) next() *candidate {
	if p.unproven() && p.owed == 0 {
		p.prove(0)
	}
	if p.unstarted > 0 {
		p.unstarted--
		return &candidate{Set: p.proving, setbacks: p.setbacks}
	}
	for len(p.hoped.Commands) > longSet {
		unwanted, alone := p.nextCut()
		if unwanted == nil {
			break
		}
		set := unwanted.from(p.hoped)
		smaller := len(set.Commands) > 0 && len(set.Commands) < len(p.hoped.Commands)
		if key := placesOf(set); smaller && !p.tried[key] {
			p.tried[key] = true
			return &candidate{Set: set, cut: unwanted, alone: alone, speculative: p.unproven(), setbacks: p.setbacks}
		}
	}
	return nil
}

// prove has the hoped set run as often as it takes to accept it. It has failed in some runs already.
func (p *pruning) prove(failures int) {
	p.proving, p.owed = p.hoped, 1
	if len(p.hoped.Commands) <= longSet {
		p.owed = steadyRuns - failures
	}
	p.unstarted = p.owed
}

// nextCut returns nil at the end of a pass.
func (p *pruning) nextCut() (unwanted cut, alone bool) {
	if len(p.first) > 0 {
		unwanted, p.first = p.first[0], p.first[1:]
		return unwanted, true
	}
	if !p.fine && len(p.best.Commands) <= fewCommands {
		p.stages, p.fine, p.todo = fineStages, true, nil
	}
	for len(p.todo) == 0 && len(p.stages) > 0 {
		p.todo, p.stages = p.stages[0](p.hoped.Commands, p.bank), p.stages[1:]
	}
	if len(p.todo) > 0 {
		unwanted, p.todo = p.todo[0], p.todo[1:]
	}
	return unwanted, false
}

// learn takes the result of a candidate into account.
func (p *pruning) learn(c *candidate, failed bool) {
	outdated := c.setbacks != p.setbacks
	switch {
	case c.cut == nil && outdated: // that set has been given up
	case c.cut == nil && failed:
		if p.owed--; p.owed == 0 {
			p.accept(c.Set)
			p.doubtful = nil
		}
	case c.cut == nil: // the cuts that have passed meanwhile have had no fair run
		p.hoped, p.todo, p.doubtful = p.best, append(p.doubtful, p.todo...), nil
		p.setbacks, p.owed, p.unstarted = p.setbacks+1, 0, 0
	case failed:
		p.hope(c)
	case c.speculative && outdated:
		p.todo = append(p.todo, c.cut)
	case c.speculative:
		p.doubtful = append(p.doubtful, c.cut)
	}
}

// hope takes what a failed candidate lacks out of the hoped set.
func (p *pruning) hope(c *candidate) {
	both := allBut(among(c.Commands)).from(p.hoped)
	switch {
	case !c.alone && slices.ContainsFunc(both.Commands, isRequest):
		p.hoped = both
	case len(c.Commands) < len(p.hoped.Commands):
		p.hoped = c.Set
	}
	if len(c.Commands) > longSet {
		p.accept(c.Set)
	} else if p.owed == 0 && placesOf(p.hoped) == placesOf(c.Set) {
		p.prove(1)
	}
}

func (p *pruning) accept(set testset.Set) {
	if len(set.Commands) < len(p.best.Commands) {
		p.best = set
		p.better(set)
	}
}

// placesOf identifies a part of a set.
func placesOf(set testset.Set) string {
	var places strings.Builder
	for _, c := range set.Commands {
		fmt.Fprint(&places, c.Line, ":", c.Column, " ")
	}
	return places.String()
}
