package runner

import (
	"slices"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// The audit reads the items of the set in clusters with a quorum. Its reads are not listed
// among the calls.
func TestAudit(t *testing.T) {
	_, r := bank(t, Options{})
	res := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{
		transfer(1, 1, 2, 4), transfer(2, 51, 3, 1), failed(3, "n5"), failed(4, "n6"),
	}})
	var want []record.AuditRead
	for i, balance := range []int64{6, 14, 11} {
		want = append(want, record.AuditRead{Item: int64(i + 1), ByBank: true, Reply: outcome.Reply{Outcome: outcome.Value, Value: balance, Attempts: 1}})
	}
	for i := range res.Audit {
		if res.Audit[i].Node == "" {
			t.Errorf("item %d: no node answered", res.Audit[i].Item)
		}
		res.Audit[i].Node = ""
	}
	if !slices.Equal(res.Audit, want) {
		t.Errorf("got %+v, want %+v", res.Audit, want)
	}
	if len(res.Calls) != 2 || len(res.Problems) > 0 {
		t.Errorf("%d calls, problems %v", len(res.Calls), res.Problems)
	}
	if res.Order != setting.Conflict || res.Fault != setting.Pause || res.Deadline != DefaultDeadline {
		t.Errorf("run as %q, %q, %s", res.Order, res.Fault, res.Deadline)
	}
}

func TestSample(t *testing.T) {
	var items []int64
	for i := range int64(1000) {
		items = append(items, 1000-i)
	}
	got := sampleItems(items, 4)
	if want := []int64{1, 251, 501, 751}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := sampleItems(items[:3], 4); len(got) != 3 {
		t.Errorf("got %v of three", got)
	}
}
