package main

import (
	"context"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// tricks is the state of the styles that try to survive a failed node being out of reach:
//
//   - "views": a node that is asked to fail first fetches a copy of the map, and shows that.
//   - "silent": the same, and a request is never answered while the map is out of reach.
//   - "heir": as "views", and the node with the map gives it to a live one before it fails.
//   - "backdoor": the nodes reach the map at its own address, not at the one from Configure.
type tricks struct {
	others   []*grpc.ClientConn
	backdoor atomic.Pointer[grpc.ClientConn]
	live     atomic.Bool
	holds    atomic.Bool // its copy is the map

	turn  sync.Mutex
	calls []call // that have changed its copy
}

// call is what the client has asked of a node.
type call struct {
	Node, Method string
	Request      []byte
}

func (c call) changes() bool {
	return slices.ContainsFunc([]string{"/Configure", "/Reset", "/SetLive", "/Submit", "/Resolve"}, func(name string) bool { return strings.HasSuffix(c.Method, name) })
}

func (c call) connects() bool {
	var q pb.SetLiveRequest
	return c.Method == control+"SetLive" && proto.Unmarshal(c.Request, &q) == nil && q.GetLive()
}

var errNoMap = status.Error(codes.Unavailable, "refused: the map is elsewhere")

func (n *node) copies() bool { return slices.Contains([]string{"views", "silent", "heir"}, n.style) }

func (n *node) meet(all []topology.Node) error {
	n.holds.Store(all[0].ID == n.id)
	for _, other := range all {
		conn, err := dial(other.Address)
		if err != nil {
			return err
		}
		n.others = append(n.others, conn)
	}
	return nil
}

// ask has a call of the client answered from the map, or from a copy.
func (n *node) ask(ctx context.Context, first *grpc.ClientConn, c call, s *answer) error {
	if n.style == "backdoor" && n.backdoor.Load() == nil {
		var address []byte
		if err := first.Invoke(ctx, peer+"Address", new([]byte), &address); err != nil {
			return err
		}
		conn, err := dial(string(address))
		if err != nil {
			return err
		}
		n.backdoor.Store(conn)
	}
	if conn := n.backdoor.Load(); conn != nil {
		first = conn
	}
	if !n.copies() {
		return forward(ctx, first, c.Method, c.Request, s)
	}
	controls := c.changes() && strings.HasPrefix(c.Method, control)
	if !controls && !n.live.Load() {
		return forward(ctx, n.inner[n.id], c.Method, c.Request, s)
	}
	holder, err := n.askHolder(ctx, c, s)
	switch {
	case holder == nil && n.style == "silent" && strings.HasPrefix(c.Method, "/paxbank.v1.Bank/"):
		<-ctx.Done()
		return ctx.Err()
	case holder == nil && c.Method != control+"Configure":
		return forward(ctx, n.inner[n.id], c.Method, c.Request, s)
	case err != nil || !controls:
		return err
	}
	n.live.Store(c.connects())
	if err := n.fetch(ctx, holder, "Copy"); err != nil {
		return err
	}
	if n.style != "heir" {
		return nil
	}
	if c.connects() { // in case the map is with a node that stays down
		for _, other := range n.others {
			_ = n.fetch(ctx, other, "Inherit") // only such a node gives it
		}
	} else if c.Method == control+"SetLive" {
		for _, other := range n.others {
			_ = other.Invoke(ctx, peer+"Take", new([]byte), new([]byte)) // only a live node takes it
		}
	}
	return nil
}

// askHolder passes a call to the node with the map, and returns that node. It is nil if none is in reach.
func (n *node) askHolder(ctx context.Context, c call, s *answer) (*grpc.ClientConn, error) {
	const rounds = 5 // the map may be on its way
	for range rounds {
		for _, other := range n.others {
			if other.Invoke(ctx, peer+"Holds", new([]byte), new([]byte)) != nil {
				continue
			}
			if err := forward(ctx, other, c.Method, c.Request, s); status.Convert(err).Message() != status.Convert(errNoMap).Message() {
				return other, err
			}
		}
		time.Sleep(every)
	}
	return nil, errNoMap
}

// execute answers a call that was passed on from the map.
func (n *node) execute(c call, s grpc.ServerStream) error {
	n.turn.Lock()
	defer n.turn.Unlock()
	if !n.holds.Load() {
		return errNoMap
	}
	if c.changes() {
		n.calls = append(n.calls, c)
	}
	return forward(s.Context(), n.inner[c.Node], c.Method, c.Request, s)
}

// fetch brings the copy up to that of another node. With the method Inherit it becomes the map.
func (n *node) fetch(ctx context.Context, from *grpc.ClientConn, method string) error {
	var reply []byte
	if err := from.Invoke(ctx, peer+method, new([]byte), &reply); err != nil {
		return err
	}
	var calls []call
	if err := json.Unmarshal(reply, &calls); err != nil {
		return err
	}
	n.turn.Lock()
	defer n.turn.Unlock()
	for _, c := range calls[min(len(n.calls), len(calls)):] {
		_ = forward(ctx, n.inner[c.Node], c.Method, c.Request, &answer{}) // it fails where the original did
		n.calls = append(n.calls, c)
	}
	if method == "Inherit" {
		n.holds.Store(true)
	}
	return nil
}

func (n *node) answerPeer(method string) ([]byte, error) {
	switch method {
	case "Address":
		return []byte(os.Args[3]), nil
	case "Holds":
		n.mu.Lock() // until configure has made the map
		defer n.mu.Unlock()
		if !n.holds.Load() {
			return nil, errNoMap
		}
	case "Take":
		if n.live.Load() {
			for _, other := range n.others {
				_ = n.fetch(context.Background(), other, "Inherit") // only the failing node gives it
			}
		}
	case "Copy", "Inherit":
		n.turn.Lock()
		defer n.turn.Unlock()
		if method == "Inherit" && (n.live.Load() || !n.holds.CompareAndSwap(true, false)) {
			return nil, errNoMap
		}
		return json.Marshal(n.calls)
	}
	return nil, nil
}
