package diff

import (
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// view is one side, with its checks indexed by what they refer to.
type view struct {
	set *record.Set
	// lines has the most severe check of the oracle for each command, by line.
	lines map[int]finding
	// items has the checks of balances that did not pass, by item and node.
	items map[itemAt]finding
	// rest has all other checks; order has their names in order.
	rest  map[name]finding
	order []name
	// moreLines, moreItems: only some of the failed checks are listed.
	moreLines, moreItems bool
	// notChecked is why the results of this set cannot be predicted; "" if it did.
	notChecked string
}

type itemAt struct {
	item int64
	node string
}

// name identifies a check on both sides. want is set for a row of the expected file.
type name struct{ source, check, target, want string }

func (n name) String() string {
	return strings.TrimSpace(n.source + " " + n.check + " " + n.target)
}

func newView(s Side) *view {
	v := &view{set: s.Result, lines: map[int]finding{}, items: map[itemAt]finding{}, rest: map[name]finding{},
		notChecked: "the results of this set cannot be predicted"}
	for i := range s.Verdict.Checks {
		c := &s.Verdict.Checks[i]
		if c.Source == result.SourceOracle && v.addOracleCheck(c) {
			continue
		}
		n := name{source: c.Source, check: c.Check, target: c.Target}
		if c.Source == result.SourceExpected {
			n.want = c.Expected
		}
		message := c.Message
		if c.Missed != nil && c.Missed.Wrong != "" {
			message += ". The mistake is in the row, not in the bank: " + c.Missed.Wrong
		}
		if _, known := v.rest[n]; !known {
			v.order = append(v.order, n)
		}
		v.rest[n] = moreSevere(v.rest[n], finding{c.Verdict, message, c.Lines})
	}
	return v
}

// addOracleCheck stores a check of the oracle. It returns false if the check refers
// neither to a command nor to a balance.
func (v *view) addOracleCheck(c *result.Check) bool {
	said := finding{c.Verdict, c.Message, c.Lines}
	switch {
	case c.Check == testset.CheckOutcome || c.Check == testset.CheckValue:
		v.notChecked = ""
		if line, ok := strings.CutPrefix(c.Target, "line:"); ok {
			if n, err := strconv.Atoi(line); err == nil {
				v.lines[n] = moreSevere(v.lines[n], said)
			}
		}
		v.moreLines = v.moreLines || c.Target == "more"
		return true
	case c.Check == testset.CheckBalance:
		v.notChecked = ""
		if item, nodes, ok := strings.Cut(c.Target, "@"); ok {
			if n, err := strconv.ParseInt(item, 10, 64); err == nil {
				for node := range strings.SplitSeq(nodes, ",") {
					v.items[itemAt{n, node}] = said
				}
			}
		}
		v.moreItems = v.moreItems || c.Target == "more"
		return true
	}
	if c.Verdict != result.Pass {
		v.notChecked = c.Message
	}
	return false
}

// moreSevere returns the more severe of two findings.
func moreSevere(a, b finding) finding {
	rank := []result.Verdict{"", result.Pass, result.Unknown, result.Fail}
	if slices.Index(rank, a.verdict) >= slices.Index(rank, b.verdict) {
		return a
	}
	return b
}

// ofLine returns the finding for the command on a line.
func (v *view) ofLine(line int) finding {
	if said, known := v.lines[line]; known {
		return said
	}
	return v.unlisted(v.moreLines)
}

// ofItem returns the finding for the balance of an item on a node.
func (v *view) ofItem(item int64, node string) finding {
	if said, known := v.items[itemAt{item, node}]; known {
		return said
	}
	return v.unlisted(v.moreItems)
}

// unlisted returns the finding for what has no check. It has passed, unless the list of failures is incomplete.
func (v *view) unlisted(incomplete bool) finding {
	switch {
	case v.notChecked != "":
		return finding{verdict: result.Unknown, message: v.notChecked}
	case incomplete:
		return finding{verdict: result.Unknown, message: "the set has too many failures to list each of them"}
	}
	return finding{verdict: result.Pass}
}

// node returns the state of a node; nil if it did not answer.
func (v *view) node(id string) *record.Node {
	for i := range v.set.Nodes {
		if s := &v.set.Nodes[i]; s.ID == id && s.Complete() {
			return s
		}
	}
	return nil
}
