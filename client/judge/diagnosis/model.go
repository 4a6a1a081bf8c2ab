package diagnosis

import (
	"slices"
	"sort"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
)

// This file has the model: a bank without replicas that replays a set with the mistakes found so far (the theory), and
// with no others.
//
// Say item 1 starts at 10, sends 4, and is then refused another 4 for lack of money. A model without mistakes has 6, so
// the refusal is a wrong answer. A model that applies the first transfer twice has 2, so the refusal is right, and one
// mistake explains everything.

// model is a simple bank without replicas that has run the calls of a set, one after the other. It remembers every
// balance that an item has had.
type model struct {
	evidence *evidence
	history  map[int64][]point // by item, in order
	// wrongAnswers are the calls whose recorded answer a right bank would not give with the model's balances.
	wrongAnswers []int
}

// point is the balance of an item after a number of calls.
type point struct {
	after   int
	balance int64
}

// answer is what a call has returned.
type answer struct {
	outcome outcome.Outcome
	value   int64
}

// recordedAnswer returns the answer that the record has for a call.
func recordedAnswer(c *record.Call) answer { return answer{c.Outcome, c.Value} }

// replayAsRecorded returns the model that gives the recorded answers and makes all known mistakes. Its wrongAnswers are
// the recorded answers that do not fit its balances.
func replayAsRecorded(e *evidence, known *theory) *model {
	m := newModel(e, known, nil)
	for i := range e.set.Calls {
		recorded := recordedAnswer(e.call(i))
		if !m.allows(i, recorded) {
			m.wrongAnswers = append(m.wrongAnswers, i)
		}
		m.execute(i, recorded, known, nil)
	}
	return m
}

// replayWithout returns the model that makes the known mistakes except the removed ones, and the answers that it gives.
// These are the recorded answers, except where a removed mistake has led to them.
func replayWithout(e *evidence, known *theory, removed []*mistake) (*model, []answer) {
	m := newModel(e, known, removed)
	answers := make([]answer, len(e.set.Calls))
	for i := range e.set.Calls {
		answers[i] = recordedAnswer(e.call(i))

		blamed := known.mistakeOfAnswer[i]
		mistakeIsRemoved := slices.Contains(removed, blamed)
		// An answer that is no mistake itself may have been right only with the balances of a removed mistake.
		noLongerFits := blamed == nil && !m.allows(i, answers[i])
		if mistakeIsRemoved || noLongerFits {
			answers[i] = m.rightAnswer(i)
		}
		m.execute(i, answers[i], known, removed)
	}
	return m, answers
}

// newModel returns a model before its first call. It has the wrong start balances of a theory's mistakes, except the
// removed ones.
func newModel(e *evidence, known *theory, removed []*mistake) *model {
	m := &model{evidence: e, history: map[int64][]point{}}
	for _, expl := range known.explanations {
		if slices.Contains(removed, expl.mistake) {
			continue
		}
		for item, amount := range expl.startErrors {
			m.add(0, item, amount)
		}
	}
	return m
}

// execute changes the balances as the answer to a call implies. It then adds the errors that the known mistakes make in
// the call, except for the removed mistakes.
func (m *model) execute(call int, given answer, known *theory, removed []*mistake) {
	c := &m.evidence.call(call).Command
	if c.Kind != testset.Transfer {
		return
	}

	callsDone := call + 1
	assumedCommitted := !given.outcome.Definite() && known.assumedCommitted[call]
	if given.outcome == outcome.Committed || assumedCommitted {
		m.add(callsDone, c.From, -c.Amount)
		m.add(callsDone, c.To, c.Amount)
	}
	for _, wrong := range known.errorsOfCall[call] {
		if !slices.Contains(removed, wrong.mistake) {
			m.add(callsDone, c.From, wrong.pattern.senderFactor*c.Amount)
			m.add(callsDone, c.To, wrong.pattern.receiverFactor*c.Amount)
		}
	}
}

// add changes the balance of an item by an amount, after a number of calls.
func (m *model) add(after int, item, amount int64) {
	if amount != 0 {
		m.history[item] = append(m.history[item], point{after, m.balance(item) + amount})
	}
}

// balance returns the latest balance of an item.
func (m *model) balance(item int64) int64 {
	if history := m.history[item]; len(history) > 0 {
		return history[len(history)-1].balance
	}
	return m.evidence.set.StartBalance(item)
}

// balanceAfter returns the balance of an item after a number of calls. So with the position of a call, it returns the
// balance that this call has found.
func (m *model) balanceAfter(item int64, calls int) int64 {
	history := m.history[item]
	later := sort.Search(len(history), func(i int) bool { return history[i].after > calls })
	if later == 0 {
		return m.evidence.set.StartBalance(item)
	}
	return history[later-1].balance
}

// hadBalanceDuring reports whether an item had a balance after span.AtLeast calls, after span.AtMost calls, or in
// between.
func (m *model) hadBalanceDuring(item, balance int64, span indexed.AppliedRange) bool {
	if m.balanceAfter(item, span.AtLeast) == balance {
		return true
	}
	return slices.ContainsFunc(m.history[item], func(p point) bool {
		// A misapplied transfer adds several points, and only the last is a balance that the item had after the call.
		inSpan := span.AtLeast < p.after && p.after <= span.AtMost
		return inSpan && m.balanceAfter(item, p.after) == balance
	})
}

// senderBalance returns what the sender of a transfer had before it.
func (m *model) senderBalance(call int) int64 {
	return m.balanceAfter(m.evidence.call(call).Command.From, call)
}

// isFunded reports whether the sender of a transfer had its amount.
func (m *model) isFunded(call int) bool {
	return m.senderBalance(call) >= m.evidence.call(call).Command.Amount
}

// spendsWholeBalance reports whether a call is a transfer of exactly what its sender had.
func (m *model) spendsWholeBalance(call int) bool {
	c := &m.evidence.call(call).Command
	return c.Kind == testset.Transfer && m.senderBalance(call) == c.Amount
}
