package consoles_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"paxbank/client/judge/result"
)

const pythonTrace = "Traceback (most recent call last):\n  File \"bank.py\", line 12, in serve\nKeyError: 7\n"

func TestExceptionExplainsOnlySetsThatDoNotPass(t *testing.T) {
	t.Parallel()
	const named = "the program printed an uncaught exception before this set: KeyError: 7 (at bank.py:12)"
	for bug, verdicts := range map[string]string{"": "pass pass pass", "loses": "pass fail pass", "hangs": "pass unknown"} {
		l := ledger{keeps: true, pace: "command", bug: bug}
		p := l.graded(t, "")
		p.virtual["BANK"] = func(p *process) {
			p.print("Exception in thread Thread-1:\n" + pythonTrace)
			l.run(p)
		}

		res := p.expect("start: BANK {testset}\nprompt: 'bank> '\nnext: go\nask: ['show {item}']\ndeadline: 4s\n", verdicts)
		for i := range res.Verdicts {
			told := fmt.Sprint(result.Findings(&res.Verdicts[i]))
			if strings.Contains(told, named) != (bug != "" && i == 1) {
				t.Errorf("bug %q, set %d: %s", bug, i+1, told)
			}
		}
		if why := res.Run.NodesFailed; bug == "hangs" && why != "1 set did not run, since the program did not answer in set 2" {
			t.Errorf("the last set says %q", why)
		}
	}
}

func TestHangingClientHidesNoCrash(t *testing.T) {
	t.Parallel()
	p := newVirtualProject(t, oneSet, func(p *process) {
		if p.args[1] == "client" {
			p.ask("bank> ")
			p.sleep(time.Hour)
		}
		p.ask("node> ")
		p.print(pythonTrace)
		p.exit(1)
	})
	description := "servers: {start: BANK server, prompt: 'node> '}\nstart: BANK client\nprompt: 'bank> '\nask: ['@{node} db']\ndeadline: 4s\n"
	res := p.expect(description, "fail", "n1 crashed")
	if told := fmt.Sprint(result.Findings(&res.Verdicts[0])); !strings.Contains(told, "KeyError: 7 (at bank.py:12)") {
		t.Error(told)
	}
}
