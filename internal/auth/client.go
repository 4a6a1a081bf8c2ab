package auth

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"paxbank/internal/grpcopts"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// TokenVariable is the environment variable with the control token, for nodes and
// clients.
const TokenVariable = "PAXBANK_CONTROL_TOKEN"

// tokenKey is the token's key in the metadata of a call.
const tokenKey = "paxbank-control-token"

// controlPrefix is the common prefix of Control's full method names.
const controlPrefix = "/paxbank.v1.Control/"

// Access contains a client's credentials. Nil and the zero value have none.
type Access struct {
	TLS   *Identity
	Token string // sent with the calls of Control
	// Transport, if set, has further options of each connection, such as a dialer for nodes in memory.
	Transport []grpc.DialOption
}

// NewToken returns a random token.
func NewToken() string { return rand.Text() }

// TransportOptions returns the options of a connection to one node that has no calls of Control.
func (a *Access) TransportOptions(node string) []grpc.DialOption {
	a = cmp.Or(a, &Access{})
	creds := insecure.NewCredentials()
	if a.TLS != nil {
		creds = a.TLS.Client(node, nil)
	}
	return append([]grpc.DialOption{grpc.WithTransportCredentials(creds)}, a.Transport...)
}

// DialOptions returns the options of a connection to one node.
func (a *Access) DialOptions(node string) []grpc.DialOption {
	a = cmp.Or(a, &Access{})
	options := a.TransportOptions(node)
	if token := a.Token; token != "" {
		options = append(options, grpc.WithChainUnaryInterceptor(func(ctx context.Context, method string, req, reply any, conn *grpc.ClientConn, call grpc.UnaryInvoker, opts ...grpc.CallOption) error {
			if strings.HasPrefix(method, controlPrefix) {
				ctx = metadata.AppendToOutgoingContext(ctx, tokenKey, token)
			}
			return call(ctx, method, req, reply, conn, opts...)
		}))
	}
	return options
}

// probeTimeout bounds Check for one node.
const probeTimeout = 5 * time.Second

// Check connects to running nodes and returns, in one line, why one refuses this
// client. It ignores nodes that cannot be reached.
func (a *Access) Check(ctx context.Context, nodes []topology.Node) error {
	errs := make([]error, len(nodes))
	var wg sync.WaitGroup
	for i, n := range nodes {
		wg.Go(func() { errs[i] = a.check(ctx, n) })
	}
	wg.Wait()
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

func (a *Access) check(ctx context.Context, n topology.Node) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if a != nil && a.TLS != nil {
		if err := a.TLS.Check(ctx, n.ID, n.Address); err != nil {
			return err
		}
	}
	conn, err := grpc.NewClient(grpcopts.Target(n.Address), append(a.DialOptions(n.ID), grpc.WithNoProxy())...)
	if err != nil {
		return nil
	}
	defer conn.Close()
	_, err = pb.NewControlClient(conn).Status(ctx, &pb.StatusRequest{})
	if text := Refusal(err); text != "" {
		return errors.New(text)
	}
	if (a == nil || a.TLS == nil) && status.Code(err) == codes.Unavailable && speaksTLS(ctx, n.Address) {
		return fmt.Errorf("node %s takes connections over TLS only: add --tls DIR", n.ID)
	}
	return nil
}

// speaksTLS reports whether a node answers a TLS handshake.
func speaksTLS(ctx context.Context, address string) bool {
	network, address := networkOf(address)
	// Nothing is sent over this connection.
	conn, err := (&tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"h2"}}}).DialContext(ctx, network, address)
	if err != nil {
		return false
	}
	_ = conn.Close()
	return true
}

// Refusal returns the reason why a call failed because of a certificate or token, or ""
// for any other error.
func Refusal(err error) string {
	s := status.Convert(err)
	switch s.Code() {
	case codes.PermissionDenied, codes.Unauthenticated:
		return s.Message()
	case codes.Unavailable, codes.DeadlineExceeded:
		// gRPC has only the text of the connection's last error, in quotes.
		if _, text, ok := strings.Cut(s.Message(), refusedMark); ok {
			text, _, _ = strings.Cut(text, `"`)
			return refusedMark + text
		}
	}
	return ""
}
