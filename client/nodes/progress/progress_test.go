package progress

import (
	"math/rand/v2"
	"testing"
	"time"
)

const pause = 250 * time.Millisecond

var watch = Limits{WithoutProgress: StuckAfter, Total: Extension * StuckAfter, IsStuckCheck: true}

// lagging is a prompt look at a leader with 1,000 entries and a follower without any.
func lagging() Look {
	return Look{Elapsed: pause, Paused: pause, Nodes: []Node{
		{ID: "n1", Answered: true, Ready: true, Stored: 1000, Applied: 1000, Open: 1000}, {ID: "n2", Answered: true},
	}}
}

func play(limits Limits, change func(l *Look, n uint64)) (Answer, *Wait) {
	w := Begin(limits)
	for n := uint64(0); ; n++ {
		look := lagging()
		change(&look, n)
		if answer := w.Add(look); answer != Waiting {
			return answer, w
		}
	}
}

func (l *Look) slow(took time.Duration) {
	l.Nodes[1].Took = took
	l.Elapsed += took
}

func TestOnlyPromptNodesAreCalledStuck(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(l *Look, n uint64)
		want   Answer
	}{
		"an idle machine":            {func(*Look, uint64) {}, Stuck},
		"one slow status in five":    {func(l *Look, n uint64) { l.slow(time.Duration(n%5/4) * 400 * time.Millisecond) }, Stuck},
		"busy nodes with leaders":    {func(l *Look, _ uint64) { l.slow(2 * quickAnswer) }, Stuck},
		"busy nodes without":         {func(l *Look, _ uint64) { l.slow(2 * quickAnswer); l.Nodes[0].Ready = false }, CannotTell},
		"starved nodes with leaders": {func(l *Look, _ uint64) { l.slow(2 * pause) }, CannotTell},
		"a node stays silent":        {func(l *Look, _ uint64) { l.Nodes[1].Answered = false }, CannotTell},
		"a closed lid":               {func(l *Look, _ uint64) { l.Elapsed = time.Hour }, CannotTell},
		"elections without end":      {func(l *Look, n uint64) { l.Nodes[0].Ready = n%2 == 0 }, Stuck},
		"entries without end":        {func(l *Look, n uint64) { l.Nodes[0].Stored += n; l.Nodes[0].Applied += n }, Stuck},
		"locks that come and go":     {func(l *Look, n uint64) { l.Nodes[0].Open += n % 2 }, Stuck},
		"a log that is replayed":     {func(l *Look, n uint64) { l.Nodes[1].Applied = n % 10 }, Stuck},
		"the answer comes":           {func(l *Look, n uint64) { l.Done = n == 100 }, Done},
	} {
		if got, _ := play(watch, tc.change); got != tc.want {
			t.Errorf("%s: %d, want %d", name, got, tc.want)
		}
		if got, _ := play(Limits{WithoutProgress: StuckAfter, Total: watch.Total}, tc.change); got == Stuck {
			t.Errorf("%s: a wait that is no watch calls the bank stuck", name)
		}
	}
}

func TestABankThatGetsNearerIsNeverStuck(t *testing.T) {
	for name, advance := range map[string]func(l *Look, by uint64){
		"applies":  func(l *Look, by uint64) { l.Nodes[1].Applied += by },
		"stores":   func(l *Look, by uint64) { l.Nodes[1].Stored += by },
		"finishes": func(l *Look, by uint64) { l.Nodes[0].Open -= by },
		"executes": func(l *Look, by uint64) { l.Executed += int64(by) },
	} {
		for every := uint64(1); every < uint64(StuckAfter/pause); every++ {
			got, w := play(watch, func(l *Look, n uint64) { advance(l, n/every) })
			if got != CannotTell || !w.ReachedTotalLimit() {
				t.Fatalf("a bank that %s one in %d looks: %d after %s", name, every, got, w.Elapsed)
			}
		}
	}
}

func TestASlowStatusNeverFailsABankSooner(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range 500 {
		share, took := rng.Float64(), time.Duration(rng.IntN(4000))*time.Millisecond
		got, w := play(watch, func(l *Look, _ uint64) {
			if rng.Float64() < share {
				l.slow(took)
			}
		})
		if w.Elapsed < StuckAfter {
			t.Fatalf("%.2f of the answers take %s: %d after %s", share, took, got, w.Elapsed)
		}
	}
}

func TestNewEntriesCountAsFarAsTheyCanBeTheBacklog(t *testing.T) {
	const looksPerSecond = uint64(time.Second / pause)
	for name, tc := range map[string]struct {
		backlog uint64
		applied func(second uint64) uint64
		want    Answer
	}{
		"four entries a second":            {300, func(s uint64) uint64 { return 4 * s }, CannotTell},
		"one entry in five seconds":        {20, func(s uint64) uint64 { return s / 5 }, CannotTell},
		"far more entries than requests":   {20, func(s uint64) uint64 { return 4 * s }, Stuck},
		"a backlog that is not worked off": {300, func(uint64) uint64 { return 0 }, Stuck},
		"only the attempts of the watch":   {300, func(s uint64) uint64 { return 3 * (min(s, 1) + (s+30)/45) }, Stuck},
	} {
		limits := watch
		limits.Backlog = tc.backlog
		got, w := play(limits, func(l *Look, n uint64) { l.Nodes[0].Applied += tc.applied(n / looksPerSecond) })
		if got != tc.want {
			t.Errorf("%s: %d after %s, want %d", name, got, w.Elapsed, tc.want)
		}
	}
}

func TestWhenAWaitEnds(t *testing.T) {
	took := func(status, more time.Duration) func(*Look, uint64) {
		return func(l *Look, _ uint64) { l.Nodes[1].Took, l.Elapsed = status, pause+more }
	}
	silent := took(time.Second, 0)
	for name, tc := range map[string]struct {
		limits Limits
		change func(l *Look, n uint64)
		want   Answer
		after  time.Duration
	}{
		"nodes that are just prompt": {watch, took(QuickAnswerWithLeaders, 2*QuickAnswerWithLeaders), Stuck, StuckAfter},
		"slow nodes":                 {watch, silent, CannotTell, StuckAfter},
		"both limits at once":        {Limits{WithoutProgress: time.Second, Total: time.Second}, silent, CannotTell, time.Second},
		"a step nearer":              {watch, func(l *Look, n uint64) { l.Executed = int64(min(n/3, 1)) }, Stuck, time.Second + StuckAfter},
	} {
		if got, w := play(tc.limits, tc.change); got != tc.want || w.Elapsed != tc.after || w.ReachedTotalLimit() {
			t.Errorf("%s: %d after %s, outlasted: %t", name, got, w.Elapsed, w.ReachedTotalLimit())
		}
	}
}

func TestAGraceEndsOnlyAWaitWithoutProgress(t *testing.T) {
	const grace, stall, total = 2 * time.Second, 10 * time.Second, time.Minute
	for name, tc := range map[string]struct {
		change func(l *Look, n uint64)
		want   time.Duration
	}{
		"nothing changes":       {func(*Look, uint64) {}, grace},
		"entries without end":   {func(l *Look, n uint64) { l.Nodes[0].Stored += n }, grace},
		"a follower catches up": {func(l *Look, n uint64) { l.Nodes[1].Applied = n }, total},
		"slow looks":            {func(l *Look, _ uint64) { l.Elapsed = time.Second }, minPollsBeforeShortStall * time.Second},
		"no grace":              {func(l *Look, _ uint64) { l.ShortStall = 0 }, stall},
	} {
		answer, w := play(Limits{WithoutProgress: stall, Total: total}, func(l *Look, n uint64) {
			l.ShortStall = grace
			tc.change(l, n)
		})
		if answer != CannotTell || w.Elapsed != tc.want {
			t.Errorf("%s: answer %d after %s, want %s", name, answer, w.Elapsed, tc.want)
		}
	}
}
