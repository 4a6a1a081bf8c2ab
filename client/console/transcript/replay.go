package transcript

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// This file confirms a proposal by its trial run. The recording may have had several commands that show balances. The
// trial run tells which of them are read rightly, and the best becomes the main source.

// replay is a trial run of a proposal.
type replay struct {
	calibration *Calibration
	of          *Proposal
	parts       [][]Part // by set
}

// Confirmed returns the proposal as a trial run of the calibration confirms it, or nil. parts has what
// was printed for each set. The patterns for balances are derived again from it, and `ask` keeps the
// commands whose answers are read rightly.
func (p *Proposal) Confirmed(c *Calibration, parts [][]Part) *Proposal {
	if len(parts) == 0 {
		return nil
	}
	return (&replay{c, p, parts}).confirm(nil)
}

// source is a command of `ask` that shows the balances of the calibration.
type source struct {
	command int       // its position in `ask`
	reading *Proposal // with the patterns for its answers
	table   bool      // it names no item
	changed bool      // the table lists only what has changed
	state   ownState
}

// rank scores a source. Each reason outweighs all that follow it: showing several replicas, showing each replica's own
// state, showing all items at once, and needing no pattern.
func (s *source) rank(keep bool) int {
	c := s.reading.Console
	byState := map[ownState]int{ownReplicas: 8, unproven: 4, sameForAll: 0}[s.state]
	return points(!c.OneReplica, 16) + byState + points(s.wholeTable(keep), 2) + points(c.balance == nil, 1)
}

// wholeTable reports whether the command shows every item that a set can ask for.
func (s *source) wholeTable(keep bool) bool { return s.table && !(s.changed && keep) }

// confirm chooses the commands and patterns. state tells what a probe has shown of a command; it may be nil.
func (r *replay) confirm(state func(d *Console, command int) ownState) *Proposal {
	sources := r.sources(state)
	if sources == nil {
		return nil
	}
	keep := r.calibration.Keep
	slices.SortStableFunc(sources, func(a, b *source) int { return a.rank(keep) - b.rank(keep) })
	main := sources[len(sources)-1]

	p, kept := main.reading, []int{main.command}
	if !r.of.given("ask") {
		kept = r.companions(main, sources)
		p = r.asking(p, kept)
	}
	if main.changed {
		p = p.with(guess("tables", "changed", "the program lists only the accounts that have changed"))
	}
	if p = p.with(); p == nil {
		return nil
	}

	right, sets := r.rightBalances(p.Console, kept)
	return p.confirmedBy(r, right, sets, main.state)
}

// confirmedBy returns the proposal in which those fields are sure that a trial run has depended on. It has read so many
// right balances in so many sets.
func (p *Proposal) confirmedBy(r *replay, right, sets int, state ownState) *Proposal {
	next := p.without()
	next.replay = r
	for i := range next.Fields {
		f := &next.Fields[i]
		if f.Key() == "ask" && state == sameForAll {
			f.Why = "check that this asks each node, and not only the leader: one that was down shows the new balance too"
		} else if p.replayed(f.Key(), sets, slices.Concat(r.parts...)) {
			f.Sure, f.Why = true, fmt.Sprintf("%d balances right in a trial run", right)
		}
	}
	return next
}

// sources returns the commands whose answers alone pass the calibration, each with its best reading.
func (r *replay) sources(state func(*Console, int) ownState) (all []*source) {
	ask, given := r.of.Console.Ask, r.of.given("ask")
	namesItem := func(c Command) bool { return c.Has(ItemPlace) }
	for k := range ask {
		commands := ask[k : k+1]
		switch {
		case given && k == 0: // it is taken as a whole
			commands = ask
		case given || !r.of.script.ask[k].purpose.hasBalances():
			continue
		}

		s := &source{command: k, reading: r.bestReading(k), table: !slices.ContainsFunc(commands, namesItem)}
		if s.reading == nil {
			continue
		}
		s.changed = s.table && r.lacksSpareItem(s.reading.Console, k)
		if state != nil {
			s.state = state(s.reading.Console, k)
		}
		all = append(all, s)
	}
	return all
}

// bestReading returns the proposal with the patterns that read most of a command's answers rightly, or nil if none
// passes the calibration.
func (r *replay) bestReading(command int) (best *Proposal) {
	c, most := r.calibration, 0
	answers, want := r.answers(r.parts[0], command), serialBalances(&c.Sets[0], c.Topology)
	for _, reading := range r.of.readings(c.Topology, answers, want) {
		reading = r.numbered(reading, command)
		right, sets := r.rightBalances(reading.Console, []int{command})
		if sets >= c.Needed(reading.Console) && right > most {
			best, most = reading, right
		}
	}
	return best
}

// lacksSpareItem reports whether the answer to a command omits an item that no transfer has changed.
func (r *replay) lacksSpareItem(d *Console, command int) bool {
	spare := r.calibration.spare
	shown := d.Read(r.answers(r.parts[0], command), r.calibration.Topology).Balances
	return spare != 0 && !slices.ContainsFunc(shown, func(b record.Printed) bool { return b.Item == spare })
}

// numbered returns a reading with the numbering that fits the answers to a command best. A confirmed description always
// states its numbering, which tells it from one whose numbering was never tested.
func (r *replay) numbered(reading *Proposal, command int) *Proposal {
	d := reading.Console
	better := d.betterNumbering(r.answers(r.parts[0], command), r.calibration.Topology)
	return reading.withNumbering(cmp.Or(better, d.numbering, fromOne))
}

// answers returns the parts without the answers to all but some commands of `ask`, in the order of these. An
// `ask` that the user gave is taken as a whole.
func (r *replay) answers(parts []Part, commands ...int) []Part {
	if r.of.given("ask") {
		return parts
	}
	kept := slices.DeleteFunc(slices.Clone(parts), func(p Part) bool { return p.Asked })
	servers := r.of.given("read_from") || slices.ContainsFunc(commands, func(k int) bool { return r.of.script.ask[k].servers })
	for _, k := range commands {
		process, _ := r.of.Console.Target(r.of.script.ask[k].lines[0])
		for _, p := range parts {
			if p.Asked && p.Command == k && (servers || p.File == "" || process != "") {
				kept = append(kept, p)
			}
		}
	}
	return append(kept, Part{Asked: true}) // without any answer, balances would be read from all the output
}

// rightBalances returns how many balances some commands show rightly, in how many sets from the first on.
func (r *replay) rightBalances(d *Console, commands []int) (right, sets int) {
	for ; sets < len(r.parts); sets++ {
		result := r.calibration.Compare(d, sets, r.answers(r.parts[sets], commands...))
		if result.Defect != nil {
			break
		}
		right += result.Right + points(result.Mistake != "" && d.balance == nil, 1) // a faulty bank may have none right
	}
	return right, sets
}

// companions returns the positions of the commands that stay in `ask`. The main one is last, so its answers count.
func (r *replay) companions(main *source, sources []*source) (kept []int) {
	d := main.reading.Console
	right, sets := r.rightBalances(d, []int{main.command})
	for k, e := range r.of.script.ask {
		at := slices.IndexFunc(sources, func(s *source) bool { return s.command == k })

		// Asking for each item takes long, and adds nothing to a table that has them all.
		redundant := at >= 0 && !sources[at].table && main.wholeTable(r.calibration.Keep) && (!main.changed || sources[at].state == sameForAll)

		shows := len(d.Read(r.answers(r.parts[0], k), r.calibration.Topology).Balances) > 0
		with, passed := r.rightBalances(d, []int{main.command, k})
		misleads := with < right || passed < sets
		asExpected := e.purpose == unexplained || shows == e.purpose.hasBalances()
		if k != main.command && !redundant && !misleads && asExpected {
			kept = append(kept, k)
		}
	}
	return append(kept, main.command)
}

// asking returns the proposal with some commands of `ask`, in this order.
func (r *replay) asking(p *Proposal, kept []int) *Proposal {
	next, s := *p, p.script
	next.leftOut, s.ask = slices.Clone(p.leftOut), nil
	for _, k := range kept {
		s.ask = append(s.ask, r.of.script.ask[k])
	}
	for k, e := range r.of.script.ask {
		if !slices.Contains(kept, k) {
			next.leftOut = append(next.leftOut, e.lines.yaml()+", since it showed no further right balance in a trial run")
		}
	}
	return next.withScript(s)
}

// replayed reports whether a trial run of so many sets has depended on a field.
func (p *Proposal) replayed(key string, sets int, parts []Part) bool {
	switch c := p.Console; key {
	case "between_sets":
		return sets > 1
	case "next":
		return sets > 1 || !c.RunsFirst || c.SkipNext
	case "type":
		return len(c.Type) == 1
	case "answers":
		return !slices.ContainsFunc(c.Answers, func(a Answer) bool {
			return a.Type != TestSetPlace && !slices.ContainsFunc(parts, func(p Part) bool { return a.Question.MatchString(Plain(p.Text)) })
		})
	}
	return slices.Contains(strings.Fields("testset prompt first_set load ask read_from balance node item numbering"), key)
}

// Resets reports whether the bank of a confirmed proposal was new for each set of the trial run, where it has to be.
func (p *Proposal) Resets() bool {
	r := p.replay
	if r == nil || r.calibration.Keep || p.Console.RestartEachSet || len(r.parts) < 2 {
		return true
	}
	earlier := Items(&testset.Set{Commands: r.calibration.Sets[0].Commands}, r.calibration.Topology)
	return !slices.ContainsFunc(p.Console.Read(r.parts[1], r.calibration.Topology).Balances, func(b record.Printed) bool {
		return slices.Contains(earlier, b.Item) && b.Balance != r.calibration.Topology.Balance(b.Item)
	})
}

// Restarted returns a confirmed proposal with new processes for each set.
func (p *Proposal) Restarted() *Proposal {
	if p.replay == nil {
		return p
	}
	r := *p.replay
	r.of = r.of.with(guess("restart", "each_set", "in a trial run the program kept its balances from set to set"))
	if restarted := r.confirm(nil); restarted != nil {
		return restarted
	}
	return p
}
