package transcript

import (
	"fmt"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/internal/topology"
)

// An output may have all sets of the file, or only the wanted ones.
func TestOnlySomeSets(t *testing.T) {
	file, err := testset.Parse("t.csv", []byte("1,\"(1, 2, 3)\",\n2,\"(1, 2, 4)\",\n"))
	if err != nil {
		t.Fatal(err)
	}
	shown := func(head string, sender int) (text string) {
		for n := 1; n <= 3; n++ {
			text += fmt.Sprintf("Server n%d: {1: %d, 2: %d}\n", n, sender, 20-sender)
		}
		return head + "\n" + text
	}
	for name, c := range map[string]struct {
		output string
		only   int
		keep   bool
		want   result.Verdict
	}{
		"the first of both":         {shown("Set 1", 7) + shown("Set 2", 6), 1, false, result.Pass},
		"the second of both":        {shown("Set 1", 7) + shown("Set 2", 6), 2, false, result.Pass},
		"the second, kept":          {shown("Set 1", 7) + shown("Set 2", 3), 2, true, result.Pass},
		"the second alone":          {shown("Set 2", 6), 2, false, result.Pass},
		"without a heading":         {shown("", 6), 2, false, result.Pass},
		"right only in a later set": {shown("Set 1", 10) + shown("Set 2", 7), 1, false, result.Fail},
	} {
		top := topology.Default()
		run := Run{Sets: []*testset.Set{&file.Sets[0], &file.Sets[1]}, On: []*topology.Topology{top, top}, Keep: c.keep, Only: []int{c.only}}
		sets := run.Read(&Console{}, c.output)
		if len(sets) != 1 || sets[0].Set.Number != c.only || judge.Set(&sets[0], nil).Verdict != c.want {
			t.Errorf("%s: %+v", name, judge.Set(&sets[0], nil).Checks)
		}
	}
}
