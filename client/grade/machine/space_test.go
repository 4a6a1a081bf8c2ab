package machine

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/input/plan"
	"paxbank/internal/topology"
)

func TestWhoHasFilledTheDisk(t *testing.T) {
	const mib, limit = 1 << 20, 200
	for name, c := range map[string]struct {
		size, before, now, has int64
		want                   score.Reason
	}{
		"room":                  {100, 90, 30, 60, ""},
		"not known":             {0, 0, 0, 60, ""},
		"full before":           {100, 0, 0, 60, score.FullDisk},
		"filled by a classmate": {100, 90, 0, 1, score.FullDisk},
		"took the little left":  {1000, 80, 0, 80, score.FullDisk},
		"too small for anyone":  {8, 8, 0, 8, score.FullDisk},
		"took most of the disk": {100, 90, 0, 90, score.FilledDisk},
		"took more than it may": {1000, 250, 0, 250, score.FilledDisk},
	} {
		file := filepath.Join(t.TempDir(), "data")
		if err := errors.Join(os.WriteFile(file, nil, 0o644), os.Truncate(file, c.has*mib)); err != nil {
			t.Fatal(err)
		}
		var got score.Reason
		before, now := Space{c.size * mib, c.before * mib}, Space{c.size * mib, c.now * mib}
		for _, disruption := range diskDisruptions(before, now, filepath.Dir(file), limit*mib) {
			got = disruption.Reason
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestAConsoleNeedsItsMemoryOnce(t *testing.T) {
	nine := &plan.Plan{Sets: []plan.Set{{Topology: topology.Default()}}}
	s := &suite.Suite{Limits: suite.Limits{Memory: 1 << 30}, Sections: []suite.Section{{Plan: nine}}}
	m := Machine{Memory: 4 << 30}
	if m.Shortage(s, 1) == "" {
		t.Error("nine nodes fit")
	}
	s.Consoles = "suite.consoles"
	if one, four := m.Shortage(s, 1), m.Shortage(s, 4); one != "" || four == "" {
		t.Errorf("one console: %q; four: %q", one, four)
	}
}
