package console

import (
	"context"
	"time"
)

// pauses returns how long a start waits before the client is started, and at its first prompt.
func (s *Session) pauses() (beforeClient, atPrompt time.Duration) {
	c := s.Console
	ready := min(c.Ready, c.Deadline)
	switch {
	case c.RunsFirst && c.HasProcesses():
		return max(s.WarmUp, ready), 0
	case s.BeforeClient:
		return s.WarmUp, ready
	}
	return 0, max(s.WarmUp, ready)
}

// answerQuestions types what `answers` says where starting processes wait at a question.
func (s *Session) answerQuestions(all []*terminal) (waiting bool, err error) {
	if s.Console.Answers == nil {
		return false, nil
	}
	for _, t := range all {
		text, quiet := t.since()
		which, last := s.prompted(t, text)
		if which < 1 || !last || t.ended() {
			continue
		}
		if waiting = true; quiet >= settled {
			if err := t.enter(s.fill(s.Console.Answers[which-1].Type, s.placeholders(t.node))); err != nil {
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

// waiting returns the processes beside the client that stand at an unfinished line which is not their prompt, and
// were never typed to.
func (s *Session) waiting() (all []*terminal) {
	for _, t := range s.terminals {
		text, _ := t.since()
		t.mu.Lock()
		untyped := t.typed == 0
		t.mu.Unlock()
		prompted := t.prompt != nil && t.prompt.MatchString(text)
		if t != s.client && t.pid != 0 && !t.ended() && untyped && !prompted && unfinished(text) != "" {
			all = append(all, t)
		}
	}
	return all
}
