package reduce

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/plan"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// parsed returns a set for each list of commands.
func parsed(t *testing.T, lists ...string) (sets []plan.Set) {
	t.Helper()
	for _, list := range lists {
		file, err := testset.Parse("t.csv", []byte(`1,"`+list+`"`))
		if err != nil {
			t.Fatal(err)
		}
		sets = append(sets, plan.Set{Set: file.Sets[0], Topology: topology.Default()})
	}
	return sets
}

func spelled(parts [][]plan.Set) (texts []string) {
	for _, sets := range parts {
		var lists []string
		for _, set := range sets {
			var commands []string
			for _, c := range set.Commands {
				commands = append(commands, c.Text)
			}
			lists = append(lists, strings.Join(commands, ";"))
		}
		texts = append(texts, strings.Join(lists, " | "))
	}
	return texts
}

func TestFocusBeginsWithWhatTheFailedCheckNames(t *testing.T) {
	for name, c := range map[string]struct {
		sets  []string
		items []int64
		want  []string
	}{
		"item, chain, cluster": {
			[]string{"(1, 2, 1);F(n2);F(n5);(2, 3001, 1);(7, 8, 1);(6001, 6002, 1);F(n8);R(n2);(1)"}, []int64{1},
			[]string{
				"(1, 2, 1);F(n2);R(n2);(1)",
				"(1, 2, 1);F(n2);F(n5);(2, 3001, 1);R(n2);(1)",
				"(1, 2, 1);F(n2);F(n5);(2, 3001, 1);(7, 8, 1);R(n2);(1)",
			},
		},
		"earlier sets, and a fault without a cluster": {
			[]string{"(1, 2, 1);(3001, 3002, 1)", "F(n2);(6001, 6002, 1)", "LF;(2, 1, 1);(3001, 3002, 1)"}, []int64{1},
			[]string{"(1, 2, 1) | LF;(2, 1, 1)"},
		},
		"no item":                      {[]string{"(1, 2, 1);(3, 4, 1)"}, nil, nil},
		"everything matters":           {[]string{"(1, 2, 1);F(n1);(2, 1, 1)"}, []int64{1}, nil},
		"nothing left of the last set": {[]string{"(1, 2, 1)", "(3001, 3002, 1)"}, []int64{1}, nil},
	} {
		if got := spelled(focused(parsed(t, c.sets...), c.items)); !slices.Equal(got, c.want) {
			t.Errorf("%s:\ngot  %q\nwant %q", name, got, c.want)
		}
	}
}
