package shrink

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// cut selects commands that a failure may not need.
type cut func(testset.Command) bool

// stage returns cuts for a set.
type stage func([]testset.Command, *topology.Topology) []cut

// stages go from large cuts to small ones. Waits come last, since a set fails less reliably without them.
var stages = []stage{
	byCluster, byEpisode, inParts(anyCommand, 4), byKind, byCluster,
	inParts(isRequest, 4), byHops, inParts(anyCommand, 8), inParts(isRequest, 8), inParts(isEnding, 2),
	inParts(allBut(is(testset.Wait)), 16), inParts(is(testset.Wait), 4), inParts(anyCommand, testset.MaxMidflight),
}

// fineStages replace them once a set has at most fewCommands. Parts of such a set nearly always have a command that is
// needed, so only the kinds that mostly are not go together.
var fineStages = []stage{
	byTail, byIdleKind, byHops, inParts(allBut(ordersSteps), fewCommands), inParts(ordersSteps, fewCommands),
}

const fewCommands = 32

// from returns a set without the commands of the cut, and without those that refer to them.
func (unwanted cut) from(set testset.Set) testset.Set {
	var kept []testset.Command
	held := map[string]bool{} // by each link that a Hold names
	for i, c := range set.Commands {
		awaitsUnwanted := i > 0 && unwanted(set.Commands[i-1]) && addsNothing(kept, c)
		isHeld, named := held[linkOf(c)]
		lacksHold := named && !isHeld && c.Kind != testset.Hold
		longer := testset.Set{Commands: append(kept, c)}
		keep := !unwanted(c) && !awaitsUnwanted && !lacksHold && longer.InOrder()
		if keep {
			kept = longer.Commands
		}
		if c.Kind == testset.Hold {
			held[linkOf(c)] = isHeld || keep
		}
	}
	set.Commands = kept
	return set
}

// asFarAs is from, but keeps the commands without which a set is not allowed. For example, in most courses no set
// begins with a fault, so some request has to stay before it.
func (unwanted cut) asFarAs(allowed func(*testset.Set) bool, set testset.Set) testset.Set {
	if smallest := unwanted.from(set); allowed(&smallest) {
		return smallest
	}
	for size := -1; size != len(set.Commands); {
		size = len(set.Commands)
		// From the end, so that the recovery of a node goes before its failure.
		for _, c := range slices.Backward(set.Commands) {
			smaller := among([]testset.Command{c}).from(set)
			if unwanted(c) && allowed(&smaller) {
				set = smaller
			}
		}
	}
	return set
}

// addsNothing reports whether a command only waits for the one before it, or for what the kept ones have waited for.
func addsNothing(kept []testset.Command, c testset.Command) bool {
	if waitsFor(c, testset.UntilAnswer) || waitsFor(c, testset.UntilElapsed) && !isLongPause(c) {
		return true
	}
	repeats := len(kept) > 0 && kept[len(kept)-1].Text == c.Text
	return repeats && c.Kind == testset.Wait && !isLongPause(c)
}

// linkOf returns the link that a command names, or "".
func linkOf(c testset.Command) string {
	if c.Step == nil || !is(testset.Hold, testset.Release, testset.Drop)(c) && !waitsFor(c, testset.UntilHeld) {
		return ""
	}
	return fmt.Sprint(c.Step.Nodes, c.Step.To, c.Step.Both)
}

// ordersSteps selects the waits that only let one step finish before the next. Without one, a set may still fail on
// nodes that have run for a while, and pass on new ones.
func ordersSteps(c testset.Command) bool {
	return c.Kind == testset.Wait && !c.EndsFaults() && !isLongPause(c)
}

func isLongPause(c testset.Command) bool {
	const least = 500 // ms
	return waitsFor(c, testset.UntilElapsed) && c.Step.Millis >= least
}

func waitsFor(c testset.Command, until testset.Until) bool {
	return c.Kind == testset.Wait && c.Step.Until == until
}

func anyCommand(testset.Command) bool { return true }

func isRequest(c testset.Command) bool { return !c.Marker() || c.Kind == testset.Resend }

var isEnding = stepThat(faults.Releases)

// stepThat selects the mid-flight commands with one of some effects.
func stepThat(effects faults.Effect) cut {
	return func(c testset.Command) bool { return c.Kind.Midflight() && faults.Does(c.Kind, effects) }
}

func is(kinds ...testset.Kind) cut {
	return func(c testset.Command) bool { return slices.Contains(kinds, c.Kind) }
}

func allBut(kept cut) cut { return func(c testset.Command) bool { return !kept(c) } }

func among(commands []testset.Command) cut {
	places := map[[2]int]bool{}
	for _, c := range commands {
		places[[2]int{c.Line, c.Column}] = true
	}
	return func(c testset.Command) bool { return places[[2]int{c.Line, c.Column}] }
}

// inParts divides some commands into so many parts. The last comes first, since nothing depends on it.
func inParts(some cut, parts int) stage {
	return func(commands []testset.Command, _ *topology.Topology) (cuts []cut) {
		chosen := slices.DeleteFunc(slices.Clone(commands), allBut(some))
		for part := range slices.Chunk(chosen, max(1, (len(chosen)+parts-1)/parts)) {
			cuts = append(cuts, among(part))
		}
		slices.Reverse(cuts)
		return cuts
	}
}

// byEpisode cuts all that follows a barrier, or all up to it.
func byEpisode(commands []testset.Command, _ *topology.Topology) (cuts []cut) {
	for i := range commands {
		if commands[i].EndsFaults() {
			cuts = append(cuts, among(commands[i:]), among(commands[:i+1]))
		}
	}
	return cuts
}

// byHops cuts the commands that let a transfer advance to the next held link and back.
func byHops(commands []testset.Command, _ *topology.Topology) (cuts []cut) {
	hops := []testset.Kind{testset.Hold, testset.Release, testset.Wait, testset.Hold, testset.Release, testset.Wait}
	for end := len(commands); end >= len(hops); end-- {
		part := commands[end-len(hops) : end]
		if slices.EqualFunc(part, hops, func(c testset.Command, k testset.Kind) bool { return c.Kind == k }) {
			cuts = append(cuts, among(part))
		}
	}
	return cuts
}

func byKind(_ []testset.Command, bank *topology.Topology) []cut {
	cuts := []cut{is(testset.Read), is(testset.Resend), is(testset.Kill, testset.Restart, testset.Freeze)}
	for i := range bank.Clusters {
		cuts = append(cuts, func(c testset.Command) bool { // the faults within one cluster
			return !isRequest(c) && slices.Equal(clustersOf(c, bank), []int{i})
		})
	}
	return cuts
}

// beforeAudit returns the commands before the last barrier, or all if there is none.
func beforeAudit(commands []testset.Command) []testset.Command {
	for i, c := range slices.Backward(commands) {
		if c.EndsFaults() {
			return commands[:i]
		}
	}
	return commands
}

// byTail cuts all between an election and the audit, and then also leaves the requests to the new leader.
func byTail(commands []testset.Command, _ *topology.Topology) (cuts []cut) {
	commands = beforeAudit(commands)
	for i, c := range slices.Backward(commands) {
		if !waitsFor(c, testset.UntilLeader) {
			continue
		}
		tail := commands[i+1:]
		cuts = append(cuts, among(tail))
		if next := slices.IndexFunc(tail, allBut(isRequest)); next > 0 {
			cuts = append(cuts, among(tail[next:]))
		}
	}
	return cuts
}

// byIdleKind cuts the kinds of command that few failures need.
func byIdleKind(commands []testset.Command, bank *topology.Topology) []cut {
	awaited := func(c testset.Command) bool { return isRequest(c) && c.Step == nil }
	return append([]cut{awaited, is(testset.Read), isLongPause}, byEpisode(commands, bank)...)
}

// byCluster cuts all that concerns a cluster. Long pauses go with the first candidates too, to speed up the rest.
func byCluster(_ []testset.Command, bank *topology.Topology) (cuts []cut) {
	for i := range bank.Clusters {
		cuts = append(cuts, func(c testset.Command) bool { return slices.Contains(clustersOf(c, bank), i) })
	}
	return append(cuts, isLongPause)
}

// clustersOf returns the positions of the clusters whose items or nodes a command names.
func clustersOf(c testset.Command, bank *topology.Topology) (clusters []int) {
	items, names := c.Items(), []string{c.Node}
	names = append(names, slices.Concat(c.Groups...)...)
	if c.Step != nil {
		names = slices.Concat(c.Step.Nodes, c.Step.To)
	}
	for i, cluster := range bank.Clusters {
		owns := func(item int64) bool {
			home, known := bank.Items.Cluster(item)
			return known && home == i
		}
		has := func(name string) bool {
			isNode := slices.ContainsFunc(cluster.Nodes, func(n topology.Node) bool { return n.ID == name })
			return isNode || name == cluster.ID || strings.HasPrefix(name, cluster.ID+".")
		}
		if slices.ContainsFunc(items, owns) || slices.ContainsFunc(names, has) {
			clusters = append(clusters, i)
		}
	}
	return clusters
}
