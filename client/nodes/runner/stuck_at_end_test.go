package runner

import (
	"sync/atomic"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/fakebank"
	pb "paxbank/proto/paxbank/v1"
)

func TestWhichUnsettledOutcomesGetAStuckCheck(t *testing.T) {
	forgotten := &pb.ResolveReply{Result: pb.Result_RESULT_UNKNOWN, Final: true}
	underWay := &pb.ResolveReply{Result: pb.Result_RESULT_UNKNOWN}
	for name, tc := range map[string]struct {
		own, others *pb.ResolveReply // nil: the right answer
		timedOut    bool
		outcome     outcome.Outcome
	}{
		"only this one stays under way": {underWay, nil, true, outcome.Unknown},
		"the bank settles no request":   {underWay, forgotten, false, outcome.Unknown},
		"it is settled late":            {nil, nil, false, outcome.Aborted},
	} {
		t.Run(name, func(t *testing.T) {
			file, err := testset.Parse("f", []byte(`1,"Start(1, 2, 3) at n1"`))
			if err != nil {
				t.Fatal(err)
			}
			b, r := bank(t, Options{StuckAfter: time.Millisecond})
			var open atomic.Uint64 // the timestamp of the transfer, once the set has ended
			b.Decide = func(string, *pb.TransactionRequest) fakebank.Fate { return fakebank.Doubt }
			b.OnResolve = func(q *pb.ResolveRequest) *pb.ResolveReply {
				switch open.Load() {
				case 0:
					return forgotten
				case q.GetTimestamp():
					return tc.own
				}
				return tc.others
			}
			res := run(t, r, file.Sets[0])
			if open.Store(r.unknownCalls.calls[0].request.Timestamp); tc.timedOut {
				r.options.Deadline = 100 * time.Millisecond
			}
			s := r.newParts(&res)
			s.record.addProblems(s.finalChecker.checkUnknownOutcome(t.Context()))
			if got := res.Calls[0].Outcome; s.limits.history().HasFailedStuckCheck() != tc.timedOut || got != tc.outcome {
				t.Errorf("the watch has timed out: %t, the outcome is %s, problems: %+v", s.limits.history().HasFailedStuckCheck(), got, res.Problems)
			}
		})
	}
}
