package transcript

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/judge"
	"paxbank/client/testset"
)

// Learn proposes a description of the console of a session, which ran the sets of run or the first of
// them. All its fields are guesses until a replay has confirmed them.
func Learn(r *Recording, run *Run) *Proposal { return Proposals(r, run, "")[0] }

// Proposals returns the descriptions that can explain a session, at least one, the most likely first.
// base is a valid description with the fields that the user gave, or "".
func Proposals(r *Recording, run *Run, base string) []*Proposal {
	given, l := (&Proposal{base: base}).with(), newLearner(run, base)
	steps := l.withoutStartup(stepsOf(r, l.base, l.names))
	if !given.given("numbering") {
		l = l.withSessionNumbering(steps)
		given = given.withNumbering(l.base.numbering)
	}
	if r.Pause > 0 {
		given = cmp.Or(given.pausedBeforeClient(r.Pause), given)
	}
	l.commands = l.commandsOf(steps)
	all := l.proposals(r, given)
	if trips := l.roundTrips(steps); len(trips) < len(l.commands) {
		l.commands = trips
		clear(l.shown)
		clear(l.own)
		all = merged(all, l.proposals(r, given))
	}
	if all == nil {
		all = append(all, l.bestReading(l.withoutCommands(given, r), l.partsByHeading(r.Text())))
	}
	if right, _, _ := all[0].agreed(); right == 0 && !given.given("read_from") {
		return append(l.fromFiles(r, base), all...)
	}
	return all
}

// merged lets the best proposals of two ways to divide a session take turns. In a tie the one begins that
// leaves fewer questions to `answers`.
func merged(a, b []*Proposal) []*Proposal {
	if a == nil || b == nil {
		return append(a, b...)
	}
	rightA, wrongA, _ := a[0].agreed()
	rightB, wrongB, _ := b[0].agreed()
	if cmp.Or(rightB-wrongB-(rightA-wrongA), len(a[0].Console.Answers)-len(b[0].Console.Answers)) > 0 && rightB > 0 && b[0].plausible >= a[0].plausible {
		a, b = b, a
	}
	i, k := min(2, len(a)), min(2, len(b))
	return slices.Concat(a[:i], b[:k], a[i:], b[k:])
}

// proposals returns those that follow from the learner's commands.
func (l *learner) proposals(r *Recording, given *Proposal) []*Proposal {
	if typed := l.typedRun(); typed != nil {
		withTyped := *l
		withTyped.run = typed
		l = &withTyped
	}

	var rounds [][]*Proposal
	asks := l.asks()
	// One command may show too little to tell how sets are run, so the answers to all of them count.
	explainedBy, wayOf := map[wayKey]int{}, map[*Proposal]wayKey{}
	for _, ask := range asks {
		var all []*Proposal
		for _, way := range append(l.waysToRun(ask), l.waysUnasked(ask, asks)...) {
			p := given.with(way.fields...)
			seen := slices.Concat(l.timingFields(way, ask), l.doneField(way), l.sessionPatterns(r))
			if p = p.withScript(l.scriptOf(way, ask, asks)).with(seen...); p == nil {
				continue
			}
			if r.LeftFiles && p.Console.TakesTestSet() && !p.Console.RunsInCopy() {
				p = p.with(guess("restart", "each_set", "the program leaves files, so it runs in a copy"))
			}
			p.plausible, p.times = way.plausible, l.timesOf(r, way)
			parts, end := l.partsBySet(way, ask)
			p.session = end
			p = l.bestReading(p, parts)
			wayOf[p] = way.key()
			if ask == asks[0] || !l.namesTransfers(ask) {
				explainedBy[way.key()] += p.explained()
			}
			all = append(all, p)
		}
		rounds = append(rounds, all)
	}
	rounds = slices.DeleteFunc(rounds, func(list []*Proposal) bool { return len(list) == 0 })
	byWay := func(a, b *Proposal) int { return explainedBy[wayOf[b]] - explainedBy[wayOf[a]] }
	for _, list := range rounds {
		slices.SortStableFunc(list, func(a, b *Proposal) int { return cmp.Or(byWay(a, b), a.compare(b)) })
	}
	// A command can seem to show balances only because the nodes log numbers meanwhile, or the set has reads.
	refuted := func(p *Proposal) int {
		right, wrong, _ := p.agreed()
		return points(right <= wrong, 1)
	}
	slices.SortStableFunc(rounds, func(a, b []*Proposal) int { return cmp.Or(refuted(a[0])-refuted(b[0]), byWay(a[0], b[0])) })
	var all []*Proposal
	for i := 0; slices.ContainsFunc(rounds, func(list []*Proposal) bool { return i < len(list) }); i += 2 {
		for _, list := range rounds { // each way to ask gets its turn early
			all = append(all, list[min(i, len(list)):min(i+2, len(list))]...)
		}
	}
	return all
}

type learner struct {
	run      *Run
	base     *Console
	names    *names
	commands []step
	shown    map[answerKey]int  // cache of nodesShown
	own      map[answerKey]bool // cache of answersItself
	startup  []string           // entries of `answers` for what other processes asked at their start
	starting time.Duration      // the longest that one of them took after its answer
}

func newLearner(run *Run, base string) *learner {
	c := (&Proposal{base: base}).with().Console
	return &learner{run: run, base: c, names: c.names(run.On[0]), shown: map[answerKey]int{}, own: map[answerKey]bool{}}
}

// distinct returns the first use of each command, or the first at a prompt if that was typed ahead.
func (l *learner) distinct() (all []*step) {
	for i := range l.commands {
		s := &l.commands[i]
		if at := slices.IndexFunc(all, s.same); at < 0 {
			all = append(all, s)
		} else if all[at].question == "" && s.question != "" {
			all[at] = s
		}
	}
	return all
}

func (s *step) same(o *step) bool {
	ahead := (s.question == "" || o.question == "") && s.typed[0] != "" // of a prompt that had not come yet
	return slices.Equal(s.lines, o.lines) && (s.question == o.question || s.process != "" || ahead)
}

// answer returns the output of a command in its own terminal, and if wanted in those of the nodes.
func (s *step) answer(servers bool) (parts []Part) {
	for _, p := range s.output {
		if p.File == s.file() || servers && (p.Process != "" || strings.Contains(p.File, ".file")) {
			p.Item, p.Node, p.Asked = s.item, s.node, true
			parts = append(parts, p)
		}
	}
	return parts
}

// nodesShown returns for how many nodes the answers to a command have balances in a usual form.
func (l *learner) nodesShown(ask *step, servers bool) int {
	key := answerKey{ask.lines.yaml(), ask.question, servers}
	if n, known := l.shown[key]; known {
		return n
	}
	c, nodes := *l.base, map[string]bool{}
	c.OneReplica = true
	for i := range l.commands {
		if s := &l.commands[i]; s.same(ask) {
			for _, b := range c.Read(s.answer(servers), l.names.bank).Balances {
				nodes[b.Node] = true
			}
		}
	}
	l.shown[key] = len(nodes)
	return len(nodes)
}

// answerKey names the answers to a command.
type answerKey struct {
	lines, question string
	servers         bool
}

func (l *learner) readsServers(ask *step) bool {
	return l.base.ReadFrom != "" || l.nodesShown(ask, false) < min(2, l.nodesShown(ask, true)) && !l.answersItself(ask)
}

// answersItself reports whether a command's own terminal has a set's balances for several nodes, in a form
// that a pattern can read. The logs of the nodes then only mention balances.
func (l *learner) answersItself(ask *step) bool {
	key := answerKey{ask.lines.yaml(), ask.question, false}
	if own, known := l.own[key]; known {
		return own
	}
	l.own[key] = l.inSomeAnswer(ask, l.showsReplicas)
	return l.own[key]
}

// inSomeAnswer tests the first answer to a command against the first set, and the last one against the second too.
// The person may have asked before the first set had ended.
func (l *learner) inSomeAnswer(ask *step, test func(parts []Part, want map[int64]int64) bool) bool {
	if test(ask.answer(false), l.wantedAfter(0)) {
		return true
	}
	for i := len(l.commands) - 1; i > l.position(ask); i-- {
		if s := &l.commands[i]; s.same(ask) {
			return test(s.answer(false), l.wantedAfter(min(1, len(l.run.Sets)-1)))
		}
	}
	return false
}

// wantedAfter returns the balances after the set at a position, if all transfers run in order.
func (l *learner) wantedAfter(position int) map[int64]int64 {
	var all testset.Set
	for i, set := range l.run.Sets[:position+1] {
		if l.run.Keep || i == position {
			all.Commands = append(all.Commands, set.Commands...)
		}
	}
	return serialBalances(&all, l.names.bank)
}

func (l *learner) showsBalance(parts []Part, want map[int64]int64) bool {
	return derivePatterns(l.base, l.names.bank, parts, want) != nil
}

func (l *learner) showsReplicas(parts []Part, want map[int64]int64) bool {
	t := l.names.bank
	return slices.ContainsFunc(derivePatterns(l.base, t, parts, want), func(found patterns) bool {
		d, nodes := found.reading(l.base), map[string]bool{}
		if d == nil {
			return false
		}
		for _, b := range d.Read(parts, t).Balances {
			if b.Balance == want[b.Item] && b.Balance != t.Balance(b.Item) {
				nodes[b.Node] = true
			}
		}
		return len(nodes) > 1
	})
}

// asks returns the commands that may print balances, the best first: one that shows several nodes, in
// its own terminal, for a given item.
func (l *learner) asks() []*step {
	const most = 3
	rank := map[*step]int{}
	all := slices.DeleteFunc(l.distinct(), func(s *step) bool {
		nodes := l.nodesShown(s, true)
		if rank[s] = 4*min(nodes, 2) + points(nodes == 1 && s.node != "", 4) + points(s.item != "", 2); rank[s] == 0 {
			return !l.inSomeAnswer(s, l.showsBalance)
		}
		rank[s] += points(!l.readsServers(s), 1) - points(l.namesTransfers(s), 6)
		return s.lines.Has("{from}")
	})
	// While a set runs, the nodes log many numbers. They are no answers if another command prints its own.
	onlyLogged := func(s *step) bool { return l.readsServers(s) && l.namesTransfers(s) }
	if slices.ContainsFunc(all, func(s *step) bool { return !l.readsServers(s) && !l.namesTransfers(s) }) {
		all = slices.DeleteFunc(all, onlyLogged)
	}
	slices.SortStableFunc(all, func(a, b *step) int { return rank[b] - rank[a] })
	return all[:min(most, len(all))]
}

func points(given bool, n int) int {
	if given {
		return n
	}
	return 0
}

func (l *learner) namesTransfers(s *step) bool {
	return slices.ContainsFunc(l.run.Sets, func(set *testset.Set) bool { return said(s.output, set, l.names.bank) != nil })
}

// way is a way to run sets.
type way struct {
	fields    []Field
	next      *step // nil if nothing was typed for it
	typed     bool  // next is a transfer
	unasked   bool  // next prints the balances too
	runsFirst bool
	commands  []*step // all that were typed at a prompt
	plausible int
}

// runsSet reports whether a step is the command that runs the next set.
func (w *way) runsSet(s *step) bool { return w.next != nil && s.same(w.next) }

// wayKey is the same for the ways of different commands for balances.
type wayKey struct {
	next      string
	runsFirst bool
}

func (w way) key() wayKey {
	if w.next == nil {
		return wayKey{runsFirst: w.runsFirst}
	}
	return wayKey{w.next.lines.yaml(), w.runsFirst}
}

// These words only order the proposals, and name the commands of `type`. A replay decides.
var (
	nextWords    = regexp.MustCompile(`(?i)next|run|process|proceed|continue|start|send|\bgo\b`)
	printWords   = regexp.MustCompile(`(?i)print|show|view|log|perf|status|help|skip`)
	failWords    = regexp.MustCompile(`(?i)fail|crash|kill|down|disconnect|deactivate`)
	recoverWords = regexp.MustCompile(`(?i)recover|revive|restore|\bup\b|\b(?:re)?(?:connect|activate)`)
)

// label returns a command or, for a choice, its entry in the menu.
func (s *step) label() string {
	return cmp.Or(s.menuEntry(), placeholder.ReplaceAllString(s.typed[0], "")) // the key {down} fails no node
}

// promptOf returns the client's prompt: where balances are asked for, or else the most frequent one.
func (l *learner) promptOf(ask *step) (prompt string) {
	count := map[string]int{}
	for _, s := range l.commands {
		if s.process == "" && s.question != "" && (ask.process != "" || slices.Equal(s.lines, ask.lines)) {
			if count[s.question]++; count[s.question] >= count[prompt] {
				prompt = s.question
			}
		}
	}
	return prompt
}

// dialogue returns the fields for the prompt and for what was typed elsewhere, and the other commands
// that were typed at the prompt.
func (l *learner) dialogue(ask *step) (fields []Field, commands []*step) {
	prompt, answered := l.promptOf(ask), map[string]bool{}
	if prompt != "" {
		fields = append(fields, guess("prompt", scalar(prompt), "shown before commands"))
	}
	answers := slices.Clone(l.startup)
	answer := func(question, typed string) { // another process or command may ask the same
		key := quoted(question) + ": "
		if !slices.ContainsFunc(answers, func(entry string) bool { return strings.HasPrefix(entry, key) }) {
			answers = append(answers, key+listed(typed))
		}
	}
	for _, s := range l.distinct() {
		if s.question == "" && s.process == "" && s.typed[0] == "" && prompt != "" { // it waited for Enter, whatever it called that
			s = new(*s)
			s.question = question(s.before)
		}
		elsewhere := slices.ContainsFunc(l.commands, func(o step) bool { return o.question == prompt && o.lines[0] == s.lines[0] })
		switch {
		case s.same(ask) || s.last && !l.reports(s):
		case s.process != "" || s.question == prompt || prompt == "" && !s.lines.Has(TestSetPlace):
			commands = append(commands, s)
		case s.question == "" && !elsewhere && s.typed[0] != "" && !s.names() && !s.typedAhead():
			fields = append(fields, guess("on_timeout", s.typed.yaml(), "typed without a prompt"), l.timeout())
		case s.question != "" && !answered[s.question]:
			answered[s.question] = true
			answer(s.question, s.typedForAnySet(0))
			for i, q := range s.asked {
				answer(question(q), s.typedForAnySet(i+1))
			}
		}
	}
	if len(answers) > 0 {
		fields = append(fields, guess("answers", "{"+strings.Join(answers, ", ")+"}", "these were asked besides"))
	}
	return fields, commands
}

// typedForAnySet returns a line as it was typed, unless it is the number of a set.
func (s *step) typedForAnySet(i int) string {
	if s.lines[i] == setPlace {
		return setPlace
	}
	return s.typed[i]
}

func quoted(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

// waysToRun returns how the session may have run its sets.
func (l *learner) waysToRun(ask *step) (ways []way) {
	common, commands := l.dialogue(ask)
	if runsItsSet := ask.lines.Has(setPlace) && commands == nil; runsItsSet { // every question would run it again
		return nil
	}
	if typed := l.typedFields(commands); typed != nil {
		transfer := slices.IndexFunc(commands, func(s *step) bool { return s.lines.Has("{from}") })
		return []way{{fields: append(common, typed...), next: commands[transfer], typed: true, runsFirst: true, commands: commands}}
	}
	runsFirst := guess("first_set", "runs", "it ran before the first prompt")
	for _, next := range commands {
		if next.process != "" || (next.item != "" || next.node != "") && l.nodesShown(next, true) > 0 {
			continue
		}
		w := way{next: next, fields: common, commands: commands}
		w.plausible = points(l.namesTransfers(next), 2) + points(nextWords.MatchString(next.label()) || next.typed[0] == "", 3)
		w.plausible -= points(printWords.MatchString(next.label()), 4) + points(l.nodesShown(next, true) > 0, 2)
		other := w
		other.runsFirst, other.fields = true, append(slices.Clone(w.fields), runsFirst)
		w.plausible, other.plausible = w.plausible+points(l.position(next) < l.position(ask), 2), w.plausible+1
		ways = append(ways, w, other)
	}
	if slices.ContainsFunc(ways, l.clearlyRunsSets) {
		return ways
	}
	noNext := way{fields: append(slices.Clone(common), runsFirst), runsFirst: true, commands: commands}
	if !l.run.Keep && !slices.ContainsFunc(ways, func(w way) bool { return !l.reports(w.next) }) {
		noNext.fields[len(common)] = guess("next", none, "nothing was typed to run a set")
	}
	return append(ways, noNext)
}

// clearlyRunsSets reports whether the command of a way is named for that, and was typed more than once.
func (l *learner) clearlyRunsSets(w way) bool {
	label, later := w.next.label(), l.commands[l.position(w.next)+1:]
	again := slices.ContainsFunc(later, func(s step) bool { return s.same(w.next) })
	return again && nextWords.MatchString(label) && !printWords.MatchString(label)
}

// position returns where a command was typed first.
func (l *learner) position(s *step) int {
	return slices.IndexFunc(l.commands, func(o step) bool { return o.same(s) })
}

// typedFields returns `type` if transfers were typed.
func (l *learner) typedFields(commands []*step) []Field {
	kinds := map[string]string{}
	for _, s := range commands {
		lines := strings.ReplaceAll(s.lines.yaml(), ItemPlace, l.base.numbering.placeholder())
		switch named := s.item != "" || s.node != ""; {
		case s.lines.Has("{from}"):
			kinds["transfer"] = "transfer: " + lines
		case named && recoverWords.MatchString(s.label()):
			kinds["recover"] = ", recover: " + lines
		case named && failWords.MatchString(s.label()):
			kinds["fail"] = ", fail: " + lines
		}
	}
	if kinds["transfer"] == "" {
		return nil
	}
	return []Field{guess("type", "{"+kinds["transfer"]+kinds["fail"]+kinds["recover"]+"}", "transfers were typed")}
}

// partsBySet returns the answers to ask, by the position of the set that a way puts them in.
func (l *learner) partsBySet(w way, ask *step) ([][]Part, *sessionEnd) {
	if w.unasked {
		return l.partsUnasked(w)
	}
	parts, at, servers := make([][]Part, len(l.run.Sets)), points(w.runsFirst, 1)-1, l.readsServers(ask)
	var last step
	if w.typed {
		at = -1
	}
	for _, s := range l.commands {
		s.runsSet = w.runsSet(&s)
		switch {
		case w.typed && s.transfer != nil:
			at = s.set
		case s.runsSet:
			at++
		case s.same(ask) && at >= 0 && at < len(parts):
			parts[at] = append(parts[at], s.answer(servers)...)
		}
		last = s
	}
	return parts, &sessionEnd{run: l.run, last: last, set: min(at, len(parts)-1)}
}

// partsByHeading divides an output in which nothing was typed.
func (l *learner) partsByHeading(text string) (parts [][]Part) {
	var numbers []int
	for _, set := range l.run.Sets {
		numbers = append(numbers, set.Number)
	}
	bySet := l.base.Split(text, numbers, l.names.bank)
	for _, number := range numbers {
		for i := range bySet[number] {
			bySet[number][i].Asked = true
		}
		parts = append(parts, bySet[number])
	}
	return parts
}

// maxScored is the number of bytes that are read to choose among patterns, while a person waits. The likeliest come first.
const maxScored = 2 << 20

// bestReading returns the proposal with the patterns that explain most of the session.
func (l *learner) bestReading(p *Proposal, parts [][]Part) *Proposal {
	best := l.bestReadingOf(p, parts, 0)
	if askedTwice := len(parts) > 1 && parts[0] != nil && parts[1] != nil; askedTwice && len(best.moved) == 0 {
		// The first set may not have ended when the person asked.
		if second := l.bestReadingOf(p, parts, 1); second.compare(best) < 0 {
			return second
		}
	}
	return best
}

// bestReadingOf takes the patterns from the answers after the set at one position.
func (l *learner) bestReadingOf(p *Proposal, parts [][]Part, example int) (best *Proposal) {
	size := 0
	for _, part := range slices.Concat(parts...) {
		size += len(part.Text)
	}
	for i, reading := range p.readings(l.names.bank, parts[example], l.wantedAfter(example)) {
		if reading.Console.balance != nil && i > 2 && i*size > maxScored {
			continue
		}
		l.score(reading, parts)
		if best == nil || reading.compare(best) < 0 {
			best = reading
		}
		if right, _, _ := best.agreed(); right > 0 && best.Console.balance == nil { // the usual forms do
			break
		}
	}
	return best
}

// score reads the session by a proposal.
func (l *learner) score(p *Proposal, parts [][]Part) {
	n, bank := len(parts), Bank{Order: l.run.Order, Semantics: l.run.Semantics, Keep: l.run.Keep, Rules: l.run.Rules}
	p.Read, p.Right, p.Wrong, p.Verdicts = make([]int, n), make([]int, n), make([]int, n), make([]judge.SetVerdict, n)
	p.moved, p.local = map[int64]bool{}, l.run.Rules.LocalExecution
	for i, set := range l.run.Sets {
		if p.Verdicts[i] = (judge.SetVerdict{Set: set.Number, Verdict: judge.Unknown}); len(slices.Concat(parts[i:]...)) == 0 && (p.session == nil || i > p.session.set) {
			continue // the session has ended
		}
		reading := bank.Read(p.Console, set, l.run.On[i], parts[i])
		if p.session != nil && i == p.session.set {
			end := *p.session
			end.predicted, p.session = reading.predicted, &end
		}
		r := reading.Record
		p.Right[i], p.Wrong[i] = judge.CountPrintedBalances(&r)
		p.Read[i], p.Verdicts[i] = r.Console.Read, judge.Set(&r, nil)
		end := sessionEnd{run: l.run, set: i, predicted: reading.predicted}
		for _, b := range r.Console.Balances {
			want, known := end.wanted(b)
			if known && want.Contains(b.Balance) && b.Balance != r.Topology.Balance(b.Item) {
				p.moved[b.Balance] = true
			}
		}
		if len(p.moved) == 0 && p.Wrong[i] > 0 && l.run.Keep { // the next set does not begin with what was read too early
			r = bank.Record(p.Console, set, l.run.On[i], nil)
		}
		bank.Ended(&r)
	}
}
