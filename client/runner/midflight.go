package runner

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/session"
	"paxbank/client/testset"
)

// flight executes the commands of a set with mid-flight commands, one after the other. Only the
// sends of requests run concurrently, and they touch nothing but the session.
type flight struct {
	*setRun
	rec   *record.Midflight
	batch int

	roles *testset.Roles // nil until the first mid-flight command after a barrier
	// settle is how long the logs have to stand still to count as quiet.
	settle time.Duration
	// holds are the open ones by position in rec.Holds. A frozen node has no receiver.
	holds map[direction]int
	// disturbed: there was a fault or a Start since the last barrier.
	disturbed bool
	// abandoned: the situation cannot be reached any more, so further faults are left out.
	abandoned bool
	// improvising: the set has a wait with a limit of its own. What is not reached is skipped, and the set goes on.
	improvising bool
	// quiet: since the bank was seen to be so, there were only waits for held messages.
	quiet bool
	// unelected are the clusters in which the latest wait for a leader has timed out, since the last barrier.
	unelected []int
	// rebooted are the nodes that Restart has started since the last barrier.
	rebooted []string
	// unused: a wait for a message timed out between nodes that have never used their links.
	unused bool

	// warmUps counts the transfers that warmUp has added. advice says what to add where it could not, or is "".
	warmUps int
	advice  string
	// underWay has a token for each request of generated traffic that a cluster has yet to answer.
	underWay []chan struct{}

	clients  map[string]*session.Session // the further ones, by name
	requests []*request
	latest   *sending
}

// missedError reports that the bank did not come to the situation that a command needs. A
// correct bank with another protocol may never do so.
type missedError string

func (e missedError) Error() string { return string(e) }

// midflight is setRun.commands for a set with mid-flight commands.
func (s *setRun) midflight(ctx context.Context) {
	f := &flight{setRun: s, rec: &record.Midflight{}, holds: map[direction]int{}, batch: 1}
	f.clients = map[string]*session.Session{}
	f.improvising = slices.ContainsFunc(s.res.Set.Commands, func(c testset.Command) bool {
		return c.Kind == testset.Wait && c.Step.Until != testset.UntilElapsed && c.Step.Millis != 0
	})
	s.res.Midflight = f.rec
	defer f.keepOutcomes(f.session)()
	for at, c := range s.res.Set.Commands {
		if s.recordExits(); s.cut() {
			break
		}
		s.opt.Progress(fmt.Sprintf("set %d: %s", s.res.Set.Number, c.Text))
		if c.Step != nil && !s.stepped {
			s.stepped = true
			f.warmUp(ctx, at)
			f.limitTraffic()
		}
		f.abandoned = f.abandoned || s.waits().Halted()
		f.quiet = f.quiet && c.Step != nil && c.Step.Until == testset.UntilHeld
		switch {
		case c.Marker() && ctx.Err() != nil:
		case c.EndsFaults():
			f.barrier(ctx, c, at+f.warmUps)
		case c.Marker():
			f.step(ctx, c)
		default:
			f.request(ctx, c)
			f.chargeLatest()
		}
		if c.Marker() && c.Step != nil { // what follows is due when the step has ended
			f.due = f.now()
		}
	}
	f.endFaults(ctx)
	f.checkLinksUsed()
	f.rec.Lagging = slices.Sorted(maps.Keys(s.back))
	s.checkSupport(ctx)
}

// barrier ends the faults, lets the bank finish its work, and then executes a command.
func (f *flight) barrier(ctx context.Context, c testset.Command, at int) {
	f.endFaults(ctx)
	if len(f.res.Crashed) == 0 { // otherwise the set has failed already
		f.resolveOpen(ctx)
		f.settleTraffic(ctx)
		f.awaitIdle(ctx, stallBetween)
		f.awaitRejoin(ctx, rejoinTimeout)
	}
	switch c.Kind {
	case testset.Wait:
		f.executed(c, nil, "the faults have ended")
	case testset.Move:
		f.setRun.batch(ctx, f.batch, []testset.Command{c})
	default:
		f.batch++
		f.setRun.barrier(ctx, at)
	}
}

// endFaults releases all links, thaws all nodes and waits for all requests, also after an
// interrupt. Killed nodes stay down.
func (f *flight) endFaults(ctx context.Context) {
	f.endHolds(false, func(direction) bool { return true })
	f.survey(f.res.Set.Line)
	for _, q := range f.requests {
		f.watchResend(ctx, q)
		if !q.concluded {
			f.conclude(q)
		}
		f.checkFinal(q)
	}
	if f.disturbed && f.opt.Nudge && ctx.Err() == nil && !f.waits().Halted() {
		f.awaitElections(ctx)
	}
	f.roles, f.latest, f.disturbed, f.unelected = nil, nil, false, nil
}

// step executes a mid-flight command other than Start.
func (f *flight) step(ctx context.Context, c testset.Command) {
	if f.abandoned {
		f.executed(c, nil, "left out")
		return
	}
	nodes, to, err := f.selected(ctx, c.Step)
	what, holds := "", len(f.rec.Holds)
	switch {
	case err != nil:
	case c.Kind == testset.Wait:
		what, err = f.wait(ctx, c.Step, nodes, to)
		nodes = nil
	case c.Kind == testset.Resend && to != nil:
		what, err = f.resendAll(ctx, c.Step, nodes, to)
	case c.Kind == testset.Resend:
		what, err = f.resend(ctx, c.Step, nodes)
	case c.Kind.NeedsLinks():
		what, err = f.linkFault(c, nodes, to)
	default:
		what, err = f.nodeFault(ctx, c, nodes)
	}
	if f.skips(err) {
		nodes, what = nil, "skipped: "+err.Error()
		f.noteSkipped(c, err)
	} else if err != nil {
		f.abandon(c, err)
		nodes, what = nil, err.Error()
	}
	f.executed(c, nodes, what)
	for i := holds; i < len(f.rec.Holds); i++ { // a hold is in force at the time of its command
		f.rec.Holds[i].Start = record.Duration(f.res.Events[len(f.res.Events)-1].At)
	}
	f.survey(c.Line)
	if err == nil && faults.Does(c.Kind, faults.Switches) {
		f.tellRoster(ctx, c.Line)
	}
}

// skips reports whether an error costs only its own command.
func (f *flight) skips(err error) bool {
	_, missed := errors.AsType[missedError](err)
	return missed && f.improvising
}

// noteSkipped records the first fault that a set goes on without, or that comes without its moment.
func (f *flight) noteSkipped(c testset.Command, err error) {
	matters := faults.Does(c.Kind, faults.Disturbs) || c.Step.Until == testset.UntilHeld
	if matters && f.rec.Skipped == "" {
		f.rec.Skipped, f.rec.SkippedLine = f.whyMissed(c, err), c.Line
	}
}

func (f *flight) whyMissed(c testset.Command, err error) string {
	return clipText(c.Text+": "+err.Error()) + f.advice
}

// abandon gives up the situation, and records why.
func (f *flight) abandon(c testset.Command, err error) {
	if _, missed := errors.AsType[missedError](err); missed {
		f.rec.Missed, f.rec.MissedLine = f.whyMissed(c, err), c.Line
	} else {
		f.notExecuted(c, nil, err)
	}
	f.abandoned = true
	f.endHolds(false, func(direction) bool { return true })
}

// selected returns the nodes that the two lists of a command name.
func (f *flight) selected(ctx context.Context, step *testset.Step) (nodes, to []string, err error) {
	if f.roles == nil {
		f.assignRoles(ctx)
	}
	var lists [2][]string
	for i, names := range [][]string{step.Nodes, step.To} {
		for _, name := range names {
			selector, err := testset.ParseSelector(name, f.topology)
			if err != nil {
				return nil, nil, err
			}
			ids := selector.Nodes(f.roles)
			if len(ids) == 0 {
				return nil, nil, missedError("no node has the role " + name)
			}
			lists[i] = append(lists[i], slices.DeleteFunc(ids, func(id string) bool { return slices.Contains(lists[i], id) })...)
		}
	}
	return lists[0], lists[1], nil
}

// assignRoles fixes the roles until the next barrier, so that c1.leader still names a leader
// after it has failed.
func (f *flight) assignRoles(ctx context.Context) {
	f.calibrate(ctx)
	f.awaitQuiet(ctx) // what earlier commands have caused must not be held
	f.roles = &testset.Roles{Leaders: f.awaitPresentLeaders(ctx), Successors: make([]string, len(f.topology.Clusters)), Live: f.running()}
}

// running returns the live nodes that can answer.
func (s *setRun) running() []string {
	return s.nodesWhere(func(id string) bool { return s.live[id] && !s.frozen[id] && !s.ended[id] && s.waits().AwaitsNode(id) })
}

// checkLinksUsed finds holds that cannot have had an effect, because the nodes bypass the links.
func (f *flight) checkLinksUsed() {
	at := slices.IndexFunc(f.res.Set.Commands, func(c testset.Command) bool { return c.Kind == testset.Hold })
	if at < 0 || !f.linked || len(f.nodes) == 1 {
		return
	}
	why, reason := "", outcome.Reason("")
	if !f.usesLinks() {
		why, reason = linksBypassed, outcome.LinksBypassed
	} else if f.unused && f.opt.Elsewhere != nil { // alone, Elsewhere may suspect the connections of another program
		why = f.opt.Elsewhere()
	}
	if why != "" {
		c := f.res.Set.Commands[at]
		f.problem(record.Problem{Kind: record.NotExecuted, Reason: reason}, "line %d: %s: %v", c.Line, c.Text, cannotHold(why))
		f.rec.Missed, f.rec.MissedLine = "", 0 // only a consequence
	}
}
