package downloadproxy

import (
	"io"
	"net/url"
	"slices"
	"strings"
)

// route is what a URL stands for, and where it leads.
type route struct {
	name     string // in the shared and the imported answers
	registry *Registry
	rest     string // of the URL, below the registry
	protocol Protocol
	index    bool
	kind     kind

	locations []location // that are asked, in order
	secrets   secrets
	digest    digest // by an index, if any
}

// location is a URL to ask, and the source on whose behalf.
type location struct {
	url    string
	source Source
}

// key returns the name of the shared answer.
func (to route) key(r request) string { return request{to.name, r.accept}.key() }

// isEditable reports whether logins may be cut out of the file. Maven's snapshots can change and yet are packages.
func (to route) isEditable() bool { return to.index && to.kind != zipFile && to.kind != gzipFile }

func (to route) copyWithoutLogins(w io.Writer, content io.Reader) error {
	filter := to.secrets.filter(w, to.isEditable())
	if _, err := io.Copy(filter, content); err != nil {
		return err
	}
	return filter.Close()
}

func (r *Registry) route(rest string, sources []Source) route {
	to := route{
		name: strings.TrimSuffix(r.URLs[0], "/") + rest, registry: r, rest: rest, protocol: r.Protocol,
		index: r.Protocol.isIndex(rest), secrets: secretsOf(sources),
	}
	to.kind = r.Protocol.kindOf(to.name, rest)
	for _, s := range inScope(sources, rest) {
		address := s.URL.String()
		if rest != "" {
			address = strings.TrimSuffix(address, "/") + rest
		}
		to.locations = append(to.locations, location{address, s})
	}
	return to
}

// inScope returns the sources that have a path.
func inScope(sources []Source, rest string) []Source {
	for _, s := range sources {
		if s.Scope != "" && strings.HasPrefix(strings.ReplaceAll(rest, "%2F", "/"), "/"+s.Scope+"/") {
			return []Source{s}
		}
	}
	return slices.DeleteFunc(slices.Clone(sources), func(s Source) bool { return s.Scope != "" })
}

// registryOf finds the registry that has a URL below one of its names. Of several, the longest name decides.
func (g *Proxy) registryOf(normal string) (r *Registry, rest string) {
	for i := range g.Registries {
		candidate := &g.Registries[i]
		if r != nil && r.Protocol != candidate.Protocol {
			continue // `downloads` do not take a part of a registry away from its mirror
		}
		for _, base := range candidate.URLs {
			if after, ok := below(normal, base); ok && (r == nil || len(after) < len(rest)) {
				r, rest = candidate, after
			}
		}
	}
	return r, rest
}

// identify returns a route without locations, which takes neither the machine's settings nor an index.
func (g *Proxy) identify(normal string) route {
	if r, rest := g.registryOf(normal); r != nil {
		return r.route(rest, nil)
	}
	return route{name: normal, kind: kindByName(normal)}
}

// route decides whether a URL may be fetched, and from where.
func (g *Proxy) route(normal string) (route, *failure) {
	to := g.identify(normal)
	if to.registry != nil {
		sources, err := to.registry.Sources()
		if err != nil {
			return to, refusal(Failed, "%v", err)
		}
		to = to.registry.route(to.rest, sources)
	}
	if to.index && to.locations != nil {
		return to, nil
	}
	named, isNamed := g.links.find(normal)
	switch {
	case isNamed && (to.locations == nil || named.overrides(to)):
		return named.route(), nil
	case to.locations != nil:
		to.digest = named.digest
		return to, nil
	case to.registry != nil && to.registry.Indexes != nil:
		return g.routeByFilename(to)
	}
	return g.routeByMirror(normal)
}

// routeByMirror permits the URLs of the sources themselves, since a lock file may name them.
func (g *Proxy) routeByMirror(normal string) (route, *failure) {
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

// overrides reports whether a link knows better where a file is than the route by its URL.
func (l link) overrides(to route) bool {
	isListedWithoutLogin := to.protocol == Other && to.locations[0].source.Authorization == ""
	return l.isRelative || isListedWithoutLogin
}

func (l link) route() route {
	sources, _ := l.from.registry.Sources() // without them, no login is sent
	to := route{name: l.url, kind: kindByName(l.url), digest: l.digest, secrets: secretsOf(sources)}
	if l.from.protocol == Cargo {
		to.kind = gzipFile
	}
	at := location{l.url, Source{URL: &url.URL{}}}
	if own := inScope(sources, l.from.rest); len(own) > 0 {
		at.source = own[0]
	}
	if u, err := url.Parse(l.url); err == nil && at.source.serves(u) {
		at.url = to.secrets.restore(l.url)
	}
	at.url += l.rest
	to.name, to.locations = l.url+l.rest, []location{at}
	return to
}
