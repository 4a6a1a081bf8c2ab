package gradebook

import (
	"fmt"
	"slices"

	"paxbank/client/grade/identity"
	"paxbank/client/support/textfmt"
)

// handIns says of each submission whether it is late, and which of its student's attempts it is.
func (c *Class) handIns() map[string]string {
	type attempt struct {
		name string
		id   *identity.Identity
	}
	byOwner, texts := map[string][]attempt{}, map[string]string{}
	for _, g := range c.All() {
		id := g.Who()
		if owner := id.Owner(); owner != "" {
			byOwner[owner] = append(byOwner[owner], attempt{g.Submission, &id})
		}
		if id.Late {
			texts[g.Submission] = "handed in late"
		}
	}
	if c.Roster != nil { // Moodle says it only in its worksheet
		for _, m := range c.Roster.matches {
			if m.Late {
				texts[m.Submission] = "handed in late"
			}
		}
	}
	for _, all := range byOwner {
		slices.SortStableFunc(all, func(a, b attempt) int { return identity.Order(a.id, b.id) })
		ordered := true
		for i := range len(all) - 1 {
			ordered = ordered && identity.Order(all[i].id, all[i+1].id) < 0
		}
		for i, a := range all {
			text := fmt.Sprintf("attempt %d of %d", i+1, len(all))
			if !ordered {
				text = fmt.Sprintf("one of %d attempts", len(all))
			}
			if len(all) > 1 {
				texts[a.name] = textfmt.Remarks(text, texts[a.name])
			}
		}
	}
	return texts
}
