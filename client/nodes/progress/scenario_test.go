package progress

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
)

// answers lists all that comes out, for cluster 0 and node n1.
func answers(l Timeouts, now time.Duration) []string {
	var all []string
	add := func(question string, answer any) { all = append(all, fmt.Sprint(question, ": ", answer)) }
	add("wait", l.ShortenedIfShrinking(Idle, false))
	add("wait after a problem", l.ShortenedIfShrinking(Idle, true))
	add("wait at most", l.ExtendedByProgress(Idle).Total)
	add("watch", l.StuckCheck())
	add("slow election", l.ExtraTimeForFirstElection())
	add("resolve", l.ResolveAll(false))
	add("short rest at a fault", l.ShortensIdleWait(IdleWait{}))
	add("short rest at the end", l.ShortensIdleWait(IdleWait{AtEndOfSet: true}))
	add("short rest with a lock", l.ShortensIdleWait(IdleWait{AtEndOfSet: true, HasOpenTransactions: true}))
	add("short rest in an election", l.ShortensIdleWait(IdleWait{AtEndOfSet: true, LacksLeader: true}))
	add("retries", l.History.AllowsRetries())
	add("awaits leader", !l.History.FailedToElect(0))
	add("awaits node", !slices.Contains(l.History.UnresponsiveNodes(), "n1"))
	add("awaits step-down", !l.History.FailedToStepDown("n1"))
	add("doubted", l.History.ClustersNotKnownReady())
	add("watched", l.History.HasFailedStuckCheck())
	add("watches rest", l.History.IdleTimeoutNeedsCheck())
	add("ignored for", l.History.TimeWithoutAnswer(now))
	return all
}

// A step of a scenario is "set" with what is given, "after" with a time, or an event. It prints the answers that
// change.
func TestScenarios(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var l Timeouts
		var now time.Duration
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			before := answers(l, now)
			switch d.Cmd {
			case "set":
				before, now = answers(Timeouts{}, 0), time.Second
				l = Timeouts{
					Settings: Settings{
						Deadline: 2 * time.Second, Shrinking: d.HasArg("hasty"), KeepState: d.HasArg("kept"), Midflight: d.HasArg("midflight"),
					},
				}
			case "after":
				passed, err := time.ParseDuration(d.CmdArgs[0].Key)
				if err != nil {
					t.Fatal(err)
				}
				now += passed
			default:
				l.History = l.History.After(Event{Kind: EventKind(d.Cmd), At: now, Clusters: []int{0}, Nodes: []string{"n1"}})
			}
			return strings.Join(without(answers(l, now), before), "\n")
		})
	})
}
