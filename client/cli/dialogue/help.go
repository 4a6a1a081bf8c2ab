package dialogue

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// samples are items, nodes and clusters that a set's bank has, for the examples.
type samples struct {
	item, transfer  string
	node, cluster   string
	cut             string // the argument of P; "" if the first cluster has one node
	otherCluster    string // "" if there is one cluster
	crossShardLine  int    // of a cross-shard transfer of the set, or 0
	offersOptionals bool   // the nodes returned their logs
}

func samplesOf(set *record.Set) samples {
	t := set.Topology
	ranges := t.Items.Ranges
	from, to := ranges[0].First, ranges[len(ranges)-1].Last
	home, _ := set.Owners().End(from)
	nodes := t.Clusters[home].Nodes
	s := samples{item: t.ItemName(from), node: nodes[len(nodes)-1].ID, cluster: t.Clusters[home].ID}
	if from != to {
		s.transfer = fmt.Sprintf("(%s, %s, 1)", s.item, t.ItemName(to))
	}
	if len(nodes) > 1 {
		s.cut = s.node + " | " + nodes[0].ID
	}
	if len(t.Clusters) > 1 {
		s.otherCluster = t.Clusters[(home+1)%len(t.Clusters)].ID
	}
	if i := slices.IndexFunc(set.Calls, func(c record.Call) bool { return c.Kind == record.CrossCall && c.Command.Line > 0 }); i >= 0 {
		s.crossShardLine = set.Calls[i].Command.Line
	}
	s.offersOptionals = slices.ContainsFunc(set.Nodes, func(n record.Node) bool { return n.Reachable && n.LogErr == "" })
	return s
}

// hint returns the line that introduces the commands.
func hint(set *record.Set, isLastSet bool) string {
	s := samplesOf(set)
	enter := textfmt.If(!isLastSet, " Enter runs the next set.") // the last prompt tells what it does there
	return fmt.Sprintf("Try PrintAll, PrintBalance(%s), F(%s) or help.%s", s.item, s.node, enter)
}

// help lists the commands that work on the bank of a set, with its own items and nodes. kept says that the
// next set begins with the balances of this one.
func help(set *record.Set, kept bool) string {
	s := samplesOf(set)
	var b strings.Builder
	row := func(works bool, command, meaning string) {
		if works {
			fmt.Fprintf(&b, "  %-20s %s\n", command, meaning)
		}
	}
	b.WriteString("Print what the nodes report (short forms in brackets):\n")
	row(true, "PrintAll", "the four tables: balances, DB, views, performance (all)")
	row(true, "PrintBalance("+s.item+")", "an item on every node of its cluster (balance "+s.item+")")
	row(true, "PrintDB", "modified items on all nodes (db)")
	row(true, "PrintPerformance", "throughput and latency (performance)")
	row(!set.NoViews, "PrintView", "the elections, with their NEW-VIEW messages (view)")
	row(s.offersOptionals, "PrintLog("+s.node+")", "a node's log; without a node, every log (log "+s.node+")")
	row(s.offersOptionals, "PrintStatus(2)", "how far transfer number 2 is on each node (status 2)")
	row(s.offersOptionals, "PrintLocks", "locks that are held (locks)")
	row(s.offersOptionals && s.crossShardLine > 0, fmt.Sprintf("PrintTimeline(%d)", s.crossShardLine), fmt.Sprintf("the locks of the transfer on that line (timeline %d)", s.crossShardLine))
	if kept {
		b.WriteString("Act on the bank. Balances are kept, so all but a read carries into the later\nsets, and leaves the expected rows that they miss unjudged:\n")
	} else {
		b.WriteString("Act on the bank; this changes neither the verdict nor the files:\n")
	}
	row(s.transfer != "", s.transfer, "transfer 1 from the first item to the second")
	row(true, "("+s.item+")", "read an item")
	row(true, "F("+s.node+"); R("+s.node+")", "fail a node, then recover it")
	row(s.cut != "", "P("+s.cut+"); H", "cut the links between nodes, then heal all links")
	row(s.offersOptionals && s.otherCluster != "", "M("+s.item+", "+s.otherCluster+")", "move an item to another cluster")
	row(s.offersOptionals && s.otherCluster != "", "PrintReshard", "move items so that fewer transfers cross clusters")
	row(true, "LF("+s.cluster+")", "fail the leader of a cluster; LF fails every leader")
	b.WriteString("Go on:\n")
	row(true, "show", "print the commands of the next set")
	row(true, "next", "continue with the next set; Enter does the same")
	row(true, "skip", "leave out the next set")
	row(true, "quit", "end the run and skip the remaining sets")
	if !s.offersOptionals {
		b.WriteString("Nodes with the optional calls (docs/reference/protocol.md) have more commands.\n")
	}
	return b.String()
}
