package gate

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/url"
	"os"
	"strings"

	"golang.org/x/net/html"
)

// route is where a permitted URL leads.
type route struct {
	name     string   // in the shared and the imported answers
	urls     []string // that are asked, in order
	protocol Protocol
	index    bool
	sources  []Source // whose hosts are trusted, and get their logins
}

func (r *Registry) route(rest string, sources []Source) route {
	to := route{name: strings.TrimSuffix(r.URLs[0], "/") + rest, protocol: r.Protocol, sources: sources}
	to.index = r.Protocol.isIndex(rest)
	for _, s := range sources {
		to.urls = append(to.urls, strings.TrimSuffix(s.URL.String(), "/")+rest)
	}
	return to
}

// registryOf finds the registry that has a URL below one of its names.
func (g *Gate) registryOf(normal string) (r *Registry, rest string) {
	for i := range g.Registries {
		for _, base := range g.Registries[i].URLs {
			if rest, ok := below(normal, base); ok {
				return &g.Registries[i], rest
			}
		}
	}
	return nil, ""
}

var errNoRegistry = errors.New("it belongs to no registry of this machine, and to none of the suite's `downloads`")

// route decides whether a URL may be fetched, and from where.
func (g *Gate) route(normal string) (route, error) {
	if r, rest := g.registryOf(normal); r != nil {
		sources, err := r.Sources()
		if err != nil || len(sources) > 0 {
			return r.route(rest, sources), err
		}
	}
	if to, ok := g.named(normal); ok {
		return to, nil
	}
	// A lock file may name the mirror itself.
	for i := range g.Registries {
		sources, _ := g.Registries[i].Sources() // an error matters only to a request for that registry
		for _, s := range sources {
			if rest, ok := below(normal, s.URL.String()); ok {
				return g.Registries[i].route(rest, sources), nil
			}
		}
	}
	return route{}, errNoRegistry
}

// servedIndex is an index that the build has got, and whose links have not been read.
type servedIndex struct {
	url      string
	answer   answer
	registry *Registry
}

// link is a file that an index names.
type link struct {
	url      string // at the source
	registry *Registry
}

// named returns the route to a file that an index has named to this build. Most builds never get here, so
// the indexes are read only now.
func (g *Gate) named(normal string) (route, bool) {
	g.mu.Lock()
	for _, index := range g.unread {
		g.readLinks(index)
	}
	g.unread = nil
	to, ok := g.links[normal]
	if file, isMetadata := strings.CutSuffix(normal, ".metadata"); !ok && isMetadata { // PEP 658
		to, ok = g.links[file]
		to.url += ".metadata"
	}
	for _, dir := range g.directories {
		if _, inside := below(normal, dir.url); inside && !ok {
			to, ok = link{normal, dir.registry}, true
		}
	}
	g.mu.Unlock()
	if !ok {
		return route{}, false
	}
	sources, _ := to.registry.Sources() // without them, no login is sent
	return route{name: to.url, urls: []string{withSecrets(to.url, sources)}, sources: sources}, true
}

// readLinks notes the files that an index names. REQUIRES: mu is held.
func (g *Gate) readLinks(index servedIndex) {
	text, _ := os.ReadFile(g.store.file(index.answer)) // without it, nothing is named
	if index.registry.Protocol == Cargo {
		if dir := crateDirectory(text); dir != "" {
			g.directories = append(g.directories, link{dir, index.registry})
		}
		return
	}
	asked, _ := url.Parse(index.url)          // it is normal
	source, _ := url.Parse(index.answer.From) // it was requested
	for _, reference := range linksIn(index.registry.Protocol, text) {
		// A relative link means one URL to the build, and another at a mirror.
		forBuild, err := resolve(asked, reference)
		atSource, sourceErr := resolve(source, reference)
		if err == nil && sourceErr == nil {
			g.links[forBuild] = link{atSource, index.registry}
		}
	}
}

func resolve(base *url.URL, reference string) (string, error) {
	u, err := base.Parse(reference)
	if err != nil {
		return "", err
	}
	return Normal(u.String())
}

// linksIn returns the files of an index. It reads only what the registry writes: the rest, such as a home page,
// is chosen by the author of a package.
func linksIn(p Protocol, text []byte) (links []string) {
	var index struct {
		Files    []struct{ URL string } // PEP 691
		Versions json.RawMessage        // a list there, and an object for npm
	}
	if json.Unmarshal(text, &index) != nil && p == PyPI {
		return anchorsIn(text)
	}
	if p == PyPI {
		for _, file := range index.Files {
			links = append(links, file.URL)
		}
		return links
	}
	var versions map[string]struct{ Dist struct{ Tarball string } }
	_ = json.Unmarshal(index.Versions, &versions) // an odd version spoils no other
	for _, version := range versions {
		links = append(links, version.Dist.Tarball)
	}
	return links
}

// anchorsIn returns the links of a page of PEP 503.
func anchorsIn(page []byte) (links []string) {
	tokens := html.NewTokenizer(bytes.NewReader(page))
	for tokens.Next() != html.ErrorToken {
		token := tokens.Token()
		for _, attribute := range token.Attr {
			if token.Data == "a" && attribute.Key == "href" {
				links = append(links, attribute.Val)
			}
		}
	}
	return links
}

// cargoConfig is the file in which an index of Cargo says where its crates are.
const cargoConfig = "/config.json"

// crateDirectory returns the URL below which a cargoConfig puts all crates, or "".
func crateDirectory(config []byte) string {
	var c struct{ DL string }
	_ = json.Unmarshal(config, &c) // Cargo says what is wrong with it
	fixed, _, isTemplate := strings.Cut(c.DL, "{")
	if isTemplate {
		return fixed[:strings.LastIndex(fixed, "/")+1]
	}
	return fixed
}

// namesFiles reports whether the answer for a path below a registry has links that a build will follow.
func (p Protocol) namesFiles(file string) bool {
	return p == PyPI || p == Npm && p.isIndex(file) || p == Cargo && file == cargoConfig
}

// withSecrets returns a link as its index had it, if it leads to the server that knows the secrets.
func withSecrets(link string, sources []Source) string {
	if u, err := url.Parse(link); err != nil || sourceOf(u, sources) == nil {
		return link
	}
	return secretsOf(sources).restore(link)
}
