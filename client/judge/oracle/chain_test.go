package oracle

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/internal/testenv"
	"paxbank/internal/testenv/seeded"
	"paxbank/internal/topology"
)

// within compares the prediction for one initial balance with that for several possible
// ones. The second must allow everything that the first allows.
func within(t *rapid.T, set *testset.Set, top *topology.Topology, one, open *Expectation) {
	for i := range set.Commands {
		x, y := &one.Commands[i], &open.Commands[i]
		for _, o := range x.Outcomes {
			if !slices.Contains(y.Outcomes, o) || o == outcome.Value && !covers(y.Values, x.Values) {
				t.Fatalf("%s: %s %s is possible, %v %s is allowed\n%s", set.Commands[i].Text, o, x.Values, y.Outcomes, y.Values, listing(set))
			}
		}
	}
	for _, n := range top.Nodes() {
		_, c, _ := top.Lookup(n.ID)
		for _, r := range top.Items.Ranges {
			for item := r.First; r.Cluster == c && item <= r.Last; item++ {
				v, known := one.Balance(n.ID, item)
				w, also := open.Balance(n.ID, item)
				// A node that comes back has to catch up only if a commit is certain, which depends on the balances.
				returns := open.opt.Kept && open.opt.Semantics == setting.Lenient && open.clusters[c].returned
				if !also && (len(open.opt.Outdated) > 0 || returns) {
					continue // it may have anything
				}
				if known != also || known && !covers(w, v) {
					t.Fatalf("%d@%s: %s (%t) is possible, %s (%t) is allowed\n%s", item, n.ID, v, known, w, also, listing(set))
				}
			}
		}
	}
}

// covers reports whether w contains all values of v.
func covers(w, v Values) bool {
	if v.List == nil {
		for b := v.Lo; w.List != nil && b <= v.Hi; b++ {
			if !w.Contains(b) {
				return false
			}
		}
		return w.Contains(v.Lo) && w.Contains(v.Hi)
	}
	return !slices.ContainsFunc(v.List, func(b int64) bool { return !w.Contains(b) })
}

func TestOpenStart(t *testing.T) {
	for _, opt := range []Options{{Order: setting.Conflict}, {Order: setting.Free}, {Order: setting.Conflict, Semantics: setting.Lenient, Kept: true}} {
		t.Run(opt.Order+" "+opt.Semantics, func(t *testing.T) {
			sure := 0
			seeded.Check(t, func(t *rapid.T) {
				set, top := drawSet(t, opt)
				opt.May = map[int64]Values{1: listed([]int64{0, 2, 5}), 4: span(1, 4), 5: one(3)}
				open := expectWithin(set, top, opt, defaultLimits())
				for _, start := range []map[int64]int64{{1: 0, 4: 1, 5: 3}, {1: 2, 4: 3, 5: 3}, {1: 5, 4: 4, 5: 3}} {
					single := opt
					single.May, single.Start = nil, start
					within(t, set, top, expectWithin(set, top, single, defaultLimits()), open)
				}
				for i := range open.Commands {
					if _, ok := open.Commands[i].Must(); ok {
						sure++
					}
				}
			})
			if sure < testenv.Cases(t, 50) {
				t.Errorf("only %d commands have one outcome: it allows everything", sure)
			}
		})
	}
}

// Item 21 depends on item 1, but the second batch does not name it. So a node that may have
// applied a part of that batch has one of its two balances, and none between them.
func TestBatchLeavesDependentItemsAlone(t *testing.T) {
	set, top := small(t, nil, "(2, 1, 1)", "(1, 21, 11)", "P(n7, n8 > n9)", "(1)", "(11, 1, 1)")
	for _, opt := range []Options{{Order: setting.Free}, {Order: setting.Free, May: map[int64]Values{11: span(1, 10)}}} {
		if v, known := expect(t, set, top, opt).Balance("n9", 21); !known || v.String() != "10 or 21" {
			t.Errorf("open balances %v: got %s (known: %t), want 10 or 21", opt.May, v, known)
		}
	}
}

// The options of After must include every final state that the enumeration finds.
func TestAfter(t *testing.T) {
	for _, opt := range []Options{{Order: setting.Conflict}, {Order: setting.Free}, {Order: setting.Conflict, Semantics: setting.Lenient}} {
		t.Run(opt.Order+" "+opt.Semantics, func(t *testing.T) {
			open := 0
			seeded.Check(t, func(t *rapid.T) {
				first, top := drawSet(t, opt)
				second, _ := drawSet(t, opt)
				next := expectWithin(first, top, opt, defaultLimits()).After()
				if !next.Kept || next.Order != opt.Order || next.Semantics != opt.Semantics {
					t.Fatalf("options of the next set: %+v", next)
				}
				open += len(next.May)
				chained := expectWithin(second, top, next, defaultLimits())
				b := playAll(first, top, opt)
				for k, w := range b.worlds {
					left := opt
					left.Kept, left.Start = true, map[int64]int64{}
					if opt.Semantics == setting.Lenient {
						left.Outdated = b.outdated(w)
					}
					for _, items := range w.money {
						for item, balance := range items {
							if left.Start[item] = int64(balance); !chained.start(item).Contains(int64(balance)) {
								t.Fatalf("item %d may be left with %d, the next set begins with %s\n%s", item, balance, chained.start(item), listing(first))
							}
						}
					}
					if k < 5 { // the others take time and add little
						within(t, second, top, expectWithin(second, top, left, defaultLimits()), chained)
					}
				}
			})
			if opt.Order == setting.Free && open == 0 {
				t.Error("nothing was ever left open")
			}
		})
	}
}
