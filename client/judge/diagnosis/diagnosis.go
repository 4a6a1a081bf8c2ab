package diagnosis

import (
	"slices"

	"paxbank/client/judge/examine"
	"paxbank/client/judge/result"
	"paxbank/client/judge/statement"
	"paxbank/client/record"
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

// diagnose is like Of, but no cause names a mistake that other sets of the run have refuted.
func diagnose(j *examine.Judgement, earlier []record.Set, refuted Refuted) Diagnosis {
	search := NewSearch(j, refuted)
	statements := statement.NewLedger(j, earlier, search.Blame()).Statements()
	d := Diagnosis{Causes: search.Causes(statements), Statements: statements}

	// Moving each to the front, the last first, puts the statements into the order of their causes. A cause need not
	// have one, for example a node that has exited.
	for i := range slices.Backward(d.Causes) {
		d.showFirst(d.statementOf(&d.Causes[i]))
	}
	d.nameBrokenQuiet(j)
	return d
}

// statementOf returns the position in d.Statements of the statement of a cause's first item, or -1 if there is none.
func (d *Diagnosis) statementOf(cause *result.Cause) int {
	if len(cause.Items) == 0 {
		return -1
	}
	return slices.IndexFunc(d.Statements, func(s result.Statement) bool { return s.Item == cause.Items[0] })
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
