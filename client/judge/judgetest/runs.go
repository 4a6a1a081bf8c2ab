package judgetest

import (
	"maps"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// EndingWith gives the nodes of c1 other final balances.
func EndingWith(set *record.Set, balances map[int64]int64) *record.Set {
	for _, id := range []string{"n1", "n2", "n3"} {
		maps.Copy(Node(set, id).Balances, balances)
	}
	return set
}

// RightRun returns the record of a bank without a bug.
func RightRun(t *testing.T, commands string) *record.Set {
	t.Helper()
	file, err := testset.Parse("t.csv", []byte(`1,"`+commands+`"`))
	if err != nil {
		t.Fatal(err)
	}
	return (&Bank{T: t, Top: topology.Default(), Fault: "pause"}).Run(&file.Sets[0], nil)
}
