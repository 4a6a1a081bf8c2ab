package onnodes

import (
	"fmt"
	"time"

	"paxbank/client/judge/finding"
)

// This file catches a bank that answers a transfer first and replicates it afterwards. Its final balances may be right,
// but a crash at the wrong moment would lose a commit.
//
// The runner, which sends the test set to the bank, also sees the traffic between the nodes. For each committed
// transfer it records in Call.Reached how many nodes of the sender's cluster can have known of the transfer when it was
// answered. In a cluster of three, 1 is too few.

// checkReplicatedBeforeAnswer fails a bank that answers transfers before a majority of the sender's cluster can have
// known of them. The runner derives that from the times at which any bytes passed between the nodes. So the check
// accepts every protocol in which the answer waits for a majority.
//
// It fails only if more than half of the observed transfers were answered too early. A message can pass at the right
// moment by chance, and a bank may keep one log for several clusters, whose majority is sometimes in another cluster.
func checkReplicatedBeforeAnswer(ev *Evidence) []finding.Finding {
	tooEarly, observed := answersBeforeMajority(ev)
	if 2*len(tooEarly) <= observed {
		return nil
	}
	summary := fmt.Sprintf(
		"%d of %d committed transfers were answered before a majority of the sender's cluster can have known of them",
		len(tooEarly), observed)

	// Nodes may have had traffic that the runner could not see. The record then says why.
	var f finding.Finding
	switch whyUnseen := ev.Set.Unseen; {
	case ev.Set.SocketsUnknown:
		// On Linux the set might fail, so it must not pass on another system.
		f = finding.Unknown(KindReplication).Got("unknown")
		f.Explain("%s, unless the nodes have connections that bypass paxbank; %s, "+
			"so run this set on Linux for a verdict",
			summary, whyUnseen)

	case whyUnseen != "":
		f = finding.Remark(KindReplication).Got("unknown")
		f.Explain("it is not known whether transfers reach a majority before they are answered: %s", whyUnseen)

	default:
		f = answeredTooEarly(ev, tooEarly[0], summary)
	}
	return []finding.Finding{f.Want("known to a majority").Titled("transfers")}
}

// answersBeforeMajority returns the positions of the calls that were answered before a majority can have known of
// them, and the number of all calls for which that was observed.
func answersBeforeMajority(ev *Evidence) (calls []int, observed int) {
	for i := range ev.Set.Calls {
		call := &ev.Set.Calls[i]
		cluster, exists := ev.Index.OwnerAtCall(call.Command.From, i)
		if wasObserved := call.Reached != 0; !wasObserved || !exists {
			continue
		}

		observed++
		if call.Reached < majorityOf(ev, cluster) {
			calls = append(calls, i)
		}
	}
	return calls, observed
}

// majorityOf returns how many nodes are a majority of a cluster.
func majorityOf(ev *Evidence, cluster int) int {
	return len(ev.Set.Topology.Clusters[cluster].Nodes)/2 + 1
}

// answeredTooEarly returns the failed finding that begins with summary, and gives the call at a position as an example.
func answeredTooEarly(ev *Evidence, position int, summary string) finding.Finding {
	call := &ev.Set.Calls[position]
	cluster, _ := ev.Index.OwnerAtCall(call.Command.From, position)
	informed := fmt.Sprintf("%d nodes", call.Reached)
	if call.Reached == 1 {
		informed = call.Node
	}

	f := finding.Fail(KindReplication).Got("known to fewer nodes")
	f.Lines = []int{call.Command.Line}
	f.Nodes = []string{call.Node}
	f.Rule = "a transfer is on the disks of a majority of its cluster before it is answered"
	f.Difference = finding.Say("committed by %s after %s, when only %s can have known of it",
		call.Node, call.Latency().Round(10*time.Microsecond), informed)
	f.Explain("%s, first on line %d, %s: only %s can have known of it, and %s needs %d",
		summary, call.Command.Line, call.Command.InWords(), informed, ev.Index.ClusterID(cluster), majorityOf(ev, cluster))
	return f
}
