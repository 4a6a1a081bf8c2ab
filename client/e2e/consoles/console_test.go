package consoles_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/report/mergedlog"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

func TestMain(m *testing.M) {
	sandbox.Early()
	runAsProcess()
	os.Exit(m.Run())
}

// programs are those that a description may name, in virtual time and as real processes.
var programs = map[string]program{"TOY": runToy, "toy": runToy, "CHATTY": runChatty}

const (
	header = "Set Number,Transactions,Live Nodes\n"
	oneSet = header + `1,"(21, 22, 3)","[n1, n2, n3, n4, n5, n6]"` + "\n"
	// The toy's bugs show in the first set.
	twoSets = header + `1,"(21, 1021, 3)","[n1, n2, n3, n4, n5, n6]"
,F(n3),
,"(21, 22, 50)",
,"(23, 24, 2)",
2,"(31, 32, 4)","[n1, n2, n3, n4]"
,"(1031, 1032, 1)",
`
)

// project is a directory in which a program runs a test set.
type project struct {
	*testing.T
	harness.Options
	plan    *plan.Plan
	policy  *sandbox.Policy
	results string // of the last run
	// virtual has the programs of a project that runs in virtual time. With nil, it has real processes.
	virtual map[string]program
}

// newProject returns one with real processes.
func newProject(t *testing.T, sets string) *project {
	testenv.Long(t)
	return projectWith(t, sets)
}

func projectWith(t *testing.T, sets string) *project {
	testenv.NeedLinux(t)
	p := &project{T: t, policy: &sandbox.Policy{Mode: sandbox.None, Work: t.TempDir()}}
	p.write("t.csv", sets)
	p.read()
	return p
}

// newVirtualProject returns one without processes or real waits. Its descriptions may name bank as BANK.
func newVirtualProject(t *testing.T, sets string, bank program) *project {
	p := projectWith(t, sets)
	p.virtual = maps.Clone(programs)
	p.virtual["BANK"] = bank
	return p
}

// inItsTime calls a function that operates the project.
func (p *project) inItsTime(operate func(context.Context)) {
	if p.virtual == nil {
		operate(p.Context())
		return
	}
	synctest.Test(p.T, func(t *testing.T) { operate(t.Context()) })
}

// read reads the test set and the files beside it.
func (p *project) read() {
	var err error
	if p.plan, err = (&plan.Options{Default: "{bank: {clusters: 2, items: 2000}}"}).Read(filepath.Join(p.policy.Work, "t.csv")); err != nil {
		p.Fatal(err)
	}
}

func (p *project) write(name, text string) string {
	path := filepath.Join(p.policy.Work, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
		p.Fatal(err)
	}
	return path
}

// withToy makes TOY a command of this system.
func (p *project) withToy(description string) string {
	if p.virtual != nil {
		return description
	}
	return strings.ReplaceAll(description, "TOY", must(os.Executable())+" toy")
}

func (p *project) options(description string) operator.Options {
	c, err := transcript.ParseConsole("c", []byte(p.withToy(description)))
	if err != nil {
		p.Fatal(err)
	}
	o := operator.OptionsFor(p.plan, c)
	o.Dir, o.Logs = harness.BankDirs(p.TempDir())
	o.Sandbox = p.policy
	if p.virtual != nil {
		o.Host = machineWith(p.virtual)
	}
	return o
}

func (p *project) calibration() *transcript.Calibration {
	o := p.options("{}")
	c, err := transcript.NewCalibration(p.plan.File, o.TestSet, o.Topology, p.plan.KeepState)
	if err != nil {
		p.Fatal(err)
	}
	return c
}

// run runs the test set once, with the options of the project.
func (p *project) run(description string) (res *harness.Result, err error) {
	p.results = p.TempDir()
	session, o := p.options(description), p.Options
	o.Implementation, o.Dir = harness.Implementation{Console: session.Console, Sandbox: p.policy}, p.results
	o.Once, o.Host = true, replayingMachine{session: session.Host}
	p.inItsTime(func(ctx context.Context) { res, err = harness.Run(ctx, p.plan, o) })
	return res, err
}

// expect runs the test set, and checks the verdicts and that the messages or the error have some texts.
func (p *project) expect(description, verdicts string, texts ...string) *harness.Result {
	p.Helper()
	res, err := p.run(description)
	var got []string
	messages := fmt.Sprintln(err)
	for _, v := range res.Verdicts {
		got = append(got, string(v.Verdict))
		for _, c := range v.Checks {
			messages += c.Message + "\n"
		}
	}
	if strings.Join(got, " ") != verdicts || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(messages, text) }) {
		p.Errorf("got %s, want %s with %q\n%s\n%s", got, verdicts, texts, messages, description)
	}
	return res
}

func (p *project) diagnose(description string) (trial *operator.Trial, err error) {
	o, calibration := p.options(description), p.calibration()
	p.inItsTime(func(ctx context.Context) { trial, err = operator.Diagnose(ctx, o, calibration) })
	return trial, err
}

func TestCrashCostsOneSet(t *testing.T) {
	t.Parallel()
	p := newProject(t, twoSets)
	p.expect(habits{where: "menu", restart: "after_crash"}.description("crash"), "fail pass", "n2 crashed (exit status 2)", `"panic: the log has a hole"`)
	if log := testenv.ReadFile(t, p.results, "merged.log"); !strings.Contains(log, " n2  | goroutine") {
		t.Errorf("merged log: %s", log)
	}
	if log := testenv.ReadFile(t, filepath.Join(p.results, "nodes", "n2.log")); !strings.Contains(log, "goroutine") {
		t.Errorf("n2.log: %s", log)
	}
}

func TestProjectIsLeftAsItWas(t *testing.T) {
	t.Parallel()
	p := newVirtualProject(t, oneSet, nil)
	own := p.write("in/tests.csv", "the student's own sets")
	p.expect(habits{input: "fixed"}.description(""), "pass")
	if files, _ := os.ReadDir(p.policy.Work); testenv.ReadFile(t, own) != "the student's own sets" || len(files) != 2 {
		t.Errorf("the project has changed: %v", files)
	}
}

func TestTestSetFollowsNoLinkOutOfTheProject(t *testing.T) {
	t.Parallel()
	p, outside := newProject(t, oneSet), t.TempDir()
	if err := os.Symlink(outside, filepath.Join(p.policy.Work, "in")); err != nil {
		t.Fatal(err)
	}
	p.expect(habits{input: "fixed"}.description(""), "", "the test set cannot be put at in/tests.csv")
	if files, _ := os.ReadDir(outside); len(files) > 0 {
		t.Errorf("written outside: %v", files)
	}
}

func TestFixedPort(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	p, port := newProject(t, oneSet), taken.Addr().(*net.TCPAddr).Port
	description := habits{}.description("") + fmt.Sprintf("processes: {store: {start: TOY server 9 %d, ready: %d}}\n", port, port)
	p.expect(description, "", fmt.Sprintf("port %d is taken", port))

	t.Run("a sandbox has its own", func(t *testing.T) {
		testenv.Need(t, "bwrap")
		p := newProject(t, oneSet)
		if p.policy.Mode = sandbox.Required; p.policy.Check(true) != nil {
			testenv.Unsupported(t, p.policy.Check(true))
		}
		p.policy.Visible = []string{must(os.Executable())}
		p.expect(description, "pass")
	})
}

func TestFaultsByKillingServers(t *testing.T) {
	t.Parallel()
	p := newProject(t, oneSet+",F(n3),\n,R(n3),\n,F(n5),\n")
	description := habits{input: "typed", where: "menu"}.description("")
	p.expect(description, "unknown", "what to type for R(n3)")
	p.expect(strings.Replace(description, "'fail {number}'", "Kill, recover: Start", 1), "pass")
	if log := testenv.ReadFile(t, filepath.Join(p.results, "nodes", "n3.log")); !strings.Contains(log, "node> node> ") {
		t.Errorf("n3 was not started twice: %q", log)
	}
}

func TestDaemonLivesAsLongAsTheSession(t *testing.T) {
	t.Parallel()
	o := newProject(t, oneSet).options("setup: sleep 600 & echo $! >pid\nstart: kill -0 $(cat pid) && cat pid && echo ready && read line\nprompt: ready")
	s, err := operator.Start(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	process := "/proc/" + strings.Fields(string(s.Text()))[0]
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(process); err == nil {
		t.Errorf("%s is left", process)
	}
}

// showing returns a bank that shows the next of some states whenever it is asked, and then stays at the last. A state
// has the balances of 21 and 22. To any other command it replies with a text.
func showing(states, reply string) program {
	return func(p *process) {
		for left := strings.Fields(states); ; {
			if p.ask("> ") != "db" {
				p.print(reply)
				continue
			}
			sender, receiver, _ := strings.Cut(left[0], ",")
			for n := 1; n <= 3; n++ {
				p.printf("n%d: {21: %s, 22: %s}\n", n, sender, receiver)
			}
			left = left[min(1, len(left)-1):]
		}
	}
}

const showingConsole = "{start: BANK, prompt: '> ', ask: [db]}"

func TestReadingsSettle(t *testing.T) {
	t.Parallel()
	for states, want := range map[string]string{"7,13 4,16": "fail", "10,10 10,10 10,10 7,10 7,10 7,13": "pass", "7.5,13": "unknown"} {
		newVirtualProject(t, oneSet, showing(states, "")).expect(showingConsole, want)
	}
}

// A refusal is the absence of an effect, which a later reading can refute.
func TestLeftOutTransferIsWatched(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ says, states, want string }{
		{"sent", "10,10", "pass"},
		{"sent", "10,10 10,10 busy,busy", "pass"},
		{"sent", "10,10 10,10 10,10 -20,40", "fail"},
		{"(21, 22, 30) was refused", "10,10 10,10 10,10 -20,40", "pass"}, // the last two are not asked for
	} {
		sets := strings.Replace(oneSet, "22, 3", "22, 30", 1)
		newVirtualProject(t, sets, showing(c.states, c.says+"\n")).expect(showingConsole, c.want)
	}
}

// electing returns a bank that loses the transfers which are typed before its first election has ended.
func electing(election time.Duration) program {
	return func(p *process) {
		began, changes := time.Now(), map[int]int{}
		for {
			switch a := numbers(p.ask("> ")); {
			case len(a) == 1:
				for _, n := range owners(a[0]) {
					p.printf("n%d: %d\n", n, 10+changes[a[0]])
				}
			case len(a) == 3 && time.Since(began) >= election:
				changes[a[0]] -= a[2]
				changes[a[1]] += a[2]
			}
		}
	}
}

// Only a pause after the start lets the bank finish its election.
func TestFirstSetWaitsForAnElection(t *testing.T) {
	t.Parallel()
	const description = "start: BANK\nprompt: '> '\ntype: {transfer: 'pay {from} {to} {amount}'}\nask: ['{item}']\ndeadline: 15s"
	for election, want := range map[time.Duration]string{3 * time.Second: "pass", time.Hour: "unknown"} {
		newVirtualProject(t, oneSet, electing(election)).expect(description, want)
	}
}

// Servers without `port` or `ready` are waited for while they load.
func TestServersThatLoadSlowly(t *testing.T) {
	t.Parallel()
	start := func(p *project, description string) {
		o := p.options(description + "\nprompt: '^up1'")
		p.inItsTime(func(ctx context.Context) {
			s, err := operator.Start(ctx, o)
			if s != nil {
				err = errors.Join(err, s.Close())
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	start(newVirtualProject(t, oneSet, func(p *process) {
		if p.args[1] == "client" && p.load("up") == "" {
			p.exit(1)
		}
		if p.args[1] == "1" {
			p.compute(20 * time.Second)
			p.store("up", "yes")
		}
		p.ask("up1")
	}), "servers: BANK {number}\nstart: BANK client")

	// The system shows that a process computes.
	p := newProject(t, oneSet)
	p.write("server.sh", `if [ $1 = 1 ]; then sleep 1 & while kill -0 $! 2>/dev/null; do :; done; fi; touch up$1; read line`)
	start(p, "servers: sh server.sh {number}\nstart: ls up1 && read line")
}

func TestCallsWithinTheBankBypassAProxy(t *testing.T) {
	t.Parallel()
	p, direct := newVirtualProject(t, oneSet, nil), ""
	p.policy.Env = []string{"https_proxy=http://proxy.example"}
	p.virtual["BANK"] = func(p *process) {
		direct = p.getenv("no_proxy")
		showing("7,13", "")(p)
	}
	p.expect(showingConsole, "pass")
	if !strings.Contains(direct, "localhost") {
		t.Errorf("no_proxy is %q", direct)
	}
}

func TestFailedNodeMayStopItsMenu(t *testing.T) {
	t.Parallel()
	for node, want := range map[string]string{"3": "pass", "2": "unknown"} {
		t.Run(node, func(t *testing.T) {
			t.Parallel()
			description := strings.Replace(habits{where: "menu"}.description(""), "env: {", "env: {MUTE: "+node+", ", 1)
			newVirtualProject(t, oneSet+",F(n3),\n", nil).expect(description+"deadline: 6s", want)
		})
	}
}

func TestTypedPathHasNoBlanks(t *testing.T) {
	t.Parallel()
	o := newProject(t, oneSet).options("start: printf '> '; read path rest; cat $path && printf '> ' && read line\nprompt: '> '\nload: '{testset}'")
	o.Name, o.Dir = "Test Cases (3).csv", filepath.Join(o.Dir, "Test Cases")
	s, err := operator.Start(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	text := string(s.Text())
	if err := s.Close(); err != nil || !strings.Contains(text, "(21, 22, 3)") {
		t.Fatalf("%v, %q", err, text)
	}
	if _, err := os.Stat(strings.Fields(text)[1]); err == nil {
		t.Errorf("the test set is left: %s", text)
	}
}

func TestLearningLeavesNoDatabase(t *testing.T) {
	t.Parallel()
	for script, left := range map[string]bool{"true": false, "touch bank.db": true} {
		p := newProject(t, oneSet)
		p.write("bank.sh", script+`; while printf '> '; read line; do [ $line = go ] || echo 'n1: {21: 7, 22: 13}'; done`)
		const base = "start: sh bank.sh {testset}\n"
		r, err := recordTyped(t.Context(), p.options(base), strings.NewReader("go\ndb\n"), false, io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		set := &p.plan.Sets[0]
		learned := transcript.Proposals(r, &transcript.Run{Sets: []*testset.Set{&set.Set}, On: []*topology.Topology{set.Topology}}, base)[0]
		if _, err := os.Stat(filepath.Join(p.policy.Work, "bank.db")); err == nil || learned.Console.RunsInCopy() != left {
			t.Errorf("%s: %v\n%s", script, err, learned.YAML(""))
		}
	}
}

func TestFailedStartIsRepeated(t *testing.T) {
	t.Parallel()
	starts := 0
	failsOnce := func(p *process) {
		if starts++; starts == 2 {
			p.exit(1)
		}
	}
	newVirtualProject(t, twoSets, failsOnce).expect(habits{}.description("")+"setup: BANK\n", "pass pass")
}

func TestEveryItemIsAskedFor(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	sets := oneSet
	for item := 100; item < 320; item += 2 {
		sets += fmt.Sprintf(",\"(%d, %d, 1)\",\n", item, item+1)
	}
	newVirtualProject(t, sets, nil).expect(habits{}.description(""), "pass")
}

func TestCalibrationNamesTheField(t *testing.T) {
	t.Parallel()
	for field, change := range map[string][2]string{
		"prompt":  {"'bank> '", "'shell> '"},
		"next":    {"next: go", "next: run"},
		"ask":     {"show {item}", "print {item}"},
		"start":   {"TOY client", "./missing"},
		"servers": {"server {number}", "server x"},
		"setup":   {"next:", "setup: 'false'\nnext:"},
		"done":    {"next:", "done: finished\nnext:"},
		"balance": {"next:", "balance: 'n(?P<node>(?P<balance>\\d))'\nnext:"},
	} {
		t.Run(field, func(t *testing.T) {
			t.Parallel()
			p, description := newVirtualProject(t, oneSet, nil), strings.Replace(habits{}.description(""), change[0], change[1], 1)+"deadline: 5s\n"
			if field == "start" || field == "setup" { // the system says why these fail
				p.virtual = nil
			}
			trial, err := p.diagnose(description)
			if err != nil || trial.Defect == nil || trial.Defect.Field != field {
				t.Fatalf("%+v, %v", trial, err)
			}
			if field == "next" || field == "balance" { // these read wrong balances from a correct bank
				p.expect(description, "unknown", "check `"+field+"`")
			}
		})
	}
}

// These programs answer with the result of the transfer in the first row of their file.
func TestWhenProgramsStopAndStart(t *testing.T) {
	t.Parallel()
	const functions = `show() { set -- $(sed -n 2p "$FILE" | tr -c 0-9 ' '); for n in 1 2 3; do echo "n$n: {$2: $((10-$4)), $3: $((10+$4))}"; done; }
menu() { while printf '> '; read line && [ "$line" = db ]; do show; done; }
`
	for name, c := range map[string]struct{ script, fields string }{
		"ends after its last set": {`for set in $(sed 1d "$FILE" | cut -c1); do menu; done`, ""},
		"runs its whole file":     {`[ $(grep -c "^[S0-9]" "$FILE") = 2 ] && menu`, "next: None"},
		"waits for servers to join": {`touch client; menu; until [ -e joined6 ]; do sleep .1; done; menu`,
			"servers: {start: 'until [ -e client ]; do sleep .1; done; printf up:; read w; touch $w; printf up:; cat', prompt: 'up:', after: client}\nload: '@{node} joined{number}'"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t, oneSet+`2,"(31, 32, 4)","[n1, n2, n3]"`)
			p.write("bank.sh", functions+c.script)
			p.expect("env: {FILE: '{testset}'}\nstart: sh bank.sh\nprompt: '> '\nask: [db]\nsettle: 100ms\nrestart: each_set\n"+c.fields, "pass pass")
		})
	}
}

func TestNodesAreAskedWhileTheClientHangs(t *testing.T) {
	t.Parallel()
	description, _, _ := strings.Cut(habits{where: "menu", end: "hangs"}.description(""), "on_timeout")
	newVirtualProject(t, oneSet, nil).expect(description+"deadline: 5s", "pass")
}

// The program is stopped as soon as the nodes have shown the mistake, and so before the set has been recorded.
func TestWrongBankFailsWhileItsClientHangs(t *testing.T) {
	t.Parallel()
	description, _, _ := strings.Cut(habits{where: "menu", end: "hangs"}.description("twice"), "on_timeout")
	newVirtualProject(t, oneSet, nil).expect(description+"deadline: 5s", "fail")
}

// replayingMachine is this machine, with a recorded session in place of a console's processes.
type replayingMachine struct {
	harness.ThisMachine
	session operator.StartHost
}

func (m replayingMachine) Consoles() operator.StartHost { return m.session }

// Follow follows only real processes, since the clock of a session does not fit the merged log.
func (m replayingMachine) Follow(dir string, live *mergedlog.Live) *mergedlog.Follower {
	if m.session != nil {
		return nil
	}
	return m.ThisMachine.Follow(dir, live)
}
