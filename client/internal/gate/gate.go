package gate

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// Config describes the gate of one submission.
type Config struct {
	// Store is the directory of the store. With "", the gate has nothing and must not fetch.
	Store string
	// Owners are the names under which the submission's answers are recorded. The first that has one decides.
	Owners []string
	// Fetch permits downloads and shared answers.
	Fetch      bool
	Registries []Registry
	// Roots verify the sources; nil means those of the system.
	Roots  *x509.CertPool
	Limits Limits
	// Log gets a line for each download and each miss.
	Log io.Writer
}

// Limits apply to all the steps that use a gate together.
type Limits struct {
	Bytes    int64 // that are downloaded
	Requests int
	Time     time.Duration // during which a download is in progress
}

const parallelDownloads = 16

// Gate answers the requests of one submission's build.
type Gate struct {
	Config
	store      store
	downloader *downloader
	slots      chan struct{}
	ctx        context.Context // of downloads, which outlast a request that has timed out
	cancel     context.CancelFunc
	waiting    stopwatch
	isNew      bool // one of the owners has no record

	mu       sync.Mutex
	record   map[string]answer  // of the owners, by request.key
	used     map[request]answer // since Open
	fresh    map[request]bool   // asked of the registry since Open
	renewing bool               // stored indexes are no longer good enough
	requests int
	misses   missList
	logged   map[Reason]int
	// What indexes have named: files by the URL for which the build asks, and whole directories.
	unread      []servedIndex
	links       map[string]link
	directories []link
}

// request is all that the gate takes from a build.
type request struct {
	url    string // normal
	accept string // one of formats, or ""
}

func (r request) key() string { return strings.TrimSpace(r.url + " " + r.accept) }

// Open returns a gate, which has to be closed.
func Open(ctx context.Context, c Config) (*Gate, error) {
	g := &Gate{
		Config: c, store: store(c.Store), downloader: newDownloader(&c), slots: make(chan struct{}, parallelDownloads),
		record: map[string]answer{}, used: map[request]answer{}, fresh: map[request]bool{},
		logged: map[Reason]int{}, links: map[string]link{},
	}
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

// Close ends the downloads, and records the answers that the submission has got.
func (g *Gate) Close() (err error) {
	g.cancel()
	for range parallelDownloads {
		g.slots <- struct{}{}
	}
	g.downloader.close()
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.Fetch || len(g.used) == 0 {
		return nil
	}
	answers := map[string]answer{}
	for r, a := range g.used {
		answers[r.key()] = a
	}
	for _, owner := range g.Owners {
		err = errors.Join(err, g.store.addToRecord(owner, answers))
	}
	return err
}

// Waited returns for how long downloads have been in progress.
func (g *Gate) Waited() time.Duration { return g.waiting.read() }

// Repeats reports whether the submission has fetched before, under each of its names.
func (g *Gate) Repeats() bool { return !g.isNew }

// Recorded reports whether earlier builds of the submission have asked for a URL with a prefix.
func (g *Gate) Recorded(prefix string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	for key := range g.record {
		if strings.HasPrefix(key, prefix) {
			return true
		}
	}
	return false
}

// Offers reports whether the gate would fetch a URL of a registry.
func (g *Gate) Offers(url string) bool {
	registry, _ := g.registryOf(url)
	if !g.Fetch || registry == nil {
		return false
	}
	sources, err := registry.Sources()
	return err == nil && len(sources) > 0
}

// Claim reports whether the build would get a file from the store, and then records it as got. It is for a file
// that reaches the build in another way.
func (g *Gate) Claim(url string) bool {
	normal, err := Normal(url)
	if err != nil {
		return false
	}
	r := request{url: normal}
	a, ok := g.stored(r)
	if !ok && g.Fetch {
		a, ok = g.store.lookUp(sharedDir, r.key())
	}
	if ok {
		g.use(r, a)
	}
	return ok && a.Hash != ""
}

// Renew asks the registries again for the stored indexes that the build has used, and for what they did not have.
// It reports whether an answer has changed. From then on this gate uses no stored index. Other submissions keep theirs.
func (g *Gate) Renew() (changed bool) {
	g.mu.Lock()
	g.renewing = g.Fetch
	before := maps.Clone(g.used)
	g.mu.Unlock()
	var wg sync.WaitGroup
	for r, old := range before {
		if g.isStale(r, old) {
			wg.Go(func() { _, _ = g.obtain(r) }) // if it fails, the old answer stays
		}
	}
	wg.Wait()
	g.mu.Lock()
	defer g.mu.Unlock()
	for r, old := range before {
		changed = changed || g.used[r].Hash != old.Hash
	}
	return changed
}

// isStale reports whether a stored answer has to be asked for again.
func (g *Gate) isStale(r request, a answer) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	canChange := a.Hash == "" || a.From != ""
	return g.renewing && canChange && !g.fresh[r]
}

// answer returns the file for a request.
func (g *Gate) answer(r request) (answer, *Miss) {
	a, miss := g.obtain(r)
	if miss == nil && a.Hash == "" {
		miss = &Miss{r.url, Absent, "the registry does not have it"}
	}
	return a, miss
}

func (g *Gate) obtain(r request) (answer, *Miss) {
	a, isStored := g.stored(r)
	if !isStored && !g.Fetch {
		return a, &Miss{r.url, NotStored, "it has not been fetched for this submission"}
	}
	if !isStored || g.isStale(r, a) {
		fetched, miss := g.fetch(r)
		if miss != nil && !isStored {
			return a, miss
		}
		if miss == nil {
			a = fetched
		}
	}
	g.use(r, a)
	return a, nil
}

// stored returns an answer that the submission gets also without Fetch.
func (g *Gate) stored(r request) (answer, bool) {
	g.mu.Lock()
	a, ok := g.record[r.key()]
	g.mu.Unlock()
	if ok && g.store.has(a) {
		return a, true
	}
	name, isIndex := r.url, false
	if registry, rest := g.registryOf(r.url); registry != nil {
		to := registry.route(rest, nil)
		name, isIndex = to.name, to.index
	}
	if isIndex && g.Fetch { // an imported index lists only what was imported
		return answer{}, false
	}
	a, ok = g.store.lookUp(importedDir, name)
	if !isIndex {
		a.From = ""
	}
	return a, ok
}

// use makes an answer the submission's own.
func (g *Gate) use(r request, a answer) {
	registry, rest := g.registryOf(r.url)
	g.mu.Lock()
	defer g.mu.Unlock()
	isNew := g.used[r] != a
	if isNew && a.Hash != "" && registry != nil && registry.Protocol.namesFiles(rest) {
		g.unread = append(g.unread, servedIndex{r.url, a, registry})
	}
	g.record[r.key()], g.used[r] = a, a
}

// fetch returns the shared answer, or else the registry's.
func (g *Gate) fetch(r request) (answer, *Miss) {
	to, err := g.route(r.url)
	if errors.Is(err, errNoRegistry) {
		return answer{}, &Miss{r.url, Refused, err.Error()}
	}
	var a answer
	if err == nil {
		a, err = g.share(r, to)
	}
	if err != nil {
		return answer{}, &Miss{r.url, Failed, strings.ReplaceAll(secretsOf(to.sources).hide(err.Error()), "\n", "; ")}
	}
	return a, nil
}

// share downloads a file unless the class has it. The gates of a process take turns, so that only one does.
func (g *Gate) share(r request, to route) (answer, error) {
	name := request{to.name, r.accept}.key()
	if a, ok := g.store.lookUp(sharedDir, name); ok && !g.isStale(r, a) {
		return a, nil
	}
	left := g.Limits.Time - g.Waited()
	tooSlow := fmt.Errorf("the downloads of this submission take more than %s", g.Limits.Time)
	ctx, cancel := context.WithTimeoutCause(g.ctx, left, tooSlow)
	defer cancel()
	defer g.waiting.run()()
	select {
	case g.slots <- struct{}{}:
		defer func() { <-g.slots }()
	case <-ctx.Done():
		return answer{}, context.Cause(ctx)
	}
	unlock, err := lock(ctx, g.store.path(sharedDir, name))
	if err != nil {
		return answer{}, err
	}
	defer unlock()
	if a, ok := g.store.lookUp(sharedDir, name); ok && !g.isStale(r, a) {
		return a, nil
	}
	a, err := g.downloader.download(ctx, to, r.accept)
	if err != nil {
		return a, err
	}
	g.mu.Lock()
	g.fresh[r] = true
	if a.Hash != "" {
		fmt.Fprintln(g.Log, "downloaded", r.url)
	}
	g.mu.Unlock()
	if a.Hash == "" {
		return a, nil
	}
	return a, g.store.keep(sharedDir, name, a)
}

// admit counts a request, and reports whether it is within the limit.
func (g *Gate) admit() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.requests++
	return g.requests <= g.Limits.Requests
}
