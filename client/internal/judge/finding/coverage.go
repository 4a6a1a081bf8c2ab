package finding

import (
	"fmt"
	"slices"
	"strconv"

	"paxbank/client/internal/judge/lists"
)

// Gap is something that was not judged, so that a pass does not cover it. The JSON names are those of
// summary.json.
type Gap struct {
	// Kind identifies it for programs, such as "reads-without-pattern".
	Kind  string `json:"kind"`
	Count int    `json:"count"`
	// Of is the number of all, for transfers that locks excuse.
	Of int `json:"of,omitempty"`
	// What was not judged, with its number: "2 reads".
	What string `json:"what"`
	// Remedy says how to get it judged.
	Remedy string `json:"remedy"`
	// Sets are those that have the gap, where the gaps of several are combined.
	Sets []int `json:"sets,omitempty"`
}

// String returns the gap as a sentence.
func (g Gap) String() string {
	where := ""
	if len(g.Sets) == 1 {
		where = fmt.Sprintf(" (set %d)", g.Sets[0])
	} else if len(g.Sets) > 1 {
		where = fmt.Sprintf(" (sets %s)", FirstFew(g.Sets, MaxNamed, strconv.Itoa))
	}
	return fmt.Sprintf("%s not judged%s: %s", g.What, where, g.Remedy)
}

// GapKind is Gap.Kind.
type GapKind string

const (
	GapNotRun            GapKind = "sets-not-run"
	GapReadPattern       GapKind = "reads-without-pattern"
	GapReadsUnanswered   GapKind = "reads-without-answer"
	GapReadsUnattributed GapKind = "reads-not-attributed"
	GapReplicas          GapKind = "replicas-not-shown"
	GapReplicasDown      GapKind = "down-replicas-not-shown"
	GapCancelling        GapKind = "transfers-that-cancel"
	GapNotConfirmed      GapKind = "failure-not-confirmed"
	GapViews             GapKind = "views-not-shown"
	GapRows              GapKind = "rows-not-shown"
	GapLeaderStop        GapKind = "leader-stop-not-shown"
	GapMoved             GapKind = "moved-items"
	GapLocalCredits      GapKind = "local-credits"
	GapSituation         GapKind = "situation-not-reached"
	GapNoEffect          GapKind = "fault-without-effect"
	GapReplication       GapKind = "replication-not-seen"
	GapReasons           GapKind = "reasons-of-refusals"
	GapLocked            GapKind = "excused-by-locks"
	GapCrossShard        GapKind = "no-cross-shard-commit"
	GapStates            GapKind = "states-not-decided"
	GapForeign           GapKind = "items-of-other-clusters"
	GapDisputed          GapKind = "disputed-items"
)

// gapText is how a kind of gap is told. It holds nothing of a test set or of a program's output.
type gapText struct {
	one, many string
	reason    string // for all readers
	staff     string // advice for those who write the description, the course or the test set
}

var gapTexts = map[GapKind]gapText{
	GapNotRun: {"set", "sets",
		"not run, but counted in the maximum", "--sets selects what to run"},
	GapReadPattern: {"read", "reads",
		"the answers were not looked for", "add `read` to the description of the console, and to its `type` if it has one"},
	GapReadsUnanswered: {"read without an answer", "reads without an answer",
		"none was required", "let `read` also match what the program prints when it has no balance"},
	GapReadsUnattributed: {"read", "reads",
		"the answers to equal reads cannot be told apart", "read an item once in a set"},
	GapReplicas: {"replica", "replicas",
		"the console did not show their balances", "let `ask` show each node by name"},
	GapReplicasDown: {"replica", "replicas",
		"the console showed no balances of a node that was down", ""},
	GapViews: {"check of views", "checks of views",
		"the program was not asked for them, or does not offer them", "a console needs `view` and a command in `ask`, and nodes need Inspect.Views"},
	GapRows: {"row of the expected file", "rows of the expected file",
		"a console shows only balances and views", "the others need the contract or an adapter"},
	GapLeaderStop: {"LF", "LFs",
		"nothing shows that it stopped a leader", "`leader_stops: shown` in a course file makes such a set unknown"},
	GapCancelling: {"transfer", "transfers",
		"they cancel each other, so the balances cannot show that they ran", "change one amount, or add `outcome` to the description"},
	GapMoved: {"balance", "balances",
		"the console may have moved its item to another cluster", "moves need the contract or an adapter"},
	GapLocalCredits: {"credit", "credits",
		"a receiver learns of it at the next consensus", "add a set in which it has to spend that money"},
	GapSituation: {"situation", "situations",
		"the bank did not reach it", "the set's remark names the line, and `explore` derives faults from this bank's messages"},
	GapNoEffect: {"fault", "faults",
		"its command found no node or message to act on", "a role such as c1.leader names the node that is elected"},
	GapReplication: {"check of replication", "checks of replication",
		"not all messages between the nodes could be seen; let the nodes use the addresses of Configure", ""},
	GapReasons: {"refusal", "refusals",
		"after a timeout or another problem of the run, their reasons are checked only one by one", "repeat the set on an idle machine"},
	GapLocked: {"transfer", "transfers",
		"locks excuse the others", "`min_committed` in a course file requires a share"},
	GapCrossShard: {"cross-shard transfer", "cross-shard transfers",
		"none committed, and only locks excuse that", "add one that shares no item with another transfer"},
	GapDisputed: {"item", "items",
		"its replicas differed after an earlier set, which has paid for that; mend that set first", ""},
	GapForeign: {"balance", "balances",
		"a node lists it for an item that its cluster does not have", ""},
	GapStates: {"node's state", "nodes' states",
		"it is not known whether one execution gives all of these balances", "use a smaller set"},
	GapNotConfirmed: {"failure", "failures",
		"it did not happen again; `explore` searches for longer", ""},
}

// NewGap gives an omission its text.
func NewGap(o Omission) Gap {
	text := gapTexts[o.Kind]
	g := Gap{Kind: string(o.Kind), Count: o.Count, Of: o.of, What: fmt.Sprintf("%d %s", o.Count, text.many)}
	switch {
	case o.of > 0:
		g.What = fmt.Sprintf("%d of %d %s", o.Count, o.of, text.many)
	case o.Count == 1:
		g.What = "1 " + text.one
	}
	g.Remedy = g.reason()
	if text.staff != "" {
		g.Remedy += "; " + text.staff
	}
	return g
}

func (g Gap) reason() string {
	reason := gapTexts[GapKind(g.Kind)].reason
	if g.Of > 0 {
		return fmt.Sprintf("only %d committed, and %s", g.Of-g.Count, reason)
	}
	return reason
}

// ForStudents returns the gap without advice that only staff can follow.
func (g Gap) ForStudents() Gap {
	g.Remedy = g.reason()
	return g
}

// Doubtful reports whether the bank may have ignored a command that other banks show. Staff should look at
// such a pass.
func (g Gap) Doubtful() bool { return GapKind(g.Kind) == GapLeaderStop }

// NoCrossShardCommit reports whether a gap is that of a pass which a bank without two-phase commit gets too.
func NoCrossShardCommit(g Gap) bool { return GapKind(g.Kind) == GapCrossShard }

// WithoutFault reports whether a gap is that of a set in which a fault did not happen.
func WithoutFault(g Gap) bool {
	return GapKind(g.Kind) == GapSituation || GapKind(g.Kind) == GapNoEffect
}

// NotConfirmed is the gap of a generated test whose failure is void.
func NotConfirmed() Gap { return NewGap(Omission{Kind: GapNotConfirmed, Count: 1}) }

// Omission is a Gap without its text.
type Omission struct {
	Kind      GapKind
	Count, of int
}

// Skip notes that some things of a kind were not judged.
func (j *Sheet) Skip(kind GapKind, count int) {
	if count > 0 {
		j.Gaps = append(j.Gaps, Omission{Kind: kind, Count: count})
	}
}

// Gaps combines the gaps of sets by kind, in the order in which they first show.
func Gaps(sets []SetVerdict) (all []Gap) {
	for i := range sets {
		for _, g := range sets[i].NotJudged {
			k := slices.IndexFunc(all, func(o Gap) bool { return o.Kind == g.Kind })
			if k < 0 {
				k, all = len(all), append(all, Gap{})
			}
			count := all[k].Count + g.Count
			if GapKind(g.Kind) == GapDisputed { // the same items stay disputed from set to set
				count = max(all[k].Count, g.Count)
			}
			sum := NewGap(Omission{GapKind(g.Kind), count, all[k].Of + g.Of})
			sum.Sets = lists.Merged(all[k].Sets, []int{sets[i].Set})
			all[k] = sum
		}
	}
	return all
}
