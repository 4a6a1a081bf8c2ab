package bench

import (
	"strings"
	"testing"
	"time"

	"paxbank/client/internal/measuring/workload"
	"paxbank/internal/testenv"
	pb "paxbank/proto/paxbank/v1"
)

// withLightLoad returns a run of 2,000 transfers that took loaded, and 100 single ones that took light.
func withLightLoad(loaded, light time.Duration) *Result {
	run := answered(workload.Intra, 2000, loaded)
	run.LightLoad = &lightLoad{Seconds: 2, LatencyMicros: answered(workload.Intra, 100, light).LatencyMicros}
	r := resultOf(run)
	r.Settings = Settings{Mix: "transfers", Clients: 16, Inflight: 256, DurationSeconds: 1, Submission: "stream"}
	return r
}

func TestQueueingIsNamed(t *testing.T) {
	const ms = time.Millisecond
	namedLoad, single := withLightLoad(50*ms, ms), withLightLoad(ms, ms)
	namedLoad.LightLoad, single.LightLoad = nil, nil
	single.Settings.Clients, single.Settings.Inflight = 1, 1

	for _, c := range []struct {
		result          *Result
		remark, closing string
	}{
		{withLightLoad(50*ms, ms), "This is mostly time in a queue: the mean is 50 times the mean under a light load.",
			"pass: peak throughput 2,000 committed/s,\n  mean latency under a light load 1.00 ms (p50 1.00 ms)"},
		{withLightLoad(3*ms, 2*ms), "", "mean latency under a light load 2.00 ms (p50 2.00 ms)"},
		{namedLoad, queueAdvice, "mean latency 50.0 ms (p50 50.0 ms, p99 50.0 ms), including queueing"},
		{single, "", "mean latency 1.00 ms (p50 1.00 ms, p99 1.00 ms)"},
	} {
		if got := c.result.queueRemark(); got != c.remark {
			t.Errorf("the remark is %q, want %q", got, c.remark)
		}
		if got := c.result.closing(); !strings.HasSuffix(got, c.closing) {
			t.Errorf("the closing is %q, want %q", got, c.closing)
		}
	}
}

func TestEmptyPercentileHasAReason(t *testing.T) {
	for n, want := range map[int64]string{
		10: "p50 needs 20, p95 needs 200, p99 needs 1,000.", 999: ": p99 needs 1,000.", 1000: "",
	} {
		table := resultOf(answered(workload.Intra, n, time.Millisecond)).latencySection(screenPercentiles)
		mean := table.Rows[0][2]
		if !strings.HasSuffix(table.Remark, want) || hasEmptyCell(table.Rows) != (table.Remark != "") || mean != "1.00 ms" {
			t.Errorf("%d operations: %v with the remark %q, want %q", n, table.Rows, table.Remark, want)
		}
	}
}

func TestSweepOverTheWorkloadEndsWithTheFiguresToReport(t *testing.T) {
	s := &sweep{Flag: "cross", Values: []float64{0, 50, 100}, Points: []sweepPoint{
		{0, withLightLoad(33*time.Millisecond, 2*time.Millisecond)},
		{50, withLightLoad(12*time.Millisecond, 10*time.Millisecond)},
		{100, resultOf(&Run{Verdict: Fail, Problems: []string{"<b>lost money"}})},
	}}
	golden(t, "sweep-cross.txt", s.print)

	var page strings.Builder
	if err := s.page(&page); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"Figures to report", "2.00 ms", `href="cross-50/report.html"`, `src="data:image/svg`, "&lt;b&gt;lost"} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %s", want)
		}
	}
}

func TestOnlyALoadThatPaxbankChoosesIsFollowedByALightOne(t *testing.T) {
	if !new(Command).measuresLightLoad() {
		t.Error("plain bench has no light load")
	}
	for _, c := range []Command{{Rate: 5}, {Clients: ptr(1)}, {Inflight: ptr(1)}, {Fail: []string{"n1@1s"}}, {Reshard: 1}, {Profile: "d"}} {
		if c.measuresLightLoad() {
			t.Errorf("%+v has a light load", c)
		}
	}
}

func TestLightLoadIsMeasuredApartAndChecked(t *testing.T) {
	testenv.Long(t)
	c := small()
	c.Clients, c.Inflight = nil, nil
	_, result := benchmark(t, c, fake(t))
	expect(t, result, map[string]any{"verdict": Pass, "latency_us.count": 400.0})
	if mean, _ := at(t, result, "light_load.latency_us.mean").(float64); mean <= 0 {
		t.Errorf("the light load is %v", result["light_load"])
	}

	wrongLater, credits := fake(t), 0
	wrongLater.Credit = func(q *pb.TransactionRequest, _ uint64, _ int) int64 {
		if credits++; credits > 400 {
			return 0
		}
		return q.GetTransfer().GetAmount()
	}
	_, result = benchmark(t, c, wrongLater)
	expect(t, result, map[string]any{"verdict": Fail, "money_ok": false, "committed_per_s": nil, "counts.committed": 400.0})
}
