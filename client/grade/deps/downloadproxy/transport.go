package downloadproxy

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

const maxRedirects = 10

// transports make the proxy's own connections.
type transports struct {
	// isPublic is that function; tests replace it.
	isPublic func(netip.Addr) bool

	mu  sync.Mutex
	all map[transportKey]*http.Transport
}

type transportKey struct {
	tls        *tls.Config
	isSource   bool   // only a source gets a client certificate, and may be trusted without its own
	proxy      string // or ""
	onlyPublic bool
}

func (t *transports) get(key transportKey) *http.Transport {
	t.mu.Lock()
	defer t.mu.Unlock()
	if known := t.all[key]; known != nil {
		return known
	}
	made := http.DefaultTransport.(*http.Transport).Clone()
	made.Proxy, made.MaxIdleConnsPerHost, made.TLSHandshakeTimeout = nil, parallelDownloads, 0
	made.HTTP2 = &http.HTTP2Config{SendPingTimeout: 10 * time.Second} // or a retry would use a dead connection
	made.TLSClientConfig = key.tls.Clone()
	if key.isSource {
		made.RegisterProtocol("file", http.NewFileTransport(http.Dir("/")))
	} else if key.tls != nil {
		made.TLSClientConfig = &tls.Config{RootCAs: key.tls.RootCAs}
	}
	if key.proxy != "" {
		made.Proxy = func(*http.Request) (*url.URL, error) { return url.Parse(key.proxy) }
	}
	if key.onlyPublic {
		made.DialContext = (&net.Dialer{Timeout: 30 * time.Second, Control: t.checkAddress}).DialContext
	}
	t.all[key] = made
	return made
}

var errPrivate = errors.New("private address")

// checkAddress looks at the address that is connected to, since a name may resolve differently each time.
func (t *transports) checkAddress(_, address string, _ syscall.RawConn) error {
	if to, err := netip.ParseAddrPort(address); err != nil || !t.isPublic(to.Addr()) {
		return errPrivate
	}
	return nil
}

func (t *transports) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, transport := range t.all {
		transport.CloseIdleConnections()
	}
}

// internalRanges are not covered by IsPrivate: "this network", carrier-grade NAT, which clouds also use, and NAT64.
var internalRanges = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"), netip.MustParsePrefix("100.64.0.0/10"), netip.MustParsePrefix("64:ff9b::/32"),
}

func isPublic(a netip.Addr) bool {
	a = a.Unmap()
	internal := slices.ContainsFunc(internalRanges, func(p netip.Prefix) bool { return p.Contains(a) })
	return a.IsGlobalUnicast() && !a.IsPrivate() && !internal
}

// follow requests a URL and the redirects from it. Each request is built anew, so that no login travels along.
func (g *Proxy) follow(ctx context.Context, at location, header http.Header) (*http.Response, error) {
	address := at.url
	for range maxRedirects {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
		if err != nil {
			return nil, refusal(Refused, "it is no valid URL")
		}
		request.Header = header.Clone()
		request.Header.Set("User-Agent", "paxbank")
		if password, ok := request.URL.User.Password(); ok { // of a redirect
			request.SetBasicAuth(request.URL.User.Username(), password)
		}
		response, err := g.send(request, at.source)
		if errors.Is(err, errPrivate) {
			const why = "it leads to the private address %s; to permit that, list it in the suite's `downloads`"
			return nil, refusal(Failed, why, origin(request.URL))
		}
		if err != nil {
			return nil, err
		}
		response.Request = request
		next, err := response.Location()
		if err != nil || response.StatusCode/100 != 3 {
			return response, nil
		}
		response.Body.Close()
		if !isHTTP(next) {
			return nil, refusal(Failed, "it is redirected to something else than http or https")
		}
		address = next.String()
	}
	return nil, badAnswer("it is redirected more than %d times", maxRedirects)
}

// send makes one request on behalf of a source, to its own server or to another.
func (g *Proxy) send(request *http.Request, from Source) (*http.Response, error) {
	key := transportKey{tls: from.TLS, isSource: from.serves(request.URL)}
	if key.isSource && from.Authorization != "" && !from.Anonymous {
		request.Header.Set("Authorization", from.Authorization)
	}
	proxy, err := from.proxyFor(request)
	if err != nil {
		return nil, refusal(Failed, "the proxy of this machine is malformed; correct HTTPS_PROXY") // err may have a login
	}
	mayBePrivate := key.isSource || g.isListed(request.URL)
	if proxy == nil {
		key.onlyPublic = !mayBePrivate
		return g.transports.get(key).RoundTrip(request)
	}
	if !mayBePrivate {
		// Behind the machine's proxy, names often do not resolve here. The proxy then decides.
		addresses, _ := net.DefaultResolver.LookupNetIP(request.Context(), "ip", request.URL.Hostname())
		if slices.ContainsFunc(addresses, func(a netip.Addr) bool { return !g.transports.isPublic(a) }) {
			return nil, errPrivate
		}
	}
	key.proxy = proxy.String()
	return g.transports.get(key).RoundTrip(request)
}

// isListed reports whether staff have permitted a URL themselves.
func (g *Proxy) isListed(u *url.URL) bool {
	withoutQuery, _, _ := strings.Cut(u.String(), "?")
	normal, _ := Normal(withoutQuery) // "" lies below nothing
	registry, _ := g.registryOf(normal)
	return registry != nil && registry.Protocol == Other
}
