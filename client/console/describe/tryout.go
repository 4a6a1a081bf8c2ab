package describe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/supervisor"
	"paxbank/client/console/transcript"
	"paxbank/internal/clock"
	"paxbank/internal/topology"
)

// Limit is the time that each step of a start gets, unless it still works then.
// Nine Java servers need half of it on two processors.
const Limit = 90 * time.Second

const poll = 250 * time.Millisecond

// Start returns no error if the servers have come up and the client waits for input, and a *Failure if the program is
// at fault. o.Logs must be a directory of its own. It keeps the output of the processes, and the text files that they
// have written.
func Start(ctx context.Context, o operator.Options) (Bank, error) {
	h := &host{}
	o.Host, o.InCopy = h.start, true
	o.Console = operator.WithDeadline(o.Console, Limit)
	// Without a prompt and anything to load, the session types nothing.
	o.Console.RunsFirst, o.Console.Load = true, nil

	session, err := operator.Start(ctx, o)
	if session == nil {
		return Bank{}, err
	}
	bank := cmp.Or(o.Topology, topology.Default())
	w := &watch{steps: stepsOf(o.Console, bank), nodes: len(bank.Nodes()), host: h, session: session, logs: o.Logs}
	seen, failure := w.await(ctx, err)
	if failure == nil || ctx.Err() != nil {
		return seen, errors.Join(ctx.Err(), session.Close())
	}
	if failure.log == "" { // no single process is at fault
		_ = session.Close()
		return seen, failure
	}

	written := filepath.Join(o.Logs, "files")
	_ = session.KeepProjectLogs(written) // the failure stands without them
	_ = session.Close()
	failure.explain(o.Logs, written)
	return seen, failure
}

// watch follows a session from its start until it has a verdict.
type watch struct {
	steps   []step
	nodes   int
	host    *host
	session *operator.Session
	logs    string

	printed           int
	active, notAsking time.Time
	activity          operator.Activity
}

// await takes the error with which the start has ended.
func (w *watch) await(ctx context.Context, startErr error) (Bank, *Failure) {
	began := time.Now()
	w.active, w.notAsking = began, began
	for {
		now := w.look()
		now.startErr, now.elapsed = startErr, time.Since(began)
		if failure, decided := judge(w.steps, now); decided || clock.Sleep(ctx, poll) != nil {
			return now.bank, failure
		}
	}
}

func (w *watch) look() state {
	var s state
	exits, err := w.host.Exits()
	for i, pid := range w.host.started {
		output := outputIn(filepath.Join(w.logs, w.steps[i].log()))
		s.processes = append(s.processes, process{exits[pid], transcript.Crash(output) != ""})
	}
	if s.sandboxErr = err; len(s.processes) < len(w.steps) {
		return s
	}

	s.bank = bankOf(w.steps, w.nodes, w.endpointsOf, w.host.Endpoints(supervisor.AllPrograms))
	text := string(w.session.Text())
	s.end = text[max(0, len(text)-1):]
	isBusy := w.host.Busy()
	w.activity.Observe(time.Now(), text, isBusy)
	s.works = w.activity.GoesOn()
	if len(text) != w.printed || isBusy {
		w.printed, w.active = len(text), time.Now()
	}
	if w.host.Input(w.host.started[clientIn(w.steps)]) != supervisor.InputAwaited {
		w.notAsking = time.Now()
	}
	s.idle, s.asking = time.Since(w.active), time.Since(w.notAsking)
	return s
}

func (w *watch) endpointsOf(step int) supervisor.Endpoints {
	return w.host.Endpoints(w.host.started[step])
}

// Failure is why a program does not come to wait for input, with its servers.
type Failure struct {
	// Command is the position of the process's command among the further processes, the servers and the client.
	Command int
	// OverLimit: all processes together have needed too much, so no single command is at fault.
	OverLimit bool
	// NoServers: the client waits for input, but the servers were not seen to come up.
	NoServers bool
	// Reason is a sentence without its full stop.
	Reason string
	// Quote has the error. Its Lines are nil if the program has left none.
	Quote Quote

	log string // the name of the process's log
}

func (f *Failure) Error() string {
	return f.Reason + cmp.Or(f.Quote.String(), ".")
}

func failed(s step, format string, args ...any) *Failure {
	return &Failure{Command: s.command, Reason: s.title + " " + fmt.Sprintf(format, args...), log: s.log()}
}
