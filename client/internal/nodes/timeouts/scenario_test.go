package timeouts

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
)

// answers lists all that comes out, for cluster 0 and node n1.
func answers(l Limits) []string {
	var all []string
	add := func(question string, answer any) { all = append(all, fmt.Sprint(question, ": ", answer)) }
	add("wait", l.Wait(Rest, false))
	add("wait after a problem", l.Wait(Rest, true))
	add("wait at most", l.Extended(Rest).Total)
	add("watch", l.Watch())
	add("slow election", l.SlowElection())
	add("second step-down", l.StepDown(true))
	add("resolve", l.ResolveOpen(false))
	add("stalled wait", l.Stalled())
	add("short rest at a fault", l.RestEndsEarly(false, false, false))
	add("short rest at the end", l.RestEndsEarly(true, false, false))
	add("short rest with a lock", l.RestEndsEarly(true, false, true))
	add("short rest in an election", l.RestEndsEarly(true, true, false))
	add("retries", l.Retries())
	add("may stall", l.MayStall(0))
	add("spares requests", l.SparesRequests())
	add("awaits leader", l.AwaitsLeader(0))
	add("awaits node", l.AwaitsNode("n1"))
	add("awaits step-down", l.AwaitsStepDown("n1"))
	add("doubted", l.Doubted())
	add("watched", l.Watched())
	add("watches rest", l.WatchesRest())
	add("ignored for", l.IgnoredFor(l.Now))
	return all
}

// A step of a scenario is "set" with what is given, "after" with a time, or an event. It prints the answers that change.
func TestScenarios(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var l Limits
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			before := l
			switch d.Cmd {
			case "set":
				before = Limits{}
				l = Limits{
					Now: time.Second, Deadline: 2 * time.Second, Hasty: d.HasArg("hasty"), KeepState: d.HasArg("kept"), Midflight: d.HasArg("midflight"),
					StaysStuck: d.HasArg("stays-stuck"), KnownWrong: d.HasArg("known-wrong"), FoundStuck: d.HasArg("found-stuck"),
				}
			case "after":
				passed, err := time.ParseDuration(d.CmdArgs[0].Key)
				if err != nil {
					t.Fatal(err)
				}
				l.Now += passed
			default:
				l.State = l.After(Event{Kind: Kind(d.Cmd), At: l.Now, Clusters: []int{0}, Nodes: []string{"n1"}})
			}
			return strings.Join(without(answers(l), answers(before)), "\n")
		})
	})
}
