// Package diagnosis gives a set that has not passed its one explanation. No verdict depends on it.
//
// Two packages each supply a part:
//   - statement lists what happened to each wrong item, and blames commands: "item 1 is 4, and line 3 is doubled".
//   - causes names the mistake in the bank, such as a transfer that is executed again when it is resent.
//
// This package joins the two, so that the first cause and the first statement are about the same item and the same
// command.
package diagnosis

import (
	"slices"

	"paxbank/client/internal/judge/causes"
	"paxbank/client/internal/judge/examine"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/statement"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Diagnosis is the explanation of a set. It is empty if the set has passed.
type Diagnosis struct {
	// Causes name the mistakes, the most important first. The first is the headline of the set.
	Causes []result.Cause
	// Statements show the items that went wrong. The first is the one that the headline is about, if there is such a
	// statement. They also have the balances that tables show as expected.
	Statements []result.Statement
}

// Of returns the diagnosis of a judged set. earlier are the sets of the run before it, or nil if they are not known.
func Of(j *examine.Judgement, earlier []record.Set) Diagnosis { return diagnose(j, earlier, nil) }

// diagnose returns the causes of a judged set's failure, and the statements of its wrong items. It makes both blame the
// same nodes and transfers, and puts the statement that the first cause is about first. earlier are the sets of the run
// before this one. refuted has the mistakes that other sets of the run have ruled out, and no cause names these.
func diagnose(j *examine.Judgement, earlier []record.Set, refuted causes.Refuted) Diagnosis {
	ledger := statement.NewLedger(j, earlier, nil)
	d := fromLedger(j, ledger, refuted)

	// A statement looks at one item, and a cause at all of them, so a cause may know better which replica is wrong,
	// and which transfer. The statements are then written again with that knowledge.
	if len(d.Causes) > 0 && d.blamesOtherNodes(&d.Causes[0]) {
		ledger = statement.NewLedger(j, earlier, d.Causes[0].Nodes)
		d = fromLedger(j, ledger, refuted)
	}
	for i := range d.Causes {
		d.reconcile(&d.Causes[i], ledger, &j.Set.Set)
	}

	// Moving each to the front, the last first, puts the statements into the order of their causes. A cause need not
	// have one, for example a node that has exited.
	for i := range slices.Backward(d.Causes) {
		d.showFirst(d.statementOf(&d.Causes[i]))
	}
	return d
}

// fromLedger returns a diagnosis with the statements of a ledger's wrong items, and the causes that are found with
// their help. No cause names a mistake that other sets of the run have ruled out (refuted).
func fromLedger(j *examine.Judgement, ledger *statement.Ledger, refuted causes.Refuted) Diagnosis {
	statements := ledger.Statements()
	return Diagnosis{Causes: causes.Of(j, statements, refuted), Statements: statements}
}

// statementOf returns the position in d.Statements of the statement of a cause's first item, or -1 if there is none.
func (d *Diagnosis) statementOf(cause *result.Cause) int {
	if len(cause.Items) == 0 {
		return -1
	}
	return slices.IndexFunc(d.Statements, func(s result.Statement) bool { return s.Item == cause.Items[0] })
}

// blamesOtherNodes reports whether a cause is about a wrong final balance and names nodes, but none of the nodes that
// have this balance according to the statement of its item.
func (d *Diagnosis) blamesOtherNodes(cause *result.Cause) bool {
	if !cause.OfBalance || len(cause.Nodes) == 0 {
		return false
	}
	shown := &d.Statements[d.statementOf(cause)] // a cause that is OfBalance quotes a statement, so there is one
	return len(lists.Intersection(cause.Nodes, shown.Nodes)) == 0
}

// reconcile makes a cause about a wrong final balance agree with the statement of its item:
//   - If none of the cause's nodes has the wrong balance, the cause loses its nodes.
//   - If the cause's command names the item, the statement is written again so that it blames that command.
//   - If that command does not name the item, the cause loses its line and command.
func (d *Diagnosis) reconcile(cause *result.Cause, ledger *statement.Ledger, set *testset.Set) {
	if !cause.OfBalance {
		return
	}
	if d.blamesOtherNodes(cause) {
		cause.Nodes = nil
	}

	shown := &d.Statements[d.statementOf(cause)]
	marksOnlyThatLine := len(shown.Marks) == 1 && shown.Marks[0].Line == cause.Line
	if cause.Line == 0 || marksOnlyThatLine {
		return
	}

	position := slices.IndexFunc(set.Commands, func(c testset.Command) bool {
		return c.Line == cause.Line && c.Text == cause.Command && slices.Contains(c.Items(), shown.Item)
	})
	if position >= 0 {
		*shown = ledger.StatementBlaming(shown.Item, position)
	} else {
		cause.Line = 0
		cause.Command = ""
	}
}

// showFirst moves the statement at a position to the front. With -1 it does nothing.
func (d *Diagnosis) showFirst(position int) {
	if position > 0 {
		first := d.Statements[position]
		copy(d.Statements[1:], d.Statements[:position])
		d.Statements[0] = first
	}
}

// Store puts the diagnosis into the verdict of its set.
func (d Diagnosis) Store(v *result.SetVerdict) {
	v.Causes = d.Causes
	v.Statements = d.Statements
}
