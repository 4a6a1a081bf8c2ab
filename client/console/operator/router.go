package operator

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"paxbank/client/console/transcript"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// router turns a line of the description into a terminal and a text. For node n2 and item 7, "@{node} show {item}"
// becomes "show 7" in the terminal of n2.
type router struct {
	options   *Options
	workspace *workspace
	processes *processes

	setPlaces transcript.Placeholders // nil before the first set
	replies   map[string]string       // what was typed at each question in the present set, in words
}

func (r *router) beginSet(set *testset.Set) {
	r.setPlaces = transcript.Placeholders{"set": strconv.Itoa(set.Number)}
}

func (r *router) hasBegunSet() bool { return r.setPlaces != nil }

// route returns where a line is typed, and what. A line that names no process goes where the previous line of its
// command went, and to the client if previous is nil.
func (r *router) route(previous *terminal, line string, places transcript.Placeholders) (*terminal, string, error) {
	process, text := r.options.Console.Target(line)
	t := cmp.Or(previous, r.processes.client)
	if process != "" {
		process = places.Fill(process)
		if t = r.processes.named(process); t == nil {
			return nil, "", fmt.Errorf("there is no process %s", process)
		}
	}
	return t, r.fill(text, places), nil
}

// fill replaces the given placeholders, and those that every line may have: {set} and {testset}.
func (r *router) fill(text string, places transcript.Placeholders) string {
	text = r.setPlaces.Fill(places.Fill(text))
	return strings.ReplaceAll(text, transcript.TestSetPlace, r.workspace.testSetPath)
}

// asDescribed returns a person's line as a description has it, with {testset} for the path of the test set.
func (r *router) asDescribed(line string) string {
	return strings.ReplaceAll(line, r.workspace.testSetPath, transcript.TestSetPlace)
}

// forEachNode repeats the lines that are addressed to @{node}.
func (r *router) forEachNode(lines transcript.Command) (all transcript.Command) {
	description, bank := r.options.Console, r.options.Topology
	for _, line := range lines {
		if process, _ := description.Target(line); process != transcript.NodePlace {
			all = append(all, line)
			continue
		}
		for _, id := range topology.IDs(bank.Nodes()) {
			all = append(all, description.OfNode(bank, id).Fill(line))
		}
	}
	return all
}
