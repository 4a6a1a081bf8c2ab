package operator

import (
	"slices"
	"strings"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/record"
)

// answer collects the output that follows a question, and knows whether it has all balances.
type answer struct {
	options   *Options
	processes *processes
	question  *question

	at      *terminal         // that got the last line of the question
	earlier []transcript.Part // printed before that line

	// At the last call of isComplete:
	size, balances int
	complete       bool
	unnamed        bool      // a balance has no node, so those of other replicas may follow
	grown          time.Time // when it has gained a balance last
}

// goOnAt notes that a line of the question is about to be typed in a terminal.
func (a *answer) goOnAt(t *terminal) { a.at = t }

// keepSoFar puts aside what a line of the question has printed, before the next is typed.
func (a *answer) keepSoFar() { a.earlier = append(a.earlier, a.at.take()) }

// take returns the answer, which then no longer counts as new output.
func (a *answer) take() []transcript.Part { return a.parts((*terminal).take) }

func (a *answer) parts(outputOf func(*terminal) transcript.Part) []transcript.Part {
	parts := append(slices.Clone(a.earlier), outputOf(a.at))
	for _, t := range a.processes.terminals {
		if t == a.at || !a.processes.isReadFrom(t) {
			continue
		}
		if part := outputOf(t); part.Text != "" {
			parts = append(parts, part)
		}
	}

	for i := range parts {
		parts[i].Item, parts[i].Node, parts[i].Asked = a.question.item, a.question.node, true
	}
	return parts
}

// isComplete reports whether the whole lines so far have every balance that is wanted. An unfinished "n1: 1" may still
// become "n1: 13".
func (a *answer) isComplete() bool {
	parts, size := a.parts((*terminal).peek), 0
	for i := range parts {
		parts[i].Text = parts[i].Text[:strings.LastIndexByte(parts[i].Text, '\n')+1]
		size += len(parts[i].Text)
	}
	if size == a.size { // reading takes long
		return a.complete
	}

	q, description := a.question, a.options.Console
	balances := description.ReadSet(parts, &q.wanted, q.bank).Balances
	if len(balances) != a.balances {
		a.grown = time.Now()
	}
	a.size, a.balances = size, len(balances)
	hasReplicas := len(q.bank.Nodes()) > len(q.bank.Clusters)
	a.unnamed = hasReplicas && slices.ContainsFunc(balances, func(b record.Printed) bool { return b.Node == "" })

	// A question for views or speed wants no balance. Anything beyond the echo of its Enter answers it.
	hasBegun := len(balances) > 0 || len(q.wanted.Commands) == 0 && size > len("\r\n")
	a.complete = hasBegun && q.isAnsweredBy(balances, description.OneReplica)
	return a.complete
}

// stalledFor returns for how long no balance has come, counted from a moment at the earliest.
func (a *answer) stalledFor(since time.Time) time.Duration {
	return min(time.Since(since), time.Since(a.grown))
}

// endsWithPrompt reports whether the program has marked the end of the answer. A prompt says nothing about balances
// that other processes print.
func (a *answer) endsWithPrompt() bool {
	text, quiet := a.at.sinceTyped()
	_, endsWithCue := cueIn(a.options.Console, a.at.prompt, text)
	endsWithUnknownPrompt := a.at.prompt == nil && unfinished(text) != "" && quiet >= shortSilence
	return a.options.Console.ReadFrom == "" && (endsWithCue || endsWithUnknownPrompt)
}
