package transcript

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/internal/reading/dialect"
	"paxbank/client/testset"
)

// Recording is a session that a person had with a console.
type Recording struct {
	Typed []Typed
	After string // what was printed after the last line was typed
	// Others has what the other processes printed before each typed line, and after the last. It may
	// be nil. A line that was typed to one of them begins with its name, as in "@n1 PrintDB".
	Others [][]Part
	// Files has, in the same way, what the files of the project gained. Part.File is the path. It may be nil.
	Files [][]Part
	// LeftFiles: the program has written to its directory.
	LeftFiles bool
	// Timings has an entry for each typed line. It may be nil.
	Timings []Timing
	// Pause is what the client needed after the start of the other processes, or 0.
	Pause time.Duration
	// Listened has the ports that listened before the steps of the start, and Listening those before each typed line.
	// Both may be nil.
	Listened  Listening
	Listening [][]int
}

// Timing says how long things took around a typed line.
type Timing struct {
	Before  time.Duration // from the line before, or from the start
	Output  time.Duration // from the line to the last text that followed it in its terminal
	Silence time.Duration // the longest one within Output
	// Blocked: the program read its terminal again only after that silence, so the system can tell when it is done.
	Blocked bool
	// Idle is the end of Before in which the terminal printed nothing.
	Idle time.Duration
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

var (
	// marker is the end of a prompt that is a word of its own, as in "Type a command > ".
	marker = regexp.MustCompile(` [>$#]+ $`)
	// choices tell menus apart: (1-7), [1/2].
	choices = regexp.MustCompile(`\b[01] ?(?:-|to|\.\.) ?\d+|\b1/2(?:/\d)+`)
	// invitation is a prompt that ends with a line break.
	invitation = regexp.MustCompile(`(?i)\b(?:enter|press|type|choose|select|choice|option)\b|[>?]\s*$|^\W*\d{1,2}\s*[.):\]-]\s*\pL\D*$|^\W*(?:exit|quit)\b`)
	// request is one whose options or example follow its first words, at any length.
	request = regexp.MustCompile(`(?i)^\W*(?:please )?(?:(?:enter|press|type|choose|select|input) [^:=]|(?:wh\w+|how) .*\?)`)
	// hinted is a question that goes on after its mark, as in "Whose? (digits only)" or "Account: [a number]".
	hinted = regexp.MustCompile(`\? +\S|: *[(\[]\pL+[ .][^)\]]*[)\]]$`)
	// A question with argumentWords and without menuWords continues a command.
	argumentWords = regexp.MustCompile(`(?i)item|account|user|client|\bid\b|key|data|shard|node|server|cluster|sender|receiver|amount|file|path|\bset (?:n|id)|sequence`)
	menuWords     = regexp.MustCompile(`(?i)choice|option|command|\bpress\b|>\s*$`)
	nodeWords     = regexp.MustCompile(`(?i)node|server|replica|db|datastore|database`)
	setWords      = regexp.MustCompile(`(?i)\b(?:set|test ?case) (?:no\b|num|id\b)|\b(?:which|what) (?:set|test)|` + bareSetQuestion)
	clusterName   = regexp.MustCompile(`^[cC]\d+$`)
	fileName      = regexp.MustCompile(`\S+\.(?:csv|txt)\b`)
)

// bareSetQuestion matches "Set:" and "Choose a test case to run (1-9):", and no menu that offers the next set.
const bareSetQuestion = `^\W*(?:(?:please|enter|choose|select|pick|input|type|run|number|of|the|a|test) )*` +
	`(?:set|test ?case)(?: to \w+)?(?: ?[(\[]\d+\D+\d+[)\]])?[\s#:?]*$`

// question returns a pattern for what a program has written last. A prompt that names the next set has
// other words after the last one, so only its marker is kept.
func question(printed string) string {
	line := once(strings.ToValidUTF8(lastLine(printed), ""))
	if end := marker.FindString(line); end != "" && setPattern.MatchString(printed[strings.LastIndexByte(printed, '\n')+1:]) {
		return regexp.QuoteMeta(end)
	}
	switch {
	case strings.TrimSpace(line) == "":
		return ""
	case !word.MatchString(line): // "> " is also in "1 -> 2"
		return "^" + regexp.QuoteMeta(line)
	case choices.MatchString(line) && !setPattern.MatchString(line):
		return regexp.QuoteMeta(line)
	}
	return nodeList.ReplaceAllString(general(line), `$1(?:$2$1)*`)
}

// nodeList matches several names in a pattern. The list of another set may be shorter or longer.
var nodeList = regexp.MustCompile(`\b([nNsS]\\d\+)(?:(, ?| )[nNsS]\\d\+)+`)

// once returns a single prompt of a line that has several, because commands were typed ahead.
func once(line string) string {
	for size := 2; 2*size <= len(line); size++ {
		if prompt := line[:size]; strings.HasSuffix(prompt, " ") && strings.Repeat(prompt, len(line)/size) == line {
			return prompt
		}
	}
	return line
}

// step is a line that was typed, or a command of several.
type step struct {
	process   string // where; "" for the client
	before    string // what that had printed since its last line
	question  string // the pattern of its prompt or question there, or ""
	typed     Command
	asked     []string // the question of each further line
	picks     []bool   // picksEntry of each further line
	setLines  []int    // the positions in typed that have the number of a set
	output    []Part   // of all processes, until the next step
	timing    Timing
	waited    time.Duration // until the next step
	last      bool          // it ended the session, and the program did not ask again
	listening []int         // ports, when it was typed

	lines      Command // with placeholders
	item, node string  // that these stand for
	runsSet    bool    // by one proposal

	transfer *testset.Command // that was typed, or nil
	set      int              // the position of that transfer's set in the typedRun
}

// file returns the Part.File of the step's terminal.
func (s *step) file() string {
	if s.process == "" {
		return ""
	}
	return s.process + ".log"
}

// stepsOf returns the typed lines of a recording.
func stepsOf(r *Recording, base *Console, names *names) (steps []step) {
	screens := map[string]string{}
	for i, t := range append(slices.Clone(r.Typed), Typed{Before: r.After}) {
		parts := []Part{{Text: t.Before, Line: 1}}
		if i < len(r.Others) {
			parts = append(parts, r.Others[i]...)
		}
		for _, p := range parts {
			screens[p.File] += Plain(p.Text)
		}
		if i > 0 {
			steps[i-1].output = parts
		}
		process, line := base.Target(t.Line)
		if process == "client" {
			process = ""
		}
		node, _ := names.nodeIn(process, fromOne)
		s := step{process: cmp.Or(node, process), typed: Command{fileName.ReplaceAllString(line, TestSetPlace)}}
		s.before, screens[s.file()] = screens[s.file()], ""
		if i < len(r.Timings) {
			if s.timing = r.Timings[i]; i > 0 {
				steps[i-1].waited = s.timing.Before
			}
		}
		if i < len(r.Listening) {
			s.listening = r.Listening[i]
		}
		steps = append(steps, s)
	}
	markSetNumbers(steps)
	findQuestions(steps)
	if steps = steps[:len(steps)-1]; len(steps) > 0 {
		s := &steps[len(steps)-1]
		s.last = s.question != "" && !s.asksAgain(steps)
	}
	return steps
}

// asksAgain reports whether the step's terminal shows a question of these steps after it.
func (s *step) asksAgain(steps []step) bool {
	text := ""
	for _, p := range s.answer(false) {
		text += Plain(p.Text)
	}
	return slices.ContainsFunc(steps, func(o step) bool {
		return o.process == s.process && o.question != "" && regexp.MustCompile("(?m)"+o.question).MatchString(text)
	})
}

// findQuestions finds what each line has answered. Late messages may have followed a prompt, so the
// prompts of other steps are looked for too.
func findQuestions(steps []step) {
	var known []*regexp.Regexp
	for _, finished := range []bool{false, true} {
		for i := range steps {
			s := &steps[i]
			line := strings.TrimRight(s.before, " \r\n")
			line = line[strings.LastIndexAny(line, "\r\n")+1:]
			asksForSet := setWords.MatchString(line) && !setPattern.MatchString(line)
			requests := request.MatchString(line) || hinted.MatchString(line) || asksForSet || s.setLines != nil
			if !strings.HasSuffix(line, ":") {
				line = lastLine(line) // a long message may have any word
			}
			recurs := finished && endsEveryAnswer(steps, s)
			opens := strings.HasSuffix(line, ":") && !slices.ContainsFunc(steps[:i], func(o step) bool { return o.process == s.process })
			invites := !finished || recurs || opens || requests || invitation.MatchString(line)
			if s.question == "" && strings.HasSuffix(s.before, "\n") == finished && invites {
				if s.question = question(s.before); recurs && !word.MatchString(line) {
					s.question = ruledPrompt(s.before)
				}
				if s.question != "" {
					known = append(known, regexp.MustCompile("(?m)"+s.question))
				}
			}
		}
		for i := range steps {
			s, latest := &steps[i], -1
			if s.question != "" {
				continue
			}
			for _, p := range known {
				if all := p.FindAllStringIndex(s.before, -1); all != nil && all[len(all)-1][1] > latest {
					s.question, latest = strings.TrimPrefix(p.String(), "(?m)"), all[len(all)-1][1]
				}
			}
		}
	}
	for _, p := range known { // a marker stands for all prompts that end with it
		end := strings.TrimPrefix(p.String(), "(?m)")
		for i := range steps {
			if !word.MatchString(end) && strings.HasSuffix(steps[i].question, end) {
				steps[i].question = end
			}
		}
	}
}

// endsEveryAnswer reports whether the line before a step is also the last one before most other steps in that
// terminal, whatever was typed. It is a prompt then, although it is a whole line.
func endsEveryAnswer(steps []step, s *step) bool {
	line, all, same := general(lastLine(s.before)), 0, 0
	after := map[string]bool{} // the commands whose answers end with it
	previous := "the start"
	for _, o := range steps {
		if o.process != s.process {
			continue
		}
		all++
		if general(lastLine(o.before)) == line {
			same++
			after[previous] = true
		}
		previous = general(o.typed[0])
	}
	return line != "" && len(after) > 1 && 4*same >= 3*all
}

// ruledPrompt returns a pattern for a rule of dashes with the line above it, since tables have such rules too.
func ruledPrompt(printed string) string {
	text := strings.TrimRight(printed, " \r\n")
	above := lastLine(text[:strings.LastIndexByte(text, '\n')+1])
	if !word.MatchString(above) || strings.ContainsAny(above, "0123456789") && !menuLine.MatchString(above) {
		return question(printed)
	}
	return general(above) + `\s+` + strings.TrimPrefix(question(printed), "^")
}

// commandsOf joins each step with the arguments that the program asked for after it.
func (l *learner) commandsOf(steps []step) (commands []step) {
	for i, s := range steps {
		if i == 0 || !l.isArgument(steps, i) {
			commands = append(commands, s)
			continue
		}
		commands[len(commands)-1].extend(&s)
	}
	return l.generalised(commands)
}

func (s *step) extend(next *step) {
	if next.setLines != nil {
		s.setLines = append(slices.Clone(s.setLines), len(s.typed))
	}
	s.typed, s.asked, s.output = slices.Concat(s.typed, next.typed), append(s.asked, lastLine(next.before)), slices.Concat(s.output, next.output)
	s.picks = append(s.picks, next.picksEntry())
	s.timing.Blocked = next.timing.Blocked
	s.timing.Output, s.timing.Silence, s.waited, s.last = next.timing.Output, next.timing.Silence, next.waited, next.last
}

// roundTrips joins the steps from the main menu back to it, through submenus and loops. What is typed
// again on the way, such as a second item, is left out.
func (l *learner) roundTrips(steps []step) (commands []step) {
	home, seen := map[string]int{}, map[[2]string]bool{}
	for i, s := range steps {
		if _, known := home[s.process]; !known {
			home[s.process] = homeOf(steps, s.process)
		}
		again := [2]string{s.question, s.typed[0]}
		if item, _ := l.names.item(s.typed[0]); l.run.names(item) && argumentWords.MatchString(lastLine(s.before)) {
			again[1] = ItemPlace
		}
		switch {
		case i <= home[s.process] || s.process != steps[i-1].process || s.question == "" || s.question == steps[home[s.process]].question:
			commands = append(commands, s)
			clear(seen)
		case !seen[again]:
			seen[again] = true
			commands[len(commands)-1].extend(&s)
		}
	}
	return l.generalised(commands)
}

// generalised gives commands their placeholders. A number that names no node of the item in one use, and
// its cluster in all, stands for the cluster.
func (l *learner) generalised(commands []step) []step {
	notNode, notCluster := map[string]bool{}, map[string]bool{}
	number := l.base.numbering.placeholder()
	cluster := strings.Replace(number, "number", "cluster", 1)
	for i := range commands {
		s := &commands[i]
		l.generalise(s)
		if item, named := l.names.item(s.item); named && s.node != "" && s.process == "" && s.lines.Has(number) {
			owner, _ := l.names.bank.Items.Cluster(item)
			key := s.lines.yaml()
			notNode[key], notCluster[key] = notNode[key] || !l.names.holds(s.node, item), notCluster[key] || testset.NodeNumber(s.node) != owner+1
		}
	}
	for i := range commands {
		if s := &commands[i]; notNode[s.lines.yaml()] && !notCluster[s.lines.yaml()] {
			s.lines, s.node = strings.Split(strings.ReplaceAll(strings.Join(s.lines, "\n"), number, cluster), "\n"), ""
		}
	}
	return commands
}

func (l *learner) isArgument(steps []step, i int) bool {
	s, shown := &steps[i], lastLine(steps[i].before)
	if s.process != steps[i-1].process || s.typed[0] == "" || s.question != "" && (s.question == steps[i-1].question || s.question == steps[0].question) {
		return false
	}
	if s.setLines != nil && isShort(s.before) {
		return true
	}
	if len(l.base.Read([]Part{{Text: s.before, Item: s.typed[0]}}, l.names.bank).Balances) > 0 || menuWords.MatchString(shown) {
		return false
	}
	if choices.MatchString(shown) && !argumentWords.MatchString(shown) { // unlike "Item (1-9000): "
		return false
	}
	item, _ := l.names.item(s.typed[0])
	short := isShort(s.before) && (s.question != "" || strings.HasSuffix(strings.TrimSpace(shown), ":"))
	asksForOne := argumentWords.MatchString(shown) || setWords.MatchString(shown) && isNumber(s.typed[0])
	isItem := l.run.names(item) && (item > 9 || !isNumber(s.typed[0]))
	return short && (asksForOne || isItem) || asksForOne && isItem
}

// isShort reports whether a text is no more than a question with a line or two above it.
func isShort(text string) bool { return strings.Count(strings.TrimSpace(text), "\n") < 3 }

// generalise replaces the transfer, or the item and the node, of a command by placeholders.
func (l *learner) generalise(s *step) {
	s.lines = l.asTransfer(s)
	if s.lines == nil {
		s.lines = l.withNames(s)
	}
	if node, ok := l.names.nodeIn(s.process, fromOne); ok {
		s.node, s.lines[0] = node, "@"+NodePlace+" "+s.lines[0]
	} else if s.process != "" {
		s.lines[0] = "@" + s.process + " " + s.lines[0]
	}
}

const (
	setPlace = "{set}"
	// maxChoice is more than menus have entries.
	maxChoice = 20
)

func (l *learner) withNames(s *step) (lines Command) {
	for i, line := range s.typed {
		context, first := line, i == 0 // the first word is a command or a choice, whatever it looks like
		asked := lastLine(s.before)
		if i > 0 {
			context, asked = s.asked[i-1], s.asked[i-1]
		}
		arguments := len(word.FindAllString(line, -1))
		lines = append(lines, word.ReplaceAllStringFunc(line, func(w string) string {
			item, namesItem := l.names.item(w)
			node, namesNode := l.names.nodeOrPort(w)
			port := namesNode && isNumber(w) && len(w) > 3
			arguments--
			opens := first
			switch first = false; {
			case slices.Contains(s.setLines, i), w == line && isNumber(w) && setWords.MatchString(asked):
				return setPlace
			case s.isKey(i), opens && !(w == line && isNumber(w) && item > maxChoice && l.run.names(item)):
			case clusterName.MatchString(w) && !namesItem:
				return w[:1] + "{cluster}"
			case namesNode && !port && strings.Contains(strings.ToLower(context), "cluster"):
				return strings.TrimRight(w, "0123456789") + "{cluster}"
			case port && (strings.Contains(line, ":"+w) || !namesItem):
				number, _ := strconv.Atoi(w)
				s.node = node
				return fmt.Sprintf("{number+%d}", number-testset.NodeNumber(node))
			case namesNode && !port && s.node == "" && (!l.run.names(item) || s.item != "" || arguments > 0 || nodeWords.MatchString(context)):
				if s.node = node; w == node {
					return NodePlace
				}
				return strings.TrimRight(w, "0123456789") + l.base.numbering.placeholder()
			case namesItem:
				s.item = w
				return ItemPlace
			}
			return w
		}))
	}
	return lines
}

// asTransfer returns a command with placeholders if it ends with two items and an amount, or nil. The keys of
// submenus do not count. It notes the transfer in the step.
func (l *learner) asTransfer(s *step) Command {
	typed := s.typed
	text := strings.Join(typed, "\n")
	spans := slices.DeleteFunc(word.FindAllStringIndex(text, -1), func(at []int) bool {
		_, item := l.names.item(text[at[0]:at[1]])
		line := min(strings.Count(text[:at[0]], "\n"), len(typed)-1)
		return !item && !isNumber(text[at[0]:at[1]]) || s.isKey(line)
	})
	if len(spans) < 3 {
		return nil
	}
	var words [3]string
	for i, at := range slices.Backward(spans[len(spans)-3:]) {
		words[i], text = text[at[0]:at[1]], text[:at[0]]+[]string{"{from}", "{to}", "{amount}"}[i]+text[at[1]:]
	}
	sender, from := l.names.item(words[0])
	receiver, to := l.names.item(words[1])
	if !from || !to || !isNumber(words[2]) || spans[len(spans)-3][1] == len(typed[0]) && len(typed) > 1 {
		return nil // the latter is a choice in a menu with two arguments
	}
	amount, _ := strconv.ParseInt(words[2], 10, 64) // one that is too large is refused like the largest
	s.transfer = new(dialect.Transfer(l.names.bank, sender, receiver, amount))
	return strings.Split(text, "\n")
}

// names reports whether a set names an item.
func (r *Run) names(item int64) bool {
	return item != 0 && slices.ContainsFunc(r.Sets, func(s *testset.Set) bool {
		return slices.ContainsFunc(s.Commands, func(c testset.Command) bool { return c.From == item || c.To == item || c.Item == item })
	})
}
