package mergedlog

import (
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/internal/testenv"
)

func TestLiveShowsEachLineOnceItIsComplete(t *testing.T) {
	now, dir := time.Unix(0, 0), t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{"n1.log": "earlier\n"})
	var shown []string
	live := NewLive(func(line string) { shown = append(shown, line) }, now)
	live.now = func() time.Time { now = now.Add(time.Second); return now }
	f := newFollower(dir)
	defer f.Close()
	f.live = live
	grow := func(whole string) {
		testenv.WriteFiles(t, dir, map[string]string{"n1.log": whole})
		f.look(f.names(), time.Now)
	}

	call := &record.Call{Command: testset.Command{Line: 2, Text: "(1, 2, 3)"}, Reply: outcome.Reply{Outcome: outcome.Committed}}
	live.Read(events.Began{Set: 4})
	live.Read(events.Sent{Call: call})
	grow("earlier\nloc")
	grow("earlier\nlocked\a\n")
	live.Read(events.Ended{Call: call})

	want := []string{
		"=== at 1.000000 s: set 4 begins, 00:00:01.000 UTC",
		"   1.0000 *** | line 2: (1, 2, 3) is sent",
		`   2.0000 n1  | locked\x07`,
		"   3.0000 *** | line 2: (1, 2, 3) ends: committed",
	}
	if !slices.Equal(shown, want) {
		t.Errorf("shown:\n%s", strings.Join(shown, "\n"))
	}
	if lines := f.Take(now, maxSet, nil); len(lines) != 1 {
		t.Errorf("the file gets %v", lines)
	}
}

func TestLiveEndsAFloodUntilTheNextSet(t *testing.T) {
	var last string
	size := 0
	live := NewLive(func(line string) { last, size = line, size+len(line) }, time.Now())
	live.printed("n1", strings.Repeat("again\n", maxLiveSet))
	if !strings.Contains(last, "the rest of this set is not shown") || size > maxLiveSet+maxLine || live.hasRoom() {
		t.Errorf("%d bytes, ending with %q", size, last)
	}

	live.Read(events.Began{Set: 2})
	if live.printed("n1", "new\n"); !strings.HasSuffix(last, "| new") {
		t.Errorf("the next set ends with %q", last)
	}
}
