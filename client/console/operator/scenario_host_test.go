package operator

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"

	"paxbank/client/console/supervisor"
	"paxbank/client/support/sandbox"
)

// stage is a host whose programs do what a scenario says. It reports what paxbank does to them.
type stage struct {
	acts chan string

	mu       sync.Mutex
	programs []*actor // a pid is the position, from 1
	exits    map[int]sandbox.Result
	ports    []int
	busy     bool
}

// actor is a program with its terminal.
type actor struct {
	*stage
	*io.PipeReader
	screen *io.PipeWriter
	name   string
	pid    int
	input  supervisor.Input
}

func (s *stage) act(format string, args ...any) { s.acts <- fmt.Sprintf(format, args...) }

func locked[T any](s *stage, get func() T) T {
	s.mu.Lock()
	defer s.mu.Unlock()
	return get()
}

// named returns the latest program of a name, or nil. REQUIRES: mu is held.
func (s *stage) named(name string) *actor {
	for _, a := range slices.Backward(s.programs) {
		if a.name == name {
			return a
		}
	}
	return nil
}

func (s *stage) OpenTerminal(bool) (Device, error) {
	a := &actor{stage: s}
	a.PipeReader, a.screen = io.Pipe()
	return a, nil
}

func (s *stage) Kill(pid int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.act("kills %s", s.programs[pid-1].name)
	s.programs[pid-1].end("signal: killed")
	return nil
}

func (s *stage) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, a := range s.programs {
		a.screen.Close()
	}
}

func (s *stage) Exits() (map[int]sandbox.Result, error) {
	return locked(s, func() map[int]sandbox.Result { return maps.Clone(s.exits) }), nil
}

func (s *stage) Input(pid int) supervisor.Input {
	return locked(s, func() supervisor.Input { return s.programs[pid-1].input })
}

func (s *stage) Busy() bool                   { return locked(s, func() bool { return s.busy }) }
func (s *stage) Listening() []int             { return locked(s, func() []int { return slices.Clone(s.ports) }) }
func (s *stage) Listeners() int               { return len(s.Listening()) }
func (s *stage) Bound(port int) (bool, error) { return slices.Contains(s.Listening(), port), nil }
func (s *stage) Lingers(int) bool             { return false }
func (s *stage) PID() int                     { return 0 }
func (s *stage) End() sandbox.End             { return sandbox.End{} }

func (s *stage) Read(_ string, offset int64) ([]byte, int64, error) { return nil, offset, nil }

func (a *actor) Spawn(p supervisor.Program) (int, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.programs = append(a.programs, a)
	a.name, a.pid = p.Args[0], len(a.programs)
	a.act("starts %s", a.name)
	return a.pid, nil
}

// Write takes a typed line, which the terminal repeats.
func (a *actor) Write(keys []byte) (int, error) {
	line := strings.TrimSuffix(string(keys), enterKey)
	a.print(line + "\n")
	a.act("types %q to %s", line, a.name)
	return len(keys), nil
}

func (a *actor) Read(p []byte) (int, error)  { return a.PipeReader.Read(p) }
func (a *actor) Close() error                { return a.PipeReader.Close() }
func (a *actor) HandOverKey() (string, bool) { return "\x04", true }
func (a *actor) HasUnreadInput() bool        { return false }

func (a *actor) print(text string) { io.WriteString(a.screen, strings.ReplaceAll(text, "\n", "\r\n")) }

// end ends the program. REQUIRES: mu is held.
func (a *actor) end(how sandbox.Result) {
	a.exits[a.pid] = how
	a.screen.Close()
}
