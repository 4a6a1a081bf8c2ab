package runner

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/readiness"
	"paxbank/client/record"
	"paxbank/client/record/events"
)

const (
	// longWait is the time after which a wait tells the user what it is waiting for.
	longWait = 3 * time.Second
	// batchProgressInterval is how often a batch tells the user how far it has come.
	batchProgressInterval = 500 * time.Millisecond
)

// progressDisplay writes the line that tells the user what the runner is doing. Its methods may be called concurrently.
type progressDisplay struct {
	setNumber int
	events    events.Sink

	// step is the line about the present step. showsWait says that wait, the line of a long wait, stands in its place.
	step, wait atomic.Value
	showsWait  atomic.Bool
}

// show names the present step, as in "set 3: waiting for leaders". The line of a long wait says more, so it stays.
func (d *progressDisplay) show(format string, args ...any) {
	text := fmt.Sprintf("set %d: ", d.setNumber) + fmt.Sprintf(format, args...)
	d.step.Store(text)
	if !d.showsWait.Load() {
		d.events.Progress(text)
	}
}

// showWait shows the line of a long wait: what is missing, and what follows.
func (d *progressDisplay) showWait(missing, outlook string) {
	text := progress.LongWait{Missing: fmt.Sprintf("set %d: %s", d.setNumber, missing), Outlook: outlook}.String()
	wasShown := d.showsWait.Swap(true)
	if d.wait.Swap(text) != text || !wasShown {
		d.events.Progress(text)
	}
}

// endWait shows the present step again, if the line of a long wait has stood in its place.
func (d *progressDisplay) endWait() {
	if step, hasStep := d.step.Load().(string); d.showsWait.Swap(false) && hasStep {
		d.events.Progress(step)
	}
}

// forgetWait lets the next step replace the line of a long wait.
func (d *progressDisplay) forgetWait() { d.showsWait.Store(false) }

// showStall shows what the bank owes, and when that fails the set. failsIn is 0 if it does not. isSlow says that the
// nodes answer so slowly that the time does not count.
func (d *progressDisplay) showStall(headline *record.Stall, failsIn time.Duration, isSlow bool) {
	if time.Duration(headline.For) < longWait {
		d.endWait()
		return
	}

	outlook := fmt.Sprintf("the set fails in %.0f s", failsIn.Seconds())
	switch {
	case failsIn == 0:
		outlook = "waiting"
	case isSlow:
		outlook = "slow nodes pause the countdown"
	}
	const withCommandText = false // so that one line is enough
	d.showWait(headline.Missing(withCommandText), outlook)
}

// showExcusedWait shows a wait of some age in which the bank owes nothing.
func (d *progressDisplay) showExcusedWait(wait awaited, age time.Duration) {
	switch {
	case age < longWait:
		d.endWait()
	case wait.command != nil:
		d.showWait("waiting for "+lineAndText(wait.command), "the bank need not execute it now")
	default:
		d.showWait("waiting for "+wait.what, fmt.Sprintf("up to %.0f s more", max(wait.limit-age, time.Second).Seconds()))
	}
}

// showBatchProgress shows twice a second how many commands of a batch have ended, until ctx ends.
func (d *progressDisplay) showBatchProgress(ctx context.Context, total int, unfinished *atomic.Int64) {
	for readiness.Pause(ctx, batchProgressInterval) {
		d.show("%d of %d commands done", total-int(unfinished.Load()), total)
	}
}

// lineAndText names a command with its place, as in "line 3 (1, 2, 5)". A command that the user typed has no line.
func lineAndText(command *testset.Command) string {
	if command.Line == 0 {
		return command.Text
	}
	return fmt.Sprintf("line %d %s", command.Line, command.Text)
}

// linesOf names the place of some commands, as in "lines 4-5", or the first of them if they were typed.
func linesOf(commands []testset.Command) string {
	first, last := commands[0].Line, commands[len(commands)-1].Line
	switch {
	case first == 0:
		return commands[0].Text
	case first == last:
		return fmt.Sprintf("line %d", first)
	}
	return fmt.Sprintf("lines %d-%d", first, last)
}
