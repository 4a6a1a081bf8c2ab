package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// This file has what run --step shows of a set, before and after it runs.

const (
	// maxStepCommands is the number of commands that are shown of a long set.
	maxStepCommands = 20
	// maxLaterRefusals is the number of further commands that are shown because they did not succeed.
	maxLaterRefusals = 5
)

// PrintNextSet prints the live nodes and the commands of a set that is about to run.
func PrintNextSet(w io.Writer, set *plan.Set) error {
	p := &printer{w: w}
	p.text("", 0, 2, strings.Join(textfmt.NonEmpty(fmt.Sprintf("Next is set %d", set.Number), oneLine(set.Title, maxMessage)), ": "))

	var live, down []string
	for _, n := range set.Topology.Nodes() {
		if set.StartsLive(n.ID) {
			live = append(live, n.ID)
		} else {
			down = append(down, n.ID)
		}
	}
	nodes := strings.Join(live, " ")
	if down != nil {
		nodes += " (down: " + strings.Join(down, " ") + ")"
	}
	const liveHead, commandsHead = "  Live nodes: ", "  Commands:   "
	p.text(liveHead, len(liveHead), len(liveHead), nodes)

	own := slices.DeleteFunc(slices.Clone(set.Commands), func(c testset.Command) bool { return c.WarmUp })
	var words []string
	for _, c := range own[:min(len(own), maxStepCommands)] {
		words = append(words, oneLine(c.Text, maxCell))
	}
	if more := len(own) - len(words); more > 0 {
		words = append(words, fmt.Sprintf("and %d more", more))
	}

	// A line ends only between two commands.
	head, line := commandsHead, ""
	for _, word := range words {
		isFull := columnsOf(w) > 0 && widthOf(head+line+word) > columnsOf(w)
		if isFull && line != "" {
			p.printf("%s%s\n", head, strings.TrimSpace(line))
			head, line = strings.Repeat(" ", len(head)), ""
		}
		line += word + "  "
	}
	p.printf("%s%s\n", head, cmp.Or(strings.TrimSpace(line), "none"))
	return p.err
}

// linesAroundOutcomes is the room for what stands with the outcomes of a set: its verdict, a mistake, and the prompt.
const linesAroundOutcomes = 7

// NextSetFits reports whether a terminal has room for PrintNextSet below the outcomes of the set that has run.
func NextSetFits(ran *record.Set, next *plan.Set, columns, lines int) bool {
	var text strings.Builder // which cannot fail
	w := Fit(&text, columns)
	(&printer{w: w}).outcomes(ran)
	_ = PrintNextSet(w, next)
	return linesOnScreen(text.String(), columns)+linesAroundOutcomes <= lines
}

// stepRow is a command with what came of it.
type stepRow struct {
	command testset.Command
	outcome string
	refused bool // or not answered
}

// stepRows returns the commands of a set in the order of its file.
func stepRows(set *record.Set) (rows []stepRow) {
	for _, c := range set.OwnCalls() {
		rows = append(rows, stepRow{c.Command, answerOf(&c), !c.Outcome.Succeeded()})
	}
	events := slices.Clone(set.Events)
	for _, c := range faultCommands(set) {
		row := stepRow{command: c}
		isOwn := func(e record.Event) bool { return e.Line == c.Line && e.CommandKind() == c.Kind }
		if at := slices.IndexFunc(events, isOwn); at >= 0 {
			row.outcome = events[at].Effect(&c)
			events = slices.Delete(events, at, at+1) // a line may have the same command twice
		}
		isSame := func(r stepRow) bool { return r.command.Line == c.Line && r.command.Column == c.Column }
		if hasCall := slices.ContainsFunc(rows, isSame); !hasCall {
			rows = append(rows, row)
		}
	}
	slices.SortStableFunc(rows, func(a, b stepRow) int {
		return cmp.Or(cmp.Compare(a.command.Line, b.command.Line), cmp.Compare(a.command.Column, b.command.Column))
	})
	return rows
}

// outcomes prints each command of a set with its outcome. Of a long set it prints the first commands, and the first
// later ones that did not succeed.
func (p *printer) outcomes(set *record.Set) {
	rows := stepRows(set)
	t := newTable(">Line", "Command", "Outcome")
	for i, r := range rows {
		isLaterRefusal := r.refused && len(t.rows) < maxStepCommands+maxLaterRefusals
		if i < maxStepCommands || isLaterRefusal {
			t.add(strconv.Itoa(r.command.Line), r.command.Text, r.outcome)
		}
	}
	p.titled(fmt.Sprintf("Outcomes of set %d", set.Set.Number), t)
	leftOut := len(rows) - len(t.rows)
	p.footnote(leftOut > 0, textfmt.Count(leftOut, "more command is", "more commands are")+" in the results")
	p.printf("\n")
}

// reasons explain an outcome if the bank has given no reason.
var reasons = map[outcome.Outcome]string{
	outcome.InsufficientFunds: "the sender lacks the money",
	outcome.Aborted:           "the bank gave no reason",
	outcome.Unavailable:       "the cluster could not serve it",
	outcome.Unknown:           "no answer came",
}

// answerOf returns the outcome of a call, with the reason for a refusal. That of a read is the balance.
func answerOf(c *record.Call) string {
	answer := string(c.Outcome)
	if c.Outcome == outcome.Value {
		answer = strconv.FormatInt(c.Value, 10)
	}
	return strings.Join(textfmt.NonEmpty(answer, cmp.Or(noteOf(c), reasons[c.Outcome])), ", ")
}
