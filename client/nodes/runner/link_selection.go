package runner

import (
	"fmt"
	"strings"

	"paxbank/client/support/lists"
)

// link is the way of messages from one node to another. The way back is another link.
type link struct{ from, to string }

// linkSelection is the links that a command names: "c1 > c2" in one direction, or "c1 | c2" in both.
type linkSelection struct {
	// from is nil if the command names no nodes, as in a plain Release. It then means all links.
	from, to []string
	bothWays bool
}

// links returns each link from a node on one side of the selection to another node on the other side.
func (s linkSelection) links() (links []link) {
	for _, from := range s.from {
		for _, to := range lists.Filtered(s.to, func(id string) bool { return id != from }) {
			links = append(links, link{from: from, to: to})
			if s.bothWays {
				links = append(links, link{from: to, to: from})
			}
		}
	}
	return links
}

// String describes the selection for a sentence, as in "from n1 to n2 n3".
func (s linkSelection) String() string {
	if s.from == nil {
		return "on all links"
	}

	from := strings.Join(s.from, " ")
	to := strings.Join(s.to, " ")
	if s.bothWays {
		return fmt.Sprintf("between %s and %s", from, to)
	}
	return fmt.Sprintf("from %s to %s", from, to)
}
