package result

// Reason is a code for why a check is unknown. Grading decides by it whether a score is final. A check has none if
// only the bank's silence, or the description of a console, can explain it.
type Reason string

// The reasons.
const (
	// BalancesMissing and AnswersMissing: the record lacks what the check is about.
	BalancesMissing Reason = "balances-missing"
	AnswersMissing  Reason = "answers-missing"
	// OpenStart: an earlier set has left open which balances this one begins with.
	OpenStart Reason = "open-start"
	// LeaderStopNotShown: the output does not show that LF has stopped a leader.
	LeaderStopNotShown Reason = "leader-stop-not-shown"
	// OpenEvidence: a right and a wrong bank can both give this record.
	OpenEvidence Reason = "open-evidence"
	// SearchLimit: a search has used up its steps.
	SearchLimit Reason = "search-limit"
	// LocalExecution: the course lets servers execute transfers without consensus.
	LocalExecution Reason = "local-execution"
	// SpeedRows: an expected row is about a figure that the set has not given.
	SpeedRows Reason = "speed-rows"
)
