package mergedlog

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/internal/child"
)

// printing lets nodes print at chosen times.
type printing struct {
	*testing.T
	*Follower
	path string
}

func newPrinting(t *testing.T) printing {
	dir := t.TempDir()
	appendText(t, filepath.Join(dir, "n1.log"), "of an earlier process\n")
	p := printing{t, newFollower(dir), dir}
	t.Cleanup(p.Close)
	return p
}

func appendText(t *testing.T, path, text string) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteString(text); err != nil {
		t.Fatal(err)
	}
}

func (p printing) print(second int, node, text string) {
	appendText(p.T, filepath.Join(p.path, node+".log"), text)
	p.look(p.names(), func() time.Time { return time.Unix(int64(second), 0) })
}

// merged writes what was printed between two other sets, and reads it back.
func (p printing) merged(budget int, moments ...time.Duration) (texts []string) {
	w := Writer{Dir: p.TempDir()}
	w.Append(0, "set 1", []Line{{Text: "before"}})
	w.Append(time.Hour, "set 2", p.Take(time.Unix(0, 0), budget, moments))
	w.Append(2*time.Hour, "set 2", []Line{{Text: "after"}})
	for _, l := range Read(w.Dir, time.Hour) {
		texts = append(texts, fmt.Sprintf("%s %s %s", l.At, l.Node, l.Text))
	}
	return texts
}

func TestLinesAreMergedByTimeAndStayText(t *testing.T) {
	p := newPrinting(t)
	p.print(1, "n2", "first\r\n\nhalf")
	p.print(2, "n1", "\x1b[31mred\x1b[0m\n  \x00\xff\r\u202e\n")
	p.print(3, "n2", " a line\n=== at 0.000000 s: set 1\n")
	p.print(4, "n1", "last words")
	want := []string{"1s n2 first", "2s n1 red", `2s n1   \x00\xff\x0d\x{202e}`, "3s n2 half a line", "3s n2 === at 0.000000 s: set 1", "4s n1 last words"}
	if got := p.merged(maxSet); !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	if again := p.merged(maxSet); again != nil {
		t.Errorf("the next set has %q", again)
	}
}

func TestFloodKeepsItsMomentsAndTheOtherNodes(t *testing.T) {
	p := newPrinting(t)
	for second := range 50 {
		p.print(second, "n1", strings.Repeat("y\n", 100))
	}
	p.print(1, "n2", "quiet\n")
	p.print(2, "n3", strings.Repeat("x", 1<<20))
	got := strings.Join(p.merged(15_000, 30*time.Second), "\n")
	for _, want := range []string{"30s n1 y", "1s n2 quiet", "28s  5800 bytes of nodes/n1.log are left out", "x…"} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q", want)
		}
	}
	if len(got) > 15_000 {
		t.Errorf("%d bytes", len(got))
	}
}

func TestErasedTextIsNotLogged(t *testing.T) {
	p := newPrinting(t)
	p.print(1, "console", "kept\n50 %")
	if err := os.Truncate(filepath.Join(p.path, "console.log"), 5); err != nil {
		t.Fatal(err)
	}
	p.print(2, "console", "")
	p.print(3, "console", "done\n")
	if got, want := p.merged(maxSet), []string{"1s console kept", "3s console done"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPassedSetsLeaveRoomForAFailure(t *testing.T) {
	w := Writer{size: maxPassedRun}
	if w.Budget(true) > 0 || w.Budget(false) != maxSet {
		t.Errorf("budgets of %d and %d bytes", w.Budget(true), w.Budget(false))
	}
}

func TestWritesAreReportedInTheirOrder(t *testing.T) {
	dir := t.TempDir()
	written := watchWrites(t.Context(), dir)
	if written == nil {
		return // such a system is polled
	}
	for _, name := range []string{"n2.log", "n1.log", "n2.log"} {
		appendText(t, filepath.Join(dir, name), "x")
	}
	if got := written(); !slices.Equal(got, []string{"n2.log", "n1.log"}) {
		t.Error(got)
	}
}

func TestWhatACutRemovesIsReportedAsLeftOut(t *testing.T) {
	p := newPrinting(t)
	p.print(1, "n2", "first\n")
	p.print(2, "n2", strings.Repeat("flood\n", child.LogPart/2))
	if err := os.Truncate(filepath.Join(p.path, "n2.log"), child.LogPart); err != nil {
		t.Fatal(err)
	}
	p.print(3, "n2", "moved here\n")
	p.print(4, "n2", "last\n")

	want := []string{"1s n2 first", "2s  12582912 bytes of nodes/n2.log are left out", "4s n2 last"}
	if got := p.merged(1 << 20); !slices.Equal(got, want) {
		t.Errorf("%.200q, want %q", got, want)
	}
}
