package runner

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
	"paxbank/internal/trace"
)

// This file puts the trace of a set together, when the set has ended. tracer.go fetches the events from the nodes.

// storeTrace puts the trace of the set together, from the nodes' events or else from the proxy's messages, and stores
// it in the record in compressed form. It does nothing if the set is too long to get a trace.
func (t *tracer) storeTrace(ctx context.Context) {
	if !t.setGetsTrace() {
		return
	}

	set := t.record.set
	setTrace := record.TraceOf(t.record.clock.started, set)

	if len(t.recordings) > 0 {
		slices.SortStableFunc(t.recordings, func(a, b trace.Recording) int {
			return cmp.Compare(slices.Index(t.nodes.ids, a.Node), slices.Index(t.nodes.ids, b.Node))
		})
		trace.Join(setTrace, t.recordings)
	} else if t.proxy.inUse || t.proxy.hasFailedElection {
		t.addProxyMessages(ctx, setTrace)
	}
	addCrashes(setTrace, set)

	packed, err := trace.Pack(setTrace)
	if err != nil {
		t.record.note(noLine, "the trace cannot be stored: %v", err)
		return
	}
	set.Trace = packed
}

// addProxyMessages adds the messages that have passed the proxy to a trace. It asks one live node for the names of
// their fields, so that the report can show their content.
func (t *tracer) addProxyMessages(ctx context.Context, setTrace *trace.Trace) {
	messages := t.proxy.recording.Sent

	var methods []string
	for i := range messages {
		if !slices.Contains(methods, messages[i].Method) {
			methods = append(methods, messages[i].Method)
		}
	}

	running := t.nodes.where(func(id string) bool { return t.nodes.live[id] && !t.nodes.exited[id] })
	if len(running) > 0 {
		ctx, cancel := context.WithTimeout(ctx, schemaTimeout)
		defer cancel()
		t.schema.Ask(ctx, t.connections.Conn(running[0]), methods)
	}

	setTrace.Linked = true
	trace.Observe(setTrace, messages, t.proxy.recording.Dropped, func(message *trace.Sent) json.RawMessage {
		return t.schema.Text(message.Method, message.Answer, message.Body)
	})
}

// addCrashes adds an event to a trace for each node that has crashed in a set. If the time of a crash is not known, the
// event stands after the node's last sign of life. A node without one then gets none.
func addCrashes(setTrace *trace.Trace, set *record.Set) {
	for _, id := range slices.Sorted(maps.Keys(set.Crashed)) {
		at := lastSignOfLife(setTrace, id)
		if i := slices.IndexFunc(set.Crashes, func(c record.Crash) bool { return c.Node == id }); i >= 0 {
			at = (time.Duration(set.Crashes[i].At) - set.Started).Microseconds()
		}
		if at >= 0 {
			setTrace.Events = append(setTrace.Events, trace.Event{Time: at, Kind: trace.Live, Node: id, Text: set.Crashed[id]})
		}
	}

	slices.SortStableFunc(setTrace.Events, func(a, b trace.Event) int { return cmp.Compare(a.Time, b.Time) })
}

// lastSignOfLife returns the last time in a trace at which a node answered a command or did something itself, or -1.
func lastSignOfLife(setTrace *trace.Trace, id string) int64 {
	last := int64(-1)

	for i := range setTrace.Commands {
		command := &setTrace.Commands[i]
		if command.Node == id && outcome.Outcome(command.Outcome).Definite() {
			last = max(last, command.End)
		}
	}

	for i := range setTrace.Events {
		event := &setTrace.Events[i]
		doneByPaxbank := event.Kind == trace.Link || event.Kind == trace.Hold
		if event.Node == id && !doneByPaxbank {
			last = max(last, event.Time)
		}
	}
	return last
}
