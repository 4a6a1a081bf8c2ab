package doctor

import (
	"strings"
	"testing"

	"paxbank/internal/topology"
)

// A finding names the function that the adapter has, and a bank with other items the flags that describe it.
func TestAdapter(t *testing.T) {
	f := Finding{Call: "Control.SetLive", Result: Wrong, Got: "n1 did not catch up"}
	for header, want := range map[string]string{"1": "the function Start, which", adapterSetLive: "the function SetLive of the adapter, or"} {
		if got := whose(&f, header); !strings.HasPrefix(got, want) {
			t.Errorf("header %s: %s, want %s", header, got, want)
		}
	}
	for _, c := range []struct {
		probe, got string
		hint       bool
	}{
		{"leaders", `status INTERNAL ("adapter: Balances: the bank has no item 831")`, true},
		{probes[malformed].what, `RESULT_FAILED ("no such item")`, false},
		{"leaders", "item 3 holds 4, want 5", false},
	} {
		r := &Report{Findings: []Finding{{Call: "Control.Status", Probe: c.probe, Result: Wrong, Got: c.got}}}
		r.advise(topology.Default(), &Options{})
		if hint := strings.Contains(r.Advice[0], "(3 clusters, items 1 to 9000): --course, or --clusters"); hint != c.hint {
			t.Errorf("%s, %s: advice %q", c.probe, c.got, r.Advice)
		}
	}
}
