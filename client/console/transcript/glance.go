package transcript

import (
	"cmp"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/oracle"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// This file has what a person is shown during a recording, and what is saved if they stop there.

// Glance is what a proposal reads in the last answer of its recording.
type Glance struct {
	// Set is the number of the set that has run last, or 0 before the first.
	Set int
	// Typed: the balances are compared with the transfers that were typed, and Set counts the groups of these.
	Typed    bool
	Balances []Compared
}

// Compared is a balance beside those that the set gives.
type Compared struct {
	record.Printed
	// Want is "" if the set leaves it open.
	Want  string
	Right bool
	// Exact: no other value would be right.
	Exact bool
	// Untouched: no set so far names the item.
	Untouched bool
}

// Glance returns the balances of the recording's last answer.
func (p *Proposal) Glance() (g Glance) {
	if p.end == nil || p.fitsByChance() {
		return g
	}
	run, last, at := p.end.run, p.end.last, p.end.set
	t := run.On[max(at, 0)]
	parts := last.answer(true)
	if last.runsSet { // what a set prints is no answer
		return g
	}
	g.Typed = p.Console.Type != nil
	ran := &Run{Sets: run.Sets[:at+1]}
	if at >= 0 {
		g.Set = run.Sets[at].Number
	}

	for _, b := range p.Console.ReadSet(parts, &testset.Set{}, t).Balances {
		c := Compared{Printed: b, Untouched: !ran.names(b.Item)}
		initial := t.Balance(b.Item)
		want, known := oracle.Values{List: []int64{initial}, Lo: initial, Hi: initial}, true
		if !c.Untouched {
			want, known = p.end.wanted(b)
		}
		if c.Right = !known || want.Contains(b.Balance); known {
			c.Want, c.Exact = want.String(), want.Lo == want.Hi
		}
		g.Balances = append(g.Balances, c)
	}
	return g
}

// recordingEnd is where a recording stands, by one proposal.
type recordingEnd struct {
	run       *Run
	last      step
	set       int // the position of the set that has run last, or -1
	predicted *oracle.Expectation

	whyUnpredictable string
}

// WhyUnpredictable returns why the recording does not tell which balances a right bank prints, or "" if it does.
func (p *Proposal) WhyUnpredictable() string {
	return cmp.Or(p.end, &recordingEnd{}).whyUnpredictable
}

// wanted returns the values that can be right for a balance, if they are known. One without a node is taken for that of
// the first live node of its cluster.
func (s *recordingEnd) wanted(b record.Printed) (oracle.Values, bool) {
	if s.predicted == nil {
		return oracle.Values{}, false
	}
	node := b.Node
	if t := s.run.On[s.set]; node == "" {
		owner, _ := t.Items.Cluster(b.Item)
		at := slices.IndexFunc(t.Clusters[owner].Nodes, func(n topology.Node) bool { return s.run.Sets[s.set].StartsLive(n.ID) })
		node = t.Clusters[owner].Nodes[max(at, 0)].ID
	}
	want, known := s.predicted.Balance(node, b.Item)
	// With local execution a server learns of the others' transfers later, so the prediction is only one right balance.
	return want, known && (want.Contains(b.Balance) || !s.run.Rules.LocalExecution)
}

// Draft returns the proposal as it can be used before any trial run. Every fresh set gets a new start, since it is not
// known whether the program resets its bank. Only ports that the system cannot have chosen are waited for.
func (p *Proposal) Draft() *Proposal {
	p = cmp.Or(p.withoutUnexplainedAsks(), p)
	if p.fitsByChance() { // a calibration has more numbers to derive one from
		p = p.without("balance", "node", "item", "replicas")
	}
	fields := []Field{{Text: "confirmed: no", Sure: true, Why: "not tested yet; the next run or grading tests it first"}}
	if c := p.Console; c.TakesTestSet() && !c.RestartEachSet && p.end != nil && !p.end.run.Keep {
		fields = append(fields, guess("restart", "each_set", "it is not known whether the program resets its balances for a new set"))
	}
	fixed := Listening{}
	for step, ports := range p.Listened() {
		fixed[step] = chosenPorts(ports)
	}
	return cmp.Or(p.with(fields...).WithListening(fixed, "these ports were open when you operated the program"), p)
}

// withoutUnexplainedAsks leaves out what was typed after the sets and showed nothing: it may change the bank.
func (p *Proposal) withoutUnexplainedAsks() *Proposal {
	return p.leaving("since it showed no balance", func(e entry) bool {
		inAsk := slices.ContainsFunc(p.script.ask, func(o entry) bool { return slices.Equal(o.lines, e.lines) })
		return e.purpose == unexplained && inAsk
	})
}
