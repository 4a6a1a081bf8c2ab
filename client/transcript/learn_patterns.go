package transcript

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"paxbank/client/check"
)

// token is a word in a line of an output.
var token = regexp.MustCompile(`-?[0-9]+|[\pL\pN_]+`)

// maxPatterns is the number of patterns that are tried.
const maxPatterns = 12

// unusual returns descriptions with patterns for balances, for an output that is in none of the usual
// forms. It looks for lines that name an item, with the balance that the test set gives.
func (l *learner) unusual(c *Console) (list []Console) {
	type found struct{ balance, node, item string }
	count := map[found]int{}
	sets := l.run.Read(c, l.text)
	numbers := make([]int, len(sets))
	for i := range sets {
		numbers[i] = sets[i].Set.Number
	}
	parts := c.Split(l.text, numbers, l.run.On[0])
	for i := range sets {
		e := check.Predict(&sets[i])
		if e == nil {
			continue
		}
		top := sets[i].Topology
		names := &reading{t: top, items: top.ItemsByName()}
		for _, item := range e.Items() {
			owner, _ := top.Items.Cluster(item)
			want, known := e.Balance(top.Clusters[owner].Nodes[0].ID, item)
			balance, certain := want.Single()
			if !known || !certain || balance == top.Balance(item) {
				continue // could stand for anything
			}
			header, headed := "", ""
			for _, p := range parts[numbers[i]] {
				for line := range strings.Lines(Plain(p.Text)) {
					f, ok := names.pattern(visible(line), top.ItemName(item), balance, p.Item == top.ItemName(item))
					if !ok {
						if node := names.header(visible(line)); node != "" {
							header, headed = node, p.Text
						}
						continue
					}
					if !strings.Contains(f, "<node>") && headed == p.Text {
						count[found{f, header, ""}]++
					} else {
						count[found{f, "", ""}]++
					}
				}
			}
		}
	}
	all := slices.SortedFunc(maps.Keys(count), func(a, b found) int {
		return cmp.Or(cmp.Compare(count[b], count[a]), cmp.Compare(a.balance, b.balance), cmp.Compare(a.node, b.node))
	})
	for _, f := range all[:min(len(all), maxPatterns)] {
		own := *c
		own.balance = regexp.MustCompile("(?m)" + f.balance)
		if f.node != "" {
			own.nodePart = regexp.MustCompile("(?m)" + f.node)
		}
		list = append(list, own)
	}
	return list
}

// pattern returns a pattern for a line with the balance of an item. given: the item was asked for, so
// the line need not name it.
func (r *reading) pattern(line, item string, balance int64, given bool) (string, bool) {
	groups := map[string][]int{} // by name: the token
	for _, at := range token.FindAllStringIndex(line, -1) {
		word := line[at[0]:at[1]]
		_, isNode := r.nodeOf(word)
		switch {
		case word == item && groups["item"] == nil && !given:
			groups["item"] = at
		case word == fmt.Sprint(balance):
			groups["balance"] = at
		case isNode && !isNumber(word) && groups["node"] == nil:
			groups["node"] = at
		}
	}
	if groups["balance"] == nil || groups["item"] == nil && !given {
		return "", false
	}
	names := slices.SortedFunc(maps.Keys(groups), func(a, b string) int { return cmp.Compare(groups[a][0], groups[b][0]) })
	var b strings.Builder
	end := max(0, strings.LastIndexByte(strings.TrimRight(line[:groups[names[0]][0]], " "), ' ')+1)
	for _, name := range names {
		at := groups[name]
		b.WriteString(general(line[end:at[0]]) + map[string]string{"item": `(?P<item>\w+)`, "node": `(?P<node>\w+)`, "balance": `(?P<balance>-?\d+)`}[name])
		end = at[1]
	}
	return b.String(), true
}

// header returns a pattern for a line that names a node for those below it, or "".
func (r *reading) header(line string) string {
	for _, at := range token.FindAllStringIndex(line, -1) {
		if _, ok := r.nodeOf(line[at[0]:at[1]]); ok && at[0] > 0 {
			return general(strings.TrimLeft(line[:at[0]], " ")) + `(\w+)`
		}
	}
	return ""
}
