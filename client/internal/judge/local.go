package judge

import (
	"slices"

	"paxbank/client/record"
	"paxbank/client/testset"
)

// localExecution returns the checks of a set under a course in which a server executes covered transfers
// alone. What its servers show depends on when each last took part in a consensus, which no record has. So
// only what is wrong in every bank fails, and a set passes only if all its transfers had a majority and all
// nodes know of them.
func localExecution(set *record.Set, checks []finding) []finding {
	certain := slices.DeleteFunc(slices.Clone(checks), func(c finding) bool {
		return c.verdict != Fail || !slices.Contains([]kind{kindProcess, kindContract, kindOverdraft, kindUnusable}, c.kind)
	})
	if set.Console != nil {
		if k := slices.IndexFunc(set.Console.Balances, func(b record.Printed) bool { return b.Balance < 0 && b.Balance != set.StartBalance(b.Item) }); k >= 0 {
			b := &set.Console.Balances[k]
			certain = append(certain, found(kindOverdraft, Fail, words("at least 0"), number(b.Balance),
				"item %s is %d: %s", set.Topology.ItemName(b.Item), b.Balance, b.Text).onItem(b.Item))
		}
	}
	if len(certain) > 0 {
		return certain
	}
	depends := slices.ContainsFunc(checks, func(c finding) bool { return c.verdict == Fail })
	if e := Predict(set); e != nil {
		for i := range set.Set.Commands {
			depends = depends || set.Set.Commands[i].Kind == testset.Transfer && e.LacksQuorum(i)
		}
	}
	if !depends {
		return checks
	}
	return []finding{found(kindRules, Unknown, words("a replicated state"), words("local states"),
		"in this course a covered transfer executes on the sender's server alone, and the receiver learns of it at the next consensus; the balances cannot be judged without knowing when that was").titled("execution: local")}
}

// CheckRules is the name of the check that says that a set cannot be judged under the rules of its course.
const CheckRules = "rules"
