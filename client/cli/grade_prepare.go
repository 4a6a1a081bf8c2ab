package cli

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/recipe"
	"paxbank/client/grade"
	"paxbank/client/grade/build"
	"paxbank/client/grade/gradebook"
	"paxbank/client/support/escape"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
)

// prepareClass builds the projects of a grading that lack a description, and searches for their commands. No score
// depends on that. began is the start of the grading, whose budget it shares.
func prepareClass(ctx context.Context, d *cli, o grade.Options, class *gradebook.Class, began time.Time) error {
	names := grade.ToPrepare(class)
	if _, err := o.Suite.ConsolePlan(); names == nil || err != nil || ctx.Err() != nil {
		return nil
	}
	if o.Sandbox == sandbox.None {
		d.note("without a sandbox, paxbank tries no commands that it has only guessed: `describe` does so in your sight")
		return nil
	}

	o.Progress = ticking(o.Progress) // a build may be silent for minutes
	p := &preparation{d: d, options: o, total: len(names)}
	for i, name := range names {
		isSpent := o.Budget > 0 && time.Since(began) >= o.Budget
		if isSpent || ctx.Err() != nil {
			class.Spent = class.Spent || isSpent
			break
		}
		p.position = i + 1
		if err := p.prepare(ctx, name); err != nil {
			d.note("%s could not be prepared: %v", escape.Text(name), err)
		}
	}
	o.Progress("")
	return grade.ShowSearches(class)
}

// preparation is the work on one class.
type preparation struct {
	d               *cli
	options         grade.Options
	position, total int
	isAnnounced     bool
}

// prepare searches for the commands of one project, unless a stored search holds.
func (p *preparation) prepare(ctx context.Context, name string) error {
	place := fmt.Sprintf("%d of %d: %s", p.position, p.total, escape.Text(name))
	o := p.options
	o.Progress = func(step string) {
		if step != "" {
			p.options.Progress("preparing " + place + ": " + strings.TrimPrefix(step, escape.Text(name)+": "))
		}
	}
	o.Again = false // a search has several builds, and the cached one serves the next
	w, err := openWorkshop(o, name, true)
	if err != nil {
		return err
	}
	defer w.close()

	stored := w.opened.Searched()
	mayGetDownloads := stored != nil && stored.Result == recipe.NoDownload && o.Fetch
	if stored != nil && !mayGetDownloads && !p.options.Again {
		return nil
	}
	p.announce()
	found, err := p.search(ctx, w, o.Progress)
	if err != nil || found.Result == recipe.Stopped {
		return err
	}

	cause, _ := found.Result.Explain()
	p.options.Progress("")
	p.d.note("prepared %s: %s", place, cause)
	return w.opened.StoreSearch(found)
}

func (p *preparation) search(ctx context.Context, w *workshop, progress func(string)) (recipe.Record, error) {
	nobody := operator.NewKeyboard(strings.NewReader(""), false)
	defer nobody.Close()
	s, err := p.d.newRecorder(w.opened.Plan, w.project(), nobody, "", "")
	if err != nil {
		return recipe.Record{}, err
	}
	defer s.close(p.d)

	s.Out, s.Session.Progress = io.Discard, progress
	if s.Session.Logs, err = w.opened.BeginSearch(); err != nil {
		return recipe.Record{}, err
	}
	return s.Search(ctx, nil), nil
}

// announce says what follows, before the first search.
func (p *preparation) announce() {
	if p.isAnnounced {
		return
	}
	p.isAnnounced = true
	p.options.Progress("")
	left := p.total - p.position + 1
	p.d.note("The grades are written. Now paxbank builds and starts up to %s without a description, so that `describe` need not wait. "+
		"After Ctrl-C, the same command goes on.", textfmt.Count(left, "project"))

	if room := build.Room(p.options.Dependencies); room < int64(left)*build.JavaBuildSize {
		p.d.note("The cached builds have room for %s, and one in Java often takes %s. What does not fit is built again each time: "+
			"free some space, or name another disk with --dependencies.", textfmt.Size(room), textfmt.Size(build.JavaBuildSize))
	}
}
