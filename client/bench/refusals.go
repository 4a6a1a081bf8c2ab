package bench

import (
	"fmt"
	"slices"
)

// maxReason limits the characters of a reason that a bank gives.
const maxReason = 200

// reasons has the message that came with most operations of each outcome.
type reasons [outcomes]majority

// majority finds the text that more than half of all texts are, in constant memory (the vote of Boyer and Moore).
// If there is no such text, it has one of the others.
type majority struct {
	text string
	lead int64
}

func (m *majority) vote(text string, votes int64) {
	switch {
	case text == m.text:
		m.lead += votes
	case votes > m.lead:
		m.text, m.lead = text, votes-m.lead
	default:
		m.lead -= votes
	}
}

// add notes the message of an answer.
func (r *reasons) add(out outcome, message []byte) {
	if out != committed && len(message) > 0 {
		r[out].vote(string(message), 1)
	}
}

func (r *reasons) merge(other *reasons) {
	for out, m := range other {
		r[out].vote(m.text, m.lead)
	}
}

// mostLost returns the outcome that most of the operations without a commit had, and their number. Those without an
// answer all count as unavailable.
func (c *Counts) mostLost() (outcome, int64) {
	unanswered := c.Unavailable + c.Unknown
	switch most := max(c.InsufficientFunds, c.Aborted, c.Invalid, unanswered); most {
	case c.InsufficientFunds:
		return insufficientFunds, most
	case c.Aborted:
		return aborted, most
	case unanswered:
		return unavailable, most
	default:
		return invalid, most
	}
}

var lossWords = [outcomes]string{
	insufficientFunds: "lacked funds", aborted: "were aborted", unavailable: "got no answer in time", invalid: "were refused as invalid",
}

// losses says what became of most operations that did not commit, with the bank's own reason.
func (r *Run) losses() string {
	out, n := r.Counts.mostLost()
	if n == 0 {
		return "No operation ended in the measured time."
	}
	text := percent(float64(n)/float64(r.Counts.definite()+r.Counts.Unknown)) + " of the operations " + lossWords[out] + "."
	if reason := r.reasons[out].text; reason != "" {
		text += fmt.Sprintf(" The bank says: %.*q.", maxReason, reason)
	}
	return text
}

// lossAdvice says what to do about the losses. Only a run with less load can show that the load was their cause.
func (r *Run) lossAdvice() string {
	switch out, _ := r.Counts.mostLost(); {
	case out == insufficientFunds:
		return "Raise " + balanceSetting(r.fromTopologyFile) + "."
	case out == invalid:
		return "Check the bank with paxbank doctor."
	case !r.oneAtATime:
		return "To see whether the load is the cause, try " + lightFlags + "."
	case out == unavailable:
		return "They were sent one at a time. Raise --deadline, or check the bank with paxbank doctor."
	}
	return "They were sent one at a time, so less load cannot help."
}

// balanceSetting names what sets the initial balance. The flag is refused beside a topology file.
func balanceSetting(fromTopologyFile bool) string {
	if fromTopologyFile {
		return "initial_balance in the topology file"
	}
	return "--initial-balance"
}

func (e *Env) hasTopologyFile() bool { return slices.Contains(e.Flags, "--topology") }
