package fakebank

import (
	"bytes"
	"context"
	"path"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	// Nodes may compress what they answer.
	_ "google.golang.org/grpc/encoding/gzip"
)

// Flood makes nodes answer with as much data as possible. The zero value changes
// nothing.
type Flood struct {
	// Calls are the affected methods, such as "Log"; nil means all.
	Calls []string
	// Entries is the number of empty elements added to every list in an answer. Each
	// takes two bytes on the wire.
	Entries int
	// Text is the length of every text in an answer.
	Text int
	// Error, if not 0: calls fail with a message of this length.
	Error int
	// Endless streams repeat their last message until the client closes them, with
	// Pause between two messages.
	Endless bool
	Pause   time.Duration
	// Gzip compresses the answers.
	Gzip bool
}

func (f *Flood) covers(method string) bool {
	return f != nil && (f.Calls == nil || slices.Contains(f.Calls, path.Base(method)))
}

// inflate enlarges a message.
func (f *Flood) inflate(m protoreflect.Message) {
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		switch d := fields.Get(i); {
		case d.IsList() && d.Message() != nil:
			list := m.Get(d).List()
			for i := range list.Len() {
				f.inflate(list.Get(i).Message())
			}
			// Unknown fields are sent as they are, so the elements need not be allocated.
			element := protowire.AppendVarint(protowire.AppendTag(nil, d.Number(), protowire.BytesType), 0)
			m.SetUnknown(append(m.GetUnknown(), bytes.Repeat(element, f.Entries)...))
		case !d.IsList() && d.Message() != nil && m.Has(d):
			f.inflate(m.Mutable(d).Message())
		case !d.IsList() && d.Kind() == protoreflect.StringKind && f.Text > 0:
			m.Set(d, protoreflect.ValueOfString(strings.Repeat("x", f.Text)))
		}
	}
}

func (f *Flood) error() error { return status.Error(codes.Internal, strings.Repeat("e", f.Error)) }

// Options returns the options of a server whose answers are enlarged.
func (f *Flood) Options() []grpc.ServerOption {
	return []grpc.ServerOption{grpc.UnaryInterceptor(f.unary), grpc.StreamInterceptor(f.stream)}
}

// options are those of a node's server, for b.Flood and b.Reject, which may be set later.
func (n *Node) options() []grpc.ServerOption {
	b := n.bank
	reject := func(method string) error {
		if b.Reject == nil {
			return nil
		}
		return b.Reject(n.id, method[strings.LastIndexByte(method, '/')+1:])
	}
	return []grpc.ServerOption{
		grpc.UnaryInterceptor(func(ctx context.Context, q any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
			if err := reject(info.FullMethod); err != nil {
				return nil, err
			}
			return b.Flood.unary(ctx, q, info, handle)
		}),
		grpc.StreamInterceptor(func(srv any, s grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
			if err := reject(info.FullMethod); err != nil {
				return err
			}
			return b.Flood.stream(srv, s, info, handle)
		}),
	}
}

func (f *Flood) unary(ctx context.Context, q any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	reply, err := handle(ctx, q)
	if !f.covers(info.FullMethod) || err != nil {
		return reply, err
	}
	if f.Error > 0 {
		return nil, f.error()
	}
	if f.Gzip {
		if err := grpc.SetSendCompressor(ctx, "gzip"); err != nil {
			return nil, err
		}
	}
	f.inflate(reply.(proto.Message).ProtoReflect())
	return reply, nil
}

func (f *Flood) stream(srv any, s grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
	if !f.covers(info.FullMethod) {
		return handle(srv, s)
	}
	if f.Gzip {
		if err := grpc.SetSendCompressor(s.Context(), "gzip"); err != nil {
			return err
		}
	}
	flooded := &floodedStream{ServerStream: s, flood: f}
	if err := handle(srv, flooded); err != nil {
		return err
	}
	if f.Error > 0 {
		return f.error()
	}
	for f.Endless && flooded.last != nil {
		if err := s.SendMsg(flooded.last); err != nil {
			return err
		}
		if f.Pause > 0 {
			select {
			case <-time.After(f.Pause):
			case <-s.Context().Done():
				return s.Context().Err()
			}
		}
	}
	return nil
}

type floodedStream struct {
	grpc.ServerStream
	flood *Flood
	last  any
}

func (s *floodedStream) SendMsg(m any) error {
	s.flood.inflate(m.(proto.Message).ProtoReflect())
	s.last = m
	return s.ServerStream.SendMsg(m)
}
