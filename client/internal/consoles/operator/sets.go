package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/internal/reading/faults"
	"paxbank/client/plan"
	"paxbank/client/testset"
	"paxbank/client/transcript"
	"paxbank/internal/topology"
)

// setState is what a session knows about the present set.
type setState struct {
	places     transcript.Placeholders
	moved      bool // items may be in any cluster
	timedOut   bool // `on_timeout` was typed
	cutShort   bool
	outlasted  bool          // the deadline
	hung       bool          // it has outlasted Extension too
	sinceStart time.Duration // of the program, when the set began
	// barren has the questions for which waiting for more of an answer has brought nothing.
	barren map[string]bool
	// mute has the failed nodes that do not answer in their terminal.
	mute map[string]bool
	// printed is all that has answered no question, if the description reads its balances there.
	printed map[*terminal]transcript.Part
	// among is nil unless the program runs several sets by itself. printed then begins at the first of them.
	among *amongSets
}

// Run is RunSet for a description that types nothing of the set itself.
func (s *Session) Run(ctx context.Context, first, last bool) ([]transcript.Part, error) {
	return s.RunSet(ctx, &testset.Set{}, first, last)
}

// RunSet runs the next set and returns what the program printed. first: it is the first one of the
// session, and last: it is the last one, after which the program may end.
func (s *Session) RunSet(ctx context.Context, set *testset.Set, first, last bool) ([]transcript.Part, error) {
	return s.runAt(ctx, set, Position{First: first, Last: last})
}

func (s *Session) runAt(ctx context.Context, set *testset.Set, at Position) ([]transcript.Part, error) {
	before := s.set
	s.set = setState{moved: transcript.MovesItems(set), places: transcript.Placeholders{"set": strconv.Itoa(set.Number)}}
	if slices.ContainsFunc(s.Console.Ask, transcript.Command.Unasked) {
		s.set.printed = map[*terminal]transcript.Part{}
	}
	s.set.sinceStart = time.Since(s.started)
	if s.Console.Type == nil {
		for _, id := range topology.IDs(s.Topology.Nodes()) {
			s.down[id] = !set.StartsLive(id) || faults.MayStop(set, id)
		}
	}
	position := slices.Index(at.Among, set.Number)
	if amongOthers := position >= 0 && len(at.Among) > 1; amongOthers && s.Console.NeverPauses() && CannotKeep(s.Console) == nil {
		maps.Copy(s.set.printed, before.printed)
		s.set.among = &amongSets{numbers: at.Among, at: position}
		err := s.awaitAmong(ctx)
		return s.printedUnasked(), err
	}
	err := s.runSet(ctx, set, at.First, at.Last)
	if err == nil && s.Console.Silence > 0 {
		err = s.awaitSilence(ctx, s.Console.Silence)
	}
	return s.unread(), err
}

// CutShort reports whether `on_timeout` ended the last set while it was still making progress.
func (s *Session) CutShort() bool { return s.set.cutShort }

// Outlasted reports whether the last set has taken longer than the deadline.
func (s *Session) Outlasted() bool { return s.set.outlasted }

// Hung reports whether the program has outlasted Extension in the last set, without reading its terminal.
func (s *Session) Hung() bool { return s.set.hung }

// AwaitAgain waits once more for the end of a set that the program has read from its file.
func (s *Session) AwaitAgain(ctx context.Context) error {
	return s.awaitEnd(ctx, s.client, wait{what: "the prompt after the set", done: s.Console.Done})
}

// Concluded reports whether more than a prompt has marked the end of the last set: `done` or `on_timeout`.
func (s *Session) Concluded() bool {
	return s.set.timedOut || s.Console.Done != nil && s.Console.Type == nil
}

func (s *Session) runSet(ctx context.Context, set *testset.Set, first, last bool) (err error) {
	c, t := s.Console, s.client
	if !first || !c.RunsFirst {
		s.unread()
		clear(s.set.printed)
		if t, err = s.typeLines(ctx, nextLines(c, first), nil); err != nil {
			return inField("next", err)
		}
	}
	if c.Type == nil {
		return s.awaitEnd(ctx, cmp.Or(t, s.client), wait{what: "the prompt after the set", mayEnd: last, done: c.Done})
	}
	if t != nil {
		if err := s.await(ctx, t, wait{what: "the prompt after `next`"}); err != nil {
			return inField("next", err)
		}
	}
	return inField("type", s.typeSet(ctx, set))
}

// nextLines returns what is typed for a set. Lines before the mark {first_set} only lead from one set to the next.
func nextLines(c *transcript.Console, first bool) transcript.Command {
	lines := c.NextLines()
	switch mark := slices.Index(lines, "{first_set}"); {
	case mark < 0:
		return lines
	case first:
		return lines[mark+1:]
	default:
		return slices.Delete(lines, mark, mark+1)
	}
}

// awaitEnd waits for the end of a set or a transfer, and types `on_timeout` if it does not come.
func (s *Session) awaitEnd(ctx context.Context, t *terminal, w wait) error {
	c, field, news := s.Console, "next", newNews()
	if w.done != nil {
		w.what, field = "the pattern `done` and "+w.what, "done"
	}
	if c.OnTimeout == nil {
		w.grace = s.Grace
		began := time.Now()
		err := s.await(ctx, t, w)
		s.set.outlasted = s.set.outlasted || time.Since(began) > c.Deadline
		return inField(field, err)
	}
	w.strict = true
	w.check = func(text string) error {
		if news.age(text) >= cmp.Or(c.Timeout, c.Deadline) {
			return &TimeoutError{}
		}
		return nil
	}
	err := s.await(ctx, t, w)
	if _, late := errors.AsType[*TimeoutError](err); !late {
		return inField(field, err)
	}
	s.set.timedOut, s.set.cutShort = true, time.Since(news.last) < cmp.Or(c.Timeout, c.Deadline)/2
	if _, err = s.typeLines(ctx, c.OnTimeout, nil); err == nil {
		err = s.await(ctx, t, wait{what: "the prompt after `on_timeout`", mayEnd: w.mayEnd})
	}
	return inField("on_timeout", err)
}

// toType returns the commands that are typed for a set, after those that make its nodes live.
func toType(c *transcript.Console, set *testset.Set, bank *topology.Topology, down map[string]bool) ([]testset.Command, error) {
	var commands []testset.Command
	for _, id := range topology.IDs(bank.Nodes()) {
		if live := set.StartsLive(id); live == down[id] {
			commands = append(commands, faults.Switch(id, live))
		}
	}
	for _, cmd := range set.Commands {
		if cmd.Kind != testset.Read || c.Type[cmd.Kind] != nil { // a read changes nothing
			commands = append(commands, cmd)
		}
	}
	for _, cmd := range commands {
		if c.Type[cmd.Kind] == nil {
			return nil, &UntypedError{Command: cmd.Text, Field: transcript.TypeField(cmd.Kind)}
		}
	}
	return commands, nil
}

// CannotType names the first set of a plan for which a description with `type` lacks a command, or returns nil.
func CannotType(c *transcript.Console, p *plan.Plan) error {
	down := map[string]bool{}
	for _, set := range p.Sets {
		commands, err := toType(c, &set.Set, set.Topology, down)
		if err != nil {
			return fmt.Errorf("set %d: %w", set.Number, err)
		}
		for _, cmd := range commands {
			down[cmd.Node] = faults.Does(cmd.Kind, faults.Stops) && (p.KeepState || !c.RestartEachSet)
		}
	}
	return nil
}

// typeSet types the commands of a set one by one.
func (s *Session) typeSet(ctx context.Context, set *testset.Set) error {
	commands, err := toType(s.Console, set, s.Topology, s.down)
	if err != nil {
		return err
	}
	for i, cmd := range commands {
		s.Progress(fmt.Sprintf("typing command %d of %d", i+1, len(commands)))
		if err := s.turns.await(ctx, &cmd); err != nil {
			return err
		}
		if i > 0 && cmd.Marker() != commands[i-1].Marker() { // faults are barriers
			if err := s.awaitSilence(ctx, cmp.Or(s.Console.Silence, s.Settle())); err != nil {
				return err
			}
		}
		if err := s.typeCommand(ctx, set, &cmd); err != nil {
			return err
		}
	}
	return nil
}

// UntypedError reports a set that was not run, since the description cannot type one of its commands.
// The program can go on with the next set.
type UntypedError struct {
	Command string
	Field   string // that `type` lacks; "" if it has none for such commands
}

func (e *UntypedError) Error() string {
	text := "the set was not run: `type` does not say what to type for " + e.Command
	if e.Field != "" {
		text += "; add `" + e.Field + "` to it"
	}
	return text
}

func (s *Session) typeCommand(ctx context.Context, set *testset.Set, cmd *testset.Command) error {
	name := s.Topology.ItemName
	places := s.Console.OfNode(s.Topology, cmp.Or(cmd.Node, s.contact(set, cmd)))
	places["from"], places["to"], places["item"], places["amount"] = name(cmd.From), name(cmd.To), name(cmd.Item), strconv.FormatInt(cmd.Amount, 10)
	if cmd.Node != "" {
		s.down[cmd.Node] = faults.Does(cmd.Kind, faults.Stops)
	}
	t, err := s.typeLines(ctx, s.Console.Type[cmd.Kind], places)
	if s.typing(cmd.Line); err != nil || t == nil {
		return err
	}
	return s.awaitEnd(ctx, t, wait{what: "the prompt after " + cmd.Text, eager: true, early: func() bool { return s.Timed }})
}

// contact returns the node that a client would send a command to.
func (s *Session) contact(set *testset.Set, cmd *testset.Command) string {
	owner, _ := s.Topology.Items.Cluster(cmp.Or(cmd.From, cmd.Item))
	owner = max(0, owner, s.Topology.ClusterIndex(cmd.Cluster))
	for _, id := range slices.Concat(set.Contacts, topology.IDs(s.Topology.Nodes())) {
		if _, cluster, _ := s.Topology.Lookup(id); cluster == owner && !s.down[id] {
			return id
		}
	}
	return s.Topology.Clusters[owner].Nodes[0].ID
}

// typeLines types a command, and returns the terminal of its last line, if any.
func (s *Session) typeLines(ctx context.Context, lines transcript.Command, places transcript.Placeholders) (t *terminal, err error) {
	if places == nil {
		lines = s.forEachNode(lines)
	}
	for _, line := range lines {
		if t != nil {
			if err := s.awaitQuestion(ctx, t, 2*noisy); err != nil {
				return nil, err
			}
		}
		if server := s.terminal(places["node"]); server != nil && server.node != "" && (line == transcript.KillServer || line == transcript.StartServer) {
			t, err = nil, s.switchServer(ctx, server, line == transcript.StartServer)
		} else if t, line, err = s.address(t, line, places); err == nil {
			err = t.enter(line)
		}
		if err != nil {
			return nil, err
		}
	}
	return t, nil
}

// forEachNode repeats the lines that are addressed to @{node}.
func (s *Session) forEachNode(lines transcript.Command) (all transcript.Command) {
	for _, line := range lines {
		if process, _ := s.Console.Target(line); process != transcript.NodePlace {
			all = append(all, line)
			continue
		}
		for _, id := range topology.IDs(s.Topology.Nodes()) {
			all = append(all, s.Console.OfNode(s.Topology, id).Fill(line))
		}
	}
	return all
}

// address returns where a line is typed, and what. Without a name it follows the line before.
func (s *Session) address(before *terminal, line string, places transcript.Placeholders) (*terminal, string, error) {
	name, line := s.Console.Target(line)
	t := cmp.Or(before, s.client)
	if name != "" {
		if t = s.terminal(places.Fill(name)); t == nil {
			return nil, "", fmt.Errorf("there is no process %s", places.Fill(name))
		}
	}
	return t, s.fill(line, places), nil
}

func (s *Session) fill(line string, places transcript.Placeholders) string {
	return strings.ReplaceAll(s.set.places.Fill(places.Fill(line)), transcript.TestSetPlace, s.testset)
}

// switchServer kills a node's process, or starts it again with its files.
func (s *Session) switchServer(ctx context.Context, t *terminal, on bool) error {
	switch {
	case on != t.ended():
		return nil
	case on:
		t.part(true) // what it printed before does not show that it is ready
		if err := s.spawn(t, s.Console.Servers); err != nil {
			return err
		}
		return s.awaitReady(ctx, s.Console.Servers, t)
	}
	if err := s.supervisor.Kill(t.pid); err != nil {
		return err
	}
	return s.until(ctx, t, "the end of "+t.name, func() (bool, error) { return t.ended(), nil })
}

// unread returns what was printed since the last call. Of the other processes only views are wanted.
func (s *Session) unread() (parts []transcript.Part) {
	for _, t := range slices.Backward(s.terminals) {
		p := t.part(true)
		s.keepPrinted(t, p)
		if p.Text != "" && (t == s.client || s.Console.ShowsViews()) {
			parts = append(parts, p)
		}
	}
	return parts
}
