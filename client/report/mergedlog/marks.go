package mergedlog

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// maxMarked is the number of requests up to which all of a set have marks.
const maxMarked = 2000

// Marks returns what paxbank did in a set: its faults, requests and answers. Of a long set's requests, it has only
// those on the blamed lines of the test set.
func Marks(set *record.Set, blamed []int) (marks []Line) {
	if set.Console != nil { // it executes the commands itself, at times that nobody sees
		return ending(set)
	}
	mark := func(at time.Duration, line int, text string) {
		marks = append(marks, Line{At: at - set.Started, Text: withLine(line, text)})
	}
	var previous time.Duration // when the last command has ended
	for _, e := range set.Events {
		if at, found := set.EndOfHold(previous, e.At); found && waitsUntilIdle(set, e) {
			mark(at, e.Line, record.HoldEnds)
		}
		if e.CommandKind() != 0 {
			previous = e.At
		}

		switch {
		case e.Kind == record.Noted:
			mark(e.At, 0, e.Text)
		case e.Kind != record.EventOf(testset.Wait) || !isPause(set, e.Line):
			mark(e.At, e.Line, e.Text)
		}
	}
	for i := range set.Calls {
		c := &set.Calls[i]
		if len(set.Calls) > maxMarked && !isBlamed(c, blamed) {
			continue
		}
		if c.WhyNotSent() == "" {
			mark(c.Start, c.Command.Line, c.Command.Text+isSent+requestID(c))
		}
		mark(answered(c), c.Command.Line, endOf(c))
	}
	return append(marks, ending(set)...)
}

// ending returns the marks of what has ended a set early: a crash, a hang, or paxbank itself.
func ending(set *record.Set) (marks []Line) {
	mark := func(at time.Duration, text string) { marks = append(marks, Line{At: at - set.Started, Text: text}) }
	for _, crash := range set.Crashes {
		exception := strings.Join(strings.Fields(strings.Join(crash.Exception, " ")), " ")
		mark(cmp.Or(time.Duration(crash.At), set.Ended), crash.Node+" has crashed: "+cmp.Or(exception, crash.Reason))
	}

	if stall := set.Stall; stall != nil && stall.Hung {
		mark(set.Ended, "the bank hangs: "+stall.Missing(true))
		for _, node := range stall.Nodes {
			if len(node.Stacks) > 0 {
				mark(set.Ended, node.ID+" stands at "+strings.Join(node.Stacks[0].Frames, " < "))
			}
		}
	}
	if set.CutShort() {
		mark(set.Ended, "the set ends here, since "+set.Unfinished)
	}
	return marks
}

// withLine puts the line of the test set before a text, unless it is 0.
func withLine(line int, text string) string {
	if line == 0 {
		return text
	}
	return fmt.Sprintf("%s%d: %s", linePlace, line, text)
}

// waitsUntilIdle reports whether an event is the end of a Wait(idle), which begins by releasing all holds.
func waitsUntilIdle(set *record.Set, e record.Event) bool {
	return e.CommandKind() == testset.Wait && slices.ContainsFunc(set.Set.Commands, func(c testset.Command) bool {
		return c.Line == e.Line && c.Kind == testset.Wait && c.Step.Until == testset.UntilIdle
	})
}

// isPause reports whether a line only lets time pass, which the times of the log show anyway.
func isPause(set *record.Set, line int) bool {
	return !slices.ContainsFunc(set.Set.Commands, func(c testset.Command) bool {
		return c.Line == line && c.Kind == testset.Wait && c.Step.Until != testset.UntilElapsed
	})
}

// requestID names a transfer as a node's log may: by the field timestamp of its request, which is a serial number.
func requestID(c *record.Call) string {
	if c.ClientID == 0 {
		return ""
	}
	return fmt.Sprintf("%s%d", asRequest, c.Timestamp)
}

// endOf says how a request has ended, or why it was not sent.
func endOf(c *record.Call) string {
	return c.Command.Text + endsWith + cmp.Or(c.WhyNotSent(), answer(c))
}

func answer(c *record.Call) string {
	text := outcomeOf(c)
	if c.Attempts > 1 {
		text += fmt.Sprintf(", sent %d times", c.Attempts)
	}
	return text
}

// outcomeOf says how a call has ended, and at which node. Without an outcome, that is the node that owes it: the last
// one to answer has often only named the leader.
func outcomeOf(c *record.Call) string {
	from := func(node string) string { return textfmt.If(node != "", " from %s", node) }
	switch {
	case c.Outcome == outcome.Value:
		return fmt.Sprintf("balance %d%s", c.Value, from(c.Node))
	case c.Outcome != outcome.Unknown:
		return string(c.Outcome) + from(c.Node)
	case c.Unanswered != "":
		return "no answer" + from(c.Unanswered)
	}
	return "no clear answer" + from(c.Asked)
}

func answered(c *record.Call) time.Duration { return max(c.End, c.ResolvedAt) }

func isBlamed(c *record.Call, blamed []int) bool {
	return slices.Contains(blamed, c.Command.Line) && !c.Command.WarmUp
}

// maxMoments bounds the work of choosing what is near to them.
const maxMoments = 16

// Moments returns the times of a set whose output matters most: its beginning and its end, and those of the blamed requests.
func Moments(set *record.Set, blamed []int) []time.Duration {
	moments := []time.Duration{0, set.Ended - set.Started}
	for i := range set.Calls {
		if c := &set.Calls[i]; isBlamed(c, blamed) && len(moments) < maxMoments {
			moments = append(moments, c.Start-set.Started, answered(c)-set.Started)
		}
	}
	return moments
}
