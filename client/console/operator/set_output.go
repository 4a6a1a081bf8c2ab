package operator

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/console/transcript"
	"paxbank/client/input/testset"
)

// setOutput collects what the program prints without being asked.
//
// Some programs print their balances after each set by themselves. Their description has `ask: [None]`, and the answer
// to that question is all that the set has printed. So for them the output is also kept after it was taken.
type setOutput struct {
	options   *Options
	processes *processes

	// kept has one part for each terminal, since a table may come in pieces. It is nil without `ask: [None]`.
	kept map[*terminal]transcript.Part
	// inFile is nil unless the program runs several sets by itself. kept then begins at the first of them.
	inFile *placeInFile
}

// placeInFile is the place of a set in a file that runs as a whole.
type placeInFile struct {
	numbers []int // of all sets of the file
	index   int
}

func (o *setOutput) beginSet(set *testset.Set, at Position) {
	description, earlier := o.options.Console, o.kept
	o.kept, o.inFile = nil, nil
	if slices.ContainsFunc(description.Ask, transcript.Command.Unasked) {
		o.kept = map[*terminal]transcript.Part{}
	}

	index := slices.Index(at.Among, set.Number)
	amongOthers := index >= 0 && len(at.Among) > 1
	if amongOthers && description.NeverPauses() && CannotKeep(description) == nil {
		maps.Copy(o.kept, earlier)
		o.inFile = &placeInFile{at.Among, index}
	}
}

// takeNew returns what the client has printed since the last call. The output of other processes is wanted only for
// views.
func (o *setOutput) takeNew() (parts []transcript.Part) {
	for _, t := range slices.Backward(o.processes.terminals) {
		part := t.take()
		o.keep(t, part)
		if part.Text != "" && (t == o.processes.client || o.options.Console.ShowsViews()) {
			parts = append(parts, part)
		}
	}
	return parts
}

// discard forgets all output so far.
func (o *setOutput) discard() {
	o.takeNew()
	clear(o.kept)
}

func (o *setOutput) keep(t *terminal, more transcript.Part) {
	if o.kept == nil {
		return
	}
	earlier := o.kept[t]
	more.Text = earlier.Text + more.Text
	more.Line = cmp.Or(earlier.Line, more.Line)
	more.Asked = true
	o.kept[t] = more
}

// ofSet returns the answer to `ask: [None]`.
func (o *setOutput) ofSet() []transcript.Part {
	if o.inFile != nil {
		return o.bySet()[o.inFile.index]
	}
	return o.allKept()
}

// allKept returns a part for each terminal in which balances are read.
func (o *setOutput) allKept() (parts []transcript.Part) {
	for _, t := range o.processes.terminals {
		if t == o.processes.client || o.processes.isReadFrom(t) {
			parts = append(parts, o.kept[t])
		}
	}
	return parts
}

// bySet divides the output of a whole file at lines such as "Set 2". Every set gets a part of each terminal, which may
// be empty.
func (o *setOutput) bySet() [][]transcript.Part {
	byHeadings := *o.options.Console
	byHeadings.Prompt = nil // nothing is typed there

	numbers := o.inFile.numbers
	sets := make([][]transcript.Part, len(numbers))
	for _, whole := range o.allKept() {
		split := byHeadings.Split(whole.Text, numbers, o.options.Topology)
		for i, number := range numbers {
			for _, piece := range append(split[number], transcript.Part{}) {
				part := whole
				part.Text, part.Line = piece.Text, whole.Line+piece.Line-1
				sets[i] = append(sets[i], part)
			}
		}
	}
	return sets
}
