package onconsole

import (
	"math"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// This file indexes what a console has printed about a set. A console is a student's own program, which runs a test set
// by itself and prints balances. The oracle predicts what a correct bank may show.
//
// An item is an account. A batch is the commands between two fault commands, such as F(n1), which fails a node.
// Commands are named by their position. The command LF stops whichever node leads, and the output need not say which
// one that was. A hypothesis is a guess about what the output leaves open, such as which node was leader when the set
// stopped the leader.

// Evidence is what a console has printed about a set, with the oracle's prediction.
//
// It counts time in phases, from 1. Commands of one phase may take effect in any order. If a set sends its commands all
// at once, each batch is a phase. Otherwise each command is.
type Evidence struct {
	Set    *record.Set
	Index  *indexed.Index
	Oracle *oracle.Expectation
	// Best is the solution that explains most of the output. It is nil before the search.
	Best *Solution

	// Commands are the commands of the set, followed by the transfers of earlier sets that may still commit.
	Commands   []testset.Command
	PhaseOf    []int // by command
	endOfBatch []int // the last phase of each batch; batch 0 is the start of the set

	Printed  map[int64]map[string]*record.Printed // the balances, by item and node; "" is a node without a name
	byNode   map[string][]*record.Printed         // the same balances, by node
	balances []record.Printed                     // the same balances, as a list
	AnswerTo map[int]record.Answer                // by command, if the console has printed one

	UnknownStart map[int64]bool // the items whose balance at the start is not known
	moved        map[int64]bool // the items that a command moves to another cluster

	// These are assumptions, which some searches make on a copy of the evidence.
	notCommitted     map[int]bool      // these commands have not committed
	hadAtSomeTime    []witness.Balance // the items have had these balances at some moment of the set
	leadersBackAfter int               // the nodes that LF stopped return after this batch; 0 if they do not
}

// hugeBalance stands for a balance that is not known. It covers every transfer, and sums of it do not overflow.
const hugeBalance = 1 << 44

// Predict returns the oracle's prediction for a set that ran on a console. It allows for not knowing who has led.
func Predict(set *record.Set) (*oracle.Expectation, error) {
	unknownStart := map[int64]oracle.Values{}
	for _, item := range set.Console.Open {
		unknownStart[item] = oracle.Values{Hi: math.MaxInt64} // any balance from 0 up
	}

	return oracle.Expect(&set.Set, set.Topology, oracle.Options{
		Order:        set.Order,
		Semantics:    set.Semantics,
		NoLockAborts: set.Rules.NoLockAborts,
		Unsupervised: true,

		Kept:     set.StartBalances != nil,
		Start:    set.StartBalances,
		May:      unknownStart,
		Outdated: set.Outdated,
		Down:     set.Down,
	})
}

// gather predicts a set and indexes its console's output. It does not search. The error is the oracle's.
func gather(set *record.Set) (*Evidence, error) {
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
		byNode:       map[string][]*record.Printed{},
		balances:     output.Balances,
		AnswerTo:     map[int]record.Answer{},
		UnknownStart: map[int64]bool{},
		moved:        map[int64]bool{},
	}

	for i := range ev.balances {
		balance := &ev.balances[i]
		if ev.Printed[balance.Item] == nil {
			ev.Printed[balance.Item] = map[string]*record.Printed{}
		}
		ev.Printed[balance.Item][balance.Node] = balance
		ev.byNode[balance.Node] = append(ev.byNode[balance.Node], balance)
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
// third transfer, the phases are 1 1 1 2 in any order, and 1 2 3 4 otherwise.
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
func (ev *Evidence) inAnyOrder() bool { return ev.Set.Order == record.OrderFree }

// isFromEarlierSet reports whether the command at a position is a transfer that an earlier set has left pending.
func (ev *Evidence) isFromEarlierSet(command int) bool { return command >= len(ev.Index.Commands) }

// isValidTransfer reports whether the command at a position is a transfer that a bank has to accept.
func (ev *Evidence) isValidTransfer(command int) bool {
	return ev.Commands[command].ValidTransfer(ev.Set.Topology)
}

// BatchOf returns the batch in which the command at a position was sent. For a transfer of an earlier set it is 1.
func (ev *Evidence) BatchOf(command int) int {
	if ev.isFromEarlierSet(command) {
		return 1
	}
	return ev.Index.BatchOfCommand[command]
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

// MustBeUpToDate reports whether a replica must have applied the whole set. replica.After is the last batch that it
// must have.
func (ev *Evidence) MustBeUpToDate(replica oracle.Replica) bool {
	return replica.After == ev.Oracle.Batches()
}

// MayBeStale reports whether a node that lags can still have this balance for an item from an earlier set.
func (ev *Evidence) MayBeStale(node string, item, balance int64) bool {
	old, lags := ev.Set.Console.Stale[node][item]
	return lags && inRange(old, balance)
}

// NodesThatMustShow returns the nodes that must show the final balance of an item. The evidence must have been solved.
func (ev *Evidence) NodesThatMustShow(item int64) []string {
	return nodesThatMustShow(ev, ev.Best.Hypothesis, item)
}

// AllowedBalances returns the final balances that the prediction allows for an item on a node. For the node "", it
// returns the balances of a node that is live and has caught up. isPredicted is false if the prediction says nothing.
func (ev *Evidence) AllowedBalances(node string, item int64) (allowed oracle.Values, isPredicted bool) {
	if node != "" {
		return ev.Oracle.Balance(node, item)
	}

	var candidates []string
	if ev.Best != nil {
		candidates = ev.NodesThatMustShow(item)
	} else {
		candidates = nodesPredictedCurrent(ev, item)
	}

	for _, candidate := range candidates {
		if allowed, isPredicted = ev.Oracle.Balance(candidate, item); isPredicted {
			break
		}
	}
	return allowed, isPredicted
}

// nodesPredictedCurrent returns the nodes of an item's cluster that are live and have caught up, no matter which
// nodes were the leaders.
func nodesPredictedCurrent(ev *Evidence, item int64) []string {
	cluster, known := ev.Oracle.Cluster(item)
	if !known {
		return nil
	}

	return lists.Filtered(topology.IDs(ev.Set.Topology.Clusters[cluster].Nodes), func(node string) bool {
		live, certain := ev.Oracle.Live(node)
		return live && certain && !ev.Oracle.Behind(node)
	})
}

// CountPrintedBalances counts how many of the balances that a console has printed are allowed by the prediction, and
// how many are not. It looks at each balance alone.
func CountPrintedBalances(set *record.Set) (right, wrong int) {
	ev, err := gather(set)
	if err != nil {
		return 0, 0
	}

	for _, printed := range ev.balances {
		switch allowed, isPredicted := ev.AllowedBalances(printed.Node, printed.Item); {
		case !isPredicted:
		case allowed.Contains(printed.Balance):
			right++
		default:
			wrong++
		}
	}
	return right, wrong
}
