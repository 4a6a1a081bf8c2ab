package downloadproxy

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
)

// Reason says why a build did not get a URL.
type Reason int

// The reasons.
const (
	Absent     Reason = iota // the registry does not have it. Package managers ask for many such files.
	NoDownload               // the request was no GET or HEAD
	NotStored                // it takes --fetch
	Refused                  // it is not permitted
	Failed                   // the registry, the network or this machine has failed, and another try may help
	OverLimit                // the submission has used up its bytes or its requests
)

// Miss is a request that was not answered with a file.
type Miss struct {
	URL    string
	Reason Reason
	// Why names the cause, and what mends it.
	Why string
}

func (m *Miss) Error() string { return m.URL + ": " + m.Why }

// maxMisses is how many misses of one reason are kept and logged.
const maxMisses = 1000

// missList has the URLs whose last request got no file.
type missList struct {
	mu      sync.Mutex
	entries map[missKey]missEntry
	counts  map[Reason]int
	serial  int // of the last entry
	taken   int // the serial at the last take
}

// missKey keeps a refused upload apart from the download of the same URL.
type missKey struct {
	url      string
	isUpload bool
}

type missEntry struct {
	Miss
	serial int
}

func (l *missList) add(m Miss) {
	l.mu.Lock()
	defer l.mu.Unlock()
	key := missKey{m.URL, m.Reason == NoDownload}
	l.drop(key)
	if l.entries == nil {
		l.entries, l.counts = map[missKey]missEntry{}, map[Reason]int{}
	}
	if l.counts[m.Reason] < maxMisses {
		l.serial++
		l.counts[m.Reason]++
		l.entries[key] = missEntry{m, l.serial}
	}
}

// remove notes that a URL was delivered.
func (l *missList) remove(url string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.drop(missKey{url: url})
}

// drop deletes an entry. REQUIRES: mu is held.
func (l *missList) drop(key missKey) {
	if old, ok := l.entries[key]; ok {
		l.counts[old.Reason]--
		delete(l.entries, key)
	}
}

// since returns the misses after a serial, oldest first. REQUIRES: mu is held.
func (l *missList) since(serial int) (misses []Miss) {
	byAge := func(a, b missEntry) int { return a.serial - b.serial }
	for _, e := range slices.SortedFunc(maps.Values(l.entries), byAge) {
		if e.serial > serial {
			misses = append(misses, e.Miss)
		}
	}
	return misses
}

func (l *missList) take() []Miss {
	l.mu.Lock()
	defer l.mu.Unlock()
	misses := l.since(l.taken)
	l.taken = l.serial
	return misses
}

func (l *missList) all() []Miss {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.since(0)
}

func (l *missList) clear() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.entries = nil
}

// TakeMisses returns the misses of a step that has ended, without the URLs that a later request has got. If the step
// has failed, a file that may be bad counts as a miss too, also one that an earlier step has got.
func (g *Proxy) TakeMisses(stepFailed bool) []Miss {
	if stepFailed {
		for _, m := range g.doubts.all() {
			g.note(m.URL, badAnswer("the file may be cut off or wrong"))
		}
	} else {
		g.forgetProbes()
	}
	return g.misses.take()
}

// forgetProbes drops the misses that the go command ignores. It asks for every prefix of a package's path, and takes
// the longest that is a module. Some proxies answer the shorter ones with an error.
func (g *Proxy) forgetProbes() {
	for _, m := range g.misses.all() {
		k := g.identify(m.URL).kind
		module, _, _ := strings.Cut(m.URL, "/@")
		if (k == goVersions || k == goInfo) && g.hasModuleBelow(module) {
			g.misses.remove(m.URL)
		}
	}
}

func (g *Proxy) hasModuleBelow(module string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	for r, a := range g.used {
		if rest, ok := strings.CutPrefix(r.url, module+"/"); ok && a.Hash != "" && !strings.HasPrefix(rest, "@") {
			return true
		}
	}
	return false
}

// Misses returns the misses since ForgetMisses, without the URLs that a later request has got.
func (g *Proxy) Misses() []Miss { return g.misses.all() }

// ForgetMisses begins another try of a build.
func (g *Proxy) ForgetMisses() {
	g.misses.clear()
	g.doubts.clear()
}

func (g *Proxy) note(url string, f *failure) {
	m := Miss{url, f.reason, f.why}
	g.misses.add(m)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.storeErr = cmp.Or(g.storeErr, f.ofStore)
	if g.logged[m.Reason]++; g.logged[m.Reason] <= maxMisses {
		fmt.Fprintf(g.Log, "missed %+q: %s\n", m.URL, m.Why)
	}
}
