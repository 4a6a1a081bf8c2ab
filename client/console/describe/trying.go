package describe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/recipe"
)

// outcome is what a try has shown.
type outcome struct {
	options operator.Options // with the description and the built copy
	bank    Bank
	took    time.Duration // to start
}

// try returns no failure if a recipe builds, its servers come up, and its client waits for input. A recipe without
// Start is only built, as it would be for the command client.
func (s *Recorder) try(ctx context.Context, r recipe.Recipe, client string) (seen outcome, _ *recipe.Failure) {
	d, whole := &Draft{Base: s.Draft.Base}, r
	whole.Start = client
	err := d.take(whole)
	if err == nil {
		_, err = d.replaceGradleTasks(r.Build, s.Session.Topology)
	}
	o := s.Session
	if o.Console = d.given(); err == nil {
		o.Sandbox, err = s.build(ctx, o.Console.Build, d)
	}
	if err != nil {
		return seen, &recipe.Failure{Step: recipe.BuildStep, Output: err.Error(), Err: err}
	}
	if seen.options = o; r.Start == "" {
		return seen, nil
	}

	began := time.Now()
	seen.bank, err = s.tryOut(ctx, o)
	if seen.took = time.Since(began); err == nil {
		return seen, nil
	}
	failure := &recipe.Failure{Step: len(r.Starts()) - 1, Output: err.Error(), Seen: seen.bank.Seen, Err: err}
	if f, is := errors.AsType[*Failure](err); is {
		failure.Step = max(0, f.Command-len(s.Draft.given().Processes))
		failure.NoServers, failure.Final = f.NoServers, f.OverLimit
	}
	return seen, failure
}

func (s *Recorder) tryOut(ctx context.Context, o operator.Options) (Bank, error) {
	o.Logs = s.newLogs()
	if o.Progress != nil {
		o.Progress("starting")
		defer o.Progress("")
	}
	return Start(ctx, o)
}

// newLogs returns the directory for the logs of one build or one start.
func (s *Recorder) newLogs() string {
	s.logs++
	return filepath.Join(s.Session.Logs, fmt.Sprintf("try-%d", s.logs))
}

// take sets the commands of a recipe.
func (d *Draft) take(r recipe.Recipe) error {
	for _, command := range r.Processes {
		if err := d.setCommand("process", command); err != nil {
			return err
		}
	}
	_ = d.setCommand("testset", r.TestSet) // a path that no description may have was a wrong guess
	return cmp.Or(d.setCommand("build", r.Build), d.setCommand("servers", r.Servers), d.setCommand("start", r.Start))
}

// FailedBuild is an error of Project.Build that has the output of the build.
type FailedBuild struct {
	// Cause is what the output does not say, such as that a download was refused or the time was up. It may be "".
	Cause, Output string
	// LacksDownload: it may work once it gets one.
	LacksDownload bool

	quote Quote
}

func (f *FailedBuild) Error() string {
	return f.reason() + cmp.Or(f.quote.String(), ".")
}

func (f *FailedBuild) reason() string {
	if f.Cause == "" {
		return "The build failed"
	}
	return "The build failed (" + f.Cause + ")"
}

// keepLog writes the output into a directory, since the copy that was built is soon removed.
func (f *FailedBuild) keepLog(dir string) error {
	path := filepath.Join(dir, "build.log")
	f.quote = QuoteOf(f.Output, path)
	return errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(path, []byte(f.Output), 0o644))
}

// explainStart returns a better error for a program that has ended before anything was typed. It starts the program
// once more, since the files of a recording are gone with it.
func (s *Recorder) explainStart(ctx context.Context, o operator.Options, err error) error {
	_, again := s.tryOut(ctx, o)
	f, failedAgain := errors.AsType[*Failure](again)
	if !failedAgain || f.NoServers || operator.NamesMissingPackages(err) {
		return err
	}
	return f
}
