package describe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/recipe"
	"paxbank/client/console/transcript"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/shell"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

func TestMain(m *testing.M) {
	sandbox.Early()
	os.Exit(m.Run())
}

// bank loses the receiver's money, and prints balances in a form of its own. It needs the directory data.
const bank = `[ -d data ] || { echo 'no data'; exit 1; }
left=10
while printf '> '; read word; do case $word in
go) left=7;;
*) echo "holder 21 @ R1 ~ $left"; echo "holder 22 @ R1 ~ 10";;
esac; done`

// person types each line when the output has a text, which nothing before the last line counts for.
type person struct {
	mu     sync.Mutex
	script [][2]string
	seen   string
	all    strings.Builder
	typed  chan string

	interrupt func()
}

func (p *person) Read(into []byte) (int, error) {
	for line := range p.typed {
		switch line {
		case endOfInput:
			return 0, io.EOF
		case interrupt:
			p.interrupt()
		default:
			return copy(into, line+"\n"), nil
		}
	}
	return 0, io.EOF
}

func (p *person) Write(text []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all.Write(text)
	p.seen += string(text)
	if len(p.script) > 0 && strings.Contains(p.seen, p.script[0][0]) {
		p.typed <- p.script[0][1]
		p.script, p.seen = p.script[1:], ""
	}
	return len(text), nil
}

const (
	endOfInput = "Ctrl-D"
	interrupt  = "Ctrl-C"
)

type fixture struct {
	*testing.T
	work, path string
	builds     []string
	mayTry     bool
	nodes      int // of the bank, if more than one
	// pipe has the input, if that is no person.
	pipe string
}

func newFixture(t *testing.T) *fixture {
	testenv.NeedLinux(t)
	f := &fixture{T: t, work: t.TempDir(), path: filepath.Join(t.TempDir(), "ann.yaml")}
	testenv.WriteFiles(t, f.work, map[string]string{"bank.sh": bank, "how_to_run.txt": "Run it:\n\n    sh bank.sh\n"})
	return f
}

// hold returns what the person saw.
func (f *fixture) hold(draft *Draft, script ...[2]string) (*Recorder, string, error) {
	ctx, cancel := context.WithCancel(f.Context())
	defer cancel()
	p := &person{script: script, typed: make(chan string, len(script)), interrupt: cancel}
	defer close(p.typed)
	const hangs = 3 * time.Minute // so that the test fails with what the person saw
	defer time.AfterFunc(hangs, cancel).Stop()
	top, _ := topology.Uniform(1, max(1, f.nodes), 30, 10)
	set := &testset.Set{Number: 1, Commands: []testset.Command{{Kind: testset.Transfer, From: 21, To: 22, Amount: 3}}}
	s := &Recorder{
		Draft: draft, Path: f.path, Keyboard: operator.NewKeyboard(p, true), Out: p, Wrap: func(text string) string { return text },
		Session: operator.Options{Topology: top, Name: "t.csv", Dir: f.TempDir()},
		Plan:    &plan.Plan{File: &testset.File{}},
		Run:     &transcript.Run{Sets: []*testset.Set{set}, On: []*topology.Topology{top}, Order: setting.Free, Semantics: setting.Lenient},
	}
	read := func(name string) (string, error) { return ReadIn(f.work, name) }
	s.Project = Project{Files: []string{"bank.sh", "how_to_run.txt"}, Read: read, Build: func(_ context.Context, command, starts string) (*sandbox.Policy, error) {
		if strings.Contains(starts, "build:") { // its tool would be provided for a second time
			f.Errorf("the build is among the commands that start it:\n%s", starts)
		}
		f.builds = append(f.builds, command)
		if command == "wrong" {
			return nil, &FailedBuild{Output: "compiling\nbank.c:3:1: error: no such target\nmake: *** [all] Error 1\n"}
		}
		return &sandbox.Policy{Mode: sandbox.None, Work: f.work}, nil
	}}
	s.Source, s.MayTry, s.Session.Logs = recipe.Read(os.DirFS(f.work)), f.mayTry, f.TempDir()
	if f.pipe != "" {
		s.Keyboard = operator.NewKeyboard(strings.NewReader(f.pipe), false)
	}
	defer s.Keyboard.Close()
	err := s.Hold(ctx)
	return s, p.all.String(), err
}

func TestPersonCorrectsCommandsAndTeachesALinePattern(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	s, seen, err := f.hold(&Draft{},
		[2]string{"builds it", "@ cat how"},
		[2]string{"builds it", "wrong"}, [2]string{"starts one server", ""}, [2]string{"starts the client", "1 {testset}"},
		[2]string{"builds it", "make"}, [2]string{"starts one server", ""}, [2]string{"starts the client", ""},
		[2]string{"builds it", "@ setup: mkdir data"}, [2]string{"builds it", ""}, [2]string{"starts one server", ""}, [2]string{"starts the client", ""},
		[2]string{"> ", "go"}, [2]string{"> ", "db"},
		[2]string{"~ 10", "@ 21 is 7 on n1"}, [2]string{"want 13", endOfInput}, [2]string{"skips this", endOfInput})
	if err != nil || !slices.Equal(f.builds, []string{"wrong", "make"}) {
		t.Fatalf("%v after the builds %q:\n%s", err, f.builds, seen)
	}
	for _, want := range []string{"Run it:", "no such target", "no data", "Read 2 balances after set 1. Wrong: 1.", "! 22 is 10 on n1"} {
		if !strings.Contains(seen, want) {
			t.Errorf("no %q in:\n%s", want, seen)
		}
	}
	c := s.Unconfirmed().Console
	if c.Start != "sh bank.sh {testset}" || c.Next != "go" || len(c.Ask) != 1 || !c.Unconfirmed || !c.RestartEachSet {
		t.Errorf("learned:\n%s", s.Unconfirmed().YAML(""))
	}
}

// newProject returns one whose README has a client that fails before the one that works.
func newProject(t *testing.T, secondClient string) *fixture {
	f := newFixture(t)
	f.mayTry = true
	testenv.WriteFiles(t, f.work, map[string]string{
		"README": "sh old_client.sh\nsh client.sh\n", "old_client.sh": "echo usage: old FILE", "client.sh": secondClient,
	})
	return f
}

func TestEnterTakesTheRecipeThatReachesThePrompt(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	s, seen, _ := newProject(t, "printf 'bank> '; read line").hold(&Draft{},
		[2]string{"builds it", ""}, [2]string{"starts one server", ""}, [2]string{"starts the client", ""}, [2]string{"Path", ""},
		[2]string{"bank> ", interrupt})
	if !strings.Contains(seen, "usage: old FILE") || !strings.Contains(seen, "bank> ") || s.Draft.Base != "start: 'sh client.sh'\n" {
		t.Errorf("%q after:\n%s", s.Draft.Base, seen)
	}
}

func TestServersThatAreNotSeenAreNotSaidToWork(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	_, seen, _ := newProject(t, "printf 'bank> '; read line").hold(&Draft{}, [2]string{"builds it", endOfInput})
	if strings.Contains(seen, "This works") || !strings.Contains(seen, "listen on 0 ports") {
		t.Error(seen)
	}
}

func TestServersAreStartedOnlyIfTheClientDoesNot(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "python3")
	// A second server can open this port too, and shows no error.
	const server = `import socket, sys, time
def serve(n): return socket.create_server(("127.0.0.1", %d + n), reuse_port=True)
if __name__ == "__main__": port = serve(int(sys.argv[1])); time.sleep(600)`
	for client, want := range map[string]string{
		"input('bank> ')": "python3 server.py {number}",
		"import server; port = server.serve(1); input('bank> ')": "",
	} {
		t.Run("", func(t *testing.T) {
			t.Parallel()
			free, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			port := free.Addr().(*net.TCPAddr).Port
			free.Close()
			f := newFixture(t)
			f.mayTry, f.pipe = true, "\n\n\n"
			testenv.WriteFiles(t, f.work, map[string]string{"client.py": client, "server.py": fmt.Sprintf(server, port-1)})
			s, seen, _ := f.hold(&Draft{})
			if !strings.Contains(seen, "This works") || recipeOf(s.Draft.given()).Servers != want {
				t.Errorf("%q after:\n%s", s.Draft.Base, seen)
			}
		})
	}
}

func TestPortsOfAClientDoNotPassForServers(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "python3")
	t.Parallel()
	const listen = "import socket, time\nport = socket.create_server(('127.0.0.1', 0))\n"
	f := newFixture(t)
	f.mayTry, f.pipe, f.nodes = true, "\n\n\n", 2
	testenv.WriteFiles(t, f.work, map[string]string{
		"client.py": listen + "other = socket.create_server(('127.0.0.1', 0))\ninput('bank> ')",
		"server.py": listen + "if __name__ == '__main__': time.sleep(600)",
	})
	if _, seen, _ := f.hold(&Draft{}); strings.Contains(seen, "This works") || !strings.Contains(seen, "seem to be its own") {
		t.Error(seen)
	}
}

func TestWhenPortsMayBeThoseOfAClient(t *testing.T) {
	alone, withServers := recipe.Recipe{Start: "client"}, recipe.Recipe{Start: "client", Servers: "server {number}"}
	inOneProcess, inThree := Bank{Ports: 3, Listeners: 1}, Bank{Ports: 3, Listeners: 3}
	for name, c := range map[string]struct {
		before recipe.Recipe
		bank   Bank
		want   bool
	}{
		"its servers have crashed":  {withServers, inOneProcess, true},
		"it has started them":       {withServers, inThree, false},
		"its nodes are its threads": {alone, inOneProcess, false},
	} {
		var earlier earlierTries
		earlier.add(c.before, Bank{})
		if got := earlier.add(alone, c.bank); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestObstacleIsShownWithItsLog(t *testing.T) {
	t.Parallel()
	s, seen, err := newProject(t, "echo FATAL no database >bank.log; exit 1").hold(&Draft{}, [2]string{"builds it", endOfInput})
	_, obstacle, _ := strings.Cut(seen, "No try has worked")
	_, path, _ := strings.Cut(obstacle, "The whole log: ")
	path, _, _ = strings.Cut(path, "\n")
	if !errors.Is(err, ErrNoCommands) || !s.NamesLogs || !strings.Contains(obstacle, "FATAL no database") {
		t.Fatalf("%v after:\n%s", err, seen)
	}
	if log := testenv.ReadFile(t, path); log != "FATAL no database\n" {
		t.Errorf("the log has %q", log)
	}
}

func TestCtrlDSkipsTheSearch(t *testing.T) {
	t.Parallel()
	_, seen, err := newProject(t, "sleep 600").hold(&Draft{}, [2]string{"Try 2", endOfInput}, [2]string{"builds it", endOfInput})
	if !errors.Is(err, ErrNoCommands) || !strings.Contains(seen, "Stopped before") {
		t.Errorf("%v after:\n%s", err, seen)
	}
}

func TestAPipeGetsASearchOnlyWithoutAClient(t *testing.T) {
	testenv.Long(t)
	for pipe, searches := range map[string]bool{"\n\nsh client.sh {testset}\n": false, "\n\n\n": true} {
		t.Run("", func(t *testing.T) {
			t.Parallel()
			f := newProject(t, "printf 'bank> '; read line")
			f.pipe = pipe
			s, seen, err := f.hold(&Draft{})
			if err != nil || strings.Contains(seen, "Try 1") != searches || !strings.Contains(s.Draft.Base, "sh client.sh") {
				t.Errorf("%v after:\n%s", err, seen)
			}
		})
	}
}

func TestNextRecordingGoesOnFromTheDraft(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	_, seen, err := f.hold(&Draft{Base: "setup: mkdir data\nstart: sh bank.sh\n"},
		[2]string{"> ", "go"}, [2]string{"> ", "db"}, [2]string{"~ 10", "@ 21 is 7 on n1"}, [2]string{"want 13", interrupt})
	if !errors.Is(err, context.Canceled) || !strings.Contains(testenv.ReadFile(t, f.path+DraftEnding), "next: go") {
		t.Fatalf("%v:\n%s", err, seen)
	}
	draft, err := ReadDraft(f.path)
	if err != nil {
		t.Fatal(err)
	}
	if _, seen, err = f.hold(draft, [2]string{"want 13", endOfInput}, [2]string{"paxbank> ", endOfInput}); err != nil || !strings.Contains(seen, "21 is 7 on n1") {
		t.Errorf("%v:\n%s", err, seen)
	}
}

func TestDraftThatCannotBeRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), "ann.yaml")
	for _, text := range []string{"{", `{"schema": "other/2"}`, `{"schema": "` + schema + `", "base": "nonsense: 1"}`} {
		testenv.WriteFiles(t, filepath.Dir(path), map[string]string{"ann.yaml" + SessionEnding: text})
		if _, err := ReadDraft(path); err == nil || !strings.Contains(err.Error(), "remove it") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestAnswersAboutLinesAreKept(t *testing.T) {
	keyboard := operator.NewKeyboard(strings.NewReader("perhaps\nn\n"), false)
	defer keyboard.Close()
	lines := []record.Printed{{Balance: 14, Text: "n3: 14 gone", LinePattern: "_ : # gone"}, {LinePattern: "known"}}
	text, err := AskLinePatterns(t.Context(), keyboard, io.Discard, "start: ./bank\nforms: {known: yes}\n", lines)
	if want := "start: ./bank\nforms: {'_ : # gone': no, 'known': yes}\n"; err != nil || text != want {
		t.Errorf("got %q, %v", text, err)
	}
}

func TestNumberedCommands(t *testing.T) {
	offered := []string{"sh a.sh {testset}", "sh b.sh {testset}", "LOG=1 ./node {number}", "python c.py in.csv"}
	for answer, want := range map[string]string{
		"1":             "sh a.sh {testset}",
		"1 {testset}":   "sh a.sh {testset}",
		"4 {testset}":   "python c.py {testset}",
		"2 && 3; 4 1":   "sh b.sh {testset} && LOG=1 ./node {number}; python c.py in.csv 1",
		"2to3 1 && 5 2": "2to3 1 && 5 2",
	} {
		if got := withNumbered(answer, offered); got != want {
			t.Errorf("%s: got %q, want %q", answer, got, want)
		}
	}
}

func TestStepsAndProcessesAddUp(t *testing.T) {
	d := &Draft{Base: "servers: ./node\n"}
	for _, f := range [][2]string{
		{"setup", "rm *.db"}, {"setup", "echo 'b, c'"}, {"process", "./relay: 1"}, {"process", "{start: ./db, ready: 33}"},
		{"process", "./third"},
	} {
		if err := d.changeTyped(f[0], f[1]); err != nil {
			t.Fatal(err)
		}
	}
	c := d.given()
	if words, _ := shell.Argv(c.Setup[0]); words[0] != "sh" {
		t.Errorf("nothing expands %q", words)
	}
	p := c.Processes
	if len(c.Setup) != 2 || len(p) != 3 || p[0].Start != "./relay: 1" || p[1].Port != 33 || p[2].AfterServers {
		t.Errorf("got:\n%s", d.Base)
	}
}

func TestOnlyTheProjectCanBeRead(t *testing.T) {
	f := newFixture(t)
	if err := errors.Join(WriteFile(f.path, "secret"), os.Symlink(f.path, filepath.Join(f.work, "link"))); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"link", f.path, "../002/ann.yaml"} {
		if text, err := ReadIn(f.work, name); err == nil {
			t.Errorf("%s: read %q", name, text)
		}
	}
}

func TestLineThatEndedTheProgramIsNotTypedAgain(t *testing.T) {
	t.Parallel()
	earlier := &transcript.Recording{Typed: []transcript.Typed{{Line: "quit"}}}
	draft := &Draft{Base: `start: sh -c 'printf "> "; read word; echo "got $word"'` + "\n", Recording: earlier}
	if _, seen, err := newFixture(t).hold(draft, [2]string{"Starting again", "more"}); !strings.Contains(seen, "got more") {
		t.Errorf("%v:\n%s", err, seen)
	}
}

func TestUndoForgetsTheLastLine(t *testing.T) {
	typed := []transcript.Typed{{Before: "> ", Line: "go"}, {Before: "done\n> ", Line: "oops"}}
	recording := &transcript.Recording{Typed: typed, After: "what?\n> ", Timings: make([]transcript.Timing, 2)}
	g := &guide{Recorder: &Recorder{Draft: &Draft{Recording: recording}}}
	for _, want := range []string{"> go\ndone\n> ", "> "} {
		err := g.obey(io.Discard, "undo", nil)
		if left := g.Draft.Recording; !errors.Is(err, operator.ErrChanged) || left.Text() != want || len(left.Timings) != len(left.Typed) {
			t.Fatalf("%v, and the recording is %+v", err, left)
		}
	}
	if err := g.obey(io.Discard, "undo", nil); err == nil || errors.Is(err, operator.ErrChanged) {
		t.Errorf("without a line: %v", err)
	}
}

func TestBalancesThatNoSetHasMovedGetAHint(t *testing.T) {
	top, _ := topology.Uniform(1, 1, 30, 10)
	for _, c := range []struct {
		balance      int64
		right, hints bool
	}{{10, false, true}, {10, true, false}, {6, false, false}} {
		printed := transcript.Compared{Right: c.right}
		printed.Item, printed.Balance = 21, c.balance
		g := &guide{Recorder: &Recorder{Run: &transcript.Run{On: []*topology.Topology{top}}, Wrap: strings.Clone}}
		var said strings.Builder
		g.tell(&said, &transcript.Glance{Set: 1, Balances: []transcript.Compared{printed}})
		if strings.Contains(said.String(), "@ set_numbers") != c.hints {
			t.Errorf("%+v:\n%s", c, &said)
		}
	}
}

func TestOnlyPrintedWordsAfterDoneAreAnExample(t *testing.T) {
	d := &Draft{Base: "start: ./client\n", Recording: &transcript.Recording{After: "part1: set 1 (of 2) is over\n"}}
	g := &guide{Recorder: &Recorder{Draft: d}}
	give := func(key, value string) *transcript.Console {
		if err := g.field(io.Discard, nil, key, value); !errors.Is(err, operator.ErrChanged) {
			t.Fatalf("%s: %s: %v", key, value, err)
		}
		return d.given()
	}
	for _, value := range []string{"set 1 (of 2) is over", "set .* is over"} {
		if done := give("done", value).Done; !done.MatchString("set 12 (of 30) is over") {
			t.Errorf("%q became %s, which misses the end of another set", value, done)
		}
	}
	if dir := give("dir", "part1").Dir; dir != "part1" {
		t.Errorf("the directory part1 became %s", dir)
	}
}

func TestAFieldMayBeTypedAsItIsShown(t *testing.T) {
	for typed, want := range map[string]string{
		`'./bank'`: `./bank`, `"./bank a"`: `./bank a`, `'echo ''a'''`: `echo 'a'`, `"grep \d"`: `grep \d`,
		`'[ -d a ]'`: `[ -d a ]`, `'./bank'   # guess: seen`: `./bank`, `'./my bank' 'a'`: `'./my bank' 'a'`,
	} {
		d := &Draft{}
		if err := d.changeTyped("start", typed); err != nil || d.given().Start != want {
			t.Errorf("%s: got %q, %v", typed, d.given().Start, err)
		}
	}
}

func TestWrongBalancesCountAsRead(t *testing.T) {
	top, _ := topology.Uniform(1, 1, 30, 10)
	file, _ := testset.Parse("t.csv", []byte("1,\"(21, 22, 3)\"\n2,\"(23, 24, 4)\"\n"))
	run := &transcript.Run{Sets: []*testset.Set{&file.Sets[0], &file.Sets[1]}, On: []*topology.Topology{top, top}}
	typed := []transcript.Typed{{Before: "> ", Line: "go"}, {Before: "> ", Line: "b 21"}, {Before: "n1: 7\n> ", Line: "go"}, {Before: "> ", Line: "b 23"}}
	for after, want := range map[string]bool{"n1: 2\n> ": true, "> ": false} {
		g := &guide{Recorder: &Recorder{Run: run, Draft: &Draft{}, Wrap: strings.Clone}}
		if got := g.MayEnd(io.Discard, &transcript.Recording{Typed: typed, After: after}); got != want {
			t.Errorf("after %q it may end: %t", after, got)
		}
	}
}

// afterOneSet returns the guide of a person who has typed one command for a set and one for a balance.
func afterOneSet(t *testing.T, balances string) (*guide, *transcript.Recording) {
	top, _ := topology.Uniform(1, 3, 30, 10)
	file, _ := testset.Parse("t.csv", []byte("1,\"(21, 22, 3)\",\"[n1, n2, n3]\"\n2,\"(21, 22, 4)\",\"[n1, n2]\"\n"))
	run := &transcript.Run{Sets: []*testset.Set{&file.Sets[0], &file.Sets[1]}, On: []*topology.Topology{top, top}}
	g := &guide{records: true, Recorder: &Recorder{
		Run: run, Draft: &Draft{Base: "start: ./client\n"}, Wrap: strings.Clone, Path: filepath.Join(t.TempDir(), "a.yaml"),
	}}
	typed := []transcript.Typed{{Before: "> ", Line: "go"}, {Before: "> ", Line: "b 21"}}
	return g, &transcript.Recording{Typed: typed, After: balances + "\n> "}
}

func TestATypedFieldIsSavedAndRestartsOnlyIfItHasTo(t *testing.T) {
	for field, restarts := range map[string]bool{"restart: 'after_crash'": false, "ready: '30s'": true} {
		g, r := afterOneSet(t, "n1: 7, n2: 7, n3: 7")
		(<-g.Answered(r))(io.Discard)

		err := g.Handle(io.Discard, "@ "+field, r)
		if errors.Is(err, operator.ErrChanged) != restarts || g.save() != nil {
			t.Errorf("%s: %v", field, err)
		}
		if draft, _ := os.ReadFile(g.Path + DraftEnding); !strings.Contains(string(draft), field) {
			t.Errorf("the draft lacks %s:\n%s", field, draft)
		}
	}
}

func TestAGuessedSetIsCalledAGuess(t *testing.T) {
	for balances, isGuess := range map[string]bool{"n1: 9, n2: 6, n3: 10": true, "n1: 7, n2: 7, n3: 3": false} {
		g, r := afterOneSet(t, balances)
		var said strings.Builder
		(<-g.Answered(r))(&said)
		if strings.Contains(said.String(), "after set 2") != isGuess || strings.Contains(said.String(), "Set 2 is a guess") != isGuess {
			t.Errorf("%s:\n%s", balances, &said)
		}
	}
}

func TestSetsWithLFNeedAView(t *testing.T) {
	top, _ := topology.Uniform(1, 3, 30, 10)
	file, _ := testset.Parse("t.csv", []byte("1,\"(21, 22, 3)\"\n"))
	run := &transcript.Run{Sets: []*testset.Set{&file.Sets[0]}, On: []*topology.Topology{top}}
	typed := []transcript.Typed{{Before: "> ", Line: "go"}, {Before: "> ", Line: "b 21"}, {Before: "n1: 7\n> ", Line: "views"}}
	for _, c := range []struct {
		needsViews bool
		answer     string
		asks       bool
	}{
		{true, "no such command", true},
		{true, "NEW-VIEW ballot 2 from n2", false},
		{false, "no such command", false},
	} {
		g := &guide{Recorder: &Recorder{Run: run, Draft: &Draft{}, Wrap: strings.Clone, NeedsViews: c.needsViews}}
		r := &transcript.Recording{Typed: typed, After: c.answer + "\n> "}
		var said strings.Builder
		if mayEnd := g.MayEnd(&said, r); mayEnd == c.asks || strings.Contains(said.String(), "shows the views") != c.asks {
			t.Errorf("%+v: it may end: %t, and says %q", c, mayEnd, said.String())
		}
		if !g.MayEnd(io.Discard, r) {
			t.Errorf("%+v: the second Ctrl-D does not end it", c)
		}
	}
}
