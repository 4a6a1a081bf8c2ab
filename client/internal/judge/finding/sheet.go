package finding

import (
	"slices"
	"strconv"
	"strings"

	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Sheet collects the findings of a set, and what they leave out.
type Sheet struct {
	Set      *record.Set // as it is judged
	Rows     []testset.Expectation
	Findings []Finding
	Gaps     []Omission
	// Disputed are the items that were not judged on some node, since an earlier set has paid for them.
	Disputed []int64
}

// ProblemsOf reports what kept the set from running as written. A wait that timed out does not
// make the set unknown: the checks that depend on it are, unless the state at the end is
// right anyway.
func ProblemsOf(set *record.Set) []Finding {
	var out []Finding
	for i := range set.Problems {
		p := &set.Problems[i]
		c := New(KindProblem, Unknown, Words("run as written"), Words("problem"), "%s", p.Text).Titled("%s", strings.Join(slices.Concat(p.Clusters, p.Nodes), ","))
		c.Problem, c.Nodes = p, p.Nodes
		switch p.Kind {
		case record.NoLeader, record.NotIdle, record.NotIdleAtEnd, record.NotCaughtUp, record.NoStepDown, record.Unimplemented:
			if !p.Disturbed {
				c.Verdict, c.Remark = Pass, true
			}
		}
		if FailsAsStuck(p) {
			c.Kind, c.Verdict, c.Remark = KindStuck, Fail, false
			c.Wanted, c.Seen = Words("a leader"), Words("none")
		}
		if p.Kind == record.NoAnswer {
			c.Wanted, c.Rule = Words("an answer"), WorkRule
		}
		if p.Kind == record.NotCaughtUp && p.Watched > 0 {
			c.Wanted, c.Seen, c.Rule = Words("caught up"), Words("behind"), ReplicaRule
		}
		out = append(out, c)
	}
	return out
}

// NotComparable returns the finding of a set that has no prediction.
func NotComparable(format string, args ...any) *Finding {
	return new(New(KindNotComparable, Unknown, Words("run as written"), Words("not comparable"), format, args...))
}

// Misshown is a balance on a node that the prediction does not allow.
type Misshown struct {
	Node    string // "" if a console does not name it
	Got     int64
	Allowed oracle.Values
}

// WrongNodeBalance returns the finding of such balances of an item, without a message. lines are those of
// its transfers.
func WrongNodeBalance(item int64, wrong []Misshown, lines []int) *Finding {
	f := &Finding{Kind: KindNodeBalance, Verdict: Fail, Item: item, Lines: lines[:min(len(lines), MaxListed)], Wording: Wording{Rule: ruleReplicas}}
	var wants, gots []string
	for _, m := range wrong {
		if m.Node != "" {
			f.Nodes = append(f.Nodes, m.Node)
		}
		f.Balances = append(f.Balances, NodeBalance{m.Node, m.Got, m.Allowed.String()})
		wants, gots = append(wants, m.Allowed.String()), append(gots, strconv.FormatInt(m.Got, 10))
	}
	wants, gots = slices.Compact(wants), slices.Compact(gots)
	f.Wanted, f.Seen = Words("%s", strings.Join(wants, ", ")), Words("%s", strings.Join(gots, ", "))
	if want, single := wrong[0].Allowed.Single(); single && len(wants) == 1 {
		f.Wanted = Number(want)
	}
	if len(gots) == 1 {
		f.Seen = Number(wrong[0].Got)
	}
	return f
}

// FailsAsStuck reports whether a problem is a failure by itself. For transactions that stay open, the check of the clean end
// decides, since a later fault may still end them.
func FailsAsStuck(p *record.Problem) bool { return p.Watched > 0 && p.Kind != record.NotIdle }
