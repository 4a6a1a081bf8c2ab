package testset

import (
	"strings"
	"testing"
)

func TestListsThatFollowTheFaults(t *testing.T) {
	const live, failed = "Set Number,Transactions,Live Nodes\n1,(1),[n1 n2 n3]\n", "Set Number,Transactions,Failed Nodes\n1,(1),[n3]\n"
	for text, accepted := range map[string]bool{
		live + "1,F(n2),[n1 n2 n3]\n1,(1),[n1 n3]\n1,R(n2),[n1 n3]\n1,(1),[n1 n2 n3]\n": true,
		live + ",F(S2),[n3 n1]\n,R(4),[n1 n3 n4]\n":                                     true,
		live + ",F(n2),\n,(1),[n1 n2]\n":                                                false,
		live + ",(1),[n1 n3]\n,F(n2),\n":                                                false,
		live + ",F(n2),\n2,(1),[n1 n2 n3]\n,(1),[n1 n3]\n":                              false,
		live + "2,R(n2),\n,(1),[n2]\n":                                                  false,
		failed + ",F(n2),[n2 n3]\n,R(n3),[n2]\n":                                        true,
		failed + ",F(n2),[n2]\n":                                                        false,
	} {
		_, err := Parse("t.csv", []byte(text))
		if (err == nil) != accepted || err != nil && !strings.Contains(err.Error(), "in the middle of set") {
			t.Errorf("%s: %v", text, err)
		}
	}
}
