package grpcopts

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
)

// This file reads protobuf messages field by field, for streams with hundreds of thousands of requests a
// second: generated code would allocate every message and every message in it.

// Field is one field of a message.
type Field struct {
	Number protowire.Number
	Type   protowire.Type
	Value  uint64 // of a varint or fixed64 field
	Bytes  []byte // of a length-delimited field; shared with the message
}

// Read reads the first field of a message and returns the fields after it.
func (f *Field) Read(message []byte) (rest []byte, err error) {
	var number protowire.Number
	var kind protowire.Type
	n := 1
	if len(message) > 0 && message[0] >= 1<<3 && message[0] < 0x80 {
		// The tags of fields 1 to 15, nearly all, are one byte.
		number, kind = protowire.Number(message[0]>>3), protowire.Type(message[0]&7)
	} else if number, kind, n = protowire.ConsumeTag(message); n < 0 {
		return nil, protowire.ParseError(n)
	} else if number > protowire.MaxValidNumber {
		return nil, fmt.Errorf("field number %d is too large", number)
	}
	message = message[n:]
	f.Number, f.Type, f.Value, f.Bytes = number, kind, 0, nil
	switch kind {
	case protowire.VarintType:
		f.Value, n = protowire.ConsumeVarint(message)
	case protowire.Fixed64Type:
		f.Value, n = protowire.ConsumeFixed64(message)
	case protowire.BytesType:
		f.Bytes, n = protowire.ConsumeBytes(message)
	default:
		n = protowire.ConsumeFieldValue(number, kind, message)
	}
	if n < 0 {
		return nil, protowire.ParseError(n)
	}
	return message[n:], nil
}

// Is reports whether the field has this number and type. Readers skip the fields that
// they do not know, as protobuf requires; a known number with another type is one.
func (f *Field) Is(number protowire.Number, kind protowire.Type) bool {
	return f.Number == number && f.Type == kind
}
