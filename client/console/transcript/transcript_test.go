package transcript

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// balances returns what was read of a set, as node/item=balance in order.
func balances(c *Console, text string, set int, sets ...int) string {
	var all []string
	for _, b := range c.Read(c.Split(text, sets, topology.Default())[set], topology.Default()).Balances {
		all = append(all, fmt.Sprintf("%s/%d=%d", b.Node, b.Item, b.Balance))
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

// The usual forms of output need no description.
func TestRead(t *testing.T) {
	const want = "n1/21=8 n1/700=12 n2/21=8 n2/700=12"
	for name, text := range map[string]string{
		"PrintBalance": "PrintBalance(21)\nn1 : 8, n2 : 8\nPrintBalance(700)\nn1 : 12, n2 : 12\n",
		"one line":     "PrintBalance(21)  n1 : 8, n2 : 8\nPrintBalance(700)  n1 : 12, n2 : 12\n",
		"table":        "PrintDB\n Item | n1 | n2\n------+----+----\n   21 |  8 |  8\n  700 | 12 | 12\n",
		"box":          "+------+----+----+\n| Item | S1 | S2 |\n+------+----+----+\n| 21   | 8  | 8  |\n| 700  | 12 | 12 |\n+------+----+----+\n",
		"blanks":       "Data item   Node 1   Node 2\n21          8        8\n700         12       12\n",
		"tabs":         "ID\tn1\tn2\n21\t8\t8\n700\t12\t12\n",
		"turned":       "Server  21  700\nS1      8   12\nS2      8   12\n",
		"two tables":   " Item | n1    Item | n2\n------+----  ------+----\n   21 |  8      21 |  8\n  700 | 12     700 | 12\n",
		"by node":      "Server S1:\n  21: 8\n  700: 12\nServer S2:\n  21: 8\n  700: 12\n",
		"dictionary":   "n1: {21: 8, 700: 12}\nn2: {21: 8, 700: 12}\n",
		"Python":       "S1 -> {'21': 8, '700': 12}\nS2 -> {'21': 8, '700': 12}\n",
		"tuples":       "Server S1: [(21, 8), (700, 12)]\nServer S2: [(21, 8), (700, 12)]\n",
		"sentences":    "Server 1: balance of item 21 is 8\nServer 1: balance of item 700 is 12\nServer 2: balance of item 21 is 8\nServer 2: balance of item 700 is 12\n",
		"colours":      "\x1b[1mPrintBalance(21)\x1b[0m n1 : \x1b[32m8\x1b[0m, n2 : 8\r\nPrintBalance(700) n1 : 12, n2 : 12\r\n",
		"last counts":  "PrintBalance(21) n1 : 10, n2 : 10\nPrintBalance(21) n1 : 8, n2 : 8\nPrintBalance(700) n1 : 12, n2 : 12\n",
		"with a log":   "2025/11/02 10:15:01 starting 9 servers\n[n1] elected leader, ballot: 3\nPrintBalance(21) n1 : 8 n2 : 8\nn1: 3 messages sent\n2025/11/02 10:15:03 done\nPrintBalance(700) n1 : 12, n2 : 12\n",
	} {
		if got := balances(&Console{}, text, 1, 1); got != want {
			t.Errorf("%s: got  %s\nwant %s", name, got, want)
		}
	}
}

func TestSetsOfATranscript(t *testing.T) {
	text := "PrintBalance(21) n1 : 99\nProcessing Set 1\nPrintBalance(21) n1 : 8\n=== Set 2 (line 3) ===\nPrintBalance(21) n1 : 7\nSet 2 has ended\nPrintBalance(22) n1 : 6\nset number: 5\n"
	got := ""
	for _, set := range []int{1, 2, 5} {
		got += balances(&Console{}, text, set, 1, 2, 5) + "; "
	}
	if got != "n1/21=8; n1/21=7 n1/22=6; ; " {
		t.Errorf("got %s", got)
	}
}

func TestConsole(t *testing.T) {
	c, err := ParseConsole("console.yaml", []byte("set: '>> test (\\d+)'\nnode: 'machine (\\w+)'\nbalance: 'acct (?P<item>\\d+) holds (?P<balance>-?\\d+)'\n"))
	if err != nil {
		t.Fatal(err)
	}
	if got := balances(c, ">> test 2\nmachine S2\nacct 21 holds 8\nacct 700 holds 12, acct 701 holds 1\nn1 : 5\n", 2, 1, 2); got != "n2/21=8 n2/700=12 n2/701=1" {
		t.Errorf("got %s", got)
	}
	for text, want := range map[string]string{
		"sets: x":           `c:1: the console has no field "sets"; it may have build, start, `,
		"\nset: '('":        "c:2: set: error parsing regexp",
		"set: Set":          "c:1: set: put what is to be read in parentheses",
		"balance: '(\\d+)'": "c:1: balance: name the balance",
		"prompt: '.*'":      "c:1: prompt: the pattern matches everything",
		"ask: PrintDB":      "c:1: ask must be a non-empty list",
		"ask: [[a, [b]]]":   "c:1: ask must be what is typed on one line",
		"answers: {'(': x}": "c:1: answers: error parsing regexp",
		"first_set: x":      "c:1: first_set must be one of typed, runs",
		"deadline: 2":       "c:1: deadline must be a time",
	} {
		if _, err := ParseConsole("c", []byte(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

// What was typed says which set, command, item and node an output belongs to.
func TestTyped(t *testing.T) {
	menu, err := ParseConsole("c", []byte("prompt: 'Choice: '\nnext: 1\nask: [2, [3, '{item}']]\nreplicas: one\n"))
	if err != nil {
		t.Fatal(err)
	}
	const text = "1) next 2) db 3) balance\r\nChoice: 1\r\nrunning set 7\r\n" +
		"Choice: 3\r\nAccount id: 21\r\nServer 1: 8\r\nServer 2: 8\r\nChoice: 3\r\nAccount id: 700\r\nbalance is 12\r\nChoice: 1\r\n" +
		"Choice: 2\r\nItem  S1\r\n22    7\r\nChoice: "
	if got := balances(menu, text, 1, 1, 2) + "; " + balances(menu, text, 2, 1, 2); got != "/700=12 n1/21=8 n2/21=8; n1/22=7" {
		t.Errorf("menu: got %s", got)
	}
	enter, err := ParseConsole("c", []byte("prompt: '^cmd> '\nnext: Enter\nfirst_set: runs\nask: ['PrintDB {node}']\n"))
	if err != nil {
		t.Fatal(err)
	}
	const shell = "set 1\ncmd> PrintDB S2\n21 = 8\ncmd> PrintDB n3\n21 = 9\ncmd> \nset 2\ncmd> PrintDB n1\n21 = 7\ncmd> "
	if got := balances(enter, shell, 1, 1, 2) + "; " + balances(enter, shell, 2, 1, 2); got != "n2/21=8 n3/21=9; n1/21=7" {
		t.Errorf("shell: got %s", got)
	}
}

func TestViews(t *testing.T) {
	c, err := ParseConsole("c", []byte(`view: 'NEW-VIEW <(?P<ballot>\d+), (?P<leader>\w+)>( seen by (?P<node>\w+))?'`))
	if err != nil {
		t.Fatal(err)
	}
	text := "NEW-VIEW <1, S1> seen by n2\nNEW-VIEW <1, S1> seen by n3\nNEW-VIEW <2, S5>\n"
	shown := c.Read([]Part{{Text: text}}, topology.Default())
	if got := fmt.Sprint(shown.Views); got != "[{c1 1 n1 0 0 [] [n2 n3]} {c2 2 n5 0 0 [] []}]" {
		t.Errorf("got %s", got)
	}
}

func TestRecord(t *testing.T) {
	top := topology.Default()
	file, err := testset.Parse("t.csv", []byte("1,\"(21, 3700, 2)\",\n,\"(22, 23, 99)\",\n,F(n2),\n,\"(24, 25, 1)\",\n"))
	if err != nil {
		t.Fatal(err)
	}
	rows, err := testset.ParseExpected("e.csv", []byte("Set Number,Check,Target,Expected,Points\n1,outcome,*,committed,9\n1,balance,21,8,2\n1,balance,24@n2,10,1\n1,views,c1,1,4\n"))
	if err != nil {
		t.Fatal(err)
	}
	const all = "PrintBalance(21) n1 : 8, n2 : 8, n3 : 8\nPrintBalance(3700) n4 : 12, n5: 12, n6: 12\nPrintBalance(24) n1 : 9, n2 : 10, n3 : 9\nPrintBalance(25) n1 : 11, n3 : 11\n"
	for text, want := range map[string]string{
		all:                                       "pass 3/3",
		all + "PrintBalance(24) n2 : 9\n":         "fail 2/3: item 24 is 9 on n2, want 10; line 5",
		all + "PrintBalance(21) n3 : 10\n":        "fail 0/3: item 21 is 10 on n3, want 8; line 5",
		all + "PrintBalance(22) n1 : -89\n":       "fail 0/3: item 22 is -89 on n1, want 10; line 5",
		all + "PrintBalance(24) n1 : 1, n3 : 1\n": "fail 0/3: item 24 is 1 on n1 n3, want 9; line 5",
		"PrintBalance(21) n1 : 8\n":               "unknown 0/3: no balance of item 21 was found on n3",
		"panic: no such file\n":                   "unknown 0/3: no balance of item 21 was found on n1 n3",
	} {
		c := &Console{}
		set := (&Bank{}).Record(c, &file.Sets[0], top, []Part{{Text: text, Line: 1}})
		v := judge.Set(&set, rows)
		got := fmt.Sprintf("%s %g/%g", v.Verdict, v.Score, v.MaxScore)
		if v.Verdict != result.Pass {
			got += ": " + v.Checks[0].Message
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s\ngot  %s\nwant %s", text, got, want)
		}
	}
}

// With kept balances, a wrong balance counts once: the next set starts from it.
func TestKeptBalances(t *testing.T) {
	top := topology.Default()
	file, err := testset.Parse("t.csv", []byte("1,\"(21, 22, 2)\",\n2,\"(21, 22, 2)\",\n"))
	if err != nil {
		t.Fatal(err)
	}
	c, bank := &Console{OneReplica: true}, &Bank{Keep: true}
	for i, step := range []struct {
		text string
		want result.Verdict
	}{{"PrintBalance(21) n1: 7\nPrintBalance(22) n1: 12\n", result.Fail}, {"PrintBalance(21) n1: 5\nPrintBalance(22) n1: 14\n", result.Pass}} {
		set := bank.Record(c, &file.Sets[i], top, []Part{{Text: step.text, Line: 1}})
		if v := judge.Set(&set, nil); v.Verdict != step.want {
			t.Errorf("set %d: %s, want %s: %+v", i+1, v.Verdict, step.want, v.Checks)
		}
		bank.Ended(&set)
	}
}

// FuzzRead: any text is read without a panic, and every balance is in the text.
func FuzzRead(f *testing.F) {
	f.Add("PrintBalance(21) n1 : 8\n Item | n1\n 21 | 8\nServer n1: {1: 2}")
	f.Add("\x1b[1m| Item |\r\n|||\n\xff")
	menu, err := ParseConsole("c", []byte("prompt: 'Choice: '\nnext: 1\nask: [2, [3, '{item}']]\nview: '(?P<ballot>view.*)'\n"))
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, c := range []*Console{{}, menu} {
			for _, parts := range c.Split(text, []int{1, 2}, topology.Default()) {
				for _, b := range c.Read(parts, topology.Default()).Balances {
					if _, ok := topology.Default().Items.Cluster(b.Item); !ok || b.Line < 1 || b.Line > strings.Count(text, "\n")+1 {
						t.Fatalf("read %+v", b)
					}
				}
			}
		}
	})
}

// What a program prints about a transfer is kept, but no tables, and a set of which it says nothing may not
// have been run.
func TestSaid(t *testing.T) {
	top := topology.Default()
	file, err := testset.Parse("t.csv", []byte("1,\"(21, 22, 2)\",\n,\"(23, 24, 99)\",\n,\"(25, 26, 1)\",\n,\"(25, 26, 1)\",\n"))
	if err != nil {
		t.Fatal(err)
	}
	c, err := ParseConsole("c", []byte("prompt: '> '\nnext: x\nask: ['b {item}']\n"))
	if err != nil {
		t.Fatal(err)
	}
	balances := Part{Text: "PrintBalance(21) n1: 10 n2: 10 n3: 10\n(21, 22, 2) committed\n", Line: 9, Asked: true}
	for text, want := range map[string]string{
		"x\r\n1: (21, 22, 2)   aborted: no leader\r\nS1 log 21 22 2\r\ntxn 23 24 99\r\n(25, 26, 1) committed\r\n> ": "[{0 2 1: (21, 22, 2) aborted: no leader} {1 4 txn 23 24 99}] fail 1: (21, 22, 2)   aborted: no leader",
		"x\r\n\r\nPlease type n.\r\n> ": "[] unknown Please type n.",
		"x\r\n> ":                       "[] unknown ",
	} {
		parts, bank := []Part{{Text: text, Line: 1}, balances}, &Bank{}
		set := bank.Record(c, &file.Sets[0], top, parts)
		if !bank.Unchanged(&set) {
			t.Errorf("%q: a balance has changed", text)
		}
		set.Console.NoEffect = &record.NoEffect{Typed: "x", Answer: c.Answer(parts), Since: 1}
		if got := fmt.Sprintf("%v %s %s", set.Console.Said, judge.Set(&set, nil).Verdict, set.Console.NoEffect.Answer); got != want {
			t.Errorf("%q\ngot  %s\nwant %s", text, got, want)
		}
	}
}

// A prompt that names the next set does not take the tables of this one.
func TestOfferedSets(t *testing.T) {
	short := strings.NewReplacer("|", "\n", "ONE", "PrintBalance(21) n1: 8", "TWO", "PrintBalance(22) n1: 7", "ASK", "Press Enter to process set")
	for name, text := range map[string]string{
		"with headings":         "ASK 1|Processing set 1|ASK 2|ONE|Processing set 2|TWO",
		"repeated prompt":       "ASK 1|ASK 2|ONE|ASK 2|TWO",
		"only prompts":          "ASK 1|ONE|ASK 2|TWO",
		"tables after the end":  "ASK 1|Set 1 done|ASK 2|ONE|Set 2 done|TWO",
		"tables before the end": "ASK 1|ONE|Set 1 done|ASK 2|TWO|Set 2 done",
		"both on one line":      "Set 1 done. ASK 2|ONE|Set 2 done. Press Enter to leave|TWO",
		"time after the tables": "ASK 1|ONE|Set 1 took 3 s|ASK 2|TWO|Set 2 took 3 s",
		"a set without tables":  "ASK 7|Set 7 done|ASK 1|ONE|Set 1 done|ASK 2|TWO|Set 2 done",
		"looking back":          "Running set 1|ONE|Running set 2 (set 1 done)|TWO",
		"question":              "Run set 1? y|Run set 2? n|ONE|Run set 2? y|TWO",
	} {
		text = short.Replace(text)
		if got := balances(&Console{}, text, 1, 7, 1, 2) + "; " + balances(&Console{}, text, 2, 7, 1, 2); got != "n1/21=8; n1/22=7" {
			t.Errorf("%s: got %s", name, got)
		}
	}
}

// With kept balances, too, a node that is down learns nothing.
func TestDownNodeKeepsItsBalances(t *testing.T) {
	const down = `"[n1, n2]"` + "\n"
	file, err := testset.Parse("t.csv", []byte(`1,"(21, 22, 2)","[n1, n2, n3]"`+"\n"+`2,"(21, 23, 2)",`+down+`3,"(21, 23, 2)",`+down))
	if err != nil {
		t.Fatal(err)
	}
	top := topology.Default()
	run := Run{Sets: []*testset.Set{&file.Sets[0], &file.Sets[1], &file.Sets[2]}, On: []*topology.Topology{top, top, top}, Keep: true, Semantics: setting.Lenient}
	const output = `Set 1
n1: {21: 8, 22: 12}
n2: {21: 8, 22: 12}
n3: {21: 8, 22: 12}
Set 2
n1: {21: 6, 23: 12}
n2: {21: 6, 23: 12}
n3: %s
Set 3
n1: {21: 4, 23: 14}
n2: {21: 4, 23: 14}
n3: %s
`
	for _, c := range []struct{ second, third, want string }{
		{"{21: 8, 23: 10}", "{21: 8, 23: 10}", "[pass pass pass]"},
		{"down", "{21: 8, 23: 10}", "[pass pass pass]"},
		{"{21: 6, 23: 12}", "{21: 4, 23: 14}", "[pass fail fail]"},
		{"{21: 8, 23: 12}", "{21: 8, 23: 12}", "[pass fail pass]"},
	} {
		var got []result.Verdict
		for _, set := range run.Read(&Console{}, fmt.Sprintf(output, c.second, c.third)) {
			got = append(got, judge.Set(&set, nil).Verdict)
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("n3 shows %s and %s: %v, want %s", c.second, c.third, got, c.want)
		}
	}
}

// An item that is not shown counts as unchanged, but not one with a number that is no balance.
func TestUnreadBalanceIsNotUnchanged(t *testing.T) {
	file, err := testset.Parse("t.csv", []byte("1,\"(21, 22, 20)\",\n"))
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]result.Verdict{
		"n3: {22: 10}":               result.Pass,
		"n3: {21: 10.5, 22: 10}":     result.Unknown,
		"n3: {21: 10.5}\nn3: 21: 10": result.Pass,
	} {
		r := (&Bank{}).Record(&Console{}, &file.Sets[0], topology.Default(), []Part{{Text: "n1: {21: 10, 22: 10}\nn2: {21: 10, 22: 10}\n" + text}})
		if v := judge.Set(&r, nil); v.Verdict != want {
			t.Errorf("%q: got %+v, want %s", text, v, want)
		}
	}
}

func TestLineThatNamesASetIsReadToo(t *testing.T) {
	for name, c := range map[string]struct{ description, text string }{
		"in front":         {"{}", "[Set 1] n1: {21: 8}\n[Set 2] n1: {21: 7}\n"},
		"behind":           {"{}", "n1: {21: 8} (set 1)\nn1: {21: 7} (set 2)\n"},
		"with the node":    {"{}", "Node n1 after executing set 1\n21: 8\nNode n1 after executing set 2\n21: 7\n"},
		"with the item":    {"{}", "Set 1, item 21\nn1: 8\nSet 2, item 21\nn1: 7\n"},
		"above a table":    {"{}", "Set 1 | Item | n1\nx | 21 | 8\nSet 2 | Item | n1\nx | 21 | 7\n"},
		"around an offer":  {"{}", "Set 1\nn1: {21: 8} Press Enter for set 2: n1: {21: 7}\n"},
		"before the next":  {"{}", "Set 1\nn1: {21: 8}, starting set 2\nn1: {21: 7}\n"},
		"without balances": {"{}", "Set 1: 3 transfers on n2\nn1: {21: 8}\nSet 2: (21, 22, 3) [n1, n2]\nn1: {21: 7}\n"},
		"by a pattern":     {`set: 'Step (\d+)'`, "Step 1 n1: {21: 8}\nStep 2 n1: {21: 7}\n"},
		"in a prompt":      {`{set: '^(\d+)>', prompt: '> ', ask: ['b {item}']}`, "1> b 21\nn1: 8\n2> b 21\nn1: 7\n"},
	} {
		console, err := ParseConsole("c", []byte(c.description))
		if err != nil {
			t.Fatal(err)
		}
		if got := balances(console, c.text, 1, 1, 2) + "; " + balances(console, c.text, 2, 1, 2); got != "n1/21=8; n1/21=7" {
			t.Errorf("%s: got %s", name, got)
		}
	}
}

func TestLineThatLooksLikeAnOutcomeMayBeARead(t *testing.T) {
	c, err := ParseConsole("c", []byte(`{outcome: '(?P<from>\d+) (?P<to>\S+): (?P<outcome>.*)', read: '(?P<item>\d+) \S+: ok (?P<balance>\d+)'}`))
	if err != nil {
		t.Fatal(err)
	}
	set := &parseSets(t, "1,\"(21, 22, 2)\",\n,(21),\n").Sets[0]
	got, _ := c.answers([]Part{{Text: "21 -: ok 8\n21 22: ok 2\n"}}, set, topology.Default())
	if len(got) != 2 || got[1].Value != 8 {
		t.Errorf("got %+v", got)
	}
}

func TestARuleIsNoAnswer(t *testing.T) {
	c := &Console{}
	if got := c.Answer([]Part{{Text: "\n======\nNo leader\n======\n"}}); got != "No leader" {
		t.Errorf("got %q", got)
	}
}
