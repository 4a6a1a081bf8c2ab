package intake

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"paxbank/client/grade/identity"
	"paxbank/client/input/project"
	"paxbank/client/support/textfmt"
)

// Limits of a bulk download, far above a class of a thousand.
const (
	maxDownloadBytes   = 64 << 30
	maxDownloadMembers = 2_000_000
	maxSubmissions     = 10_000
	// maxMetadata bounds the metadata that is held in memory.
	maxMetadata = 512 << 20
)

// download is an archive that may hold a class. Its submissions cost one pass over it together, not one each.
type download struct {
	path    string
	prefix  string           // of the folders that enclose the submissions
	entries map[string]entry // below prefix
	// metadata has the files that say who handed in what, by their paths.
	metadata map[string][]byte
	// unreadable is why a member cannot be read, or nil.
	unreadable error

	mu      sync.Mutex
	files   []*os.File          // the archive, and the spool of a tar
	members map[string][]member // by entry; nil until the first is unpacked
}

// errNoSite ends the listing of an archive that only a course site's names could make a class.
var errNoSite = errors.New("it is not the download of a course site")

// list reads the names in an archive. After an error, the download has those that came before it.
func list(file string, onlySite bool) (*download, error) {
	d := &download{path: file, metadata: map[string][]byte{}}
	var names []string // folders end with a slash
	held := int64(0)
	err := walkArchive(file, func(m member) error {
		switch {
		case len(names) == maxDownloadMembers:
			return fmt.Errorf("%w: the limit is %d", ErrTooManyFiles, maxDownloadMembers)
		case isJunk(m.name) || !filepath.IsLocal(m.name) || m.name == ".":
			return nil
		case m.mode.IsDir():
			names = append(names, m.name+"/")
			return nil
		case onlySite && isProjectFile(path.Base(m.name)) && !slices.ContainsFunc(strings.Split(m.name, "/"), identity.FitsSite):
			return errNoSite
		}
		if names = append(names, m.name); d.unreadable == nil {
			d.unreadable = m.unreadable
		}
		if limit := identity.MetadataLimit(path.Base(m.name)); limit > 0 && m.size <= min(limit, maxMetadata-held) {
			if data, err := m.read(limit); err == nil { // else Recognise reports it
				d.metadata[m.name], held = data, held+int64(len(data))
			}
		}
		return nil
	})
	d.descend(names)
	return d, err
}

func (m member) read(limit int64) ([]byte, error) {
	in, err := m.open()
	if err != nil {
		return nil, err
	}
	defer in.Close()
	return io.ReadAll(io.LimitReader(in, limit))
}

// descend finds the level of the submissions, below the top folders.
func (d *download) descend(names []string) {
	for depth := 0; ; depth++ {
		d.entries = entriesBelow(names, d.prefix)
		var content []string
		for name, e := range d.entries {
			if e.folder || !document.MatchString(name) {
				content = append(content, name)
			}
		}
		wrapped := len(content) == 1 && d.entries[content[0]].folder
		if !wrapped || depth == maxWrappers || d.isSubmission(content[0]) {
			return
		}
		d.prefix += content[0] + "/"
	}
}

// isSubmission reports whether the only folder of a level is a student's, and not that of the whole download.
func (d *download) isSubmission(folder string) bool {
	found, _ := identity.Recognise(identity.Place{Names: []string{folder}})
	return len(found) > 0 && !found[folder].Unconfirmed
}

func (d *download) place(known []identity.Identity) identity.Place {
	return identity.Place{Names: slices.Sorted(maps.Keys(d.entries)), Known: known, Read: func(name string) ([]byte, error) {
		if data, ok := d.metadata[d.prefix+name]; ok {
			return data, nil
		}
		return nil, fmt.Errorf("it is damaged, or larger than %s", textfmt.Size(int64(identity.MetadataLimit(name))))
	}}
}

// entry summarizes a file or folder at one level of an archive.
type entry struct {
	folder      bool
	hasProject  bool // source files or an archive
	hasManifest bool
}

func entriesBelow(names []string, prefix string) map[string]entry {
	entries := map[string]entry{}
	for _, name := range names {
		if rest, ok := strings.CutPrefix(name, prefix); ok && rest != "" && rest[0] != '.' {
			top, _, folder := strings.Cut(rest, "/")
			e, file := entries[top], path.Base(rest)
			entries[top] = entry{folder, e.hasProject || isArchive(file) || isProjectFile(file), e.hasManifest || project.IsManifest(file)}
		}
	}
	return entries
}

// looksLikeClass judges the entries of an archive or folder, of which a site has named those in found. owners
// is the number of the site's submissions, if these decide.
func looksLikeClass(entries map[string]entry, found map[string]identity.Reading) (isClass bool, owners int) {
	var whole, projects, ofOneProject int
	keys := map[string]bool{}
	for name, e := range entries {
		switch stem := archiveSuffix.ReplaceAllString(name, ""); {
		case found[name].Site != "":
			keys[found[name].Key] = true
		case project.IsManifest(name):
			return false, 0
		case !e.folder && isProjectFile(name) || projectPart.MatchString(stem) || attachment.MatchString(stem):
			ofOneProject++
		case e.hasManifest || isArchive(name):
			whole++
		case e.hasProject:
			projects++
		}
	}
	if len(found) > ofOneProject {
		return true, len(keys)
	}
	return whole > 1+ofOneProject || whole+projects > 1 && ofOneProject == 0, 0
}

// membersOf returns the members of an entry. limit is the most bytes that one entry may have.
func (d *download) membersOf(name string, limit int64) ([]member, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.members == nil {
		if err := d.index(limit); err != nil {
			d.release()
			return nil, err
		}
	}
	return d.members[name], nil
}

// index makes the members readable in any order. A tar can only be read from its start, so its content is copied
// to a temporary file, the spool.
func (d *download) index(limit int64) error {
	archive, err := os.Open(d.path)
	if err != nil {
		return err
	}
	d.files, d.members = []*os.File{archive}, map[string][]member{}
	var spool *os.File
	end, sizes := int64(0), map[string]int64{}
	return walkOpen(archive, func(m member) error {
		rest, inside := strings.CutPrefix(m.name, d.prefix)
		if !inside || isJunk(m.name) {
			return nil
		}
		top, _, _ := strings.Cut(rest, "/")
		switch sizes[top] += m.size; {
		case m.seekable || m.mode.IsDir():
		case sizes[top] > limit:
			m.open = func() (io.ReadCloser, error) { return nil, ErrTooLarge }
		default:
			if spool == nil {
				if spool, err = os.CreateTemp("", "paxbank-download-"); err != nil {
					return err
				}
				_ = os.Remove(spool.Name()) // so no submission finds it; where that fails, release removes it
				d.files = append(d.files, spool)
			}
			in, _ := m.open() // a tar's member is open already
			size, err := io.Copy(spool, in)
			if err != nil {
				return err
			}
			start := end
			m.open = func() (io.ReadCloser, error) { return io.NopCloser(io.NewSectionReader(spool, start, size)), nil }
			end += size
		}
		d.members[top] = append(d.members[top], m)
		return nil
	})
}

// release closes the files. The next use opens them again. REQUIRES: mu is held.
func (d *download) release() {
	for i, f := range d.files {
		if f.Close(); i > 0 {
			_ = os.Remove(f.Name()) // usually gone already
		}
	}
	d.files, d.members = nil, nil
}

// Release frees the files that unpacking has kept open for the other submissions of a download.
func (s Submission) Release() {
	for _, p := range s.Parts {
		if d := p.download; d != nil {
			d.mu.Lock()
			d.release()
			d.mu.Unlock()
		}
	}
}
