package transcript

import (
	"testing"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

func TestGeneratedSetHasTheFormOfTheCourse(t *testing.T) {
	bank, _ := topology.Uniform(1, 3, 9, 10)
	set := &testset.Set{Commands: []testset.Command{{Kind: testset.Transfer, From: 4, To: 5, Amount: 1}, {Kind: testset.Read, Item: 7}, {Kind: testset.Transfer, From: 6, To: 5, Amount: 1}}}
	for course, want := range map[string]string{
		"Set,T,Live\n3,\"(1,2,3)\",\"[S1,S2]\"\n,\"(2,1,3)\",\n": "Set,T,Live\n1,\"(4,5,1)\",\"[S1,S2,S3]\"\n,\"(7)\",\n,\"(6,5,1)\",\n",
		"1,\"(1, 2, 3)\",[n1]\r\n,\"(2, 1, 3)\",\r\n":            "1,\"(4, 5, 1)\",[n1, n2, n3]\r\n,\"(7)\",\r\n,\"(6, 5, 1)\",\r\n",
	} {
		file, err := testset.Parse("a.csv", []byte(course))
		if err != nil {
			t.Fatal(err)
		}
		c, err := NewCalibration(file, []byte(course), bank, false)
		if err != nil {
			t.Fatal(err)
		}
		if got := string(c.FileOf(&Console{}, set)); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}
