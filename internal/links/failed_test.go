package links

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// Calls to and from a failed node are refused at once, however many, and work at once when it is back.
func TestFailedNodeIsOutOfReach(t *testing.T) {
	l := nodes(t, Options{Messages: true})
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	known, other := connect(t, l, "n1", "n2"), connect(t, l, "n1", "n3")
	known.call()
	l.Fail("n2")
	large := &healthpb.HealthCheckRequest{Service: strings.Repeat("x", 10_000)} // so that windows would run out
	peers := []peer{known, connect(t, l, "n3", "n2"), connect(t, l, "n2", "n1")}
	for range 40 {
		for _, p := range peers {
			if _, err := p.client.Check(ctx, large); status.Code(err) != codes.Unavailable {
				t.Fatalf("with a failed node: %v", err)
			}
		}
	}
	other.call()
	l.Recover("n2")
	for _, p := range peers {
		state := p.conn.GetState()
		if _, err := p.client.Check(ctx, &healthpb.HealthCheckRequest{}); err != nil || state != connectivity.Ready {
			t.Errorf("afterwards the connection is %s: %v", state, err)
		}
	}
	if l.Leaked() {
		t.Error("something has leaked")
	}
}

// A stream has no gap: it ends at the recovery if it has lost a message, and can be opened again at once.
func TestAStreamThatHasLostAMessageEnds(t *testing.T) {
	l := nodes(t, Options{})
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, s grpc.ServerStream) error {
		for {
			var m wrapperspb.StringValue
			if err := s.RecvMsg(&m); err != nil {
				return err
			}
			if err := s.SendMsg(&m); err != nil {
				return err
			}
		}
	}))
	go server.Serve(listener)
	defer server.Stop()
	l.Moved("n2", listener.Addr().String())
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	p := connect(t, l, "n1", "n2")
	echo := func(s grpc.ClientStream, text string) {
		t.Helper()
		var got wrapperspb.StringValue
		if err := errors.Join(s.SendMsg(wrapperspb.String(text)), s.RecvMsg(&got)); err != nil || got.GetValue() != text {
			t.Fatalf("sent %q, got %.20q: %v", text, got.GetValue(), err)
		}
	}
	open := func() grpc.ClientStream {
		s, err := p.conn.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, "/test.Echo/Echo")
		if err != nil {
			t.Fatal(err)
		}
		echo(s, "first")
		return s
	}
	s, idle := open(), open()
	l.Fail("n2")
	for range 20 { // more than the windows hold
		if err := s.SendMsg(wrapperspb.String(strings.Repeat("x", 40_000))); err != nil {
			t.Fatal(err)
		}
	}
	for range 3 { // a refusal follows all that was written before it on the connection
		for range 20 {
			if _, err := p.client.Check(ctx, &healthpb.HealthCheckRequest{}); status.Code(err) != codes.Unavailable {
				t.Fatal(err)
			}
		}
	}
	l.Recover("n2")
	_ = s.SendMsg(wrapperspb.String("after the gap")) // the receiver reports the status
	var got wrapperspb.StringValue
	if err := s.RecvMsg(&got); status.Code(err) != codes.Unavailable {
		t.Errorf("got %.20q: %v", got.GetValue(), err)
	}
	echo(idle, "after")
	open()
}

func TestOtherProtocolsLeak(t *testing.T) {
	l := nodes(t, Options{})
	l.Fail("n2")
	c, err := net.Dial("tcp", l.Addresses("n1")["n2"])
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := io.WriteString(c, strings.Repeat("not HTTP/2\n", 10)); err != nil {
		t.Fatal(err)
	}
	_, _ = io.Copy(io.Discard, c) // the server ends the connection when it has read that
	if !l.Leaked() || l.Leaked() {
		t.Error("want one report of a leak")
	}
}
