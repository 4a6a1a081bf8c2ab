package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/internal/clock"
)

// waiter has the waits of a session. A wait for a condition ends with an error at its deadline or when a server crashes,
// shows progress if it is long, and lets a person who watches step in.
type waiter struct {
	options   *Options
	processes *processes
	router    *router

	// questions has the last lines at which a program has waited in the middle of a command, such as "Which item:".
	questions map[string]bool
	hung      bool // in the present set; see Session.Hung
	// stall is that of the present set; see Session.Stall.
	stall *record.Stall
}

func newWaiter(o *Options, p *processes, r *router) *waiter {
	return &waiter{options: o, processes: p, router: r, questions: map[string]bool{}}
}

func (w *waiter) beginSet() { w.hung, w.stall = false, nil }

func (w *waiter) forgetStall() { w.stall = nil }

// condition reports whether a wait is over. An error ends the wait too.
type condition func() (bool, error)

// until waits for a condition, up to the deadline. what ends the sentence "waiting for …", and an error quotes the
// last lines of t.
func (w *waiter) until(ctx context.Context, t *terminal, what string, done condition) error {
	return w.untilLimit(ctx, newStandstill(t, what, nil), w.options.Console.Deadline, done)
}

// untilEnded waits for the end of a process.
func (w *waiter) untilEnded(ctx context.Context, t *terminal, what string) error {
	return w.until(ctx, t, "the end of "+what, func() (bool, error) { return t.ended(), nil })
}

// untilLimit counts the limit from the beginning of the wait, so a further call extends it.
func (w *waiter) untilLimit(ctx context.Context, waiting *standstill, limit time.Duration, done condition) error {
	watcher := w.options.watcher
	for began, shown := waiting.began, time.Second; ; {
		checkBegan := time.Now()
		if waited := checkBegan.Sub(began).Truncate(time.Second); waited > shown {
			shown = waited
			w.options.Progress(fmt.Sprintf("waiting for %s, %s of %s", waiting.what, waited, limit))
		}

		if err := cmp.Or(watcher.attend(waiting), w.processes.crashed()); err != nil {
			return err
		}
		if over, err := done(); over || err != nil {
			return cmp.Or(err, watcher.waitEnded(waiting))
		}
		if time.Since(began) > limit && !waiting.handedOver {
			return &TimeoutError{For: waiting.what, After: limit, End: waiting.at.lastLines()}
		}

		if err := clock.Sleep(ctx, w.breakAfter(time.Since(checkBegan))); err != nil {
			return err
		}
		select {
		case <-w.processes.printed:
		case <-time.After(tick):
		}
	}
}

// breakAfter returns how long to rest after a check that took some time. In a flood of output, paxbank thus takes at
// most a fifth of a processor from the bank.
func (w *waiter) breakAfter(check time.Duration) time.Duration {
	if w.options.Timed && w.options.Console.Type != nil {
		return 0 // the program waits for the next command, so the break would count as its time
	}
	return min(4*check, longSilence)
}

// awaitPrompt waits until a process wants its next command, and answers its questions on the way. If somebody wants
// them, it collects the facts of a stall.
func (w *waiter) awaitPrompt(ctx context.Context, t *terminal, goal promptGoal) error {
	prompt := newPromptWait(w.options, w.processes, w.router, t, goal)
	if w.options.Events == nil {
		return w.awaitWithExtension(ctx, prompt, prompt.isOver)
	}

	watch := newStallWatch(w.processes)
	err := w.awaitWithExtension(ctx, prompt, func() (bool, error) {
		over, err := prompt.isOver()
		goesOn := !over && err == nil
		if goesOn && watch.check() && !goal.mayTakeLong {
			w.options.Events.Send(Stalled{watch.facts(t, goal.what), w.limitOf(prompt, time.Since(watch.began))})
		}
		return over, err
	})
	w.options.Events.Send(events.Recovered{})

	_, timedOut := errors.AsType[*TimeoutError](err)
	interrupted := err != nil && ctx.Err() != nil
	endedAsDescribed := goal.mayTakeLong && goal.untilOnTimeout != nil
	if timedOut && !endedAsDescribed || interrupted && watch.isStalled() {
		w.stall = watch.facts(t, goal.what)
		w.stall.Hung = true
	}
	return err
}

// limitOf says how a wait that has lasted for some time will end.
func (w *waiter) limitOf(prompt *promptWait, waited time.Duration) WaitLimit {
	goal := prompt.goal
	limit := WaitLimit{Left: w.options.Console.Deadline - waited, EndsSet: goal.endsSet}
	if goal.untilOnTimeout != nil {
		limit.Left, limit.TypesOnTimeout = min(limit.Left, goal.untilOnTimeout()), true
	}
	limit.IsExtended = w.extends(goal, func() bool { return w.processes.stateOf(prompt.at) == record.Reading })
	return limit
}

// awaitWithExtension waits for the deadline, and then for the extension.
func (w *waiter) awaitWithExtension(ctx context.Context, prompt *promptWait, isOver condition) error {
	t, goal := prompt.at, prompt.goal
	waiting, deadline := newStandstill(t, goal.what, prompt), w.options.Console.Deadline
	var err error
	if goal.isStart && deadline == transcript.DefaultDeadline {
		deadline, err = w.whileStarting(ctx, waiting, isOver)
	} else {
		err = w.untilLimit(ctx, waiting, deadline, isOver)
	}
	readsTerminal := func() bool { return w.processes.input(t) == awaited }
	if _, late := errors.AsType[*TimeoutError](err); !late || !w.extends(goal, readsTerminal) {
		return err
	}

	extra, done := w.options.Extension()
	defer done()
	err = w.untilLimit(ctx, waiting, deadline+extra, isOver)
	if timeout, late := errors.AsType[*TimeoutError](err); late {
		timeout.Extended = true
		w.hung = w.processes.input(t) != awaited
	}
	return err
}

// whileStarting waits beyond the deadline while a program works on its start. It returns the limit that it came to.
func (w *waiter) whileStarting(ctx context.Context, waiting *standstill, isOver condition) (time.Duration, error) {
	var activity Activity
	var looked time.Time
	observing := func() (bool, error) {
		if time.Since(looked) >= longSilence {
			looked = time.Now()
			output, _ := waiting.at.sinceTyped()
			activity.Observe(looked, output, w.processes.host.Busy())
		}
		return isOver()
	}

	for limit := w.options.Console.Deadline; ; limit += activityPeriod {
		err := w.untilLimit(ctx, waiting, limit, observing)
		_, isLate := errors.AsType[*TimeoutError](err)
		asksSomething := isLate && w.processes.input(waiting.at) == awaited
		if !isLate || asksSomething || !activity.GoesOn() || limit >= MaxStart {
			return limit, err
		}
	}
}

// extends reports whether a wait goes on after the deadline. A program that reads its terminal may be asking a question
// that the description lacks, and more time would not help it.
func (w *waiter) extends(goal promptGoal, readsTerminal func() bool) bool {
	if w.options.Extension == nil || goal.noExtension {
		return false
	}
	inAnyCase := goal.endsSet && w.options.AwaitsEverySet
	return inAnyCase || !readsTerminal()
}

// awaitQuestion waits until a program wants the next line of a command, as at "Which item:" after "show". No pattern
// describes such a question. So the wait ends at a text that looks like one, at once if it has come before, and
// otherwise after a silence.
func (w *waiter) awaitQuestion(ctx context.Context, t *terminal, silence time.Duration) error {
	began := time.Now()
	return w.until(ctx, t, "a question", func() (bool, error) {
		text, quiet := t.sinceTyped()
		text = strings.TrimLeft(text, "\r\n")
		line := lastLine(text)
		asks := quiet >= shortSilence && w.looksLikeQuestion(t, text)
		if line != "" && (asks || quiet >= silence) {
			w.questions[line] = true
		}

		neverSilent := time.Since(began) > min(2*silence, w.options.Console.Deadline/2)
		return w.questions[line] || quiet >= silence || t.ended() || neverSilent, nil
	})
}

func (w *waiter) looksLikeQuestion(t *terminal, text string) bool {
	_, endsWithCue := cueIn(w.options.Console, t.prompt, text)
	line := lastLine(text)
	return endsWithCue || unfinished(text) != "" || strings.HasSuffix(line, ":") || strings.HasSuffix(line, "?")
}

// awaitSilence waits until the client has printed nothing new for some time. It gives up at the deadline without an
// error: a client without a majority may report its retries all the time.
func (w *waiter) awaitSilence(ctx context.Context, silence time.Duration) error {
	client := w.processes.client
	began, news := time.Now(), newNews()
	return w.until(ctx, client, "silence", func() (bool, error) {
		text, _ := client.sinceTyped()
		return news.age(text) >= silence || time.Since(began) >= w.options.Console.Deadline, nil
	})
}

// crashCheckInterval is the longest time for which a pause lets a crash go unnoticed.
const crashCheckInterval = 500 * time.Millisecond

// sleepUntilCrash is sleep that ends early, without an error, if a server has crashed.
func (w *waiter) sleepUntilCrash(ctx context.Context, d time.Duration) error {
	end := time.Now().Add(d)
	for time.Until(end) > crashCheckInterval {
		if err := w.sleep(ctx, crashCheckInterval); err != nil {
			return err
		}
		if Exited(w.processes.crashed()) {
			return nil
		}
	}
	return w.sleep(ctx, time.Until(end))
}

// sleep pauses. Meanwhile a person who watches sees the output and is heard.
func (w *waiter) sleep(ctx context.Context, d time.Duration) error {
	watcher, end := w.options.watcher, time.Now().Add(d)
	for watcher != nil && time.Until(end) > tick {
		if err := cmp.Or(watcher.attend(nil), clock.Sleep(ctx, tick)); err != nil {
			return err
		}
	}
	return clock.Sleep(ctx, time.Until(end))
}
