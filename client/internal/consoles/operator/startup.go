package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/internal/consoles/operator/supervisor"
	"paxbank/client/internal/consoles/operator/trust"
	"paxbank/client/internal/support/sleep"
	"paxbank/client/transcript"
)

// portPoll is the time between two looks at the ports, each of which takes the processor from a starting bank.
const portPoll = 150 * time.Millisecond

// before waits for the ports that have listened before a step when the program worked, pauses, and notes which
// listen now. If one stays away until the deadline, the start goes on: it shows by itself whether it needed that.
func (s *Session) before(ctx context.Context, step string, pause time.Duration) error {
	if len(s.terminals) == 0 {
		return sleep.For(ctx, pause)
	}
	listening := s.supervisor.Listening()
	if missing := s.missing(s.Ports, step, listening); len(missing) > 0 {
		err := s.until(ctx, s.terminals[0], fmt.Sprintf("port %d", missing[0]), func() (bool, error) {
			_, err := s.answerQuestions(s.others())
			err = cmp.Or(err, sleep.For(ctx, portPoll))
			listening = s.supervisor.Listening()
			return len(s.missing(s.Ports, step, listening)) == 0 || s.client.ended(), err
		})
		if _, late := errors.AsType[*TimeoutError](err); err != nil && !late {
			return err
		}
		if err := s.awaitIdle(ctx); err != nil { // a server often opens its port before it has filled its database
			return err
		}
	}
	if pause > 0 {
		s.Progress(fmt.Sprintf("pausing for %s", pause))
		if err := s.sleep(ctx, pause); err != nil {
			return err
		}
		listening = s.supervisor.Listening()
	}
	s.listened[step] = listening
	return nil
}

// missing returns the ports that a step lacks, of the description and of earlier starts.
func (s *Session) missing(known trust.Ports, step string, listening []int) []int {
	if !supervisor.KnowsPorts {
		return nil
	}
	named := slices.DeleteFunc(slices.Clone(s.Console.Listening[step]), func(port int) bool { return slices.Contains(listening, port) })
	return append(named, known.Missing(step, listening)...)
}

// Listened returns the ports that listened before the steps of the start.
func (s *Session) Listened() transcript.Listening { return s.listened }

// lacked reports whether a step of the start was taken without a port that it is known to need.
func (s *Session) lacked(known trust.Ports) bool {
	for step, listening := range s.listened {
		if len(s.missing(known, step, listening)) > 0 {
			return true
		}
	}
	return false
}

// others returns the terminals of the processes beside the client.
func (s *Session) others() []*terminal {
	return slices.DeleteFunc(slices.Clone(s.terminals), func(t *terminal) bool { return t == s.client || t.pid == 0 })
}

// pauses returns how long a start waits before the client is started, and at its first prompt.
func (s *Session) pauses() (beforeClient, atPrompt time.Duration) {
	c := s.Console
	ready := min(c.Ready, c.Deadline)
	switch {
	case c.RunsFirst && c.HasProcesses():
		return s.WarmUp + ready, 0
	case s.BeforeClient:
		return s.WarmUp, ready
	}
	return 0, s.WarmUp + ready
}

// answerQuestions types what `answers` says where starting processes wait at a question.
func (s *Session) answerQuestions(all []*terminal) (waiting bool, err error) {
	if s.Console.Answers == nil {
		return false, nil
	}
	for _, t := range all {
		text, quiet := t.since()
		shown, last := cueIn(s.Console, t.prompt, text)
		if shown.answer == nil || !last || t.ended() {
			continue
		}
		if waiting = true; quiet >= settled {
			if err := t.enter(s.fill(shown.answer.Type, s.placeholders(t.node))); err != nil {
				return true, err
			}
		}
	}
	return waiting, nil
}

// awaitAnswered answers starting processes until they are idle without a question.
func (s *Session) awaitAnswered(ctx context.Context, all []*terminal) error {
	return s.until(ctx, all[0], "the end of the questions of "+all[0].name, func() (bool, error) {
		waiting, err := s.answerQuestions(all)
		if waiting && err == nil {
			err = s.awaitIdle(ctx)
		}
		return !waiting, err
	})
}

// waiting returns the processes beside the client that stand at a question which is not their prompt, and were
// never typed to. A question is an unfinished line, or any line after which the process reads and does not listen yet.
func (s *Session) waiting() (all []*terminal) {
	silent := len(s.supervisor.Listening()) == 0
	for _, t := range s.others() {
		text, _ := t.since()
		prompted := t.prompt != nil && t.prompt.MatchString(text)
		if t.ended() || t.lines > 0 || prompted || text == "" {
			continue
		}
		if unfinished(text) != "" || silent && s.input(t) == awaited {
			all = append(all, t)
		}
	}
	return all
}
