package report

import (
	"fmt"
	"io"
	"math"
	"strings"

	"paxbank/client/record"
	"paxbank/client/support/crashlog"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file draws where the program of a bank stood: in a hang, and when it crashed.

const (
	// stackLines is the room for stacks on the screen, and allStacks that in a report.
	stackLines, allStacks = 12, math.MaxInt
	// maxFrames is the number of calls that are shown of one stack.
	maxFrames = 4
)

// stacks prints where the threads of the nodes stood, in some lines. Nodes with equal stacks are shown once.
func (p *printer) stacks(facts *record.Stall, room int) {
	withStacks := lists.Filtered(byInterest(facts), func(n record.StalledNode) bool { return len(n.Stacks) > 0 })
	alike := lists.GroupBy(withStacks, func(n record.StalledNode) string { return fmt.Sprint(n.Stacks) })

	var lines []string
	for i, nodes := range alike {
		// The first nodes most likely have the mistake, but must leave room for the next.
		share := room - len(lines)
		if i < len(alike)-1 {
			share -= share / 3
		}
		lines = append(lines, p.stacksOf(nodes, share)...)
	}

	p.printLines(lines)
	for _, sentence := range lackingStacks(facts, len(lines) > 0) {
		p.printLines(fitFact("  ", sentence, p.stallWidth()))
	}
}

// lacks say what the stacks of some nodes do not show.
var lacks = map[crashlog.Lack]string{
	crashlog.LacksAll:      "%s printed no stack when asked. Its output may be redirected, or it may handle the signal itself.",
	crashlog.LacksPart:     "The stacks of %s are incomplete, since there were too many.",
	crashlog.LacksOldest:   "The stacks of %s lack the oldest threads: Python prints 100, unless faulthandler.register gets max_threads.",
	crashlog.LacksVirtual:  "The stacks of %s lack the virtual threads, for which paxbank needs jcmd and no sandbox.",
	crashlog.LacksTasks:    "The stacks of %s lack the tasks of asyncio. print_tasks in the Python starter prints them.",
	crashlog.LacksPromises: "%s ran no line of your files when asked. Node.js cannot show where a promise is awaited.",
}

// lackingStacks returns the sentences on what the stacks do not show. hasShown says that some stack is on the screen.
func lackingStacks(facts *record.Stall, hasShown bool) (sentences []string) {
	lacking := lists.Filtered(byInterest(facts), func(n record.StalledNode) bool {
		mattersOnlyAlone := n.StacksLack == crashlog.LacksPromises || n.StacksLack == crashlog.LacksTasks && len(n.Stacks) == 0
		return lacks[n.StacksLack] != "" && !(mattersOnlyAlone && hasShown)
	})
	for _, nodes := range lists.GroupBy(lacking, func(n record.StalledNode) crashlog.Lack { return n.StacksLack }) {
		sentences = append(sentences, fmt.Sprintf(lacks[nodes[0].StacksLack], idsOf(nodes)))
	}

	// That is a fact too: the answer may never have been sent.
	idle := lists.Filtered(facts.Nodes, func(n record.StalledNode) bool { return n.HasNoOwnStack })
	if len(idle) > 0 && !hasShown && sentences == nil {
		return []string{"No thread of " + idsOf(idle) + " stood in your files when asked."}
	}
	return sentences
}

// stacksOf returns at most some lines with the stacks of nodes that have the same. It returns none if no stack fits.
func (p *printer) stacksOf(nodes []record.StalledNode, room int) []string {
	logs := "nodes/" + nodes[0].ID + ".log"
	if len(nodes) > 1 {
		logs = "nodes/*.log"
	}
	title := fmt.Sprintf("Stacks of %s, innermost call first (more in %s):", idsOf(nodes), logs)
	lines := fitFact("  ", title, p.stallWidth())
	titleLines := len(lines)

	for i, stack := range nodes[0].Stacks {
		more := p.stackLines(stack, maxFrames)
		// The first stack tells most, so no later one may take its place.
		for frames := maxFrames - 1; i == 0 && frames > 0 && len(lines)+len(more) > room; frames-- {
			more = p.stackLines(stack, frames)
		}
		if len(lines)+len(more) <= room {
			lines = append(lines, more...)
		} else if i == 0 {
			break
		}
	}
	if len(lines) == titleLines {
		return nil
	}
	return lines
}

func (p *printer) stackLines(stack record.Stack, frames int) []string {
	calls := strings.Join(lists.First(stack.Frames, frames), " < ")
	text := fmt.Sprintf("%d× %s%s", stack.Count, textfmt.If(stack.State != "", "%s: ", stack.State), calls)
	return fitFact("    ", text, p.stallWidth())
}

// PrintCrash prints that the process of a node has ended by itself. isRepetition leaves out an exception that the user
// has seen.
func PrintCrash(w io.Writer, crash record.Crash, isRepetition bool) error {
	p := &printer{w: w}
	who := "Node " + crash.Node
	if crash.OfConsole {
		who = "The process " + crash.Node
	}

	switch {
	case isRepetition:
		p.text("", 0, 2, fmt.Sprintf("%s has crashed in the same way.", who))
		return p.err
	case len(crash.Exception) == 0:
		p.text("", 0, 2, fmt.Sprintf("%s has ended by itself: %s", who, crash.Reason))
	default: // the program may have caught that exception, so it is not called the cause
		p.text("", 0, 2, fmt.Sprintf("%s has crashed%s. Its last exception:", who, textfmt.InBrackets(crash.Status)))
		p.text("  ", 2, 4, crash.Exception[0])
		for _, line := range crash.Exception[1:] {
			p.printf("%s\n", safe(Clip(oneLine(line, maxMessage), p.stallWidth())))
		}
		if crash.PrintedLater != "" {
			p.text("  ", 2, 4, "After that it printed: "+crash.PrintedLater)
		}
	}
	p.printf("  Its log: %s\n", crash.Log)
	return p.err
}
