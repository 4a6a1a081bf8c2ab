package describe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/recipe"
	"paxbank/client/console/transcript"
	"paxbank/client/support/crashlog"
	"paxbank/client/support/escape"
)

// searchLimit is enough for the first build of a Java project with its downloads, and a few starts.
const searchLimit = 8 * time.Minute

// errOwnPorts is the failure of a client that has many ports, such as one for each account, but starts no servers.
var errOwnPorts = &Failure{
	NoServers: true,
	Reason:    "The client waits for input, but the ports that listen seem to be its own, and not those of servers",
}

// earlierTries is what the tries of a search have shown of the project's servers.
type earlierTries struct {
	mostPorts    int
	triedServers bool
}

// add notes a try, and reports whether its ports may be those of a client without servers. They may if the client is
// alone, and has fewer ports than an earlier try, or has them all in one process although servers were tried before.
func (e *earlierTries) add(r recipe.Recipe, bank Bank) (mayBeOwnPorts bool) {
	isAlone := slices.Equal(r.Starts(), []string{r.Start})
	hasFewerPorts := bank.Ports < e.mostPorts
	startedNoServers := e.triedServers && bank.Listeners == 1
	looksLikeOwnPorts := hasFewerPorts || startedNoServers

	e.mostPorts = max(e.mostPorts, bank.Ports)
	e.triedServers = e.triedServers || r.Servers != ""
	return isAlone && looksLikeOwnPorts
}

// finding is what a search has come to.
type finding struct {
	// recipe works, or has met the obstacle, or was not tried.
	recipe   recipe.Recipe
	obstacle error // or nil
	// prompts: the recipe's client waits for input. With an obstacle, its servers were not seen.
	prompts bool
	// doubtful are the modules that the obstacle misses, and that were not installed.
	doubtful []string
}

// search tries recipes until one works. It changes nothing in the draft. Only a person can let it install a package
// that paxbank does not know.
func (s *Recorder) search(ctx context.Context) finding {
	for approved := []string(nil); ; {
		found := s.searchWith(ctx, approved)
		if found.doubtful == nil || !s.Keyboard.Person || ctx.Err() != nil {
			return found
		}
		s.say(s.Out, "%s", mayBeForgotten(found.doubtful))
		question := fmt.Sprintf("Run `pip install %s`, and try again?", strings.Join(found.doubtful, " "))
		if agreed, _ := s.Keyboard.Agrees(ctx, s.Out, question); !agreed { // no answer is no consent
			return found
		}
		approved = append(approved, found.doubtful...)
	}
}

func mayBeForgotten(modules []string) string {
	return fmt.Sprintf("The project imports %s, and lists no such package. A file such as %s.py may have been forgotten. "+
		"A package of that name could be a stranger's.", strings.Join(modules, ", "), modules[0])
}

func (s *Recorder) searchWith(ctx context.Context, approved []string) finding {
	search := s.Source.Search(s.known()...)
	search.Approve(approved)
	r, more := search.Next()
	if !more {
		s.say(s.Out, "paxbank has found no program in %s that it could try to start.", escape.Text(s.Name))
		return finding{recipe: s.usual()}
	}

	s.say(s.Out, "paxbank tries to build and start a copy of %s, for at most %.0f minutes. Ctrl-D skips this.",
		escape.Text(s.Name), searchLimit.Minutes())
	ctx, stop := context.WithTimeout(ctx, searchLimit)
	defer stop()
	defer s.stopAtEndOfInput(ctx, stop)()

	failures := map[string]*recipe.Failure{} // by the commands, which several guesses may have in common
	last, tries, earlier := recipe.Recipe{}, 0, earlierTries{}
	for ; more; r, more = search.Next() {
		client := cmp.Or(r.Start, standInClient(r.Build))
		r = s.withGiven(r)
		commands := fmt.Sprintf("%q", r)
		if known := failures[commands]; known != nil {
			search.Failed(*known)
			continue
		}
		heading := "Try 1:"
		if tries++; tries > 1 {
			heading = fmt.Sprintf("Try %d changes this:", tries)
		}
		fmt.Fprintln(s.Out, heading)
		s.showRecipe(r, last)
		last = r

		seen, failure := s.try(ctx, r, client)
		if mayBeOwnPorts := earlier.add(r, seen.bank); mayBeOwnPorts && failure == nil {
			failure = &recipe.Failure{NoServers: true, Err: errOwnPorts}
		}

		switch {
		case ctx.Err() != nil:
			s.say(s.Out, "   Stopped before it had a result.\n")
			return s.obstacleOf(search, r)
		case failure != nil:
			s.say(s.Out, "   %s", inShort(failure.Err))
			failures[commands] = failure
			search.Failed(*failure)
		case r.Start == "":
			s.say(s.Out, "   It builds. paxbank looks for the programs that it has made.")
			search.Built(os.DirFS(seen.options.Sandbox.Work))
		default:
			return finding{recipe: s.simplest(ctx, r, seen), prompts: true}
		}
	}
	fmt.Fprintln(s.Out)
	return s.obstacleOf(search, last)
}

// obstacleOf returns the finding of a search in which nothing has worked. last is the recipe that it came to.
func (s *Recorder) obstacleOf(search *recipe.Search, last recipe.Recipe) finding {
	r, failure := search.Obstacle()
	if failure.Err == nil {
		r = last
	}
	return finding{recipe: s.withGiven(r), obstacle: failure.Err, prompts: failure.NoServers, doubtful: failure.Doubtful}
}

// simplest returns a recipe that has worked, without its servers if the client brings up as many by itself. Both sets
// would run side by side where servers can share a port.
func (s *Recorder) simplest(ctx context.Context, r recipe.Recipe, with outcome) recipe.Recipe {
	s.say(s.Out, "   This works so far: %s, and the client waits for input.", with.bank.Sight)
	defer fmt.Fprintln(s.Out)

	given := s.Draft.given()
	if len(r.Starts()) == 1 || given.Servers != nil {
		return r
	}
	o, alone := with.options, *with.options.Console
	o.Console, alone.Processes, alone.Servers = &alone, given.Processes, nil
	ctx, stop := context.WithTimeout(ctx, 2*with.took)
	defer stop()
	if without, err := s.tryOut(ctx, o); err != nil || without.Ports < with.bank.Ports {
		return r
	}

	r.Processes, r.Servers = nil, ""
	s.say(s.Out, "   The client starts the servers by itself, so it needs no other command.")
	return r
}

func (s *Recorder) showObstacle(f finding) {
	if f.obstacle == nil {
		return
	}
	heading := "No try has worked. This one most likely shows why:"
	if f.prompts {
		heading = "No try has shown that the servers come up. This one came furthest:"
	}
	s.say(s.Out, "\n%s", heading)
	s.showRecipe(f.recipe, recipe.Recipe{})
	s.showFailure(f.obstacle)
	if f.doubtful != nil {
		s.say(s.Out, "%s\n", mayBeForgotten(f.doubtful))
	}
}

// usual returns the commands that the suite or the project's paxbank.yaml have.
func (s *Recorder) usual() recipe.Recipe {
	r := recipeOf(cmp.Or(s.Known, &transcript.Console{}))
	r.Build = s.UsualBuild
	return r
}

func (s *Recorder) known() []recipe.Recipe {
	if r := s.usual(); r.Start != "" {
		return []recipe.Recipe{r}
	}
	return nil
}

// recipeOf leaves out further processes, which are not asked for again.
func recipeOf(c *transcript.Console) recipe.Recipe {
	servers := cmp.Or(c.Servers, &transcript.Process{})
	return recipe.Recipe{Build: c.Build, Servers: servers.Start, Start: c.Start, TestSet: c.TestSet}
}

// withGiven returns a recipe in which the commands that were given replace the guesses. A description without a
// build is graded with the usual one, so it is tried with that.
func (s *Recorder) withGiven(r recipe.Recipe) recipe.Recipe {
	given := recipeOf(s.Draft.given())
	r.Build = cmp.Or(given.Build, r.Build, s.UsualBuild)
	r.Servers, r.TestSet = cmp.Or(given.Servers, r.Servers), cmp.Or(given.TestSet, r.TestSet)
	return r
}

// stopAtEndOfInput calls stop at a person's Ctrl-D. A line that they type instead answers the first question.
func (s *Recorder) stopAtEndOfInput(ctx context.Context, stop func()) (end func()) {
	if !s.Keyboard.Person {
		return stop
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		switch line, err := s.Keyboard.Ask(ctx, io.Discard, ""); {
		case err == nil:
			s.typedAhead = &line
		case errors.Is(err, operator.ErrInputEnded):
			stop()
		}
	}()
	return func() {
		stop()
		<-ended
	}
}

// showRecipe prints the commands of a recipe that differ from those of the last.
func (s *Recorder) showRecipe(r, last recipe.Recipe) {
	show := func(label string, commands, before []string) {
		if !slices.Equal(commands, before) {
			fmt.Fprintf(s.Out, "   %-8s %s\n", label, escape.Text(cmp.Or(strings.Join(commands, "; "), "none")))
		}
	}
	show("build", []string{r.Build}, []string{last.Build})
	show("process", r.Processes, last.Processes)
	show("servers", []string{r.Servers}, []string{last.Servers})
	show("client", []string{r.Start}, []string{last.Start})
}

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

// inShort returns a failure with one line of its error.
func inShort(err error) string {
	reason, lines := err.Error(), []string(nil)
	if f, is := errors.AsType[*Failure](err); is {
		reason, lines = f.Reason, f.Quote.Lines
	} else if f, is := errors.AsType[*FailedBuild](err); is {
		reason, lines = f.reason(), f.quote.Lines
	}

	const maxLength = 150 // two lines of a terminal
	if len(lines) > 0 {
		reason += ": " + lines[max(0, slices.IndexFunc(lines, crashlog.Mentioned))]
	}
	text := []rune(reason)
	if len(text) > maxLength {
		text = append(text[:maxLength], '…')
	}
	return escape.Text(string(text))
}

// showFailure leaves quoted lines and paths whole, so that they can be copied.
func (s *Recorder) showFailure(err error) {
	s.keepLogsOf(err)
	for line := range strings.SplitSeq(escape.Text(err.Error()), "\n") {
		if !strings.HasPrefix(line, " ") && !strings.Contains(line, s.Session.Logs) {
			line = s.Wrap(line)
		}
		fmt.Fprintln(s.Out, line)
	}
	fmt.Fprintln(s.Out)
}

// keepLogsOf lets the logs stay after the recording if an error has the path of one.
func (s *Recorder) keepLogsOf(err error) {
	s.NamesLogs = s.NamesLogs || strings.Contains(err.Error(), s.Session.Logs)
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
