package finding

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Phrase is text that does not exist until a report needs it. So nothing can decide by it.
type Phrase func() string

// Say is fmt.Sprintf, put off until the text is needed.
func Say(format string, args ...any) Phrase {
	return func() string { return fmt.Sprintf(format, args...) }
}

func (p Phrase) String() string {
	if p == nil {
		return ""
	}
	return p()
}

// Wording is how a finding is told.
type Wording struct {
	// title replaces the target that follows from the fields of the finding.
	title Phrase
	// Message says what was seen. Place goes before it. Quote continues it, and so does detail with what
	// a short form leaves out.
	Place, Message, Detail Phrase
	Quote                  Quote
	// Difference is "want X, got Y" at the first point of difference.
	Difference Phrase
	Rule       string // of the protocol, which was broken
	// About, Got and WhyWrong are the parts of a sentence.MissedRow.
	About, Got, WhyWrong Phrase
}

// Quote is what a console has printed. It stays a value of its own until a report needs a sentence.
type Quote struct {
	Lead Phrase // says where it is from
	Text string
}

// Quoted quotes what a console has printed.
func Quoted(text string) Quote { return Quote{Say("; the program printed: "), text} }

// QuotedLine returns the line that shows a balance.
func QuotedLine(b *record.Printed) Quote { return Quote{Say("; %s: ", b.Where()), b.Text} }

func (q Quote) String() string { return q.Lead.String() + q.Text }

// Add continues the message.
func (w *Wording) Add(format string, args ...any) {
	w.Message = Say("%s%s", w.Message, Say(format, args...))
}

// EndWithOutput continues the message with the end of what a console printed.
func (w *Wording) EndWithOutput(c *record.Console) {
	if c.End == "" {
		w.Add("; nothing was printed")
		return
	}
	last := c.End[strings.LastIndexByte(c.End, '\n')+1:]
	w.Quote = Quote{Say("; the output ends with "), strconv.Quote(last)}
	w.Detail = Say("\n    %s", strings.ReplaceAll(c.End, "\n", "\n    "))
}

// Titled returns the finding with another target.
func (f Finding) Titled(format string, args ...any) Finding {
	f.title = Say(format, args...)
	return f
}

func (v Value) String() string {
	switch {
	case v.Words != nil:
		return v.Words()
	case v.isNumber:
		return strconv.FormatInt(v.number, 10)
	}
	return string(v.Outcome)
}

// Result returns a finding as reports show it.
func (f *Finding) Result() result.Check {
	k := f.Kind
	c := result.Check{Source: k.Source, Check: k.Name, Target: f.target(), Expected: f.Wanted.String(), Actual: f.Seen.String(), Verdict: f.Verdict,
		Message: f.Place.String() + f.Message.String() + f.Quote.String() + f.Detail.String(), Rule: f.Rule, FirstDifference: f.Difference.String(),
		Lines: f.Lines, Nodes: f.Nodes, Item: f.Item, Items: f.Items, Balances: f.Balances, Remark: f.Remark, Excused: f.Excused && f.Verdict == result.Pass,
		Permanent: f.Permanent, Printed: f.Quote.Text}
	if f.Verdict != result.Pass || f.Remark {
		c.Rule = cmp.Or(f.Rule, k.Rule)
	}
	if f.Row != nil {
		c.Check, c.Expected, c.Points, c.ExpectedLine = f.Row.Check, f.Row.Expected, f.Row.Points, f.Row.Line
		if f.Row.Check == testset.CheckBalance {
			c.Item = f.Row.Item
		}
		c.Missed = f.missedRow()
	}
	return c
}

// missedRow returns the parts of a row that did not pass, or nil.
func (f *Finding) missedRow() *sentence.MissedRow {
	row := &sentence.MissedRow{File: f.Row.File, Subject: f.About.String()}
	switch f.Verdict {
	case result.Pass:
		return nil
	case result.Fail:
		row.Got, row.Wrong = f.Got.String(), f.WhyWrong.String()
	}
	return row
}

// target names what a finding is about.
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
	case f.Item != 0 && f.Node != "":
		return fmt.Sprintf("%d@%s", f.Item, f.Node)
	case f.Item != 0 && len(f.Nodes) > 0 && f.Kind.NamesNodes:
		return fmt.Sprintf("%d@%s", f.Item, strings.Join(f.Nodes, ","))
	case f.Item != 0:
		return strconv.FormatInt(f.Item, 10)
	case f.cluster != "":
		return f.cluster
	case f.Command != nil:
		return fmt.Sprintf("line:%d", f.Command.Line)
	}
	return f.Node
}

// ShortText returns the short form of a finding, for a cause.
func (f *Finding) ShortText() string {
	return sentence.Clip(cmp.Or(f.Difference.String(), f.Message.String()+f.Quote.String()))
}
