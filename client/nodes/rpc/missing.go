package rpc

import (
	"strings"

	"paxbank/internal/lazy/regexp"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "paxbank/proto/paxbank/v1"
)

// IsMissing reports whether an error says that a node does not implement the call that paxbank has made.
func IsMissing(err error) bool { return status.Code(err) == codes.Unimplemented && !IsPassedOn(err) }

// IsPassedOn reports whether an error is an UNIMPLEMENTED that a node has got from a call of its own, as to a peer, and
// returned as it was. The node's handler exists then, and has failed. The code is the same in both cases, but the gRPC
// libraries name the missing method in the message.
func IsPassedOn(err error) bool {
	if status.Code(err) != codes.Unimplemented {
		return false
	}

	message := status.Convert(err).Message()
	for _, form := range missingMethodForms {
		if match := form.FindStringSubmatch(message); match != nil {
			return !isOfContract(match[1])
		}
	}
	return false
}

// missingMethodForms match how the libraries name a missing method or service. Each group is "Append", "bank.Peer", or
// "bank.Peer/Append". Python and C++ name none, but there a handler's uncaught error has another code.
var missingMethodForms = []*regexp.Regexp{
	regexp.MustCompile(`unknown (?:method \w+ for )?service ([\w.]+)`), // Go
	regexp.MustCompile(`\bmethod ([A-Z]\w+) not implemented`),          // Go
	regexp.MustCompile(`Method ([\w.]+/\w+) is unimplemented`),         // Java
	regexp.MustCompile(`Method not found: ([\w.]+/\w+)`),               // Java
	regexp.MustCompile(`does not implement the method /?([\w./]+)`),    // Node.js
}

// isOfContract reports whether a method or a service is one that paxbank calls.
func isOfContract(name string) bool {
	if strings.Contains(name, ".") {
		return strings.HasPrefix(name, "paxbank.v1.") || strings.HasPrefix(name, "grpc.")
	}

	for _, service := range []grpc.ServiceDesc{pb.Bank_ServiceDesc, pb.Control_ServiceDesc, pb.Inspect_ServiceDesc, pb.Shards_ServiceDesc} {
		for _, method := range service.Methods {
			if strings.EqualFold(method.MethodName, name) {
				return true
			}
		}
		for _, stream := range service.Streams {
			if strings.EqualFold(stream.StreamName, name) {
				return true
			}
		}
	}
	return false
}

// QuotePassedOn returns the text for an error of which IsPassedOn is true, from its message.
func QuotePassedOn(message string) string {
	const name = "UNIMPLEMENTED: "
	if strings.Contains(message, name) {
		return message
	}
	return name + message
}
