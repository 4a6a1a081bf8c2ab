package downloadproxy

import (
	"net/url"
	"os"
	"strings"
	"sync"
)

// servedIndex is an index that the build has got.
type servedIndex struct {
	url    string
	answer answer
	route  route
}

// link is a file that an index names.
type link struct {
	url        string // at the source
	rest       string // that the build has added to the URL of a directory
	isRelative bool   // it means one URL to the build, and another at the source
	digest     digest
	index      string // as the build has asked for it
	from       *route // of the index
}

// linkTable has what indexes have named to one build. A build that downloads nothing may never need it, so the
// indexes are read only on demand.
type linkTable struct {
	store store

	queue  sync.Mutex
	unread []servedIndex

	mu       sync.Mutex
	files    map[string]link // by the URL for which the build asks
	crates   link            // the directory of all crates, if any
	template string          // of their URLs
}

func (t *linkTable) addIndex(index servedIndex) {
	t.queue.Lock()
	defer t.queue.Unlock()
	t.unread = append(t.unread, index)
}

// metadataSuffix leads from a Python package to its description (PEP 658).
const metadataSuffix = ".metadata"

func (t *linkTable) find(normal string) (link, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.queue.Lock()
	unread := t.unread
	t.unread = nil
	t.queue.Unlock()
	for _, index := range unread {
		t.read(index)
	}
	if l, ok := t.files[normal]; ok {
		return l, true
	}
	if l, ok := t.files[strings.TrimSuffix(normal, metadataSuffix)]; ok {
		return l.metadata(digest{}), true
	}
	if rest, inside := below(normal, t.crates.url); inside {
		l := t.crates
		l.rest = rest
		return l, true
	}
	return link{}, false
}

func (l link) metadata(d digest) link {
	l.url, l.digest = l.url+metadataSuffix, d
	return l
}

// read notes the files that an index names. REQUIRES: mu is held.
func (t *linkTable) read(index servedIndex) {
	f, err := os.Open(t.store.file(index.answer))
	if err != nil { // then it names nothing
		return
	}
	defer f.Close()
	if index.route.kind == cargoSettings {
		t.template = crateTemplate(f)
		fixed, _, _ := strings.Cut(t.template, "{")
		t.crates = link{url: fixed[:max(strings.LastIndex(fixed, "/"), 0)], index: index.url, from: &index.route}
		return
	}
	_ = readIndex(index.route.kind, f, func(e entry) { // it has been checked
		if index.route.kind == cargoIndex {
			e.URL = crateURL(t.template, e)
		}
		forBuild, err := resolve(index.url, e.URL)
		atSource, sourceErr := resolve(index.answer.From, e.URL)
		if err != nil || sourceErr != nil || e.URL == "" {
			return
		}
		l := link{
			url: atSource, isRelative: forBuild != atSource, digest: strongest(e.Hashes), index: index.url, from: &index.route,
		}
		t.files[forBuild] = l
		if d := e.metadataDigest(); d != (digest{}) {
			t.files[forBuild+metadataSuffix] = l.metadata(d)
		}
	})
}

func resolve(base, reference string) (string, error) {
	u, err := url.Parse(base)
	if err == nil {
		u, err = u.Parse(reference)
	}
	if err != nil {
		return "", err
	}
	return Normal(u.String())
}
