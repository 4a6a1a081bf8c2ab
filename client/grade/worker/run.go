package worker

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"runtime"
	"strings"
	"time"

	"paxbank/client/grade/machine"
	"paxbank/client/support/escape"
	"paxbank/client/support/sandbox"
	"paxbank/internal/child"
)

// StopGrace is the time that a worker has to stop its nodes and write its results after
// its time limit, before it is killed.
const StopGrace = 15 * time.Second

// maxErrors is how much of a worker's standard error is kept, in bytes.
const maxErrors = 16 << 10

// errTimeUp is the cause when a run exceeds its time limit.
var errTimeUp = errors.New("the run exceeded its time limit")

// ErrCutShort says that someone else than the grader has ended a worker.
var ErrCutShort = errors.New("the run was ended from outside")

// Run runs a job in a worker process. It calls each for every event except the
// last one, which it returns. The result is Stopped if ctx or the time limit has ended
// the worker. An error is a fault of the grader, not of the submission.
func Run(ctx context.Context, command []string, j *Job, limit time.Duration, each func(*Event)) (*End, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	clock := machine.NewAllowance(limit, func() { cancel(errTimeUp) })
	defer clock.Stop()
	defer cancel(nil)
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	worker := child.New(cmd) // so that it is the grader who stops it, and not a Ctrl-C
	if j.Policy.HasOwnFiles() && sandbox.Worker(cmd) {
		runtime.LockOSThread() // see sandbox.Worker
		defer runtime.UnlockOSThread()
	}
	// The worker exits when this pipe is closed, so it cannot outlive the grader.
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	cmd.WaitDelay = StopGrace
	cmd.Cancel = func() error {
		if cause := context.Cause(ctx); cause == errTimeUp || errors.Is(cause, machine.ErrSubmissionTime) {
			return json.NewEncoder(stdin).Encode(reply{TimeIsUp: true})
		}
		return worker.Terminate()
	}
	events := &eventWriter{each: each}
	if r := j.Responder; r != nil {
		r.out, r.Clocks = stdin, append(r.Clocks, clock)
		events.question = func(q *question) { r.receive(ctx, q) }
		defer r.close()
		defer cancel(nil)
	}
	stderr := &head{limit: maxErrors}
	cmd.Stdout, cmd.Stderr = events, stderr
	switch err := worker.Start(); {
	case ctx.Err() != nil && err != nil:
		return &End{Stopped: true}, nil
	case err != nil:
		return nil, fmt.Errorf("the worker cannot be started: %w", err)
	}
	defer stdin.Close()
	sent := json.NewEncoder(stdin).Encode(j)
	err = cmd.Wait()
	switch {
	case context.Cause(ctx) == errTimeUp && events.end == nil && cmd.ProcessState.String() == "signal: killed":
		// It was stuck itself, as in the start of a sandbox that was killed. That says nothing about the submission.
		return nil, fmt.Errorf("%w, since it did not stop at its time limit", ErrCutShort)
	case ctx.Err() != nil:
		last := cmp.Or(events.end, &End{})
		return &End{Stopped: true, Incident: last.Incident, Excess: last.Excess}, nil
	case events.end != nil && events.end.Stopped:
		return nil, ErrCutShort
	case events.end == nil && cmd.ProcessState != nil && !cmd.ProcessState.Exited():
		return nil, fmt.Errorf("%w (%s)", ErrCutShort, cmd.ProcessState)
	case cmd.ProcessState != nil && cmd.ProcessState.ExitCode() == exitMemory:
		return nil, memoryError(j.Memory)
	case events.end != nil && events.end.Error != "":
		return events.end, errors.New(events.end.Error)
	case events.end != nil:
		return events.end, nil
	}
	return nil, fmt.Errorf("the worker ended without a result (%w)%s", errors.Join(err, sent), stderr)
}

// eventWriter parses the output of a worker.
type eventWriter struct {
	rest     []byte // an incomplete line
	each     func(*Event)
	question func(*question) // or nil
	end      *End
}

// maxEvent is the maximum size of an event in bytes.
const maxEvent = 16 << 20

func (w *eventWriter) Write(p []byte) (int, error) {
	w.rest = append(w.rest, p...)
	if len(w.rest) > maxEvent {
		return 0, errors.New("the worker sent an event that is too large")
	}
	for {
		line, rest, found := bytes.Cut(w.rest, []byte("\n"))
		if !found {
			return len(p), nil
		}
		w.rest = rest
		var e Event
		if err := json.Unmarshal(line, &e); err != nil {
			return 0, fmt.Errorf("the worker sent an invalid event %q: %w", line, err)
		}
		switch {
		case e.End != nil:
			w.end = e.End
		case e.Question != nil && w.question != nil:
			w.question(e.Question)
		default:
			w.each(&e)
		}
	}
}

// head keeps the beginning of the data that is written to it.
type head struct {
	limit int
	kept  strings.Builder
}

func (h *head) Write(p []byte) (int, error) {
	h.kept.Write(p[:min(len(p), h.limit-h.kept.Len())])
	return len(p), nil
}

// String returns the data as the end of an error message.
func (h *head) String() string {
	text := strings.TrimSpace(h.kept.String())
	if text == "" {
		return "; it printed nothing"
	}
	return ": " + escape.Text(text)
}
