package adapter

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"paxbank/internal/child"
)

// DefaultTimeout is how long a Program may take for start, set_live and begin_set. The client waits
// a little longer for a reset, so that it can show the reason.
const DefaultTimeout = 25 * time.Second

// Program is a node in another language: a program that implements the functions of Node as lines of
// JSON on its standard input and output, as docs/reference/adapters.md describes them. It is started for every
// bank and killed by Stop, so it needs no reset.
type Program struct {
	Command []string
	Timeout time.Duration // 0: DefaultTimeout

	running           atomic.Pointer[process]
	setLive, beginSet atomic.Bool // it has asked for these calls
}

type question struct {
	ID       uint64    `json:"id"`
	Call     string    `json:"call"`
	Config   *Config   `json:"config,omitempty"`
	Transfer *Transfer `json:"transfer,omitempty"`
	Live     *bool     `json:"live,omitempty"`
	Set      *Set      `json:"set,omitempty"`
}

type answer struct {
	Error     string          `json:"error"`
	Refused   string          `json:"refused"`
	SetLive   bool            `json:"set_live"`
	BeginSet  bool            `json:"begin_set"`
	Reason    Reason          `json:"reason"`
	Committed *bool           `json:"committed"`
	Balances  map[int64]int64 `json:"balances"`
	Leader    json.RawMessage `json:"leader"` // a name, a number or null
	Executed  uint64          `json:"executed"`
}

// forms has a right answer to each call, for messages.
var forms = map[string]string{
	"start":     `{"id":1}`,
	"set_live":  `{"id":1}`,
	"begin_set": `{"id":1}`,
	"transfer":  `{"id":1,"committed":true}`,
	"balances":  `{"id":1,"balances":{"21":8}}`,
	"status":    `{"id":1,"leader":"n1","executed":3}`,
}

// parse reads the answer to a call. A missing field is an error: its zero value would be held against
// the bank.
func parse(call, line string) (*answer, error) {
	a := &answer{}
	switch err := json.Unmarshal([]byte(line), a); {
	case a.Refused != "":
		return nil, fmt.Errorf("%w: %s", ErrRefused, a.Refused)
	case a.Error != "":
		return nil, errors.New(a.Error)
	case err != nil, call == "transfer" && a.Committed == nil, call == "balances" && a.Balances == nil, call == "status" && a.Leader == nil:
		return nil, fmt.Errorf("the program answered %.80s, want the form %s", strings.TrimSpace(line), forms[call])
	}
	return a, nil
}

// Start starts the program.
func (p *Program) Start(c *Config) error {
	running, err := startProcess(p.Command)
	if err != nil {
		return err
	}
	p.running.Store(running)
	a, err := p.control(&question{Call: "start", Config: c})
	if err != nil {
		p.Stop()
		return err
	}
	p.setLive.Store(a.SetLive)
	p.beginSet.Store(a.BeginSet)
	return nil
}

// Stop kills the program and all that it has started.
func (p *Program) Stop() { p.running.Load().kill() }

// SetLive implements Live, if the program has asked for it in its answer to start.
func (p *Program) SetLive(live bool) error {
	_, err := p.control(&question{Call: "set_live", Live: &live})
	return err
}

// BeginSet implements Sets.
func (p *Program) BeginSet(s Set) (err error) {
	if p.beginSet.Load() {
		_, err = p.control(&question{Call: "begin_set", Set: &s})
	}
	return err
}

// control makes a call for which the client gives no deadline.
func (p *Program) control(q *question) (*answer, error) {
	limit := cmp.Or(p.Timeout, DefaultTimeout)
	ctx, cancel := context.WithTimeoutCause(context.Background(), limit,
		fmt.Errorf("waited %s for a line with its id; does the program flush its output?", limit))
	defer cancel()
	return p.running.Load().call(ctx, q)
}

// Transfer implements Node.
func (p *Program) Transfer(ctx context.Context, t Transfer) (bool, error) {
	a, err := p.running.Load().call(ctx, &question{Call: "transfer", Transfer: &t})
	if err == nil && !*a.Committed && a.Reason != "" {
		return false, a.Reason
	}
	return err == nil && *a.Committed, err
}

// Balances implements Node.
func (p *Program) Balances(ctx context.Context) (map[int64]int64, error) {
	a, err := p.running.Load().call(ctx, &question{Call: "balances"})
	if err != nil {
		return nil, err
	}
	return a.Balances, nil
}

// Status implements Node.
func (p *Program) Status(ctx context.Context) (Status, error) {
	a, err := p.running.Load().call(ctx, &question{Call: "status"})
	if err != nil {
		return Status{}, err
	}
	st := Status{Executed: a.Executed}
	if json.Unmarshal(a.Leader, &st.Leader) != nil {
		st.Leader = string(a.Leader)
	}
	return st, nil
}

// process is one start of a Program.
type process struct {
	all       *child.Process
	questions chan *question
	ended     chan struct{}
	how       error // it ended; valid once ended is closed

	mu      sync.Mutex
	last    uint64
	waiting map[uint64]chan string // for the line with this id
}

func startProcess(command []string) (*process, error) {
	cmd := exec.Command(command[0], command[1:]...)
	out, printed := io.Pipe()
	cmd.Stdout, cmd.Stderr = printed, os.Stderr
	cmd.WaitDelay = time.Second // what it has started may keep its output open
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	p := &process{all: child.New(cmd), questions: make(chan *question), ended: make(chan struct{}), waiting: map[uint64]chan string{}}
	if err := p.all.StartBound(); err != nil {
		return nil, err
	}
	go func() {
		_ = cmd.Wait() // the state says more
		p.how = fmt.Errorf("the program %s has ended (%s); the node's log has its output", command[0], cmd.ProcessState)
		printed.Close()
	}()
	go p.write(in)
	go p.read(out)
	return p, nil
}

func (p *process) kill() {
	p.all.Kill()
	<-p.ended
}

// write passes the questions on. A program that does not read blocks only this goroutine.
func (p *process) write(in io.Writer) {
	lines := json.NewEncoder(in)
	for {
		select {
		case q := <-p.questions:
			_ = lines.Encode(q) // the caller learns that the program has ended
		case <-p.ended:
			return
		}
	}
}

// read hands the answers to their callers, and logs all other lines, until the program ends.
func (p *process) read(out io.Reader) {
	defer close(p.ended)
	for lines := bufio.NewReader(out); ; {
		line, err := lines.ReadString('\n')
		var named struct{ ID uint64 }
		_ = json.Unmarshal([]byte(line), &named) // no call has the id 0
		if to := p.take(named.ID); to != nil {
			to <- line
		} else {
			fmt.Fprint(os.Stderr, line)
		}
		if err != nil {
			return
		}
	}
}

// take removes a call from those that wait. It returns nil if there is none with the id.
func (p *process) take(id uint64) chan string {
	p.mu.Lock()
	defer p.mu.Unlock()
	to := p.waiting[id]
	delete(p.waiting, id)
	return to
}

func (p *process) call(ctx context.Context, q *question) (*answer, error) {
	to := make(chan string, 1)
	p.mu.Lock()
	p.last++
	q.ID = p.last
	p.waiting[q.ID] = to
	p.mu.Unlock()
	defer p.take(q.ID)
	for questions := p.questions; ; {
		select {
		case questions <- q:
			questions = nil
		case line := <-to:
			return parse(q.Call, line)
		case <-p.ended:
			if len(to) == 0 {
				return nil, p.how
			}
		case <-ctx.Done():
			return nil, fmt.Errorf("no answer to %q: %w", q.Call, context.Cause(ctx))
		}
	}
}
