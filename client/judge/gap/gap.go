package gap

import (
	"fmt"

	"paxbank/client/support/textfmt"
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
		where = fmt.Sprintf(" (sets %s)", textfmt.List(g.Sets, textfmt.MaxNamed))
	}
	return fmt.Sprintf("%s not judged%s: %s", g.What, where, g.Remedy)
}

// Kind says what sort of thing was not judged. Result files store it in Gap.Kind.
type Kind string

// The kinds. gapTexts says what each means.
const (
	NotRun             Kind = "sets-not-run"
	ReadPattern        Kind = "reads-without-pattern"
	ReadsUnanswered    Kind = "reads-without-answer"
	ReadsUnattributed  Kind = "reads-not-attributed"
	Replicas           Kind = "replicas-not-shown"
	ReplicasDown       Kind = "down-replicas-not-shown"
	Cancelling         Kind = "transfers-that-cancel"
	NotConfirmed       Kind = "failure-not-confirmed"
	Views              Kind = "views-not-shown"
	Rows               Kind = "rows-not-shown"
	LeaderStop         Kind = "leader-stop-not-shown"
	Replay             Kind = "failed-in-replay"
	Moved              Kind = "moved-items"
	LocalCredits       Kind = "local-credits"
	Situation          Kind = "situation-not-reached"
	NoEffect           Kind = "fault-without-effect"
	Refused            Kind = "traffic-refused"
	Replication        Kind = "replication-not-seen"
	Reasons            Kind = "reasons-of-refusals"
	Locked             Kind = "excused-by-locks"
	CrossShard         Kind = "no-cross-shard-commit"
	States             Kind = "states-not-decided"
	Foreign            Kind = "items-of-other-clusters"
	Disputed           Kind = "disputed-items"
	BlockedCoordinator Kind = "coordinator-blocks"
	BlockedParticipant Kind = "participant-blocks"
	HeldUp             Kind = "held-up-by-lock"
	ExcusedLocks       Kind = "locks-that-may-wait"
	UnseenLocks        Kind = "locks-not-shown"
)

// Count returns a gap that says that n things of this kind were not judged.
func (k Kind) Count(n int) Gap { return k.Share(n, 0) }

// Share returns a gap that says that n things of this kind were not judged, out of a total of things. It reads
// "3 of 10 transfers". If the total, of, is 0, it reads "3 transfers".
func (k Kind) Share(n, of int) Gap {
	text := gapTexts[k]
	g := Gap{Kind: string(k), Count: n, Of: of, What: fmt.Sprintf("%d %s", n, text.many)}
	switch {
	case of > 0:
		g.What = fmt.Sprintf("%d of %d %s", n, of, text.many)
	case n == 1:
		g.What = "1 " + text.one
	}

	g.Remedy = g.reason()
	if text.staff != "" {
		g.Remedy += "; " + text.staff
	}
	return g
}

// reason says why something was not judged, without advice for staff.
func (g Gap) reason() string {
	reason := gapTexts[Kind(g.Kind)].reason
	if g.Of > 0 {
		return fmt.Sprintf("only %d committed, and %s", g.Of-g.Count, reason)
	}
	return reason
}

// ForStudents returns a note on what was not judged, with only the reason in the place of the remedy, since only staff
// can follow that advice.
func (g Gap) ForStudents() Gap {
	g.Remedy = g.reason()
	return g
}

// IsReplay reports whether the gap says that a set has failed when it ran again for a later one.
func (g Gap) IsReplay() bool { return Kind(g.Kind) == Replay }

// Doubtful reports whether the gap says that the bank may have ignored an LF. Staff should look at such a pass.
func (g Gap) Doubtful() bool { return Kind(g.Kind) == LeaderStop }
