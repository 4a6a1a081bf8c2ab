package finding

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/input/rowkind"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// Phrase is a text that is formatted only when a report needs it. A nil Phrase is the empty text.
type Phrase func() string

// Say returns a phrase that will be formatted like fmt.Sprintf.
func Say(format string, args ...any) Phrase {
	return func() string { return fmt.Sprintf(format, args...) }
}

// String formats the phrase.
func (p Phrase) String() string {
	if p == nil {
		return ""
	}
	return p()
}

// Value is what a check has wanted or seen: either the outcome of a command, or a text.
type Value struct {
	Outcome outcome.Outcome
	Words   Phrase
}

// Words returns a value that is a text, formatted like fmt.Sprintf.
func Words(format string, args ...any) Value { return Value{Words: Say(format, args...)} }

// String returns the text or the outcome.
func (v Value) String() string {
	if v.Words != nil {
		return v.Words()
	}
	return string(v.Outcome)
}

// Wording has the texts of a finding. A report joins Place, Message, Quote and Detail, in this order.
type Wording struct {
	Place   Phrase // such as "line 7 PrintReshard: "
	Message Phrase // what was seen
	Quote   Quote  // what a console has printed about it
	Detail  Phrase // what the short text leaves out

	// Difference is the first point of difference, in the form "want X, got Y".
	Difference Phrase
	// Rule is the rule of the protocol that was broken.
	Rule string

	// These describe a row of the expected file that was not met.
	About    Phrase // "balance of item 3"
	Instead  Phrase // what the bank has instead: "9 on n1 and n2"
	WhyWrong Phrase // why no correct bank meets the row

	title Phrase // replaces the name that reports derive from the item, node or command
}

// Explain sets the message.
func (w *Wording) Explain(format string, args ...any) { w.Message = Say(format, args...) }

// Add appends a text to the message.
func (w *Wording) Add(format string, args ...any) {
	w.Message = Say("%s%s", w.Message, Say(format, args...))
}

// EndWithOutput continues the message with the last lines that a console has printed.
func (w *Wording) EndWithOutput(console *record.Console) {
	if console.End == "" {
		w.Add("; nothing was printed")
		return
	}

	lastLine := console.End[strings.LastIndexByte(console.End, '\n')+1:]
	w.Quote = Quote{Lead: Say("; the output ends with "), Text: strconv.Quote(lastLine)}
	w.Detail = Say("\n    %s", strings.ReplaceAll(console.End, "\n", "\n    "))
}

// Quote is a text that a console has printed.
type Quote struct {
	Lead Phrase // the words that introduce it
	Text string
}

// Quoted returns a quote that is introduced by "the program printed".
func Quoted(text string) Quote { return Quote{Lead: Say("; the program printed: "), Text: text} }

// QuotedLine returns a quote of the line in which a console has printed a balance, with the line's number.
func QuotedLine(balance *record.Printed) Quote {
	return Quote{Lead: Say("; %s: ", balance.Where()), Text: balance.Text}
}

// String returns the quote with the words that introduce it.
func (q Quote) String() string { return q.Lead.String() + q.Text }

// ReportedWithoutMajority is what a finding with the reason WithoutMajority says of its transfer.
const ReportedWithoutMajority = "reported as committed, but had no majority"

// Titled returns the finding with the name under which reports list it, such as "every item".
func (f Finding) Titled(format string, args ...any) Finding {
	f.title = Say(format, args...)
	return f
}

// ShortText returns one short line about the finding: its first difference, or else the beginning of its message.
func (f *Finding) ShortText() string {
	return textfmt.Excerpt(cmp.Or(f.Difference.String(), f.Message.String()+f.Quote.String()))
}

// Result formats all texts of the finding, and returns it in the form that reports show and files store.
func (f *Finding) Result() result.Check {
	check := result.Check{
		Source:          f.Kind.Source,
		Check:           f.Kind.Name,
		Target:          f.target(),
		Expected:        f.Wanted.String(),
		Actual:          f.Seen.String(),
		Verdict:         f.Verdict,
		Message:         f.Place.String() + f.Message.String() + f.Quote.String() + f.Detail.String(),
		Rule:            f.Rule,
		FirstDifference: f.Difference.String(),
		Lines:           f.Lines,
		Nodes:           f.Nodes,
		Item:            f.Item,
		Items:           f.Items,
		Balances:        f.Balances,
		Printed:         f.Quote.Text,
		Remark:          f.Remark,
		Excused:         f.Excused && f.Verdict == result.Pass,
		Permanent:       f.Permanent,
	}
	if f.Verdict != result.Pass || f.Remark {
		check.Rule = cmp.Or(f.Rule, f.Kind.Rule)
	}
	if f.Verdict == result.Unknown {
		check.Reason = cmp.Or(f.WhyUnknown, f.Kind.WhyUnknown)
	}

	if row := f.Row; row != nil {
		check.Check = row.Check
		check.Expected = row.Expected
		check.Points = row.Points
		check.ExpectedLine = row.Line
		check.Missed = f.missedRow()
		if rowkind.Of(row.Check).Target == rowkind.Item {
			check.Item = row.Item
		}
	}
	return check
}

// missedRow describes the row of the expected file for reports. It returns nil if the row has passed.
func (f *Finding) missedRow() *result.MissedRow {
	if f.Verdict == result.Pass {
		return nil
	}

	missed := &result.MissedRow{File: f.Row.File, Subject: f.About.String()}
	if f.Verdict == result.Fail {
		missed.Got = f.Instead.String()
		missed.Wrong = f.WhyWrong.String()
	}
	return missed
}

// target returns the name under which reports list the finding, such as "3@n1" for item 3 on node n1, or "line:7".
func (f *Finding) target() string {
	switch {
	case f.title != nil:
		return f.title()
	case f.Omitted > 0:
		return "more"
	case f.Row != nil:
		return f.Row.Target
	case f.Leftover != "":
		return fmt.Sprintf("%s@%s", f.Leftover, f.Node)
	case f.Item != 0:
		return f.itemTarget()
	case f.cluster != "":
		return f.cluster
	case f.Command != nil:
		return fmt.Sprintf("line:%d", f.Command.Line)
	}
	return f.Node
}

// itemTarget returns the name of a finding about an item: "3", "3@n1" or "3@n1,n2".
func (f *Finding) itemTarget() string {
	switch {
	case f.Node != "":
		return fmt.Sprintf("%d@%s", f.Item, f.Node)
	case f.Kind.NamesNodes && len(f.Nodes) > 0:
		return fmt.Sprintf("%d@%s", f.Item, strings.Join(f.Nodes, ","))
	}
	return strconv.FormatInt(f.Item, 10)
}
