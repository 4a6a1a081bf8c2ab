package operator

import (
	"context"
	"errors"
	"fmt"

	"paxbank/client/console/transcript"
)

// Record makes a recording: it starts a program, types lines and shows what is printed, until the program or the lines
// end. It starts again if an earlier line ends the program, or if the client may have come too early for its servers.
func Record(ctx context.Context, o Options, d Desk) (*transcript.Recording, error) {
	o.Silent = true // the person's own terminal repeats what is typed
	r, err := recordOnce(ctx, o, d)
	for errors.Is(err, errQuit) {
		fmt.Fprintln(d.Out, "\nStarting again, without the line that ended the program.")
		d.Earlier.Typed = d.Earlier.Typed[:len(d.Earlier.Typed)-1]
		r, err = recordOnce(ctx, o, d)
	}

	_, crashed := errors.AsType[*CrashError](err)
	_, hopeless := errors.AsType[*modulesError](err)
	mayBeTooEarly := crashed && r != nil && r.Typed == nil || errors.Is(err, ErrEndedAtOnce) && o.Console.HasProcesses()
	if !mayBeTooEarly || hopeless {
		return r, err
	}

	// No person would start the client so soon after the servers.
	o = WarmedUp(o)
	fmt.Fprintf(d.Out, "\n%v\nStarting again, with a pause of %s before the client.\n", err, o.WarmUp)
	o.BeforeClient = true
	if r, err = recordOnce(ctx, o, d); r != nil {
		r.Pause = o.WarmUp
	}
	return r, err
}

// ErrEndedAtOnce reports a client that could not be used at all.
var ErrEndedAtOnce = errors.New("the client ended with an error before anything was typed")

// errQuit reports that the last of the earlier lines has ended the program.
var errQuit = errors.New("the program has ended")

func recordOnce(ctx context.Context, o Options, d Desk) (_ *transcript.Recording, err error) {
	o.InCopy = true // a database that the session leaves would spoil the trial run and every later one
	s, err := startProcesses(ctx, o)
	if errors.Is(err, errTooLarge) && !o.Console.RunsInCopy() {
		o.InCopy = false
		s, err = startProcesses(ctx, o)
	}
	if s == nil {
		return nil, err
	}
	defer func() { err = errors.Join(withMissingModules(ctx, s.processes, err), s.Close()) }()
	s.Progress("")

	mirror := newMirror(d.Out, d.Person, s.processes)
	if err != nil {
		if !Exited(err) { // the error has the last lines of a process that has ended
			mirror.showOthers()
		}
		return nil, err
	}

	r := &recorder{options: &s.Options, desk: d, workspace: s.workspace, processes: s.processes, router: s.router, mirror: mirror}
	r.pace = newPace(&s.Options, s.processes, d.Person)
	r.notes = newNotes(s.workspace, s.processes, s.Listened())
	err = r.run(ctx)
	mirror.show()
	return r.notes.snapshot(), err
}
