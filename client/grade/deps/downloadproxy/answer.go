package downloadproxy

import (
	"context"
	"crypto/sha256"
	"fmt"
)

// answer returns the file for a request.
func (g *Proxy) answer(r request, w *watch) (answer, *failure) {
	a, isStored := g.stored(r)
	if !isStored && !g.Fetch {
		if g.identify(r.url).registry == nil {
			return a, errNotListed
		}
		return a, errNotStored
	}
	if !isStored || g.isStale(r, a) {
		fetched, f := g.fetch(r, w, func(shared answer) bool { return !g.isStale(r, shared) })
		switch {
		case f == nil:
			a = fetched
		case isStored && (a.Check != doubtful || f.temporary): // a regrading works while the registry does not
		case f == errAbsent:
			a = answer{}
		default:
			return a, f
		}
	}
	g.use(r, a)
	if a.Hash == "" {
		return a, errAbsent
	}
	g.doubts.remove(r.url)
	if a.Check == doubtful && g.Fetch {
		g.doubts.add(Miss{URL: r.url})
	}
	return a, nil
}

// Claim reports whether the build would get a file from the store, and then records it as got. It is for a file
// that reaches the build in another way. Unless content is nil, it has to be that of the file.
func (g *Proxy) Claim(url string, content []byte) bool {
	normal, err := Normal(url)
	if err != nil {
		return false
	}
	r := request{url: normal}
	a, ok := g.stored(r)
	if !ok && g.Fetch {
		a, ok = g.shared(r, g.identify(r.url))
	}
	differs := content != nil && fmt.Sprintf("%x", sha256.Sum256(content)) != a.Hash
	if !ok || a.Hash == "" || differs || g.isStale(r, a) {
		return false
	}
	g.use(r, a)
	return true
}

// stored returns an answer that the submission gets also without Fetch.
func (g *Proxy) stored(r request) (answer, bool) {
	g.mu.Lock()
	a, ok := g.record[r.key()]
	g.mu.Unlock()
	if !ok || !g.store.has(a) {
		a, ok = g.imported(r)
	}
	if ok && a.Hash != "" && a.Check == unchecked {
		return g.mendRecorded(r, a)
	}
	return a, ok
}

func (g *Proxy) imported(r request) (answer, bool) {
	to := g.identify(r.url)
	if to.index && g.Fetch { // an imported index lists only what was imported
		return answer{}, false
	}
	a, ok := g.store.lookUp(importedDir, to.name)
	if !to.index {
		a.From, a.Check = "", proven // by the package manager that stored it
	}
	return a, ok
}

// shared returns the answer that the class has for a route, if that is good.
func (g *Proxy) shared(r request, to route) (answer, bool) {
	a, ok := g.store.lookUp(sharedDir, to.key(r))
	canBeProven := a.Check == plausible && to.digest != digest{}
	if ok && (a.Check == unchecked || canBeProven) {
		a, ok = g.recheck(r, to, a)
	}
	return a, ok && a.Check != doubtful
}

// use makes an answer the submission's own.
func (g *Proxy) use(r request, a answer) {
	to := g.identify(r.url)
	if to.registry == nil && a.From != "" { // asked for by the name of a mirror
		to, _ = g.routeByMirror(r.url)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.used[r] != a && a.Hash != "" && to.kind.namesFiles() {
		g.links.addIndex(servedIndex{r.url, a, to})
	}
	g.record[r.key()], g.used[r] = a, a
}

// fetch returns the shared answer if that is good enough, or else the registry's.
func (g *Proxy) fetch(r request, w *watch, isGoodEnough func(answer) bool) (answer, *failure) {
	// This spares a classmate the reading of indexes.
	if known := g.identify(r.url); known.registry != nil {
		if a, ok := g.store.lookUp(sharedDir, known.key(r)); ok && a.Check == proven && isGoodEnough(a) {
			return a, nil
		}
	}
	to, f := g.route(r.url)
	if f != nil {
		return answer{}, f
	}
	if a, ok := g.shared(r, to); ok && isGoodEnough(a) {
		return a, nil
	}
	const why = "the downloads of this submission exceed the limit of %s; grade again with --fetch to get the rest"
	defer g.waiting.run()() // before the timeout begins, so that all of it counts
	ctx, cancel := context.WithTimeoutCause(g.ctx, g.Limits.Time-g.Waited(), refusal(Failed, why, g.Limits.Time))
	defer cancel()
	select {
	case g.slots <- struct{}{}:
		defer func() { <-g.slots }()
	case <-ctx.Done():
	}
	transfer, end, err := g.beginTransfer(ctx, g.store.path(sharedDir, to.key(r)), w)
	if err != nil {
		return answer{}, failureOf(err, Source{})
	}
	defer end()
	shared, isShared := g.shared(r, to)
	if isShared && isGoodEnough(shared) {
		return shared, nil
	}
	a, f := (&download{proxy: g, request: r, to: to, transfer: transfer}).run(ctx)
	g.noteDownload(r, f)
	// The class keeps its index, so that the versions of one submission do not depend on another.
	if f != nil || a.Check == doubtful || isShared && to.index {
		return a, f
	}
	if err := g.store.share(to.key(r), a); err != nil {
		return a, storeFailure(err)
	}
	return a, nil
}

func (g *Proxy) noteDownload(r request, f *failure) {
	g.mu.Lock()
	defer g.mu.Unlock()
	isAnswered := f == nil || f == errAbsent
	g.fresh[r], g.failed[r] = g.fresh[r] || isAnswered, !isAnswered
	if f == nil {
		fmt.Fprintln(g.Log, "downloaded", r.url)
	}
}

// hasFailed reports whether the last download for a request has failed.
func (g *Proxy) hasFailed(r request) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.failed[r]
}
