package variant

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"paxbank/client/grade/gradetest"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/oracle"
	"paxbank/internal/testenv/seeded"
	"paxbank/internal/topology"
)

// drawPlan draws a plan of two sets on a small bank.
func drawPlan(t *rapid.T) *plan.Plan {
	top, err := topology.Uniform(3, 3, 12, 10)
	if err != nil {
		t.Fatal(err)
	}
	top.Balances = map[int64]int64{2: 3, 7: 50}
	if rapid.Bool().Draw(t, "named") {
		top.ItemNames = map[int64]string{1: "A", 6: "B"}
	}
	item := rapid.Int64Range(1, 12)
	p := &plan.Plan{}
	line := 0
	for number := 1; number <= 2; number++ {
		set := plan.Set{Topology: top, Set: testset.Set{Number: number}}
		for range rapid.IntRange(1, 8).Draw(t, "commands") {
			line++
			c := testset.Command{Line: line, Column: 2}
			switch rapid.IntRange(0, 5).Draw(t, "kind") {
			case 0:
				c.Kind, c.Item = testset.Read, item.Draw(t, "item")
				c.Text = fmt.Sprintf("(%s)", top.ItemName(c.Item))
			case 1:
				c.Kind, c.Node = testset.Fail, rapid.SampledFrom([]string{"n1", "n2", "n5", "n9"}).Draw(t, "node")
				c.Text = "F(" + c.Node + ")"
			default:
				c.Kind, c.From, c.To, c.Amount = testset.Transfer, item.Draw(t, "from"), item.Draw(t, "to"), rapid.Int64Range(1, 15).Draw(t, "amount")
				c.Text = testset.NewTransfer(top, c.From, c.To, c.Amount).Text
			}
			set.Commands = append(set.Commands, c)
		}
		p.Sets = append(p.Sets, set)
	}
	return p
}

// The expected results of a variant are those of the original set with renamed items,
// and restore maps the results back to the original items.
func TestDisguise(t *testing.T) {
	seeded.Check(t, func(t *rapid.T) {
		p := drawPlan(t)
		d := New(p, true, rapid.Uint64().Draw(t, "seed"))
		order := []int{}
		for i := range d.Plan.Sets {
			run := &d.Plan.Sets[i]
			order = append(order, run.Number)
			set := &p.Sets[run.Number-1]
			perm := d.Renamed[run.Number]
			want, err := oracle.Expect(&set.Set, set.Topology, oracle.Options{})
			if err != nil {
				t.Fatal(err)
			}
			got, err := oracle.Expect(&run.Set, run.Topology, oracle.Options{})
			if err != nil {
				t.Fatal(err)
			}
			for k := range want.Commands {
				if diff := cmp.Diff(fmt.Sprint(want.Commands[k].Outcomes), fmt.Sprint(got.Commands[k].Outcomes)); diff != "" {
					t.Fatalf("set %d, %s sent as %s: %s", set.Number, set.Commands[k].Text, run.Commands[k].Text, diff)
				}
			}
			for _, cluster := range set.Topology.Clusters {
				for item := int64(1); item <= 12; item++ {
					w, known := want.Balance(cluster.Nodes[0].ID, item)
					g, knownToo := got.Balance(cluster.Nodes[0].ID, perm.Forward[item])
					if known != knownToo || w.String() != g.String() {
						t.Fatalf("set %d: item %d may be %s, %v; sent as %d, %s, %v", set.Number, item, w, known, perm.Forward[item], g, knownToo)
					}
				}
			}
			if want, got := gradetest.Pretend(set), d.Restore(gradetest.Pretend(run)); !reflect.DeepEqual(*want, got) {
				t.Fatalf("set %d is not restored:\nwant %+v\ngot  %+v", set.Number, *want, got)
			}
		}
		slices.Sort(order)
		if !slices.Equal(order, []int{1, 2}) {
			t.Fatalf("the sets that run are %v", order)
		}
	})
}

// Without randomise the plan stays unchanged, and the variant depends only on the seed.
func TestDisguiseBySeed(t *testing.T) {
	top := topology.Default()
	p := &plan.Plan{}
	for n := 1; n <= 5; n++ {
		p.Sets = append(p.Sets, plan.Set{Topology: top, Set: testset.Set{Number: n, Commands: []testset.Command{{Kind: testset.Read, Item: 7, Text: "(7)"}}}})
	}
	show := func(d *Variant) string {
		text := ""
		for _, s := range d.Plan.Sets {
			text += fmt.Sprint(s.Number, s.Commands[0].Text, " ")
		}
		return text
	}
	plain, one, again, two := New(p, false, 1), New(p, true, 1), New(p, true, 1), New(p, true, 2)
	if got, want := show(plain), "1(7) 2(7) 3(7) 4(7) 5(7) "; got != want {
		t.Errorf("without randomise: %s, want %s", got, want)
	}
	if show(one) != show(again) {
		t.Errorf("the same seed gives %s and %s", show(one), show(again))
	}
	if show(one) == show(two) || show(one) == show(plain) {
		t.Errorf("seeds make no difference: %s, %s, %s", show(plain), show(one), show(two))
	}
	if perm := one.Renamed[1]; perm != one.Renamed[2] || perm.Forward[7] > 3000 || perm.inverse[perm.Forward[7]] != 7 {
		t.Errorf("item 7 became %d", perm.Forward[7])
	}
}
