package intake

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/identity"
)

// keepLatest drops what an earlier download has of the same submission. Canvas numbers its uploads, and says of all
// files of an attempt that they are late. For the other sites, the newer download counts.
func (s *Submission) keepLatest() (notes []string) {
	if len(s.Parts) == 1 {
		return nil
	}
	changed := func(p Part) int64 {
		info, err := os.Stat(p.Path)
		if err != nil { // unpacking reports it
			return 0
		}
		return info.ModTime().UnixNano()
	}
	latest := slices.MaxFunc(s.Parts, func(a, b Part) int {
		if a.Place() == b.Place() || a.reading.Upload != b.reading.Upload {
			return cmp.Compare(a.reading.Upload, b.reading.Upload)
		}
		return cmp.Compare(changed(a), changed(b))
	})
	s.Identity = s.Identity.Updated(latest.reading.Identity)
	isCurrent := func(p Part) bool { return p.Place() == latest.Place() && p.reading.Late == latest.reading.Late }
	current := map[string]bool{}
	for _, p := range s.Parts {
		if isCurrent(p) {
			current[identity.Unnumbered(p.reading.File)] = true
		}
	}
	s.Parts = slices.DeleteFunc(s.Parts, func(p Part) bool {
		isReplaced := !isCurrent(p) && (s.Identity.Site != identity.Canvas || current[identity.Unnumbered(p.reading.File)])
		if isReplaced && (s.Identity.Site == identity.Moodle || p.reading.Upload != 0 && p.Base() != latest.Base()) {
			notes = append(notes, fmt.Sprintf("%s of %s is left out: %s has a later version", p.Base(), filepath.Base(p.Place()), filepath.Base(latest.Place())))
		}
		return isReplaced
	})
	return notes
}

// walk calls each for the file of a part, or for all that is in its folder, with names relative to that.
func (p Part) walk(limit int64, each func(member) error) error {
	switch {
	case p.Loose():
		return walkFolder(p.Path, each)
	case p.Member == "":
		return each(member{open: func() (io.ReadCloser, error) { return os.Open(p.Path) }})
	}
	members, err := p.download.membersOf(path.Base(p.Member), limit)
	for _, m := range members {
		if m.name == p.Member && p.Folder {
			continue
		}
		m.name = strings.TrimPrefix(strings.TrimPrefix(m.name, p.Member), "/")
		if err := each(m); err != nil {
			return err
		}
	}
	return err
}

func walkFolder(dir string, each func(member) error) error {
	dir, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return err
	}
	return filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error {
		if err != nil || file == dir {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		return each(member{name: filepath.ToSlash(file[len(dir)+1:]), mode: info.Mode(), modified: info.ModTime(), open: func() (io.ReadCloser, error) {
			if d.Type()&fs.ModeSymlink == 0 {
				return os.Open(file)
			}
			target, err := os.Readlink(file)
			return io.NopCloser(strings.NewReader(target)), err
		}})
	})
}

// copyParts copies the files of a submission. Commands and imports know a file by the name that the student gave it.
func (s Submission) copyParts(x *extractor) error {
	names, notes := s.fileNames(x.left.Bytes)
	x.notes = append(x.notes, notes...)
	limit := x.left.Bytes
	for i, p := range s.Parts {
		if !p.Folder && names[i] == "" {
			continue
		}
		err := p.walk(limit, func(m member) error {
			if !p.Folder {
				m.name = names[i]
			}
			return x.add(m, "")
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// fileNames returns the name of each part in the copy, or "" for a file that a later upload has replaced.
func (s Submission) fileNames(limit int64) (names, notes []string) {
	names = make([]string, len(s.Parts))
	for i, p := range s.Parts {
		if names[i] = p.reading.File; !filepath.IsLocal(names[i]) || names[i] == "." {
			names[i] = p.Base()
		}
	}
	if s.Identity.Site == identity.Canvas {
		notes = s.restoreNumbered(names, limit)
	}
	taken := map[string]bool{}
	for i, p := range s.Parts {
		if taken[names[i]] && names[i] != "" {
			names[i] = p.Base()
		}
		taken[names[i]] = true
	}
	return names, notes
}

// restoreNumbered takes back the number that Canvas adds to a file that is uploaded again, unless the student's
// files or the suite use the name with a number. Of several versions of a file, the latest stays. Archives are
// left alone: their names do not matter, and lab-1.zip may as well be a second part.
func (s Submission) restoreNumbered(names []string, limit int64) (notes []string) {
	versions, numbered := map[string][]int{}, false
	for i, p := range s.Parts {
		if original := identity.Unnumbered(names[i]); !p.Folder && !isArchive(names[i]) {
			versions[original], numbered = append(versions[original], i), numbered || original != names[i]
		}
	}
	text := s.Commands
	if numbered {
		text += s.text(limit)
	}
	for original, all := range versions {
		slices.SortStableFunc(all, func(a, b int) int { return cmp.Compare(s.Parts[b].reading.Upload, s.Parts[a].reading.Upload) })
		if usesNumber(text, names, all) || isSeries(text, original, names, all) {
			continue
		}
		latest := names[all[0]]
		for _, i := range all[1:] {
			notes = append(notes, fmt.Sprintf("%s is left out, since %s was uploaded later", s.Parts[i].Base(), s.Parts[all[0]].Base()))
			names[i] = ""
		}
		if names[all[0]] = original; latest != original {
			notes = append(notes, fmt.Sprintf("%s is read as %s, since Canvas renames a file that is uploaded again", latest, original))
		}
	}
	slices.Sort(notes)
	return notes
}

// usesNumber reports whether a text has one of the numbered names, or makes such a name, as in node-$i.conf.
func usesNumber(text string, names []string, versions []int) bool {
	return slices.ContainsFunc(versions, func(i int) bool {
		stem, _, renamed := identity.Renamed(names[i])
		if !renamed || identity.HasUUID(names[i]) {
			return false
		}
		made := regexp.MustCompile(`(^|[^\w-])` + regexp.QuoteMeta(strings.ToValidUTF8(stem, "?")) + `-[%${*?\["'` + "`]")
		return strings.Contains(text, names[i]) || made.MatchString(text)
	})
}

// isSeries reports whether several files such as part-1.py and part-2.py exist, and nothing knows a part.py.
func isSeries(text, original string, names []string, versions []int) bool {
	repeated := slices.ContainsFunc(versions, func(i int) bool { return names[i] == original || identity.HasUUID(names[i]) })
	return len(versions) > 1 && !repeated && !strings.Contains(text, original)
}

// text returns the beginnings of the submission's files, without documents.
func (s Submission) text(limit int64) string {
	const perFile, inAll = 256 << 10, 16 << 20
	var text []byte
	for _, p := range s.Parts {
		if p.Folder || isArchive(p.Base()) || document.MatchString(p.Base()) || len(text) > inAll {
			continue
		}
		_ = p.walk(limit, func(m member) error { // copying reports the error
			data, err := m.read(perFile)
			text = append(append(text, '\n'), data...)
			return err
		})
	}
	return string(text)
}
