package describe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/console/operator"
	"paxbank/client/console/recipe"
	"paxbank/client/console/transcript"
	"paxbank/client/support/escape"
)

// howToAnswer and besides say what a person can type at a question.
const (
	howToAnswer = "Press Enter for the suggestion in brackets, or type - for no command."
	besides     = "You can also type:\n" +
		"  @ process: COMMAND    to add a process, such as a relay or a database\n" +
		"  @ setup: COMMAND      to add a step before every start\n" +
		"  @ cat FILE            to see a file of the project"
)

// ErrNoCommands reports that it is not known how the program starts.
var ErrNoCommands = errors.New("the input ended: give the commands with --build, --servers and --start")

// ErrCommand reports an answer that makes no valid description.
var ErrCommand = errors.New("that answer cannot be used")

var errNoClient = errors.New("a command must start the client")

// completeCommands prepares the commands of a new recording.
func (s *Recorder) completeCommands(ctx context.Context) error {
	switch onlyFlags := s.Draft.Base == s.Draft.Flags && s.Draft.Recording == nil; {
	case s.Draft.given().Start == "":
		return s.askCommands(ctx)
	case onlyFlags:
		return s.replaceGradleTasks()
	}
	return nil
}

// askCommands asks for the commands that the draft lacks. A script that answers on a pipe cannot see a suggestion, so
// its empty answers keep their meaning, and paxbank searches only if they leave the client without a command.
func (s *Recorder) askCommands(ctx context.Context) error {
	found := recipe.Record{Recipe: s.usual()}
	switch {
	case s.Keyboard.Person && s.MayTry:
		found = s.findCommands(ctx)
	case s.Keyboard.Person:
		found.Recipe.Build = cmp.Or(s.UsualBuild, s.Source.LikelyBuild())
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}

	if found.Result == recipe.Works {
		s.say(s.Out, "%s", howToAnswer)
	} else {
		s.showProject()
		s.showObstacle(found)
		s.say(s.Out, "%s %s", howToAnswer, besides)
	}
	given := s.Draft.given()
	err := s.ask(ctx, given.Build == "", given.Servers == nil, found.Recipe)
	if errors.Is(err, errNoClient) && s.MayTry {
		if found = s.findCommands(ctx); found.Prompts() {
			err = s.Draft.take(found.Recipe)
		}
		s.showObstacle(found)
	}
	if err != nil {
		return err
	}
	return s.replaceGradleTasks()
}

// correctCommands asks for all commands again.
func (s *Recorder) correctCommands(ctx context.Context) error {
	current := recipeOf(s.Draft.given())
	current.Build = s.buildCommand()
	return s.ask(ctx, true, true, current)
}

// ask asks until the answers make a valid description. Scripts rely on the order of the questions.
func (s *Recorder) ask(ctx context.Context, build, servers bool, suggested recipe.Recipe) error {
	var err error
	one := func(key, question, suggestion string) (answer string) {
		if err == nil {
			answer, err = s.askField(ctx, key, question, suggestion)
		}
		return answer
	}

	if build {
		s.UsualBuild = one("build", "Command that builds it", suggested.Build)
	}
	for _, command := range suggested.Processes {
		one("process", "Command that starts a further process, before the others", command)
	}
	if servers {
		one("servers", "Command that starts one server, with {number} for its number (none if the client starts them)",
			suggested.Servers)
	}
	start := one("start", "Command that starts the client, with {testset} for the test file", suggested.Start)
	if !strings.Contains(start, transcript.TestSetPlace) && (s.Draft.given().TestSet == "" || s.built != nil) {
		one("testset", "Path from which it reads the test file, if its source has one", suggested.TestSet)
	}

	if errors.Is(err, operator.ErrInputEnded) {
		return ErrNoCommands
	}
	return err
}

// askField sets a field. A person is asked again until the answer is valid.
func (s *Recorder) askField(ctx context.Context, key, question, suggestion string) (string, error) {
	for {
		answer, err := s.answer(ctx, question, suggestion)
		if err != nil {
			return "", err
		}
		if err = s.Draft.setCommand(key, answer); err == nil {
			return answer, nil
		}
		if err = fmt.Errorf("%w: %w", ErrCommand, err); !s.Keyboard.Person {
			return "", err
		}
		s.say(s.Out, "%s", escape.Text(err.Error()))
		if answer == suggestion { // or Enter would never get on
			suggestion = ""
		}
	}
}

// answer asks one question. A line such as `@ setup: mkdir data` sets that field, and the question comes again.
func (s *Recorder) answer(ctx context.Context, question, suggestion string) (string, error) {
	prompt := fmt.Sprintf("%s [%s]: ", question, escape.Text(suggestion))
	if s.Keyboard.Person { // a command needs the width of the screen
		prompt = fmt.Sprintf("%s\n[%s] ", s.Wrap(question+":"), escape.Text(suggestion))
	}
	line, err := s.readLine(ctx, prompt)
	for err == nil && operator.IsForPaxbank(line) {
		s.obeyAtQuestion(strings.TrimSpace(line[1:]))
		line, err = s.readLine(ctx, prompt)
	}
	if line == "-" {
		return "", err
	}
	return cmp.Or(withNumbered(line, s.numbered()), suggestion), err
}

func (s *Recorder) readLine(ctx context.Context, prompt string) (string, error) {
	line := s.typedAhead
	if line == nil {
		return s.Keyboard.Ask(ctx, s.Out, prompt)
	}
	s.typedAhead = nil
	fmt.Fprintln(s.Out, prompt+*line)
	return *line, nil
}

func (s *Recorder) obeyAtQuestion(line string) {
	m := fieldChange.FindStringSubmatch(line)
	switch {
	case s.browse(s.Out, line):
	case m == nil:
		fmt.Fprintln(s.Out, startHelp)
	default:
		if err := s.changeField(m[1], m[2]); err != nil {
			s.say(s.Out, "%s", escape.Text(err.Error()))
		}
	}
}

// changeField takes `@ key: value`, where a number may stand for a command.
func (s *Recorder) changeField(key, value string) error {
	if slices.Contains([]string{"build", "setup", "process", "servers", "start"}, key) {
		value = withNumbered(value, s.numbered())
	}
	err := s.Draft.changeTyped(key, value)
	if err == nil && key == "build" {
		s.built, s.UsualBuild = nil, value
	}
	return err
}

// setCommand leaves a field as it is if it has this command, since it may say more, such as when servers are ready.
func (d *Draft) setCommand(key, command string) error {
	switch servers := d.given().Servers; {
	case key == "start" && command == "":
		return errNoClient
	case key == "process" && command != "":
		return d.addProcess(operator.Quoted(command))
	case key == "servers" && servers != nil && servers.Start == command:
		return nil
	case key == "servers" && strings.Contains(command, "{port") && d.given().Ports == nil:
		return errors.New("for {port}, first type the port of the first node, as in `@ port: 5001`")
	}
	return d.set(transcript.TextField(key, command))
}
