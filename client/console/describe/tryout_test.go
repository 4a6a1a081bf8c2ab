package describe

import (
	"errors"
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/supervisor"
	"paxbank/client/console/transcript"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

func describe(t *testing.T, text string) (*transcript.Console, *topology.Topology) {
	c, err := transcript.ParseConsole("", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	bank, _ := topology.Uniform(1, 1, 30, 10)
	return c, bank
}

func TestVerdicts(t *testing.T) {
	steps := stepsOf(describe(t, "setup: a\nprocesses: {relay: b}\nservers: c\nstart: d\n"))
	const setup, relay, server, client, long = 0, 1, 2, 3, 5 * time.Second
	const works, open = "works", "open"
	for want, changes := range map[string][]func(*state){
		open: {
			func(s *state) {},
			func(s *state) { s.elapsed, s.works = 2*Limit, true },
			func(s *state) { s.asking = steady / 2 },
			func(s *state) { s.end, s.idle = ".", long },
			func(s *state) { s.asking, s.idle, s.bank.Seen = long, long, 1 },
		},
		works: {
			func(s *state) { s.asking = long },
			func(s *state) { s.end, s.idle = ">", long },
			func(s *state) { s.asking, s.processes[relay].exit = long, sandbox.Success },
		},
		"The setup command failed (exit status 1)": {
			func(s *state) { s.processes = []process{{exit: "exit status 1"}} },
		},
		"The process `relay` failed (exit status 1)": {func(s *state) { s.asking, s.processes[relay].exit = long, "exit status 1" }},
		"The client waits for input, but the programs listen on 1 port, and the bank has 9 nodes": {
			func(s *state) { s.asking, s.bank.Seen = standstill, 1 },
			func(s *state) { s.end, s.idle, s.bank.Seen = ">", standstill, 1 },
		},
		"Server n1 ended": {
			func(s *state) { s.asking, s.processes[server].exit = long, sandbox.Success },
			func(s *state) { s.processes[server].exit, s.processes[client].exit = sandbox.Success, "exit status 1" },
		},
		"The sandbox has stopped all processes (killed). The suite's `limits` can allow more": {
			func(s *state) {
				s.processes, s.sandboxErr = s.processes[:client], &supervisor.EndedError{How: "killed"}
			},
		},
		"Server n1 crashed": {func(s *state) { s.asking, s.processes[server].crashed = long, true }},
		"Server n1 did not start (no c)": {
			func(s *state) { s.processes, s.startErr = s.processes[:server], errors.New("no c") },
		},
		"The client crashed":                            {func(s *state) { s.asking, s.processes[client].crashed = long, true }},
		"The client ended before it asked for input":    {func(s *state) { s.processes[client].exit = sandbox.Success }},
		"The client did not ask for input within 20 s":  {func(s *state) { s.idle, s.elapsed = standstill, standstill }},
		"The client did not ask for input within 600 s": {func(s *state) { s.elapsed, s.works = operator.MaxStart, true }},
		"The client did not ask for input within 90 s":  {func(s *state) { s.elapsed = Limit }},
	} {
		for i, change := range changes {
			s := state{processes: make([]process, len(steps)), elapsed: long, bank: Bank{Seen: 9, nodes: 9, Sight: "the programs listen on 1 port"}}
			s.processes[setup].exit = sandbox.Success
			change(&s)

			got := open
			if failure, decided := judge(steps, s); failure != nil {
				got = failure.Reason
			} else if decided {
				got = works
			}
			if got != want {
				t.Errorf("%s, case %d: got %s", want, i+1, got)
			}
		}
	}
}

func TestWhatShowsThatServersHaveComeUp(t *testing.T) {
	testenv.NeedLinux(t)
	type endpoints = supervisor.Endpoints
	port, connection := endpoints{Ports: 1}, endpoints{Connected: 1}
	const client, servers, process = "start: c\n", "servers: s\nstart: c\n", "processes: {p: p}\nstart: c\n"
	bank, _ := topology.Uniform(1, 3, 30, 10)
	for name, c := range map[string]struct {
		description string
		ofSteps     []endpoints
		all         endpoints
		want        string // "" if they are up
	}{
		"each listens":            {servers, []endpoints{port, port, port, {}}, endpoints{Ports: 3}, ""},
		"each has a connection":   {servers, []endpoints{connection, connection, connection, port}, endpoints{Ports: 1, Connected: 3}, ""},
		"two only run":            {servers, []endpoints{port, {}, {}, {Ports: 10}}, endpoints{Ports: 11}, "1 of the 3 servers came up (not n2, n3)"},
		"the client has them":     {client, []endpoints{{Ports: 3}}, endpoints{Ports: 3}, ""},
		"the client has none":     {client, []endpoints{{}}, endpoints{}, "the programs listen on 0 ports"},
		"a script has left them":  {process, []endpoints{{}, {}}, endpoints{Ports: 1, Connected: 3}, ""},
		"a process is one server": {process, []endpoints{port, connection}, endpoints{Ports: 1, Connected: 1}, "the programs listen on 1 port"},
		"ports of the accounts":   {process, []endpoints{port, {Ports: 10}}, endpoints{Ports: 11}, "the programs listen on 11 ports (the client on 10 of them)"},
	} {
		console, _ := describe(t, c.description)
		b := bankOf(stepsOf(console, bank), 3, func(step int) endpoints { return c.ofSteps[step] }, c.all)
		if b.isUp() != (c.want == "") || !b.isUp() && b.Sight != c.want {
			t.Errorf("%s: got %+v", name, b)
		}
	}
}

func TestTheLogWithAnErrorIsQuoted(t *testing.T) {
	q := InWrittenFiles(fstest.MapFS{
		"a.log.txt":      {Data: []byte("started\n")},
		"accounts.txt":   {Data: []byte("failed: 0\n")},
		"logs/b.txt.txt": {Data: []byte("error of last week\n" + strings.Repeat("fine\n", 100) + "FATAL no peers\n")},
	})
	if q.File != "logs/b.txt" || strings.Join(q.Lines, "|") != "FATAL no peers" {
		t.Errorf("got %+v", q)
	}
}

func TestRealProcesses(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	for name, c := range map[string]struct{ script, want string }{
		"a prompt without a server": {"read line", "waits for input, but the programs listen on 0 ports"},
		"a log":                     {"echo starting; echo FATAL no peers >run.log; exit 1", "written into run.log:\n    FATAL no peers\nThe whole log: "},
		"its output before a log":   {"echo cannot bind; echo error later >run.log; exit 1", ":\n    cannot bind\n"},
		"no link, pipe or binary file": {
			`echo error outside >../outside; ln -s ../outside a.log; mkfifo b.log; printf 'error\0' >c.log; exit 3`,
			"The client failed (exit status 3) before it asked for input.",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := operator.Options{Name: "t.csv", Dir: t.TempDir(), Logs: t.TempDir(), Project: t.TempDir()}
			o.Console, o.Topology = describe(t, "start: sh bank.sh\n")
			testenv.WriteFiles(t, o.Project, map[string]string{"bank.sh": c.script})

			_, err := Start(t.Context(), o)
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v", err)
			}
			if files, _ := os.ReadDir(o.Project); len(files) != 1 {
				t.Errorf("the project now has %v", files)
			}
		})
	}
}

func TestAServerOnAUnixSocketIsSeen(t *testing.T) {
	testenv.NeedLinux(t)
	testenv.Long(t)
	testenv.Need(t, "python3")
	o := operator.Options{Name: "t.csv", Dir: t.TempDir(), Logs: t.TempDir(), Project: t.TempDir()}
	o.Console, o.Topology = describe(t, "servers: python3 node.py\nstart: sh -c 'read line'\n")
	testenv.WriteFiles(t, o.Project, map[string]string{
		"node.py": "import socket\ns = socket.socket(socket.AF_UNIX)\ns.bind('n1')\ns.listen()\ns.accept()\n",
	})
	if bank, err := Start(t.Context(), o); err != nil || bank.Seen != 1 {
		t.Errorf("got %+v, %v", bank, err)
	}
}
