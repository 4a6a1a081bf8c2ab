package bench

import (
	"encoding/xml"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/bench/peak"
	"paxbank/client/bench/workload"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/launch"
)

func TestASweepOverTheWorkloadGivesTheFigureOfAReport(t *testing.T) {
	s := sweepOf(t, func(s *Settings) *Result {
		s.Searched, s.Host, s.Program = true, "test", "<b>bank | *x*"
		return withLightLoad(50*time.Millisecond, time.Duration(1+s.CrossPercent/10+s.Skew*4)*time.Millisecond)
	}, "cross=0,20,100", "skew=0,0.99")
	golden(t, "sweep-report.md", s.markdown)

	plot := written(t, s.plot)
	for text, want := range map[string]int{
		">transfers across clusters (%)<": 1, ">skew (Zipf exponent):<": 1, ">peak throughput (committed operations/s)<": 1,
		">mean latency under a light load (ms)<": 1, "<polyline": 2 + 2*2, "against throughput": 0, "<b>": 0,
	} {
		if got := strings.Count(plot, text); got != want {
			t.Errorf("the plot has %s %d times, want %d", text, got, want)
		}
	}

	s.Points[0].Result.Settings.PeakLimit = string(peak.Time)
	*busy(s.Points[0].Result).CommittedPerS = 123_456
	for line := range strings.Lines(written(t, s.print)) {
		if strings.Contains(line, "-+-") && len(line) > 80 {
			t.Errorf("the table has %d columns", len(line))
		}
	}

	table := s.section()
	if !slices.Contains(table.Header, ">p99 latency (full load)") || !slices.Contains(table.Header, ">Load (in flight)") {
		t.Errorf("the columns are %q", table.Header)
	}
	for _, write := range []func(io.Writer) error{s.print, s.page, s.markdown} {
		text := written(t, write)
		for _, cell := range slices.Concat(table.Rows...) {
			if !strings.Contains(text, cell) {
				t.Errorf("%s is missing in %.2000s", cell, text)
			}
		}
	}
}

func TestNoColumnIsAllDashes(t *testing.T) {
	few := func(*Settings) *Result { return resultOf(answered(workload.Intra, 5, time.Millisecond)) }
	failed := func(*Settings) *Result { return resultOf(&Run{Verdict: Fail}) }
	for _, s := range slices.Concat(
		[]section{sweepOf(t, few, "read=0,50").section(), sweepOf(t, failed, "rate=1,2").section()},
		few(nil).sections(allStatistics), sixRuns(1, 0).sections(allStatistics), sample().sections(allStatistics),
	) {
		for column, name := range s.Header {
			if !slices.ContainsFunc(s.Rows, func(row []string) bool { return row[column] != noValue }) {
				t.Errorf("%s: %s has no figure", s.Title, name)
			}
		}
	}
}

func TestJUnitHasTheAuditAndEachThreshold(t *testing.T) {
	fast := func() *Result { return resultOf(answered(workload.Intra, 100, time.Millisecond)) }
	crashed := resultOf(crashedRun(&launch.CrashError{Node: "n1", Reason: "exit status 1: <IndexError>"}))
	for _, c := range []struct {
		result                 *Result
		failures, errors, code int
	}{{fast(), 1, 0, exitFail}, {busy(fast()), 0, 1, exitUnknown}, {crashed, 1, 2, exitFail}} {
		limits := make([]testset.Expectation, 2)
		if limits[0].ParseSpeed("p50 <=1s") != nil || limits[1].ParseSpeed("throughput >=200") != nil {
			t.Fatal("the thresholds are wrong")
		}
		c.result.checkThresholds(limits)

		var got struct {
			Tests    int `xml:"tests,attr"`
			Failures int `xml:"failures,attr"`
			Errors   int `xml:"errors,attr"`
		}
		text := written(t, c.result.junit)
		err := xml.Unmarshal([]byte(text), &got)
		if err != nil || got.Tests != 3 || got.Failures != c.failures || got.Errors != c.errors || c.result.exitCode() != c.code {
			t.Errorf("exit code %d, want %+v (%v):\n%s", c.result.exitCode(), c, err, text)
		}
	}
}
