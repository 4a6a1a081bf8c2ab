package sitting

import (
	"context"
	"errors"
	"fmt"
	"io"

	"paxbank/client/escape"
	"paxbank/client/internal/operator"
	"paxbank/client/plan"
	"paxbank/client/sandbox"
	"paxbank/client/transcript"
)

// Project is what is described.
type Project struct {
	Name   string
	Files  []string
	Readme string
	// UsualBuild is the command that would build it, and Known the description that it would run by. Both may be empty.
	UsualBuild string
	Known      *transcript.Console
	// Build builds the project, and returns the sandbox of its programs or nil. description has its other commands.
	Build func(ctx context.Context, command, description string) (*sandbox.Policy, error)
}

// Sitting is one person with one project.
type Sitting struct {
	Project
	Draft *Draft
	// Path is that of the description, beside which the draft is saved. With "" it is not.
	Path string
	// Session has the options of every start, without the description and the sandbox.
	Session operator.Options
	Plan    *plan.Plan
	Run     *transcript.Run

	Keyboard *operator.Keyboard
	Out      io.Writer
	// Wrap fits a message to the width of Out.
	Wrap func(string) string

	built    *string // the command, or nil
	proposal *transcript.Proposal
}

func (s *Sitting) say(out io.Writer, format string, args ...any) {
	fmt.Fprintln(out, s.Wrap(fmt.Sprintf(format, args...)))
}

// errRestart ends a session whose description has changed.
var errRestart = errors.New("starting again")

// Hold goes on until the input or the program ends, and returns the most likely description. The error is that of
// ctx after an interrupt. A person is asked to correct commands that fail.
func (s *Sitting) Hold(ctx context.Context) (*transcript.Proposal, error) {
	if s.Draft.given().Start == "" {
		if err := s.askCommands(ctx); err != nil {
			return nil, err
		}
	}
	for {
		err := errors.Join(s.save(), s.Build(ctx))
		if err == nil {
			err = s.record(ctx)
		}
		switch {
		case ctx.Err() != nil:
			return nil, errors.Join(ctx.Err(), s.save())
		case err == nil:
			s.propose()
			return s.proposal, s.save()
		case errors.Is(err, errRestart):
			continue
		case !s.Keyboard.Person:
			return nil, err
		}
		s.say(s.Out, "\n%s\n\nCorrect a command, or take them as they are to start again. `@ setup: COMMAND` adds one that runs before every start.", escape.Text(err.Error()))
		if err := s.correctCommands(ctx); err != nil {
			return nil, err
		}
	}
}

// Build builds the project, unless the same command has done so.
func (s *Sitting) Build(ctx context.Context) (err error) {
	command := s.buildCommand()
	if s.built != nil && *s.built == command {
		return nil
	}
	s.built = nil
	starts := transcript.WithFields(s.Draft.Base, transcript.TextField("build", ""))
	s.Session.Sandbox, err = s.Project.Build(ctx, command, starts)
	if err == nil {
		s.built = &command
	}
	return err
}

func (s *Sitting) buildCommand() string {
	if given := s.Draft.given().Build; given != "" {
		return given
	}
	return s.UsualBuild
}

// record starts the program. What was typed in an earlier session of the draft is typed again.
func (s *Sitting) record(ctx context.Context) error {
	o := s.Session
	o.Console = s.Draft.given()
	if s.Keyboard.Person {
		s.say(s.Out, "\nThe program gets %s. Run two sets. After each, print a few balances and the whole database. Then press Ctrl-D. "+
			"`@ help` shows what you can tell paxbank.\n", escape.Text(o.Name))
	}
	desk := operator.Desk{Keyboard: s.Keyboard, Out: s.Out, Earlier: s.Draft.typed(), Guide: &guide{Sitting: s, interrupted: ctx.Done()}}
	r, err := operator.Record(ctx, o, desk)
	fmt.Fprintln(s.Out)
	if err == nil {
		s.keep(r, ctx.Err() != nil)
	}
	return err
}

// keep stores a recording. One that may be cut short does not replace a longer one.
func (s *Sitting) keep(r *transcript.Recording, mayBeCut bool) {
	if !mayBeCut || len(r.Typed) >= len(s.Draft.typed()) {
		s.Draft.Recording = r
	}
}

// proposals returns the descriptions that can explain the recording, the most likely first.
func (s *Sitting) proposals() []*transcript.Proposal {
	return transcript.Proposals(s.Draft.Recording, s.Run, s.Draft.Base)
}

func (s *Sitting) propose() { s.proposal = s.proposals()[0] }

// Unconfirmed returns the last proposal as it can be used before a replay.
func (s *Sitting) Unconfirmed() *transcript.Proposal {
	p := s.proposal
	if paths := operator.CopiesOfTestSet(s.Session); !p.Console.TakesTestSet() && paths != nil {
		if reading := p.WithTestSet(paths[0]); reading != nil {
			p = reading
		}
	}
	return p.Draft()
}

func (s *Sitting) save() error {
	if s.proposal == nil {
		return s.SaveDraft(s.Draft.Base)
	}
	return s.SaveDraft(s.proposal.YAML(""))
}
