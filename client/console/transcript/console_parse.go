package transcript

import (
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"

	"go.yaml.in/yaml/v4"

	"paxbank/internal/yamlfile"
)

// consoleFields are those of a description, in the order in which an error lists them.
var consoleFields = strings.Fields(`build start prompt next first_set ask answers deadline replicas set item node balance view
	dir env setup processes servers port open_ports testset restart ready load type read_from
	done silence on_timeout timeout settle tables read outcome performance listening forms confirmed numbering
	accounts between_sets set_numbers`)

// ParseConsole reads the description of a console. The error lists everything that is wrong, with
// lines.
func ParseConsole(name string, data []byte) (*Console, error) {
	r := &consoleReader{file: yamlfile.Reader{Name: name}}
	root := r.file.Document(data)
	if root == nil {
		return nil, r.file.Err()
	}
	r.f = r.file.Mapping(root, "the console", consoleFields...)

	c := &Console{Deadline: DefaultDeadline}
	r.file.Text(r.f, "build", &c.Build)
	r.file.Text(r.f, "start", &c.Start)
	c.Prompt = r.pattern("prompt", false)

	// Commands name processes, and the default of `restart` depends on both.
	r.processes(c)
	r.commands(c)
	r.choices(c)
	r.accounts(c)
	r.ask(c)
	r.answers(c)
	r.restart(c)
	r.listening(c)
	r.linePatterns(c)
	r.waits(c)
	r.readingPatterns(c)
	return c, r.file.Err()
}

type consoleReader struct {
	file yamlfile.Reader
	f    yamlfile.Fields
}

// choices reads the fields that have one of a few words. The first word is the default.
func (r *consoleReader) choices(c *Console) {
	choice := func(key string, words ...string) string {
		chosen := words[0]
		r.file.Choice(r.f, key, &chosen, words...)
		return chosen
	}
	c.ChangedOnly = choice("tables", "all", "changed") == "changed"
	c.RunsFirst = choice("first_set", "typed", "runs") == "runs" || c.RunsFirst
	c.OneReplica = choice("replicas", "all", "one") == "one"
	c.SetInEveryRow = choice("set_numbers", "as_written", "every_row") == "every_row"
	c.Unconfirmed = choice("confirmed", "yes", "no") == "no"

	r.file.Choice(r.f, "numbering", (*string)(&c.numbering),
		string(fromOne), string(fromZero), string(perClusterFromOne), string(perClusterFromZero))
}

// waits reads how long is waited, and for what.
func (r *consoleReader) waits(c *Console) {
	r.duration(r.f, "deadline", &c.Deadline)
	r.duration(r.f, "ready", &c.Ready)
	r.duration(r.f, "silence", &c.Silence)
	r.duration(r.f, "timeout", &c.Timeout)
	r.duration(r.f, "settle", &c.Settle)
	if c.Timeout != 0 && c.OnTimeout == nil {
		r.file.Bad(r.f["timeout"].Line, "timeout needs on_timeout, which is typed then; the time that a set may take is deadline")
	}
	c.Done = r.pattern("done", false)
}

func (r *consoleReader) readingPatterns(c *Console) {
	c.setPart = r.pattern("set", true)
	c.itemPart = r.pattern("item", true)
	c.nodePart = r.pattern("node", true)
	c.balance = r.pattern("balance", true)
	c.view = r.pattern("view", false)
	if c.balance != nil && c.balance.SubexpIndex("balance") < 0 {
		r.file.Bad(r.f["balance"].Line, "balance: name the balance, as in (?P<balance>-?[0-9]+)")
	}
	c.reads = r.patterns("read", "item")
	c.performance = r.patterns("performance")
	c.outcomes = r.patterns("outcome", "from", "to", "outcome")
}

// pattern returns a regular expression, or nil. captures: it must have a group.
func (r *consoleReader) pattern(key string, captures bool) *regexp.Regexp {
	text := ""
	if r.file.Text(r.f, key, &text); text == "" {
		return nil
	}
	return r.compile(r.f[key].Line, key, text, captures)
}

// patterns reads one or several patterns that must have the named groups.
func (r *consoleReader) patterns(key string, groups ...string) (all []*regexp.Regexp) {
	for _, n := range r.oneOrMore(r.f[key], key) {
		p := r.compile(n.Line, key, n.Value, false)
		if p == nil {
			continue
		}
		for _, name := range groups {
			if p.SubexpIndex(name) < 0 {
				r.file.Bad(n.Line, `%s: the pattern needs a group (?P<%s>\w+)`, key, name)
			}
		}
		all = append(all, p)
	}
	return all
}

func (r *consoleReader) compile(line int, key, text string, captures bool) *regexp.Regexp {
	p, err := regexp.Compile("(?m)" + text)
	switch {
	case err != nil:
		r.file.Bad(line, "%s: %s", key, strings.Replace(err.Error(), "(?m)", "", 1))
		return nil
	case captures && p.NumSubexp() == 0:
		r.file.Bad(line, "%s: put what is to be read in parentheses", key)
	case !captures && p.MatchString(""):
		r.file.Bad(line, "%s: the pattern matches everything", key)
	}
	return p
}

func (r *consoleReader) restart(c *Console) {
	restart := "after_crash"
	if c.RunsInCopy() && c.TakesTestSet() {
		restart = "each_set"
	}
	r.file.Choice(r.f, "restart", &restart, "each_set", "after_crash")
	c.RestartEachSet = restart == "each_set" || c.SkipNext // nothing else would reset the bank
}

func (r *consoleReader) duration(f yamlfile.Fields, key string, to *time.Duration) {
	if n := f[key]; n != nil {
		d, err := time.ParseDuration(n.Value)
		if err != nil || d < 100*time.Millisecond || d > time.Hour {
			r.file.Bad(n.Line, "%s must be a time from 100ms to 1h, got %q", key, n.Value)
		}
		*to = d
	}
}

func (r *consoleReader) linePatterns(c *Console) {
	n := r.f["forms"]
	if n == nil {
		return
	}
	c.LinePatterns = LinePatterns{}
	r.file.Pairs(n, "forms", "a mapping of patterns to yes or no", func(key, value *yaml.Node) {
		if value.Value != "yes" && value.Value != "no" {
			r.file.Bad(key.Line, "forms: say yes if %q shows a balance, and no if it does not", key.Value)
		}
		c.LinePatterns[key.Value] = value.Value == "yes"
	})
}

func (r *consoleReader) oneOrMore(n *yaml.Node, what string) []*yaml.Node {
	if n == nil || n.Kind == yaml.SequenceNode {
		return r.file.List(n, what)
	}
	return []*yaml.Node{n}
}
