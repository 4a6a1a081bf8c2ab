package downloadproxy

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/netutil"
)

// maxConnections is above what the package managers open at once.
const maxConnections = 512

// formats are the values of Accept that the proxy sends, by what a build's own must contain. Without the second,
// npm's indexes are many times larger.
var formats = [][2]string{
	{pypiJSONType, pypiJSON},
	{"application/vnd.npm.install-v1+json", "application/vnd.npm.install-v1+json, application/json;q=0.8"},
}

const (
	pypiJSONType = "application/vnd.pypi.simple.v1+json"
	pypiJSON     = pypiJSONType + ", text/html;q=0.1"
	unknownType  = "application/octet-stream"
)

// server is the side of a Proxy that a build talks to.
type server struct {
	proxy     *Proxy
	authority *authority
	server    *http.Server
}

// Serve answers the connections of a listener as an HTTP proxy, until the proxy is closed. It closes the listener
// then. Programs have to trust the certificate that it returns.
func (g *Proxy) Serve(l net.Listener) (*x509.Certificate, error) {
	a, err := newAuthority()
	if err != nil {
		return nil, err
	}
	p := &server{proxy: g, authority: a}
	p.server = &http.Server{
		Handler: p, MaxHeaderBytes: 64 << 10, ErrorLog: log.New(io.Discard, "", 0),
		ConnContext: func(ctx context.Context, c net.Conn) context.Context { return context.WithValue(ctx, connKey{}, c) },
	}
	go p.serve(netutil.LimitListener(l, maxConnections))
	context.AfterFunc(g.ctx, func() { p.server.Close() })
	return a.certificate, nil
}

func (p *server) serve(l net.Listener) { _ = p.server.Serve(l) } // it ends with the listener

type connKey struct{}

// tunnel is a connection after CONNECT. It ends at the proxy, which reads the requests in it.
type tunnel struct {
	net.Conn
	origin string
}

func (p *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	address := r.RequestURI
	t, inTunnel := r.Context().Value(connKey{}).(*tunnel)
	if inTunnel {
		address = t.origin + r.URL.RequestURI()
	}
	normal, err := Normal(address)
	normal = cmp.Or(normal, address[:min(len(address), maxURL)])
	switch {
	case !p.proxy.admit():
		p.refuse(w, normal, refusal(OverLimit, "this submission exceeds the limit of %d requests", p.proxy.Limits.Requests))
	case r.Method == http.MethodConnect && !inTunnel:
		p.connect(w, r)
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		p.refuse(w, normal, refusal(NoDownload, "only GET and HEAD are passed"))
	case err != nil:
		p.refuse(w, normal, refusal(Refused, "%v", err))
	default:
		p.serveDownload(w, r, request{normal, formatOf(r)})
	}
}

func formatOf(r *http.Request) string {
	for _, format := range formats {
		if strings.Contains(r.Header.Get("Accept"), format[0]) {
			return format[1]
		}
	}
	return ""
}

// refuse answers a request that gets no file.
func (p *server) refuse(w http.ResponseWriter, url string, f *failure) {
	p.proxy.note(url, f)
	if f.retryAfter > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int(f.retryAfter.Seconds())))
		p.proxy.excuse(f.retryAfter)
	}
	http.Error(w, "paxbank: "+f.why, f.status)
}

func (p *server) serveDownload(w http.ResponseWriter, r *http.Request, asked request) {
	s := &stream{proxy: p.proxy, w: w, r: r, url: asked.url, sum: sha256.New()}
	get := func() (answer, *failure) { return p.proxy.answer(asked, &s.watch) }
	var converted []byte
	if convert := p.proxy.conversion(asked, r.Header.Get("Accept")); convert != nil {
		get = func() (a answer, f *failure) {
			converted, f = convert()
			return a, f
		}
	}
	got, ok := s.await(get)
	switch {
	case !ok:
	case s.began:
		s.finish(got)
	case got.failure != nil:
		p.refuse(w, asked.url, got.failure)
	case converted != nil:
		p.proxy.misses.remove(asked.url)
		w.Header().Set("Content-Type", pypiJSONType)
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(converted))
	default:
		p.serveFile(w, r, asked.url, got.answer)
	}
}

func (p *server) serveFile(w http.ResponseWriter, r *http.Request, url string, a answer) {
	f, err := os.Open(p.proxy.store.file(a))
	if err != nil {
		p.refuse(w, url, storeFailure(err))
		return
	}
	defer f.Close()
	p.proxy.misses.remove(url)
	w.Header().Set("Content-Type", cmp.Or(a.Type, unknownType))
	http.ServeContent(w, r, "", time.Time{}, f)
}

// connect accepts a tunnel to any host, so that the log can name the whole URL that is refused.
func (p *server) connect(w http.ResponseWriter, r *http.Request) {
	config, err := p.authority.configFor(r.URL.Hostname())
	if err != nil {
		p.refuse(w, r.URL.Host[:min(len(r.URL.Host), maxURL)], refusal(Refused, "it is no host name"))
		return
	}
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\n\r\n") // the next read fails too
	go p.serve(&single{next: newTunnel(conn, r.URL.Host, config), addr: conn.LocalAddr()})
}

// newTunnel waits for the first byte, because some programs also send plain HTTP through CONNECT.
func newTunnel(conn net.Conn, host string, config *tls.Config) *tunnel {
	const tlsHandshake = 0x16
	first := make([]byte, 1)
	n, _ := conn.Read(first) // after an error, the next read fails too
	whole := &reread{conn, io.MultiReader(strings.NewReader(string(first[:n])), conn)}
	if first[0] == tlsHandshake {
		return &tunnel{tls.Server(whole, config), "https://" + host}
	}
	return &tunnel{whole, "http://" + host}
}

// reread is a connection of which something was read ahead.
type reread struct {
	net.Conn
	from io.Reader
}

func (r *reread) Read(p []byte) (int, error) { return r.from.Read(p) }

// single is a listener with one connection.
type single struct {
	next net.Conn
	addr net.Addr
}

func (s *single) Accept() (net.Conn, error) {
	conn := s.next
	if conn == nil {
		return nil, net.ErrClosed
	}
	s.next = nil
	return conn, nil
}

func (s *single) Close() error   { return nil }
func (s *single) Addr() net.Addr { return s.addr }
