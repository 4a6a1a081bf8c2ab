package operator

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/internal/clock"
)

// readiness waits until the processes beside the client have started, and answers what they ask meanwhile.
type readiness struct {
	options   *Options
	processes *processes
	router    *router
	waiter    *waiter
}

// await waits for the signs that the description gives for a process, in each of its terminals. It then waits until all
// are idle: a server often opens its port before it has filled its database.
func (r *readiness) await(ctx context.Context, described *transcript.Process, all ...*terminal) error {
	for _, t := range all {
		if err := r.awaitSigns(ctx, described, t, all); err != nil {
			return err
		}
	}
	return cmp.Or(
		r.awaitIdle(ctx),
		r.awaitAnswered(ctx, all),
		clock.Sleep(ctx, min(described.Delay, r.options.Console.Deadline)),
		r.processes.crashed(),
	)
}

// awaitSigns waits until one process has printed its pattern and opened its port. It may need the others for that, so
// the questions of all are answered.
func (r *readiness) awaitSigns(ctx context.Context, described *transcript.Process, t *terminal, all []*terminal) error {
	port, pattern := described.Port, cmp.Or(described.Ready, described.Prompt)
	if t.node != "" && (described.Port != 0 || described.Ready == nil) {
		port = r.options.portOf(t.node)
	}

	what := t.name + " to start"
	if port != 0 {
		what += fmt.Sprintf(" and open port %d", port)
	}
	if pattern != nil {
		what += " and print " + sourceOf(pattern)
	}
	r.options.Progress("waiting for " + what)

	printed := pattern == nil
	return r.waiter.until(ctx, t, what, func() (bool, error) {
		if _, err := r.answerQuestions(all); err != nil {
			return false, err
		}
		printed = printed || pattern.MatchString(t.peek().Text)
		if !printed || port == 0 {
			return printed, nil
		}
		return r.processes.host.Bound(port)
	})
}

const (
	// idleScore is the number of ticks without a busy process that show the program to be idle. A process that starts
	// does not rest for so long.
	idleScore = 8
	// busyPenalty is what a busy tick costs. It does not begin the count anew, or heartbeats would keep it from ending.
	busyPenalty = 2
)

// awaitIdle waits until the processes have been idle for a moment, or seem never to be.
func (r *readiness) awaitIdle(ctx context.Context) error {
	return r.awaitIdleOr(ctx, maxNoise, func() bool { return false })
}

func (r *readiness) awaitIdleOr(ctx context.Context, limit time.Duration, done func() bool) error {
	for score, began := 0, time.Now(); score < idleScore && time.Since(began) < limit && !done(); {
		if r.processes.host.Busy() {
			score = max(0, score-busyPenalty)
		} else {
			score++
		}
		if err := clock.Sleep(ctx, tick); err != nil {
			return err
		}
	}
	return nil
}

// awaitAnswered answers starting processes until they are idle without a question.
func (r *readiness) awaitAnswered(ctx context.Context, all []*terminal) error {
	return r.waiter.until(ctx, all[0], "the end of the questions of "+all[0].name, func() (bool, error) {
		asked, err := r.answerQuestions(all)
		if asked && err == nil {
			err = r.awaitIdle(ctx)
		}
		return !asked, err
	})
}

// answerQuestions types what `answers` says where a process stands at a question, such as "Server id:". It reports
// whether any did.
func (r *readiness) answerQuestions(all []*terminal) (asked bool, err error) {
	if r.options.Console.Answers == nil {
		return false, nil
	}
	for _, t := range all {
		text, quiet := t.sinceTyped()
		shown, atEnd := cueIn(r.options.Console, t.prompt, text)
		if shown.answer == nil || !atEnd || t.ended() {
			continue
		}

		asked = true
		if quiet < shortSilence {
			continue
		}
		if err := r.router.reply(t, shown.answer, r.processes.placeholders(t.node)); err != nil {
			return true, err
		}
	}
	return asked, nil
}
