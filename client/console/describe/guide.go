package describe

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/support/escape"
)

const startHelp = `Lines that begin with @ and a blank are for paxbank:
  @ ls TEXT, @ cat FILE list the project's files, or show one
  @ setup: COMMAND      add a step before every start
  @ process: COMMAND    add a process that starts before the servers
  @ testset: PATH       the program reads its test file from this fixed path
  @ set_numbers: every_row   it needs the number of the set in every row
  @ FIELD: VALUE        set another field of the description, such as start,
                        dir, port or env. @ FIELD: alone removes the field`

const help = startHelp + `
  @ ready: 5s           pause this long before the first set
  @ undo                start the program again, without your last line
  @ restart             start the program again, and forget what was typed
  @ show                show the description so far
To explain what the program has just printed:
  @ A is 9 on n1        it showed this balance
  @ pick                label its numbers; then @ 3 says that 3 is a balance
  @ read A is 9         it gave this answer to a read of the set
  @ committed: WORDS    these words mean that a transfer has committed
  @ refused: WORDS      these words mean that a transfer was refused
  @ done: WORDS         these words mean that a set has ended
  @ view: WORDS         these words begin a line about a new leader
While paxbank operates the program:
  @ go                  the program is ready: go on
  @ other               try the next most likely description
  @ back                operate the program yourself again
To type into a server, begin the line with its name: @n1 PrintDB`

// guide shows what is read of a session, and takes the person's corrections.
type guide struct {
	*Recorder
	interrupted <-chan struct{}
	records     bool              // the person operates the program
	offer       *transcript.Offer // or nil
	hinted      map[string]bool   // what was said once
}

var balanceExample = regexp.MustCompile(
	`(?i)^(read )?(?:item )?(\w+) (?:is|has|=) (-?\d+)(?: (?:on|at) (?:node |server )?(\S+))?$`)

// Handle returns only the error that starts the program again. The person hears of others.
func (g *guide) Handle(out io.Writer, line string, r *transcript.Recording) error {
	if g.browse(out, strings.TrimSpace(line[1:])) {
		return nil
	}
	g.keep(r, true)
	err := g.obey(out, strings.TrimSpace(line[1:]), transcript.NewTeacher(r, g.Run, g.Draft.Base))
	if err != nil && !errors.Is(err, operator.ErrChanged) {
		g.say(out, "[paxbank] %s", escape.Text(err.Error()))
		return nil
	}
	return err
}

func (g *guide) obey(out io.Writer, line string, teacher *transcript.Teacher) error {
	if label, err := strconv.Atoi(line); err == nil && g.offer != nil {
		fields, err := teacher.Pick(g.offer, label)
		return g.learnBalances(out, fields, err)
	}
	if m := balanceExample.FindStringSubmatch(line); m != nil {
		return g.example(out, teacher, m[1] != "", m[2], m[3], m[4])
	}
	if m := fieldChange.FindStringSubmatch(line); m != nil {
		return g.field(out, teacher, m[1], m[2])
	}
	switch line {
	case "pick":
		return g.pick(out, teacher)
	case "undo":
		return g.undo()
	case "restart":
		if err := g.setAside(); err != nil {
			return err
		}
		g.Draft.Recording, g.Draft.Removed, g.proposal = nil, nil, nil
		return operator.ErrChanged
	case "show":
		g.propose()
		fmt.Fprint(out, escape.Text(g.Unconfirmed().YAML("")))
	default:
		fmt.Fprintln(out, help)
	}
	return nil
}

// undo forgets the last typed line, which would otherwise be learned as a step of every run.
func (g *guide) undo() error {
	if len(g.Draft.typed()) == 0 {
		return errors.New("nothing has been typed into the program yet")
	}
	g.Draft.Recording, g.proposal = g.Draft.Recording.WithoutLastLine(), nil
	return operator.ErrChanged
}

func (g *guide) pick(out io.Writer, teacher *transcript.Teacher) error {
	if g.offer = teacher.Offer(); g.offer == nil {
		return errors.New("the program's last answer has no number to pick")
	}
	fmt.Fprintln(out, escape.Text(strings.Join(g.offer.Lines, "\n")))
	g.say(out, "[paxbank] Which is a balance? Type its label, as in `@ 3`. Choose one that a transfer has changed.")
	return nil
}

func (g *guide) example(out io.Writer, teacher *transcript.Teacher, read bool, item, number, node string) error {
	balance, err := strconv.ParseInt(number, 10, 64)
	if err != nil {
		return fmt.Errorf("%s is too large for a balance", number)
	}
	if read {
		pattern, err := teacher.Read(item, balance)
		return g.learnPattern(out, "read", pattern, err)
	}
	fields, err := teacher.Balance(item, balance, node)
	return g.learnBalances(out, fields, err)
}

// field takes an example of an outcome or a view, or the value of any other field.
func (g *guide) field(out io.Writer, teacher *transcript.Teacher, key, value string) error {
	words := unquoted(value)
	switch {
	case words == "" && slices.Contains([]string{"committed", "refused", "view"}, key):
		return fmt.Errorf("after %s: type the words that the program has printed", key)
	case key == "committed" || key == "refused":
		pattern, err := teacher.Outcome(words, key == "committed")
		return g.learnPattern(out, "outcome", pattern, err)
	case key == "view":
		f, err := teacher.View(words)
		if err != nil {
			return err
		}
		return g.learn(out, f)
	case key == "done" && words != "" && strings.Contains(g.Draft.Recording.Text(), words):
		return cmp.Or(g.Draft.set(transcript.TextField(key, operator.PatternOf(words))), operator.ErrChanged)
	}
	if err := g.changeField(key, value); err != nil {
		return err
	}
	if g.proposal != nil { // which is what gets saved
		g.propose()
	}
	if g.records && slices.Contains(forLaterRuns, key) {
		g.say(out, "[paxbank] `%s` is changed. The program needs no new start for that.", key)
		return g.save()
	}
	return operator.ErrChanged
}

// forLaterRuns are fields that do not affect a program which a person operates. They need no new start, which may take
// minutes.
var forLaterRuns = []string{"restart", "settle", "read", "outcome", "performance", "tables"}

func (g *guide) learnPattern(out io.Writer, key, pattern string, err error) error {
	if err != nil {
		return err
	}
	if g.Draft.Taught == nil {
		g.Draft.Taught = map[string][]string{}
	}
	// The first pattern that matches counts, and a correction comes later.
	g.Draft.Taught[key] = slices.Insert(g.Draft.Taught[key], 0, pattern)
	return g.learn(out, transcript.PatternsField(key, g.Draft.Taught[key]))
}

// learn takes a field about outcomes, reads or views, and shows what is read with it.
func (g *guide) learn(out io.Writer, f transcript.Field) error {
	if err := g.Draft.set(f); err != nil {
		return err
	}
	g.propose()
	g.say(out, "[paxbank] %s", escape.Text(transcript.NewTeacher(g.Draft.Recording, g.Run, g.Draft.Base).Reports()))
	return g.save()
}

// learnBalances replaces all that an earlier example has taught.
func (g *guide) learnBalances(out io.Writer, fields []transcript.Field, err error) error {
	if err != nil {
		return err
	}
	var none []transcript.Field
	for _, key := range []string{"balance", "node", "item", "replicas"} {
		none = append(none, transcript.TextField(key, ""))
	}
	if err := g.Draft.set(append(none, fields...)...); err != nil {
		return err
	}
	g.propose()
	if glance := g.proposal.Glance(); glance.Balances != nil {
		g.tell(out, &glance)
	} else {
		g.say(out, "[paxbank] From now on, such lines are read as balances. Print some again to check.")
	}
	return g.save()
}
