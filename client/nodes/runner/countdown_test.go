package runner

import (
	"testing"
	"time"
)

func TestLongWaitsShareOneCountdown(t *testing.T) {
	var teller countdown
	check := func(began, now time.Duration, commits int64, want string) {
		t.Helper()
		w := runningWait{waitingFor: "an answer", began: began * time.Second, now: now * time.Second, commits: commits}
		w.limits.WithoutProgress, w.limits.Total, w.allWaits = 10*time.Second, 180*time.Second, 75*time.Second
		if got := teller.startAndDescribe(w); got != want {
			t.Errorf("at %d s: got %q, want %q", now, got, want)
		}
	}

	teller.noteFault("F(c1.leader) in line 3", []string{"c1"})
	teller.noteLeaderless([]string{"c1"})
	check(1, 6, 1, "c1 has had no leader since F(c1.leader) in line 3; waiting up to 70 s more")
	check(20, 26, 1, "c1 has had no leader since F(c1.leader) in line 3; waiting up to 50 s more")
	check(72, 76, 1, "c1 has had no leader since F(c1.leader) in line 3; waiting up to 6 s more")

	// A commit shows that the bank works, so the next wait has a countdown of its own.
	check(100, 105, 2, "waiting for an answer; up to 70 s more")
	check(100, 200, 2, "waiting for an answer; up to 80 s more")

	teller.noteFault("F(n1) in line 9", []string{"c1"})
	teller.noteLeaderless([]string{"c2", "c3"})
	check(300, 305, 2, "no leader in c2, c3; waiting up to 70 s more")
}
