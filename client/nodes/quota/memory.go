package quota

import (
	"reflect"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

// Bytes that an element takes besides its content: pointer in a list of messages, with
// the unused capacity of the slice, and header for a string.
const (
	pointer = 16
	header  = 16
)

// layout describes the memory of a decoded message type.
type layout struct {
	size   int64 // of the struct
	fields map[protowire.Number]*layoutField
}

type layoutField struct {
	message *layout // nil unless the field is a message
	text    bool
	// perNumber is the memory of one more number: 8 bytes in a list, where it may take a
	// single byte on the wire, and 0 in a plain field, which is part of the struct.
	perNumber int64
}

var layouts sync.Map // full name → *layout

// layoutOf returns the layout of a message type. The recursion ends because no type of
// the protocol contains itself.
func layoutOf(d protoreflect.MessageDescriptor) *layout {
	if l, ok := layouts.Load(d.FullName()); ok {
		return l.(*layout)
	}
	l := &layout{size: 256, fields: map[protowire.Number]*layoutField{}}
	if t, err := protoregistry.GlobalTypes.FindMessageByName(d.FullName()); err == nil {
		l.size = int64(reflect.TypeOf(t.Zero().Interface()).Elem().Size())
	}
	for i := range d.Fields().Len() {
		f := d.Fields().Get(i)
		entry := &layoutField{}
		switch f.Kind() {
		case protoreflect.MessageKind, protoreflect.GroupKind:
			entry.message = layoutOf(f.Message())
		case protoreflect.StringKind, protoreflect.BytesKind:
			entry.text = true
		default:
			if f.IsList() {
				entry.perNumber = 8
			}
		}
		l.fields[f.Number()] = entry
	}
	layouts.Store(d.FullName(), l)
	return l
}

// decodedSize estimates the memory that data takes once it is decoded as a message of
// type d. It stops counting above limit.
func decodedSize(data []byte, d protoreflect.MessageDescriptor, limit int64) int64 {
	return layoutOf(d).decodedSize(data, limit)
}

func (l *layout) decodedSize(data []byte, limit int64) int64 {
	weight := l.size
	for len(data) > 0 && weight <= limit {
		number, kind, n := protowire.ConsumeTag(data)
		if n < 0 {
			return weight // malformed; decoding reports the error
		}
		data = data[n:]
		f := l.fields[number]
		if kind != protowire.BytesType {
			if n = protowire.ConsumeFieldValue(number, kind, data); n < 0 {
				return weight
			}
			if f == nil || f.text || f.message != nil { // unknown fields are stored as bytes
				weight += 2 * int64(n+protowire.SizeTag(number))
			} else {
				weight += f.perNumber
			}
			data = data[n:]
			continue
		}
		value, n := protowire.ConsumeBytes(data)
		if n < 0 {
			return weight
		}
		data = data[n:]
		switch {
		case f == nil:
			weight += 2 * int64(n+protowire.SizeTag(number))
		case f.message != nil:
			weight += pointer + f.message.decodedSize(value, limit-weight)
		case f.text:
			weight += header + int64(len(value))
		default:
			weight += f.perNumber * int64(len(value))
		}
	}
	return weight
}
