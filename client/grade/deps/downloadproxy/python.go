package downloadproxy

import (
	"encoding/json"
	"net/url"
	"os"
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// Builds take every mirror for PyPI, and ask it for things that few mirrors have: Poetry for JSON and for single
// releases, and uv for files by PyPI's own URLs. The proxy answers those from the mirror's index.

var (
	// releaseURL matches PyPI's address, a project and a version.
	releaseURL = regexp.MustCompile(`^(https://[^/]+)/pypi/([^/?]+)/([^/?]+)/json$`)
	// distributionName matches the project and the version of a wheel, or else those of a source archive.
	distributionName = regexp.MustCompile(`^(?:([^-]+)-([^-]+)-.+\.(?:whl|egg)|(.+)-(\d.*)\.(?:tar\.\w+|tgz|zip))$`)
	// separators are equal in the name of a project (PEP 503).
	separators = regexp.MustCompile(`[-_.]+`)
)

// Distribution returns the project and the version of a Python package by its file name, or "" for both.
func Distribution(filename string) (project, version string) {
	m := distributionName.FindStringSubmatch(filename)
	if m == nil {
		return "", ""
	}
	return separators.ReplaceAllString(strings.ToLower(m[1]+m[3]), "-"), m[2] + m[4]
}

// conversion returns the function that makes the answer to a request from an index, or nil if it needs none.
func (g *Proxy) conversion(r request, accept string) func() ([]byte, *failure) {
	takesOnlyJSON := r.accept == pypiJSON && !strings.Contains(accept, "html")
	if takesOnlyJSON && g.identify(r.url).kind == pypiIndex {
		return func() ([]byte, *failure) { return g.indexAsJSON(r.url) }
	}
	m := releaseURL.FindStringSubmatch(r.url)
	if m == nil {
		return nil
	}
	indexURL := m[1] + "/simple/" + m[2] + "/"
	if g.identify(indexURL).kind != pypiIndex {
		return nil
	}
	version, _ := url.PathUnescape(m[3]) // it is normal
	return func() ([]byte, *failure) { return g.release(indexURL, m[2], version) }
}

// distributions returns the packages of an index whose file names are wanted, with absolute URLs.
func (g *Proxy) distributions(indexURL string, isWanted func(filename string) bool) ([]entry, *failure) {
	a, failed := g.answer(request{indexURL, pypiJSON}, new(watch))
	if failed != nil {
		return nil, failed
	}
	f, err := os.Open(g.store.file(a))
	if err != nil {
		return nil, storeFailure(err)
	}
	defer f.Close()
	entries := []entry{}
	_ = readIndex(pypiIndex, f, func(e entry) { // it has been checked
		if e.URL, err = resolve(indexURL, e.URL); err == nil && isWanted(e.Filename) {
			entries = append(entries, e)
		}
	})
	return entries, nil
}

// indexAsJSON returns an index in the form of PEP 691.
func (g *Proxy) indexAsJSON(indexURL string) ([]byte, *failure) {
	files, f := g.distributions(indexURL, distributionName.MatchString)
	if f != nil {
		return nil, f
	}
	versions := []string{}
	for _, file := range files {
		_, version := Distribution(file.Filename)
		versions = append(versions, version)
	}
	slices.Sort(versions)
	text, _ := json.Marshal(map[string]any{ // it is plain data
		"meta": map[string]string{"api-version": "1.0"}, "name": path.Base(indexURL),
		"files": files, "versions": slices.Compact(versions),
	})
	return text, nil
}

// release describes one version. It leaves the dependencies open, and Poetry then reads them from the files.
func (g *Proxy) release(indexURL, project, version string) ([]byte, *failure) {
	entries, f := g.distributions(indexURL, func(filename string) bool {
		_, of := Distribution(filename)
		return of == version && path.Ext(filename) != ".egg"
	})
	if f != nil {
		return nil, f
	}
	if len(entries) == 0 {
		return nil, errAbsent
	}
	var files []map[string]any
	allYanked := true
	for _, e := range entries {
		if e.Hashes["sha256"] == "" { // Poetry needs it
			a, f := g.answer(request{url: e.URL}, new(watch))
			if f != nil {
				return nil, f
			}
			e.Hashes = map[string]string{"sha256": a.Hash}
		}
		packageType := "sdist"
		if path.Ext(e.Filename) == ".whl" {
			packageType = "bdist_wheel"
		}
		yanked := e.Yanked != nil && e.Yanked != false
		allYanked = allYanked && yanked
		files = append(files, map[string]any{
			"filename": e.Filename, "url": e.URL, "digests": e.Hashes, "packagetype": packageType, "yanked": yanked,
		})
	}
	info := map[string]any{
		"name": project, "version": version, "summary": "", "yanked": allYanked,
		"requires_dist": nil, "requires_python": nil,
	}
	text, _ := json.Marshal(map[string]any{"info": info, "urls": files}) // it is plain data
	return text, nil
}

// routeByFilename finds a file of PyPI's own server, as a lock file names it, in the indexes of the mirrors.
func (g *Proxy) routeByFilename(public route) (route, *failure) {
	asked, _ := url.PathUnescape(path.Base(public.rest)) // it is normal
	filename := strings.TrimSuffix(asked, metadataSuffix)
	project, _ := Distribution(filename)
	for _, index := range public.registry.Indexes {
		indexURL, err := Normal(index + "/" + url.PathEscape(project) + "/")
		if err != nil || !g.Offers(index) {
			continue
		}
		entries, f := g.distributions(indexURL, func(name string) bool { return name == filename })
		if f != nil && f != errAbsent {
			return public, f
		}
		for _, e := range entries {
			if l, ok := g.links.find(e.URL + strings.TrimPrefix(asked, filename)); ok {
				return l.route(), nil
			}
		}
	}
	return public, errAbsent
}
