package operator

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/sandbox"
	"paxbank/client/testset"
	"paxbank/client/transcript"
	"paxbank/internal/topology"
)

// lateAnswer is how long the rest of an answer is waited for when no prompt marks its end. A balance
// that came after the next question would be taken for that of another item.
const lateAnswer = 3 * time.Second

// question is one use of a command of `ask`.
type question struct {
	command    transcript.Command
	places     transcript.Placeholders
	item, node string      // that it names, or ""
	wanted     testset.Set // a read for each item that the answer should have
	nodes      []string    // that it should show
}

// Ask asks for the tables of a bank, for these items, and returns what was printed. The answers are
// marked as asked.
func (s *Session) Ask(ctx context.Context, t *topology.Topology, items []int64) ([]transcript.Part, error) {
	return s.ask(ctx, s.Console.Ask, t, items)
}

func (s *Session) ask(ctx context.Context, commands []transcript.Command, t *topology.Topology, items []int64) (parts []transcript.Part, err error) {
	if s.set.barren == nil {
		s.set.barren, s.set.mute = map[string]bool{}, map[string]bool{}
	}
	for position, command := range commands {
		all := s.questionsOf(command, t, items)
		for i := range all {
			if i%50 == 49 {
				s.Progress(fmt.Sprintf("asking for balances: %d of %d", i+1, len(all)))
			}
			if err := s.readFiles(); err != nil {
				return parts, err
			}
			parts = append(parts, s.unread()...)
			answer, err := s.askOnce(ctx, &all[i], t)
			for k := range answer {
				answer[k].Command = position
			}
			if parts = append(parts, answer...); err != nil {
				return parts, inField("ask", err)
			}
		}
	}
	return parts, nil
}

// questionsOf repeats a command for each item, node or cluster, as its placeholders say.
func (s *Session) questionsOf(command transcript.Command, t *topology.Topology, items []int64) (all []question) {
	byItem, byNode := command.Each()
	add := func(nodes []string, items []int64) {
		q := question{command: command, places: s.Console.OfNode(t, nodes[0]), nodes: nodes}
		if byItem {
			q.item = t.ItemName(items[0])
			q.places["item"] = q.item
		}
		if byNode {
			q.node = nodes[0]
		}
		for _, item := range items {
			q.wanted.Commands = append(q.wanted.Commands, testset.Command{Kind: testset.Read, Item: item})
		}
		all = append(all, q)
	}
	if !byItem && !byNode && !command.Has("{cluster") {
		add(topology.IDs(t.Nodes()), items)
		return all
	}
	for k := range t.Clusters {
		nodes := topology.IDs(t.Clusters[k].Nodes)
		own := slices.DeleteFunc(slices.Clone(items), func(item int64) bool {
			owner, _ := t.Items.Cluster(item)
			return owner != k && !(s.set.moved && byNode)
		})
		for _, items := range eachOrAll(own, byItem) {
			for _, nodes := range eachOrAll(nodes, byNode) {
				add(nodes, items)
			}
		}
	}
	return all
}

func eachOrAll[T any](list []T, each bool) [][]T {
	if each {
		return slices.Collect(slices.Chunk(list, 1))
	}
	return [][]T{list}
}

// askOnce types a question and returns its answer. A process that has ended is not asked.
func (s *Session) askOnce(ctx context.Context, q *question, bank *topology.Topology) (parts []transcript.Part, err error) {
	if q.command.Unasked() {
		return s.printedUnasked(), nil
	}
	a := &answer{Session: s, question: q, bank: bank, grown: time.Now(), size: -1}
	for i, line := range q.command {
		if i > 0 {
			if err := s.awaitQuestion(ctx, a.at, pause); err != nil {
				return a.parts(true), err
			}
			a.earlier = append(a.earlier, a.at.part(true))
		}
		if a.at, line, err = s.address(a.at, line, q.places); err != nil || i == 0 && (a.at.ended() || s.set.mute[a.at.node]) {
			return nil, err
		}
		if err := a.at.enter(line); err != nil {
			return nil, err
		}
	}
	what := fmt.Sprintf("the prompt after %q", q.places.Fill(strings.Join(q.command, " ")))
	// Without a prompt, the balances say better than silence when the answer has ended.
	err = s.await(ctx, a.at, wait{what: what, early: func() bool { return a.at.prompt == nil || a.read() }, check: a.checkMute})
	if errors.Is(err, errMute) {
		s.set.mute[a.at.node] = true
		return a.parts(true), nil
	}
	if err == nil {
		err = a.awaitRest(ctx)
	}
	return a.parts(true), err
}

// answer collects what follows a question.
type answer struct {
	*Session
	*question
	bank    *topology.Topology
	at      *terminal         // where it was typed
	earlier []transcript.Part // before its last line

	size, balances int       // at the last reading
	complete       bool      // every wanted balance is there
	grown          time.Time // when a balance was added last
}

var errMute = errors.New("a failed node does not answer")

// checkMute ends the wait for a node that the set has failed. Some stop their menu as well.
func (a *answer) checkMute(string) error {
	if _, quiet := a.at.since(); a.down[a.at.node] && quiet >= min(2*lateAnswer, a.Console.Deadline/2) {
		return errMute
	}
	return nil
}

func (a *answer) parts(take bool) []transcript.Part {
	parts := append(slices.Clone(a.earlier), a.at.part(take))
	for _, t := range a.terminals {
		if t != a.at && a.readsFrom(t) {
			if p := t.part(take); p.Text != "" {
				parts = append(parts, p)
			}
		}
	}
	for i := range parts {
		parts[i].Item, parts[i].Node, parts[i].Asked = a.item, a.node, true
	}
	return parts
}

// readsFrom reports whether `read_from` names a terminal.
func (s *Session) readsFrom(t *terminal) bool {
	from := s.Console.ReadFrom
	return t.path != "" || t.name == from || from == transcript.FromServers && t.node != ""
}

// read reports whether the whole lines so far have every balance that is wanted.
func (a *answer) read() bool {
	parts, size := a.parts(false), 0
	for i := range parts {
		parts[i].Text = parts[i].Text[:strings.LastIndexByte(parts[i].Text, '\n')+1]
		size += len(parts[i].Text)
	}
	if size == a.size {
		return a.complete
	}
	shown := map[int64][]string{}
	balances := a.Console.ReadSet(parts, &a.wanted, a.bank).Balances
	for _, b := range balances {
		shown[b.Item] = append(shown[b.Item], b.Node)
	}
	if len(balances) != a.balances {
		a.grown = time.Now()
	}
	a.size, a.balances, a.complete = size, len(balances), len(balances) > 0 || len(a.wanted.Commands) == 0 && size > len("\r\n")
	for _, c := range a.wanted.Commands {
		owner, _ := a.bank.Items.Cluster(c.Item)
		for _, n := range a.bank.Clusters[owner].Nodes {
			if slices.Contains(a.nodes, n.ID) && !slices.Contains(shown[c.Item], n.ID) && (!a.Console.OneReplica || shown[c.Item] == nil) {
				a.complete = false
			}
		}
	}
	return a.complete
}

// awaitRest waits for balances that come after the prompt, without one, or from other processes.
func (a *answer) awaitRest(ctx context.Context) error {
	key := strings.Join(a.command, "\n") + "\n" + a.nodes[0]
	limit := min(max(lateAnswer, a.Console.Silence), a.Console.Deadline/2)
	if a.item == "" { // a table names its items, and is asked for again if it was late
		limit = min(limit, max(noisy, a.Console.Silence))
	}
	a.grown = time.Now()
	return a.until(ctx, a.at, "the end of the balances", func() (bool, error) {
		if err := a.readFiles(); err != nil {
			return false, err
		}
		text, quiet := a.at.since()
		complete, waited := a.read(), time.Since(a.grown)
		_, prompted := cueIn(a.Console, a.at.prompt, text)
		prompted = a.Console.ReadFrom == "" && (prompted || a.at.prompt == nil && unfinished(text) != "" && quiet >= settled)
		switch {
		case a.at == a.client && a.at.ended() && a.at.exit != sandbox.Success:
			return false, &EndedError{"its answer", a.at.exit, a.at.end()}
		case complete:
			return a.item != "" || prompted || waited >= settled, nil
		case prompted && (a.balances > 0 || a.set.barren[key]):
			return true, nil
		case waited >= limit && a.stillAnswers(waited):
			return false, nil
		case waited >= limit:
			a.set.barren[key] = true
			return true, nil
		}
		return a.set.barren[key] && a.item != "" && waited >= pause && !a.supervisor.Busy(), nil
	})
}

// stillAnswers reports whether a program without a prompt has not come back from the question. A failed node need not.
func (a *answer) stillAnswers(waited time.Duration) bool {
	return a.at.prompt == nil && !a.down[a.at.node] && waited < a.Console.Deadline/2 && a.input(a.at) == working
}
