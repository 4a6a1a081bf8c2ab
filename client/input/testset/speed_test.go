package testset

import (
	"strings"
	"testing"
)

func TestParseSpeed(t *testing.T) {
	for _, c := range []struct {
		text, check, target string
		meets, misses       float64
	}{
		{"p99 cross <=20ms", CheckP99, "cross", 20_000, 20_001},
		{"P50<2", CheckP50, "", 1999, 2000},
		{"max,read,<= 1,5 s", CheckMax, "read", 1_500_000, 1_500_001},
		{"throughput,,>=5000/s", CheckThroughput, "", 5000, 4999},
	} {
		var e Expectation
		if err := e.ParseSpeed(c.text); err != nil || e.Check != c.check || e.Target != c.target || !e.Holds(c.meets) || e.Holds(c.misses) {
			t.Errorf("%q is read as %+v (%v)", c.text, e, err)
		}
	}
	for text, want := range map[string]string{
		"": "begin with throughput", "balance 1 >=2": "begin with throughput", "p80 <1s": "begin with throughput", "p99": "the expected result is missing",
		"p99 far <1s": "is not a kind", "throughput cross >1": "not a kind of command for throughput", "p99 20ms": "write <= or >=", "max <0": "above 0", "p99 <5/s": "not a duration",
	} {
		if err := new(Expectation).ParseSpeed(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want %q in it", text, err, want)
		}
	}
}
