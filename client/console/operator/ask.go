package operator

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

const (
	// lateAnswer is how long the rest of an answer is awaited when no prompt marks its end. It is generous, because a
	// balance that came after the next question would be taken for that of another item.
	lateAnswer = 3 * time.Second
	// questionsPerProgress keeps a few questions from flashing a progress line.
	questionsPerProgress = 50
)

// asker types the commands of `ask`, and collects their answers. It remembers for the rest of a set where waiting has
// brought nothing, since there may be hundreds of questions.
type asker struct {
	options   *Options
	down      *downNodes
	processes *processes
	router    *router
	waiter    *waiter
	output    *setOutput

	itemsMoved bool            // the set may have moved items to other clusters
	fruitless  map[string]bool // kinds of questions whose missing balances did not come late
	brief      map[string]bool // kinds of questions whose unnamed balance was not followed by all replicas
	mute       map[string]bool // nodes that are down, and do not answer in their terminal
}

func newAsker(o *Options, down *downNodes, p *processes, r *router, w *waiter, output *setOutput) *asker {
	return &asker{
		options: o, down: down, processes: p, router: r, waiter: w, output: output,
		fruitless: map[string]bool{}, brief: map[string]bool{}, mute: map[string]bool{},
	}
}

func (a *asker) beginSet(set *testset.Set) {
	a.itemsMoved = transcript.MovesItems(set)
	a.forgetSilences()
}

// forgetSilences is called when other nodes may be live than at the last question.
func (a *asker) forgetSilences() {
	clear(a.fruitless)
	clear(a.brief)
	clear(a.mute)
}

// ask returns the answers, marked as asked, and between them what was printed unasked.
func (a *asker) ask(ctx context.Context, commands []transcript.Command, bank *topology.Topology, items []int64) (parts []transcript.Part, err error) {
	for position, command := range commands {
		questions := questionsOf(a.options.Console, command, bank, items, a.itemsMoved)
		for i, q := range questions {
			if (i+1)%questionsPerProgress == 0 {
				a.options.Progress(fmt.Sprintf("asking for balances: %d of %d", i+1, len(questions)))
			}
			if err := a.processes.readFiles(); err != nil {
				return parts, err
			}
			parts = append(parts, a.output.takeNew()...)

			answered, err := a.askOnce(ctx, q)
			for _, part := range answered {
				part.Command = position
				parts = append(parts, part)
			}
			if err != nil {
				return parts, inField("ask", err)
			}
		}
	}
	return parts, nil
}

// askOnce types a question and returns its answer. A process that has ended or is mute is not asked.
func (a *asker) askOnce(ctx context.Context, q *question) ([]transcript.Part, error) {
	if q.command.Unasked() {
		return a.output.ofSet(), nil
	}

	reply := &answer{options: a.options, processes: a.processes, question: q, grown: time.Now(), size: -1}
	for i, line := range q.command {
		if i > 0 {
			if err := a.waiter.awaitQuestion(ctx, reply.at, longSilence); err != nil {
				return reply.take(), err
			}
			reply.keepSoFar()
		}

		t, text, err := a.router.route(reply.at, line, q.places)
		if err != nil || i == 0 && (t.ended() || a.mute[t.node]) {
			return nil, err
		}
		reply.goOnAt(t)
		if err := t.enter(text); err != nil {
			return nil, err
		}
	}

	err := a.awaitAnswer(ctx, reply)
	return reply.take(), err
}

var errMute = errors.New("a failed node does not answer")

func (a *asker) awaitAnswer(ctx context.Context, reply *answer) error {
	q, t := reply.question, reply.at
	err := a.waiter.awaitPrompt(ctx, t, promptGoal{
		what: fmt.Sprintf("the prompt after %q", q.places.Fill(strings.Join(q.command, " "))),
		// Without a prompt, the balances say better than silence when the answer has ended.
		hurry:  func() bool { return t.prompt == nil || reply.isComplete() },
		giveUp: func(string) error { return a.checkMute(t) },
	})
	if errors.Is(err, errMute) {
		a.mute[t.node] = true
		return nil
	}
	if err != nil {
		return err
	}

	began := time.Now()
	return a.waiter.until(ctx, t, "the end of the balances", func() (bool, error) { return a.hasEnded(reply, began) })
}

// checkMute ends the wait for a node that is down and silent. Some stop their menu as well.
func (a *asker) checkMute(t *terminal) error {
	_, quiet := t.sinceTyped()
	if a.down.has(t.node) && quiet >= min(2*lateAnswer, a.options.Console.Deadline/2) {
		return errMute
	}
	return nil
}

// hasEnded reports whether no more of an answer is to be expected. Balances may come after the prompt, as in
// "> \nn1: 7\nn2: 7", or from other processes. began is when the wait for the prompt has ended.
func (a *asker) hasEnded(reply *answer, began time.Time) (bool, error) {
	if err := a.processes.readFiles(); err != nil {
		return false, err
	}
	q, t := reply.question, reply.at
	prompted := reply.endsWithPrompt()
	complete := reply.isComplete()
	stalled := reply.stalledFor(began)
	isTable, wasFruitless := q.item == "", a.fruitless[q.kind()]

	switch {
	case t == a.processes.client && t.failed():
		return false, &EndedError{"its answer", t.exit, t.lastLines()}
	case complete && reply.unnamed && !prompted:
		return a.noReplicaFollows(reply, stalled), nil
	case complete: // a table may go on with items that were not asked for
		return !isTable || prompted || stalled >= shortSilence, nil
	case prompted && (reply.balances > 0 || wasFruitless):
		return true, nil
	case stalled < a.patience(q):
		return wasFruitless && !isTable && stalled >= longSilence && !a.processes.host.Busy(), nil
	case a.stillAnswers(t, stalled):
		return false, nil
	}
	a.fruitless[q.kind()] = true
	return true, nil
}

// noReplicaFollows reports whether an answer with an unnamed balance has ended. Its first line may be that of a node
// which is down, so the others are awaited.
func (a *asker) noReplicaFollows(reply *answer, stalled time.Duration) bool {
	kind := reply.question.kind()
	if a.brief[kind] {
		return stalled >= shortSilence
	}
	isWorking := stalled < a.patience(reply.question) && a.processes.input(reply.at) == working
	a.brief[kind] = stalled >= longSilence && !isWorking
	return a.brief[kind]
}

// patience returns how long a missing balance is awaited.
func (a *asker) patience(q *question) time.Duration {
	usual := lateAnswer
	if q.item == "" { // a table names its items, and is asked for again if it was late
		usual = reactionTime
	}
	return min(max(usual, a.options.Console.Silence), a.options.Console.Deadline/2)
}

// stillAnswers reports whether a program without a prompt has not come back from the question. A node that is down need
// not.
func (a *asker) stillAnswers(t *terminal, stalled time.Duration) bool {
	mayTakeLonger := t.prompt == nil && !a.down.has(t.node) && stalled < a.options.Console.Deadline/2
	return mayTakeLonger && a.processes.input(t) == working
}
