package bench

import (
	"strings"
	"testing"
	"time"
)

func TestLoadIsLowered(t *testing.T) {
	drowned := Counts{Committed: 50, Unknown: 50}
	for name, c := range map[string]struct {
		command Command
		verdict string
		counts  Counts
		want    int // in flight afterwards; 0: as before
	}{
		"borne":                {Command{}, Pass, Counts{Committed: 100}, 0},
		"drowned":              {Command{}, Unknown, drowned, 256},
		"a little too much":    {Command{}, Void, Counts{Committed: 95, Unavailable: 5}, 1024},
		"conflicts":            {Command{}, Void, Counts{Committed: 50, Aborted: 50}, 256},
		"conflicts on purpose": {Command{Skew: ptr(1.0)}, Pass, Counts{Committed: 50, Aborted: 50}, 0},
		"no money":             {Command{}, Void, Counts{InsufficientFunds: 100}, 0},
		"few transactions":     {Command{Preset: "course-200"}, Void, drowned, 12},
		"no lower load":        {Command{Transactions: ptr(int64(1))}, Void, drowned, 0},
		"a wrong bank":         {Command{}, Fail, drowned, 0},
		"named clients":        {Command{Clients: ptr(16)}, Void, drowned, 0},
		"named in flight":      {Command{Inflight: ptr(256)}, Void, drowned, 0},
		"named rate":           {Command{Rate: 100}, Void, drowned, 0},
		"an outage":            {Command{Fail: []string{"n1@1s"}}, Void, drowned, 0},
	} {
		var said strings.Builder
		c.command.Deadline = time.Second
		points, err := c.command.points(Env{Stderr: &said, Progress: func(string) {}})
		if err != nil {
			t.Fatal(err)
		}
		got, s := 0, &points[0].plan.settings
		if points[0].lowerLoad(&Run{Verdict: c.verdict, Counts: c.counts, Due: 100}) {
			got = s.Clients * s.Inflight
		}
		told := strings.Contains(said.String(), "4,096 operations in flight overloaded") && s.LoweredFrom == 4096
		if got != c.want || told != (c.want > 0) {
			t.Errorf("%s: lowered to %d, want %d; it says %q", name, got, c.want, said.String())
		}
	}
}
