package main

import (
	"encoding/json"
	"io"
	"math"
	"sync"

	"github.com/hashicorp/raft"

	pb "paxbank/proto/paxbank/v1"
)

type transfer struct{ From, To, Amount int64 }

// command is one entry of the Raft log. ID is the name of the client's request.
type command struct {
	Op, ID string
	T      transfer
	Commit bool `json:",omitempty"`
}

const (
	opSubmit  = "submit"  // sender's cluster: execute a transfer, or begin two-phase commit
	opDecide  = "decide"  // coordinator
	opEnd     = "end"     // coordinator: the participant has the decision
	opPrepare = "prepare" // participant
	opFinish  = "finish"  // participant
	opResolve = "resolve" // abort a request that has not begun
)

// verdict is what applying a command returns.
type verdict int

const (
	accepted verdict = iota
	rejected
	locked // nothing was recorded; try again
)

const undecided = pb.Result_RESULT_UNSPECIFIED

type record struct {
	T      transfer
	Result pb.Result
}

type tables struct {
	Balances map[int64]int64
	Locks    map[int64]string
	Requests map[string]record   // requests whose sender is here
	Open     map[string]bool     // coordinated here, and not yet acknowledged
	Prepared map[string]transfer // as a participant
	Finished map[string]bool     // as a participant: committed or not
}

// state is the replicated state machine. Locks are part of it, and a balance
// changes only when its transfer commits.
type state struct {
	cfg *config

	mu sync.Mutex
	tables
	waiting map[int64]chan struct{}
}

func emptyTables() tables {
	return tables{map[int64]int64{}, map[int64]string{}, map[string]record{},
		map[string]bool{}, map[string]transfer{}, map[string]bool{}}
}

func newState(cfg *config) *state {
	return &state{cfg: cfg, tables: emptyTables(), waiting: map[int64]chan struct{}{}}
}

func (s *state) balance(item int64) int64 {
	if b, ok := s.Balances[item]; ok {
		return b
	}
	return s.cfg.initial(item)
}

func (s *state) add(item, amount int64) { s.Balances[item] = s.balance(item) + amount }

func (s *state) overflows(t transfer) bool { return s.balance(t.To) > math.MaxInt64-t.Amount }

func (s *state) unlock(item int64) {
	delete(s.Locks, item)
	if c := s.waiting[item]; c != nil {
		close(c)
		delete(s.waiting, item)
	}
}

// peek returns the balance of an item or, if it is locked, a channel to wait on.
func (s *state) peek(item int64) (int64, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.Locks[item] == "" {
		return s.balance(item), nil
	}
	if s.waiting[item] == nil {
		s.waiting[item] = make(chan struct{})
	}
	return 0, s.waiting[item]
}

func (s *state) request(id string) (rec record, open bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.Requests[id], s.Open[id]
}

func (s *state) Apply(l *raft.Log) any {
	var c command
	if err := json.Unmarshal(l.Data, &c); err != nil {
		panic(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch c.Op {
	case opSubmit:
		return s.submit(c.ID, c.T)
	case opPrepare:
		return s.prepare(c.ID, c.T)
	case opDecide:
		if rec := s.Requests[c.ID]; s.Open[c.ID] && rec.Result == undecided {
			rec.Result = pb.Result_RESULT_ABORTED
			if c.Commit {
				rec.Result = pb.Result_RESULT_COMMITTED
				s.add(rec.T.From, -rec.T.Amount)
			}
			s.Requests[c.ID] = rec
			s.unlock(rec.T.From)
		}
	case opFinish:
		if t, ok := s.Prepared[c.ID]; ok {
			if c.Commit {
				s.add(t.To, t.Amount)
			}
			delete(s.Prepared, c.ID)
			s.unlock(t.To)
		}
		s.Finished[c.ID] = c.Commit
	case opEnd:
		delete(s.Open, c.ID)
	case opResolve:
		if _, ok := s.Requests[c.ID]; !ok {
			s.Requests[c.ID] = record{Result: pb.Result_RESULT_ABORTED}
		}
	}
	return accepted
}

func (s *state) submit(id string, t transfer) verdict {
	if rec, ok := s.Requests[id]; ok {
		if rec.T != t && rec.T != (transfer{}) {
			return rejected
		}
		return accepted
	}
	rec := record{T: t}
	switch {
	case s.Locks[t.From] != "" || s.Locks[t.To] != "":
		return locked
	case s.balance(t.From) < t.Amount:
		rec.Result = pb.Result_RESULT_INSUFFICIENT_FUNDS
	case !s.cfg.has(t.To):
		s.Locks[t.From], s.Open[id] = id, true
	case s.overflows(t):
		rec.Result = pb.Result_RESULT_INVALID
	default:
		s.add(t.From, -t.Amount)
		s.add(t.To, t.Amount)
		rec.Result = pb.Result_RESULT_COMMITTED
	}
	s.Requests[id] = rec
	return accepted
}

func (s *state) prepare(id string, t transfer) verdict {
	_, finished := s.Finished[id]
	switch {
	case s.Locks[t.To] == id:
		return accepted
	case finished || s.overflows(t):
		return rejected
	case s.Locks[t.To] != "":
		return locked
	}
	s.Locks[t.To], s.Prepared[id] = id, t
	return accepted
}

type snapshot []byte

func (s *state) Snapshot() (raft.FSMSnapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b, err := json.Marshal(s.tables)
	return snapshot(b), err
}

func (s *state) Restore(r io.ReadCloser) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for item := range s.Locks {
		s.unlock(item)
	}
	s.tables = emptyTables()
	return json.NewDecoder(r).Decode(&s.tables)
}

func (b snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(b); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

func (snapshot) Release() {}
