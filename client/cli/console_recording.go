package cli

import (
	"context"
	"errors"
	"os"

	"golang.org/x/term"

	"paxbank/client/console/describe"
	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/support/invoked"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
)

// learning is a recording of `console --learn` or `describe`, with its temporary files.
type learning struct {
	*describe.Recorder
	dir      string
	keepLogs bool
}

// judgedInPart is said before a person spends time on a console of a course with local execution.
const judgedInPart = "This course can be judged only in part: a server may hold back credits (`execution: local`). " +
	"A set passes only if every node shows all its transfers, or if it never had a majority. " +
	"You must judge most other sets yourself, whatever the description says (docs/reference/judging.md)."

func (d *cli) keyboard() *operator.Keyboard {
	return operator.NewKeyboard(d.stdin, term.IsTerminal(int(d.stdin.Fd())))
}

// replaceDescription writes a description, and says where the earlier one is.
func replaceDescription(d *cli, path, text string) error {
	earlier, err := describe.Replace(path, text)
	if earlier != "" {
		d.note("The earlier description is now %s.", harness.Shown(earlier))
	}
	return err
}

// newRecorder returns a recorder that begins with the fields of the flags, and saves its draft beside path.
func (d *cli) newRecorder(p *plan.Plan, project describe.Project, keyboard *operator.Keyboard, path, flags string) (*learning, error) {
	draft := &describe.Draft{Flags: flags, Base: flags}
	dir, err := os.MkdirTemp("", "paxbank-console-")
	if err != nil {
		return nil, err
	}
	if err := (&sandbox.Policy{Mode: sandbox.Auto}).LetEnter(dir); err != nil {
		return nil, errors.Join(err, os.Remove(dir))
	}
	session := operator.OptionsFor(p, nil)
	session.Dir, session.Logs = harness.BankDirs(dir)
	session.Progress = progressTo(d.stderr)
	s := &describe.Recorder{
		Project: project, Draft: draft, Path: path, Session: session, Plan: p, Run: printedRun(p, "", ""),
		Keyboard: keyboard, Out: d.stderr, Wrap: fitting{d.stderr}.Wrap, NeedsViews: describe.StopsLeaders(p),
	}
	return &learning{Recorder: s, dir: dir}, nil
}

func (l *learning) close(d *cli) {
	if _, err := os.Stat(l.Session.Logs); err == nil && l.keepLogs {
		d.note("The output of the recording and of the trial runs is in %s.", l.Session.Logs)
		return
	}
	if !l.NamesLogs {
		os.RemoveAll(l.dir)
	}
}

// failure returns the exit code for a recording that has ended early.
func (l *learning) failure(ctx context.Context, d *cli, err error) (int, error) {
	_, hasCode := errors.AsType[*exitError](err)
	switch {
	case ctx.Err() != nil:
		l.noteDraft(d)
		return result.ExitInterrupted, nil
	case hasCode:
		return codeOf(err), err
	case errors.Is(err, describe.ErrNoCommands) || errors.Is(err, describe.ErrCommand):
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	return result.ExitNodes, &exitError{result.ExitNodes, err}
}

func (l *learning) noteDraft(d *cli) {
	if _, err := os.Stat(l.Path + describe.SessionEnding); err == nil && l.Path != "" {
		d.note("Your work is saved in %s. Repeat the command to go on.", harness.Shown(l.Path+describe.DraftEnding))
	}
}

// result returns the description of a person's recording, and the endings of the files that it replaces. The recording
// stays until a trial run has confirmed it.
func (l *learning) result(d *cli) (text string, done []string, err error) {
	p, confirmed := l.Result()
	if text = p.YAML(""); confirmed {
		d.note("paxbank has operated the program by this description, and has read its balances.")
		l.noteViews(d, p)
		return text, []string{describe.DraftEnding, describe.SessionEnding}, nil
	}
	if _, err = reportSession(d, p, false); err == nil && p.Console.Missing() != "" {
		err = &exitError{result.ExitUnknown, errors.New("the description is not complete")}
	}
	if err != nil {
		l.noteDraft(d)
		return "", nil, err
	}
	d.note("paxbank has not operated the program by this description, so every run tests it first.")
	d.note("Until a trial run, paxbank judges the answers to reads and transfers only if you have pointed them out.")
	l.noteViews(d, p)
	l.Draft.Saved = text
	if err := l.SaveDraft(text); err != nil {
		return "", nil, &exitError{result.ExitUsage, err}
	}
	return text, []string{describe.DraftEnding}, nil
}

// noteViews says what a description lacks for sets with LF.
func (l *learning) noteViews(d *cli, p *transcript.Proposal) {
	if l.LacksViews(p) {
		d.note("The description has no `view`, so points for sets with LF may wait. If the program has a command that " +
			"shows its views, describe it again, type that command after a set with LF, and then a view's first words as `@ view: WORDS`.")
	}
}

// confirm returns the proposal that a trial run confirms, or else the most likely one.
func (l *learning) confirm(ctx context.Context, d *cli) (best *transcript.Proposal, confirmed bool) {
	progress := stepsTo(d)
	best, fault, err := l.ConfirmAlone(ctx, progress)
	progress("")
	switch {
	case ctx.Err() != nil:
		return best, false
	case err != nil:
		d.note("Not confirmed by a trial run: %v", err)
	case fault != nil:
		d.note("Not confirmed by a trial run; %s", fault)
	default:
		d.note("Confirmed by a trial run.")
		l.noteViews(d, best)
		return best, true
	}
	l.keepLogs = true
	return best, false
}

// stepsTo returns a progress function for steps that take many seconds each. Without a terminal, each gets a line.
func stepsTo(d *cli) func(string) {
	if term.IsTerminal(int(d.stderr.Fd())) {
		return progressTo(d.stderr)
	}
	return func(step string) {
		if step != "" {
			d.note("%s", step)
		}
	}
}

// reportSession says what the session shows when it is read by the description.
func reportSession(d *cli, p *transcript.Proposal, confirmed bool) (int, error) {
	balances, sets := 0, 0
	for _, n := range p.Read {
		balances, sets = balances+n, sets+min(n, 1)
	}
	if balances > 0 && p.WhyUnpredictable() == "" {
		inSets := textfmt.If(p.Console.Type == nil, " in %d of %d sets", sets, len(p.Read)) // typed transfers form no sets
		d.note("Read back: %d balances%s, %s.", balances, inSets, p.Agreement())
	}
	if missing := p.Console.Missing(); missing != "" {
		d.note("For %s run --console it still lacks %s.", invoked.Name(), missing)
	}
	if balances == 0 && !confirmed {
		return result.ExitUnknown, &exitError{result.ExitUnknown, errors.New("no balance was recognised: after an answer that has one, type an example such as `@ A is 9 on n1`")}
	}
	return result.ExitPass, nil
}
