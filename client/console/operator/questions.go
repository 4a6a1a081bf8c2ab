package operator

import (
	"slices"
	"strings"

	"paxbank/client/console/transcript"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// question is one use of a command of `ask`, such as "@n2 show 7" for "@{node} show {item}".
type question struct {
	command transcript.Command
	places  transcript.Placeholders
	bank    *topology.Topology

	item, node string      // that the command names, or ""
	wanted     testset.Set // a read for each item that the answer should have
	nodes      []string    // that the answer should show
}

// questionsOf repeats a command for each item, node or cluster, as its placeholders say. A node is asked only for the
// items of its cluster, unless itemsMoved says that they may be anywhere.
func questionsOf(c *transcript.Console, command transcript.Command, bank *topology.Topology, items []int64, itemsMoved bool) (all []*question) {
	byItem, byNode := command.Each()
	if !byItem && !byNode && !command.Has("{cluster") {
		return []*question{newQuestion(c, command, bank, topology.IDs(bank.Nodes()), items)}
	}

	for cluster := range bank.Clusters {
		nodes := topology.IDs(bank.Clusters[cluster].Nodes)
		own := slices.DeleteFunc(slices.Clone(items), func(item int64) bool {
			owner, _ := bank.Items.Cluster(item)
			return owner != cluster && !(itemsMoved && byNode)
		})
		for _, items := range eachOrAll(own, byItem) {
			for _, nodes := range eachOrAll(nodes, byNode) {
				all = append(all, newQuestion(c, command, bank, nodes, items))
			}
		}
	}
	return all
}

// eachOrAll returns a group for each element, or one group with all.
func eachOrAll[T any](list []T, each bool) [][]T {
	if each {
		return slices.Collect(slices.Chunk(list, 1))
	}
	return [][]T{list}
}

func newQuestion(c *transcript.Console, command transcript.Command, bank *topology.Topology, nodes []string, items []int64) *question {
	q := &question{command: command, places: c.OfNode(bank, nodes[0]), bank: bank, nodes: nodes}
	byItem, byNode := command.Each()
	if byItem {
		q.item = bank.ItemName(items[0])
		q.places["item"] = q.item
	}
	if byNode {
		q.node = nodes[0]
	}
	for _, item := range items {
		q.wanted.Commands = append(q.wanted.Commands, testset.Command{Kind: testset.Read, Item: item})
	}
	return q
}

// kind is the same for questions that differ only in their item.
func (q *question) kind() string { return strings.Join(q.command, "\n") + "\n" + q.nodes[0] }

// isAnsweredBy reports whether each wanted item has a balance from each of the asked nodes that hold it. With
// oneReplica, a balance from any node is enough.
func (q *question) isAnsweredBy(balances []record.Printed, oneReplica bool) bool {
	shownBy := map[int64][]string{}
	for _, b := range balances {
		shownBy[b.Item] = append(shownBy[b.Item], b.Node)
	}

	for _, read := range q.wanted.Commands {
		shown := shownBy[read.Item]
		if oneReplica && shown != nil {
			continue
		}
		owner, _ := q.bank.Items.Cluster(read.Item)
		for _, n := range q.bank.Clusters[owner].Nodes {
			if slices.Contains(q.nodes, n.ID) && !slices.Contains(shown, n.ID) {
				return false
			}
		}
	}
	return true
}
