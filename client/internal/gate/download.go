package gate

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	downloadTries = 3
	maxRedirects  = 10
	// maxIndex bounds an index, which is read into memory.
	maxIndex = 64 << 20
)

// retryPause is before the second try of a download; tests shorten it.
var retryPause = time.Second

// downloader makes the gate's own requests.
type downloader struct {
	store store
	// trusted connects to the sources, which may be on a private network. public connects to all other hosts.
	trusted, public *http.Transport
	bytesLeft       atomic.Int64
}

func newDownloader(c *Config) *downloader {
	d := &downloader{store: store(c.Store), trusted: http.DefaultTransport.(*http.Transport).Clone()}
	d.bytesLeft.Store(c.Limits.Bytes)
	d.trusted.TLSClientConfig = &tls.Config{RootCAs: c.Roots}
	d.trusted.MaxIdleConnsPerHost, d.trusted.ResponseHeaderTimeout = parallelDownloads, 3*time.Minute
	d.public = d.trusted.Clone()
	d.public.Proxy = nil
	// The check is on the address that is connected to, since a name may resolve differently each time.
	d.public.DialContext = (&net.Dialer{Timeout: 30 * time.Second, Control: func(_, address string, _ syscall.RawConn) error {
		to, err := netip.ParseAddrPort(address)
		if err != nil || !isPublic(to.Addr()) {
			return errPrivate
		}
		return nil
	}}).DialContext
	d.trusted.RegisterProtocol("file", http.NewFileTransport(http.Dir("/")))
	return d
}

func (d *downloader) close() {
	d.trusted.CloseIdleConnections()
	d.public.CloseIdleConnections()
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

// final is an error that another try cannot mend.
type final struct{ error }

var (
	errPrivate  = final{errors.New("it leads to a private address")}
	errTooLarge = final{errors.New("the downloads of this submission are too large")}
)

// download asks the sources of a route until one has the file. That none has it is an answer, too.
func (d *downloader) download(ctx context.Context, to route, accept string) (answer, error) {
	var failure error
	for _, address := range to.urls {
		a, err := d.downloadWithRetries(ctx, to, address, accept)
		if err == nil && a.Hash != "" {
			return a, nil
		}
		failure = errors.Join(failure, err)
	}
	return answer{}, failure
}

func (d *downloader) downloadWithRetries(ctx context.Context, to route, address, accept string) (answer, error) {
	for try := 1; ; try++ {
		a, err := d.downloadOnce(ctx, to, address, accept)
		_, isFinal := errors.AsType[final](err)
		if err == nil || isFinal || try == downloadTries {
			return a, err
		}
		select {
		case <-ctx.Done():
			return a, context.Cause(ctx)
		case <-time.After(time.Duration(try) * retryPause):
		}
	}
}

func (d *downloader) downloadOnce(ctx context.Context, to route, address, accept string) (answer, error) {
	response, err := d.follow(ctx, to, address, accept)
	if err != nil {
		return answer{}, err
	}
	defer response.Body.Close()
	a := answer{Type: response.Header.Get("Content-Type")}
	// A page in the place of a package is the excuse of some proxy, and must not get into the store.
	isPage := strings.HasPrefix(a.Type, "text/html") && !to.index && path.Ext(address) != ".pom"
	status := fmt.Errorf("the registry answers with status %d", response.StatusCode)
	switch code := response.StatusCode; {
	case code == http.StatusNotFound || code == http.StatusGone:
		return answer{}, nil
	case code >= http.StatusInternalServerError || code == http.StatusTooManyRequests:
		return answer{}, status
	case code != http.StatusOK:
		return answer{}, final{status}
	case isPage:
		return answer{}, final{errors.New("the registry answers with a page and not with the file")}
	}
	var content io.Reader = &counted{response.Body, &d.bytesLeft}
	if to.index {
		a.From = secretsOf(to.sources).hide(response.Request.URL.String())
		if content, err = withoutLogins(content, to); err != nil {
			return answer{}, err
		}
	}
	a.Hash, err = d.store.add(content)
	return a, err
}

// withoutLogins reads an index. A mirror may repeat its login in links, or tell Cargo to ask for one.
func withoutLogins(index io.Reader, to route) (io.Reader, error) {
	text, err := io.ReadAll(io.LimitReader(index, maxIndex+1))
	if err != nil {
		return nil, err
	}
	if len(text) > maxIndex {
		return nil, errTooLarge
	}
	text = []byte(secretsOf(to.sources).hide(string(text)))
	var config struct {
		DL string `json:"dl"`
	}
	if to.protocol == Cargo && strings.HasSuffix(to.name, cargoConfig) && json.Unmarshal(text, &config) == nil {
		text, err = json.Marshal(config)
	}
	return bytes.NewReader(text), err
}

// follow requests a URL and the redirects from it. Each request is built anew, so that no header travels along.
func (d *downloader) follow(ctx context.Context, to route, address, accept string) (*http.Response, error) {
	for range maxRedirects {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
		if err != nil {
			return nil, final{err}
		}
		request.Header.Set("User-Agent", "paxbank")
		if accept != "" {
			request.Header.Set("Accept", accept)
		}
		response, err := d.send(request, to.sources)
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
			return nil, final{errors.New("it is redirected to something else than http or https")}
		}
		next.User = nil
		address = next.String()
	}
	return nil, final{errors.New("it is redirected too often")}
}

func (d *downloader) send(request *http.Request, sources []Source) (*http.Response, error) {
	if source := sourceOf(request.URL, sources); source != nil {
		if source.Authorization != "" {
			request.Header.Set("Authorization", source.Authorization)
		}
		return d.trusted.RoundTrip(request)
	}
	proxy, err := d.trusted.Proxy(request)
	if err != nil {
		return nil, final{errors.New("the proxy variables of this machine are malformed")} // they may have a password
	}
	if proxy == nil {
		return d.public.RoundTrip(request)
	}
	// Behind the machine's proxy, names often do not resolve here. The proxy then decides.
	addresses, _ := net.DefaultResolver.LookupNetIP(request.Context(), "ip", request.URL.Hostname())
	if slices.ContainsFunc(addresses, func(a netip.Addr) bool { return !isPublic(a) }) {
		return nil, errPrivate
	}
	return d.trusted.RoundTrip(request)
}

// sourceOf returns the source on the server of a URL, or nil. Of several there, it prefers one that has the URL.
func sourceOf(u *url.URL, sources []Source) (found *Source) {
	for i, s := range sources {
		if origin(s.URL) == origin(u) && (found == nil || strings.HasPrefix(u.Path, s.URL.Path)) {
			found = &sources[i]
		}
	}
	return found
}

// counted takes what is read from the bytes that are left.
type counted struct {
	io.Reader
	left *atomic.Int64
}

func (c *counted) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	if c.left.Add(-int64(n)) < 0 {
		return n, errTooLarge
	}
	return n, err
}
