package running

import (
	"strings"
	"testing"
)

// steps notes what is done to the nodes.
type steps struct {
	Processes // nil: only the methods below are called
	done      []string
}

func (s *steps) Halt(string) { s.done = append(s.done, "halt") }

func (s *steps) Kill(string) error {
	s.done = append(s.done, "kill")
	return nil
}

func TestAKillIsTimedWhenTheNodeStops(t *testing.T) {
	for want, killer := range map[string]func(*steps) Killer{
		"halt time kill": func(s *steps) Killer { return s },
		"kill time":      func(s *steps) Killer { return struct{ Killer }{s} }, // as on another machine
	} {
		s := &steps{}
		if err := Kill(killer(s), []string{"n1"}, func() { s.done = append(s.done, "time") }); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(s.done, " "); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
