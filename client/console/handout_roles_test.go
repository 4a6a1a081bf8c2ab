package console_test

import (
	"testing"

	"paxbank/client/console/handout"
	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

func TestAConsoleGetsNamesForRoles(t *testing.T) {
	data := []byte("1,F(c1.leader),\"[n2, n3, n4, n5]\"\n,R(c1.leader); F(c2.follower1),\n")
	file, err := testset.Parse("t.csv", data)
	if err != nil {
		t.Fatal(err)
	}
	file.Check(&file.Sets[0], topology.Default())
	if got, want := string(handout.Mend(file, data)), "1,F(n2),\"[n2, n3, n4, n5]\"\n,R(n2); F(n5),\n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
