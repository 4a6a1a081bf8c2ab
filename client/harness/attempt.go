package harness

import (
	"errors"

	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
)

// attempt is one execution of a set, with its verdict.
type attempt struct {
	record   record.Set
	verdict  result.SetVerdict
	findings judge.Findings // the evidence behind the verdict
	// failure says why the bank cannot take the next set as it is. It is nil after most sets that merely fail.
	failure error

	// overlapped says that nodes for other sets were running at the same time.
	overlapped bool
	// interference is what other sets or runs did to a console, which is a student's own client program. It is not
	// measured for nodes that paxbank calls directly.
	interference interference
}

// interference says whether other sets or runs have slowed down one execution of a set on a console.
type interference int

const (
	ranAlone      interference = iota // nothing else ran, or the system cannot tell
	ranUnhindered                     // others ran, but the console got a processor whenever it needed one
	wasHeldUp                         // others ran, and the console had to wait for processors
)

// setNumber returns the number by which the test set calls the set that was executed.
func (a *attempt) setNumber() int { return a.record.Set.Number }

// passed reports whether the verdict is pass.
func (a *attempt) passed() bool { return a.verdict.Verdict == result.Pass }

// showsThatNoSetCanPass reports whether the nodes lack something that every set needs, such as a call or an election.
func (a *attempt) showsThatNoSetCanPass() bool { return isError[*runner.ObstacleError](a.failure) }

// leftBankUnusable reports whether the bank broke down in this execution of a set, so that the next set needs a new
// one. It is false if the nodes merely lack something that every set needs.
func (a *attempt) leftBankUnusable() bool { return a.failure != nil && !a.showsThatNoSetCanPass() }

// isError reports whether err is an error of type E, or wraps one.
func isError[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}
