package onnodes

import (
	"fmt"
	"strings"
	"time"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/result"
	"paxbank/client/record"
)

// replication reports a bank that answers transfers before a majority of the sender's cluster can
// have known of them. That follows from when anything passed between the nodes, whatever it was,
// so every way to replicate is right in which the answer waits for a majority.
//
// It takes more than half of the transfers. Something can pass at the right moment by chance, and
// a bank may have one log for several clusters, whose majority is sometimes elsewhere.
func (f *Evidence) replication() []finding.Finding {
	watched := 0
	var alone []*record.Call
	sender, needs := "", 0 // of the first of them
	for i := range f.Set.Calls {
		c := &f.Set.Calls[i]
		cluster, ok := f.Index.OwnerAtCall(c.Command.From, i)
		if c.Reached == 0 || !ok {
			continue
		}
		watched++
		if majority := len(f.Index.Topology.Clusters[cluster].Nodes)/2 + 1; c.Reached < majority {
			if len(alone) == 0 {
				sender, needs = f.Index.Topology.Clusters[cluster].ID, majority
			}
			alone = append(alone, c)
		}
	}
	if 2*len(alone) <= watched {
		return nil
	}
	first := alone[0]
	what := fmt.Sprintf("%d of %d committed transfers were answered before a majority of the sender's cluster can have known of them", len(alone), watched)
	if systemIsBlind(f.Set.Unseen) {
		c := finding.New(KindReplication, result.Unknown, finding.Words("known to a majority"), finding.Words("unknown"),
			"%s, unless the nodes have connections that bypass paxbank; %s, so run this set on Linux for a verdict", what, f.Set.Unseen)
		return []finding.Finding{c.Titled("transfers")}
	}
	if f.Set.Unseen != "" {
		c := finding.New(KindReplication, result.Pass, finding.Words("known to a majority"), finding.Words("unknown"),
			"it is not known whether transfers reach a majority before they are answered: %s", f.Set.Unseen)
		c.Remark = true
		return []finding.Finding{c.Titled("transfers")}
	}
	c := finding.New(KindReplication, result.Fail, finding.Words("known to a majority"), finding.Words("known to fewer nodes"),
		"%s, first on line %d, %s: only %s, and %s needs %d", what, first.Command.Line, first.Command.Text, aware(first), sender, needs)
	c.Rule = "a transfer is on the disks of a majority of its cluster before it is answered"
	c.Difference = finding.Say("committed by %s after %s, when only %s", first.Node, first.Latency().Round(10*time.Microsecond), aware(first))
	c.Lines, c.Nodes = []int{first.Command.Line}, []string{first.Node}
	return []finding.Finding{c.Titled("transfers")}
}

// systemIsBlind reports whether the operating system is why messages may have passed unseen, and not the bank.
// On Linux the set might fail, so it must not pass elsewhere. A record has only the words of package launch.
func systemIsBlind(unseen string) bool { return strings.HasPrefix(unseen, "this system does not tell") }

// aware says how many nodes can have known of a transfer.
func aware(c *record.Call) string {
	if c.Reached == 1 {
		return c.Node + " can have known of it"
	}
	return fmt.Sprintf("%d nodes can have known of it", c.Reached)
}
