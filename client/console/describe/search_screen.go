package describe

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/console/recipe"
	"paxbank/client/support/crashlog"
	"paxbank/client/support/escape"
)

// showSearched shows a search that was made beforehand. Of one that has worked, the commands are enough.
func (s *Recorder) showSearched(found recipe.Record) {
	switch found.Result {
	case recipe.Works:
		s.say(s.Out, "paxbank has built and started %s beforehand, and suggests those commands.", escape.Text(s.Name))
	case recipe.NoProgram:
		s.showNoProgram()
	default:
		s.say(s.Out, "paxbank has tried to build and start %s beforehand.", escape.Text(s.Name))
		for i, try := range found.Tries {
			s.showTry(found.Tries[:i+1])
			s.say(s.Out, "   %s", escape.Text(try.Ending))
		}
		fmt.Fprintln(s.Out)
	}
}

func (s *Recorder) showNoProgram() {
	s.say(s.Out, "paxbank has found no program in %s that it could try to start.", escape.Text(s.Name))
}

// showTry shows the commands of the last of some tries.
func (s *Recorder) showTry(tries []recipe.Try) {
	last := len(tries) - 1
	if last == 0 {
		fmt.Fprintln(s.Out, "Try 1:")
		s.showRecipe(tries[0].Recipe, recipe.Recipe{})
		return
	}
	fmt.Fprintf(s.Out, "Try %d changes this:\n", len(tries))
	s.showRecipe(tries[last].Recipe, tries[last-1].Recipe)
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

func (s *Recorder) showObstacle(found recipe.Record) {
	if found.Obstacle == "" {
		return
	}
	heading := "No try has worked. This one most likely shows why:"
	if found.Prompts() {
		heading = "No try has shown that the servers come up. This one came furthest:"
	}
	s.say(s.Out, "\n%s", heading)
	s.showRecipe(found.Recipe, recipe.Recipe{})
	s.showFailure(errors.New(found.Obstacle))
	if found.Doubtful != nil {
		s.say(s.Out, "%s\n", mayBeForgotten(found.Doubtful))
	}
}

func mayBeForgotten(modules []string) string {
	return fmt.Sprintf("The project imports %s, and lists no such package. A file such as %s.py may have been forgotten. "+
		"A package of that name could be a stranger's.", strings.Join(modules, ", "), modules[0])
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
		at := max(0, slices.IndexFunc(lines, crashlog.Mentioned))
		if last := len(lines) - 1; strings.HasPrefix(lines[last], "Caused by") {
			at = last
		}
		reason += ": " + lines[at]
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
		if !strings.HasPrefix(line, " ") && !strings.HasPrefix(line, wholeLog) && !strings.Contains(line, s.Session.Logs) {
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
