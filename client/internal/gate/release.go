package gate

import (
	"encoding/json"
	"net/url"
	"os"
	"regexp"
	"strings"
)

// Poetry asks PyPI for each release by an interface that few mirrors have. The gate answers that from the index.

// releaseURL matches PyPI's address, a project and a version.
var releaseURL = regexp.MustCompile(`^(https://[^/]+)/pypi/([^/?]+)/([^/?]+)/json$`)

// release returns the answer to a request for a release. ok is false if the request is for something else.
func (g *Gate) release(normal string) (text []byte, miss *Miss, ok bool) {
	m := releaseURL.FindStringSubmatch(normal)
	if m == nil {
		return nil, nil, false
	}
	indexURL := m[1] + "/simple/" + m[2] + "/"
	if registry, _ := g.registryOf(indexURL); registry == nil || registry.Protocol != PyPI {
		return nil, nil, false
	}
	a, miss := g.answer(request{indexURL, pypiJSON})
	if miss != nil {
		return nil, miss, true
	}
	index, _ := os.ReadFile(g.store.file(a)) // then it has no files
	base, _ := url.Parse(indexURL)           // it is normal
	version, _ := url.PathUnescape(m[3])
	if text = releaseIn(index, base, m[2], version); text == nil {
		miss = &Miss{normal, Absent, "the index has no such release"}
	}
	return text, miss, true
}

// releaseIn describes a release by the files of an index of PEP 691, or returns nil. It leaves the dependencies
// open, and Poetry then reads them from the files.
func releaseIn(index []byte, base *url.URL, project, version string) []byte {
	var page struct {
		Files []struct {
			Filename, URL string
			Hashes        map[string]string
			Yanked        any // false, true or a reason
		}
	}
	_ = json.Unmarshal(index, &page) // then it has no files
	var files []map[string]any
	allYanked := true
	for _, file := range page.Files {
		kind, of := distribution(file.Filename)
		address, err := resolve(base, file.URL)
		if err != nil || of != version {
			continue
		}
		yanked := file.Yanked != nil && file.Yanked != false
		allYanked = allYanked && yanked
		files = append(files, map[string]any{
			"filename": file.Filename, "url": address, "digests": file.Hashes, "packagetype": kind, "yanked": yanked,
		})
	}
	if files == nil {
		return nil
	}
	info := map[string]any{
		"name": project, "version": version, "summary": "", "requires_dist": nil, "requires_python": nil, "yanked": allYanked,
	}
	text, _ := json.Marshal(map[string]any{"info": info, "urls": files}) // it is plain data
	return text
}

// distribution returns the kind and the version of a file, by its name.
func distribution(name string) (kind, version string) {
	parts := strings.Split(name, "-")
	if strings.HasSuffix(name, ".whl") && len(parts) > 1 {
		return "bdist_wheel", parts[1]
	}
	return "sdist", strings.TrimSuffix(strings.TrimSuffix(parts[len(parts)-1], ".tar.gz"), ".zip")
}
