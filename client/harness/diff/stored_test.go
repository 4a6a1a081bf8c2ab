package diff

import (
	"errors"
	"strings"
	"testing"

	"paxbank/client/harness"
	"paxbank/client/harness/harnesstest"
	"paxbank/client/harness/regrade"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

func TestStored(t *testing.T) {
	const sets = "1,\"(3, 4, 1)\"\n2,\"(1, 2, 3)\"\n"
	store := func(sets string, wrong bool) string {
		bank, p, _ := harnesstest.OnFakeBank(t, sets)
		harnesstest.Steal(bank, 2, func(uint64) bool { return wrong })
		o := harnesstest.Attached(t)
		if _, err := harness.Run(t.Context(), p, o); err != nil {
			t.Fatal(err)
		}
		return o.Dir
	}
	right := store(sets, false)
	for _, c := range []struct {
		other string
		code  int
		want  []string
	}{
		{right, result.ExitPass, []string{"same outcomes, balances and leaders", "+0 %"}},
		{store(sets, true), result.ExitFail, []string{"Bug in B", "item 2", "A pass, B fail", "Speed"}},
		{store("1,\"(5, 6, 1)\"\n", false), result.ExitUnknown, []string{"differ between the runs", "not run"}},
	} {
		a, errA := regrade.Open(right, "")
		b, errB := regrade.Open(c.other, "")
		if err := errors.Join(errA, errB); err != nil {
			t.Fatal(err)
		}
		x := Stored(a, b, nil)
		var out strings.Builder
		if err := x.Print(&out, strings.Clone); err != nil || x.ExitCode() != c.code {
			t.Errorf("exit code %d (%v), want %d:\n%s", x.ExitCode(), err, c.code, &out)
		}
		for _, want := range c.want {
			if !strings.Contains(out.String(), want) {
				t.Errorf("%q is missing in:\n%s", want, &out)
			}
		}
	}

	for _, cut := range []func(*record.Run){
		func(killed *record.Run) { killed.CutOff = true },
		func(interrupted *record.Run) { interrupted.NotRun = []record.NotRun{{Set: 3}} },
	} {
		stored, err := regrade.Open(right, "")
		if err != nil {
			t.Fatal(err)
		}
		cut(stored.Run)

		x := Stored(stored, stored, nil)
		if x.A.Verdict != result.Unknown || x.ExitCode() != result.ExitUnknown || !strings.Contains(strings.Join(x.Notes, " "), "cut off") {
			t.Errorf("a run that was cut off is %s, with exit code %d and the notes %q", x.A.Verdict, x.ExitCode(), x.Notes)
		}
	}
}
