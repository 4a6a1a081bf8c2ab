package record

// A command that the bank has refused may be sent again as a new request. Verdicts then go by the last outcome, since
// the balances follow from it. Figures go by the first result, so that neither a second try nor paxbank's pause before
// it counts for or against the bank.

// NoteRefusal keeps the present outcome of a call if it is a refusal, before the call is sent again as a new request.
// An abort is kept for good. The outcome unavailable is no result, so a later abort takes its place.
func (c *Call) NoteRefusal() {
	if c.Outcome.Refused() && !c.FirstRefusal.GivenUp() {
		c.FirstRefusal = c.Outcome
		c.FirstRefusalAt = max(c.End, c.ResolvedAt)
	}
}

// AtFirstResult returns a call as it was when the bank first gave it a result. That is the call itself, unless it was
// aborted and then sent again. The caller must not change it.
func (c *Call) AtFirstResult() *Call {
	if !c.FirstRefusal.GivenUp() {
		return c
	}

	first := *c
	first.Outcome, first.End = c.FirstRefusal, c.FirstRefusalAt
	first.Resolved, first.ResolvedAt, first.Unanswered = false, 0, ""
	return &first
}
