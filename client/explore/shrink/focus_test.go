package shrink

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/explore/form"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/internal/testenv"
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

func anyForm(*testset.Set) bool { return true }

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
		if got := spelled(focused(parsed(t, c.sets...), c.items, anyForm)); !slices.Equal(got, c.want) {
			t.Errorf("%s:\ngot  %q\nwant %q", name, got, c.want)
		}
	}
}

// courseForm is that of a course whose sets have a request before, between and after their faults.
func courseForm(t *testing.T) *form.Form {
	t.Helper()
	dir, flags := t.TempDir(), plan.Options{Course: "sbu-2025-3"}
	testenv.WriteFiles(t, dir, map[string]string{"t.csv": `1,"(1, 2, 1)","[n1, n2, n3, n4, n5, n7, n8, n9]"
,F(n1),
,"(2, 3001, 1)",
,"(2, 3, 1)",
,R(n1),
,(2),
`})
	course, err := flags.Read(filepath.Join(dir, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}
	f, err := form.OfPlan(course, flags)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestFocusKeepsWhatTheFormNeeds(t *testing.T) {
	sets := parsed(t, "(5, 6, 1);(5, 7, 1);F(n2);(8, 9, 1);(1, 2, 1);F(n5);(9, 8, 1);R(n2);(6, 7, 1);(7, 8, 1)")
	got := spelled(focused(sets, []int64{1}, courseForm(t).Allows))
	if want := "(5, 6, 1);F(n2);(1, 2, 1);R(n2);(6, 7, 1)"; len(got) == 0 || got[0] != want {
		t.Errorf("got %q, want %q first", got, want)
	}
}

func TestFocusStaysInTheFormOfGeneratedSets(t *testing.T) {
	f := courseForm(t)
	drawn, err := f.Draw(1, 1, 200)
	if err != nil {
		t.Fatal(err)
	}
	written, err := f.Write(filepath.Join(t.TempDir(), "drawn.csv"), drawn)
	if err != nil {
		t.Fatal(err)
	}
	long, shortened := 0, 0
	for _, set := range written.Sets {
		items := set.Commands[len(set.Commands)-1].Items()[:1]
		parts := focused([]plan.Set{set}, items, f.Allows)
		for _, part := range parts {
			lost := among(part[0].Commands).from(set.Set)
			if !f.Allows(&part[0].Set) || slices.ContainsFunc(lost.Commands, naming(items)) {
				t.Errorf("set %d for item %d: %q", set.Number, items[0], spelled(parts))
			}
		}
		if len(set.Commands) > 8 {
			long++
			if len(parts) > 0 && countCommands(parts[0]) <= 8 {
				shortened++
			}
		}
	}
	if long == 0 || 4*shortened < 3*long {
		t.Errorf("the first candidate has at most eight rows for %d of %d longer sets", shortened, long)
	}
	t.Logf("%d of %d", shortened, long)
}
