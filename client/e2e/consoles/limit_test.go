package consoles_test

import (
	"testing"
	"time"
)

const keptConsole = "start: BANK {testset}\nprompt: 'bank> '\nnext: go\nask: ['show {item}']\n"

func TestKeptBalancesHaveOneLimit(t *testing.T) {
	t.Parallel()
	for _, graded := range []bool{false, true} {
		slow := ledger{keeps: true, pace: "command", bug: "sleeps"}.graded(t, "")
		slow.Graded = graded
		slow.expect(keptConsole, "pass pass pass")

		hung := ledger{keeps: true, pace: "command", bug: "hangs"}.graded(t, "")
		hung.Graded = graded
		second := hung.expect(keptConsole, "pass unknown", "waited 4m0s").Run.Sets[1]
		if !second.Console.AtLimit || second.Console.Unanswered != "" || second.Ended > 5*time.Minute {
			t.Errorf("graded %t: set 2 has ended after %s as %+v", graded, second.Ended, second.Console)
		}
	}
}

func TestOnlyAnUncaughtExceptionMakesTheLimitAHang(t *testing.T) {
	t.Parallel()
	for heading, hasHung := range map[string]bool{
		"Exception in thread Thread-1:\n": true,
		"Process Process-2:\n":            true,
		"retrying after this error:\n":    false,
	} {
		l := ledger{keeps: true, pace: "command", bug: "hangs"}
		p := l.graded(t, "")
		p.virtual["BANK"] = func(p *process) {
			duringSecondSet := time.AfterFunc(2*time.Minute, func() { p.print(heading + pythonTrace) })
			defer duringSecondSet.Stop()
			l.run(p)
		}

		second := p.expect(keptConsole, "pass unknown").Run.Sets[1].Console
		if (second.Unanswered != "") != hasHung {
			t.Errorf("after %q, set 2 is %+v", heading, second)
		}
	}
}
