package console_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"paxbank/client/console/trust"
)

var (
	actions   = []string{"start", "start alone", "calibrate", "calibrate alone", "run the set", "run it again", "accept", "withhold", "give up"}
	standings = []string{"untested", "doubted", "proven", "unfit"}
	copies    = []string{"in-turn", "sandboxed", "trying-separate", "separate"}
	results   = []string{"", "impossible", "works", "fails"}
)

// TestTrustScenarios plays the files in trust/testdata. Each block has observations, one on a line, and then the action that
// follows each. go test -rewrite writes the latter anew.
func TestTrustScenarios(t *testing.T) {
	datadriven.Walk(t, "trust/testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			m := &trust.Machine{Description: trust.Description{CanCalibrate: !d.HasArg("own-file"), CalibrateFirst: d.HasArg("kept"), HasProcesses: d.HasArg("servers")}}
			m.Copies = trust.Copies(max(0, slices.IndexFunc(copies, d.HasArg)))
			var out strings.Builder
			for line := range strings.Lines(d.Input) {
				before := *m
				action := observe(t, m, strings.Fields(line))
				fmt.Fprintf(&out, "%s -> %s%s\n", strings.TrimSpace(line), actions[action], changes(&before, m))
			}
			return out.String()
		})
	})
}

func observe(t *testing.T, m *trust.Machine, words []string) trust.Action {
	used := 1
	has := func(word string) bool {
		found := slices.Contains(words[1:], word)
		if found {
			used++
		}
		return found
	}
	defer func() {
		if used != len(words) {
			t.Fatalf("unknown words in %q", words)
		}
	}()
	switch words[0] {
	case "open":
		return m.Open()
	case "start":
		has("works")
		return m.Started(trust.Started{Failed: has("fails"), Exited: has("exits"), HeldUp: has("held-up")})
	case "calibration":
		c := trust.Calibration{Result: trust.Result(slices.IndexFunc(results, has)), Patterns: has("with-patterns"), HeldUp: has("held-up")}
		if has("after-a-pause") {
			c.Pause.For = 10 * time.Second
		}
		if has("with-more-ports") {
			m.Unready()
		}
		return m.Calibrated(c)
	}
	return m.SetEnded(trust.Set{
		Passed: has("passes"), Failed: has("fails"), Mendable: has("mendable"), Crashed: has("crashed"), ShowsItRan: has("ran"),
		Read: !has("unread"), Unchanged: has("unchanged"), First: !has("later"), Announced: has("announced"),
		Suspects: has("suspect"), Unready: has("unready"),
	})
}

func changes(before, now *trust.Machine) string {
	var all []string
	if before.Standing() != now.Standing() {
		all = append(all, standings[now.Standing()])
	}
	if before.Copies != now.Copies {
		all = append(all, copies[now.Copies])
	}
	if before.Pause != now.Pause {
		all = append(all, "pause "+now.Pause.For.String())
	}
	if before.Version != now.Version {
		all = append(all, "sets ahead are dropped")
	}
	if all == nil {
		return ""
	}
	return " (" + strings.Join(all, ", ") + ")"
}

func TestPortsThatDifferAreNotAwaited(t *testing.T) {
	missing := func(p trust.Ports, listening ...int) string { return fmt.Sprint(p.Missing("client", listening)) }
	var p trust.Ports
	once := p.Worked(map[string][]int{"client": {5001, 40123}})
	twice := once.Worked(map[string][]int{"client": {5001, 41999}})
	for _, c := range []struct{ name, got, want string }{
		{"nothing is known", missing(p), "[]"},
		{"one is late", missing(once, 5001), "[40123]"},
		{"one was chosen at random", missing(once, 5001, 42000), "[]"},
		{"the random one is known", missing(twice, 5001), "[]"},
		{"another does not replace a fixed one", missing(twice, 42000), "[5001]"},
		{"one start says nothing of stability", fmt.Sprint(once.Stable()), "map[]"},
		{"two do", fmt.Sprint(twice.Stable()), "map[client:[5001]]"},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, c.got, c.want)
		}
	}
}

func TestAnyFailureBeforeANeededPauseIsRunAgain(t *testing.T) {
	for pause, want := range map[time.Duration]trust.Action{0: trust.Accept, time.Second: trust.RunAgain} {
		m := trust.Machine{Description: trust.Description{CanCalibrate: true}}
		first := m.SetEnded(trust.Set{Failed: true, First: true, Read: true})
		if got := m.Calibrated(trust.Calibration{Result: trust.Works, Pause: trust.Pause{For: pause}}); first != trust.Calibrate || got != want {
			t.Errorf("with a pause of %s: %v, and then %v", pause, first, got)
		}
	}
}
