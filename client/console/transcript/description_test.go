package transcript

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

func parseSets(t *testing.T, text string) *testset.File {
	t.Helper()
	file, err := testset.Parse("t.csv", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestMistakesInADescription(t *testing.T) {
	for text, want := range map[string]string{
		"servers: s {id}":          "there is no placeholder {id}",
		"servers: s {port}":        "needs the port of the first node",
		"servers: {dir: x}":        "servers lacks start",
		"testset: a/../../t.csv":   "inside the project",
		"read_from: /var/log/x":    "inside the project",
		"read_from: servers":       "needs `servers`",
		"ask: ['@{node} db']":      "names no process",
		"processes: {../x: y}":     "cannot name a process",
		"port: 70000":              "from 1 to 65535",
		"type: {fail: x}":          "needs a transfer",
		"timeout: 5s":              "needs on_timeout",
		"outcome: '(?P<from>\\d)'": "needs a group (?P<to>",
	} {
		if _, err := ParseConsole("c", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func TestPlaceholders(t *testing.T) {
	got := parse(t, "port: 5001").OfNode(topology.Default(), "n5").Fill("{node} {number-1} {port+30} {cluster} {member} {members} {ports} {other}")
	if got != "n5 4 5035 2 2 4,5,6 5004,5005,5006 {other}" {
		t.Error(got)
	}
}

func TestRestrict(t *testing.T) {
	const own = "servers: s\nprocesses: {p: q}\nstart: c {testset}\nreplicas: &x one\nnext: *x\ndeadline: 1h\nsettle: 100ms\nopen_ports: 443\n"
	for suite, want := range map[string]string{
		"": "false 1m0s 1s [] true false, 4 notes",
		"replicas: one\ndeadline: 5s\nopen_ports: 5001-5002\nrestart: after_crash\nview: VIEW": "true 5s 1s [5001 5002] false true, 3 notes",
	} {
		text, notes, err := Restrict("own", []byte(own), []byte(suite))
		if err != nil {
			t.Fatal(err)
		}
		c := parse(t, string(text))
		if got := fmt.Sprintf("%t %s %s %v %t %t, %d notes", c.OneReplica, c.Deadline, c.Settle, c.OpenPorts, c.RestartEachSet, c.ShowsViews(), len(notes)); got != want {
			t.Errorf("%q: got %s, want %s", suite, got, want)
		}
		if c.Next != "one" || c.OpenPorts == nil || !c.Processes[0].AfterServers {
			t.Errorf("%q: got\n%s", suite, text)
		}
	}
	if text, notes, err := Restrict("own", []byte("deadline: 2s"), nil); err != nil || notes != nil || parse(t, string(text)).Deadline != 2*time.Second {
		t.Errorf("a stricter description: %s, %v, %v", text, notes, err)
	}
}

func TestCalibrationHasTheFormOfTheCourse(t *testing.T) {
	top, err := topology.Uniform(2, 2, 20, 10)
	if err != nil {
		t.Fatal(err)
	}
	for given, want := range map[string]string{
		"5,6,1\n":       "1,2,3\n11,12,4\n",
		"(5, 6, 1)\r\n": "(1, 2, 3)\r\n(11, 12, 4)\r\n",
		`7,"(5,6,1)","[S1,S4]","[S1, S4]"`: `1,"(1,2,3)","[S1,S2,S3,S4]","[S1, S3]"` + "\n" + `,"(11,12,4)",,` + "\n" +
			`2,"(3,4,7)","[S1,S2,S3,S4]","[S1, S3]"` + "\n" + `,"(13,14,8)",,` + "\n",
		"Set;Transactions\n3;F(n1)\n3;(5, 6, 1)\n4;(5, 6, 1)\n": "Set;Transactions\n1;(1, 2, 3)\n1;(11, 12, 4)\n2;(3, 4, 7)\n2;(13, 14, 8)\n",
	} {
		if c, err := NewCalibration(parseSets(t, given), []byte(given), top, false); err != nil || string(c.File(&Console{})) != want {
			t.Errorf("%q: got %q, %v", given, c.File(&Console{}), err)
		}
	}
}

func TestReadsOutcomesAndSpeed(t *testing.T) {
	c := parse(t, `read: 'read (?P<item>\d+): (?:(?P<balance>\d+)|failed)'
outcome: '(?P<from>\d+) to (?P<to>\d+) (?P<outcome>.*)'
performance: ['\d+ txn/s', 'latency .*']`)
	file := parseSets(t, "1,\"(1, 2, 3)\"\n,\"(3, 4, 30)\"\n,\"(5, 6, 9)\"\n,\"(5, 6, 9)\"\n,(7)\n,(8)\n")
	text := "1 to 2 aborted\n1 to 2 OK\n3 to 4 not committed\n5 to 6 ok\n5 to 6 failed\nread 7: 10.0\nread 8: failed\n12 txn/s\nlatency   3ms\n"
	r := (&Bank{}).Record(c, &file.Sets[0], topology.Default(), []Part{{Text: text, Line: 1}})
	got := r.Console.Performance
	for _, a := range r.Console.Answers {
		got += fmt.Sprintf("; %d %s %d", a.Command, a.Outcome, a.Value)
	}
	if want := "12 txn/s, latency 3ms; 0 committed 0; 1 failed 0; 4 value 10; 5 failed 0"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestOutcomeIsQuotedByItsRequestID(t *testing.T) {
	lines := said([]Part{{Text: "request #90 sent: (1, 2, 3.00)\nrequest #90 refused\nrequest #91 failed\n"}}, &parseSets(t, "1,\"(1, 2, 3)\"\n").Sets[0], (&Console{}).names(topology.Default()))
	if len(lines) != 1 || lines[0].Text != "request #90 refused" {
		t.Error(lines)
	}
}

// A number that is taken for the balance of another item would fail every set of a right bank.
func TestCalibrationFindsStrayBalances(t *testing.T) {
	top := topology.Default()
	c, err := NewCalibration(&testset.File{}, nil, top, true)
	if err != nil {
		t.Fatal(err)
	}
	for stray, field := range map[string]string{"5: 10": "", "411: 7": "", "5: 4": "balance"} {
		text := "n1: " + stray + "\n"
		for item, balance := range serialBalances(&c.Sets[1], top) {
			owner, _ := top.Items.Cluster(item)
			for _, n := range top.Clusters[owner].Nodes {
				text += fmt.Sprintf("%s: {%d: %d}\n", n.ID, item, balance)
			}
		}
		parts := []Part{{Text: text, Asked: true}}
		if defect := cmp.Or(c.Compare(&Console{}, 1, parts).Defect, &Defect{}); defect.Field != field {
			t.Errorf("%s: %v", stray, defect)
		}
		if r := (&Bank{}).Record(&Console{}, &c.Sets[1], top, parts); ShowsItRan(&r) != (stray == "5: 10") {
			t.Errorf("%s: a fresh set shows that it ran: %t", stray, ShowsItRan(&r))
		}
	}
}

func TestOnlyARightNewBalanceShowsThatACalibrationRan(t *testing.T) {
	c, err := NewCalibration(&testset.File{}, nil, topology.Default(), false) // it begins with (411, 412, 3)
	if err != nil {
		t.Fatal(err)
	}
	for answer, want := range map[string]bool{
		"n1: {411: 7}":           true,
		"holder 412 @ R1 ~ 13":   true,
		"n1: {411: 10, 412: 10}": false,
		"n1: {411: 5}":           false,
		"n1: {5: 0}":             false,
	} {
		if got := c.Shows(&Console{}, 0, []Part{{Text: answer + "\n", Asked: true}}); got != want {
			t.Errorf("%q shows that the set ran: %t", answer, got)
		}
	}
}
