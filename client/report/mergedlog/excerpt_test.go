package mergedlog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// logOf returns the log of a set with a warm-up at 1 ms, transfers on lines 7 and 8 from 10 to 30 ms, and a fault at 20 ms.
func logOf(printed ...Line) []Line {
	call := func(line int, text string, start, end time.Duration) record.Call {
		c := testset.Command{Line: line, Text: text, WarmUp: strings.HasPrefix(text, "warm-up")}
		return record.Call{Command: c, Start: start * ms, End: end * ms, Reply: outcome.Reply{Outcome: outcome.Committed, Attempts: 2}}
	}
	set := &record.Set{
		Calls:  []record.Call{call(7, "warm-up (2, 3002, 1)", 1, 2), call(7, "Start(12, 45, 2) at n1", 10, 30), call(8, "(80, 81, 1)", 11, 29)},
		Events: []record.Event{{Kind: record.Noted, Line: 7, Text: "reset"}, {At: 20 * ms, Line: 9, Kind: record.Failed, Text: "F(n2)"}},
	}
	lines := append(Marks(set, nil), printed...)
	slices.SortStableFunc(lines, func(a, b Line) int { return int(a.At - b.At) })
	return lines
}

const ms = time.Millisecond

// shownOf returns the lines that are not folded, those of blamed requests behind a >.
func shownOf(excerpt []Quoted) (texts []string) {
	for _, l := range excerpt {
		if !l.Folded {
			texts = append(texts, map[bool]string{true: "> "}[l.Blamed]+l.Text)
		}
	}
	return texts
}

func TestExcerptFollowsTheBlamedTransfer(t *testing.T) {
	lines := logOf(
		Line{3 * ms, "n1", "ready"}, Line{12 * ms, "n1", "prepare from=12 to=45"}, Line{13 * ms, "n1", "12:45:01 prepare 80->81"},
		Line{21 * ms, "n3", "elected"}, Line{22 * ms, "n9", "elected elsewhere"}, Line{23 * ms, "n1", "line 7: (5, 6, 1) is sent"},
		Line{24 * ms, "n1", "item 80 is locked"}, Line{25 * ms, "", "line 10: Resend: the transfer of line 8 is sent again"},
		Line{40 * ms, "", "line 11: (12, 45, 3) is sent as request 1000000011"}, Line{41 * ms, "n1", "12->45:3"}, Line{42 * ms, "n1", "1000000011 12->45"},
		Line{time.Minute, "n3", "applied 12->45 again"},
	)
	want := []string{
		"> line 7: Start(12, 45, 2) at n1 is sent", "> prepare from=12 to=45", "line 9: F(n2)", "elected", "line 7: (5, 6, 1) is sent",
		"> line 7: Start(12, 45, 2) at n1 ends: committed, sent 2 times",
		"line 11: (12, 45, 3) is sent as request 1000000011", "12->45:3", "1000000011 12->45", "> applied 12->45 again",
	}
	if got := shownOf(Excerpt(lines, []int{7}, []string{"n9"})); !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	if got := shownOf(Excerpt(lines, nil, nil)); !slices.Contains(got, "12:45:01 prepare 80->81") || slices.Contains(got, "ready") {
		t.Errorf("without a blamed line: %q", got)
	}
}

func TestHeartbeatsDoNotBuryARareLine(t *testing.T) {
	printed := []Line{{2 * time.Second, "n1", "stepping down"}}
	for i := range 3000 {
		printed = append(printed, Line{time.Duration(i) * ms, "n1", fmt.Sprint("heartbeat ", 100+i)})
	}
	lines := logOf(printed...)
	excerpt := Excerpt(lines, []int{7}, nil)
	if got := shownOf(excerpt); len(got) != 4+maxAlike || !slices.Contains(got, "stepping down") || len(excerpt) > maxListed {
		t.Errorf("%d of %d lines are listed, and these shown: %q", len(excerpt), len(lines), got)
	}
}

func TestAnEarlyFaultIsShownBeforeAFlood(t *testing.T) {
	const fault = "line 5: Kill(c1.leader): n1 killed"
	lines := []Line{{0, "", fault}, {time.Minute, "", "line 7: (12, 45, 2) is sent"}}
	for i := range 2 * maxListed {
		lines = append(lines, Line{time.Minute, fmt.Sprint("n", i), "12->45 has failed"})
	}
	if got := shownOf(Excerpt(lines, []int{7}, nil)); got[0] != fault {
		t.Errorf("the excerpt begins with %q", got[0])
	}
}
