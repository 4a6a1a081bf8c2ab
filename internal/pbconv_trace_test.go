package internal_test

import (
	"reflect"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"paxbank/internal/pbconv"
	"paxbank/internal/trace"
	pb "paxbank/proto/paxbank/v1"
)

// Every field of the message comes back, and each has a field of the event.
func TestEveryFieldComesBack(t *testing.T) {
	want := &pb.TraceEvent{}
	fields := want.ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		f, n := fields.Get(i), uint64(i+1)
		value := map[protoreflect.Kind]any{
			protoreflect.Int64Kind: int64(n), protoreflect.Uint64Kind: n, protoreflect.Fixed64Kind: n,
			protoreflect.StringKind: string(f.Name()), protoreflect.BoolKind: true,
		}[f.Kind()]
		want.ProtoReflect().Set(f, protoreflect.ValueOf(value))
	}
	e := pbconv.EventsFromProto(want, func(s string) string { return s })
	if got := pbconv.EventsToProto(&e); !proto.Equal(want, got) {
		t.Errorf("want %v\ngot  %v", want, got)
	}
	// What nodes do not know of an event has no field in the message.
	joined := []string{"Node", "Commands", "By", "Arrived", "Lost", "Body"}
	v := reflect.ValueOf(e)
	for i := range v.NumField() {
		name := v.Type().Field(i).Name
		set := !v.Field(i).IsZero()
		for _, j := range joined {
			if name == j {
				set = !set
			}
		}
		if !set {
			t.Errorf("%T.%s = %v", trace.Event{}, name, v.Field(i))
		}
	}
}
