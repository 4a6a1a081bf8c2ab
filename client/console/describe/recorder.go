package describe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"paxbank/client/console/operator"
	"paxbank/client/console/recipe"
	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/support/escape"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
)

// Project is what is described.
type Project struct {
	Name  string
	Files []string
	// Read returns the beginning of one of Files.
	Read func(name string) (string, error)
	// Source suggests its commands. MayTry lets paxbank run them without asking.
	Source *recipe.Project
	MayTry bool
	// Searched is a search that was made beforehand and still holds, or nil.
	Searched *recipe.Record
	// UsualBuild is the command that would build it, and Known the description that it would run by. Both may be empty.
	UsualBuild string
	Known      *transcript.Console
	// Build builds the project, and returns the sandbox of its programs or nil. description has its other commands.
	Build func(ctx context.Context, command, description string) (*sandbox.Policy, error)
}

// Recorder records how one person operates one project.
type Recorder struct {
	Project
	Draft *Draft
	// Path is that of the description, beside which the draft is saved. With "" it is not.
	Path string
	// Session has the options of every start, without the description and the sandbox.
	Session operator.Options
	Plan    *plan.Plan
	Run     *transcript.Run
	// NeedsViews: the description is for sets with LF, in Plan or elsewhere. Often only a view shows that it had an effect.
	NeedsViews bool

	Keyboard *operator.Keyboard
	Out      io.Writer
	// Wrap fits a message to the width of Out.
	Wrap func(string) string

	// NamesLogs reports that a message has named a file in Session.Logs, which should therefore stay.
	NamesLogs bool
	logs      int // the number of directories that tries have there

	typedAhead *string // a line that a person has typed before the first question, or nil
	built      *string // the command, or nil
	proposal   *transcript.Proposal
	chosen     int                  // its position among all. What a trial run learns does not change that
	confirmed  *transcript.Proposal // by a trial run, or nil
}

func (s *Recorder) say(out io.Writer, format string, args ...any) {
	fmt.Fprintln(out, s.Wrap(fmt.Sprintf(format, args...)))
}

// Hold records a session. A person then watches the description being tried. The error is that of ctx after an
// interrupt.
func (s *Recorder) Hold(ctx context.Context) error {
	if err := s.completeCommands(ctx); err != nil {
		return err
	}
	for recorded := s.Draft.Saved != "" && s.Draft.Recording != nil; ; recorded = false {
		if !recorded {
			if err := s.operate(ctx); err != nil {
				return err
			}
		}
		all := s.proposals()
		s.chosen = s.closest(all)
		s.proposal = all[s.chosen]
		if !s.Keyboard.Person || s.proposal.Console.Missing() != "" {
			return s.save()
		}
		g := &guide{Recorder: s, interrupted: ctx.Done()}
		if err := g.confirmInSight(ctx); !errors.Is(err, errBack) {
			return errors.Join(err, s.save())
		}
		s.Draft.Saved, s.chosen = "", 0
	}
}

// operate goes on until the input or the program ends. A person is asked to correct commands that fail.
func (s *Recorder) operate(ctx context.Context) error {
	for {
		err := errors.Join(s.save(), s.Build(ctx))
		if err == nil {
			err = s.record(ctx)
		}
		switch {
		case ctx.Err() != nil:
			return errors.Join(ctx.Err(), s.save())
		case errors.Is(err, operator.ErrChanged):
			continue
		case err == nil:
			return nil
		case !s.Keyboard.Person:
			s.keepLogsOf(err)
			return err
		}
		s.showFailure(err)
		s.say(s.Out, "Change a command, or press Enter at each to try again. %s", besides)
		if err := s.correctCommands(ctx); err != nil {
			return err
		}
	}
}

// Result returns the description that a person's recording has come to, and whether a trial run has confirmed it.
func (s *Recorder) Result() (_ *transcript.Proposal, confirmed bool) {
	if s.confirmed != nil {
		return s.confirmed, true
	}
	return s.Unconfirmed(), false
}

// StopsLeaders reports whether a set of a plan has LF.
func StopsLeaders(p *plan.Plan) bool {
	isStop := func(c testset.Command) bool { return c.Kind == testset.LeaderFail }
	return slices.ContainsFunc(p.Sets, func(set plan.Set) bool { return slices.ContainsFunc(set.Commands, isStop) })
}

// LacksViews reports whether a description needs the field `view`, and does not have it.
func (s *Recorder) LacksViews(p *transcript.Proposal) bool {
	return s.NeedsViews && !p.Console.ShowsViews()
}

// Build builds the project, unless the same command has done so.
func (s *Recorder) Build(ctx context.Context) (err error) {
	command := s.buildCommand()
	if s.built != nil && *s.built == command {
		return nil
	}
	s.built = nil
	s.Session.Sandbox, err = s.build(ctx, command, s.Draft)
	if err == nil {
		s.built = &command
	}
	return err
}

func (s *Recorder) build(ctx context.Context, command string, d *Draft) (*sandbox.Policy, error) {
	starts := transcript.WithFields(d.Base, transcript.TextField("build", ""))
	policy, err := s.Project.Build(ctx, command, starts)
	if failed, is := errors.AsType[*FailedBuild](err); is {
		err = errors.Join(err, failed.keepLog(s.newLogs()))
	}
	return policy, err
}

func (s *Recorder) buildCommand() string { return cmp.Or(s.Draft.given().Build, s.UsualBuild) }

// record starts the program. What was typed in an earlier session of the draft is typed again.
func (s *Recorder) record(ctx context.Context) error {
	o := s.Session
	o.Console = s.Draft.given()
	if s.Keyboard.Person {
		views := textfmt.If(s.NeedsViews, "The sets have LF, so also type the command that shows the views, such as PrintView. ")
		s.say(s.Out, "\nNow operate the program. Its test file is %s; if it asks for the path, type {testset}. "+
			"Run two sets. After each, print a few balances and the whole database. %sThen press Ctrl-D. "+
			"`@ help` shows what you can tell paxbank.\n", escape.Text(o.Name), views)
	}
	g := &guide{Recorder: s, interrupted: ctx.Done(), records: true}
	desk := operator.Desk{Keyboard: s.Keyboard, Out: s.Out, Guide: g}
	if s.Draft.Recording != nil {
		desk.Earlier = *s.Draft.Recording
		if lines := len(desk.Earlier.Typed); lines > 0 && s.Keyboard.Person {
			s.say(s.Out, "[paxbank] First paxbank types what you typed before (%s). `@ restart` forgets that.", textfmt.Count(lines, "line"))
		}
	}
	r, err := operator.Record(ctx, o, desk)
	fmt.Fprintln(s.Out)
	if err == nil {
		s.keep(r, ctx.Err() != nil)
	}

	hasEnded := operator.Exited(err) || errors.Is(err, operator.ErrEndedAtOnce)
	if hasEnded && (r == nil || r.Typed == nil) {
		return s.explainStart(ctx, o, err)
	}
	return err
}

// keep stores a recording. One that may be cut short does not replace a longer one.
func (s *Recorder) keep(r *transcript.Recording, mayBeCut bool) {
	if !mayBeCut || len(r.Typed) >= len(s.Draft.typed()) {
		s.Draft.Recording = r
	}
}

// proposals returns the descriptions that can explain the recording, the most likely first.
func (s *Recorder) proposals() []*transcript.Proposal {
	return transcript.Proposals(s.Draft.Recording, s.Run, s.Draft.Base)
}

// closest returns the position of the proposal that differs least from what the person did, among those that read
// the balances as well as the first.
func (s *Recorder) closest(all []*transcript.Proposal) (best int) {
	differences := func(p *transcript.Proposal) int { return len(operator.Rehearse(p.Console, s.Draft.Recording)) }
	for i, p := range all {
		readsAsWell := slices.Equal(p.Right, all[0].Right) && slices.Equal(p.Wrong, all[0].Wrong)
		if readsAsWell && differences(p) < differences(all[best]) {
			best = i
		}
	}
	return best
}

func (s *Recorder) propose() {
	all := s.proposals()
	s.proposal = all[s.chosen%len(all)]
}

// without returns a proposal without some learned fields, unless that is no valid description.
func without(p *transcript.Proposal, keys ...string) *transcript.Proposal {
	less := *p
	less.Fields = slices.DeleteFunc(slices.Clone(p.Fields), func(f transcript.Field) bool {
		return slices.Contains(keys, f.Key())
	})
	var err error
	if less.Console, err = parse(less.YAML("")); err != nil {
		return p
	}
	return &less
}

// Unconfirmed returns the last proposal as it can be used before it is confirmed.
func (s *Recorder) Unconfirmed() *transcript.Proposal {
	p := s.proposal
	if paths := operator.CopiesOfTestSet(s.Session); !p.Console.TakesTestSet() && paths != nil {
		p = cmp.Or(p.WithTestSet(paths[0]), p)
	}
	return without(p.Draft(), s.Draft.Removed...)
}

func (s *Recorder) save() error {
	if s.proposal == nil {
		return s.SaveDraft(s.Draft.Base)
	}
	return s.SaveDraft(s.proposal.YAML(""))
}
