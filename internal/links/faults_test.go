package links

import (
	"errors"
	"io"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"
)

// meetings are the states in which a fault can meet a call from n1 to n2. meeting.step explains the words.
var meetings = []struct{ name, steps string }{
	{"no fault", "call request answer end OK"},
	{"before the request", "fail call UNAVAILABLE recover"},
	{"before the headers", "call request fail answer end UNAVAILABLE recover"},
	{"before the answer", "call request headers fail answer end UNAVAILABLE recover"},
	{"before the status", "call request answer answered fail end UNAVAILABLE recover"},
	{"before an error", "call request fail reject UNAVAILABLE recover"},
	{"only during the answer", "call request fail answer lost recover end UNAVAILABLE"},
	{"only between request and answer", "call request fail recover answer end OK"},
	{"the caller fails", "call request fail-caller answer end UNAVAILABLE recover"},

	{"before a stream", "fail open UNAVAILABLE recover"},
	{"between headers and request", "open accept fail send close UNAVAILABLE cancelled recover"},
	{"during a request", "open accept send receive fail send lost recover UNAVAILABLE cancelled"},
	{"during a request, with answers", "open accept answer answered fail send lost recover UNAVAILABLE cancelled"},
	{"during a request, and the server ends", "open accept fail send lost answer end UNAVAILABLE recover"},
	{"during one of the answers", "open accept fail answer lost recover UNAVAILABLE cancelled"},
	{"the caller of a stream fails", "open accept send receive fail-caller send lost recover UNAVAILABLE cancelled"},
	{"a stream behind a hold", "open accept hold answer held fail answer lost recover cancelled release UNAVAILABLE"},
	{"while a stream is idle", "open accept fail recover send receive close closed answer end OK"},

	{"a hold that is released", "call request hold answer end held release OK"},
	{"a failure behind a hold", "call request hold fail answer end over recover release UNAVAILABLE"},
	{"a hold that is dropped", "call request hold answer end held drop UNAVAILABLE"},
	{"a held stream", "open accept hold answer held release send receive close closed end OK"},
	{"a held stream that is dropped", "open accept hold answer held drop UNAVAILABLE reconnected"},
	{"a cut of a call", "call request cut answer heal UNAVAILABLE reconnected"},
	{"a cut of a stream", "open accept send receive answer answered cut answer heal UNAVAILABLE reconnected"},
	{"a kill", "call request answer answered kill UNAVAILABLE"},
}

// A call ends with OK only if nothing of it is missing, and otherwise with UNAVAILABLE. It is never executed twice.
func TestFaultMeetsCall(t *testing.T) {
	for language, start := range callers {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			m := &meeting{t: t, links: nodes(t, Options{Messages: true}), calls: make(chan *servedCall)}
			m.caller = start(t, m.links.Addresses("n1")["n2"])
			m.serve()

			for _, row := range meetings {
				m.name = row.name
				m.run("call request answer end OK")
				connections := m.connections()
				m.run(row.steps)
				if strings.Contains(row.steps, "fail") {
					m.run("call request answer end OK")
					if m.connections() != connections {
						t.Errorf("%s: the failure has cost the connection", row.name)
					}
				}
			}
		})
	}
}

// meeting has a caller as n1, and a server as n2 that does only what the test tells it.
type meeting struct {
	t      *testing.T
	name   string
	links  *Links
	caller caller
	server *grpc.Server
	calls  chan *servedCall
	call   *servedCall // that was accepted last
	ended  int         // calls
}

type servedCall struct {
	grpc.ServerStream
	end chan error
}

func (m *meeting) serve() {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		m.t.Fatal(err)
	}
	m.server = grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		call := &servedCall{stream, make(chan error, 1)}
		select {
		case m.calls <- call:
		case <-stream.Context().Done(): // the links have refused it
		}
		select {
		case err := <-call.end:
			return err
		case <-stream.Context().Done():
			return stream.Context().Err()
		}
	}))
	go m.server.Serve(listener)
	m.t.Cleanup(m.server.Stop)
	m.links.Moved("n2", listener.Addr().String())
}

func (m *meeting) run(steps string) {
	for step := range strings.FieldsSeq(steps) {
		if err := m.step(step); err != nil {
			m.t.Fatalf("%s: at %q of %q: %v", m.name, step, steps, err)
		}
	}
}

func (m *meeting) step(step string) (err error) {
	switch step {
	// The caller.
	case "call", "open", "send", "close":
		m.caller.do(step)
	case "OK", "UNAVAILABLE":
		got, err := receive(m.caller.statuses)
		if err == nil && got != step {
			return errors.New("the caller got " + got)
		}
		return err
	case "reconnected":
		return m.callUntilReconnected()

	// The server.
	case "accept":
		m.call, err = receive(m.calls)
		if err == nil && m.call.Context().Err() != nil {
			return m.step(step)
		}
	case "request":
		if err := m.step("accept"); err != nil {
			return err
		}
		if m.step("receive") != nil { // an earlier call, which the links have refused
			return m.step(step)
		}
	case "receive":
		return m.call.RecvMsg(&emptypb.Empty{})
	case "closed":
		if err := m.call.RecvMsg(&emptypb.Empty{}); !errors.Is(err, io.EOF) {
			return errors.Join(errors.New("the requests have no regular end"), err)
		}
	case "cancelled":
		if err := m.call.RecvMsg(&emptypb.Empty{}); status.Code(err) != codes.Canceled {
			return errors.Join(errors.New("the requests have a regular end"), err)
		}
	case "headers":
		return errors.Join(m.call.SendHeader(nil), m.step("answered"))
	case "answer":
		return m.call.SendMsg(&emptypb.Empty{})
	case "end":
		// The next call refers to this trailer in the table of headers, so a caller that has missed it breaks down.
		m.call.SetTrailer(metadata.Pairs("previous", strconv.Itoa(m.ended), "previous", strconv.Itoa(m.ended+1)))
		m.ended++
		m.call.end <- nil
	case "reject":
		m.call.end <- status.Error(codes.Aborted, "rejected")
	case "kill":
		m.server.Stop()

	// The links.
	case "fail":
		m.links.Fail("n2")
	case "fail-caller":
		m.links.Fail("n1")
	case "recover":
		m.links.Recover("n1")
		m.links.Recover("n2")
	case "hold":
		m.links.Hold("n2", "n1")
	case "release":
		m.links.Release("n2", "n1")
	case "drop":
		m.links.Drop("n2", "n1")
	case "cut":
		m.links.Cut("n1", "n2", "cut")
	case "heal":
		m.links.Heal("cut")

	// Waits until the links have seen something.
	case "held":
		return await(func() bool { return m.links.Queued("n2", "n1") })
	case "answered":
		return await(func() bool { return m.hasStream(func(s *stream) bool { return s.answered }) })
	case "lost":
		return await(func() bool { return m.hasStream(func(s *stream) bool { return s.lossy }) })
	case "over":
		return await(func() bool { return !m.hasStream(func(*stream) bool { return true }) })
	default:
		return errors.New("there is no such step")
	}
	return err
}

// callUntilReconnected makes calls until one is served. A caller may report the end of a broken connection before its
// channel knows of it, and then still puts the next call on that connection.
func (m *meeting) callUntilReconnected() error {
	timeout := time.After(testTimeout)
	for {
		m.caller.do("call")
		select {
		case m.call = <-m.calls:
			m.run("receive answer end OK")
			return nil
		case got := <-m.caller.statuses:
			if got != "UNAVAILABLE" {
				return errors.New("the caller got " + got)
			}
		case <-timeout:
			return errTimeout
		}
	}
}

func (m *meeting) connections() int {
	m.links.mu.Lock()
	defer m.links.mu.Unlock()
	return m.links.links[pair{"n1", "n2"}].opened
}

// hasStream reports whether an open stream from n1 to n2 meets a condition.
func (m *meeting) hasStream(meets func(*stream) bool) (found bool) {
	m.links.mu.Lock()
	defer m.links.mu.Unlock()
	for c := range m.links.links[pair{"n1", "n2"}].conns {
		c.shield.mu.Lock()
		for _, s := range c.shield.streams {
			found = found || meets(s)
		}
		c.shield.mu.Unlock()
	}
	return found
}

var errTimeout = errors.New("it did not happen in time")

func receive[T any](from <-chan T) (value T, err error) {
	select {
	case value = <-from:
		return value, nil
	case <-time.After(testTimeout):
		return value, errTimeout
	}
}

func await(condition func() bool) error {
	for deadline := time.Now().Add(testTimeout); !condition(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			return errTimeout
		}
	}
	return nil
}
