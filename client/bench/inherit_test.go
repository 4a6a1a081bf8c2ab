package bench

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"paxbank/internal/topology"
)

// withoutFlags returns the command as the command line gives it.
func withoutFlags() *Command {
	return &Command{Arrivals: "poisson", ReadLevel: "linearizable", Fault: faultPause, Seed: 1, Repeat: 1, Deadline: 5 * time.Second}
}

// planned returns what a command would store, without any figures.
func planned(t *testing.T, c *Command, env Env) (*Stored, []Settings) {
	t.Helper()
	if err := c.Inherit(&env); err != nil {
		t.Fatal(err)
	}
	points, err := c.points(env)
	if err != nil {
		t.Fatal(err)
	}

	var all []Settings
	for _, p := range points {
		all = append(all, p.plan.settings)
	}
	if len(c.Sweep) == 0 {
		return stored(&Result{Settings: all[0], Run: &Run{}}), all
	}
	s := newSweep(c.sweptFlags(), points)
	for i, p := range points {
		s.Points = append(s.Points, p.inSweep())
		s.Points[i].Result = &Result{Settings: all[i], Run: &Run{}}
	}
	return &Stored{sweep: s}, all
}

func TestAComparisonWithoutFlagsMeasuresWhatItsBaselineDid(t *testing.T) {
	bank, err := topology.Uniform(2, 5, 700, 999)
	if err != nil {
		t.Fatal(err)
	}
	tried := map[string]bool{}
	for name, flags := range map[string]func(*Command){
		"a number":  func(c *Command) { c.Transactions = new(int64(99)) },
		"nothing":   func(*Command) {},
		"a preset":  func(c *Command) { c.Preset, c.Skew, c.Repeat, c.Seed = "course-2000", new(0.0), 7, 3 },
		"smallbank": func(c *Command) { c.Preset, c.Cross, c.Unary = "smallbank", new(0.0), true },
		"hot items": func(c *Command) { c.Preset, c.Hot, c.ReadLevel = "ycsb-a", "80:20", "eventual" },
		"open loop": func(c *Command) { c.Rate, c.Arrivals, c.Clients, c.Deadline = 50, "constant", new(2), time.Second },
		"lengths":   func(c *Command) { c.Duration, c.Warmup = new(700*time.Millisecond), new(time.Duration(0)) },
		"faults": func(c *Command) {
			c.Fail, c.Recover, c.Fault = []string{"c1.leader@1s"}, []string{"c1.leader@2s"}, faultKill
		},
		"reshard":  func(c *Command) { c.Reshard, c.Groups = time.Second, new(10) },
		"a delay":  func(c *Command) { c.Delay, c.Inflight = "1ms,40ms", new(3) },
		"sweeps":   func(c *Command) { c.Sweep, c.Rate = []string{"clients=1,4", "delay=0,2.5ms"}, 100 },
		"the bank": func(c *Command) { c.Sweep, c.Read = []string{"nodes-per-cluster=1,3", "skew=0,0.99"}, new(12.5) },
	} {
		first := withoutFlags()
		flags(first)
		baseline, want := planned(t, first, Env{Topology: bank})
		if _, got := planned(t, withoutFlags(), Env{Before: baseline}); !cmp.Equal(got, want) {
			t.Errorf("%s: %s", name, cmp.Diff(want, got))
		}

		given := withoutFlags()
		flags(given)
		for field, value := range reflect.ValueOf(*given).Fields() {
			byDefault := reflect.ValueOf(*withoutFlags()).FieldByIndex(field.Index)
			tried[field.Name] = tried[field.Name] || !cmp.Equal(value.Interface(), byDefault.Interface())
		}
	}

	for field := range reflect.TypeFor[Command]().Fields() {
		if want := map[bool]string{true: "yes", false: "no"}[tried[field.Name]]; field.Tag.Get("inherit") != want {
			t.Errorf("%s needs the tag inherit: \"no\", or \"yes\" and a case above", field.Name)
		}
	}
}

func TestAFlagComesBeforeTheBaseline(t *testing.T) {
	first := withoutFlags()
	first.Sweep, first.Read, first.Transactions = []string{"cross=0,50"}, new(20.0), new(int64(99))
	baseline, _ := planned(t, first, Env{})

	c := withoutFlags()
	c.Cross, c.Duration = new(50.0), new(time.Second)
	_, got := planned(t, c, Env{Before: baseline, Flags: []string{"--cross", "--duration"}})
	if s := got[0]; len(got) != 1 || s.CrossPercent != 50 || s.DurationSeconds != 1 || s.Transactions != 0 || s.ReadPercent != 20 {
		t.Errorf("%+v", got)
	}
}

func TestTheReferenceServerNeverStandsInForAnotherProgram(t *testing.T) {
	for _, c := range []struct {
		before Settings
		want   string
	}{
		{Settings{Program: "reference server"}, ""},
		{Settings{Program: "reference server --early-release", EarlyRelease: true}, ""},
		{Settings{NodeCommand: "python main.py {id}"}, "python main.py {id}"},
		{Settings{Attached: true}, "add --attach"},
	} {
		early, err := withoutFlags().InheritServer(stored(&Result{Settings: c.before}))
		if early != c.before.EarlyRelease || (err == nil) != (c.want == "") || !strings.Contains(errorText(err), c.want) {
			t.Errorf("%+v: %t, %v", c.before, early, err)
		}
	}
}

func TestAStoredResultWithoutItsFieldKeepsItsGroups(t *testing.T) {
	r := sixRuns(1, 0.01)
	r.Schema, r.Settings.Mix = Schema, "transfers, 90 % of them within one of 10 hidden groups"
	if err := r.restore(t.TempDir()); err != nil || r.Settings.Groups != 10 {
		t.Errorf("%d groups (%v)", r.Settings.Groups, err)
	}
}
