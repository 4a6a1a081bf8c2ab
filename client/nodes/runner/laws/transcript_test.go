package laws

import (
	"cmp"
	"context"
	"fmt"
	"hash/fnv"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/nodes/readiness"
	pb "paxbank/proto/paxbank/v1"
)

// transcript lists what a runner does to the nodes of a model bank, with virtual times. A nil transcript lists nothing.
//
// Goroutines that wake at the same virtual instant run in any order. To keep that order from mattering, each call takes
// a few microseconds to arrive, and the exact time depends on the node and on the call.
type transcript struct {
	mu    sync.Mutex
	lines []transcriptLine
	// rejected maps the name of a call to the error with which all nodes answer it.
	rejected map[string]codes.Code
}

type transcriptLine struct {
	at time.Duration
	// who is a node, or "paxbank" for what the runner tells the user.
	who, what string
}

// virtualTime returns the time since the test has begun. The clock of package synctest starts at this date.
func virtualTime() time.Duration {
	return time.Since(time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC))
}

func (log *transcript) add(who, what string) {
	log.mu.Lock()
	defer log.mu.Unlock()
	log.lines = append(log.lines, transcriptLine{at: virtualTime(), who: who, what: what})
}

// arrive waits until a call has reached its node, and lists it.
func (log *transcript) arrive(node, call string) {
	if log == nil {
		return
	}

	hash := fnv.New32a()
	fmt.Fprint(hash, node, call)
	time.Sleep(time.Microsecond + time.Duration(hash.Sum32()%20_000))
	log.add(node, call)
}

// take returns the lines since the last call, ordered by time.
func (log *transcript) take() []transcriptLine {
	log.mu.Lock()
	defer log.mu.Unlock()

	lines := log.lines
	log.lines = nil
	slices.SortStableFunc(lines, func(a, b transcriptLine) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.who, b.who))
	})
	return lines
}

// reject makes all nodes answer a call with an error.
func (log *transcript) reject(call string, code codes.Code) {
	log.mu.Lock()
	defer log.mu.Unlock()
	log.rejected = map[string]codes.Code{call: code}
}

func (log *transcript) rejection(call string) error {
	log.mu.Lock()
	defer log.mu.Unlock()
	return status.Error(log.rejected[call], "refused: not built yet") // nil for codes.OK
}

// withoutDeadline is a context that ends at its deadline, but does not tell that deadline to the server.
type withoutDeadline struct{ context.Context }

func (withoutDeadline) Deadline() (time.Time, bool) { return time.Time{}, false }

// dialOptions returns the options for the client's side. They settle what happens if two timers fire at the same instant.
func (log *transcript) dialOptions() []grpc.DialOption {
	if log == nil {
		return nil
	}

	unary := func(ctx context.Context, method string, request, reply any,
		conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption,
	) error {
		// A call is never sent if its context ends at the instant at which it begins.
		if !readiness.Pause(ctx, time.Nanosecond) || ctx.Err() != nil {
			return status.FromContextError(ctx.Err()).Err()
		}

		// A deadline ends a call on the client's side only, and after all other timers of that instant.
		err := invoke(withoutDeadline{ctx}, method, request, reply, conn, options...)
		time.Sleep(time.Nanosecond)
		return err
	}
	return []grpc.DialOption{grpc.WithChainUnaryInterceptor(unary)}
}

// interceptors returns the options with which the gRPC server of a node lists its calls.
func (log *transcript) interceptors(node string) []grpc.ServerOption {
	if log == nil {
		return nil
	}

	unary := func(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
		call := path.Base(info.FullMethod)
		log.arrive(node, call+arguments(request))
		if err := log.rejection(call); err != nil {
			return nil, err
		}
		return handle(ctx, request)
	}
	stream := func(server any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
		call := path.Base(info.FullMethod)
		if call == "SubmitStream" { // the answer races with the first message, so it must come at once
			return handle(server, stream)
		}
		log.arrive(node, call)
		if err := log.rejection(call); err != nil {
			return err
		}
		return handle(server, stream)
	}
	return []grpc.ServerOption{grpc.UnaryInterceptor(unary), grpc.StreamInterceptor(stream)}
}

// arguments describes a request. It leaves out client ids, which are random, and timestamps, which concurrent commands
// take in any order.
func arguments(request any) string {
	switch q := request.(type) {
	case *pb.ConfigureRequest:
		return fmt.Sprintf("(epoch %d, existing %t)", q.Epoch, q.Existing)
	case *pb.SetLiveRequest:
		if r := q.Roster; r != nil {
			return fmt.Sprintf("(roster %s, stand-ins %v, contacts %v, begins set %t)",
				strings.Join(r.Live, " "), r.StandIns, r.Contacts, r.BeginsSet)
		}
		return fmt.Sprintf("(%t)", q.Live)
	case *pb.TransactionRequest:
		return fmt.Sprintf("(%d, %d, %d) within %d ms", q.Transfer.From, q.Transfer.To, q.Transfer.Amount, q.DeadlineMs)
	case *pb.ReadRequest:
		return fmt.Sprintf("(%d) within %d ms", q.Item, q.DeadlineMs)
	case *pb.ResolveRequest:
		return fmt.Sprintf("(sender %d) within %d ms", q.From, q.DeadlineMs)
	case *pb.MoveRequest:
		return fmt.Sprintf("(%d to %s) within %d ms", q.Item, q.To, q.DeadlineMs)
	case *pb.PlanRequest:
		return fmt.Sprintf("(%d transfers, %d moved items)", len(q.Transfers), len(q.Owners))
	case *pb.BalanceRequest:
		return fmt.Sprint(q.Items)
	}
	return ""
}
