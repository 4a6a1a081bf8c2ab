package result

import (
	"strings"
	"testing"
)

func TestDemandOf(t *testing.T) {
	for stored, want := range map[string]string{
		"invariant money total":                   "the money of the bank should add up",
		"invariant agreement n3":                  "the live nodes of a cluster should agree (n3)",
		"invariant money c1":                      "the money of c1 should add up",
		"invariant clean end n1":                  "n1 should have no lock or open transfer at the end",
		"invariant clean end locks@n4":            "n4 should hold no lock at the end",
		"invariant balance 3001":                  "the balance of item 3001 should follow from the answers",
		"invariant claims reads":                  "the reads at the end should be answered",
		"invariant claims 7":                      "a read of item 7 should return the balance that the nodes report",
		"invariant run c3,n7":                     "the set should run as it is written (c3, n7)",
		"invariant run ":                          "the set should run as it is written",
		"invariant progress Start(1, 2, 3) at n1": "(1, 2, 3) should be executed, as no fault is in its way",
		"oracle outcome line:7":                   "the outcome of line 7 should be right",
		"oracle outcome *":                        "the outcome of every command should be right",
		"oracle balance 3@n1,n2":                  "the balance of item 3 on n1, n2 should be right",
		"oracle balance":                          "the balance of every item should be right",
		"expected balance 21@n3":                  "the balance of item 21 on n3 should be as in the expected file",
		"invariant of a later release 1":          "invariant of a later release 1",
	} {
		if got := DemandOf(stored); got != want {
			t.Errorf("%s: got %q, want %q", stored, got, want)
		}
	}
}

func TestLimitsOfOneFigureHaveDifferentNames(t *testing.T) {
	for _, limit := range []string{">=1", ">=1000"} {
		row := Check{Source: SourceExpected, Check: "throughput", Expected: limit}
		if got, want := row.Demand(), "the throughput per second should be "+limit; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// An entry behind one with a shorter prefix would never be used.
func TestEveryDemandIsReached(t *testing.T) {
	for i, later := range demands {
		for _, earlier := range demands[:i] {
			if strings.HasPrefix(later.prefix, earlier.prefix) {
				t.Errorf("%q hides %q", earlier.prefix, later.prefix)
			}
		}
	}
}
