// Package rowkind is the table of the kinds of rows in an expected file, such as balance in `1,balance,3,8`. Other
// packages ask it what a row can do, and never tell a kind by what it is not.
//
// How a row is compared with a bank is in the table of package judge/expect, whose test asks for every kind.
package rowkind

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/condition"
)

// Kind is what the column Check of a row names.
type Kind struct {
	Name   string
	Target Target
	// Result is what the column Expected holds.
	Result condition.Kind
	Origin Origin
	// Subject says in words what a row is about, such as "balance of item 3 on n1" for the target 3@n1.
	Subject func(target string) string
}

// Target is what the column Target of a row holds. It chooses the reader of that cell.
type Target int

// The forms of a target.
const (
	Item      Target = iota + 1 // 3, or 3@n1 for one node
	Command                     // (1, 2, 3), (1)#2, line:9, or * for every transfer
	Read                        // a Command that is a read, or * for every read
	Cluster                     // c2, or empty for all
	Selection                   // empty, or one of condition.TargetsOf, such as cross
)

// NamesCommands reports whether the target stands for commands of the test set.
func (t Target) NamesCommands() bool { return t == Command || t == Read }

// Origin says where the right result of a row comes from.
type Origin int

// The origins of a result.
const (
	// Predicted results follow from the test set, so package oracle knows them. Only such rows are corrected by
	// `expect --update`, excused by another right result, or explained by a wrong balance.
	Predicted Origin = iota + 1
	// Reported results are what a bank says about itself. The author of the row decides what is right.
	Reported
	// Measured results are speeds: condition.Measures. Their sets run alone.
	Measured
)

// All are the kinds, in the order in which messages list them.
var All = slices.Concat(
	[]Kind{
		{Name: "balance", Target: Item, Result: condition.Whole, Origin: Predicted, Subject: balanceOf},
		{Name: "outcome", Target: Command, Result: condition.Outcome, Origin: Predicted, Subject: outcomeOf},
		{Name: "value", Target: Read, Result: condition.Whole, Origin: Predicted, Subject: valueOf},
		{Name: "views", Target: Cluster, Result: condition.Whole, Origin: Reported, Subject: viewsOf},
		measure(condition.Throughput, Selection, throughputOf),
	},
	latencies(),
	[]Kind{
		measure(condition.Failover, Cluster, failoverOf),
		measure(condition.Failed, Selection, func(target string) string { return "share of failed " + Selected(target) }),
	},
)

func measure(name string, target Target, subject func(string) string) Kind {
	return Kind{Name: name, Target: target, Result: condition.KindOf(name), Origin: Measured, Subject: subject}
}

func latencies() (kinds []Kind) {
	for _, name := range slices.Concat(condition.Latencies, []string{condition.Healthy}) {
		subject := func(target string) string { return name + " latency of " + Selected(target) }
		kinds = append(kinds, measure(name, Selection, subject))
	}
	return kinds
}

// Of returns the kind with a name. For any other name, it returns a kind that can do nothing.
func Of(name string) Kind {
	for i := range All {
		if All[i].Name == name {
			return All[i]
		}
	}
	return Kind{Subject: func(target string) string { return strings.TrimSpace(name + " " + target) }}
}

// Names returns the names of all kinds.
func Names() (names []string) {
	for _, kind := range All {
		names = append(names, kind.Name)
	}
	return names
}

// IsPredicted reports whether the result of a kind follows from the test set.
func IsPredicted(name string) bool { return Of(name).Origin == Predicted }

func balanceOf(item string) string { return "balance of item " + strings.Replace(item, "@", " on ", 1) }

func outcomeOf(command string) string {
	return "outcome of " + strings.NewReplacer("*", "every transfer", "line:", "line ").Replace(counted(command))
}

func valueOf(read string) string {
	return "value of " + strings.NewReplacer("*", "every read", "line:", "the read in line ").Replace(counted(read))
}

func viewsOf(cluster string) string {
	return "number of views (elections) in " + cmp.Or(cluster, "all clusters")
}

func throughputOf(selection string) string {
	if selection == "" {
		return "throughput per second"
	}
	return "throughput per second of " + Selected(selection)
}

func failoverOf(cluster string) string {
	return "longest failover in " + cmp.Or(cluster, "any cluster")
}

// Selected puts a Selection into words.
func Selected(target string) string {
	words := map[string]string{
		"":        "transfers and reads",
		"intra":   "transfers within a cluster",
		"cross":   "transfers across clusters",
		"read":    "reads",
		"healthy": "commands whose clusters had a leader and a majority",
	}
	return cmp.Or(words[target], target)
}

// counted returns "the 2nd (1)" for "(1)#2", and any other target as it is.
func counted(target string) string {
	command, digits, isCounted := strings.Cut(target, "#")
	if !isCounted {
		return target
	}

	n, _ := strconv.Atoi(digits) // the reader of expected files has checked them
	ending := cmp.Or(map[int]string{1: "st", 2: "nd", 3: "rd"}[n%10], "th")
	if isTeen := n%100/10 == 1; isTeen {
		ending = "th"
	}
	return "the " + digits + ending + " " + command
}
