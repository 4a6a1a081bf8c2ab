package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/console/settle"
	"paxbank/client/console/transcript"
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// minWatch is how long a transfer without a majority is watched at least.
const minWatch = 3 * time.Second

// CannotTryMajority says why a description does not allow TryMajority, or returns "".
func CannotTryMajority(c *transcript.Console) string {
	switch defect := Uncalibrated(c); {
	case c.Servers == nil:
		return "the description has no `servers`, so one process may run all nodes"
	case defect != nil:
		return defect.Reason
	case runsAtStart(c) && c.Servers.AfterClient:
		return "the program runs its first set as soon as its servers are there"
	}
	return ""
}

// runsAtStart reports whether the first set may run before anything can be done between it and the start.
func runsAtStart(c *transcript.Console) bool { return c.RunsFirst && c.Type == nil }

// TryMajority gives the program the first transfer of a calibration in two new copies of the project: with
// all processes, and after a majority of the transfer's cluster was killed. The program is not told of that.
func TryMajority(ctx context.Context, o Options, calibration *transcript.Calibration) *record.Majority {
	if why := CannotTryMajority(o.Console); why != "" {
		return record.NotShown(why)
	}
	c := *calibration
	c.Sets = slices.Clone(c.Sets)
	c.Sets[0].Commands = c.Sets[0].Commands[:1]
	o = Calibrating(o, &c)
	transfer := c.Sets[0].Commands[0]

	limit := min(CommitTimeout, o.Console.Deadline)
	whole := watchTransfer(ctx, o, &c, nil, limit)
	if whole.moved == nil && ctx.Err() == nil {
		o = WarmedUp(o)
		whole = watchTransfer(ctx, o, &c, nil, limit)
	}
	if whole.moved == nil {
		return record.NotShown(fmt.Sprintf("with all processes alive, %s was not seen to move its balances: %s", transfer.Text, whole.obstacle()))
	}

	o.Ports = o.Ports.Worked(whole.listened)

	// The first node stays if it can: clients turn to it, and it may commit alone.
	owner, _ := c.Topology.Items.Cluster(transfer.From)
	var victims []string
	nodes := c.Topology.Clusters[owner].Nodes
	for _, n := range nodes[(len(nodes)-1)/2:] {
		victims = append(victims, n.ID)
	}
	watch := min(max(minWatch, 2*whole.took), limit)
	part := watchTransfer(ctx, o, &c, victims, watch)
	without := "with " + strings.Join(victims, ", ") + " killed, "
	switch {
	case part.committed != nil || part.moved != nil:
		reason := without + transfer.Text + " was shown as committed"
		return &record.Majority{Result: record.MajorityNotNeeded, Reason: reason, Evidence: slices.Concat(part.committed, part.moved)}
	case part.err == nil && part.unmoved != nil:
		reason := fmt.Sprintf("%s%s had moved no balance after %s; with all processes alive it commits", without, transfer.Text, watch.Round(time.Second))
		return &record.Majority{Result: record.MajorityShown, Reason: reason, Evidence: part.unmoved}
	case !part.given:
		return record.NotShown("the transfer could not be given without a majority: " + part.obstacle())
	}
	return record.NotShown(without + part.obstacle())
}

// sighting is what a program showed of a transfer. Each list has the lines that show it, or is nil.
type sighting struct {
	committed      []string // by the description's `outcome`
	moved, unmoved []string // both balances, in the last reading
	given          bool
	took           time.Duration
	listened       transcript.Listening
	err            error
}

// obstacle says why the balances were not seen to move.
func (v *sighting) obstacle() string {
	if late, is := errors.AsType[*TimeoutError](v.err); is {
		return "the program printed nothing more that was understood (" + late.Reason() + ")"
	}
	switch {
	case v.err != nil:
		return v.err.Error()
	case v.unmoved != nil:
		return "they stayed as they were"
	}
	return "the answers had neither the old nor the new balances"
}

// watchTransfer starts the program, kills some nodes, runs the first set, and asks for its balances until they
// have moved or the time is over.
func watchTransfer(ctx context.Context, o Options, c *transcript.Calibration, victims []string, watch time.Duration) (v sighting) {
	description := *o.Console // its waits are shortened after the start
	o.Console, o.Note = &description, "paxbank: all processes stay alive"
	if victims != nil {
		o.Note = "paxbank: before the transfer, these are killed: " + strings.Join(victims, ", ")
	}
	kill := func(s *Session) error { return s.KillUntold(ctx, victims) }
	if runsAtStart(o.Console) {
		o.WhenReady = kill
	}
	s, err := Start(ctx, o)
	if s != nil {
		defer s.Close() // what was seen holds also if a file stays behind
	}
	if err == nil && o.WhenReady == nil {
		err = kill(s)
	}
	if err != nil {
		return sighting{err: err}
	}
	// Many right programs wait until they have a majority.
	description.Deadline = min(description.Deadline, 2*watch+description.Silence)
	description.Timeout = min(cmp.Or(description.Timeout, watch), watch)

	set, began := &c.Sets[0], time.Now()
	run, err := s.Give(ctx, set, c.Topology, Position{First: true, Last: len(c.Sets) == 1 || description.RunsWholeFile()})
	if _, late := errors.AsType[*TimeoutError](err); late && !description.AsksClient() {
		err = nil // the nodes can still be asked
	}
	if err != nil { // what a set prints on its way is no reading
		return sighting{committed: majoritySight(s, set, run.Log, victims).committed, given: true, err: err}
	}
	_, err = run.Rest(ctx, watch, func(time.Duration) (settle.Reading, error) {
		last := time.Since(began) >= watch
		err := run.Ask(ctx, transcript.Items(set, c.Topology))
		v = majoritySight(s, set, run.AskedOnce(), victims)
		return settle.Reading{Conclusive: v.moved != nil || last, Outlook: func() settle.Outlook { return settle.Pending }}, err
	})
	v.given, v.took, v.listened, v.err = true, time.Since(began), s.Listened(), err
	return v
}

// majoritySight reads what an output shows of the only transfer of a set.
func majoritySight(s *Session, set *testset.Set, parts []transcript.Part, victims []string) (v sighting) {
	transfer, shown := set.Commands[0], new(transcript.Bank).Record(s.Console, set, s.Topology, parts).Console
	for _, a := range shown.Answers {
		if a.Outcome == outcome.Committed {
			v.committed = append(v.committed, a.Text)
		}
	}
	// One balance alone could be some other number, such as that of a node in an error message.
	showing := func(balances []record.Printed, amount int64) []string {
		var lines []string
		for _, want := range [][2]int64{{transfer.From, -amount}, {transfer.To, amount}} {
			at := slices.IndexFunc(balances, func(b record.Printed) bool {
				return b.Item == want[0] && b.Balance == s.Topology.Balance(b.Item)+want[1]
			})
			if at < 0 {
				return nil
			}
			lines = append(lines, fmt.Sprintf("item %s: %s", s.Topology.ItemName(want[0]), balances[at].Text))
		}
		return lines
	}
	v.moved = showing(shown.Balances, transfer.Amount)
	// For a node that it cannot reach, a client may print anything.
	living := slices.DeleteFunc(slices.Clone(shown.Balances), func(b record.Printed) bool { return slices.Contains(victims, b.Node) })
	asked := slices.ContainsFunc(parts, func(p transcript.Part) bool { return p.Asked })
	if asked && !slices.ContainsFunc(living, func(b record.Printed) bool { return b.Balance != s.Topology.Balance(b.Item) }) {
		v.unmoved = showing(living, 0)
	}
	return v
}
