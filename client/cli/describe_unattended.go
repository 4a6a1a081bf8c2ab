package cli

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"

	"paxbank/client/console/describe"
	"paxbank/client/console/recipe"
	"paxbank/client/console/transcript"
	"paxbank/client/grade"
	"paxbank/client/grade/deps"
	"paxbank/client/support/escape"
	"paxbank/client/support/sandbox"
)

// workshop is a submission that is open, with its latest build.
type workshop struct {
	options grade.Options
	name    string
	opened  *grade.Opened
	source  *recipe.Project
	// attended: the person is at this submission, so its messages are shown.
	attended atomic.Bool

	used                 bool   // the copy has been built, or has failed to
	command, description string // of the build that policy belongs to
	policy               *sandbox.Policy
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
	handedIn := os.DirFS(strings.TrimSuffix(opened.Root, string(filepath.Separator)+opened.Folder))
	w.opened, w.source = opened, recipe.ReadBelow(handedIn, filepath.ToSlash(opened.Folder))
	return w, nil
}

func (w *workshop) project() describe.Project {
	o := w.opened
	read := func(name string) (string, error) { return describe.ReadIn(o.Root, name) }
	return describe.Project{
		Name: o.Name, Files: o.Files, Read: read, Source: w.source, MayTry: true,
		UsualBuild: o.Build, Known: o.Console, Build: w.build, Searched: o.Searched(),
	}
}

// serves reports whether the latest build is the one for a description. A start by `go run` or Gradle needs more.
func (w *workshop) serves(command, description string) bool {
	if w.policy == nil || w.command != command {
		return false
	}
	built, builtErr := deps.DemandsOf(w.policy.Work, "", w.description)
	wanted, wantedErr := deps.DemandsOf(w.policy.Work, "", description)
	return builtErr == nil && wantedErr == nil && wanted.Beyond(built.Needs) == ""
}

// build builds a new copy as grading would, unless the latest serves.
func (w *workshop) build(ctx context.Context, command, description string) (*sandbox.Policy, error) {
	if w.serves(command, description) {
		return w.policy, nil
	}
	w.policy = nil
	if w.used {
		w.close()
		opened, err := grade.OpenSubmission(w.options, w.name)
		if err != nil {
			return nil, err
		}
		*w.opened = *opened
	}
	var err error
	w.used, w.command, w.description = true, command, description
	w.policy, err = w.opened.Built(ctx, command, description)
	if failed, is := errors.AsType[failedBuild](err); is {
		err = &describe.FailedBuild{Cause: failed.Cause(), Output: failed.Output(), LacksDownload: failed.LacksDownload()}
	}
	return w.policy, err
}

// failedBuild is the error of grade.Opened.Built if the build has run.
type failedBuild interface {
	error
	Cause() string
	Output() string
	LacksDownload() bool
}

// buildAhead builds with the command that will be tried first. If that fails, it is built again in the person's sight.
func (w *workshop) buildAhead(ctx context.Context) {
	o := w.opened
	if o.Searched() != nil { // its build is cached, or fails
		return
	}
	if command := cmp.Or(w.source.LikelyBuild(), o.Build); command != "" {
		_, _ = w.build(ctx, command, transcript.WithFields(o.ConsoleText, transcript.TextField("build", "")))
	}
}

func (w *workshop) close() {
	if w != nil {
		_ = w.opened.Close() // only a temporary copy would stay
	}
}

// unattended builds the next submission while a person describes.
type unattended struct {
	options grade.Options
	ctx     context.Context
	cancel  func()
	jobs    sync.WaitGroup
	next    chan *workshop // of prepare, or nil
}

func newUnattended(ctx context.Context, o grade.Options) *unattended {
	u := &unattended{options: o}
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

// end stops all work.
func (u *unattended) end() {
	u.cancel()
	u.jobs.Wait()
	if u.next != nil {
		(<-u.next).close()
	}
}
