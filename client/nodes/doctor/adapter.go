package doctor

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"paxbank/client/nodes/rpc"
	pb "paxbank/proto/paxbank/v1"
)

// Nodes that package adapter serves say so in the headers of their answers, and begin the errors of their
// author's functions with a prefix.
const (
	adapterHeader  = "paxbank-adapter"
	adapterSetLive = "SetLive" // the header of nodes that disconnect themselves
	adapterPrefix  = "adapter: "
)

// noticeAdapter stores the header when a node is served by an adapter.
func noticeAdapter(found *atomic.Value) grpc.DialOption {
	return grpc.WithChainUnaryInterceptor(func(ctx context.Context, method string, q, reply any, conn *grpc.ClientConn, call grpc.UnaryInvoker, opts ...grpc.CallOption) error {
		var header metadata.MD
		err := call(ctx, method, q, reply, conn, append(opts, grpc.Header(&header))...)
		if is := header.Get(adapterHeader); len(is) > 0 {
			found.Store(is[0])
		}
		return err
	})
}

// functions are the functions of an adapter that a call depends on. The package answers all else.
var functions = map[string]string{
	"Control.Status":    "Status",
	"Bank.Submit":       "Transfer",
	"Bank.Read":         "Balances",
	"Control.Reset":     "Start, which has to begin a new bank,",
	"Control.Configure": "Start",
	"Control.SetLive":   "Start, which has to use the addresses that it is given,",
	"Inspect.Database":  "Balances",
	"Inspect.Balance":   "Balances",
	"process":           "Start with Again, which has to go on with the files in Dir,",
}

// whose says whose mistake a finding is, if the nodes are served by an adapter with this header.
func whose(f *Finding, header string) string {
	if f.Result != Wrong && f.Result != NotTried {
		return ""
	}
	if _, text, found := strings.Cut(f.Got, adapterPrefix); found {
		function, _, _ := strings.Cut(text, ":")
		return "the function " + function + " of the adapter, which returned this error"
	}
	function := functions[f.Call]
	if f.Call == "Control.SetLive" && header == adapterSetLive {
		function = "SetLive"
	}
	if function != "" && f.Result == Wrong {
		return "the function " + function + " of the adapter, or the bank behind it"
	}
	return ""
}

// setLive connects or disconnects nodes. Those that have asked for it are told who is live then, as at the
// beginning of a set.
func (s *suite) setLive(ctx context.Context, live bool, nodes ...*node) error {
	limited, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	err := rpc.Each(nodes, func(_ int, n *node) error {
		n.live.Store(live)
		return s.control.SetLive(limited, n.id, live)
	})
	if err != nil {
		return err
	}
	s.standIns = nil
	return s.sendLiveList(ctx, &pb.Roster{BeginsSet: true})
}

// sendLiveList adds the live nodes to a live list, and sends it to them.
func (s *suite) sendLiveList(ctx context.Context, liveList *pb.Roster) error {
	liveList.Live = idsOf(slices.DeleteFunc(slices.Clone(s.nodes), func(n *node) bool { return !n.live.Load() }))
	return s.control.SendLiveList(ctx, liveList.Live, liveList)
}
