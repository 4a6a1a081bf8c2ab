package sim

// Expected lists, as "group: name", what a campaign of several thousand seeds has
// to reach: every fault, every effect of a crash on unsynced writes, every limit of
// the log, every message, every case of "Losing nodes in the middle", every reason
// for a refusal and every branch of wait-die. notReached lists the exceptions with
// their reasons.
func Expected() []string {
	var all []string
	add := func(group string, names ...string) {
		for _, n := range names {
			all = append(all, group+": "+n)
		}
	}
	add("fault", Faults()...)
	add("fault", "restart", "rift with company", "promise of a lost disk")
	for _, m := range crashPoints {
		add("fault", "crash after "+m)
	}
	add("disk", crashFates...)
	add("disk", "always slow", "hung for long", "replaced by an empty one", "went back", "went back to nothing chosen", "votes again",
		"lost while its node joins", "lost when its node had just joined",
		"all lost but one", "loss accepted", "loss refused", "given up and back")
	add("bound", bounds...)
	add("bound", "a checkpoint in several pieces", "a checkpoint that takes time", "sessions")
	add("history", "explained")
	add("network", "narrow", "lost", "duplicated", "held back", "repeated late", "repeated after a restart", "old vote repeated", "receiver down", "other epoch")
	add("message", "PRE-VOTE", "PRE-VOTE-REPLY", "PREPARE", "PROMISE", "REJECT", "NEW-VIEW", "ACCEPT", "ACCEPTED", "COMMIT",
		"HEARTBEAT", "HEARTBEAT-REPLY", "MEET", "MEET-REPLY", "FETCH", "CATCH-UP", "CHECKPOINT",
		"TwoPCPrepare", "TwoPCPrepareReply", "TwoPCCommit", "TwoPCCommitReply",
		"TwoPCAbort", "TwoPCAbortReply", "TwoPCInquiry", "TwoPCInquiryReply", "LEADER")
	add("lost", failureCases...)
	add("message", "TwoPCMove")
	add("vote", "moved")
	add("abort", "moved")
	add("answer", "move committed", "move aborted", "move unavailable", "move unknown", "move moved", "intra moved", "cross moved", "read moved", "resolve moved")
	add("entry", "move applied", "move coordinator P prepared", "move coordinator C applied", "move coordinator A applied",
		"move participant P prepared", "move participant C applied", "move participant A applied")
	add("vote", "yes", "conflict", "not leader", "no quorum", "queue full", "waiting")
	add("abort", "conflict", "no quorum", "timeout", "insufficient funds", "queue full")
	add("inquiry", "commit", "abort", "pending", "not leader")
	add("wait-die", waitDieBranches...)
	add("refusal", refusals...)
	add("entry", "intra applied", "intra insufficient_funds", "intra fenced",
		"coordinator P prepared", "coordinator P insufficient_funds", "coordinator P fenced",
		"coordinator C applied", "coordinator A applied", "participant P prepared", "participant C applied",
		"participant A applied", "BOUNDS applied", "intra forgotten", "coordinator P forgotten", "tombstone applied", "tombstone fenced", "END applied")
	for _, kind := range []string{"intra", "cross"} {
		for _, o := range []string{"committed", "insufficient_funds", "invalid", "aborted", "unavailable", "unknown", "not_leader"} {
			add("answer", kind+" "+o)
		}
	}
	for _, o := range []string{"committed", "insufficient_funds", "aborted", "unavailable", "unknown", "not_leader"} {
		add("answer", "resolve "+o)
	}
	add("answer", "read committed", "read unavailable", "read not_leader")
	add("client", "died", "short deadline", "refused", "sent twice", "sent at an old version")
	add("local read", "session", "eventual")
	return all
}

// notReached explains why some answers of the core never occur in a run.
var notReached = map[string]string{
	"vote: invalid":            "coordinators ask only for transfers that they found valid, and all share one item map",
	"vote: overflow":           "a topology's balances add up to at most 2^62, so no credit of existing money overflows",
	"vote: void":               "a leader proposes one P an attempt, and what its predecessor proposed is fenced",
	"abort: invalid":           "it repeats a vote that does not occur",
	"abort: overflow":          "it repeats a vote that does not occur",
	"abort: void":              "a leader proposes one P a request at a time, and what its predecessor proposed is fenced",
	"abort: not leader":        "it makes a coordinator ask another node, not abort",
	"abort: waiting":           "it is no vote",
	"vote: timeout":            "it is a coordinator's reason",
	"refusal: belong to ":      "a client never names two requests alike; the rules' own tests do",
	"vote: insufficient funds": "it is a coordinator's reason",
}
