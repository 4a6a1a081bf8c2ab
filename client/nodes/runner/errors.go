package runner

import (
	"google.golang.org/genproto/googleapis/rpc/code"
	"google.golang.org/grpc/status"

	"paxbank/client/nodes/quota"
	"paxbank/client/nodes/rpc"
	"paxbank/client/record"
)

// NodesError reports that nodes could not be reached or configured, so that no set can run.
type NodesError struct{ err error }

// Error says which node failed, and how.
func (e *NodesError) Error() string { return e.err.Error() }

// Unwrap returns the error of the call that failed.
func (e *NodesError) Unwrap() error { return e.err }

// ObstacleError reports that no set can pass on these nodes. Either they do not implement a call that every set needs,
// or they never elect a leader.
type ObstacleError struct {
	text string
	// Cut says that the rest of the set was skipped, because it could only have timed out.
	Cut bool
}

// Error tells the student what to build next.
func (e *ObstacleError) Error() string { return e.text }

// noteOptionalError keeps the error of an optional call, so that a call that fails is not taken for a missing one.
func noteOptionalError(state *record.Node, method string, err error) {
	if err == nil || rpc.IsMissing(err) {
		return
	}

	text := rpc.Readable(err).Error()
	if rpc.FromNode(err) && !rpc.IsPassedOn(err) {
		text = code.Code(status.Code(err)).String() + ": " + text
	}
	if state.CallErrors == nil {
		state.CallErrors = map[string]string{}
	}
	state.CallErrors[method] = text
}

// clipWord shortens a name that a node has returned, so that a faulty node cannot fill the record with it.
func clipWord(s string) string { return quota.Clip(s, quota.WordBytes) }

// clipText shortens a message that a node has returned, so that a faulty node cannot fill the record with it.
func clipText(s string) string { return quota.Clip(s, quota.TextBytes) }
