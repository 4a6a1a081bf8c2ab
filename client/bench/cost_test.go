package bench

import (
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"paxbank/client/bench/cost"
	"paxbank/client/bench/workload"
	"paxbank/internal/testenv"
)

func TestCostOfTheReferenceServer(t *testing.T) {
	testenv.Long(t)
	c := &Command{Preset: costPreset, Repeat: 1, Deadline: time.Minute, JSON: true}
	var out strings.Builder
	server := []string{testenv.Program(t, "./server"), "--id", "{id}", "--listen", "{listen}", "--data", "{data}"}
	if code, err := c.Run(t.Context(), Env{Stdout: &out, Command: server}); code != exitPass {
		t.Fatalf("exit code %d, %v\n%s", code, err, &out)
	}
	var r costResult
	if err := json.Unmarshal([]byte(out.String()), &r); err != nil {
		t.Fatal(err)
	}
	for k, want := range []float64{workload.Intra: 2, workload.Cross: 10} {
		got := r.Transfers[k]
		if got.Specified.Delays.Low != want || got.Bank.Delays.Low > want || got.Bank.Delays.High < want || got.Bank.Messages.Low < want {
			t.Errorf("want %g delays, and at least as many messages, in %s", want, &out)
		}
	}
}

func TestCostThresholds(t *testing.T) {
	right, wrong := &audit{money: new(true)}, &audit{money: new(false)}
	for _, c := range []struct {
		limit        string
		audit        *audit
		bypass       error
		got, verdict string
	}{
		{"delays intra =2", right, nil, "2", Pass},
		{"delays cross <=11", right, nil, "9 to 11", Pass},
		{"delays cross <=10", right, nil, "9 to 11", Unknown},
		{"delays cross !=10", right, nil, "9 to 11", Unknown},
		{"delays cross <9", right, nil, "9 to 11", Fail},
		{"messages cross <=99", right, nil, "not known", Unknown},
		{"delays intra <=2", right, errors.New("bypassed"), "not known", Unknown},
		{"delays intra <=2", wrong, nil, "not known", Fail},
	} {
		p, err := (&Command{Preset: costPreset, Deadline: time.Second, Threshold: []string{c.limit}}).checkCost(&Env{})
		if err != nil {
			t.Fatal(err)
		}
		r := newCostResult(p)
		r.Transfers[workload.Intra].Bank.Delays = &cost.Range{Low: 2, High: 2}
		r.Transfers[workload.Cross].Bank.Delays = &cost.Range{Low: 9, High: 11}
		r.conclude(c.audit, c.bypass, nil)
		r.check(p.limits)
		if r.Verdict != c.verdict || r.Thresholds[0].Got != c.got {
			t.Errorf("%+v: %s, got %s", c, r.Verdict, r.Thresholds[0].Got)
		}

		if namesCause := strings.HasPrefix(r.closing(), "fail ("); namesCause != (c.verdict == Fail) {
			t.Errorf("%+v: %s", c, r.closing())
		}

		dir := t.TempDir()
		if err := writeFiles(dir, r.files()); err != nil {
			t.Fatal(err)
		}
		junit := testenv.ReadFile(t, dir, junitFile)
		passes := !strings.Contains(junit, "<failure") && !strings.Contains(junit, "<error") && !strings.Contains(junit, "<skipped")
		if passes != (c.verdict == Pass) || !strings.Contains(junit, `name="audit"`) {
			t.Errorf("%+v: %s", c, junit)
		}
		if markdown := testenv.ReadFile(t, dir, MarkdownFile); !strings.Contains(markdown, "| "+c.got+" |") {
			t.Errorf("%+v: %s", c, markdown)
		}
	}
}

func TestDelayThatCannotBeUsed(t *testing.T) {
	for want, c := range map[string]struct {
		Command
		Env
	}{
		"with its unit":           {Command{Delay: "20"}, Env{}},
		"--sweep delay=5:":        {Command{Sweep: []string{"delay=0,5"}}, Env{}},
		"leave --attach out":      {Command{Delay: "20ms"}, Env{Attach: true, Topology: fake(t).Topology()}},
		"leave --rate out":        {Command{Preset: costPreset}, Env{Flags: []string{"--rate"}}},
		"--sweep delay=0,5ms,9ms": {Command{Delay: "0,5ms,9ms"}, Env{}},
		"one time":                {Command{Preset: costPreset, Delay: "10ms,20ms"}, Env{}},
		"then intra or cross":     {Command{Preset: costPreset, Threshold: []string{"delays <=10"}}, Env{}},
		"add the preset cost":     {Command{Threshold: []string{"delays cross <=10"}}, Env{}},
	} {
		c.Repeat, c.Deadline = 1, time.Second
		if err := c.Check(c.Env); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestResultsNameTheDelay(t *testing.T) {
	before, now := resultOf(answered(workload.Intra, 1, 1)), resultOf(answered(workload.Intra, 1, 1))
	now.Settings.Delay = "20ms"
	text := func(w io.Writer) error { return now.print(w, nil) }
	for i, write := range []func(io.Writer) error{text, now.json, now.csv, now.goBench} {
		var out strings.Builder
		if err := write(&out); err != nil || !strings.Contains(out.String(), "20ms") {
			t.Errorf("file %d: %v\n%s", i, err, &out)
		}
	}
	if got := (&comparison{before, now}).settings(); got != "delay: none → 20ms" {
		t.Errorf("the comparison says %q", got)
	}
}

func TestDelayIsBlamedOnlyIfNoLikeOperationWentRight(t *testing.T) {
	for name, c := range map[string]struct {
		served workload.Kind
		lost   outcome // across clusters
		after  time.Duration
		want   bool
	}{
		"no answer":            {workload.Intra, unknown, time.Second, true},
		"aborted by a timeout": {workload.Intra, aborted, time.Second, true},
		"aborted at once":      {workload.Intra, aborted, time.Millisecond, false},
		"a like one commits":   {workload.Cross, unknown, time.Second, false},
	} {
		run := &Run{Verdict: Void, record: newRecorder(1)}
		run.record.end(&workload.Op{Kind: c.served}, committed, int64(time.Second), true)
		run.record.end(&workload.Op{Kind: workload.Cross, Measured: true}, c.lost, int64(c.after), true)
		run.CountsByKind = map[string]Counts{"cross": countsOf(&run.record.counts[workload.Cross])}

		r := &Result{Run: run, Settings: Settings{Delay: "20ms"}}
		if got := r.strainedByDelay(); got != c.want {
			t.Errorf("%s: the delay is blamed: %t", name, got)
		}
	}
}
