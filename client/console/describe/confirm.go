package describe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/support/escape"
)

// This file tests what was learned. In a trial run, paxbank operates the program by the description, with a few transfers
// whose balances it knows. The description is confirmed if it reads these.

// errBack reports that the person wants to operate the program again.
var errBack = errors.New("back to the recording")

// ConfirmAlone returns the proposal for the draft's recording that a trial run confirms, or else the most likely one
// with its defect. It is for lines from a pipe or a file, where nobody can help. The project must have been built.
func (s *Recorder) ConfirmAlone(ctx context.Context, progress func(string)) (*transcript.Proposal, *transcript.Defect, error) {
	all := s.proposals()
	best := s.closest(all)
	ordered := slices.Concat(all[best:best+1], all[:best], all[best+1:])

	isListed := func(p *transcript.Proposal) bool { return slices.Contains(all, p) }
	untypedKeys := slices.DeleteFunc(all[best].OtherKeys(all), isListed)

	// Only the first few get a trial run. The two likeliest differ in how the first set begins, so they come before.
	return s.confirm(ctx, slices.Insert(ordered, min(2, len(ordered)), untypedKeys...), nil, progress)
}

func (s *Recorder) confirm(
	ctx context.Context, proposals []*transcript.Proposal, a *operator.Audience, progress func(string),
) (*transcript.Proposal, *transcript.Defect, error) {
	o := s.Session
	o.Progress = progress
	calibration, err := transcript.NewCalibration(s.Plan.File, o.TestSet, o.Topology, s.Plan.KeepState)
	if err != nil {
		return proposals[0], nil, err
	}
	return operator.Confirm(ctx, o, calibration, proposals, a)
}

// nextMove is what follows a trial run that a person has watched.
type nextMove int

const (
	finish      nextMove = iota // the description is confirmed, or the person saves it as it is
	tryAgain                    // with what the person has changed or shown
	operateAnew                 // the person takes over the program again
)

// trials are the trial runs of one recording, with a person at the keyboard.
type trials struct {
	guide    *guide
	audience *operator.Audience

	triedKeys bool // the other keys of the program's menu
	wantsBack bool // the person has typed `@ back`
}

// confirmInSight lets the person watch paxbank operate the program, until the description works or they skip it.
func (g *guide) confirmInSight(ctx context.Context) error {
	differences := operator.Rehearse(g.candidate().Console, g.Draft.Recording)
	if len(differences) > 0 {
		g.say(g.Out, "[paxbank] The trial run shows whether it matters that paxbank types differently from you:")
	}
	for _, difference := range differences {
		g.say(g.Out, "  - %s", escape.Text(difference))
	}

	t := &trials{guide: g}
	t.audience = &operator.Audience{
		Keyboard: g.Keyboard, Out: g.Out, Wrap: g.Wrap, Slowest: g.slowest(), Pauses: 1,
		Obey: t.obey, Learn: g.learnField, Proposal: g.candidate,
	}
	for {
		move, err := t.attempt(ctx)
		switch {
		case err != nil || move == finish:
			return err
		case move == operateAnew || g.Draft.Recording == nil: // `@ restart` forgets the recording
			return errBack
		}
		g.propose()
	}
}

// attempt tests the present description. If that fails, it asks the person what to do.
func (t *trials) attempt(ctx context.Context) (nextMove, error) {
	failure := t.run(ctx)
	if move, decided := t.moveAfter(failure); decided {
		return move, nil
	}
	if ctx.Err() != nil {
		return finish, failure
	}

	answer := t.askAfter(ctx, failure)
	if move, decided := t.moveAfter(answer); decided {
		return move, nil
	}
	return finish, answer
}

// moveAfter translates the errors by which the person ends a trial run or a question. Any other error decides nothing.
func (t *trials) moveAfter(err error) (move nextMove, decided bool) {
	switch {
	case t.wantsBack:
		return operateAnew, true
	case err == nil, errors.Is(err, operator.ErrSkipped):
		return finish, true
	}
	return tryAgain, errors.Is(err, operator.ErrChanged)
}

// run returns nil if the description is confirmed. The recording has its result then.
func (t *trials) run(ctx context.Context) error {
	g := t.guide
	if err := errors.Join(g.save(), g.Build(ctx)); err != nil {
		return err
	}
	if confirmed, err := t.tryKeys(ctx); confirmed || err != nil {
		return err
	}

	g.say(g.Out, "[paxbank] Now paxbank starts the program and operates it, to test what it has learned. Ctrl-D skips this.")
	p, defect, err := g.confirm(ctx, []*transcript.Proposal{g.candidate()}, t.audience, t.tell)
	if err != nil {
		return err
	}
	if defect != nil {
		return errors.New(defect.String())
	}
	g.accept(p)
	return nil
}

// tryKeys tries the keys of the program's menu in turn, if it is in doubt which of them runs a set. A trial run that is
// watched would wait for the person after the first wrong key.
func (t *trials) tryKeys(ctx context.Context) (confirmed bool, err error) {
	g := t.guide
	if t.triedKeys {
		return false, nil
	}
	t.triedKeys = true

	candidates := []*transcript.Proposal{g.candidate()}
	for _, other := range g.proposal.OtherKeys(g.proposals()) {
		withOther := *g.Recorder
		withOther.proposal = other
		candidates = append(candidates, withOther.candidate())
	}
	if len(candidates) == 1 {
		return false, nil
	}

	var keys []string
	for _, p := range candidates {
		keys = append(keys, keyOf(p))
	}
	g.say(g.Out, "[paxbank] It is not clear which key runs a set, so paxbank tries %s.", escape.Text(strings.Join(keys, ", ")))
	p, defect, err := g.confirm(ctx, candidates, nil, t.tell)
	if err != nil || defect != nil {
		return false, err
	}
	g.say(g.Out, "[paxbank] %s runs a set.", escape.Text(keyOf(p)))
	g.accept(p)
	return true, nil
}

// keyOf returns the line that runs a set, for a message.
func keyOf(p *transcript.Proposal) string {
	if p.Console.Next == "" {
		return "Enter"
	}
	return fmt.Sprintf("`%s`", p.Console.Next)
}

func (t *trials) tell(step string) {
	t.guide.say(t.guide.Out, "[paxbank] %s%s.", strings.ToUpper(step[:1]), step[1:])
}

// obey takes a line that begins with @. It returns operator.ErrChanged to end the trial run.
func (t *trials) obey(line string) error {
	g := t.guide
	switch strings.TrimSpace(line[1:]) {
	case "back":
		t.wantsBack = true
	case "undo": // the program has to be operated without the line
		t.wantsBack = true
		return g.Handle(g.Out, line, g.Draft.Recording)
	case "other":
		g.chosen++
	default:
		return g.Handle(g.Out, line, g.Draft.Recording)
	}
	return operator.ErrChanged
}

const choicesAfterFailure = `  Enter                 tries again
  @ FIELD: VALUE        corrects a field; @ silence: 5s waits longer for a set
  @ other               tries paxbank's next best guess
  @ back                lets you operate the program again
  Ctrl-D                saves the description untested`

// askAfter says why a description was not confirmed. It returns the person's choice as a trial run would.
func (t *trials) askAfter(ctx context.Context, failure error) error {
	g := t.guide
	g.say(g.Out, "[paxbank] The trial run has failed: %s", escape.Text(failure.Error()))
	if guesses := guessedCommands(g.candidate()); guesses != "" {
		fmt.Fprintf(g.Out, "paxbank had guessed:\n%s", escape.Text(guesses))
	}
	fmt.Fprintf(g.Out, "What now?\n%s\n", choicesAfterFailure)

	for {
		line, err := g.Keyboard.Ask(ctx, g.Out, "paxbank> ")
		switch {
		case errors.Is(err, operator.ErrInputEnded):
			return operator.ErrSkipped
		case err != nil:
			return err
		case !operator.IsForPaxbank(line):
			return operator.ErrChanged
		}
		if err := t.obey(line); err != nil {
			return err
		}
	}
}

// guessedCommands returns a line for each field by which a proposal operates the program, and which no person has given.
func guessedCommands(p *transcript.Proposal) (lines string) {
	operating := []string{"prompt", "answers", "load", "between_sets", "next", "first_set", "type", "done", "ask"}
	for _, f := range p.Fields {
		if slices.Contains(operating, f.Key()) {
			lines += fmt.Sprintf("  %-21s %s\n", f.Text, "("+f.Why+")")
		}
	}
	return lines
}

// candidate returns the description that is tried.
func (s *Recorder) candidate() *transcript.Proposal { return without(s.Unconfirmed(), "confirmed") }

// accept makes a confirmed proposal the result, without the fields that the person has removed. A pause stays, since it
// is learned only by a trial run that fails without it.
func (s *Recorder) accept(p *transcript.Proposal) {
	removed := slices.DeleteFunc(slices.Clone(s.Draft.Removed), func(key string) bool { return key == "ready" })
	s.confirmed = without(p, removed...)
}

// slowest returns the longest time that the program has taken for its start or an answer.
func (s *Recorder) slowest() (longest time.Duration) {
	for _, timing := range s.Draft.Recording.Timings {
		longest = max(longest, timing.Output, timing.Before-timing.Idle)
	}
	return longest
}

// learnField takes a field that the person's help in a trial run has shown.
func (s *Recorder) learnField(f transcript.Field) error {
	if err := s.Draft.change(f); err != nil {
		return err
	}
	if s.Draft.Recording != nil {
		s.propose()
	}
	return s.save()
}
