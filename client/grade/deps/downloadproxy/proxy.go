package downloadproxy

import (
	"cmp"
	"context"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Config describes the proxy of one submission.
type Config struct {
	// Store is the directory of the store. With "", the proxy has nothing and must not fetch.
	Store string
	// Owners are the names under which the submission's answers are recorded. The first that has one decides.
	Owners []string
	// Fetch permits downloads and shared answers.
	Fetch      bool
	Registries []Registry
	Limits     Limits
	// Log gets a line for each download and each miss.
	Log io.Writer
}

// Limits apply to all the steps that use a proxy together.
type Limits struct {
	Bytes    int64 // that are downloaded
	Requests int
	Time     time.Duration // during which a download is in progress
}

const parallelDownloads = 16

// Proxy answers the requests of one submission's build.
type Proxy struct {
	Config
	store      store
	transports transports
	pace       pace
	slots      chan struct{}
	bytesLeft  atomic.Int64
	ctx        context.Context // of downloads, which outlast a request that has timed out
	cancel     context.CancelFunc
	running    sync.WaitGroup // of the goroutines that answer requests
	waiting    stopwatch
	isNew      bool // one of the owners has no record
	misses     missList
	doubts     missList // the doubtful files that the build has got
	links      linkTable

	mu       sync.Mutex
	record   map[string]answer  // of the owners, by request.key
	used     map[request]answer // since Open
	fresh    map[request]bool   // answered by the registry since Open
	failed   map[request]bool   // since Open
	renewing bool               // stored indexes are no longer good enough
	requests int
	logged   map[Reason]int
	storeErr error // the first
	closed   bool
}

// request is all that the proxy takes from a build.
type request struct {
	url    string // normal
	accept string // one of formats, or ""
}

func (r request) key() string { return strings.TrimSpace(r.url + " " + r.accept) }

// Open returns a proxy, which has to be closed.
func Open(ctx context.Context, c Config) (*Proxy, error) {
	g := &Proxy{
		Config: c, store: store(c.Store), pace: usualPace, slots: make(chan struct{}, parallelDownloads),
		record: map[string]answer{}, used: map[request]answer{}, fresh: map[request]bool{}, failed: map[request]bool{},
		logged: map[Reason]int{}, links: linkTable{store: store(c.Store), files: map[string]link{}},
		transports: transports{isPublic: isPublic, all: map[transportKey]*http.Transport{}},
	}
	g.bytesLeft.Store(c.Limits.Bytes)
	g.Registries = slices.Clone(c.Registries)
	for i := range g.Registries {
		g.Registries[i].Sources = sync.OnceValues(c.Registries[i].Sources)
	}
	for _, owner := range slices.Backward(c.Owners) {
		answers, err := g.store.record(owner)
		if err != nil {
			return nil, err
		}
		maps.Copy(g.record, answers)
		g.isNew = g.isNew || len(answers) == 0
	}
	g.ctx, g.cancel = context.WithCancel(ctx)
	return g, nil
}

// Close ends the downloads, and records the answers that the submission has got. It fails if the store has.
func (g *Proxy) Close() error {
	g.mu.Lock()
	g.closed = true
	g.mu.Unlock()
	defer time.AfterFunc(g.pace.linger, g.cancel).Stop()
	g.running.Wait()
	g.cancel()
	g.transports.close()
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.Fetch || len(g.used) == 0 {
		return g.storeErr
	}
	answers := map[string]answer{}
	for r, a := range g.used {
		answers[r.key()] = a
	}
	for _, owner := range g.Owners {
		if err := g.store.addToRecord(owner, answers); err != nil {
			return cmp.Or(g.storeErr, storeFailure(err).ofStore)
		}
	}
	return g.storeErr
}

// start runs a function for which Close waits. It reports false if the proxy is closed.
func (g *Proxy) start(work func()) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.closed {
		g.running.Go(work)
	}
	return !g.closed
}

// excuse counts the time for which a registry tells the build to wait as time of downloads.
func (g *Proxy) excuse(wait time.Duration) {
	if wait <= g.Limits.Time-g.Waited() {
		time.AfterFunc(wait, g.waiting.run())
	}
}

// Waited returns for how long downloads have been in progress.
func (g *Proxy) Waited() time.Duration { return g.waiting.read() }

// Repeats reports whether the submission has fetched before, under each of its names.
func (g *Proxy) Repeats() bool { return !g.isNew }

// Recorded reports whether earlier builds of the submission have asked for a URL with a prefix.
func (g *Proxy) Recorded(prefix string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	for key := range g.record {
		if strings.HasPrefix(key, prefix) {
			return true
		}
	}
	return false
}

// Offers reports whether the proxy would fetch a URL of a registry.
func (g *Proxy) Offers(url string) bool {
	registry, _ := g.registryOf(url)
	if !g.Fetch || registry == nil {
		return false
	}
	sources, err := registry.Sources()
	return err == nil && len(sources) > 0
}

// Servers returns the URLs of the sources from which the proxy would fetch for a protocol, and those of the servers
// that the submission has asked before.
func (g *Proxy) Servers(p Protocol) (servers []*url.URL) {
	for _, registry := range g.Registries {
		if registry.Protocol == p && g.Fetch {
			sources, _ := registry.Sources() // an error matters only to a request for that registry
			for _, s := range sources {
				servers = append(servers, s.URL)
			}
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	for key := range g.record {
		if u, err := url.Parse(key); err == nil {
			servers = append(servers, u)
		}
	}
	return servers
}

// admit counts a request, and reports whether it is within the limit.
func (g *Proxy) admit() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.requests++
	return g.requests <= g.Limits.Requests
}
