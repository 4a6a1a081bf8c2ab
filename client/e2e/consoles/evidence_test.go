package consoles_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/harness/harnesstest"
	"paxbank/internal/testenv"
)

// fileBank is a right bank for the first cluster that runs the first row of its file, and keeps balances in files.
// Its functions can be replaced: prompt, work (before the transfer) and show NODE ITEM.
const fileBank = `get() { cat item$1 2>/dev/null || echo 10; }
prompt() { printf '> '; }
work() { :; }
show() { echo "n$1: $(get $2)"; }
%s
row=1
while prompt; read word item; do case $word in
go) row=$((row+1)); set -- $(sed -n ${row}p "$FILE" | cut -d'"' -f2 | tr -c 0-9 ' '); live=$(sed -n ${row}p "$FILE" | cut -d'"' -f4)
	work $*; echo $(($(get $1)-$3)) >item$1; echo $(($(get $2)+$3)) >item$2;;
*) for n in 1 2 3; do show $n $item; done;;
esac; done`

// newFileBank returns a project with one cluster, and the fields of its description but for the prompt.
func newFileBank(t *testing.T, sets, functions string) (*project, string) {
	p := newProject(t, oneSet)
	p.write("t.csv", header+sets)
	p.write("t.course.yaml", "bank: {clusters: 1, items: 100}")
	p.read()
	p.write("bank.sh", fmt.Sprintf(fileBank, functions))
	return p, "start: bash bank.sh\nenv: {FILE: '{testset}'}\nrestart: each_set\nnext: go\nask: ['show {item}']\nsettle: 100ms\n"
}

// rowBank is fileBank in virtual time. Its functions may be nil.
type rowBank struct {
	prompt func(*process)
	// work is called before a transfer. changes has by how much the items have changed.
	work func(p *process, from int, changes map[int]int)
	show func(p *process, node, item, balance int, live bool)
}

func (b rowBank) run(p *process) {
	sets, changes := p.sets(p.args[1]), map[int]int{}
	var live []int
	for set := 0; ; {
		if p.print("> "); b.prompt != nil {
			b.prompt(p)
		}
		command, rest, _ := strings.Cut(p.readLine(), " ")
		if command == "go" {
			set++
			a := numbers(sets[set][0][1])
			if live = numbers(sets[set][0][2]); b.work != nil {
				b.work(p, a[0], changes)
			}
			changes[a[0]] -= a[2]
			changes[a[1]] += a[2]
			continue
		}
		item := numbers(rest)[0]
		for n := 1; n <= 3; n++ {
			if b.show == nil {
				p.printf("n%d: %d\n", n, 10+changes[item])
			} else {
				b.show(p, n, item, 10+changes[item], slices.Contains(live, n))
			}
		}
	}
}

// newRowBank is newFileBank in virtual time. Its description has the prompt.
func newRowBank(t *testing.T, sets string, b rowBank) (*project, string) {
	p, _ := newFileBank(t, sets, "")
	p.virtual = map[string]program{"BANK": b.run}
	return p, "start: BANK {testset}\nrestart: each_set\nnext: go\nask: ['show {item}']\n" + prompted
}

const (
	allLive   = `1,"(21, 22, 3)","[n1, n2, n3]"` + "\n"
	thirdDown = `1,"(21, 22, 3)","[n1, n2]"` + "\n"
	prompted  = "prompt: '> '\n"
)

// The set takes longer than pending transfers are awaited, and only the kernel says that the program is still at it.
func TestProgramWithoutAPromptIsAwaited(t *testing.T) {
	t.Parallel()
	p, description := newFileBank(t, allLive, "prompt() { :; }\nwork() { sleep 1; echo ended; }")
	s, err := operator.Start(t.Context(), p.options(description))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if parts, err := s.Run(t.Context(), true, true); err != nil || !strings.Contains(fmt.Sprint(parts), "ended") {
		t.Errorf("got %v, %v", parts, err)
	}
}

func TestTerminalBehavesLikeOne(t *testing.T) {
	for name, functions := range map[string]string{
		"a query for the cursor": `prompt() { stty -echo -icanon; printf '> \033[6n'; read -d R position; stty echo icanon; }`,
		"a spinner":              `show() { printf "n$1: 0\b/\b\033[K%s\n" $(get $2); }`,
		"a line drawn again":     `show() { printf "n$1: 99\n\033[A\033[2Kn$1: %s\n" $(get $2); }`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, description := newFileBank(t, allLive, functions)
			p.expect(description+prompted, "pass")
			if log := testenv.ReadFile(t, p.results, "nodes", "console.log"); strings.ContainsAny(log, "\x1b\b") || strings.Contains(log, "99") {
				t.Errorf("the log is not what the screen showed: %q", log)
			}
		})
	}
}

func TestLongLineArrivesWhole(t *testing.T) {
	t.Parallel()
	line := strings.Repeat("0123456789", 1500)
	o := newProject(t, oneSet).options("start: printf '> '; read line; echo length ${#line}; printf '> '; read line\n" + prompted + "load: x" + line)
	s, err := operator.Start(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if !strings.Contains(string(s.Text()), "length 15001") {
		t.Error(s.LastLines())
	}
}

// The store listens at once in the calibration, and late in the run. The client ends if it is not there.
func TestPortsOfAStartThatWorkedAreAwaited(t *testing.T) {
	t.Parallel()
	mark := filepath.Join(t.TempDir(), "started")
	p, description := newFileBank(t, allLive, "[ -e listens ] || exit 1")
	p.write("store.sh", fmt.Sprintf("mkdir %s 2>/dev/null || sleep 1; touch listens; exec $* server 9 0", mark))
	p.expect(description+prompted+"confirmed: no\nprocesses: {store: sh store.sh TOY}", "pass")
	if starts := strings.Count(testenv.ReadFile(t, p.results, "nodes", "store.log"), "node>"); starts != 1 {
		t.Errorf("the store was started %d times for the set", starts)
	}
}

func TestSlowSetCostsNoOther(t *testing.T) {
	const sets = allLive + `2,"(23, 24, 7)","[n1, n2, n3]"` + "\n" + `3,"(25, 26, 1)","[n1, n2, n3]"` + "\n"
	for keep, want := range map[bool]string{true: "pass pass pass", false: "pass unknown pass"} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			p, description := newRowBank(t, sets, rowBank{work: func(p *process, from int, _ map[int]int) {
				if from == 23 {
					p.sleep(6 * time.Second)
				}
			}})
			p.plan.KeepState = keep
			p.expect(description+"deadline: 4s", want)
			if summary := testenv.ReadFile(t, p.results, "summary.txt"); !strings.Contains(summary, "`deadline`") {
				t.Errorf("the field is not named:\n%s", summary)
			}
		})
	}
}

func TestNumberOfAFailedNodeIsTested(t *testing.T) {
	for name, c := range map[string]struct{ down, more, want, text string }{
		"a status code":               {down: "14 UNAVAILABLE: gone", want: "pass"},
		"a wrong balance":             {down: "14", want: "fail"},
		"a number that varies":        {down: "VARIES UNAVAILABLE: gone", want: "unknown", text: "whether 51 is a balance in line"},
		"a person has refuted it":     {down: "VARIES UNAVAILABLE: gone", more: "forms: {'_ : # unavailable gone': no}", want: "pass"},
		"a person has confirmed it":   {down: "14 UNAVAILABLE: gone", more: "forms: {'_ : # unavailable gone': yes}", want: "fail"},
		"the node goes on committing": {down: "BALANCE (down)", want: "fail"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, description := newRowBank(t, thirdDown, rowBank{show: func(p *process, node, item, balance int, live bool) {
				text := "BALANCE"
				if !live {
					text = c.down
				}
				p.printf("n%d: %s\n", node, strings.NewReplacer("BALANCE", fmt.Sprint(balance), "VARIES", fmt.Sprint(item+30)).Replace(text))
			}})
			p.expect(description+c.more, c.want, c.text)
		})
	}
}

func TestCalibrationDerivesALinePattern(t *testing.T) {
	t.Parallel()
	show := func(p *process, node, _, balance int, _ bool) {
		p.printf("{\n  \"round\": 3,\n  \"cash\": %d,\n  \"copy\": \"R%d\"\n}\n", balance, node)
	}
	for want, gift := range map[string]int{"pass": 0, "fail": 5} {
		p, description := newRowBank(t, allLive, rowBank{show: show, work: func(_ *process, from int, changes map[int]int) {
			if from == 21 {
				changes[22] = gift
			}
		}})
		p.expect(description+"confirmed: no", want)
	}
}

// The refusal comes within an answer, and the retry's commit between that reading and the next.
func TestLastLineAboutATransferCounts(t *testing.T) {
	t.Parallel()
	refused, retries := false, false
	p, description := newRowBank(t, allLive, rowBank{
		show: func(p *process, node, item, balance int, _ bool) {
			p.printf("n%d: %d\n", node, balance)
			if node == 3 && item == 22 && !refused {
				p.print("21 to 22: refused\n")
				refused, retries = true, true
			}
		},
		prompt: func(p *process) {
			if retries {
				retries = false
				p.sleep(300 * time.Millisecond)
				p.print("\n21 to 22: committed\n> ")
			}
		},
	})
	p.expect(description+`outcome: '(?P<from>\d+) to (?P<to>\d+): (?P<outcome>\w+)'`, "pass")
}

func TestSavedStateIsNamed(t *testing.T) {
	t.Parallel()
	p, description := newFileBank(t, allLive, "")
	p.write("item1", "4")
	trial, err := operator.Calibrate(t.Context(), p.options(description+prompted), p.calibration())
	if err != nil || trial.Defect == nil || trial.Defect.Works != "setup: rm -f -- item1" || !strings.Contains(trial.Defect.Reason, "saved state") {
		t.Fatalf("%+v, %v", trial, err)
	}
	if _, err := os.Stat(filepath.Join(p.policy.Work, "item1")); err != nil {
		t.Errorf("the project has lost its file: %v", err)
	}
}

func TestCrashInTheCalibrationBlamesNoPattern(t *testing.T) {
	t.Parallel()
	const endsInSet2 = "$3 / (set != 2)"
	p := newProject(t, `1,"(21,22,1)","[n1,n2,n3]"`)
	inThreeClusters := strings.NewReplacer("n$n", "n$((n + (item - 1) / 1000 * 3))")
	p.write("bank.sh", inThreeClusters.Replace(harnesstest.ShellBank(endsInSet2)))
	o := p.options(harnesstest.ShellConsole + "restart: after_crash\ndeadline: 9s")
	trial, err := operator.Calibrate(t.Context(), o, p.calibration())
	if err != nil {
		t.Fatal(err)
	}
	if f := trial.Defect; trial.Right == 0 || f == nil || f.Field != "" || !strings.Contains(f.Reason, "ended") {
		t.Errorf("%d balances are right; fault: %v", trial.Right, f)
	}
}

// BenchmarkLoudConsole reads a set during which the program prints 50 MB of log lines.
func BenchmarkLoudConsole(b *testing.B) {
	const line = "12:00:01 [n1] accepted entry 4711 of ballot (3, 1) from the leader"
	description, _ := transcript.ParseConsole("c", []byte("start: while printf '> '; read line; do yes '"+line+"' | head -c 50000000; done\n"+prompted))
	for b.Loop() {
		s, err := operator.Start(b.Context(), operator.Options{Console: description, Name: "t.csv", Dir: b.TempDir(), Logs: b.TempDir()})
		if err == nil {
			_, err = s.Run(b.Context(), true, true)
		}
		if err := errors.Join(err, s.Close()); err != nil {
			b.Fatal(err)
		}
	}
}
