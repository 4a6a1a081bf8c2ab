package bench

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/bench/workload"
	"paxbank/client/input/setting"
	"paxbank/internal/topology"
)

func TestPresetsAndFlags(t *testing.T) {
	for _, c := range []struct {
		change func(*Command)
		want   func(p *plan) bool
		what   string
	}{
		{func(*Command) {}, func(p *plan) bool {
			return p.load.duration == defaultDuration && p.load.warmup == defaultWarmup && p.topology.InitialBalance == 1_000_000 && p.load.mix == workload.Mix{}
		}, "ten seconds of intra-shard transfers, uniform, initial balance 1,000,000"},
		{func(c *Command) { c.Preset = "course-200" }, func(p *plan) bool {
			return p.load.transactions == 200 && p.load.mix == workload.Mix{Reads: 0.2, Cross: 0.2} && p.load.warmup == 0
		}, "200 transactions, 80 % writes, 20 % cross-shard"},
		{func(c *Command) { c.Preset = "course-2000" }, func(p *plan) bool {
			return p.load.transactions == 2000 && p.load.mix == workload.Mix{Reads: 0.1, Cross: 0.2, Theta: 0.99}
		}, "2,000 transactions, 90/20, strongly skewed"},
		{func(c *Command) { c.Preset = "course-30000" }, func(p *plan) bool {
			return p.load.transactions == 30_000 && p.load.mix == workload.Mix{}
		}, "30,000 writes, intra-shard, uniform"},
		{func(c *Command) { c.Preset = "course-5x5" }, func(p *plan) bool {
			return len(p.topology.Clusters) == 5 && len(p.topology.Nodes()) == 25
		}, "5 clusters of 5"},
		{func(c *Command) { c.Preset, c.Cross, c.Duration = "course-200", new(50.0), new(3*time.Second) }, func(p *plan) bool {
			return p.load.mix.Cross == 0.5 && p.load.mix.Reads == 0.2 && p.load.duration == 3*time.Second && p.load.transactions == 0
		}, "flags override the preset"},
		{func(c *Command) { c.Preset, c.Hot = "ycsb-a", "80:20" }, func(p *plan) bool {
			return p.load.mix == workload.Mix{Reads: 0.5, HotAccess: 0.8, HotItems: 0.2} && len(p.settings.Mapping) > 0
		}, "--hot takes the place of a preset's skew"},
		{func(c *Command) { c.Rate, c.Clients = 100, new(4) }, func(p *plan) bool {
			return p.load.slots() == defaultOpen && p.settings.Loop == "open (poisson)"
		}, "an open loop has many slots"},
		{func(c *Command) { c.Reshard = 10 * time.Second }, func(p *plan) bool {
			return p.load.mix == workload.Mix{Groups: defaultGroups} && p.load.duration == 30*time.Second
		}, "--reshard has hidden groups, and as long again before and after"},
	} {
		command := &Command{Arrivals: "poisson", Fault: faultPause, Deadline: time.Second, Repeat: 1}
		c.change(command)
		p, err := command.plan(&Env{})
		if err != nil {
			t.Errorf("%s: %v", c.what, err)
		} else if !c.want(p) {
			t.Errorf("want %s, got %+v", c.what, p.settings)
		}
	}
}

func TestWrongUsage(t *testing.T) {
	for _, c := range []struct {
		change func(*Command)
		want   string
	}{
		{func(c *Command) { c.Preset = "50" }, "write --sweep"},
		{func(c *Command) { c.Preset = "course" }, "there are course-200, course-2000"},
		{func(c *Command) { c.Transactions, c.Duration = new(int64(1)), new(time.Second) }, "exclude each other"},
		{func(c *Command) { c.Transactions = new(int64(-1)) }, "--transactions"},
		{func(c *Command) { c.Duration = new(time.Millisecond) }, "--duration"},
		{func(c *Command) { c.Clients = new(0) }, "--clients"},
		{func(c *Command) { c.Clients, c.Inflight = new(1<<40), new(1<<40) }, "at once"},
		{func(c *Command) { c.Rate = -1 }, "--rate"},
		{func(c *Command) { c.Hot = "80" }, "as in 80:20"},
		{func(c *Command) { c.Hot = "120:20" }, "--hot"},
		{func(c *Command) { c.Skew = new(2.0) }, "--skew 2"},
		{func(c *Command) { c.Warmup = new(-time.Second) }, "--warmup"},
		{func(c *Command) { c.Deadline = time.Microsecond }, "--deadline"},
		{func(c *Command) { c.Preset, c.Read = "smallbank", new(5.0) }, "smallbank"},
		{func(c *Command) { c.Fail = []string{"n1"} }, "NODE@TIME"},
		{func(c *Command) { c.Fail = []string{"n99@1s"} }, "unknown node or cluster n99"},
		{func(c *Command) { c.Recover = []string{"n1@1s"} }, "has not failed before"},
		{func(c *Command) { c.Fail = []string{"n1@1s", "n1@2s"} }, "has failed already"},
		{func(c *Command) { c.Fail = []string{"n1@10s"} }, "after the end of the run"},
		{func(c *Command) { c.Repeat = 0 }, "--repeat"},
		{func(c *Command) { c.Groups = new(1 << 30) }, "make up to"},
		{func(c *Command) { c.Groups, c.Cross = new(9), new(5.0) }, "--groups says which items"},
		{func(c *Command) { c.Reshard, c.Duration = 5*time.Second, new(5*time.Second) }, "not within the run"},
		{func(c *Command) { c.Reshard, c.Unary = time.Second, true }, "leave --unary"},
		{func(c *Command) { c.Profile, c.CPUProfile = "d", "f" }, "--cpuprofile exclude each other"},
		{func(c *Command) { c.Profile, c.Repeat = "d", 2 }, "leave --repeat out"},
		{func(c *Command) { c.Profile, c.Transactions = "d", new(int64(9)) }, "--duration of 1s or more"},
		{func(c *Command) { c.Profile, c.Fault, c.Fail = "d", faultKill, []string{"n1@1s"} }, "use --fault pause"},
	} {
		command := &Command{Arrivals: "poisson", Fault: faultPause, Deadline: time.Second, Repeat: 1}
		c.change(command)
		code, err := command.Run(t.Context(), Env{Stdout: os.Stderr})
		if code != exitUsage || err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("exit code %d, %v; want %d and an error with %q", code, err, exitUsage, c.want)
		}
	}
	command := &Command{Arrivals: "poisson", Fault: faultKill, Deadline: time.Second, Repeat: 1, Fail: []string{"n1@1s"}}
	for _, want := range []string{"--fault kill", "no address"} {
		if _, err := command.Run(t.Context(), Env{Attach: true, Topology: topology.Default()}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("attached: %v, want an error with %q", err, want)
		}
		command.Fault = faultPause
	}
	command = &Command{Arrivals: "poisson", Fault: faultPause, Deadline: time.Second, Repeat: 1, Profile: "d"}
	if code, err := command.Run(t.Context(), Env{Command: []string{"bank"}, Name: "bank"}); code != exitUsage || err == nil || !strings.Contains(err.Error(), "reference server only") {
		t.Errorf("--profile of another server: exit code %d, %v", code, err)
	}
}

func TestEventsComeInOrder(t *testing.T) {
	events, err := parseEvents([]string{"n1@5s", "n2@1s", "n1@9s"}, []string{"n1@7500ms"}, topology.Default())
	if err != nil {
		t.Fatal(err)
	}
	got := ""
	for _, e := range events {
		got += e.what() + " " + e.node + " " + e.at.String() + "; "
	}
	if want := "fail n2 1s; fail n1 5s; recover n1 7.5s; fail n1 9s; "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheLoadNamesItsSkew(t *testing.T) {
	for want, s := range map[string]Settings{
		"transfers, 8 operations in flight":                  {},
		"transfers, zipf 0.99, 8 operations in flight":       {Skew: .99},
		"transfers, hot items 80:20, 8 operations in flight": {Hot: "80:20"},
	} {
		s.Mix, s.Clients, s.Inflight = "transfers", 2, 4
		if got := s.setting().Load; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestEverySettingIsCompared(t *testing.T) {
	// These follow from others, or do not change what is measured.
	exempt := []string{"Mapping", "ReadPercent", "LoweredFrom", "Searched", "PeakLimit", "Repeat", "Commit", "Version",
		"Groups", "ClusterIDs", "SharedMachine", "Attached"}
	samples := map[reflect.Kind]any{reflect.String: "x", reflect.Bool: true, reflect.Slice: []string{"x"}}
	for field := range reflect.TypeFor[Settings]().Fields() {
		var plain, other Settings
		sample, listed := samples[field.Type.Kind()]
		if !listed {
			sample = 2
		}
		reflect.ValueOf(&other).Elem().FieldByIndex(field.Index).Set(reflect.ValueOf(sample).Convert(field.Type))
		if differ := setting.Differences(plain.measured(), other.measured()) != nil; differ == slices.Contains(exempt, field.Name) {
			t.Errorf("another %s is a difference: %t", field.Name, differ)
		}
	}
}
