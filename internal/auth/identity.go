package auth

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"google.golang.org/grpc/credentials"
)

// The files of an identity's directory.
const (
	certFile = "cert.pem"
	keyFile  = "key.pem"
	caFile   = "ca.pem"
)

// handshakeTimeout bounds Identity.Check.
const handshakeTimeout = 5 * time.Second

// Identity is a certificate with its key, and the certificates of the authority that it
// trusts.
type Identity struct {
	Dir   string
	Name  string   // common name; the id of a node
	Roles []string // organizational units

	cert tls.Certificate
	ca   *x509.CertPool
}

// Load reads an identity's directory. The error names, in one line, the file that
// cannot be used and the reason.
func Load(dir string) (*Identity, error) {
	i, err := read(dir)
	if err != nil {
		return nil, err
	}
	if err := i.verify(i.cert.Leaf, chainOf(i.cert.Certificate), x509.ExtKeyUsageAny); err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Join(dir, certFile), err)
	}
	return i, nil
}

// read is Load without the check of the certificate's dates and authority.
func read(dir string) (*Identity, error) {
	i := &Identity{Dir: dir, ca: x509.NewCertPool()}
	var content [3][]byte
	for n, name := range []string{certFile, keyFile, caFile} {
		var err error
		if content[n], err = os.ReadFile(filepath.Join(dir, name)); err != nil {
			if path, ok := errors.AsType[*fs.PathError](err); ok {
				err = path.Err
			}
			return nil, fmt.Errorf("%s: %w; the directory needs cert.pem, key.pem and ca.pem", filepath.Join(dir, name), err)
		}
	}
	bad := func(name, format string, args ...any) error {
		return fmt.Errorf("%s: %s", filepath.Join(dir, name), fmt.Sprintf(format, args...))
	}
	if block, _ := pem.Decode(content[0]); block == nil || block.Type != "CERTIFICATE" {
		return nil, bad(certFile, "there is no certificate in PEM form")
	}
	if block, _ := pem.Decode(content[1]); block == nil || !strings.HasSuffix(block.Type, "PRIVATE KEY") {
		return nil, bad(keyFile, "there is no private key in PEM form")
	}
	var err error
	if i.cert, err = tls.X509KeyPair(content[0], content[1]); err != nil {
		return nil, bad(keyFile, "it does not belong to cert.pem (%s)", strings.TrimPrefix(err.Error(), "tls: "))
	}
	if !i.ca.AppendCertsFromPEM(content[2]) {
		return nil, bad(caFile, "there is no certificate in PEM form")
	}
	leaf := i.cert.Leaf
	i.Name, i.Roles = leaf.Subject.CommonName, leaf.Subject.OrganizationalUnit
	return i, nil
}

// chainOf returns the certificates after the first one.
func chainOf(raw [][]byte) (chain []*x509.Certificate) {
	for _, b := range raw[1:] {
		if c, err := x509.ParseCertificate(b); err == nil {
			chain = append(chain, c)
		}
	}
	return chain
}

// verify returns, in plain words, why a certificate is not trusted.
func (i *Identity) verify(leaf *x509.Certificate, chain []*x509.Certificate, usage x509.ExtKeyUsage) error {
	opts := x509.VerifyOptions{Roots: i.ca, Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{usage}}
	for _, c := range chain {
		opts.Intermediates.AddCert(c)
	}
	now := time.Now()
	_, err := leaf.Verify(opts)
	var unknown x509.UnknownAuthorityError
	switch {
	case err == nil:
		return nil
	case now.Before(leaf.NotBefore):
		return fmt.Errorf("the certificate is not valid before %s", leaf.NotBefore.UTC().Format(time.RFC3339))
	case now.After(leaf.NotAfter):
		return fmt.Errorf("the certificate expired on %s", leaf.NotAfter.UTC().Format(time.RFC3339))
	case errors.As(err, &unknown):
		return fmt.Errorf("the certificate is of another authority than %s", filepath.Join(i.Dir, caFile))
	}
	return errors.New(strings.TrimPrefix(err.Error(), "x509: "))
}

// Server returns the credentials of a node, which accepts connections with a
// certificate of its authority. report, which may be nil, is called with every refused
// connection.
func (i *Identity) Server(report func(error)) credentials.TransportCredentials {
	return &server{report: report, TransportCredentials: credentials.NewTLS(&tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{i.cert},
		ClientAuth:   tls.RequireAndVerifyClientCert,
		ClientCAs:    i.ca,
		// Without resumed sessions the certificate is checked in every handshake.
		SessionTicketsDisabled: true,
	})}
}

// server reports failed handshakes.
type server struct {
	credentials.TransportCredentials
	report func(error)
}

// Clone implements credentials.TransportCredentials.
func (s *server) Clone() credentials.TransportCredentials {
	return &server{s.TransportCredentials.Clone(), s.report}
}

// ServerHandshake implements credentials.TransportCredentials.
func (s *server) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := s.TransportCredentials.ServerHandshake(raw)
	if err != nil && s.report != nil && !errors.Is(err, io.EOF) {
		s.report(fmt.Errorf("a connection from %s was refused: %s", raw.RemoteAddr(), strings.TrimPrefix(err.Error(), "tls: ")))
	}
	return conn, info, err
}

// Client returns the credentials for connections to one node. The node's certificate
// must name it; one of the same authority is not enough. report, which may be nil, is
// called whenever one end does not accept the other's certificate, because gRPC itself
// only tries again.
func (i *Identity) Client(node string, report func(error)) credentials.TransportCredentials {
	return &client{node: node, identity: i, report: report, TransportCredentials: credentials.NewTLS(&tls.Config{
		MinVersion: tls.VersionTLS13,
		// Always sent, even to a node of another authority, which then reports the reason.
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &i.cert, nil },
		// Host names prove nothing if several nodes share a host. VerifyConnection
		// checks the chain, the dates and the node's name instead.
		InsecureSkipVerify: true,
		VerifyConnection: func(s tls.ConnectionState) error {
			leaf := s.PeerCertificates[0]
			if err := i.verify(leaf, s.PeerCertificates[1:], x509.ExtKeyUsageServerAuth); err != nil {
				return err
			}
			if leaf.Subject.CommonName != node || !slices.Contains(leaf.Subject.OrganizationalUnit, RolePeer) {
				return fmt.Errorf("the certificate names %q with the roles %q, not the node %s", leaf.Subject.CommonName, leaf.Subject.OrganizationalUnit, node)
			}
			return nil
		},
	})}
}

// client converts handshake errors to readable ones.
type client struct {
	credentials.TransportCredentials
	identity *Identity
	node     string
	report   func(error)
}

// Clone implements credentials.TransportCredentials.
func (c *client) Clone() credentials.TransportCredentials {
	return &client{c.TransportCredentials.Clone(), c.identity, c.node, c.report}
}

// ClientHandshake implements credentials.TransportCredentials.
func (c *client) ClientHandshake(ctx context.Context, authority string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := c.TransportCredentials.ClientHandshake(ctx, authority, raw)
	if err != nil {
		return nil, nil, c.explain(err)
	}
	return &clientConn{conn, c}, info, nil
}

// clientConn is a connection whose first read may fail because the node does not accept
// the client's certificate: in TLS 1.3 the client's handshake ends before the node's.
type clientConn struct {
	net.Conn
	client *client
}

func (c *clientConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if err != nil {
		err = c.client.explain(err)
	}
	return n, err
}

// SyscallConn implements syscall.Conn, which gRPC uses to set TCP timeouts.
func (c *clientConn) SyscallConn() (syscall.RawConn, error) {
	if s, ok := c.Conn.(syscall.Conn); ok {
		return s.SyscallConn()
	}
	return nil, errors.New("the connection has no file descriptor")
}

// RefusedError is the reason why one end does not accept the other's certificate.
type RefusedError struct{ text string }

func (e *RefusedError) Error() string { return refusedMark + e.text }

// refusedMark is the start of every RefusedError's text, by which Refusal finds it in
// an error of gRPC.
const refusedMark = "no TLS connection: "

// Temporary makes gRPC try again: certificates can be replaced.
func (e *RefusedError) Temporary() bool { return true }

// alerts maps the TLS alerts that refuse a certificate to reasons.
var alerts = map[string]string{
	"unknown certificate authority": "it is of another authority",
	"expired certificate":           "it has expired",
	"bad certificate":               "it is not valid for this",
	"unsupported certificate":       "its kind is not supported",
	"certificate required":          "it did not arrive",
}

// explain converts an error and reports it if a certificate was refused.
func (c *client) explain(err error) error {
	err = c.convert(err)
	var refused *RefusedError
	if c.report != nil && errors.As(err, &refused) {
		c.report(err)
	}
	return err
}

func (c *client) convert(err error) error {
	text := err.Error()
	if _, alert, ok := strings.Cut(text, "remote error: tls: "); ok {
		why := alerts[alert]
		if why == "" {
			why = alert
		}
		return &RefusedError{fmt.Sprintf("node %s refuses the certificate %s: %s", c.node, filepath.Join(c.identity.Dir, certFile), why)}
	}
	var record tls.RecordHeaderError
	var network net.Error
	switch {
	case errors.As(err, &record):
		return &RefusedError{fmt.Sprintf("node %s does not speak TLS: start it with --tls, or leave --tls out here", c.node)}
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET), errors.Is(err, context.Canceled),
		errors.Is(err, context.DeadlineExceeded), errors.Is(err, net.ErrClosed), errors.As(err, &network):
		return err
	}
	return &RefusedError{fmt.Sprintf("node %s is not trusted: %s", c.node, strings.TrimPrefix(text, "tls: "))}
}

// networkOf splits a node's address into the arguments of a dialer.
func networkOf(address string) (network, name string) {
	if path, ok := strings.CutPrefix(address, "unix:"); ok {
		return "unix", strings.TrimPrefix(path, "//")
	}
	return "tcp", address
}

// Trusts returns why a connection between the two identities would fail, or nil.
func (i *Identity) Trusts(o *Identity) error {
	if err := i.verify(o.cert.Leaf, chainOf(o.cert.Certificate), x509.ExtKeyUsageAny); err != nil {
		return fmt.Errorf("%s: %w", filepath.Join(o.Dir, certFile), err)
	}
	if err := o.verify(i.cert.Leaf, chainOf(i.cert.Certificate), x509.ExtKeyUsageAny); err != nil {
		return fmt.Errorf("%s: %w", filepath.Join(i.Dir, certFile), err)
	}
	return nil
}

// Check connects to a node and returns why one of the two does not accept the other's
// certificate, or nil. It returns nil for a node that cannot be reached.
func (i *Identity) Check(ctx context.Context, node, address string) error {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	network, address := networkOf(address)
	raw, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil
	}
	defer raw.Close()
	conn, _, err := i.Client(node, nil).ClientHandshake(ctx, node, raw)
	if err == nil {
		deadline, _ := ctx.Deadline()
		_ = conn.SetDeadline(deadline)
		// An HTTP/2 server sends first, unless it refuses the connection.
		_, err = conn.Read(make([]byte, 1))
	}
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		return refused
	}
	return nil
}
