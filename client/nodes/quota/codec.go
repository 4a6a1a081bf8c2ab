package quota

import (
	"errors"
	"fmt"

	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"
	protobuf "google.golang.org/protobuf/proto"
)

// errTooLarge is the error of a message that exceeds the allowance.
var errTooLarge = errors.New("the node's allowance is exhausted")

// ErrMalformed matches, with errors.Is, the error of a call that was answered with
// bytes that are no message of the contract.
var ErrMalformed = errors.New("malformed answer")

// malformed is gRPC's error about such an answer.
type malformed struct{ error }

func (malformed) Is(target error) bool { return target == ErrMalformed }

// GRPCStatus lets package status read the error as it came.
func (m malformed) GRPCStatus() *status.Status { return status.Convert(m.error) }

// batchMemory limits the decoded size of a message that the caller does not retain.
const batchMemory = 32 << 20

// codec decodes a message only if it is within the limits of the call. It keeps its
// error in the call, since gRPC returns errors of a codec as text only.
type codec struct{ call *call }

var plain = encoding.GetCodecV2(proto.Name)

// Name implements encoding.CodecV2. An empty name leaves the content type unchanged.
func (codec) Name() string { return "" }

// Marshal implements encoding.CodecV2.
func (codec) Marshal(v any) (mem.BufferSlice, error) { return plain.Marshal(v) }

// Unmarshal implements encoding.CodecV2.
func (c codec) Unmarshal(data mem.BufferSlice, v any) error {
	c.call.decoding = c.decode(data, v)
	return c.call.decoding
}

func (c codec) decode(data mem.BufferSlice, v any) error {
	m, ok := v.(protobuf.Message)
	if !ok {
		return fmt.Errorf("%T is no message", v)
	}
	if !c.call.retained && data.Len() <= smallMessage {
		return plain.Unmarshal(data, v)
	}
	buffer := data.MaterializeToBuffer(mem.DefaultBufferPool())
	defer buffer.Free()
	available := int64(batchMemory)
	if c.call.retained {
		available = c.call.node.available()
	}
	weight := decodedSize(buffer.ReadOnlyData(), m.ProtoReflect().Descriptor(), available)
	if weight > available || c.call.retained && !c.call.node.take(weight) {
		return errTooLarge
	}
	return protobuf.Unmarshal(buffer.ReadOnlyData(), m)
}
