package grade

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/grade/worker"
	"paxbank/client/judge/result"
	"paxbank/client/support/procgroup"
	"paxbank/internal/testenv"
)

// greedyBank is right. Before the transfer of its second set, it lets every server run a command.
const greedyBank = `greed() { %s; }
if [ "$1" = node ]; then
	until [ -e asked ]; do sleep 0.1; done
	greed
	: >"done$2"
	exec sleep 600
fi
read -r from to amount <<END
$(sed -n 's/.*(\([0-9]*\), \([0-9]*\), \([0-9]*\)).*/\1 \2 \3/p' "$2")
END
moved=0
while printf 'bank> ' && read -r word item; do
	if [ "$word" = go ]; then
		if [ "$from" = 7 ]; then
			: >asked
			until [ -e done1 -a -e done2 -a -e done3 ]; do sleep 0.1; done
		fi
		moved=$amount
		continue
	fi
	balance=$((10 - (item == from) * moved + (item == to) * moved))
	echo "n1: $balance, n2: $balance, n3: $balance"
done
`

func TestLimitsOfAConsole(t *testing.T) {
	needSandbox(t)
	const (
		// Each server stays within the limit of a node, and together they exceed it.
		manyTasks = `i=0; while [ $((i += 1)) -le 400 ]; do sleep 600 & done`
		hog       = `sleep 0.2; tail /dev/zero`
		noScore   = -1
	)
	memory := procgroup.Limits{Memory: 96 << 20}
	for name, c := range map[string]struct {
		greed, suite string
		defaults     procgroup.Limits
		points       float64
		cause        string
		reason       score.Reason
	}{
		"servers have more tasks than one program": {greed: manyTasks, points: 1},
		"too many tasks":           {greed: manyTasks, defaults: procgroup.Limits{Tasks: 100}, points: noScore, cause: "over-limit", reason: score.SandboxLimit},
		"memory that staff chose":  {greed: hog, suite: "limits: {memory: 96MiB}\n", points: 0.5, cause: "over-limit"},
		"memory that nobody chose": {greed: hog, defaults: memory, points: noScore, reason: score.DefaultMemory},
		"a crash within limits":    {greed: "exit 3", defaults: memory, points: 0.5, cause: "node-exits"},
	} {
		t.Run(name, func(t *testing.T) {
			k := votingClass(t, ", execution: local", nil)
			gradetest.Write(t, k.dir, gradetest.Files{
				"suite.yaml": c.suite + testenv.ReadFile(t, k.dir, "suite.yaml"),
				"a.csv":      "1,\"(5, 6, 2)\",\"[n1, n2, n3]\"\n2,\"(7, 8, 3)\",\"[n1, n2, n3]\"\n",
			})
			k.add("ann", gradetest.Files{"votes.sh": fmt.Sprintf(greedyBank, c.greed), "client.sh": `exec sh votes.sh client "$1"`})
			o := k.options()
			o.Programs = c.defaults
			g := find(t, k.grade(t.Context(), o), "ann")
			section := &g.Sections[0]
			if got := gradetest.Points(section.Score); got != c.points {
				t.Fatalf("%v points, want %v: %s %+v", got, c.points, section.Note, section.Sets)
			}
			if section.Reason() != c.reason {
				t.Errorf("the review is %+v", section.Review)
			}
			if tasks := o.Programs.Tasks; tasks == 0 && !strings.Contains(g.Containment, "10240 processes") {
				t.Errorf("the report says %q", g.Containment)
			}
			if c.cause == "" {
				return
			}
			set := section.Runs[0].Set(2)
			if set == nil {
				t.Fatalf("set 2 has not run: %+v", section.Runs)
			}
			if len(set.Causes) == 0 || set.Causes[0].Name != c.cause {
				t.Errorf("the causes are %+v, want %s", set.Causes, c.cause)
			}
			blamesOne := func(c result.Check) bool { return strings.Contains(c.Message, "crashed") }
			if slices.ContainsFunc(set.Checks, blamesOne) != (c.cause == "node-exits") {
				t.Errorf("the checks are %+v", set.Checks)
			}
		})
	}
}

func TestSetsAfterTheTimeLimitOfAConsoleAreALimitOfPaxbank(t *testing.T) {
	needSandbox(t)
	k := votingClass(t, "", nil)
	gradetest.Write(t, k.dir, gradetest.Files{"a.csv": "1,\"(5, 6, 2)\",\"[n1, n2, n3]\"\n2,\"(7, 8, 3)\",\"[n1, n2, n3]\"\n"})
	k.add("ann", gradetest.Files{"votes.sh": "", "client.sh": ""})
	o := k.options()
	o.contention = func() float64 { return 1 }
	o.runWorker = func(context.Context, []string, *worker.Job, time.Duration, func(*worker.Event)) (*worker.End, error) {
		return &worker.End{Stopped: true}, nil
	}
	if g := find(t, k.grade(t.Context(), o), "ann"); g.Score != nil || !g.NeedsOwnLine() {
		t.Errorf("%+v", g.Sections)
	}
}

func TestANodeThatTheKernelKillsForMemoryLosesNoPoints(t *testing.T) {
	for name, want := range map[string]score.Reason{"the machine lacks memory": score.OutOfMemory, "it kills itself": ""} {
		k := newClass(t, "  - {testset: basics.csv}\n")
		k.add("ann", gradetest.Files{"paxbank.yaml": "node: ./bank {id} {listen} {data}\n"})
		o, kills := k.options(), 0
		o.contention = func() float64 { return 1 }
		o.oomKills = func() int { return kills }
		o.runWorker = func(context.Context, []string, *worker.Job, time.Duration, func(*worker.Event)) (*worker.End, error) {
			if want != "" {
				kills++
			}
			return &worker.End{Nodes: "n1 ended (signal: killed)", Ended: true, Killed: true}, nil
		}
		if r := find(t, k.grade(t.Context(), o), "ann").Sections[0]; r.Reason() != want || (r.Score == nil) != (want != "") {
			t.Errorf("%s: %+v", name, r)
		}
	}
}
