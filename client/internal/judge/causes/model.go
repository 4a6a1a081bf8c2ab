package causes

import (
	"slices"
	"sort"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/outcome"
	"paxbank/client/testset"
)

// This file has the model, which tells what the balances would be if the bank had made certain mistakes and no others.
// The mistakes come from a theory, which is all that was found so far.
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

// replayAsRecorded replays the calls of a set with their recorded answers and with the balance errors of a theory's
// mistakes. It returns the resulting model of the bank, which has each item's balances over time, and lists the calls
// whose answers a right bank could not give with these balances.
func replayAsRecorded(e *evidence, t *theory) *model {
	m := newModel(e, t, nil)
	for i := range e.set.Calls {
		recorded := answer{e.call(i).Outcome, e.call(i).Value}
		if !m.allows(i, recorded) {
			m.wrongAnswers = append(m.wrongAnswers, i)
		}
		m.execute(i, recorded, t, nil)
	}
	return m
}

// replayWithout returns the model that makes the mistakes of a theory except the removed ones, and the answers that it
// gives. A recorded answer stays as long as the model allows it, or a remaining mistake is blamed for it.
func replayWithout(e *evidence, t *theory, removed []*mistake) (*model, []answer) {
	m := newModel(e, t, removed)
	answers := make([]answer, len(e.set.Calls))
	for i := range e.set.Calls {
		answers[i] = answer{e.call(i).Outcome, e.call(i).Value}
		// An answer is put right if its mistake is removed, or if it was right only with the balances that a removed
		// mistake had led to.
		blamed := t.mistakeOfAnswer[i]
		followsFromOthers := blamed == nil && !m.allows(i, answers[i])
		if followsFromOthers || slices.Contains(removed, blamed) {
			answers[i] = m.rightAnswer(i)
		}
		m.execute(i, answers[i], t, removed)
	}
	return m, answers
}

// newModel returns a model before its first call. It has the wrong start balances of a theory's mistakes, except the
// removed ones.
func newModel(e *evidence, t *theory, removed []*mistake) *model {
	m := &model{evidence: e, history: map[int64][]point{}}
	for _, x := range t.explanations {
		if slices.Contains(removed, x.mistake) {
			continue
		}
		for item, amount := range x.startErrors {
			m.add(0, item, amount)
		}
	}
	return m
}

// execute changes the balances for a call that has got some answer. It adds the errors that the mistakes of a theory
// make in the call, except the removed mistakes.
func (m *model) execute(call int, given answer, t *theory, removed []*mistake) {
	c := &m.evidence.call(call).Command
	if c.Kind != testset.Transfer {
		return
	}

	assumedCommitted := !given.outcome.Definite() && t.tookEffect[call]
	if given.outcome == outcome.Committed || assumedCommitted {
		m.add(call+1, c.From, -c.Amount)
		m.add(call+1, c.To, c.Amount)
	}
	for _, wrong := range t.errorsOfCall[call] {
		if !slices.Contains(removed, wrong.mistake) {
			m.add(call+1, c.From, wrong.pattern.senderError*c.Amount)
			m.add(call+1, c.To, wrong.pattern.receiverError*c.Amount)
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

// hadDuring reports whether an item had a balance after span.From calls, after span.To calls, or at any time between.
func (m *model) hadDuring(item, balance int64, span indexed.AppliedRange) bool {
	return m.balanceAfter(item, span.AtLeast) == balance || slices.ContainsFunc(m.history[item], func(p point) bool {
		return span.AtLeast < p.after && p.after <= span.AtMost && m.balanceAfter(item, p.after) == balance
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
