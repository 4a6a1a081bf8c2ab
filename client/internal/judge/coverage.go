package judge

import (
	"fmt"
	"slices"
	"strconv"

	"paxbank/client/testset"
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
		where = fmt.Sprintf(" (sets %s)", firstFew(g.Sets, maxNamed, strconv.Itoa))
	}
	return fmt.Sprintf("%s not judged%s: %s", g.What, where, g.Remedy)
}

type gapKind string

const (
	gapNotRun            gapKind = "sets-not-run"
	gapReadPattern       gapKind = "reads-without-pattern"
	gapReadsUnanswered   gapKind = "reads-without-answer"
	gapReadsUnattributed gapKind = "reads-not-attributed"
	gapReplicas          gapKind = "replicas-not-shown"
	gapReplicasDown      gapKind = "down-replicas-not-shown"
	gapCancelling        gapKind = "transfers-that-cancel"
	gapNotConfirmed      gapKind = "failure-not-confirmed"
	gapViews             gapKind = "views-not-shown"
	gapRows              gapKind = "rows-not-shown"
	gapLeaderStop        gapKind = "leader-stop-not-shown"
	gapMoved             gapKind = "moved-items"
	gapLocalCredits      gapKind = "local-credits"
	gapSituation         gapKind = "situation-not-reached"
	gapNoEffect          gapKind = "fault-without-effect"
	gapReplication       gapKind = "replication-not-seen"
	gapReasons           gapKind = "reasons-of-refusals"
	gapLocked            gapKind = "excused-by-locks"
	gapCrossShard        gapKind = "no-cross-shard-commit"
	gapStates            gapKind = "states-not-decided"
	gapDisputed          gapKind = "disputed-items"
)

// gapText is how a kind of gap is told. It holds nothing of a test set or of a program's output.
type gapText struct {
	one, many string
	reason    string // for all readers
	staff     string // advice for those who write the description, the course or the test set
}

var gapTexts = map[gapKind]gapText{
	gapNotRun: {"set", "sets",
		"not run, but counted in the maximum", "--sets selects what to run"},
	gapReadPattern: {"read", "reads",
		"the answers were not looked for", "add `read` to the description of the console, and to its `type` if it has one"},
	gapReadsUnanswered: {"read without an answer", "reads without an answer",
		"none was required", "let `read` also match what the program prints when it has no balance"},
	gapReadsUnattributed: {"read", "reads",
		"the answers to equal reads cannot be told apart", "read an item once in a set"},
	gapReplicas: {"replica", "replicas",
		"the console did not show their balances", "let `ask` show each node by name"},
	gapReplicasDown: {"replica", "replicas",
		"the console showed no balances of a node that was down", ""},
	gapViews: {"check of views", "checks of views",
		"the program was not asked for them, or does not offer them", "a console needs `view` and a command in `ask`, and nodes need Inspect.Views"},
	gapRows: {"row of the expected file", "rows of the expected file",
		"a console shows only balances and views", "the others need the contract or an adapter"},
	gapLeaderStop: {"LF", "LFs",
		"nothing shows that it stopped a leader", "`leader_stops: shown` in a course file makes such a set unknown"},
	gapCancelling: {"transfer", "transfers",
		"they cancel each other, so the balances cannot show that they ran", "change one amount, or add `outcome` to the description"},
	gapMoved: {"balance", "balances",
		"the console may have moved its item to another cluster", "moves need the contract or an adapter"},
	gapLocalCredits: {"credit", "credits",
		"a receiver learns of it at the next consensus", "add a set in which it has to spend that money"},
	gapSituation: {"situation", "situations",
		"the bank did not reach it", "the set's remark names the line, and `explore` derives faults from this bank's messages"},
	gapNoEffect: {"fault", "faults",
		"its command found no node or message to act on", "a role such as c1.leader names a node whoever is elected"},
	gapReplication: {"check of replication", "checks of replication",
		"not all messages between the nodes could be seen; let the nodes use the addresses of Configure", ""},
	gapReasons: {"refusal", "refusals",
		"after a timeout or another problem of the run, their reasons are checked only one by one", "repeat the set on an idle machine"},
	gapLocked: {"transfer", "transfers",
		"locks excuse the others", "`min_committed` in a course file requires a share"},
	gapCrossShard: {"cross-shard transfer", "cross-shard transfers",
		"none committed, and only locks excuse that", "add one that shares no item with another transfer"},
	gapDisputed: {"item", "items",
		"its replicas differed after an earlier set, which has paid for that; mend that set first", ""},
	gapStates: {"node's state", "nodes' states",
		"it is not known whether one execution gives all of these balances", "use a smaller set, without moves or kept balances"},
	gapNotConfirmed: {"failure", "failures",
		"it did not happen again; `explore` searches for longer", ""},
}

func newGap(o omission) Gap {
	text := gapTexts[o.kind]
	g := Gap{Kind: string(o.kind), Count: o.count, Of: o.of, What: fmt.Sprintf("%d %s", o.count, text.many)}
	switch {
	case o.of > 0:
		g.What = fmt.Sprintf("%d of %d %s", o.count, o.of, text.many)
	case o.count == 1:
		g.What = "1 " + text.one
	}
	g.Remedy = g.reason()
	if text.staff != "" {
		g.Remedy += "; " + text.staff
	}
	return g
}

func (g Gap) reason() string {
	reason := gapTexts[gapKind(g.Kind)].reason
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
func (g Gap) Doubtful() bool { return gapKind(g.Kind) == gapLeaderStop }

// NoCrossShardCommit reports whether a gap is that of a pass which a bank without two-phase commit gets too.
func NoCrossShardCommit(g Gap) bool { return gapKind(g.Kind) == gapCrossShard }

// WithoutFault reports whether a gap is that of a set in which a fault did not happen.
func WithoutFault(g Gap) bool {
	return gapKind(g.Kind) == gapSituation || gapKind(g.Kind) == gapNoEffect
}

// NotConfirmed is the gap of a generated test whose failure is void.
func NotConfirmed() Gap { return newGap(omission{kind: gapNotConfirmed, count: 1}) }

// omission is a Gap without its text.
type omission struct {
	kind      gapKind
	count, of int
}

// skip notes that some things of a kind were not judged.
func (j *judgement) skip(kind gapKind, count int) {
	if count > 0 {
		j.gaps = append(j.gaps, omission{kind: kind, count: count})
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
			if gapKind(g.Kind) == gapDisputed { // the same items stay disputed from set to set
				count = max(all[k].Count, g.Count)
			}
			sum := newGap(omission{gapKind(g.Kind), count, all[k].Of + g.Of})
			sum.Sets = merged(all[k].Sets, []int{sets[i].Set})
			all[k] = sum
		}
	}
	return all
}

// coverDisputed notes the items that are left out because an earlier set has paid for them.
func (j *judgement) coverDisputed(expected []testset.Expectation) {
	j.skip(gapDisputed, len(j.set.Unjudged(expected)))
}

// coverNodes notes what the findings of a set on nodes leave out.
func (j *judgement) coverNodes() {
	views := 0
	for i := range j.findings {
		switch f := &j.findings[i]; {
		case f.kind == kindSituation && f.remark:
			j.skip(gapSituation, 1)
		case f.kind == kindReplication && f.remark:
			j.skip(gapReplication, 1)
		case f.row != nil && f.row.Check == testset.CheckViews && j.set.NoViews:
			views++
		}
	}
	j.skip(gapViews, views)
	abandoned := j.set.Midflight != nil && j.set.Midflight.Missed != ""
	if _, why := j.set.MissedFault(); why != "" && !abandoned {
		j.skip(gapNoEffect, 1)
	}
}

// coverRows notes the rows of the expected file that a console cannot show. Without rows, an LF is what
// views would have been asked for.
func (j *judgement) coverRows(expected []testset.Expectation) {
	views, others := 0, 0
	for i := range expected {
		switch e := &expected[i]; {
		case !e.Applies(j.set.Set.Number) || shownByConsole(j.set, e):
		case e.Check == testset.CheckViews:
			views++
		default:
			others++
		}
	}
	if j.set.NoViews && leaderFailures(j.set) > 0 {
		views = max(views, 1)
	}
	j.skip(gapViews, views)
	j.skip(gapRows, others)
}

// coverBalances notes the replicas and balances that the witness of a console's set did not have to explain.
func (j *judgement) coverBalances(p *printed) {
	if crashed := j.set.Console.Exit != ""; crashed && len(p.balances) == 0 {
		return // no better `ask` would show them
	}
	used := map[int]bool{}
	for _, item := range p.e.Items() {
		c, _ := p.e.Cluster(item)
		used[c] = true
	}
	silent, down, moved, movesItems := 0, 0, 0, p.movesItems()
	for _, r := range p.best.replicas {
		switch {
		case r.ID == "" || !used[r.cluster] || len(p.byNode[r.ID]) > 0:
		case r.Live:
			silent++
		default:
			down++
		}
	}
	for i := range p.balances {
		b := &p.balances[i]
		held := func(r replica) bool { return r.ID == b.Node && p.e.Holds(r.cluster, r.Replica, b.Item) }
		if movesItems && !slices.ContainsFunc(p.best.replicas, held) {
			moved++
		}
	}
	j.skip(gapReplicas, silent)
	j.skip(gapReplicasDown, down)
	j.skip(gapMoved, moved)
}

func (v *evidence) movesItems() bool {
	return slices.ContainsFunc(v.commands, func(c testset.Command) bool { return c.Kind.MovesItems() })
}
