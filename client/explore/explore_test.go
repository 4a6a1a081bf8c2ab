package explore

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"paxbank/client/explore/list"
	"paxbank/client/explore/schedule"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
	"paxbank/internal/testenv/seeded"
	"paxbank/internal/topology"
)

func searchOf(dir string, histories int) *exploration {
	x := &exploration{bank: topology.Default(), coverage: newCoverage(nil), began: time.Now()}
	x.Histories, x.Budget = histories, time.Hour
	x.Reduce.Harness.Dir, x.Reduce.Harness.Progress = dir, func(string) {}
	return x
}

// begin returns the batch of a bank that starts, or nil if no set is left.
func begin(t rapid.TB, x *exploration) *batch {
	first, ok := x.first()
	if !ok {
		return nil
	}
	b := &batch{x: x, name: x.nameBatch(), sets: []schedule.Schedule{first}}
	var err error
	if b.plan, err = x.plan(b.name, b.sets); err != nil {
		t.Fatal(err)
	}
	return b
}

// end ends the running set of a batch.
func end(b *batch, verdict result.Verdict) error {
	v := &result.SetVerdict{Verdict: verdict, Checks: []result.Check{{Verdict: verdict}}}
	return b.after(len(b.sets)-1, running{}, &record.Set{}, v)
}

// Whichever banks run, and however long their sets take, the sets that have begun are the first ones of the search.
func TestFirstSetsRunFirst(t *testing.T) {
	testenv.Long(t)
	dir := t.TempDir()
	seeded.Check(t, func(t *rapid.T) {
		x := searchOf(dir, 1000)
		x.drawn = firstTraffic + trafficRun
		var banks [3]*batch
		for i, free := range rapid.SliceOfN(rapid.IntRange(0, len(banks)-1), 1, 5).Draw(t, "free banks") {
			if banks[free] == nil {
				banks[free] = begin(t, x)
			} else if err := end(banks[free], result.Pass); err != nil {
				t.Fatal(err)
			}
			b := banks[free]
			if want := fmt.Sprint("history ", firstTraffic+i+1); len(b.sets) != b.done+1 || b.sets[b.done].Situation != want {
				t.Fatalf("bank %d has %v before it, want %s", free, b.sets[b.done:], want)
			}
		}
	})
}

func TestASearchGoesOnWhereEachBankHasStopped(t *testing.T) {
	x := searchOf(t.TempDir(), 3)
	stopped, other := begin(t, x), begin(t, x)
	if err := end(stopped, result.Unknown); !errors.Is(err, errUnknown) {
		t.Fatalf("an unknown set gives %v", err)
	}
	x.giveBack(stopped.sets[stopped.done:])
	if err := end(other, result.Pass); err != nil || other.sets[1].Situation != "traffic 1" {
		t.Fatalf("used processes get %s: %v", other.sets[1].Situation, err)
	}
	again := begin(t, x)
	if again.sets[0].Situation != "history 1" {
		t.Fatalf("new processes get %s", again.sets[0].Situation)
	}
	if err := end(again, result.Unknown); err != nil || again.done != 1 || x.unknown != 1 || begin(t, x) != nil {
		t.Errorf("the second verdict does not count: %v, %d done, %d unknown", err, again.done, x.unknown)
	}
}

func TestAGrownBatchEqualsOneThatWasReadWhole(t *testing.T) {
	testenv.Long(t)
	x := searchOf(t.TempDir(), 1000)
	x.Histories, x.Schedules = 0, 1000
	x.generator = schedule.NewGenerator(list.ReferencePoints(x.bank), 1, false)
	b := begin(t, x)
	for b.done < len(b.sets) {
		if err := end(b, result.Pass); err != nil {
			t.Fatal(err)
		}
	}
	whole, err := x.plan(b.name, b.sets)
	if err != nil || len(b.plan.Sets) != batchSize {
		t.Fatalf("%d sets: %v", len(b.plan.Sets), err)
	}
	for i, set := range b.plan.Sets {
		if !reflect.DeepEqual(set.Set, whole.Sets[i].Set) || set.Topology != b.plan.Sets[0].Topology {
			t.Errorf("set %d differs", set.Number)
		}
	}
	if !slices.Equal(b.plan.Inputs[0].Data, whole.Inputs[0].Data) {
		t.Error("the stored file lacks sets")
	}
}

func TestNoSetBeginsAfterTheBudget(t *testing.T) {
	x := searchOf(t.TempDir(), 1000)
	b := begin(t, x)
	x.spent = x.Budget
	if err := errors.Join(end(b, result.Pass), x.work(t.Context())); err != nil || x.drawn != 1 {
		t.Errorf("%d sets were taken: %v", x.drawn, err)
	}
}
