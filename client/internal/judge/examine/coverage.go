package examine

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// coverDisputed notes the items that are left out because an earlier set has paid for them.
func (j *examination) coverDisputed(expected []testset.Expectation) {
	if j.Set.Semantics == record.SemanticsCourse {
		j.Disputed = lists.Merged(j.Disputed, slices.Collect(maps.Keys(j.Set.Unjudged(expected))))
		for node := range j.Set.Deviations {
			j.Disputed = lists.Merged(j.Disputed, indexed.ErrorsOfUnknownSize(j.Set, node))
		}
	}
	j.Skip(gap.Disputed, len(j.Disputed))
}

// coverNodes notes what the findings of a set on nodes leave out.
func (j *examination) coverNodes() {
	views := 0
	for i := range j.Findings {
		switch f := &j.Findings[i]; {
		case f.Kind == onnodes.KindSituation && f.Remark:
			j.Skip(gap.Situation, 1)
		case f.Kind == onnodes.KindReplication && f.Remark:
			j.Skip(gap.Replication, 1)
		case f.Row != nil && f.Row.Check == testset.CheckViews && j.Set.NoViews:
			views++
		}
	}
	j.Skip(gap.Views, views)
	abandoned := j.Set.Midflight != nil && j.Set.Midflight.Missed != ""
	if j.Set.RefusedTraffic() != "" {
		j.Skip(gap.Refused, 1)
	} else if _, why := j.Set.MissedFault(); why != "" && !abandoned {
		j.Skip(gap.NoEffect, 1)
	}
}

// spareDeparted withdraws the failures of rows that were written for other balances than the set began with.
func (j *examination) spareDeparted() {
	for i := range j.Findings {
		if f := &j.Findings[i]; j.Set.Departure != "" && f.Row != nil && finding.Fails(*f) && !testset.Measured(f.Row.Check) {
			f.AlwaysUnknown("the row is not judged: it counts on the balances that the earlier sets leave, but %s", j.Set.Departure)
		}
	}
}

// withdrawUndelayed leaves the rows about speed open if they were written for a delay that the set did not have.
func (j *examination) withdrawUndelayed() {
	for i := range j.Findings {
		if f := &j.Findings[i]; j.Set.Undelayed != "" && f.Row != nil && testset.Measured(f.Row.Check) {
			f.AlwaysUnknown("the row is not judged: the delay of %s could not be applied, since %s", j.Set.Delay, j.Set.Undelayed)
		}
	}
}
