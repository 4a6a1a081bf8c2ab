package testset

import "slices"

// step checks the selectors of a mid-flight command.
func (k *commandChecker) step(c *Command) {
	for i, p := range slices.Concat(c.members()...) {
		s, err := ParseSelector(p.name, k.t)
		switch {
		case err != nil:
			k.diag.Error(p.place, "%s", c.Text+": "+err.Error())
		case c.Kind == Resend && i >= len(c.Step.Nodes):
			if _, isNode := nodeName(p.name, k.t); isNode || s.role != "" {
				k.diag.Error(p.place, "%s: %s is not a cluster (write Resend(c1) or Resend(*))", c.Text, p.name)
			}
		case (!c.Marker() || c.Kind == Resend) && (!s.single() || len(c.Step.Nodes) > 1):
			k.diag.Error(p.place, "%s: a request is sent to one node (write at n1, or at c1.leader)", c.Text)
		}
	}
}

// sequence checks that each mid-flight command follows what it refers to.
type sequence struct {
	diag     *diagnostics
	commands int
	stepped  bool // there was a mid-flight command
	tooLong  bool
	moved    bool // an item may have changed its cluster
	// Reads of a weaker level are judged by what one client has seen.
	severalClients, localReads bool
	// seen has the kinds of commands since the last barrier.
	seen      [lastKind + 1]bool
	started   bool // by Start or Resend
	successor bool // a leader was waited for
}

func (q *sequence) check(c *Command) {
	at := place{Line: c.Line, Column: c.Column}
	q.commands++
	if q.stepped = q.stepped || c.Step != nil; q.stepped && q.commands > MaxMidflight && !q.tooLong {
		q.tooLong = true
		q.diag.Error(at, "a set with mid-flight commands has at most %d commands (split it)", MaxMidflight)
	}
	q.checkClients(c)
	q.checkRoles(c)
	if s := c.Step; s != nil {
		if c.Kind == Resend && s.To != nil && q.moved {
			q.diag.Error(at, "%s cannot follow a move: the outcomes of a moved item stay in its old cluster", c.Text)
		}
		lacks, earlier := "", c.Kind.declared().follows
		if s.Until == UntilHeld {
			earlier = Hold
		}
		switch {
		case c.Kind == Resend && s.To == nil && !q.seen[Transfer]:
			lacks = "a transfer"
		case (s.Until == UntilAnswer || s.Until == UntilDeadline) && !q.started:
			lacks = "Start"
		case earlier != 0 && !q.seen[earlier]:
			lacks = earlier.word()
		case !q.successor && slices.ContainsFunc(slices.Concat(s.Nodes, s.To), namesSuccessor):
			lacks = "Wait(leader …)"
		}
		if lacks != "" {
			q.diag.Error(at, "%s needs %s before it, and no barrier or Wait(idle) in between", c.Text, lacks)
		}
		q.started = q.started || !c.Marker() || c.Kind == Resend
		q.successor = q.successor || s.Until == UntilLeader
	}
	q.moved = q.moved || c.Kind.MovesItems()
	if c.EndsFaults() {
		q.seen, q.started, q.successor = [lastKind + 1]bool{}, false, false
	} else if c.Kind >= Transfer && c.Kind <= lastKind {
		q.seen[c.Kind] = true
	}
}

// checkRoles refuses a role that could mean two nodes: mid-flight commands assign the roles anew.
func (q *sequence) checkRoles(c *Command) {
	if q.stepped && c.ByRole() {
		q.diag.Error(place{Line: c.Line, Column: c.Column}, "%s: after a mid-flight command, F, R, P and H take no role (use LF, Kill or Hold)", c.Text)
	}
}

func (q *sequence) checkClients(c *Command) {
	byOther := c.Kind == Transfer && c.Step != nil && c.Step.To != nil
	if byOther && q.localReads || c.Level.Local() && q.severalClients {
		q.diag.Error(place{Line: c.Line, Column: c.Column}, "%s: a set with session or eventual reads has one client (remove by)", c.Text)
	}
	q.severalClients = q.severalClients || byOther
	q.localReads = q.localReads || c.Level.Local()
}

// EndsFaults reports whether, in a set with mid-flight commands, all links are released, all nodes
// are thawed and all requests end before this command.
func (c *Command) EndsFaults() bool {
	if c.Step != nil {
		return c.Step.Until == UntilIdle
	}
	return c.Marker() || c.Kind == Move
}

// InOrder reports whether each mid-flight command of a set follows what it refers to.
func (s *Set) InOrder() bool {
	q := sequence{diag: &diagnostics{}}
	for i := range s.Commands {
		q.check(&s.Commands[i])
	}
	return len(q.diag.errors) == 0
}
