package worker

import (
	"testing"

	"paxbank/client/console/transcript"
	"paxbank/client/record"
)

func TestAConsoleThatNeverWorked(t *testing.T) {
	crashed, ran := record.Set{Console: &record.Console{Crashed: "n1 ended"}}, record.Set{Console: &record.Console{}}
	for _, c := range []struct {
		start  string
		second record.Set
		want   string
	}{
		{"./client", crashed, "n1 ended"},
		{"./client", ran, ""},
	} {
		w := &worker{console: &transcript.Console{Start: c.start}}
		got := ""
		for _, disruption := range w.disruptionsOfConsole([]record.Set{crashed, c.second}, nil) {
			got += disruption.Detail
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", c.start, got, c.want)
		}
	}
}
