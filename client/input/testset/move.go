package testset

import "fmt"

const moveTip = "write M(2007, c2) to move item 2007 to cluster c2"

// reshardText is the canonical form of PrintReshard.
const reshardText = "PrintReshard"

// move parses M(2007, c2).
func (r *commandReader) move(p, arg piece) []Command {
	parts := arg.split(",;")
	if len(parts) != 2 {
		r.bad(p.offset, "%q does not name an item and a cluster (%s)", p.text, moveTip)
		return nil
	}
	to := parts[1].unquote()
	if parts[0].unquote().text == "" || to.text == "" {
		r.bad(p.offset, "the item or the cluster is missing in %q (%s)", p.text, moveTip)
		return nil
	}
	item, ok := r.values(p, parts[:1])
	cluster, named := canonicalCluster(to.text)
	if !named {
		r.bad(to.offset, "%q is not a cluster (%s)", to.text, moveTip)
	}
	if !ok || !named {
		return nil
	}
	return []Command{{Kind: Move, Item: item[0].number, Cluster: cluster, Text: MoveText(item[0].String(), cluster),
		written: writtenAs(r.part(item[0]), part{place: r.at(to.offset)})}}
}

// MoveText returns the text of a move.
func MoveText(item, cluster string) string { return fmt.Sprintf("M(%s, %s)", item, cluster) }

// reshard parses PrintReshard.
func (r *commandReader) reshard(_, arg piece) []Command {
	if arg.text != "" {
		r.bad(arg.offset, "%q after %s, which names nothing (write M(2007, c2) to move a certain item)", arg.text, reshardText)
		return nil
	}
	return []Command{{Kind: Reshard, Text: reshardText, written: writtenAs(part{place: r.at(arg.offset)})}}
}
