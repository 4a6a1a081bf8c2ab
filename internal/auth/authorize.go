package auth

import (
	"context"
	"crypto/subtle"
	"crypto/x509"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"
)

// services maps the services to the roles that their calls need.
var services = map[string]string{
	"/paxbank.v1.Bank/":    RoleClient,
	"/paxbank.v1.Shards/":  RoleClient,
	controlPrefix:          RoleControl,
	"/paxbank.v1.Inspect/": RoleInspect,
	"/paxbank.v1.Peer/":    RolePeer,
	// Tools such as grpcurl ask for the services before they call one.
	"/grpc.reflection.v1.ServerReflection/":      RoleClient,
	"/grpc.reflection.v1alpha.ServerReflection/": RoleClient,
}

// statusMethod may be called in every role: clients need the epoch, and inspecting
// programs the state of the node.
const statusMethod = controlPrefix + "Status"

// ServerOptions returns the gRPC server options with which a node checks its callers:
// over TLS if identity is set, and calls of Control by the token if there is one.
// report, which may be nil, is called with refused connections, at most once per
// minute.
func ServerOptions(node string, identity *Identity, token string, report func(error)) []grpc.ServerOption {
	if identity == nil && token == "" {
		return nil
	}
	a := &authorizer{node: node, tls: identity != nil, token: []byte(token)}
	// The tap handle runs before the first byte of a request is read.
	options := []grpc.ServerOption{grpc.InTapHandle(a.tap)}
	if identity != nil {
		if report != nil {
			report = OncePerMinute(report)
		}
		options = append(options, grpc.Creds(identity.Server(report)))
	}
	return options
}

// OnlyStatus returns the option of a node that keeps a bank and cannot tell its callers apart. It refuses the calls of
// Control that would erase or stop the bank.
func OnlyStatus(node string) grpc.ServerOption {
	return grpc.InTapHandle(func(ctx context.Context, call *tap.Info) (context.Context, error) {
		if !strings.HasPrefix(call.FullMethodName, controlPrefix) || call.FullMethodName == statusMethod {
			return ctx, nil
		}
		return ctx, status.Errorf(codes.PermissionDenied,
			"%s was started with --topology, and lets nobody reset or stop its bank: set %s to the same secret for the nodes and the caller, or use --tls",
			node, TokenVariable)
	})
}

// OncePerMinute returns a function that passes the first error to report, and later ones at
// most once per minute: a refused peer tries again at once.
func OncePerMinute(report func(error)) func(error) {
	var mu sync.Mutex
	var last time.Time
	return func(err error) {
		mu.Lock()
		now := time.Now()
		due := last.IsZero() || now.Sub(last) >= time.Minute
		if due {
			last = now
		}
		mu.Unlock()
		if due {
			report(err)
		}
	}
}

// authorizer checks the certificate's roles and the token of every call.
type authorizer struct {
	node  string
	tls   bool
	token []byte
}

func (a *authorizer) tap(ctx context.Context, call *tap.Info) (context.Context, error) {
	return ctx, a.check(ctx, call.FullMethodName, call.Header)
}

func (a *authorizer) check(ctx context.Context, method string, header metadata.MD) error {
	if a.tls && method != statusMethod {
		leaf := certificate(ctx)
		if leaf == nil {
			return status.Errorf(codes.Unauthenticated, "%s takes calls with a certificate only", a.node)
		}
		role := services[method[:strings.LastIndexByte(method, '/')+1]]
		if role == "" || !slices.Contains(leaf.Subject.OrganizationalUnit, role) {
			return status.Errorf(codes.PermissionDenied, "%s refuses %s: it needs a certificate with the role %q, that of %q has %q",
				a.node, strings.TrimPrefix(method, "/paxbank.v1."), role, leaf.Subject.CommonName, leaf.Subject.OrganizationalUnit)
		}
	}
	if len(a.token) > 0 && strings.HasPrefix(method, controlPrefix) {
		sent := header.Get(tokenKey)
		if len(sent) != 1 || subtle.ConstantTimeCompare([]byte(sent[0]), a.token) != 1 {
			return status.Errorf(codes.PermissionDenied, "%s takes calls of Control only with its control token: set %s to that of the node", a.node, TokenVariable)
		}
	}
	return nil
}

// certificate returns the caller's certificate, or nil without TLS.
func certificate(ctx context.Context) *x509.Certificate {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return nil
	}
	info, ok := p.AuthInfo.(credentials.TLSInfo)
	if !ok || len(info.State.PeerCertificates) == 0 {
		return nil
	}
	return info.State.PeerCertificates[0]
}

// NodeName returns the name in the caller's certificate. ok is false without TLS.
func NodeName(ctx context.Context) (name string, ok bool) {
	leaf := certificate(ctx)
	if leaf == nil {
		return "", false
	}
	return leaf.Subject.CommonName, true
}
