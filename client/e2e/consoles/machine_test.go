package consoles_test

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/supervisor"
	"paxbank/client/support/sandbox"
)

// machine is a host whose programs are goroutines, so that a whole run takes place in virtual time. Its files are real.
type machine struct {
	programs map[string]program // by the first word of a command
	work     string
	threads  sync.WaitGroup
	busy     atomic.Int32

	mu    sync.Mutex
	tasks []*task // a pid is the position, from 1
	exits map[int]sandbox.Result
	ports map[int]int // pids by port
}

func machineWith(programs map[string]program) operator.StartHost {
	return func(step sandbox.Step) (operator.Host, error) {
		return &machine{programs: programs, work: step.Policy.Work, exits: map[int]sandbox.Result{}, ports: map[int]int{}}, nil
	}
}

func locked[T any](m *machine, get func() T) T {
	m.mu.Lock()
	defer m.mu.Unlock()
	return get()
}

func (m *machine) task(pid int) *task { return locked(m, func() *task { return m.tasks[pid-1] }) }

func (m *machine) OpenTerminal(silent bool) (operator.Device, error) {
	t := &task{machine: m, silent: silent, typed: make(chan string, 1000), ended: make(chan struct{})}
	t.output, t.screen = io.Pipe()
	return t, nil
}

func (m *machine) Kill(pid int) error {
	m.task(pid).end("signal: killed")
	return nil
}

func (m *machine) Close() {
	for _, t := range locked(m, func() []*task { return m.tasks }) {
		t.end("signal: killed")
	}
	m.threads.Wait()
}

func (m *machine) Exits() (map[int]sandbox.Result, error) {
	return locked(m, func() map[int]sandbox.Result { return maps.Clone(m.exits) }), nil
}

func (m *machine) Input(pid int) supervisor.Input {
	if m.task(pid).reading.Load() {
		return supervisor.InputAwaited
	}
	return supervisor.InputIgnored
}

func (m *machine) Listening() []int {
	return locked(m, func() []int { return slices.Sorted(maps.Keys(m.ports)) })
}

func (m *machine) Busy() bool                   { return m.busy.Load() > 0 }
func (m *machine) Listeners() int               { return len(m.Listening()) }
func (m *machine) Bound(port int) (bool, error) { return slices.Contains(m.Listening(), port), nil }
func (m *machine) Lingers(int) bool             { return false }
func (m *machine) PID() int                     { return 0 }
func (m *machine) End() sandbox.End             { return sandbox.End{} }

func (m *machine) Read(path string, offset int64) ([]byte, int64, error) {
	data, err := os.ReadFile(filepath.Join(m.work, path))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, 0, nil
	}
	return data[offset:], int64(len(data)), err
}

// task is a process of a machine, with its terminal.
type task struct {
	machine *machine
	pid     int
	output  *io.PipeReader
	screen  *io.PipeWriter
	silent  bool
	typed   chan string
	reading atomic.Bool
	ended   chan struct{}
}

func (t *task) Spawn(p supervisor.Program) (int, error) {
	m := t.machine
	main, exists := m.programs[p.Args[0]]
	if !exists {
		t.screen.Close()
		return 0, fmt.Errorf("%s cannot be started", p.Args[0])
	}
	t.pid = locked(m, func() int {
		m.tasks = append(m.tasks, t)
		return len(m.tasks)
	})
	t.background(func() {
		defer func() {
			if v := recover(); v != nil {
				t.print(fmt.Sprintf("panic: %v\n", v))
				t.end("exit status 2")
			}
		}()
		main(&process{system: t, args: p.Args, env: p.Env, dir: filepath.Join(m.work, p.Dir)})
		t.exit(0)
	})
	return t.pid, nil
}

// Write takes a typed line.
func (t *task) Write(keys []byte) (int, error) {
	line := strings.TrimSuffix(string(keys), "\r")
	if !t.silent {
		t.print(line + "\n")
	}
	t.reading.Store(false)
	t.typed <- line
	return len(keys), nil
}

func (t *task) Read(p []byte) (int, error)  { return t.output.Read(p) }
func (t *task) Close() error                { return t.output.Close() }
func (t *task) HandOverKey() (string, bool) { return "\x04", true }
func (t *task) HasUnreadInput() bool        { return len(t.typed) > 0 }

// end makes the threads of the task stop at their next wait.
func (t *task) end(how sandbox.Result) {
	m := t.machine
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.exits[t.pid] != "" {
		return
	}
	m.exits[t.pid] = how
	maps.DeleteFunc(m.ports, func(_, pid int) bool { return pid == t.pid })
	close(t.ended)
	t.screen.Close()
}

func (t *task) exit(status int) {
	t.end(sandbox.Result(fmt.Sprint("exit status ", status)))
	runtime.Goexit()
}

func (t *task) background(thread func()) { t.machine.threads.Go(thread) }

func (t *task) print(text string) { io.WriteString(t.screen, strings.ReplaceAll(text, "\n", "\r\n")) }

func (t *task) readLine() (line string) {
	t.reading.Store(true)
	defer t.reading.Store(false)
	select {
	case line = <-t.typed:
	case <-t.ended:
		runtime.Goexit()
	}
	return line
}

func (t *task) sleep(d time.Duration) {
	select {
	case <-time.After(d):
	case <-t.ended:
		runtime.Goexit()
	}
}

func (t *task) compute(d time.Duration) {
	t.machine.busy.Add(1)
	defer t.machine.busy.Add(-1)
	t.sleep(d)
}

func (t *task) listen(port int) {
	t.machine.mu.Lock()
	defer t.machine.mu.Unlock()
	t.machine.ports[port] = t.pid
}
