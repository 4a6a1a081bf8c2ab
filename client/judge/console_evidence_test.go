package judge_test

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/judge"
	"paxbank/client/judge/examine"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
)

// judgedRun judges sets with kept balances, separated by ";". Each is a text of shownSet, and may go on with "@"
// and the last lines about its commands (a word each, "-" for none) and the leaders of its views ("view:n2").
func judgedRun(t *testing.T, rules outcome.Rules, text string) []SetVerdict {
	t.Helper()
	var carry Carry
	var sets []record.Set
	var views []record.View
	for one := range strings.SplitSeq(text, ";") {
		shown, printed, _ := strings.Cut(one, "@")
		set := judgetest.ShownSet(t, rules, shown)
		for i, word := range strings.Fields(printed) {
			if leader, isView := strings.CutPrefix(word, "view:"); isView {
				views = append(views, record.View{Cluster: "c1", Ballot: fmt.Sprint(len(views)), Leader: leader})
			} else if word != "-" {
				line := fmt.Sprintf("%s %s after %d ms", set.Set.Commands[i].Text, word, 3*i)
				set.Console.Said = append(set.Console.Said, record.Said{Command: i, Text: line})
			}
		}
		set.Views = views // programs print all views since their start
		carry.Begin(set)
		carry.End(set)
		sets = append(sets, *set)
	}
	return judge.Run(sets, nil)
}

// brief returns a verdict with what it leaves out.
func brief(v *SetVerdict) string {
	text := string(v.Verdict)
	for _, g := range v.NotJudged {
		text += fmt.Sprintf(" %d %s", g.Count, g.Kind)
	}
	return text
}

func TestTransfersThatCancel(t *testing.T) {
	const (
		ring     = "(1,2,1) (2,3,1) (3,1,1) || 1=10 2=10 3=10"
		works    = "(7,8,1) || 7=9 8=11 @ committed;"
		dead     = "(7,8,1) || 7=10 8=10;"
		unseen   = "pass 3 transfers-that-cancel"
		doubtful = "unknown 3 transfers-that-cancel"
	)
	for name, c := range map[string]struct{ sets, want string }{
		"nothing against it":         {ring, unseen},
		"lines as for commits":       {works + ring + "@ committed committed committed", unseen},
		"one other line":             {works + ring + "@ committed timeout committed", unseen},
		"no lines":                   {works + ring, unseen},
		"other lines":                {works + ring + "@ timeout timeout committed", doubtful},
		"other lines, a set later":   {works + "(5,6,99) || 5=10 6=10 @ refused;" + ring + "@ refused refused refused", doubtful},
		"no line of a commit known":  {ring + "@ done done done", unseen},
		"timeouts by the pattern":    {ring + " #0=unknown #1=unknown", doubtful},
		"dead before":                {dead + ring, doubtful},
		"dead for two sets":          {dead + ring + ";" + ring, doubtful},
		"dead, and working again":    {dead + works + ring, unseen},
		"no majority before":         {"(7,8,99) | n1 | 7=10 8=10;" + ring, unseen},
		"answered":                   {dead + ring + " #0=committed #1=committed #2=committed", "pass"},
		"a read sees it halfway":     {"(1,2,1) R(n1) (2) R(n1) (2,1,1) || 1=10 2=10 #2=11", "pass"},
		"a large set":                {strings.Repeat("(1,2,1) (2,1,1) ", 500) + "|| 1=10 2=10", "pass 1000 transfers-that-cancel"},
		"unequal amounts":            {"(1,2,2) (2,1,1) (2,1,1) || 1=10 2=10", unseen},
		"beside a transfer":          {"(1,2,1) (2,3,1) (3,1,1) (1,4,2) || 1=8 2=10 3=10 4=12", unseen},
		"beside one with other line": {"(1,2,1) (2,3,1) (3,1,1) (1,4,2) || 1=8 2=10 3=10 4=12 @ lost lost lost ok", doubtful},
		"a circle that leaves money": {"(1,2,1) (2,1,2) || 1=11 2=9", "pass"},
	} {
		verdicts := judgedRun(t, outcome.Rules{NoLockAborts: true}, c.sets)
		last := &verdicts[len(verdicts)-1]
		if got := brief(last); got != c.want {
			t.Errorf("%s: %s, want %s: %+v", name, got, c.want, last.Checks)
		}
		if claim := "3 of 3 transfers committed"; c.want != "pass" && strings.Contains(fmt.Sprint(last.Checks), claim) {
			t.Errorf("%s: the verdict says %q", name, claim)
		}
	}
}

// Transfers across clusters may all lose their locks, so their lines need not be those of commits.
func TestCancellingTransfersMayAbort(t *testing.T) {
	v := judgedRun(t, outcome.Rules{}, "(7,3007,1) || 7=9 3007=11 @ committed; (1,3001,1) (3001,1,1) || 1=10 3001=10 @ aborted aborted")
	if v[1].Verdict != Pass {
		t.Errorf("%+v", v[1].Checks)
	}
}

func TestWithdrawnPassEarnsNoRows(t *testing.T) {
	set := WithConduct(&record.Conduct{Idle: true}, judgetest.ShownSet(t, outcome.Rules{}, "(1,2,1) (2,1,1) || 1=10 2=10"))
	set.Set.Number = 1
	if v := judge.Judge(set, rowsOf(t, "1,balance,1,10\n")); v.Verdict != Unknown || v.Score != 0 || v.MaxScore != 1 {
		t.Errorf("%s, %g of %g points", v.Verdict, v.Score, v.MaxScore)
	}
}

func TestWhatShowsALeaderStop(t *testing.T) {
	const (
		stop     = "(1,2,1) LF (3,4,1) || 1=9 2=11 "
		ledByN1  = "(7,8,1) || 7=9 8=11 @ view:n1;"
		notShown = "pass 1 leader-stop-not-shown"
	)
	for name, c := range map[string]struct{ sets, want string }{
		"a node stays behind":      {stop + "3=10/9/9 4=10/11/11", "pass"},
		"a node falls silent":      {"(1,2,1) LF (3,4,1) || 1=-/9/9 2=-/11/11 3=-/9/9 4=-/11/11", "pass 1 down-replicas-not-shown"},
		"a refusal":                {"(1,2,1) LF (3,4,1) | n1 n2 | 1=9/9/10 2=11/11/10 3=10 4=10", "pass"},
		"a new view":               {stop + "3=9 4=11 @ view:n2", "pass"},
		"a view after the first":   {stop + "3=9 4=11 @ view:n1 view:n3", "pass"},
		"a view in a later set":    {ledByN1 + stop + "3=9 4=11 @ view:n2", "pass"},
		"nothing":                  {stop + "3=9 4=11", notShown},
		"only the first view":      {stop + "3=9 4=11 @ view:n1", notShown},
		"only an old view":         {ledByN1 + stop + "3=9 4=11", notShown},
		"behind, but never live":   {"(1,2,1) LF (3,4,1) | n1 n2 | 1=9/9/10 2=11/11/10 3=9/9/10 4=11/11/10", notShown},
		"one of two":               {"(1,2,1) LF (3,4,1) LF || 1=9 2=11 3=10/9/9 4=10/11/11", notShown},
		"no leader to stop":        {"LF (1,2,1) | n1 | 1=10 2=10", "pass"},
		"the named leader lags":    {ledByN1 + stop + "3=10/9/9 4=10/11/11 @ view:n2", "pass"},
		"a follower lags":          {ledByN1 + stop + "3=9/9/10 4=11/11/10 @ view:n2", "unknown"},
		"the first leader unnamed": {stop + "3=9/9/10 4=11/11/10 @ view:n2", "pass"},
	} {
		for _, required := range []bool{false, true} {
			want := c.want
			if required && want == notShown {
				want = strings.Replace(want, "pass", "unknown", 1)
			}
			verdicts := judgedRun(t, outcome.Rules{NoLockAborts: true, LeaderStopsShown: required}, c.sets)
			if last := &verdicts[len(verdicts)-1]; brief(last) != want {
				t.Errorf("%s, required %t: %s, want %s: %+v", name, required, brief(last), want, last.Checks)
			}
		}
	}
}

// n3 misses two sets, and has caught up with the first of them when the third one ends.
func TestNodeThatIsStoppedWhileItCatchesUp(t *testing.T) {
	const missed = "(1,2,1) | n1 n2 | 1=9/9/10 2=11/11/10; (1,3,2) | n1 n2 | 1=7/7/10 2=11/11/10 3=12/12/10;"
	for last, want := range map[string]Verdict{
		"(1,4,3) LF || 1=4/4/9 2=11 3=12/12/10 4=13/13/10":       Pass,
		"(1,4,3) F(n3) || 1=4/4/9 2=11 3=12/12/10 4=13/13/10":    Pass,
		"(1,4,3) LF || 1=4/4/8 2=11 3=12/12/10 4=13/13/10":       Fail, // no state of the cluster
		"(1,4,3) LF || 1=4/4/9 2=11/11/10 3=12/12/10 4=13/13/10": Fail, // half a transfer
		"(1,4,3) || 1=4/4/9 2=11 3=12/12/10 4=13/13/10":          Fail, // it is live
		"(1,4,3) | n1 n2 | 1=4/4/9 2=11 3=12/12/10 4=13/13/10":   Fail, // it never came back
		"(1,4,99) || 1=7/7/9 2=11 3=12/12/10 4=10":               Fail, // a live node lags by whole absences
	} {
		if v := judgedRun(t, outcome.Rules{NoLockAborts: true}, missed+last)[2]; v.Verdict != want {
			t.Errorf("%s: %s, want %s: %+v", last, v.Verdict, want, v.Checks)
		}
	}
}

func TestProgramTextIsAValueOfItsOwn(t *testing.T) {
	const printed = "SECRET"
	for _, text := range []string{"(1,2,1) || 1=5 2=11", "(1,2,1) (1) || 1=9 2=11 #1=failed", "(1,2,1) (1) || 1=9 2=11 #1=5", "(1,2,1) || 1=9"} {
		set := judgetest.ShownSet(t, outcome.Rules{}, text)
		set.Set.Number, set.Console.End = 1, printed
		for i := range set.Console.Balances {
			set.Console.Balances[i].Text = printed
		}
		for i := range set.Console.Answers {
			set.Console.Answers[i].Text = printed
		}
		quotes := 0
		for _, f := range examine.Set(set, rowsOf(t, "1,balance,1,9\n"), 0).Findings {
			if strings.Contains(f.Message.String(), printed) {
				t.Errorf("%s: the sentence %q has the program's text", text, f.Message)
			}
			quotes += strings.Count(f.Result().Printed, printed)
		}
		if quotes == 0 {
			t.Errorf("%s: nothing quotes the program", text)
		}
	}
}

func TestLateCommitCostsOneSet(t *testing.T) {
	const missing, late = "(5,6,2) || 5=10 6=10", ";(5,7,1) || 5=7 6=12 7=11"
	for sets, want := range map[string]string{
		missing + " #0=unknown" + late:                    "fail pass",
		missing + late:                                    "fail pass",
		missing + ";(1,2,1) || 1=9 2=11 5=10 6=10" + late: "fail pass pass",
		missing + " #0=failed" + late:                     "fail fail",
		missing + ";(5,7,1) || 5=5 6=14 7=11":             "fail fail",
		missing + ";(5,7,1) || 5=8 6=12 7=10":             "fail fail",
		missing + late + ";(7,8,1) || 5=5 6=14 7=10 8=11": "fail pass fail",
	} {
		for _, lateCommits := range []bool{false, true} {
			var got []string
			for _, v := range judgedRun(t, outcome.Rules{LateCommits: lateCommits, NoLockAborts: true}, sets) {
				got = append(got, string(v.Verdict))
			}
			if strings.Join(got, " ") != want {
				t.Errorf("%s, late commits %v: got %s, want %s", sets, lateCommits, got, want)
			}
		}
	}
}

func TestPassWithoutCrossShardCommit(t *testing.T) {
	for set, want := range map[string]string{
		"(1,2,1) (1,3001,2) || 1=9 2=11 3001=10":                        "pass 1 no-cross-shard-commit",
		"(1,2,1) (1,3001,2) || 1=7 2=11 3001=12":                        "pass",
		"(1,2,1) (1,3001,99) || 1=9 2=11 3001=10":                       "pass",
		"(1,2,1) (1,3001,2) (5,3005,1) || 1=9 2=11 3001=10 5=9 3005=11": "pass",
	} {
		if got := brief(&judgedRun(t, outcome.Rules{}, set)[0]); got != want {
			t.Errorf("%s: got %s, want %s", set, got, want)
		}
	}
}

func TestDisputedItemCountsOnce(t *testing.T) {
	gaps := judge.Combine(judgedRun(t, outcome.Rules{}, "(1,2,1) || 1=9 2=11/12/11;(3,4,1) || 3=9 4=11;(5,6,1) || 5=9 6=11")).NotJudged
	if len(gaps) != 1 || gaps[0].What != "1 item" {
		t.Errorf("got %v", gaps)
	}
}

func TestPointsOfAFailedSetAlsoNeedItsLeaderStop(t *testing.T) {
	for printed, notShown := range map[string]bool{"3=9 4=11": true, "3=10/9/9 4=10/11/11": false} {
		set := judgetest.ShownSet(t, outcome.Rules{NoLockAborts: true}, "(1,2,1) LF (3,4,1) || 1=9 2=11 "+printed)
		set.Set.Number = 1
		v := judge.Judge(set, rowsOf(t, "1,balance,1,9\n1,balance,2,99\n"))
		if v.Verdict != Fail || v.Score != 1 || strings.Contains(brief(&v), "leader-stop-not-shown") != notShown {
			t.Errorf("%s: %s, %g points", printed, brief(&v), v.Score)
		}
	}
}
