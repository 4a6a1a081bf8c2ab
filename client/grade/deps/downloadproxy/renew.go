package downloadproxy

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"io"
	"maps"
	"os"
	"strings"
	"sync"
	"sync/atomic"
)

// isStale reports whether a stored answer has to be asked for again.
func (g *Proxy) isStale(r request, a answer) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case !g.Fetch:
		return false
	case a.Check == doubtful: // a build that asks again may have found it bad
		return true
	case a.Hash == "":
		return !g.fresh[r]
	}
	return g.renewing && a.mayDiffer() && !g.fresh[r]
}

// mayDiffer reports whether the registry could give a better answer: it is an index, or not proven.
func (a answer) mayDiffer() bool { return a.From != "" || a.Check != proven }

// Renew asks the registries again for the stored answers that the build has used and that may differ. It reports
// whether one has changed. From then on this proxy uses no stored index. Other submissions keep theirs.
func (g *Proxy) Renew() (changed bool) {
	g.mu.Lock()
	g.renewing = true
	g.mu.Unlock()
	return g.renew(func(request, answer) bool { return true })
}

// RenewUnused is Renew for a submission that keeps the versions which it has. Of the indexes, it asks only for those
// from which the submission has got no file.
func (g *Proxy) RenewUnused() (changed bool) {
	g.mu.Lock()
	record := maps.Clone(g.record)
	g.mu.Unlock()
	inUse := map[string]bool{}
	for url, a := range record {
		if l, ok := g.links.find(url); ok && a.Hash != "" {
			inUse[l.index] = true
		}
	}
	return g.renew(func(r request, a answer) bool {
		return a.From == "" || g.identify(r.url).kind.namesFiles() && !inUse[r.url]
	})
}

func (g *Proxy) renew(isWanted func(request, answer) bool) bool {
	g.mu.Lock()
	old := maps.Clone(g.used)
	maps.DeleteFunc(old, func(r request, _ answer) bool { return g.fresh[r] || g.failed[r] })
	g.mu.Unlock()
	var changed atomic.Bool
	var wg sync.WaitGroup
	for r, before := range old {
		if !g.Fetch || !before.mayDiffer() || !isWanted(r, before) {
			continue
		}
		wg.Go(func() {
			a, f := g.fetch(r, new(watch), func(shared answer) bool { return !shared.mayDiffer() })
			if f == nil { // or else the old answer stays
				g.use(r, a)
				changed.CompareAndSwap(false, a.Hash != before.Hash)
			}
		})
	}
	wg.Wait()
	return changed.Load()
}

// HasNews asks again for what the record has as not found or as doubtful, and reports whether an answer has changed.
func (g *Proxy) HasNews() bool {
	g.mu.Lock()
	record := maps.Clone(g.record)
	g.mu.Unlock()
	isOpen := func(_ request, a answer) bool { return a.Hash == "" || a.Check == doubtful }
	for key, a := range record { // the indexes too, since they permit the URLs of files
		url, accept, _ := strings.Cut(key, " ")
		g.use(request{url, accept}, a)
	}
	return g.renew(isOpen)
}

// Releases up to 0.5.0 stored answers without a check, and some with a login. Each is mended when it is next used.

// mendRecorded checks an answer in the record of the submission. ok is false if it must not be used.
func (g *Proxy) mendRecorded(r request, old answer) (a answer, ok bool) {
	to, f := g.route(r.url)
	if f != nil { // the settings have changed since
		to = g.identify(r.url)
		to.index = old.From != ""
	}
	shared, isShared := g.store.lookUp(sharedDir, to.key(r))
	if isShared && shared.Hash == old.Hash && shared.Check != unchecked {
		return shared, true
	}
	return g.recheck(r, to, old)
}

// recheck treats a stored file as if it had just been downloaded. ok is false if it must not be used.
func (g *Proxy) recheck(r request, to route, old answer) (a answer, ok bool) {
	if err := g.removeLogins(to, old); err != nil {
		return old, false
	}
	f, err := os.Open(g.store.file(old))
	if err != nil {
		return old, false
	}
	defer f.Close()
	a = old
	a.From = to.secrets.hide(old.From)
	a.Check, err = to.check(f, evidence{digest: to.digest, hasEnd: true, contentType: old.Type})
	if err != nil { // where no better one can be had, the build decides about a file that is only odd
		a.Check = doubtful
		return a, !g.Fetch && !errors.Is(err, errPage)
	}
	if old.Check == unchecked && to.protocol == Other { // it may have been read with a person's own login
		a.Check = doubtful
	}
	if shared, _ := g.store.lookUp(sharedDir, to.key(r)); shared == old {
		_ = g.store.share(to.key(r), a) // in a read-only store, it is checked again
	}
	return a, true
}

// removeLogins rewrites a stored index that has any. The file keeps its name, which other records have too.
func (g *Proxy) removeLogins(to route, a answer) error {
	f, err := os.Open(g.store.file(a))
	if err != nil {
		return err
	}
	defer f.Close()
	before, after := sha256.New(), sha256.New()
	if err := to.copyWithoutLogins(after, io.TeeReader(contentOf(f), before)); err != nil {
		return err
	}
	if bytes.Equal(before.Sum(nil), after.Sum(nil)) {
		return nil
	}
	return g.store.write(func(mended *os.File) (string, error) {
		return f.Name(), to.copyWithoutLogins(mended, contentOf(f))
	})
}
