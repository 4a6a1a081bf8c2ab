package report

import (
	"fmt"
	"math"
	"time"

	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/textfmt"
)

// despitePasses prints what sets that have passed show to be amiss, although no node had failed in them.
func (p *printer) despitePasses(run *record.Run, rv *result.RunVerdict) {
	var late, transfers int
	var deadline time.Duration
	exception := ""
	for i := range min(len(run.Sets), len(rv.Sets)) {
		set := &run.Sets[i]
		if rv.Sets[i].Verdict != result.Pass || set.Console != nil {
			continue
		}
		calmUntil := firstFaultOf(set)
		for j := range set.Calls {
			if c := &set.Calls[j]; c.Command.Kind == testset.Transfer && c.End < calmUntil {
				transfers++
				if set.Deadline > 0 && c.Latency() >= set.Deadline {
					late, deadline = late+1, set.Deadline
				}
			}
		}
		if exception == "" && set.Exception != "" && calmUntil == never {
			exception = fmt.Sprintf("Set %d passed, but %s.", set.Set.Number, set.Exception)
		}
	}

	if late > 0 {
		const format = "%d of %s got no answer within the deadline of %s, although no node had failed."
		p.text("", 0, 2, fmt.Sprintf(format, late, textfmt.Count(transfers, "transfer"), deadline))
	}
	if exception != "" && rv.Verdict == result.Pass {
		p.text("", 0, 2, exception)
	}
}

const never = time.Duration(math.MaxInt64)

// firstFaultOf returns the time of the run from which on a node may be down or out of reach in a set, or never.
func firstFaultOf(set *record.Set) time.Duration {
	if set.Midflight != nil || len(set.Live) < len(set.Nodes) {
		return 0
	}
	for _, event := range set.Events {
		if faults.Does(event.CommandKind(), faults.Stops|faults.Cuts) {
			return event.At
		}
	}
	return never
}
