package describe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/recipe"
	"paxbank/client/console/transcript"
	"paxbank/client/support/escape"
)

// startsLimit is the time for the starts of a search, after which no further try begins. Each build has a limit of
// its own.
const startsLimit = 8 * time.Minute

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

// findCommands returns the search that was made beforehand, or else searches. It changes nothing in the draft. Only a
// person can let it install a package that paxbank does not know.
func (s *Recorder) findCommands(ctx context.Context) (found recipe.Record) {
	if s.Searched != nil && s.Draft.Base == "" {
		found = *s.Searched
		s.showSearched(found)
	} else {
		found = s.Search(ctx, nil)
	}

	var approved []string
	for found.Doubtful != nil && s.Keyboard.Person && ctx.Err() == nil {
		s.say(s.Out, "%s", mayBeForgotten(found.Doubtful))
		question := fmt.Sprintf("Run `pip install %s`, and try again?", strings.Join(found.Doubtful, " "))
		if agreed, _ := s.Keyboard.Agrees(ctx, s.Out, question); !agreed { // no answer is no consent
			break
		}
		approved = append(approved, found.Doubtful...)
		found = s.Search(ctx, approved)
	}
	return found
}

// Search tries recipes until one works, and shows each try. approved are packages that it may install besides.
func (s *Recorder) Search(ctx context.Context, approved []string) recipe.Record {
	run := &searchRun{Recorder: s, guesses: s.Source.Search(s.known()...), failures: map[string]*recipe.Failure{}}
	run.guesses.Approve(approved)
	if _, more := run.guesses.Next(); !more {
		s.showNoProgram()
		return recipe.Record{Recipe: s.usual(), Result: recipe.NoProgram}
	}

	s.say(s.Out, "paxbank tries to build and start a copy of %s. Ctrl-D skips this.", escape.Text(s.Name))
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	defer s.stopAtEndOfInput(ctx, stop)()
	defer fmt.Fprintln(s.Out)

	for guess, more := run.guesses.Next(); more && run.starting < startsLimit; guess, more = run.guesses.Next() {
		if hasEnded := run.take(ctx, guess); hasEnded {
			return run.record
		}
	}
	run.noteObstacle()
	return run.record
}

// searchRun is one search.
type searchRun struct {
	*Recorder
	guesses  *recipe.Search
	record   recipe.Record
	failures map[string]*recipe.Failure // by the commands, which several guesses may have in common
	earlier  earlierTries
	starting time.Duration // of all starts
}

// take tries a guess, and reports whether the search ends with it.
func (r *searchRun) take(ctx context.Context, guess recipe.Recipe) (hasEnded bool) {
	client := cmp.Or(guess.Start, standInClient(guess.Build))
	guess = r.withGiven(guess)
	commands := fmt.Sprintf("%q", guess)
	if known := r.failures[commands]; known != nil {
		r.guesses.Failed(*known)
		return false
	}

	r.record.Tries, r.record.Recipe = append(r.record.Tries, recipe.Try{Recipe: guess}), guess
	r.showTry(r.record.Tries)
	seen, failure := r.try(ctx, guess, client)
	r.starting += seen.took
	if mayBeOwnPorts := r.earlier.add(guess, seen.bank); mayBeOwnPorts && failure == nil {
		failure = &recipe.Failure{NoServers: true, Err: errOwnPorts}
	}

	switch {
	case ctx.Err() != nil:
		r.noteEnding("Stopped before it had a result.")
		r.noteObstacle()
		r.record.Result = recipe.Stopped
		return true
	case failure != nil:
		r.noteEnding(inShort(failure.Err))
		r.failures[commands] = failure
		r.guesses.Failed(*failure)
		return false
	case guess.Start == "":
		r.noteEnding("It builds. paxbank looks for the programs that it has made.")
		r.guesses.Built(os.DirFS(seen.options.Sandbox.Work))
		return false
	}

	r.noteEnding(fmt.Sprintf("This works so far: %s, and the client waits for input.", seen.bank.Sight))
	r.record.Recipe, r.record.Result = r.simplest(ctx, guess, seen), recipe.Works
	if ctx.Err() != nil && !r.Keyboard.Person { // it may have servers too many
		r.record.Result = recipe.Stopped
	}
	return true
}

// noteEnding notes and shows how the last try has ended.
func (r *searchRun) noteEnding(ending string) {
	r.record.Tries[len(r.record.Tries)-1].Ending = ending
	r.say(r.Out, "   %s", ending)
}

// noteObstacle completes the record of a search in which nothing has worked.
func (r *searchRun) noteObstacle() {
	guess, failure := r.guesses.Obstacle()
	r.record.Result, r.record.Doubtful = resultOf(failure), failure.Doubtful
	if failure.Err != nil {
		r.record.Recipe, r.record.Obstacle = r.withGiven(guess), failure.Err.Error()
	}
}

func resultOf(f recipe.Failure) recipe.Result {
	build, hasOutput := errors.AsType[*FailedBuild](f.Err)
	switch {
	case f.Err == nil:
		return recipe.NoProgram
	case f.Final:
		return recipe.OverLimit
	case f.NoServers:
		return recipe.NoServers
	case f.Doubtful != nil:
		return recipe.LacksModule
	case hasOutput && build.LacksDownload:
		return recipe.NoDownload
	case f.Step == recipe.BuildStep:
		return recipe.BuildFails
	}
	return recipe.StartFails
}

// simplest returns a recipe that has worked, without its servers if the client brings up as many by itself. Both sets
// would run side by side where servers can share a port.
func (s *Recorder) simplest(ctx context.Context, r recipe.Recipe, with outcome) recipe.Recipe {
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
