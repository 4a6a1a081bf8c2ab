package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/console/settle"
	"paxbank/client/console/transcript"
	"paxbank/client/support/exit"
)

// Replay runs some sets of a calibration once.
func Replay(ctx context.Context, o Options, c *transcript.Calibration, sets int) (*Trial, error) {
	return replay(ctx, o, c, sets, false)
}

// replay with examine also gathers evidence on a defect, while the program still runs.
func replay(ctx context.Context, o Options, c *transcript.Calibration, sets int, examine bool) (*Trial, error) {
	if o.Console.RunsWholeFile() {
		sets = c.Needed(o.Console)
	}
	trial := &Trial{WarmUp: o.WarmUp, BeforeClient: o.BeforeClient}
	s, err := Start(ctx, Calibrating(o, c))
	if s == nil {
		return nil, err
	}
	greeting := s.processes.client.tail(recentText)

	var misread *transcript.Defect
	for i := 0; i < sets && err == nil; i++ {
		var parts []transcript.Part
		if parts, err = calibrateSet(ctx, s, c, i); err != nil {
			break
		}
		trial.Seen.Parts = append(trial.Seen.Parts, parts)
		result := trial.add(o.Console, c, i, parts)
		misread = cmp.Or(misread, result.Defect)
		if result.Defect != nil && !c.Shows(o.Console, i, parts) { // no other reading can repair it
			break
		}
	}

	trial.Listened = s.Listened()
	if misread != nil || err != nil {
		trial.noteDefect(s, misread, err)
	}
	if examine && (trial.Right < trial.Read || misread != nil) {
		trial.opened = slices.Concat(s.workspace.openedFiles(s.processes.host))
	}
	if examine && misread != nil && err == nil && c.Derived(o.Console, trial.Seen.Parts) == nil {
		trial.blameUnknownCommand(ctx, s, c, greeting)
	}
	return trial, errors.Join(s.Close(), ctx.Err())
}

// noteDefect records what went wrong, and what the processes showed then. That is misread, a defect of the balances, or
// else err. The field of the step that failed is only a suspect, unless its own command has failed.
func (t *Trial) noteDefect(s *Session, misread *transcript.Defect, err error) {
	client := s.processes.client
	t.Seen.Screen = client.tail(recentText)
	if misread != nil {
		t.Defect, t.Seen.Suspect = &transcript.Defect{Reason: misread.Reason}, misread.Field
		t.misread = true
	} else {
		t.noteError(err, client.pid != 0)
	}

	if difference := OtherForm(s.Options); difference != "" {
		t.Defect.Reason = difference + "; " + t.Defect.Reason
	}
	if exception := s.Exception(); exception != "" {
		t.Defect.Reason += "\nBefore that, " + exception + "."
	}
	for i, other := range unansweredProcesses(s.processes) {
		t.Seen.Waiting = append(t.Seen.Waiting, other.tail(recentText))
		if i == 0 {
			t.Defect.Reason += fmt.Sprintf("\n%s has stood at %q since its start, and nothing was typed there.", other.name, unfinished(other.lastLines()))
		}
	}
	if s.workspace.policy.Alone() && s.Console.HasProcesses() {
		t.Defect.Reason += "\nThis sandbox has no network of its own: `open_ports` must list every port that the processes connect to."
	}
}

func (t *Trial) noteError(err error, clientStarted bool) {
	t.Defect, t.Seen.Suspect = &transcript.Defect{Reason: err.Error(), Exit: exit.Of(err)}, "start"
	if blamed, has := errors.AsType[*fieldError](err); has {
		t.Seen.Suspect = blamed.field
	}

	t.crashed = clientStarted && Exited(err)
	if _, late := errors.AsType[*TimeoutError](err); !clientStarted && !late {
		t.Defect.Field = t.Seen.Suspect
	}
}

// unansweredProcesses returns the processes beside the client that stand at a question which is not their prompt, and
// were never typed to. A question is an unfinished line such as "Server id: ", or any line after which the process
// reads its terminal while no port listens.
func unansweredProcesses(p *processes) (all []*terminal) {
	nothingListens := len(p.host.Listening()) == 0
	for _, t := range p.others() {
		text, _ := t.sinceTyped()
		prompted := t.prompt != nil && t.prompt.MatchString(text)
		if t.ended() || t.typedLines > 0 || prompted || text == "" {
			continue
		}
		if unfinished(text) != "" || nothingListens && p.input(t) == awaited {
			all = append(all, t)
		}
	}
	return all
}

// calibrateSet runs set i, and returns its output with the last answers. A person who watches may type more until its
// balances move.
func calibrateSet(ctx context.Context, s *Session, c *transcript.Calibration, i int) ([]transcript.Part, error) {
	d := s.Console
	at := Position{First: i == 0, Last: i == len(c.Sets)-1 || d.RunsWholeFile()}
	for _, given := range c.Sets[:c.Needed(d)] {
		at.Among = append(at.Among, given.Number)
	}
	run, err := s.Give(ctx, &c.Sets[i], c.Topology, at)
	if err != nil {
		return nil, err
	}

	var typed []string // by the person
	for began, helped := time.Now(), false; ; helped = true {
		if err := askUntilRight(ctx, run, c, i); err != nil || s.watcher == nil {
			return run.AskedOnce(), err
		}

		parts := run.AskedOnce()
		defect := c.Compare(d, i, parts).Defect
		moved := defect == nil || c.Shows(d, i, parts)
		switch {
		case moved && helped:
			return parts, s.watcher.mended(typed, time.Since(began))
		case moved:
			return parts, nil
		}

		more, again := s.watcher.mend(ctx, defect)
		if !again {
			return parts, nil
		}
		typed = append(typed, more...)
	}
}

// askUntilRight asks for the balances of set i until they are right, or more time cannot help.
func askUntilRight(ctx context.Context, run *Run, c *transcript.Calibration, i int) error {
	d, items := run.Console, c.Asked(i)
	// With kept balances, only an item of the next set gives away a program that has run its whole file.
	if mayRunOn := c.Keep && d.RunsFirst && !d.SkipNext; mayRunOn && i+1 < len(c.Sets) {
		items = append(items, c.Sets[i+1].Commands[0].From)
	}

	readings := 0
	_, err := run.Rest(ctx, run.watcher.shortened(CommitLimit(d)), func(time.Duration) (settle.Reading, error) {
		readings++
		err := run.Ask(ctx, items)
		parts := run.AskedOnce()
		result := c.Compare(d, i, parts)
		right := result.Defect == nil && result.Right == result.Read

		outlook := func() settle.Outlook {
			allLive := c.Sets[i].Live == nil // with a node down, one cluster may have to elect a leader first
			ran := result.Defect == nil && allLive || result.Defect != nil && c.Shows(d, i, parts)
			gone := run.Ended() && !d.HasProcesses() || run.BeganNextSet()
			if right || gone || ran && readings > 2 { // the third reading is for a replica that lags
				return settle.Final
			}
			return settle.Pending
		}
		return settle.Reading{Balances: Balances(d.Read(parts, c.Topology).Balances), Expected: right, Outlook: outlook}, err
	})
	return err
}
