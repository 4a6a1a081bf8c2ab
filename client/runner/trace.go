package runner

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/internal/trace"
	"paxbank/internal/tracepb"
	pb "paxbank/proto/paxbank/v1"
)

// Nodes may offer Inspect.Trace. Without it, or if it fails, the report shows less. It never
// changes a verdict.
const (
	// maxTraceEvents bounds the events of one node in one recording. Ours records as many.
	maxTraceEvents = 1 << 16
	// traceTimeout bounds the call of Trace.
	traceTimeout = 10 * time.Second
	// describeTimeout bounds asking for the names of the fields in the messages between nodes.
	describeTimeout = time.Second
)

// traced reports whether the set has a trace.
func (s *setRun) traced() bool {
	return len(s.res.Set.Commands) <= s.opt.TraceLimit
}

// recordEvents makes nodes begin to record events, or end it, and keeps what they have recorded.
func (s *setRun) recordEvents(ctx context.Context, ids []string, on bool) {
	if !s.traced() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, traceTimeout)
	defer cancel()
	able := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return s.untraced[id] || s.ended[id] || s.frozen[id] })
	var mu sync.Mutex // guards untraced and recordings
	var wg sync.WaitGroup
	for _, id := range able {
		wg.Go(func() {
			r, err := s.recorded(ctx, id, on)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				// Unimplemented is final. After another error, the next set tries again.
				s.untraced[id] = s.untraced[id] || status.Code(err) == codes.Unimplemented
				return
			}
			if !on {
				s.recordings = append(s.recordings, r)
			}
		})
	}
	wg.Wait()
}

// recorded calls Trace of one node.
func (s *setRun) recorded(ctx context.Context, id string, on bool) (trace.Recording, error) {
	r := trace.Recording{Node: id}
	before := s.micros()
	stream, err := s.opt.Nodes.Inspect(id).Trace(ctx, &pb.TraceRequest{Record: on})
	if err != nil {
		return r, err
	}
	for first := true; ; first = false {
		reply, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return r, nil
		}
		if err != nil {
			return r, err
		}
		if first {
			r.Until = s.micros()
			r.Offset = s.offset(reply.GetNowUs(), before, r.Until)
			r.Dropped = reply.GetDropped()
		}
		for i, e := range reply.GetEvents() {
			if len(r.Events) == maxTraceEvents {
				r.Dropped += uint64(len(reply.GetEvents()) - i)
				break
			}
			r.Events = append(r.Events, tracepb.FromProto(e, clipWord))
		}
	}
}

// micros returns the time since the start of the set in microseconds.
func (s *setRun) micros() int64 { return (s.now() - s.res.Started).Microseconds() }

// offset returns what has to be added to a node's clock to get the time of the set. The node
// read its clock between two times. If its clock is the system time, and may be exactly that
// of this machine, then it is: an estimate would only be less precise.
func (s *setRun) offset(clock, before, after int64) int64 {
	if same := -s.opt.Started.Add(s.res.Started).UnixMicro(); before <= clock+same && clock+same <= after {
		return same
	}
	return (before+after)/2 - clock
}

// describe asks a live node about the messages that have passed the links.
func (s *setRun) describe(ctx context.Context) {
	var methods []string
	for i := range s.passed.Sent {
		if m := s.passed.Sent[i].Method; !slices.Contains(methods, m) {
			methods = append(methods, m)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, describeTimeout)
	defer cancel()
	for _, id := range s.nodes {
		if s.live[id] && !s.ended[id] {
			s.opt.Schema.Ask(ctx, s.opt.Nodes.Conn(id), methods)
			return
		}
	}
}

// addExits adds when processes ended by themselves, each with how: after the last that was seen of
// them. Of some nothing was seen in this set.
func addExits(t *trace.Trace, ended map[string]string) {
	for _, id := range slices.Sorted(maps.Keys(ended)) {
		last := int64(-1)
		for i := range t.Commands {
			if c := &t.Commands[i]; c.Node == id && outcome.Outcome(c.Outcome).Definite() {
				last = max(last, c.End)
			}
		}
		for i := range t.Events {
			if e := &t.Events[i]; e.Node == id && e.Kind != trace.Link && e.Kind != trace.Hold {
				last = max(last, e.Time)
			}
		}
		if last >= 0 {
			t.Events = append(t.Events, trace.Event{Time: last, Kind: trace.Live, Node: id, Text: ended[id]})
		}
	}
	slices.SortStableFunc(t.Events, func(a, b trace.Event) int { return cmp.Compare(a.Time, b.Time) })
}

// packTrace stores the trace of the set.
func (s *setRun) packTrace(ctx context.Context) {
	if !s.traced() {
		return
	}
	t := record.TraceOf(s.opt.Started, s.res)
	slices.SortStableFunc(s.recordings, func(a, b trace.Recording) int { return slices.Index(s.nodes, a.Node) - slices.Index(s.nodes, b.Node) })
	if len(s.recordings) > 0 {
		trace.Join(t, s.recordings)
	} else if s.linked {
		t.Linked = true
		s.describe(ctx)
		trace.Observe(t, s.passed.Sent, s.passed.Dropped, func(m *trace.Sent) json.RawMessage { return s.opt.Schema.Text(m.Method, m.Answer, m.Body) })
	}
	addExits(t, s.res.Crashed)
	packed, err := trace.Pack(t)
	if err != nil {
		s.note(0, "the trace cannot be stored: %v", err)
		return
	}
	s.res.Trace = packed
}
