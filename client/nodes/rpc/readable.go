package rpc

import (
	"errors"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/nodes/quota"
)

// callError is the error of a gRPC call, with a text that a student can read.
type callError struct {
	text string
	code codes.Code
	// isMissing says that the node does not implement the call.
	isMissing bool
}

// Error returns the readable text.
func (e *callError) Error() string { return e.text }

// Readable replaces gRPC's wording in an error, such as "rpc error: code = Unimplemented", by plain words. It
// returns other errors, and nil, unchanged.
func Readable(err error) error {
	if err == nil {
		return nil
	}

	explained := Explain(err, func(code codes.Code, message string) string {
		switch {
		case IsMissing(err):
			return "not implemented by this node"
		case IsPassedOn(err):
			return QuotePassedOn(quota.Clip(message, quota.TextBytes))
		}

		// A node may itself answer "connection refused", about one of its peers. Such an answer is quoted.
		message = quota.Clip(message, quota.TextBytes)
		failedInTransport := code == codes.Unavailable && !FromNode(err)
		if failedInTransport && isLostConnection(message) {
			return "no process answers at its address"
		}
		return message
	})

	if explained == err.Error() {
		return err
	}
	return &callError{text: explained, code: status.Code(err), isMissing: IsMissing(err)}
}

// isLostConnection reports whether the message of an error says that a connection was refused or has ended.
func isLostConnection(message string) bool {
	return strings.Contains(message, ConnectionRefused) ||
		strings.Contains(message, ConnectionReset) ||
		strings.HasSuffix(message, "EOF")
}

// FailedWith reports whether err comes from a gRPC call that ended with the given code.
func FailedWith(err error, code codes.Code) bool {
	callErr, isCallError := errors.AsType[*callError](Readable(err))
	return isCallError && callErr.code == code
}

// LacksCall reports whether err comes from a gRPC call that the node does not implement.
func LacksCall(err error) bool {
	callErr, isCallError := errors.AsType[*callError](Readable(err))
	return isCallError && callErr.isMissing
}
