package transcript

import (
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// After a failed calibration, this file suggests changes of one field. Some only read the same output in another way
// (Rereading, Derived). Others need a new start of the program (Changes).

// Change is a description with another value in one field.
type Change struct {
	Field   string
	Text    string // the field in YAML, or "no FIELD"
	Console *Console
}

// Observed is what a failed calibration has shown.
type Observed struct {
	Suspect  string   // the field of the step that failed
	Parts    [][]Part // of the sets that were run and asked for
	Screen   string   // the end of what the client printed
	Waiting  []string // the unfinished lines at which other processes have stood since their start
	TestSets []string // files of the project that have the text of the test set
}

// changer collects changes of a description.
type changer struct {
	of  *Console
	all []Change
}

func (c *changer) add(field, text string, change func(*Console)) {
	d := *c.of
	change(&d)
	if !slices.ContainsFunc(c.all, func(o Change) bool { return o.Text == text }) {
		c.all = append(c.all, Change{field, text, &d})
	}
}

// Rereading returns a change of how answers are read under which the same output passes the calibration, or nil.
func (c *Calibration) Rereading(d *Console, parts [][]Part) *Change {
	if len(parts) == 0 {
		return nil
	}
	changes := &changer{of: d}
	if d.balance != nil {
		changes.add("balance", "no balance", func(d *Console) { d.balance = nil })
	}
	if d.itemPart != nil {
		changes.add("item", "no item", func(d *Console) { d.itemPart = nil })
	}
	if d.nodePart != nil {
		changes.add("node", "no node", func(d *Console) { d.nodePart = nil })
	}
	c.addNumbering(changes, parts[0])
	c.addDerived(changes, parts[0])
	changes.add("replicas", "replicas: one", func(d *Console) { d.OneReplica = true })
	return c.bestThatPasses(changes.all, parts)
}

// Derived returns a numbering or patterns that follow from where the known balances appear, and under which the output
// passes the calibration. It replaces nothing that the description states, and returns nil if it finds nothing else.
func (c *Calibration) Derived(d *Console, parts [][]Part) *Change {
	if len(parts) == 0 {
		return nil
	}

	changes := &changer{of: d}
	if !d.StatesNumbering() {
		c.addNumbering(changes, parts[0])
	}
	if d.balance == nil {
		c.addDerived(changes, parts[0])
	}
	return c.bestThatPasses(changes.all, parts)
}

func (c *Calibration) addNumbering(changes *changer, parts []Part) {
	if better := changes.of.betterNumbering(parts, c.Topology); better != "" {
		changes.add("numbering", "numbering: "+string(better), func(d *Console) { d.numbering = better })
	}
}

func (c *Calibration) addDerived(changes *changer, parts []Part) {
	for _, found := range derivePatterns(changes.of, c.Topology, parts, serialBalances(&c.Sets[0], c.Topology)) {
		var texts []string
		for _, f := range found.fields("") {
			texts = append(texts, f.Text)
		}
		if reading := found.reading(changes.of); reading != nil {
			changes.add("balance", strings.Join(texts, ", "), func(d *Console) { *d = *reading })
		}
	}
}

// bestThatPasses returns the first change that reads the most balances rightly.
func (c *Calibration) bestThatPasses(changes []Change, parts [][]Part) (best *Change) {
	most := 0
	for _, change := range changes {
		right, passes := 0, true
		for i := range parts {
			result := c.Compare(change.Console, i, parts[i])
			right += result.Right
			passes = passes && result.Defect == nil && result.Mistake == ""
		}
		if passes && right > most {
			best, most = &change, right
		}
	}
	return best
}

// Changes returns the changes of one field that are worth a new start, those of the suspected field first.
func (c *Calibration) Changes(d *Console, seen Observed) []Change {
	changes := &changer{of: d}
	changes.questions(seen, len(c.Topology.Clusters))
	if d.Done != nil {
		changes.add("done", "no done", func(d *Console) { d.Done = nil })
	}
	if s := d.Servers; s != nil && seen.Suspect == FromServers {
		changes.readiness(*s)
	}
	if d.Type == nil && !d.SkipNext {
		opposite := map[bool]string{true: "typed", false: "runs"}[d.RunsFirst]
		changes.add("first_set", "first_set: "+opposite, func(d *Console) { d.RunsFirst = !d.RunsFirst })
	}
	if d.ReadFrom != "" {
		changes.add("read_from", "no read_from", func(d *Console) { d.ReadFrom = "" })
	}
	if d.Servers != nil && d.ReadFrom != FromServers {
		changes.add("read_from", "read_from: servers", func(d *Console) { d.ReadFrom = FromServers })
	}
	for _, path := range seen.TestSets {
		if d.TestSet != "" && path != d.TestSet {
			changes.add("testset", "testset: "+scalar(path), func(d *Console) { d.TestSet = path })
		}
	}
	changes.choices(seen)
	slices.SortStableFunc(changes.all, func(a, b Change) int { return distance(seen.Suspect, a.Field) - distance(seen.Suspect, b.Field) })
	return changes.all
}

// distance is 0 for the fields that usually cause a failure in the step of the suspect, and 1 for the others.
func distance(suspect, field string) int {
	near := map[string]string{
		"prompt": "prompt answers", "done": "done prompt", "servers": "answers port servers", "ask": "read_from prompt answers ask",
		"next": "prompt answers first_set testset next", "first_set": "first_set",
	}
	return points(!slices.Contains(strings.Fields(near[suspect]), field), 1)
}

// questions takes the lines at which processes were left waiting for the prompt, or for questions.
func (c *changer) questions(seen Observed, clusters int) {
	answer := func(pattern string, typed ...string) {
		for _, line := range typed {
			if q, err := regexp.Compile("(?m)" + pattern); err == nil && pattern != "" {
				text := "answers: {" + quoted(pattern) + ": " + listed(line) + "}"
				c.add("answers", text, func(d *Console) { d.Answers = append(slices.Clone(d.Answers), Answer{q, line}) })
			}
		}
	}

	// A server usually asks for the number of clusters or for its own, or waits for Enter.
	for _, line := range seen.Waiting {
		answer(question(line), strconv.Itoa(clusters), NumberPlace, "")
	}

	// The client's last line is its real prompt, or it waits for Enter, for its file or for consent.
	pattern := question(seen.Screen)
	prompt, err := regexp.Compile("(?m)" + pattern)
	if known := c.of.Prompt; pattern == "" || err != nil || known == nil || known.MatchString(lastLine(seen.Screen)) {
		return
	}
	c.add("prompt", "prompt: "+scalar(pattern), func(d *Console) { d.Prompt = prompt })
	answer(pattern, "", TestSetPlace, "y")
}

// readiness adds changes that no longer wait for the servers' port, or for their text.
func (c *changer) readiness(s Process) {
	if c.of.Ports != nil && !strings.Contains(s.Start, "{port") {
		portless := s
		portless.Port = 0
		c.add("port", "no port", func(d *Console) { d.Ports, d.Servers = nil, &portless })
	}
	if s.Ready != nil || s.Prompt != nil {
		s.Ready, s.Prompt = nil, nil
		c.add(FromServers, "servers without a pattern in ready or prompt", func(d *Console) { d.Servers = &s })
	}
}

// choices tries the other entries of the program's menu.
func (c *changer) choices(seen Observed) {
	entries := keysOf(Plain(seen.Screen))
	d := c.of
	if suspect := seen.Suspect; suspect == "ask" || suspect == "balance" || suspect == "replicas" {
		for _, entry := range entries {
			if ask := append(Command{entry}, d.Ask[0][1:]...); !slices.Equal(ask, d.Ask[0]) {
				c.add("ask", "ask: ["+ask.yaml()+"]", func(d *Console) { d.Ask = append([]Command{ask}, d.Ask[1:]...) })
			}
		}
	}
	for _, entry := range append(entries, "") {
		if d.Type == nil && !d.SkipNext && entry != d.Next {
			c.add("next", "next: "+typedScalar(entry), func(d *Console) { d.Next = entry })
		}
	}
}
