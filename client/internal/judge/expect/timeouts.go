package expect

import (
	"paxbank/client/internal/judge/result"
	"paxbank/client/testset"
)

// slowNote is appended to the message of a row that failed only because of a timeout.
const slowNote = "; but a command reached its deadline or a wait timed out, so a slow machine may be the reason"

// TooSlow reports whether a row of outcomes, values, balances or views failed only
// because of a timeout: a correct bank could produce the result if it is slow, but not
// if every command ended in time. Such a row is unknown and earns no points.
func (f *rowCheck) tooSlow(e *testset.Expectation) bool {
	if f.Predicted == nil {
		return false
	}
	switch e.Check {
	case testset.CheckOutcome, testset.CheckValue:
		for _, at := range f.callsOf(e) {
			if at >= len(f.Index.CommandOfCall) {
				return false // a call without a command
			}
			i, call := f.Index.CommandOfCall[at], &f.Set.Calls[at]
			// The rules may also allow what it came to, as an abort at a lock, and the row what it would have come to in time.
			delayed := len(f.Open) > 0 && mayCome(e, &f.Strict.Commands[i])
			slow := f.Open[i] || f.Predicted.Allows(i) && (delayed || !f.AllowsCall(f.Strict, i, call))
			if verdict, _ := f.checkCall(e, at); verdict == result.Fail && !slow {
				return false
			}
		}
		return true
	case testset.CheckViews:
		// Whatever delays a command until its deadline, such as a suspended machine,
		// also makes nodes elect leaders: there may be more views, never fewer.
		for n := range f.views(e.Target) {
			if e.Holds(float64(n)) {
				return len(f.Open) > 0
			}
		}
		return false
	case testset.CheckBalance:
		cluster, _ := f.Index.OwnerAtEnd(e.Item)
		for _, s := range f.replicasOf(e, cluster) {
			got := f.Index.Balance(s, e.Item)
			if !s.Complete() || e.Holds(float64(got)) {
				continue
			}
			timely, known := f.Strict.Balance(s.ID, e.Item)
			allowed, _ := f.Predicted.Oracle.Balance(s.ID, e.Item)
			if !known || timely.Contains(got) || f.Excuse(cluster, s) == nil && !allowed.Contains(got) {
				return false
			}
		}
		return true
	}
	return false
}
