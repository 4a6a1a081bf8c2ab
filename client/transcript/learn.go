package transcript

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/check"
	"paxbank/client/testset"
)

// Recording is a session that a person had with a console.
type Recording struct {
	Typed []Typed
	After string // what was printed after the last line was typed
}

// Typed is a line that was typed, and what the program had printed since the one before.
type Typed struct{ Before, Line string }

// Text returns the session as it is on the screen.
func (r *Recording) Text() string {
	var b strings.Builder
	echo := ""
	for _, t := range r.Typed {
		b.WriteString(withoutEcho(t.Before, echo) + t.Line + "\n")
		echo = t.Line
	}
	return b.String() + withoutEcho(r.After, echo)
}

// withoutEcho removes what the terminal has repeated of a line that was typed.
func withoutEcho(printed, typed string) string {
	rest := strings.TrimLeft(strings.TrimPrefix(printed, typed), "\r")
	if printed == rest && typed != "" { // nothing was repeated
		return printed
	}
	return strings.TrimPrefix(rest, "\n")
}

// Proposal is a description that was learned, and what a session shows when it is read by it.
type Proposal struct {
	Console *Console
	Fields  []Field
	// Read has, by set, the number of balances that were read. Right and Wrong are those that are, and are
	// not, what the test set gives.
	Read, Right, Wrong []int
	Verdicts           []check.SetVerdict

	oneReplica bool // balances were read, and no item of a replicated bank on two nodes
}

// Field is a field of a description, with what speaks for it.
type Field struct {
	Text string // YAML
	Sure bool
	Why  string
}

// YAML returns the description.
func (p *Proposal) YAML(start string) string {
	var b strings.Builder
	if start != "" {
		fmt.Fprintf(&b, "start: %s\n", scalar(start))
	}
	for _, f := range p.Fields {
		word := "guess"
		if f.Sure {
			word = "sure"
		}
		fmt.Fprintf(&b, "%-40s # %s: %s\n", f.Text, word, f.Why)
	}
	return b.String()
}

var plainScalar = regexp.MustCompile(`^[A-Za-z0-9./][A-Za-z0-9_./-]*( [A-Za-z0-9_./-]+)*$`)

// scalar returns a string in YAML.
func scalar(s string) string {
	if plainScalar.MatchString(s) && s != "null" {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", "''") + "'"
}

func typedScalar(s string) string {
	if s == "" {
		return enter
	}
	return scalar(s)
}

// maxPrompts is the number of lines in a saved output that are tried as prompts.
const maxPrompts = 12

// LearnText learns from a saved output, such as one of script(1). What was typed is found by lines
// that begin alike.
func LearnText(text string, run *Run) *Proposal {
	count := map[string]int{}
	names := &reading{t: run.On[0], items: run.On[0].ItemsByName()}
	lines := slices.Collect(strings.Lines(Plain(text)))
	for i := range lines {
		lines[i] = visible(lines[i])
		if m := asked.FindStringSubmatch(lines[i]); m != nil {
			word := strings.Trim(m[1], " :=>?$#")
			_, node := names.nodeOf(word)
			if _, item := names.itemOf(word); !node && !item {
				count[question(strings.TrimRight(m[1], " ")+" ")]++
			}
		}
	}
	prompts := slices.SortedFunc(maps.Keys(count), func(a, b string) int { return cmp.Or(cmp.Compare(count[b], count[a]), cmp.Compare(a, b)) })
	var best *Proposal
	for _, prompt := range prompts[:min(len(prompts), maxPrompts)] {
		if count[prompt] < 2 {
			break
		}
		r, follows := &Recording{}, false
		var before strings.Builder
		upToPrompt := regexp.MustCompile("^.*?" + prompt)
		for _, line := range lines {
			shown := upToPrompt.FindString(line + " ")
			typed, isPrompt := strings.TrimPrefix(line+" ", shown), shown != ""
			m := asked.FindStringSubmatch(line)
			asksItem := false
			if m != nil && follows && !isPrompt && names.header(m[1]+"n") == "" { // Account id: 21
				item, ok := names.itemOf(m[2])
				asksItem = ok && (&learner{run: run}).isNamed(item)
			}
			switch follows = isPrompt; {
			case isPrompt:
				r.Typed = append(r.Typed, Typed{before.String() + shown, strings.TrimSpace(typed)})
				before.Reset()
			case asksItem:
				r.Typed = append(r.Typed, Typed{before.String() + m[1], m[2]})
				before.Reset()
			default:
				before.WriteString(line + "\n")
			}
		}
		r.After = before.String()
		if p := Learn(r, run); best == nil || p.better(best) {
			best = p
		}
	}
	if best == nil {
		best = Learn(&Recording{After: text}, run)
	}
	return best
}

// asked matches a line with a question and its answer.
var asked = regexp.MustCompile(`^(.*?[:>?$#)\]](?: |$))\s*([\pL\pN_.-]*(?: [\pL\pN_.-]+|\(\w*\))?)$`)

// passed returns the number of sets that passed, and that of the balances that were read.
func (p *Proposal) passed() (sets, balances int) {
	for i := range p.Verdicts {
		if p.Verdicts[i].Verdict == check.Pass {
			sets++
		}
		balances += p.Read[i]
	}
	return sets, balances
}

// agreed returns how many balances are, and are not, what the test set gives, and in how many sets all are.
func (p *Proposal) agreed() (right, wrong, sets int) {
	for i := range p.Read {
		right, wrong = right+p.Right[i], wrong+p.Wrong[i]
		if p.Right[i] > 0 && p.Wrong[i] == 0 {
			sets++
		}
	}
	return right, wrong, sets
}

// Agreement says how many of the balances that were read are what the test set gives.
func (p *Proposal) Agreement() string {
	switch right, wrong, _ := p.agreed(); {
	case wrong == 0:
		return "all as the test set gives"
	case right == 0:
		return "none as the test set gives"
	default:
		return fmt.Sprintf("%d of them not as the test set gives", wrong)
	}
}

// better reports whether a proposal explains more of a session. Few sessions print all balances of a set,
// which a set needs to pass.
func (p *Proposal) better(o *Proposal) bool {
	sets, balances := p.passed()
	otherSets, otherBalances := o.passed()
	right, wrong, _ := p.agreed()
	otherRight, otherWrong, _ := o.agreed()
	return cmp.Or(cmp.Compare(right-wrong, otherRight-otherWrong), cmp.Compare(sets, otherSets), cmp.Compare(balances, otherBalances), cmp.Compare(p.sure(), o.sure())) > 0
}

func (p *Proposal) sure() (n int) {
	for _, f := range p.Fields {
		if f.Sure {
			n++
		}
	}
	return n
}

// try reads a session by a description.
func try(c Console, text string, run *Run) *Proposal {
	p := &Proposal{Console: &c}
	var one, several bool
	for _, set := range run.Read(&c, text) {
		seen := map[int64]bool{}
		for _, b := range set.Console.Balances {
			one = one || len(set.Topology.Nodes()) > len(set.Topology.Clusters)
			several, seen[b.Item] = several || seen[b.Item], true
		}
		right, wrong := check.Printed(&set)
		p.Read, p.Right, p.Wrong = append(p.Read, set.Console.Read), append(p.Right, right), append(p.Wrong, wrong)
		p.Verdicts = append(p.Verdicts, check.Set(&set, nil))
	}
	p.oneReplica = one && !several
	return p
}

// Learn proposes a description of the console of a session, which ran the sets of run or the first of
// them. It tries what can be meant, and takes what explains most: the balances that the test set
// gives are known.
func Learn(r *Recording, run *Run) *Proposal {
	l := &learner{run: run, text: r.Text(), names: &reading{t: run.On[0], items: run.On[0].ItemsByName()}}
	l.steps(r)
	best := l.choose(Console{Deadline: DefaultDeadline})
	if _, balances := best.passed(); balances == 0 {
		for _, c := range l.unusual(best.Console) {
			if p := l.choose(c); p.better(best) {
				best = p
			}
		}
	}
	l.explain(best)
	return best
}

type learner struct {
	run     *Run
	text    string
	names   *reading
	prompt  string // the text that is shown before most commands
	shown   int    // how often
	answers []Answer
	given   []string // the patterns of answers, as text
	typed   []command
}

// command is a command that was typed, with all that was printed after it.
type command struct {
	Command
	printed []Part
}

// lastLine returns what a program has written last: its question.
func lastLine(text string) string {
	text = strings.TrimRight(Plain(text), "\r\n")
	text = text[strings.LastIndexAny(text, "\r\n")+1:]
	const most = 40
	if r := []rune(text); len(r) > most {
		text = string(r[len(r)-most:])
		text = text[strings.IndexByte(text, ' ')+1:]
	}
	return text
}

var digits = regexp.MustCompile(`[0-9]+`)

// general returns a pattern for a text whose numbers may change.
func general(text string) string { return digits.ReplaceAllString(regexp.QuoteMeta(text), `\d+`) }

// marker is the end of a prompt that is a word of its own, as in "Type a command > ".
var marker = regexp.MustCompile(` [>$#]+ $`)

// question returns a pattern for what a program has written last. A prompt that names the next set has
// other words after the last one, so only its marker is kept.
func question(printed string) string {
	line := lastLine(printed)
	if end := marker.FindString(line); end != "" && setPattern.MatchString(printed[strings.LastIndexByte(printed, '\n')+1:]) {
		return regexp.QuoteMeta(end)
	}
	return general(line)
}

// steps finds the prompt, the commands that were typed at it, and the answers to other questions.
func (l *learner) steps(r *Recording) {
	shown, different := map[string]int{}, map[string]map[string]bool{}
	for _, t := range r.Typed {
		q := question(t.Before)
		if shown[q]++; different[q] == nil {
			different[q] = map[string]bool{}
		}
		different[q][t.Line] = true
	}
	questions := slices.SortedFunc(maps.Keys(shown), func(a, b string) int {
		return cmp.Or(cmp.Compare(len(different[b]), len(different[a])), cmp.Compare(shown[b], shown[a]), cmp.Compare(a, b))
	})
	questions = slices.DeleteFunc(questions, func(q string) bool {
		return shown[q] < slices.Max(slices.Collect(maps.Values(shown))) && l.onlyNames(different[q]) // Account id:
	})
	if len(questions) == 0 || strings.TrimSpace(questions[0]) == "" {
		return
	}
	l.prompt, l.shown = questions[0], shown[questions[0]]
	prompt := regexp.MustCompile(l.prompt + "$")
	var last Command
	var part Part
	end := func() {
		if last == nil {
			return
		}
		at := slices.IndexFunc(l.typed, func(c command) bool { return slices.Equal(c.Command, last) })
		if at < 0 {
			at, l.typed = len(l.typed), append(l.typed, command{Command: last})
		}
		l.typed[at].printed = append(l.typed[at].printed, part)
	}
	echo := ""
	for _, t := range r.Typed {
		part.Text += withoutEcho(t.Before, echo)
		echo = t.Line
		q := question(t.Before)
		switch line, named := l.generalise(t.Line); {
		case prompt.MatchString(lastLine(t.Before)):
			end()
			if isNumber(t.Line) { // a choice in a menu, also if an item has this number
				line = t.Line
			}
			last, part = Command{line}, Part{Line: 1}
			typedAs(line, t.Line, &part)
		case named && last != nil:
			last = append(last, line)
			typedAs(line, t.Line, &part)
		case strings.TrimSpace(q) != "" && !slices.Contains(l.given, q):
			if strings.HasSuffix(t.Line, ".csv") {
				t.Line = TestSetPlace
			}
			l.given, l.answers = append(l.given, q), append(l.answers, Answer{regexp.MustCompile("(?m)" + q), t.Line})
		}
	}
	part.Text += withoutEcho(r.After, echo)
	end()
}

func (l *learner) onlyNames(typed map[string]bool) bool {
	for line := range typed {
		if item, ok := l.names.itemOf(line); !ok || !l.isNamed(item) {
			return false
		}
	}
	return true
}

// generalise replaces items and nodes in a line by their places. A number alone may be a choice in a
// menu, so it is replaced only as an item that a set names.
func (l *learner) generalise(line string) (text string, named bool) {
	text = word.ReplaceAllStringFunc(line, func(w string) string {
		item, isItem := l.names.itemOf(w)
		switch node, isNode := l.names.nodeOf(w); {
		case isItem && (w == line && l.isNamed(item) || w != word.FindString(line)):
			return ItemPlace
		case isNode && node == w:
			return NodePlace
		case isNode && !isNumber(w):
			return strings.TrimRight(w, "0123456789") + NumberPlace
		}
		return w
	})
	return text, text != line && !strings.HasSuffix(line, ".csv")
}

func (l *learner) isNamed(item int64) bool {
	return slices.ContainsFunc(l.run.Sets, func(s *testset.Set) bool {
		return slices.ContainsFunc(s.Commands, func(c testset.Command) bool {
			return c.From == item || c.To == item || c.Item == item
		})
	})
}

// choose finds out which command runs the next set, by trying. Those that print balances are asked.
func (l *learner) choose(c Console) *Proposal {
	c.Prompt = nil // any description with a prompt is better than this one
	best := try(c, l.text, l.run)
	if l.prompt == "" {
		return best
	}
	c.Prompt, c.Answers = regexp.MustCompile("(?m)"+l.prompt), l.answers
	for _, next := range l.typed {
		if item, node := next.Each(); item || node || len(next.Command) > 1 {
			continue
		}
		for k := range 4 {
			c.Next, c.RunsFirst, c.OneReplica, c.Ask = next.Command[0], k&1 != 0, k&2 != 0, nil
			for _, o := range l.typed {
				if !slices.Equal(o.Command, next.Command) && len(c.Read(o.printed, l.run.On[0]).Balances) > 0 {
					c.Ask = append(c.Ask, o.Command)
				}
			}
			p := try(c, l.text, l.run)
			if c.OneReplica != p.oneReplica { // with one replica more sets pass, since less is checked
				continue
			}
			if best.Console.Prompt == nil || p.better(best) {
				best = p
			}
		}
	}
	return best
}

// newView finds lines about new-view messages.
var newView = regexp.MustCompile(`(?im)new[ _-]?view.*[0-9].*$`)

// explain makes the fields of a proposal.
func (l *learner) explain(p *Proposal) {
	c := p.Console
	_, balances := p.passed()
	right, wrong, sets := p.agreed()
	add := func(sure bool, text, why string, args ...any) {
		p.Fields = append(p.Fields, Field{text, sure, fmt.Sprintf(why, args...)})
	}
	if c.Prompt != nil {
		add(l.shown > 2, "prompt: "+scalar(l.prompt), "shown before %d commands", l.shown)
		text := fmt.Sprintf("%d balances after it are right", right)
		if wrong > 0 {
			text = fmt.Sprintf("%d of %d balances are right", right, right+wrong)
		}
		sure := sets > 1
		add(sure, "next: "+typedScalar(c.Next), "%s", text)
		if c.RunsFirst {
			add(sure, "first_set: runs", "the first set was run before the first command")
		}
	}
	for i, a := range c.Answers {
		if i == 0 {
			add(true, "answers:", "these questions were asked besides")
		}
		add(false, "  "+scalar(l.given[i])+": "+typedScalar(a.Type), "typed once")
	}
	if c.Ask != nil {
		var list []string
		for _, command := range c.Ask {
			var words []string
			for _, w := range command {
				words = append(words, listed(w))
			}
			text := strings.Join(words, ", ")
			if len(words) > 1 {
				text = "[" + text + "]"
			}
			list = append(list, text)
		}
		add(true, "ask: ["+strings.Join(list, ", ")+"]", "%d balances were read after them", balances)
	}
	if c.OneReplica {
		add(false, "replicas: one", "no item was shown on all nodes of its cluster")
	}
	if c.nodePart != nil {
		add(balances > 2, "node: "+scalar(strings.TrimPrefix(c.nodePart.String(), "(?m)")), "the node of the lines below")
	}
	if c.balance != nil {
		add(balances > 2, "balance: "+scalar(strings.TrimPrefix(c.balance.String(), "(?m)")), "%d balances were read by it", balances)
	}
	if lines := newView.FindAllString(Plain(l.text), -1); lines != nil {
		view := newViewPattern(l.names, visible(lines[0]))
		c.view = regexp.MustCompile("(?m)" + view)
		add(false, "view: "+scalar(view), "%d lines look like new-view messages", len(lines))
	}
}

// newViewPattern returns a pattern for lines such as this one. The first node that it names is taken
// for the leader.
func newViewPattern(r *reading, line string) string {
	for _, at := range token.FindAllStringIndex(line, -1) {
		if _, ok := r.nodeOf(line[at[0]:at[1]]); ok && !isNumber(line[at[0]:at[1]]) {
			return "(?P<ballot>" + general(line[:at[0]]) + `(?P<leader>\w+).*)`
		}
	}
	return "(?P<ballot>" + general(line) + ")"
}

// listed returns what is typed as an element of a list in brackets.
func listed(s string) string {
	if text := typedScalar(s); !strings.ContainsAny(s, ",[]{}") || text[0] == '\'' {
		return text
	}
	return "'" + s + "'"
}
