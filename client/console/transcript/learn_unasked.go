package transcript

import "cmp"

// This file has the proposals for a program that prints its balances after each set by itself.

// waysUnasked returns the ways in which a command that shows balances is the one that runs sets. A program that has
// another such command is asked, since only that shows a transfer which commits late.
func (l *learner) waysUnasked(ask *step, asks []*step) []way {
	if len(asks) > 1 || ask.hasArgument() || printWords.MatchString(ask.label()) {
		return nil
	}
	fields, commands := l.dialogue(ask)
	looksLikeNext := ask.typed[0] == "" || nextWords.MatchString(ask.label())

	// With a name such as "next" it is as likely as any other command for sets, and without one less than all.
	typed := way{next: ask, unasked: true, fields: fields, commands: commands, plausible: points(looksLikeNext, 6) - 1}
	return []way{typed, typed.runningFirst()}
}

// partsUnasked is partsBySet for such a way.
func (l *learner) partsUnasked(w way) ([][]Part, *recordingEnd) {
	var printed [][]Part
	if w.runsFirst {
		printed = append(printed, []Part{{Text: w.next.before, Line: 1, Asked: true}})
	}
	for _, s := range l.commands {
		if s.same(w.next) {
			printed = append(printed, s.answer(l.readsServers(w.next)))
		}
	}
	parts := make([][]Part, len(l.run.Sets))
	sets := copy(parts, printed)
	return parts, &recordingEnd{run: l.run, last: l.commands[len(l.commands)-1], set: sets - 1}
}

// withoutCommands adds the fields for a program that was started, and showed balances although nothing was typed.
func (l *learner) withoutCommands(p *Proposal, r *Recording) *Proposal {
	output := []Part{{Text: r.After, Asked: true}}
	if l.base.Start == "" || len(r.Typed) > 0 || !l.showsBalance(output, l.run.wantedAfter(0)) {
		return p
	}
	unasked := script{ask: []entry{{lines: Command{none}, purpose: showsBalances}}}
	return cmp.Or(p.with(guess("next", none, "nothing was typed to run a set")).withScript(unasked), p)
}
