package onconsole

import (
	"slices"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
)

// This file indexes what a console has printed about a set.
//
// Commands are named by their position in the set. Time is counted in two units. A batch is the commands between two
// fault commands, such as F(n1), which fails a node. A phase is a group of commands that may take effect in any order.
// If a set sends its commands all at once, each batch is one phase. Otherwise each command is a phase.

// Evidence is what a console has printed about a set, with the oracle's prediction of what a correct bank may show.
type Evidence struct {
	Set    *record.Set
	Index  *indexed.Index
	Oracle *oracle.Expectation
	// Best is the solution that explains most of the output. It is nil before the search.
	Best *Solution

	// Commands are the commands of the set, followed by the transfers of earlier sets that may still commit.
	Commands   []testset.Command
	PhaseOf    []int // by command; the first phase is 1
	endOfBatch []int // the last phase of each batch; batch 0 is the start of the set

	Printed    map[int64]map[string]*record.Printed // the balances, by item and node, which may be unnamedNode
	printedBy  map[string][]*record.Printed         // the same balances, by node
	allPrinted []record.Printed                     // the same balances, as a list
	AnswerTo   map[int]record.Answer                // by command, if the console has printed one

	UnknownStart map[int64]bool // the items whose balance at the start is not known
	moved        map[int64]bool // the items that a command moves to another cluster

	// These are assumptions, which some searches make on a copy of the evidence.
	assumedNotCommitted map[int]bool      // these commands have not committed
	assumedAtSomeMoment []witness.Balance // the items have had these balances at some moment of the set
	leadersBackAfter    int               // the stopped leaders are restarted after this batch; 0 if they are not
}

// unnamedNode is the node of a balance that a console prints without naming a node.
const unnamedNode = ""

// hugeBalance stands for a balance that is not known. It covers every transfer, and sums of it do not overflow.
const hugeBalance = 1 << 44

// gatherEvidence predicts a set and indexes its console's output. It does not search. The error is the oracle's.
func gatherEvidence(set *record.Set) (*Evidence, error) {
	predicted, err := Predict(set)
	if err != nil {
		return nil, err
	}
	return NewEvidence(indexed.New(set), predicted, set.Console), nil
}

// NewEvidence indexes the balances and answers in output, for the set of an index. output need not be the set's own.
func NewEvidence(index *indexed.Index, predicted *oracle.Expectation, output *record.Console) *Evidence {
	ev := &Evidence{
		Set: index.Set, Index: index, Oracle: predicted,
		Commands:     slices.Concat(index.Commands, output.Pending),
		Printed:      map[int64]map[string]*record.Printed{},
		printedBy:    map[string][]*record.Printed{},
		allPrinted:   output.Balances,
		AnswerTo:     map[int]record.Answer{},
		UnknownStart: map[int64]bool{},
		moved:        map[int64]bool{},
	}

	for i := range ev.allPrinted {
		balance := &ev.allPrinted[i]
		if ev.Printed[balance.Item] == nil {
			ev.Printed[balance.Item] = map[string]*record.Printed{}
		}
		ev.Printed[balance.Item][balance.Node] = balance
		ev.printedBy[balance.Node] = append(ev.printedBy[balance.Node], balance)
	}
	for _, answer := range output.Answers {
		ev.AnswerTo[answer.Command] = answer
	}
	for _, item := range output.Open {
		ev.UnknownStart[item] = true
	}
	for i := range index.Commands {
		if command := &index.Commands[i]; command.Kind == testset.Move {
			ev.moved[command.Item] = true
		}
	}

	ev.PhaseOf, ev.endOfBatch = assignPhases(index.Commands, ev.inAnyOrder())
	for range output.Pending {
		ev.PhaseOf = append(ev.PhaseOf, 1) // a transfer of an earlier set counts as sent at the start
	}
	return ev
}

// assignPhases returns the phase of each command, and the last phase of each batch. For two transfers, F(n1) and a
// third transfer, the phases are 1 1 1 2 if inAnyOrder is true, and 1 2 3 4 otherwise.
func assignPhases(commands []testset.Command, inAnyOrder bool) (phaseOf, endOfBatch []int) {
	endOfBatch = []int{0}
	phase := 1
	for i := range commands {
		phaseOf = append(phaseOf, phase)

		isFault := commands[i].Marker()
		if isFault {
			endOfBatch = append(endOfBatch, phase)
		}
		if isFault || !inAnyOrder {
			phase++
		}
	}
	return phaseOf, append(endOfBatch, phase)
}

// inAnyOrder reports whether the commands of a batch are sent all at once, and so may take effect in any order.
func (ev *Evidence) inAnyOrder() bool { return ev.Set.Order == setting.Free }

// isNewBank reports whether the set starts from the initial balances, and not from those that an earlier set has left.
func (ev *Evidence) isNewBank() bool { return ev.Set.StartBalances == nil }

// isFromEarlierSet reports whether the command at a position is a transfer that an earlier set has left pending.
func (ev *Evidence) isFromEarlierSet(position int) bool { return position >= len(ev.Index.Commands) }

// isValidTransfer reports whether the command at a position is a transfer that a bank has to accept.
func (ev *Evidence) isValidTransfer(position int) bool {
	return ev.Commands[position].ValidTransfer(ev.Set.Topology)
}

// BatchOf returns the batch in which the command at a position was sent. For a transfer of an earlier set it is 1.
func (ev *Evidence) BatchOf(position int) int {
	if ev.isFromEarlierSet(position) {
		return 1
	}
	return ev.Index.BatchOfCommand[position]
}

// LastPhase returns the phase in which the set ends.
func (ev *Evidence) LastPhase() int { return ev.endOfBatch[len(ev.endOfBatch)-1] }

// StartBalance returns the balance of an item at the start of the set, or a huge one if that is not known.
func (ev *Evidence) StartBalance(item int64) int64 {
	if ev.UnknownStart[item] {
		return hugeBalance
	}
	return ev.Set.StartBalance(item)
}

// MustBeUpToDate reports whether a replica must have applied all batches of the set.
func (ev *Evidence) MustBeUpToDate(replica oracle.Replica) bool {
	return replica.After == ev.Oracle.Batches()
}

// MayBeStale reports whether a node that lags can still have this balance for an item from an earlier set.
func (ev *Evidence) MayBeStale(node string, item, balance int64) bool {
	old, lags := ev.Set.Console.Stale[node][item]
	return lags && rangeIncludes(old, balance)
}

// NodesThatMustShow returns the nodes that must show the final balance of an item. The evidence must have been solved.
func (ev *Evidence) NodesThatMustShow(item int64) []string {
	return nodesThatMustShow(ev, ev.Best.Hypothesis, item)
}

// isPositionIn reports whether there is a command at a position. A record that was read from a file may name any
// number.
func isPositionIn(commands []testset.Command, position int) bool {
	return 0 <= position && position < len(commands)
}
