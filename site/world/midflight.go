package world

import (
	"slices"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/server/ids"
)

// Fault fails or recovers a node at any moment, also in the middle of a transfer. It waits for nothing, so the record has
// it as the mid-flight command Kill or Restart. The node keeps its state, which these commands allow but do not demand.
type Fault struct {
	At   time.Duration // since the start of the set
	Node string
	Live bool // it recovers
}

// injected is a Fault that has happened.
type injected struct {
	after   int // how many commands of the set had begun
	command testset.Command
	event   record.Event
}

// schedule makes a fault happen at its moment.
func (p *player) schedule(f Fault, n *node) {
	p.scheduled++
	p.after(ids.Duration(f.At), func() {
		p.scheduled--
		if n.fault(f.Live) {
			p.noteInjected(f)
		}
	})
}

func (p *player) noteInjected(f Fault) {
	c := testset.Command{Kind: testset.Kill, Text: "Kill(" + f.Node + ")", Step: &testset.Step{Nodes: []string{f.Node}}}
	if f.Live {
		c.Kind, c.Text = testset.Restart, "Restart("+f.Node+")"
	}
	c.Line = p.res.Set.Line
	if p.begun > 0 {
		c.Line = p.res.Set.Commands[p.begun-1].Line
	}
	event := record.Event{At: p.since(), Line: c.Line, Kind: record.EventOf(c.Kind), Nodes: c.Step.Nodes, Text: c.Text}
	p.injected = append(p.injected, injected{p.begun, c, event})
	p.disturbed = true
}

// noteDue notes a call that has just ended, if nothing has hindered it. The bank had to execute such a call.
func (p *player) noteDue(call int) {
	c := &p.res.Calls[call].Command
	_, exists := p.topology.Items.Cluster(c.Item)
	isRead := c.Kind == testset.Read && exists
	isValid := isRead || c.ValidTransfer(p.topology)
	if isValid && !p.disturbed && !p.mayBlock() {
		p.due = append(p.due, call)
	}
}

// recordInjected puts each fault that has happened behind the last command that had begun by then.
func (p *player) recordInjected() {
	if len(p.injected) == 0 {
		return
	}
	set := p.res
	written := set.Set.Commands
	set.Set.Commands = slices.Clone(written)
	for _, fault := range slices.Backward(p.injected) {
		eventsBefore := lists.Count(written[:fault.after], testset.Command.Marker)
		set.Set.Commands = slices.Insert(set.Set.Commands, fault.after, fault.command)
		set.Events = slices.Insert(set.Events, eventsBefore, fault.event)
	}
	set.Midflight = &record.Midflight{Due: p.due}
}
