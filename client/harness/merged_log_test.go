package harness

import (
	"strings"
	"testing"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/load"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

func TestARunThatEndsAtAFailureLogsOnlyTheSetsThatItReaches(t *testing.T) {
	for _, endsAtFailure := range []bool{false, true} {
		o := &Options{Dir: t.TempDir(), EndsAtFailure: endsAtFailure}
		log := newMergedLog(o, nil, time.Now(), &load.Machine{})
		for _, number := range []int{2, 1} {
			set := &record.Set{Set: testset.Set{Number: number}, Topology: topology.Default()}
			log.addSet(nil, set, &result.SetVerdict{Verdict: result.Fail})
		}
		log.reached(1)

		text := testenv.ReadFile(t, o.Dir, "merged.log")
		if !strings.Contains(text, "set 1 begins") || strings.Contains(text, "set 2 begins") == endsAtFailure {
			t.Errorf("ends at a failure: %t:\n%s", endsAtFailure, text)
		}
	}
}
