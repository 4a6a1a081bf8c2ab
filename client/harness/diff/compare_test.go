package diff

import (
	"testing"

	"paxbank/client/harness/harnesstest"
	"paxbank/client/judge/result"
)

func TestCompare(t *testing.T) {
	const sets = "1,\"(3, 4, 1)\"\n2,\"(1, 2, 3)\"\n"
	for _, wrong := range []bool{false, true} {
		_, planA, _ := harnesstest.OnFakeBank(t, sets)
		bank, planB, _ := harnesstest.OnFakeBank(t, sets)
		harnesstest.Steal(bank, 2, func(uint64) bool { return wrong })
		o := harnesstest.Attached(t)
		x, err := Run(t.Context(), [2]*Contender{
			{Flag: "--a", Plan: planA, Implementation: o.Implementation},
			{Flag: "--b", Plan: planB, Implementation: o.Implementation},
		}, o)
		if err != nil {
			t.Fatal(err)
		}
		if (x.ExitCode() == result.ExitFail) != wrong || (x.Sets[1].Class == Bug) != wrong || len(x.Sets[0].Differences) > 0 {
			t.Errorf("B is wrong: %t; exit code %d, sets %+v", wrong, x.ExitCode(), x.Sets)
		}
	}
}
