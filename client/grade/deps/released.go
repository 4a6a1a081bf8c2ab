package deps

import (
	"context"
	"crypto/sha1"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/deps/downloadproxy"
)

// Releases up to 0.4.0 kept what each package manager had written, in directories such as npm-HASH. They do not
// say whose they are, so their files serve every submission. The directories themselves stay as they are.

// importedFile, in the store of the proxies, lists the directories that have been imported.
const importedFile = "imported.txt"

// cratesDir, in the store, has the crates of such releases. They were kept unpacked, which no registry serves.
const cratesDir = "crates"

var (
	releasedLayer = regexp.MustCompile(`^(go|npm|pip|java|maven|cargo)-[0-9a-f]{16}`)
	importing     sync.Mutex
)

// importReleased imports a store unless that has been done, and reports whether there was anything to import.
func importReleased(ctx context.Context, store string, progress func(string)) (found bool, err error) {
	if store == "" {
		return false, nil
	}
	importing.Lock()
	defer importing.Unlock()
	entries, _ := os.ReadDir(store) // there may be none yet
	var layers []string
	for _, e := range entries {
		if releasedLayer.MatchString(e.Name()) {
			layers = append(layers, e.Name())
		}
	}
	mark, all := filepath.Join(store, proxyDir, importedFile), strings.Join(layers, "\n")
	done, _ := os.ReadFile(mark)
	if layers == nil || string(done) == all {
		return layers != nil || done != nil, nil
	}
	progress("importing the dependencies of an earlier release")
	im := &importer{ctx: ctx, store: store}
	im.goModules()
	im.maven()
	im.npm()
	im.wheels()
	im.crates()
	if im.err != nil {
		return true, im.err
	}
	return true, put(mark, []byte(all))
}

// importer stops at its first error. Of two files for one URL, the first stays.
type importer struct {
	ctx   context.Context
	store string
	err   error
}

func (im *importer) add(url, contentType string, content []byte) {
	if im.err == nil {
		im.err = downloadproxy.Import(filepath.Join(im.store, proxyDir), url, contentType, content)
	}
}

// each visits the regular files below the directories that match a pattern, those of the newest first.
func (im *importer) each(pattern string, visit func(dir, name string, content []byte)) {
	for _, dir := range newestFirst(im.store, pattern) {
		err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
			if err != nil || im.err != nil || !d.Type().IsRegular() {
				return err
			}
			content, err := os.ReadFile(filepath.Join(dir, name))
			if err == nil {
				visit(dir, name, content)
			}
			return errors.Join(err, im.ctx.Err())
		})
		im.err = errors.Join(im.err, err)
	}
}

func (im *importer) goModules() {
	versions := map[string]string{} // by the directory of a module
	im.each(goModules+"/"+downloadsDir, func(_, name string, content []byte) {
		dir, file := path.Split(name)
		if extension := path.Ext(file); extension == ".mod" || extension == ".zip" || extension == ".info" {
			im.add(goURL+"/"+name, "", content)
		}
		if version, isZip := strings.CutSuffix(file, ".zip"); isZip {
			versions[dir] += version + "\n"
		}
	})
	for dir, list := range versions {
		im.add(goURL+"/"+dir+"list", "", []byte(list))
	}
}

var mavenMetadata = regexp.MustCompile(`maven-metadata-[^/]*\.xml$`)

// maven takes the layers before the pool: their lists have only the versions that were downloaded.
func (im *importer) maven() {
	seen := map[string]bool{}
	for _, pattern := range []string{"java-*/repository", "maven-*/repository", "java"} {
		im.each(pattern, func(_, name string, content []byte) {
			name = mavenMetadata.ReplaceAllString(name, "maven-metadata.xml")
			if seen[name] || name[0] == '.' {
				return
			}
			seen[name] = true
			for _, registry := range []string{mavenURL, pluginsURL} {
				im.add(registry+"/"+name, "", content)
				im.add(registry+"/"+name+".sha1", "", fmt.Appendf(nil, "%x", sha1.Sum(content)))
			}
		})
	}
}

// npm reads npm's cache, whose index has lines of HASH, a tab and JSON.
func (im *importer) npm() {
	im.each("npm-*/cache/_cacache/index-v5", func(dir, _ string, index []byte) {
		mirror, _ := os.ReadFile(filepath.Join(dir, "../../../registry")) // without it, URLs stay as they are
		for line := range strings.Lines(string(index)) {
			var entry struct{ Key, Integrity string }
			_, text, _ := strings.Cut(line, "\t")
			_ = json.Unmarshal([]byte(text), &entry) // npm skips a damaged line too
			url, isAnswer := strings.CutPrefix(entry.Key, "make-fetch-happen:request-cache:")
			content, ok := cachedByNpm(filepath.Dir(dir), entry.Integrity)
			if !isAnswer || !ok {
				continue
			}
			contentType := ""
			if json.Valid(content) {
				contentType = "application/json"
			}
			im.add(url, contentType, content)
			if rest, ok := strings.CutPrefix(url, strings.TrimSuffix(string(mirror), "/")); ok && len(mirror) > 0 {
				im.add(npmURL+rest, contentType, content)
			}
		}
	})
}

// cachedByNpm returns the content with one of the hashes of an integrity, such as "sha512-BASE64 sha1-BASE64".
func cachedByNpm(cache, integrity string) (content []byte, ok bool) {
	for hash := range strings.FieldsSeq(integrity) {
		algorithm, encoded, _ := strings.Cut(hash, "-")
		sum, err := base64.StdEncoding.DecodeString(encoded)
		if err != nil || len(sum) < sha1.Size || !filepath.IsLocal(algorithm) {
			continue
		}
		name := fmt.Sprintf("%x/%x/%x", sum[:1], sum[1:2], sum[2:])
		content, err := os.ReadFile(filepath.Join(cache, "content-v2", algorithm, name))
		if err == nil {
			return content, true
		}
	}
	return nil, false
}

func (im *importer) wheels() {
	pages := map[string]map[string]bool{}
	im.each("pip-*/wheels", func(_, name string, content []byte) {
		project, _ := downloadproxy.Distribution(name)
		if pages[project] == nil {
			pages[project] = map[string]bool{}
		}
		url := pypiFilesURL + "/imported/" + name
		pages[project][fmt.Sprintf("<a href=\"%s\">%s</a>\n", html.EscapeString(url), html.EscapeString(name))] = true
		im.add(url, "", content)
	})
	for project, links := range pages {
		im.add(pypiURL+"/"+project+"/", "text/html", []byte("<!DOCTYPE html>\n"+strings.Join(slices.Sorted(maps.Keys(links)), "")))
	}
}

func (im *importer) crates() {
	for _, crate := range newestFirst(im.store, "cargo-*/vendor/*") {
		to := filepath.Join(im.store, cratesDir, filepath.Base(crate))
		if _, err := os.Stat(to); err == nil || im.err != nil {
			continue
		}
		scratch, err := os.MkdirTemp(im.store, "importing-")
		if im.err = err; err == nil {
			copied := filepath.Join(scratch, "crate")
			im.err = os.CopyFS(copied, os.DirFS(crate))
			if im.err == nil {
				im.err = moveWhole(copied, to)
			}
			im.err = errors.Join(im.err, os.RemoveAll(scratch))
		}
	}
}

// useImportedCrates points Cargo at the crates of an earlier release, unless the submission has or can get its own.
func (s *Supplier) useImportedCrates() error {
	if !exists(filepath.Join(s.Store, cratesDir)) || s.Fetch || s.proxy.Recorded(cratesURL) {
		return nil
	}
	dir, err := s.show(cratesDir)
	s.Environment.Visible = append(s.Environment.Visible, dir)
	config := fmt.Sprintf("[source]\ncrates-io.replace-with = \"imported\"\nimported.directory = %q\n", dir)
	return errors.Join(err, writeFile(s.copy.root, privateDir+"/cargo/config.toml", config))
}
