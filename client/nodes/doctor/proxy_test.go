package doctor

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// interceptor may change the requests to a node and its answers. call forwards a request
// to the node. Of a stream, an interceptor sees only the answers: call returns the next one.
type interceptor func(node string, q proto.Message, call func(proto.Message) (proto.Message, error)) (proto.Message, error)

// interceptors contains interceptors by method, such as "Submit".
type interceptors map[string]interceptor

// changed returns an interceptor that changes successful answers.
func changed[R proto.Message](change func(node string, r R)) interceptor {
	return func(node string, q proto.Message, call func(proto.Message) (proto.Message, error)) (proto.Message, error) {
		r, err := call(q)
		if err == nil {
			change(node, r.(R))
		}
		return r, err
	}
}

// absent makes a call unimplemented.
func absent(string, proto.Message, func(proto.Message) (proto.Message, error)) (proto.Message, error) {
	return nil, status.Error(codes.Unimplemented, "not here")
}

// startProxies starts a proxy for every node and returns a topology with the addresses of
// the proxies. Nodes still communicate directly.
func startProxies(t *testing.T, real *topology.Topology, interceptors interceptors) *topology.Topology {
	t.Helper()
	shown := *real
	shown.Clusters = nil
	address := map[string]string{}
	for _, c := range real.Clusters {
		cluster := topology.Cluster{ID: c.ID}
		for _, n := range c.Nodes {
			address[n.ID] = n.Address
			conn, err := grpc.NewClient("passthrough:///"+n.Address, grpc.WithTransportCredentials(insecure.NewCredentials()))
			if err != nil {
				t.Fatal(err)
			}
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			p := &proxy{node: n.ID, conn: conn, interceptors: interceptors, address: address}
			server := grpc.NewServer(grpc.UnknownServiceHandler(p.handle))
			go server.Serve(listener)
			t.Cleanup(func() { server.Stop(); conn.Close() })
			cluster.Nodes = append(cluster.Nodes, topology.Node{ID: n.ID, Address: listener.Addr().String()})
		}
		shown.Clusters = append(shown.Clusters, cluster)
	}
	return &shown
}

type proxy struct {
	node         string
	conn         *grpc.ClientConn
	interceptors interceptors
	address      map[string]string // of the nodes
}

// handle forwards any call of the protocol.
func (p *proxy) handle(_ any, up grpc.ServerStream) error {
	full, _ := grpc.MethodFromServerStream(up)
	path := strings.Split(strings.TrimPrefix(full, "/"), "/")
	d, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(path[0] + "." + path[1]))
	if err != nil {
		return status.Error(codes.Unimplemented, err.Error())
	}
	method := d.(protoreflect.MethodDescriptor)
	q, err := message(method.Input())
	if err != nil {
		return err
	}
	if err := up.RecvMsg(q); err != nil {
		return err
	}
	if c, ok := q.(*pb.ConfigureRequest); ok {
		for _, cl := range c.GetTopology().GetClusters() {
			for _, n := range cl.GetNodes() {
				n.Address = p.address[n.GetId()]
			}
		}
	}
	intercept := p.interceptors[path[1]]
	if intercept == nil {
		intercept = func(_ string, q proto.Message, call func(proto.Message) (proto.Message, error)) (proto.Message, error) {
			return call(q)
		}
	}
	if !method.IsStreamingServer() {
		r, err := intercept(p.node, q, func(q proto.Message) (proto.Message, error) {
			r, err := message(method.Output())
			if err != nil {
				return nil, err
			}
			return r, p.conn.Invoke(up.Context(), full, q, r)
		})
		if err != nil {
			return err
		}
		return up.SendMsg(r)
	}
	ctx, cancel := context.WithCancel(up.Context())
	defer cancel()
	down, err := p.conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, full)
	if err != nil {
		return err
	}
	if err := down.SendMsg(q); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if !method.IsStreamingClient() {
		if err := down.CloseSend(); err != nil {
			return err
		}
	}
	for {
		r, err := intercept(p.node, q, func(proto.Message) (proto.Message, error) {
			r, err := message(method.Output())
			if err != nil {
				return nil, err
			}
			return r, down.RecvMsg(r)
		})
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := up.SendMsg(r); err != nil {
			return err
		}
	}
}

// message returns an empty message of a type.
func message(d protoreflect.MessageDescriptor) (proto.Message, error) {
	t, err := protoregistry.GlobalTypes.FindMessageByName(d.FullName())
	if err != nil {
		return nil, err
	}
	return t.New().Interface(), nil
}

// drop removes an item from a list of balances.
func drop(items []*pb.BalanceReply_Item, item int64) []*pb.BalanceReply_Item {
	return slices.DeleteFunc(items, func(b *pb.BalanceReply_Item) bool { return b.GetItem() == item })
}
