package transcript

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"paxbank/internal/topology"
)

var (
	// atom is a number or a word, so that R3 is a word and a number.
	atom   = regexp.MustCompile(`[0-9]+(?:\.0+\b)?|[\pL_]+`)
	digits = regexp.MustCompile(`[0-9]+`)
	blanks = regexp.MustCompile(`\s{2,}`)
)

const (
	// maxPatterns is the number of patterns that are tried, and maxAtoms the length of their lines.
	maxPatterns = 60
	maxAtoms    = 200
)

// general returns a pattern for a text whose numbers may change.
func general(text string) string {
	return blanks.ReplaceAllString(digits.ReplaceAllString(regexp.QuoteMeta(text), `\d+`), `\s+`)
}

// patterns are the fields `balance` and `node`; the latter may be "".
type patterns struct{ balance, node string }

// derivePatterns proposes patterns from the places where the answers have a wanted balance. It looks
// for those of receivers, which are larger than the amounts and most numbers of nodes.
func derivePatterns(c *Console, t *topology.Topology, parts []Part, want map[int64]int64) (all []patterns) {
	r := c.newReading(t)
	for _, item := range slices.Sorted(maps.Keys(want)) {
		for _, p := range parts {
			if !p.Asked || want[item] <= t.Balance(item) || p.Item != "" && p.Item != t.ItemName(item) {
				continue
			}
			var above []string
			for _, line := range numbered([]Part{p}) {
				if len(above) == 0 || general(above[len(above)-1]) != general(line) {
					above = append(above[max(0, len(above)-4):], line)
				}
				for _, found := range r.patternsOf(line, above, t.ItemName(item), want[item], p.Item != "") {
					if len(all) < maxPatterns && !slices.Contains(all, found) {
						all = append(all, found)
					}
				}
			}
		}
	}
	return all
}

// patternsOf returns a pattern for each way in which a line can state a balance. asked: the line need
// not name the item. above are lines that may name the node.
func (r *reading) patternsOf(line string, above []string, item string, balance int64, asked bool) (all []patterns) {
	atoms := atom.FindAllStringIndex(line, maxAtoms)
	for _, value := range atoms {
		if n, ok := whole(line[value[0]:value[1]]); !ok || n != balance {
			continue
		}
		spans := map[string][]int{"balance": value}
		if at := regexp.MustCompile(`\b` + regexp.QuoteMeta(item) + `\b`).FindStringIndex(line); at != nil && !asked {
			spans["item"] = at
		} else if !asked {
			continue
		}
		plain := spanPattern(line, spans)
		for _, at := range r.nodeAtoms(line) {
			spans["node"] = at
			all = append(all, patterns{balance: spanPattern(line, spans)})
		}
		for _, heading := range slices.Backward(above) {
			for _, at := range r.nodeAtoms(heading) {
				all = append(all, patterns{plain, spanPattern(heading, map[string][]int{"node": at})})
			}
		}
		all = append(all, patterns{balance: plain})
	}
	return slices.DeleteFunc(all, func(p patterns) bool { return p.balance == "" })
}

func (r *reading) nodeAtoms(line string) [][]int {
	return slices.DeleteFunc(atom.FindAllStringIndex(line, maxAtoms), func(at []int) bool {
		_, ok := r.nodeOrPort(line[at[0]:at[1]])
		return !ok
	})
}

// leadIn is the word before the first group of a pattern.
var leadIn = regexp.MustCompile(`\pL+[ #:=_-]{0,3}$`)

// spanPattern returns a pattern with a named group for each span of a line, or "" if they overlap.
func spanPattern(line string, spans map[string][]int) string {
	names := slices.SortedFunc(maps.Keys(spans), func(a, b string) int { return spans[a][0] - spans[b][0] })
	end := spans[names[0]][0]
	pattern := general(leadIn.FindString(line[:end]))
	if pattern == "" && len(names) == 1 {
		pattern = "^" + general(line[:end])
	}
	for _, name := range names {
		if spans[name][0] < end {
			return ""
		}
		pattern += general(line[end:spans[name][0]]) + map[string]string{"item": `(?P<item>\w+)`, "node": `(?P<node>\d+)`, "balance": `(?P<balance>-?\d+(?:\.\d+)?)`}[name]
		end = spans[name][1]
	}
	return pattern
}

// namesNode reports whether a line such as "Server 1: " has a node.
func (r *reading) namesNode(line string) bool { return len(r.nodeAtoms(strings.TrimSpace(line))) > 0 }
