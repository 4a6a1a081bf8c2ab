package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"paxbank/client/escape"
	"paxbank/client/grade"
	"paxbank/client/internal/sitting"
	"paxbank/client/sandbox"
	"paxbank/client/transcript"
)

// workshop is a submission that is open, with its latest build.
type workshop struct {
	options grade.Options
	name    string
	opened  *grade.Opened
	// attended: the person is at this submission, so its messages are shown.
	attended atomic.Bool

	used    bool   // the copy has been built, or has failed to
	command string // of the build that policy belongs to
	policy  *sandbox.Policy
}

func openWorkshop(o grade.Options, name string, attended bool) (*workshop, error) {
	w := &workshop{options: o, name: name}
	w.attended.Store(attended)
	w.options.Note = func(format string, args ...any) {
		if w.attended.Load() {
			o.Note(format, args...)
		}
	}
	w.options.Progress = func(text string) {
		if w.attended.Load() {
			o.Progress(text)
		}
	}
	defer w.options.Progress("")
	opened, err := grade.OpenSubmission(w.options, name)
	if err != nil {
		return nil, err
	}
	w.opened = opened
	return w, nil
}

func (w *workshop) project() sitting.Project {
	o := w.opened
	first := true
	build := func(ctx context.Context, command, description string) (*sandbox.Policy, error) {
		ahead := first && w.policy != nil && w.command == command
		first = false
		if ahead {
			return w.policy, nil
		}
		return w.build(ctx, command, description)
	}
	return sitting.Project{Name: o.Name, Files: o.Files, Readme: o.Readme, UsualBuild: o.Build, Known: o.Console, Build: build}
}

// build builds a new copy, as grading would.
func (w *workshop) build(ctx context.Context, command, description string) (*sandbox.Policy, error) {
	if w.used {
		w.close()
		opened, err := grade.OpenSubmission(w.options, w.name)
		if err != nil {
			return nil, err
		}
		*w.opened = *opened
	}
	var err error
	w.used, w.command = true, command
	w.policy, err = w.opened.Built(ctx, command, description)
	return w.policy, err
}

// buildAhead builds with the command that the person will be offered. If that fails, it is built again in their sight.
func (w *workshop) buildAhead(ctx context.Context) {
	o := w.opened
	if command := cmp.Or(o.Build, sitting.LikelyBuild(o.Files)); command != "" {
		_, _ = w.build(ctx, command, transcript.WithFields(o.ConsoleText, transcript.TextField("build", "")))
	}
}

func (w *workshop) close() {
	if w != nil {
		_ = w.opened.Close() // only a temporary copy would stay
	}
}

// confirm replays the sitting of a description that was saved unconfirmed, and replaces that by the result. It
// returns what the user should know.
func (w *workshop) confirm(ctx context.Context, d *cli, progress func(string)) string {
	path, name := w.opened.Description, escape.Text(w.opened.Name)
	draft, err := awaitingReplays(path)
	if draft == nil && err == nil {
		return ""
	}
	if err == nil {
		err = w.replay(ctx, d, draft, progress)
	}
	switch {
	case ctx.Err() != nil:
		return name + ": the next grading replays its description."
	case err != nil:
		return fmt.Sprintf("%s: no replay has confirmed its description, so each run calibrates it; %s", name, escape.Text(err.Error()))
	}
	return name + ": replays have confirmed its description."
}

func (w *workshop) replay(ctx context.Context, d *cli, draft *sitting.Draft, progress func(string)) error {
	s, err := d.sittingOf(w.opened.Plan, w.project(), nil, "", draft)
	if err != nil {
		return err
	}
	defer s.close(d)
	if err := s.Build(ctx); err != nil {
		return err
	}
	best, fault, err := s.Replay(ctx, progress)
	switch path := w.opened.Description; {
	case err != nil || ctx.Err() != nil:
		return errors.Join(err, ctx.Err())
	case fault != nil:
		return errors.New(fault.String())
	default:
		if same, err := awaitingReplays(path); same == nil || same.Saved != draft.Saved {
			return err // it was edited or described again meanwhile
		}
		return errors.Join(sitting.WriteFile(path, best.YAML("")), sitting.RemoveDraft(path, sitting.SessionEnding))
	}
}

// awaitingReplays returns the draft of a description that is still as a sitting has saved it, or nil.
func awaitingReplays(path string) (*sitting.Draft, error) {
	draft, err := sitting.ReadDraft(path)
	if draft == nil || draft.Saved == "" || draft.Recording == nil {
		return nil, err
	}
	if text, _ := os.ReadFile(path); string(text) != draft.Saved { // it may have been removed
		return nil, nil
	}
	return draft, nil
}

// confirmDescriptions runs the replays that sittings have left for the submissions of a grading.
func confirmDescriptions(ctx context.Context, d *cli, class *grade.Options) {
	o := grade.Options{
		Suite: class.Suite, Dir: class.Dir, Sandbox: class.Sandbox, Fetch: class.Fetch, Dependencies: class.Dependencies,
		Speed: class.Speed, Machine: class.Machine, Note: d.note, Progress: class.Progress,
	}
	for _, submission := range class.Submissions {
		name := filepath.Base(submission)
		draft, _ := awaitingReplays(o.Suite.DescriptionOf(name)) // describe reports a draft that cannot be read
		if draft == nil || ctx.Err() != nil {
			continue
		}
		d.note("%s: replaying its new description", escape.Text(name))
		w, err := openWorkshop(o, draft.Source, false)
		if err != nil {
			d.note("%s: its description cannot be replayed, so each run calibrates it: %v", escape.Text(name), err)
			continue
		}
		w.attended.Store(true)
		result := w.confirm(ctx, d, o.Progress)
		w.close()
		o.Progress("")
		d.note("%s", result)
	}
}

// unattended builds the next submission and replays the earlier ones while a person describes.
type unattended struct {
	d       *cli
	options grade.Options
	ctx     context.Context
	cancel  func()
	jobs    sync.WaitGroup

	next    chan *workshop // of prepare, or nil
	replays sync.Mutex     // one at a time, so that the person's program has a processor

	mu      sync.Mutex
	results []string
}

func newUnattended(ctx context.Context, d *cli, o grade.Options) *unattended {
	u := &unattended{d: d, options: o}
	u.ctx, u.cancel = context.WithCancel(ctx)
	return u
}

// prepare unpacks a submission, and builds it if its command is known.
func (u *unattended) prepare(name string) {
	next := make(chan *workshop, 1)
	u.next = next
	u.jobs.Go(func() {
		w, err := openWorkshop(u.options, name, false) // take reports what fails
		if err == nil {
			w.buildAhead(u.ctx)
		}
		next <- w
	})
}

// take returns the submission that was prepared last, or opens it.
func (u *unattended) take(name string) (*workshop, error) {
	u.tell()
	if next := u.next; next != nil {
		u.next = nil
		u.options.Progress("building " + escape.Text(name))
		w := <-next
		u.options.Progress("")
		if w != nil {
			w.attended.Store(true)
			return w, nil
		}
	}
	return openWorkshop(u.options, name, true)
}

// confirm replays a submission's description, and closes it.
func (u *unattended) confirm(w *workshop) {
	w.attended.Store(false)
	u.jobs.Go(func() {
		defer w.close()
		u.replays.Lock()
		defer u.replays.Unlock()
		result := w.confirm(u.ctx, u.d, nil)
		u.mu.Lock()
		defer u.mu.Unlock()
		u.results = append(u.results, result)
	})
}

// tell prints the results of the replays so far, between two sittings.
func (u *unattended) tell() {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, result := range u.results {
		u.d.note("%s", result)
	}
	u.results = nil
}

// end stops all work. The next grading makes up for the replays.
func (u *unattended) end() {
	u.cancel()
	u.jobs.Wait()
	if u.next != nil {
		(<-u.next).close()
	}
	u.tell()
}
