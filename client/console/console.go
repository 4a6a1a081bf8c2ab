// Package console runs a submission by its own console: it starts the program in a pseudo-terminal,
// waits for its prompt, and types what the description of the course's console says.
//
//	s, err := console.Start(ctx, console.Options{Console: description, TestSet: data, Name: "course.csv", Dir: dir})
//	defer s.Close()
//	for i := range sets {
//		parts, err := s.Run(ctx, i == 0, i == len(sets)-1)     // runs the next set
//		more, err := s.Ask(ctx, sets[i].Topology, items)       // the tables
//		set := bank.Record(description, …, append(parts, more...)) // package transcript
//	}
//
// The program runs in a sandbox like any other part of a submission. Every wait has a deadline, and
// an error says what was waited for and what the screen showed.
//
// # Files
//
//	console.go   Session: the sets and tables
//	wait.go      waiting for a prompt
//	record.go    Record: a session that a person has with the program
package console

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"github.com/creack/pty"

	"paxbank/client/launch"
	"paxbank/client/sandbox"
	"paxbank/client/testset"
	"paxbank/client/transcript"
	"paxbank/internal/topology"
)

// Options say what is run.
type Options struct {
	Console *transcript.Console
	// TestSet has the rows of the sets, and Name is the name of the file that the program reads.
	TestSet []byte
	Name    string
	// Dir is a directory for the files of the program. It is created, and removed by Close.
	Dir string
	// Sandbox contains the program; nil runs it with the rights of this process.
	Sandbox *sandbox.Policy
	// Silent: the terminal does not repeat what is typed.
	Silent bool
}

// Session is a running program.
type Session struct {
	Options
	process  *sandbox.Process
	terminal *os.File
	testset  string // its path, as the program knows it

	mu      sync.Mutex
	text    []byte        // all that was printed
	changed chan struct{} // closed when there is more, and replaced
	ended   bool          // nothing more will come
	reading sync.WaitGroup

	from  int // beginning of the text that was not returned yet
	typed int // end of the text when something was typed last
}

// maxText is how much a program may print. Tables of a large bank for all sets are far smaller.
const maxText = 64 << 20

// The size of the terminal. Tables are wider than usual screens.
var size = &pty.Winsize{Rows: 200, Cols: 400}

// Start starts the program, and waits for its first prompt if that comes before the first set. The
// session is not nil if the program was started: it has what was printed, also after an error.
func Start(ctx context.Context, o Options) (*Session, error) {
	s, err := start(o)
	if err != nil || o.Console.RunsFirst {
		return s, err
	}
	return s, s.wait(ctx, "the first prompt", false)
}

func start(o Options) (*Session, error) {
	words, err := launch.Split(o.Console.Start)
	if err != nil {
		return nil, fmt.Errorf("start: %w", err)
	}
	data := filepath.Join(o.Dir, "files")
	if err := os.MkdirAll(data, 0o755); err != nil {
		return nil, err
	}
	if data, err = filepath.Abs(data); err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(data, o.Name), o.TestSet, 0o644); err != nil {
		return nil, err
	}
	policy, inside := o.Sandbox, data
	if policy == nil {
		here, err := os.Getwd()
		if err != nil {
			return nil, err
		}
		policy = &sandbox.Policy{Mode: sandbox.None, Work: here, WorkReadOnly: true, Env: os.Environ()}
	} else if policy.HasOwnFiles() {
		inside = sandbox.DataDir
	}
	path := filepath.Join(inside, o.Name)
	for i := range words {
		words[i] = policy.Inside(strings.ReplaceAll(words[i], transcript.TestSetPlace, path))
	}
	if policy.Mode == sandbox.None {
		if err := launch.LookUp(words); err != nil {
			return nil, fmt.Errorf("start: %w", err)
		}
	}
	terminal, tty, err := pty.Open()
	if errors.Is(err, pty.ErrUnsupported) {
		return nil, errors.New("a console needs Linux or macOS: use WSL, or save what the program prints and give it to client transcript")
	}
	if err != nil {
		return nil, fmt.Errorf("a pseudo-terminal cannot be opened: %w", err)
	}
	defer tty.Close() // the program has its own copy
	if err = pty.Setsize(terminal, size); err == nil && o.Silent {
		quiet := exec.Command("stty", "-echo")
		quiet.Stdin = tty
		err = quiet.Run()
	}
	if err == nil {
		s := &Session{Options: o, terminal: terminal, testset: path, changed: make(chan struct{})}
		s.process, err = sandbox.Start(sandbox.Step{
			Policy: policy, Args: words, Log: filepath.Join(o.Dir, "sandbox.log"), Data: data, Terminal: tty, OwnNetwork: true,
			Env: []string{"TERM=xterm"},
		})
		if err == nil {
			s.reading.Go(s.read)
			return s, nil
		}
	}
	terminal.Close()
	return nil, err
}

// read collects what the program prints.
func (s *Session) read() {
	buffer := make([]byte, 32<<10)
	for {
		n, err := s.terminal.Read(buffer) // an error when no process has the terminal any more
		s.mu.Lock()
		s.text = append(s.text, buffer[:n]...)
		s.ended = err != nil || len(s.text) > maxText
		ended := s.ended
		close(s.changed)
		s.changed = make(chan struct{})
		s.mu.Unlock()
		if ended {
			return
		}
	}
}

// Run runs the next set and returns what the program printed. first: it is the first one of the test
// set, and last: it is the last one, after which the program may end.
func (s *Session) Run(ctx context.Context, first, last bool) ([]transcript.Part, error) {
	if !first || !s.Console.RunsFirst {
		s.rest()
		if err := s.enter(s.Console.Next); err != nil {
			return s.rest(), err
		}
	}
	err := s.wait(ctx, "the prompt after the set", last)
	return s.rest(), err
}

// maxItems bounds the items that are asked for one by one.
const maxItems = 200

// Ask asks for the tables of a bank, for these items, and returns what was printed.
func (s *Session) Ask(ctx context.Context, t *topology.Topology, items []int64) ([]transcript.Part, error) {
	if s.Ended() {
		return nil, nil
	}
	var parts []transcript.Part
	ask := func(c transcript.Command, item, node string) error {
		places := strings.NewReplacer(transcript.ItemPlace, item, transcript.NodePlace, node, transcript.NumberPlace, strconv.Itoa(testset.NodeNumber(node)))
		command := places.Replace(strings.Join(c, " "))
		for i, line := range c {
			if i > 0 { // the program asks for more
				if err := s.quiet(ctx, settled); err != nil {
					return err
				}
			}
			if err := s.enter(places.Replace(line)); err != nil {
				return err
			}
		}
		err := s.wait(ctx, fmt.Sprintf("the prompt after %q", command), false)
		for _, p := range s.rest() {
			p.Item, p.Node, p.Asked = item, node, true
			parts = append(parts, p)
		}
		return err
	}
	for _, c := range s.Console.Ask {
		names, nodes := []string{""}, []string{""}
		byItem, byNode := c.Each()
		if byItem {
			names = nil
			for _, item := range items[:min(len(items), maxItems)] {
				names = append(names, t.ItemName(item))
			}
		}
		if byNode {
			nodes = nil
			for _, n := range t.Nodes() {
				nodes = append(nodes, n.ID)
			}
		}
		for _, name := range names {
			for _, node := range nodes {
				if err := ask(c, name, node); err != nil {
					return parts, err
				}
			}
		}
	}
	return parts, nil
}

// enter types a line.
func (s *Session) enter(line string) error {
	s.mu.Lock()
	s.typed = len(s.text)
	s.mu.Unlock()
	line = strings.ReplaceAll(line, transcript.TestSetPlace, s.testset)
	if _, err := s.terminal.WriteString(line + "\n"); err != nil && !s.Ended() {
		return fmt.Errorf("typing %q: %w", line, err)
	}
	return nil
}

// rest returns what was printed since the last call.
func (s *Session) rest() []transcript.Part {
	s.mu.Lock()
	defer s.mu.Unlock()
	text := string(s.text[s.from:])
	line := bytes.Count(s.text[:s.from], []byte("\n")) + 1
	if s.from = len(s.text); text == "" {
		return nil
	}
	return []transcript.Part{{Text: text, Line: line}}
}

// Ended reports whether the program has ended.
func (s *Session) Ended() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ended
}

// Text returns all that was printed.
func (s *Session) Text() []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return bytes.Clone(s.text)
}

// Close ends the program and all that it has started, and removes its files.
func (s *Session) Close() error {
	s.process.Kill()
	s.reading.Wait()
	return errors.Join(s.terminal.Close(), removeAll(s.Dir))
}

// removeAll removes a directory also if the program has taken away the right to.
func removeAll(dir string) error {
	if os.RemoveAll(dir) == nil {
		return nil
	}
	_ = exec.Command("chmod", "-R", "u+rwX", dir).Run()
	return os.RemoveAll(dir)
}
