package result

import (
	"cmp"
	"math"

	"paxbank/client/judge/gap"
	"paxbank/client/record"
)

// Verdict of a check, a set or a run.
type Verdict string

// The verdicts.
const (
	Pass    Verdict = "pass"
	Fail    Verdict = "fail"
	Unknown Verdict = "unknown"
)

// Where a check comes from: paxbank's own prediction, a row of the expected file, or a rule that holds in every set.
const (
	SourceOracle    = "oracle"
	SourceExpected  = "expected"
	SourceInvariant = "invariant"
)

// Check is the result of one check. The JSON names are those of summary.json.
type Check struct {
	Source   string  `json:"source"`
	Check    string  `json:"check"`
	Target   string  `json:"target"`
	Expected string  `json:"expected"`
	Actual   string  `json:"actual"`
	Verdict  Verdict `json:"verdict"`
	Points   float64 `json:"points"`
	Message  string  `json:"message"`

	// The fields from Rule to Printed repeat parts of Message for programs. They are absent where they do not apply.

	// Rule is the rule of the protocol that was broken.
	Rule string `json:"rule,omitempty"`
	// Lines of the test set that the check refers to, the most likely cause first.
	Lines []int `json:"lines,omitempty"`
	// ExpectedLine is the line of the row in the expected file.
	ExpectedLine int `json:"expected_line,omitempty"`
	// Missed describes a row of the expected file that did not pass.
	Missed *MissedRow `json:"missed,omitempty"`
	// Nodes that differ from the expected state or from each other.
	Nodes []string `json:"nodes,omitempty"`
	// Item is the one that the check is about, and Balances are its wrong ones.
	Item     int64         `json:"item,omitempty"`
	Balances []NodeBalance `json:"balances,omitempty"`
	// Items are those for which no serial order of the transfers gives what the bank has shown.
	Items []int64 `json:"items,omitempty"`
	// FirstDifference is "want X, got Y" at the first point of difference: an outcome,
	// the first divergent replica and log index, or the first item.
	FirstDifference string `json:"first_difference,omitempty"`
	// Printed is the line of a console's output that Message quotes.
	Printed string `json:"printed,omitempty"`

	// Remark marks a check that passed and whose Message is still worth reading.
	Remark bool `json:"remark,omitempty"`
	// Excused marks a row of the expected file that the bank did not meet. It passes, because a correct bank may give
	// either the expected result or the one that was seen.
	Excused bool `json:"excused,omitempty"`
	// Permanent marks an unknown check that would be unknown on any machine, so the set is not run again for it.
	Permanent bool `json:"permanent,omitempty"`
	// Reason says why the check is unknown. It is not stored: judge the record again to get it.
	Reason Reason `json:"-"`
}

// NodeBalance is a wrong balance on one node.
type NodeBalance struct {
	Node string `json:"node,omitempty"` // "" if a console does not name it
	Got  int64  `json:"got"`
	Want string `json:"want"` // such as "7", or several that would be right
}

// SetVerdict is the verdict of one set, with its checks.
type SetVerdict struct {
	Set             int
	Skipped         bool
	Verdict         Verdict
	Score, MaxScore float64
	Checks          []Check
	// Causes explain the checks that did not pass, the most important first.
	Causes []Cause
	// Statements are the account statements of the items that went wrong, the clearest first.
	Statements []Statement `json:",omitempty"`
	// NotJudged is what the verdict does not cover.
	NotJudged []gap.Gap
	// Exception is from the record or its console, for a set that has not passed.
	Exception string `json:",omitempty"`
	// Replies is record.Console.Replies, for a set that has not passed.
	Replies string `json:",omitempty"`
	// Caveats are record.Console.Caveats, for a set that has not passed.
	Caveats []string `json:",omitempty"`
	// Conduct is what a console has shown up to the end of this set, or nil.
	Conduct *record.Conduct `json:"-"`
	// Elections are those that a console has shown in this set, or nil.
	Elections *Elections `json:"-"`
	// DelayExplains is true if a right bank that gets too little processor time can fail all the checks that have
	// failed. It is not stored: judge the record again to get it.
	DelayExplains bool `json:"-"`
	// OnlyRefused is true if a set on nodes has failed only by refused commands, and by what follows from them. It is
	// not stored either.
	OnlyRefused bool `json:"-"`
	// Executed is true if a console has shown a balance that the set has changed. Idle is true if it has shown none,
	// although the set had a transfer to execute. Neither is stored.
	Executed, Idle bool `json:"-"`
}

// Cause is one mistake that explains checks of a set. The JSON names are those of
// summary.json.
type Cause struct {
	// Name identifies a known mistake, such as "not-paid-back", for programs and links.
	Name string `json:"name"`
	// Title names the mistake in one sentence for a student, without items or lines:
	// "after an abort the sender does not get its money back". It never quotes a program or a test set.
	Title string `json:"title"`
	// Line and Command are where it shows most clearly; Line is 0 if it belongs to no command.
	Line    int    `json:"line,omitempty"`
	Command string `json:"command,omitempty"`
	// Evidence is what was seen there, in one line: "aborted, but item 1001 is 6
	// on n1 n2 n3, want 10".
	Evidence string `json:"evidence"`
	// Logged is the error from the log of a node that Evidence quotes, or "".
	Logged string `json:"logged,omitempty"`
	// Suspects are the names of the mistakes that would explain it, if the record does not show which one was
	// made. Title then says only what holds for all of them, and Evidence ends with their sentences.
	Suspects []string `json:"suspects,omitempty"`
	// Rule is what the protocol demands.
	Rule  string   `json:"rule,omitempty"`
	Nodes []string `json:"nodes,omitempty"`
	Items []int64  `json:"items,omitempty"`
	// Checks are the positions in SetVerdict.Checks of the checks that this mistake
	// explains, the one that shows it best first.
	Checks []int `json:"checks,omitempty"`
	// Consequences is the number of Checks that are proven to follow from the mistake: they pass if a copy of the
	// record is corrected for it and judged again. It is 0 if that was not tried.
	Consequences int `json:"consequences,omitempty"`
	// OfBalance means that Evidence shows the wrong balance of an account statement, whose item is the first of Items.
	OfBalance bool `json:"-"`
	// QuotesBank means that Evidence has words that the bank has printed or answered.
	QuotesBank bool `json:"-"`
}

// RunVerdict is the verdict of a run: fail if any set failed, else unknown if any set is
// unknown, else pass.
type RunVerdict struct {
	Verdict         Verdict
	Score, MaxScore float64
	Sets            []SetVerdict
	NotJudged       []gap.Gap // of all sets
}

// MoreSevere returns the more severe of two verdicts: fail > unknown > pass.
func MoreSevere(a, b Verdict) Verdict {
	if a == Fail || b == Fail {
		return Fail
	}
	if a == Unknown || b == Unknown {
		return Unknown
	}
	return Pass
}

// RoundPoints removes the rounding errors of adding fractions such as 0.1.
func RoundPoints(points float64) float64 { return math.Round(points*1e6) / 1e6 }

// Compare orders verdicts with the most severe first.
func Compare(a, b Verdict) int { return cmp.Compare(sortRank(a), sortRank(b)) }

func sortRank(v Verdict) int {
	switch v {
	case Fail:
		return 0
	case Unknown:
		return 1
	}
	return 2
}

// Elections tell whether the views of a console show an LF. A bank may elect any node at its start, and several one after
// the other. So a view stands for an LF only if the set has more than those without faults.
type Elections struct {
	// Spare is the number of leaders that a cluster has elected, less one for each LF.
	Spare int `json:"spare"`
	// WithoutFaults: all nodes were live throughout. Otherwise the set has an LF that only a view can show.
	WithoutFaults bool `json:"without_faults,omitempty"`
}
