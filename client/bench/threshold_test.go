package bench

import (
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"paxbank/client/bench/workload"
	"paxbank/client/input/condition"
	"paxbank/client/input/testset"
)

func TestThresholds(t *testing.T) {
	lose := func(r *Run) {
		r.record.end(&workload.Op{Kind: workload.Cross, Measured: true}, unknown, int64(5*time.Second), true)
	}
	missFault := func(r *Run) { r.MissedFaults = []string{"--fail n1@9s"} }
	refuseLate := func(r *Run) {
		r.record.end(&workload.Op{Kind: workload.Intra, Measured: true}, aborted, int64(2*time.Second), true)
	}
	for _, c := range []struct {
		threshold string
		change    func(*Run)
		got       string
		code      int
	}{
		{"throughput >=100", nil, "100/s", exitPass},
		{"throughput >100", nil, "100/s", exitFail},
		{"mean <=1ms", nil, "1ms", exitPass},
		{"p99 <1ms", nil, "1ms", exitFail},
		{"max <=1s", lose, ">5.00 s", exitFail},
		{"max <=9s", lose, ">5.00 s", exitUnknown},
		{"mean <=1s", lose, ">50.5 ms", exitUnknown},
		{"mean <=50ms", lose, ">50.5 ms", exitFail},
		{"max <=1s", missFault, "1.00 ms", exitUnknown},
		{"max <1ms", missFault, "1ms", exitFail},
		{"failed <=1%", missFault, "0 %", exitUnknown},
		{"throughput >=100", missFault, "100/s", exitUnknown},
		{"p99 <=1s", lose, "1.00 ms", exitPass},
		{"p90 <=1s", lose, "1.00 ms", exitPass},
		{"p99.9 <=1s", lose, ">5.00 s", exitFail},
		{"max intra <=1s", lose, "1.00 ms", exitPass},
		{"max <=1s", refuseLate, "2.00 s", exitFail},
		{"p95 <=1s", func(r *Run) { r.NotStarted = 10 }, ">1.00 ms", exitUnknown},
		{"p50 read <=1s", nil, "nothing measured", exitUnknown},
		{"max <=1s", func(r *Run) { r.Verdict = Void }, "1.00 ms", exitUnknown},
		{"max <=1s", func(r *Run) { r.Verdict = Void; lose(r) }, ">5.00 s", exitFail},
		{"max <=1s", func(r *Run) { r.Verdict, r.cutOff = Void, true; lose(r) }, "nothing measured", exitUnknown},
	} {
		var e testset.Expectation
		if err := e.ParseSpeed(c.threshold); err != nil {
			t.Fatal(err)
		}
		run := answered(workload.Intra, 100, time.Millisecond)
		run.Due = 100
		if c.change != nil {
			c.change(run)
		}
		r := resultOf(run)
		r.checkThresholds([]testset.Expectation{e})
		if got := r.Thresholds[0]; got.Got != c.got || exitCodes[got.Verdict] != c.code || exitCodes[r.verdict()] != c.code {
			t.Errorf("%+v, exit code %d; want %s and %d", got, exitCodes[r.verdict()], c.got, c.code)
		}
	}
}

func TestThresholdNeedsItsKindOfOperations(t *testing.T) {
	c := small()
	c.Threshold = []string{"p99 cross <=1s"}
	if err := c.Check(Env{}); err == nil || !strings.Contains(err.Error(), "no operations of the kind cross") {
		t.Errorf("without cross-shard transfers: %v", err)
	}
	c.Sweep = []string{"cross=0,50"}
	points, err := c.points(Env{})
	if err != nil || len(points[0].plan.thresholds) != 0 || len(points[1].plan.thresholds) != 1 {
		t.Errorf("in a sweep, it does not apply to the second value alone (%v)", err)
	}
}

func TestEveryMeasureHasARow(t *testing.T) {
	for _, name := range condition.Measures {
		if measure, _ := condition.Expand(name, ""); limitable[measure].of == nil {
			t.Errorf("%s has no row in limitable", name)
		}
	}
}

func TestWhatCanBeLimited(t *testing.T) {
	valid := map[string]bool{"throughput >=3,000": false, "p99 <=1.000ms": false, "p50 >=1ms|<=5ms": false, "p98 <=1s": false}
	for _, shown := range allStatistics {
		valid[shown.name+" <=1s"] = true
	}
	for text, want := range valid {
		c := small()
		c.Threshold = []string{text}
		if err := c.Check(Env{}); (err == nil) != want {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestALimitOnLatencyJudgesTheLoadThatIsReported(t *testing.T) {
	var e testset.Expectation
	if err := e.ParseSpeed("p50 <=10ms"); err != nil {
		t.Fatal(err)
	}
	for want, light := range map[string]*lightLoad{
		Fail:    nil,
		Pass:    {record: answered(workload.Intra, 100, time.Millisecond).record},
		Unknown: {Problems: []string{"no operation committed"}},
	} {
		run := answered(workload.Intra, 100, time.Second)
		run.LightLoad = light
		r := resultOf(run)
		if r.checkThresholds([]testset.Expectation{e}); r.Thresholds[0].Verdict != want {
			t.Errorf("%+v, want %s", r.Thresholds[0], want)
		}
	}
}

func TestTheTableShowsThePercentileThatAThresholdJudges(t *testing.T) {
	h := hdrhistogram.New(1, 1_000_000, 3)
	for i := range 1199 {
		_ = h.RecordValue(int64(1 + 999*(i/1187))) // the twelve slowest are just above 1 %
	}
	if got := *percentiles(h).P99; got != 1000 {
		t.Errorf("p99 is %v", got)
	}
}
