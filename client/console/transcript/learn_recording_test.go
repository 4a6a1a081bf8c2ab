package transcript

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

func twoSetRun(t *testing.T) *Run {
	top, file := topology.Default(), parseSets(t, "1,\"(21, 22, 2)\",\n2,\"(31, 32, 3)\",\n")
	return &Run{Sets: []*testset.Set{&file.Sets[0], &file.Sets[1]}, On: []*topology.Topology{top, top}}
}

// session has what is printed and typed, in turn.
func session(text string) *Recording {
	turns := strings.Split(strings.NewReplacer("A!", "n1: 8, n2: 8, n3: 8\n", "B!", "n1: 7, n2: 7, n3: 7\n").Replace(text), "|")
	r := &Recording{After: turns[len(turns)-1]}
	for pair := range slices.Chunk(turns[:len(turns)-1], 2) {
		r.Typed = append(r.Typed, Typed{pair[0], pair[1]})
	}
	return r
}

func TestWithoutAReplayNothingIsLeftOut(t *testing.T) {
	r := session("> |connect|> |go|> |sync|> |b 21|A!> |clear|> |go|> |sync|> |b 31|B!> |leave|")
	c := Learn(r, twoSetRun(t)).Console
	if got, want := fmt.Sprint(c.Load, c.NextLines(), c.Ask), "[connect] [clear {first_set} go] [[sync] [b {item}]]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestQuestionMayHaveAHintAfterIt(t *testing.T) {
	for _, question := range []string{
		"Whose? (digits only)\n", "Whose? (digits only) ", "Which one? [1-9000]\n", "Who? e.g. 41\n", "Owner: (a number)\n",
		"Whose money? Give the number that stands on the card, without blanks\n",
	} {
		r := session(strings.ReplaceAll("> |go|> |funds|Q|21|A!> |go|> |funds|Q|31|B!> ", "Q", question))
		if p := Learn(r, twoSetRun(t)); fmt.Sprint(p.Console.Ask) != "[[funds {item}]]" {
			t.Errorf("%q:\n%s", question, p.YAML(""))
		}
	}
}

func TestAllAnswersShowHowSetsAreRun(t *testing.T) {
	table := func(item, balance int) (text string) {
		for node := 1; node <= 3; node++ {
			text += fmt.Sprintf("n%d: {%d: %d, %d: %d}\n", node, item, balance, item+1, 20-balance)
		}
		return text
	}
	first, second := table(21, 8), table(31, 7)
	for name, text := range map[string]string{
		"an outdated answer fits the first set": "> ||> |b 21|n1: 8, n2: 8\n> |db|" + first + "> ||> |b 21|n3: 8\n> |db|" + second + "> ",
		"a set prints its reads":                "> ||n1: {22: 12}\nn2: {22: 12}\n> |db|" + first + "> ||> |db|" + second + "> ",
	} {
		if got := Learn(session(text), twoSetRun(t)).YAML(""); !strings.Contains(got, "next: Enter") || strings.Contains(got, "first_set") {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}

func TestWaitsAreLearned(t *testing.T) {
	for name, c := range map[string]struct {
		prompt            string
		second            Timing
		deadline, silence time.Duration
	}{
		"quick sets":                    {"> ", Timing{Output: time.Second, Silence: time.Second}, DefaultDeadline, 0},
		"a slow set":                    {"> ", Timing{Output: 70 * time.Second, Silence: 10 * time.Second}, 140 * time.Second, 0},
		"a late outcome":                {"> ", Timing{Output: 12e9, Silence: 12e9}, 84 * time.Second, 0},
		"a silent set without a prompt": {"", Timing{Output: 5 * time.Second, Silence: 4 * time.Second}, DefaultDeadline, 6 * time.Second},
	} {
		r := session(strings.ReplaceAll("P|go|P|b 21|A!P|go|P|b 31|B!P", "P", c.prompt))
		r.Timings = []Timing{{}, {}, c.second, {Before: c.second.Output}}
		if p := Learn(r, twoSetRun(t)); p.Console.Deadline != c.deadline || p.Console.Silence != c.silence {
			t.Errorf("%s:\n%s", name, p.YAML(""))
		}
	}
}

func TestPauseBeforeTheClientIsKept(t *testing.T) {
	for _, servers := range []string{"./node {number}", "{start: './node {number}', ready: listening}"} {
		r := session("> |go|> |b 21|A!> ")
		r.Pause = 4 * time.Second
		p := Proposals(r, twoSetRun(t), "servers: "+servers+"\nstart: ./client {testset}\n")[0]
		if s := parse(t, p.YAML("")).Servers; s.Delay != r.Pause || s.Start != "./node {number}" || (s.Ready != nil) != strings.Contains(servers, "ready") {
			t.Errorf("%s:\n%s", servers, p.YAML(""))
		}
	}
}

func TestEachServerIsAnsweredWithItsOwnNumber(t *testing.T) {
	r := session("> |@n1 0||@n2 1||go|> |b 21|A!> ")
	r.Others = [][]Part{{{File: "n1.log", Process: "n1", Text: "Index: "}, {File: "n2.log", Process: "n2", Text: "Index: "}}}
	p := Proposals(r, twoSetRun(t), "servers: ./node\nstart: ./client {testset}\n")[0]
	if a := p.Console.Answers; len(a) != 1 || a[0].Type != "{number-1}" || p.Console.Next != "go" {
		t.Error(p.YAML(""))
	}
}

func TestViewLines(t *testing.T) {
	for line, is := range map[string]bool{
		"10:15:01 NEW-VIEW <3, n2>": true, "new view, ballot 4": true,
		"no new view so far in cluster 1": false, "Node 2: no NEW-VIEW messages on n2, 0 in all": false, "NewViews: 2": false,
	} {
		if got := viewLine(line); (got != "") != is {
			t.Errorf("%q: %q", line, got)
		}
	}
}

func TestKnownMistakesOfTheBank(t *testing.T) {
	top, set := topology.Default(), &parseSets(t, "1,\"(1, 2, 3)\"\n,\"(3, 4, 6)\"\n").Sets[0]
	for balances, want := range map[[4]int64]string{
		{7, 13, 4, 16}:   "",
		{4, 16, -2, 22}:  "applies every transfer twice",
		{4, 16, 4, 16}:   "applies every transfer twice", // the second time the money is missing
		{7, 10, 4, 10}:   "credits no receiver",
		{13, 7, 16, 4}:   "moves every amount the wrong way",
		{6, 14, 3, 17}:   "moves other amounts than those of the transfers",
		{10, 10, 10, 10}: "",
		{1, 1, 1, 1}:     "", // the number of the node was read
		{4, 16, 5, 16}:   "",
	} {
		var printed []record.Printed
		for i, balance := range balances {
			printed = append(printed, record.Printed{Node: "n1", Item: int64(i + 1), Balance: balance})
		}
		if got := mistakeOf(set, top, printed); got != want {
			t.Errorf("%v: got %q, want %q", balances, got, want)
		}
	}
}

func TestProbeHasTheFormOfTheCourse(t *testing.T) {
	top, err := topology.Uniform(1, 3, 10, 10)
	if err != nil {
		t.Fatal(err)
	}
	const given = "1,\"(5,6,1)\",\"[S1,S2]\",\"[S1]\"\n,( 7 ),,\n"
	c, err := NewCalibration(parseSets(t, given), []byte(given), top, false)
	if err != nil {
		t.Fatal(err)
	}
	const want = `1,"(1,2,3)","[S1,S2,S3]","[S1]"
,"(8,9,2)",,
,( 2 ),,
,( 8 ),,
,( 9 ),,
,"(6,7,23)",,
,"(7,5,27)",,
2,"(3,4,7)","[S2,S3]","[S2]"
`
	if got := string(c.Probe(&Console{}).File(&Console{})); got != want {
		t.Errorf("got\n%s", got)
	}
}

// Lines of concurrent requests may follow each other by chance.
func TestNoOutcomeIsLearnedFromAnotherRequestsLine(t *testing.T) {
	c, err := NewCalibration(&testset.File{}, nil, topology.Default(), false)
	if err != nil {
		t.Fatal(err)
	}
	probe, p := c.Probe(&Console{}), &Proposal{Console: &Console{}}
	var sent, replies, inTurn string
	for i, cmd := range probe.Sets[0].Commands {
		reply := map[bool]string{true: "reply: success\n", false: "reply: aborted\n"}[i < 3]
		sent, replies, inTurn = sent+"sent "+cmd.Text+"\n", replies+reply, inTurn+"sent "+cmd.Text+"\n"+reply
	}
	if fields := p.outcomeField(probe, []Part{{Text: sent + replies}}); fields != nil {
		t.Error(fields)
	}
	if fields := p.outcomeField(probe, []Part{{Text: inTurn}}); len(fields) != 1 || !strings.HasPrefix(fields[0].Why, "5 outcomes") {
		t.Error(fields)
	}
}

func TestOnlyALineThatWasAwaitedIsAnAnswer(t *testing.T) {
	const prompt = "Enter for the next set, or b and an item: "
	for _, c := range []struct{ log, key string }{
		{"retrying at the backup\n", ""}, {"retrying at the backup... ", ""}, {"which node leads?\n", "y"}, {"retrying\n", "skip"},
	} {
		for _, unawaited := range []bool{false, true} {
			text := "P||P|b 21|A!P||" + c.log + "|" + c.key + "|PP|b 31|B!P"
			if !unawaited {
				text = strings.Replace(text, "PP", "P", 1)
			}
			r := session(strings.ReplaceAll(text, "P", prompt))
			r.Timings = []Timing{3: {Before: time.Minute, Unawaited: unawaited}, 4: {}}

			p := Learn(r, twoSetRun(t))
			learned := p.Console.Answers != nil || p.Console.OnTimeout != nil || len(p.Console.NextLines()) > 1
			if learned == unawaited {
				t.Errorf("%q after %q, unawaited %t:\n%s", c.key, c.log, unawaited, p.YAML(""))
			}
		}
	}
}

func TestAnswerIsTheLineThatLeavesAQuestion(t *testing.T) {
	const trip = "|1|W|%d|%s!W|22|n1: 12, n2: 12, n3: 12\nW|back|M|3|"
	text := "S||M" + fmt.Sprintf(trip, 21, "A") + "S||M" + fmt.Sprintf(trip, 31, "B") + "S"
	text = strings.NewReplacer("S", "Ready. Hit Enter... ", "M", "1) balances\n3) go on\nYour pick: ", "W", "Which account? ").Replace(text)

	p := Learn(session(text), twoSetRun(t))
	if got := p.YAML(""); !strings.Contains(got, `'Which account\? ': back`) {
		t.Error(got)
	}
}

func TestPausesAndLinesTypedAhead(t *testing.T) {
	for text, want := range map[string]string{
		"> |go|> |b 21|A!> |go|working\n|b 31|B!> ":                    "^> ; []",
		"> |go|Hit a key\n||> |b 21|A!> |go|Hit a key\n||> |b 31|B!> ": "^> ; [Hit a key]",
	} {
		c := Learn(session(text), twoSetRun(t)).Console
		var questions []string
		for _, a := range c.Answers {
			questions = append(questions, a.Question.String())
		}
		got := strings.ReplaceAll(fmt.Sprint(c.Prompt, "; ", questions), "(?m)", "")
		if got != want || fmt.Sprint(c.Next, c.Ask) != "go[[b {item}]]" {
			t.Errorf("%q: got %s, next %q, ask %q", text, got, c.Next, c.Ask)
		}
	}
}

// The command for one item may ask the leader, so it must not hide that a replica's own table lacks the item.
func TestTableThatContradictsAnAnswerByOmission(t *testing.T) {
	top, set := topology.Default(), &parseSets(t, "1,\"(21, 22, 2)\"\n").Sets[0]
	answer := Part{Text: "n1: 8, n2: 8, n3: 8\n", Item: "21", Asked: true}
	for name, c := range map[string]struct {
		table      string
		tableFirst bool
		unread     int
	}{
		"a shorter table":                 {table: "n1: {21: 8, 22: 12}\nn2: {21: 8, 22: 12}\nn3: {22: 12}\n", unread: 1},
		"tables that are cut to a length": {table: "n1: {21: 8}\nn2: {21: 8}\nn3: {22: 12}\n"},
		"the answer is the last word":     {table: "n1: {21: 8, 22: 12}\nn2: {21: 8, 22: 12}\nn3: {22: 12}\n", tableFirst: true},
	} {
		parts := []Part{answer, {Text: c.table, Asked: true}}
		if c.tableFirst {
			slices.Reverse(parts)
		}
		if shown := (&Console{ChangedOnly: true}).ReadSet(parts, set, top); len(shown.Unread) != c.unread {
			t.Errorf("%s: %+v", name, shown)
		}
	}
}

func TestLogWithARestartIsLearnedFromItsFirstStart(t *testing.T) {
	const log = "> |go|> |b 21|A!> |go|> |b 31|B!> \n" +
		"[paxbank: started for set 2, which is set 1 in the program's file]\n> |go|> |b 31|B!> "
	for _, first := range []string{"", "[paxbank: started for set 1, which is set 1 in the program's file]\n"} {
		p := learnText(session(first+log).Text(), twoSetRun(t))
		if got := fmt.Sprint(p.Console.NextLines(), p.Console.Ask); got != "[go] [[b {item}]]" {
			t.Errorf("got %s:\n%s", got, p.YAML(""))
		}
	}
}

func TestLineThatEndsASetIsLearned(t *testing.T) {
	const first = "> |go|> Round 1 is over.\n|b 21|A!> "
	for text, want := range map[string]bool{
		first + "|go|> Round 2 is over.\n|b 31|B!> ": true,
		first + "|go|> |b 31|B!> Round 2 is over.\n": true,
		first + "|go|> Something else.\n|b 31|B!> ":  false,
		first: false,
		"> |go|> committed\n|b 21|A!> |go|> committed\n|b 31|B!> ":               false,
		"> |go|> tick\ntick\n|b 21|A!> |go|> tick\ntick\n|b 31|B!> ":             false,
		"> |go|Round 1 is over.\n> |b 21|A!> |go|Round 2 is over.\n> |b 31|B!> ": false,
	} {
		r := session(text)
		r.Timings = slices.Repeat([]Timing{{Output: 8 * time.Second}}, len(r.Typed))
		if done := Learn(r, twoSetRun(t)).Console.Done; (done != nil) != want || want && !done.MatchString("Round 10 is over.") {
			t.Errorf("%q: done is %v", text, done)
		}
	}
}

func TestOnlyWhatWasSeenIsClaimed(t *testing.T) {
	for text, want := range map[string]string{
		"> |go|> |b 21|A!> ":                          "all of them right",
		"> |go|> |b 77|n1: 10, n2: 10, n3: 10\n> ":    "confirm nothing",
		"> |go|> |b 22|took ~12~ ms\n> ":              "too few",
		"> |go|> |b 22|has ~12~\n> |b 21|has ~8~\n> ": "all of them right",
	} {
		run := twoSetRun(t)
		run.Order, run.Semantics = setting.Free, setting.Lenient
		p := Learn(session(text), run)
		fitted := p.Glance().Balances != nil || p.Draft().Console.balance != nil
		if !strings.Contains(p.Agreement(), want) || fitted == (want == "too few") {
			t.Errorf("%q: %s\n%s", text, p.Agreement(), p.YAML(""))
		}
	}
}

func TestWholeLinesThatAskAtTheirBeginning(t *testing.T) {
	for _, which := range []string{"Whose money? (a number, such as 7)", "Input the owner, and no blank after it"} {
		const menu = "Type more for another set, show for some money, or anything else to read this line again\n"
		text := "Loaded set 1\n||M|show|W|21|A!M|more|Loaded set 2\n||M|show|W|31|B!M"
		p := Learn(session(strings.NewReplacer("M", menu, "W", which+"\n").Replace(text)), twoSetRun(t))
		c := p.Console
		if fmt.Sprint(c.Load, c.NextLines(), c.Ask) != "[] [more] [[show {item}]]" || len(c.Answers) != 1 || !c.RunsFirst {
			t.Errorf("%s:\n%s", which, p.YAML(""))
		}
	}
}

func TestAQuestionMayListOtherNodes(t *testing.T) {
	pattern := regexp.MustCompile(question("Run with [n1, n2, n3]? "))
	for text, want := range map[string]bool{"Run with [n4]? ": true, "Run with [n1, n5]? ": true, "Run with [x]? ": false} {
		if pattern.MatchString(text) != want {
			t.Errorf("%s, %q: want %t", pattern, text, want)
		}
	}
}

func TestAServerThatListensLateIsAwaited(t *testing.T) {
	r := session("> |@n1 3||go|> |b 21|A!> ")
	r.Others = [][]Part{{{File: "n1.log", Process: "n1", Text: "Shards: "}}}
	r.Timings = []Timing{{Output: time.Minute}}
	r.Listening = [][]int{nil, {8000, 41877, 52001, 52002}}
	p := Proposals(r, twoSetRun(t), "servers: ./node\nstart: ./client {testset}\n")[0].Draft()
	if c := p.Console; c.Deadline != 2*time.Minute || fmt.Sprint(c.Listening[BeforeFirstSet]) != "[8000 52001 52002]" {
		t.Error(p.YAML(""))
	}
}

func TestPortsAreAwaitedBeforeAnAnswerThatBeginsTheFirstSet(t *testing.T) {
	r := session("Begin? ||> |b 21|A!> |next|Begin? ||> |b 31|B!> ")
	r.Listening = [][]int{{8000}}
	p := Proposals(r, twoSetRun(t), "servers: ./node\nstart: ./client {testset}\n")[0].Draft()
	if !slices.Contains(slices.Concat(p.Console.Listening[BeforeLoad], p.Console.Listening[BeforeFirstSet]), 8000) {
		t.Error(p.YAML(""))
	}
}

func TestClientAndServerMayAskTheSameQuestions(t *testing.T) {
	const first, second = "How many shards: ", "How many servers in each: "
	r := session(first + "|@n1 3||@n1 3||3|" + second + "|3|> |go|> |b 21|A!> |go|> |b 31|B!> ")
	r.Others = [][]Part{{{File: "n1.log", Process: "n1", Text: first}}, {{File: "n1.log", Process: "n1", Text: second}}}
	p := Proposals(r, twoSetRun(t), "servers: ./node\nstart: ./client {testset}\n")[0]
	if len(p.Console.Answers) != 2 || p.Console.Next != "go" {
		t.Error(p.YAML(""))
	}
}

func TestThePersonMayAskBeforeTheFirstSetHasEnded(t *testing.T) {
	table := func(balances ...any) (text string) {
		for _, node := range []string{"n1", "n2", "n3"} {
			text += node + fmt.Sprintf("\n21 owns ~%d\n22 owns ~%d\n31 owns ~%d\n32 owns ~%d\n", balances...)
		}
		return text
	}
	run := twoSetRun(t)
	run.Keep = true
	p := Learn(session("> |next|> |all|"+table(10, 10, 10, 10)+"> |next|> |all|"+table(8, 12, 7, 13)+"> "), run)
	if c := p.Console; c.Next != "next" || c.RunsFirst || fmt.Sprint(c.Ask) != "[[all]]" || p.Right[1] == 0 {
		t.Error(p.YAML(""), p.Right)
	}
}

func TestWhatANodePrintsIsNotTakenForALogFile(t *testing.T) {
	r := session("> |go|> |b 21|> ")
	r.Others = [][]Part{nil, nil, {{File: "n1.log", Process: "n1", Text: "21: 8\n"}}}
	for text, want := range map[string]bool{"saved\n": false, "n1: 8\n": true} {
		r.Files = [][]Part{nil, nil, {{File: "out.txt", Text: text}}}
		const base = "servers: ./node\nstart: ./client {testset}\n"
		if found := (logSearch{twoSetRun(t), parse(t, base).names(topology.Default())}).proposals(r, base) != nil; found != want {
			t.Errorf("%q: found %t", text, found)
		}
	}
}

func TestANodeIsTakenOnlyFromTheRecordOfItsBalance(t *testing.T) {
	for text, want := range map[string][]int{
		"has 5|on 1|has 7|on 2|set 1 is over": {3},
		"title|has 5|has 7|set 1 is over":     nil,
		"title|item 3|has 7|1. Next set":      nil,
	} {
		if got := restOfRecord(strings.Split(text, "|"), 2); !slices.Equal(got, want) {
			t.Errorf("%s: got the lines %v, want %v", text, got, want)
		}
	}
}

func TestLocalExecutionLeavesALateCreditOpen(t *testing.T) {
	for _, local := range []bool{false, true} {
		run := twoSetRun(t)
		run.Rules.LocalExecution = local
		glance := Learn(session("> |go|> |b 21|A!> |go|> |b 31|B!> |b 32|n1: 10, n2: 10, n3: 10\n> "), run).Glance()
		if len(glance.Balances) != 3 || glance.Balances[0].Right != local {
			t.Errorf("local execution %t: got %+v", local, glance)
		}
	}
}

func TestNumberOfTheSetIsAskedFor(t *testing.T) {
	for _, question := range []string{"Which set: ", "Set number", "Set:", "Enter set:", "Test case to run (1-2):", "What set?"} {
		for _, end := range []string{"", "\n"} {
			r := session(strings.ReplaceAll("bank> |run|Q|1|bank> |b 21|A!bank> |run|Q|2|bank> |b 31|B!bank> ", "Q", question+end))
			if p := Learn(r, twoSetRun(t)); !strings.Contains(p.YAML(""), setPlace) || p.Console.NextLines()[0] != "run" {
				t.Errorf("%q:\n%s", question+end, p.YAML(""))
			}
		}
	}
}

func TestANodeThatIsRecoveredByHandCatchesUp(t *testing.T) {
	const start = "> |pay 21 22 2|ok\n> |show 21|A!> |fail n3|down\n> |pay 31 32 1|ok\n> |"
	for typed, right := range map[string]bool{
		"recover n3|up\n> |show 31|n1: 9, n2: 9, n3: 9\n> ": true,
		"recover n3|up\n> |show 31|n1: 9, n2: 9, n3: 8\n> ": false,
		"show 31|n1: 9, n2: 9, n3: 10\n> ":                  true,
		"show 31|n1: 9, n2: 9, n3: 9\n> ":                   false,
	} {
		glance := Learn(session(start+typed), twoSetRun(t)).Glance()
		if len(glance.Balances) != 3 || glance.Balances[2].Right != right {
			t.Errorf("%q: got %+v", typed, glance)
		}
	}
}

func TestWhenARecordingTellsTheRightBalances(t *testing.T) {
	for text, knows := range map[string]bool{
		"> |next|> |b 21|A!> |pay 21 22 1|ok\n> |b 21|B!> ":                            false,
		"> |pay 21 22 2|> |b 21|A!> |fail n2|> |pay 1 2 3|> |recover n2|> ":            true,
		"> |pay 21 22 2|> |b 21|A!> |fail n2|> |fail n3|> |pay 1 2 3|> ":               true,
		"> |pay 21 22 2|> |b 21|A!> |fail n2|> |fail n3|> |pay 1 2 3|> |recover n2|> ": false,
		"> |next|> |b 21|A!> |next|> |b 31|B!> ":                                       true,
		"> |pay 21 22 2|> |b 21|A!> |pya 21 22 1|?\n> |b 21|A!> ":                      false,
		"> |pay 21 22 2|> |b 21|A!> |reset|> ":                                         false,
		"> |reset|> |pay 21 22 2|> |b 21|A!> ":                                         true,
		"> |pay 21 22 2|ok\n> |b 21|A!> |print log|> ":                                 true,
	} {
		if got := Proposals(session(text), twoSetRun(t), "start: bank {testset}\n")[0].WhyUnpredictable(); (got == "") != knows {
			t.Errorf("%q: got %q", text, got)
		}
	}
}

func TestAMistypedCommandIsNotTakenForTheTransfer(t *testing.T) {
	for _, text := range []string{
		"> |pay 21 22 1|> |pay 21 22 1|> |b 21|A!> |pya 21 22 1|?\n> |b 21|A!> ",
		"> |pya 21 22 2|?\n> |pay 21 22 2|> |b 21|A!> ",
	} {
		got := Proposals(session(text), twoSetRun(t), "start: bank\n")[0].YAML("")
		if !strings.Contains(got, "transfer: 'pay {from} {to} {amount}'") {
			t.Errorf("%q gives\n%s", text, got)
		}
	}
}

// The second transfer may be lost, or may have met a lock.
func TestOneOfSeveralRightBalancesProvesNothing(t *testing.T) {
	run := twoSetRun(t)
	run.Order, run.Semantics = setting.Free, setting.Lenient
	p := Proposals(session("> |pay 21 22 2|> |pay 21 22 1|> |b 21|A!> "), run, "start: bank\n")[0]
	if got := p.Agreement(); !strings.Contains(got, "only a run can judge") {
		t.Errorf("got %q", got)
	}
	if b := p.Glance().Balances; len(b) == 0 || !b[0].Right || b[0].Exact {
		t.Errorf("got %+v", b)
	}
}
