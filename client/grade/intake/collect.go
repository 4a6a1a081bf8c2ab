package intake

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/grade/identity"
	"paxbank/client/support/textfmt"
)

// Submission is what one student or team has handed in.
type Submission struct {
	// Name is fit for a directory. Several submissions may have the same.
	Name     string
	Identity identity.Identity
	Parts    []Part // several, if a course site lists a student's files separately
	// Commands are the texts in which staff may refer to its files.
	Commands string
}

// Part is a file or folder of a submission.
type Part struct {
	Path   string // absolute
	Member string // in the bulk download at Path; "" if Path itself is meant
	Folder bool

	download *download
	reading  identity.Reading
}

// Base returns the name of the file or folder.
func (p Part) Base() string {
	if p.Member != "" {
		return path.Base(p.Member)
	}
	return fileName(filepath.Base(p.Path))
}

// Place returns the folder or download in which the part lies.
func (p Part) Place() string {
	if p.Member != "" {
		return p.Path
	}
	return filepath.Dir(p.Path)
}

// Loose reports whether the part is a folder on the disk.
func (p Part) Loose() bool { return p.Folder && p.Member == "" }

// FormerName returns the name that a class without identities has for the submission with this part.
func (p Part) FormerName() string {
	if p.Loose() {
		return p.Base()
	}
	return DirectoryName(identity.FormerName(p.Base()))
}

// Bulk says whether the archives given to Collect contain whole classes.
type Bulk string

// The values of Bulk.
const (
	// BulkAuto decides by the content. Among several archives, only the download of a course site is a class.
	BulkAuto Bulk = "auto"
	BulkYes  Bulk = "yes"
	BulkNo   Bulk = "no"
)

// Known is what the class has decided before.
type Known struct {
	Identities []identity.Identity
	// Paths are the files and folders that it has read, each with whether it was a whole class.
	Paths map[string]bool
}

// collector is the state of Collect.
type collector struct {
	Known
	bulk    Bulk
	folders map[string]*folder
	notes   []string
}

// Collect returns the submissions among paths, and notes on what it left out. Nothing is unpacked, and a
// student's damaged archive is a submission like any other. A download that cannot be read whole is an error.
func Collect(paths []string, bulk Bulk, known Known) (submissions []Submission, notes []string, err error) {
	given, err := known.stat(paths)
	if err != nil {
		return nil, nil, err
	}
	c := &collector{Known: known, bulk: bulk, folders: map[string]*folder{}}
	for i, p := range given {
		given[i].reading = c.folder(filepath.Dir(p.Path)).found[p.Base()]
	}
	classes, err := c.classes(given)
	if err != nil {
		return nil, nil, err
	}
	var parts, members []Part
	for _, p := range given {
		switch inside, isClass := classes[p.Path]; {
		case isClass:
			members = append(members, inside...)
			c.notes = append(c.notes, p.Base()+" is read as a whole class. If it is one student's work, add --bulk no")
		case p.reading.Site != "": // its other files belong to it, whichever were named
			parts = append(parts, c.folder(filepath.Dir(p.Path)).byKey[p.reading.Key]...)
		default:
			parts = append(parts, p)
		}
	}
	if submissions = c.group(append(parts, members...)); len(submissions) > maxSubmissions {
		return nil, nil, fmt.Errorf("there are %d submissions; the limit is %d", len(submissions), maxSubmissions)
	}
	return submissions, c.notes, nil
}

// classes returns the parts of those among the given paths that are whole classes. An archive among mostly those of
// students is a student's too, whatever it contains: else a student could hand in files under the ids of others.
func (c *collector) classes(given []Part) (map[string][]Part, error) {
	classes, archives, students := map[string][]Part{}, 0, 0
	for _, p := range given {
		if !p.Folder && isArchive(p.Path) {
			archives++
		}
	}
	for _, p := range given {
		inside, isClass, err := c.asClass(p, archives == 1, len(given) == 1)
		switch {
		case err != nil:
			return nil, err
		case isClass:
			classes[p.Path] = inside
		case !p.Folder && isArchive(p.Path) && p.reading.Site == "":
			students++
		}
	}
	if students <= len(classes) || c.bulk == BulkYes {
		return classes, nil
	}
	for _, p := range given {
		if _, isClass := classes[p.Path]; isClass && !c.Paths[p.Path] {
			delete(classes, p.Path)
			c.notes = append(c.notes, p.Base()+" is read as one submission, like the others (name it alone if it is a download)")
		}
	}
	return classes, nil
}

// asClass returns the parts of p if it is a whole class.
func (c *collector) asClass(p Part, onlyArchive, onlyPath bool) (parts []Part, isClass bool, err error) {
	wasClass, seen := c.Paths[p.Path]
	isStudents := p.reading.Site != "" && !p.reading.Unconfirmed
	switch {
	case c.bulk == BulkNo, c.bulk == BulkAuto && isStudents && !wasClass:
		return nil, false, nil
	case p.Folder && onlyPath:
		if parts = c.unpackedDownload(p.Path); parts == nil && holdsProjects(p.Path) {
			c.notes = append(c.notes, fmt.Sprintf("%s is read as one submission; if it holds one for each student, pass %[1]s/*", p.Base()))
		}
		return parts, parts != nil, nil
	case p.Folder || !isArchive(p.Path):
		return nil, false, nil
	}
	told := c.bulk == BulkYes || wasClass
	onlySite := !told && (!onlyArchive || seen || p.reading.Site != "")
	d, err := list(p.Path, onlySite)
	found, notes := identity.Recognise(d.place(c.Identities))
	isClass, owners := looksLikeClass(d.entries, found)
	if onlySite {
		isClass = !errors.Is(err, errNoSite) && (owners > 1 || owners == 1 && onlyArchive)
	}
	overLimit := errors.Is(err, ErrTooLarge) || errors.Is(err, ErrTooManyFiles)
	switch isClass = isClass || told; {
	case err != nil && (isClass || overLimit && !onlySite):
		return nil, false, fmt.Errorf("the download %s is refused, because %w. Unpack it and name the submissions in it, or use --bulk no if it is one submission", p.Base(), err)
	case isClass && d.unreadable != nil:
		return nil, false, fmt.Errorf("the download %s is refused, because %w. Unpack it with another program, such as 7z, and name the submissions in it", p.Base(), d.unreadable)
	case !isClass && !onlySite:
		c.notes = append(c.notes, p.Base()+" is read as one submission (--bulk yes: as a whole class)")
		fallthrough
	case !isClass:
		return nil, false, nil
	}
	c.notes = append(c.notes, notes...)
	for _, name := range slices.Sorted(maps.Keys(d.entries)) {
		parts = append(parts, Part{Path: p.Path, Member: d.prefix + name, Folder: d.entries[name].folder, download: d, reading: found[name]})
	}
	return parts, true, nil
}

// unpackedDownload returns the parts in a folder that has several submissions with a site's names, or nil.
func (c *collector) unpackedDownload(dir string) []Part {
	for known, wasClass := range c.Paths {
		if !wasClass && filepath.Dir(known) == filepath.Dir(dir) { // it lies among submissions
			return nil
		}
	}
	f, entries := c.folder(dir), map[string]entry{}
	for _, p := range f.parts {
		entries[p.Base()] = entry{folder: p.Folder}
	}
	if _, owners := looksLikeClass(entries, f.found); owners < 2 || 2*len(f.found) <= len(f.parts) {
		return nil
	}
	return f.parts
}

// folder is a directory in which submissions lie.
type folder struct {
	parts []Part
	found map[string]identity.Reading
	byKey map[string][]Part
}

// folder reads a directory once. The site is recognised from all that is in it, so that the meaning of a name does
// not depend on which others a command names.
func (c *collector) folder(dir string) *folder {
	if f := c.folders[dir]; f != nil {
		return f
	}
	f := &folder{byKey: map[string][]Part{}}
	c.folders[dir] = f
	place := identity.Place{Known: c.Identities, Read: func(name string) ([]byte, error) { return readMetadata(dir, name) }}
	entries, _ := os.ReadDir(dir) // in one that cannot be listed, no name is a site's
	for _, e := range entries {
		p := Part{Path: filepath.Join(dir, e.Name())}
		if info, err := os.Stat(p.Path); err == nil && !isJunk(e.Name()) && (info.IsDir() || info.Mode().IsRegular()) {
			p.Folder = info.IsDir()
			f.parts, place.Names = append(f.parts, p), append(place.Names, p.Base())
		}
	}
	var notes []string
	if f.found, notes = identity.Recognise(place); len(f.found) > 0 {
		c.notes = append(c.notes, notes...)
	}
	for i := range f.parts {
		if p := &f.parts[i]; f.found[p.Base()].Site != "" {
			p.reading = f.found[p.Base()]
			f.byKey[p.reading.Key] = append(f.byKey[p.reading.Key], *p)
		}
	}
	return f
}

func readMetadata(dir, name string) ([]byte, error) {
	f, err := os.Open(filepath.Join(dir, name))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	limit := identity.MetadataLimit(name)
	data, err := io.ReadAll(io.LimitReader(f, limit+1))
	if int64(len(data)) > limit {
		return nil, fmt.Errorf("it is larger than %s", textfmt.Size(int64(limit)))
	}
	return data, err
}

// stat checks the paths, and returns each once. Two folders of one name, as from */project, are the user's mistake,
// unless the class has both already.
func (k Known) stat(paths []string) (parts []Part, err error) {
	type folder struct {
		given, path string
		known       bool
	}
	var errs []error
	folders := map[string]folder{}
	for _, given := range paths {
		abs, err := filepath.Abs(given)
		if err != nil {
			return nil, err
		}
		info, err := os.Stat(abs)
		if err != nil {
			errs = append(errs, fmt.Errorf("submission %s cannot be read: %w", given, err))
			continue
		}
		p := Part{Path: abs, Folder: info.IsDir()}
		_, known := k.Paths[abs]
		key := strings.ToLower(p.Base()) // many file systems ignore case
		other, twice := folders[key]
		twice = twice && other.path != abs && !(known && other.known)
		switch {
		case isJunk(p.Base()) || !p.Folder && !info.Mode().IsRegular():
			continue
		case !filepath.IsLocal(p.Base()):
			errs = append(errs, fmt.Errorf("submission %s has no name: copy it into a directory", given))
		case twice && p.Folder:
			errs = append(errs, fmt.Errorf("submissions %s and %s have the same name; rename one of the directories", other.given, given))
		case p.Folder:
			folders[key] = folder{given, abs, known}
		}
		parts = append(parts, p)
	}
	slices.SortFunc(parts, func(a, b Part) int { return cmp.Compare(a.Path, b.Path) })
	return slices.CompactFunc(parts, func(a, b Part) bool { return a.Path == b.Path }), errors.Join(errs...)
}

// firstKeys has the first part of each lasting id.
type firstKeys map[string]Part

// of returns the key of a part, or the one that its submission has in another download.
func (k firstKeys) of(p Part) string {
	id := identity.LastingID(p.reading.Identity)
	first, known := k[id]
	if known && first.Place() != p.Place() {
		return first.reading.Key
	}
	if !known && id != "" {
		k[id] = p
	}
	return p.reading.Key
}

// group joins the parts that a course site has named after one student.
func (c *collector) group(parts []Part) (submissions []Submission) {
	byKey, seen := map[[3]string]int{}, map[[2]string]bool{}
	keys := firstKeys{}
	for _, p := range parts {
		id, name := p.reading.Identity, p.Base()
		key := [3]string{string(id.Site), keys.of(p)}
		if id.Unconfirmed {
			key[2] = filepath.Dir(p.Path)
		}
		if seen[[2]string{p.Path, p.Member}] {
			continue
		}
		seen[[2]string{p.Path, p.Member}] = true
		switch at, known := byKey[key]; {
		case known:
			submissions[at].Parts = append(submissions[at].Parts, p)
			continue
		case id.Site != "":
			byKey[key], name = len(submissions), id.ShortName()
		case p.Loose():
			id.Key = name
		case p.Folder || isArchive(name):
			name = archiveSuffix.ReplaceAllString(name, "")
			id.Key = name
		default:
			if identity.MetadataLimit(name) == 0 {
				c.notes = append(c.notes, name+" is left out: it is not a directory or an archive")
			}
			continue
		}
		if name = DirectoryName(name); p.Loose() { // overrides and scripts know a folder by its name
			name = p.Base()
		}
		submissions = append(submissions, Submission{Name: name, Identity: id, Parts: []Part{p}})
	}
	for i := range submissions {
		c.notes = append(c.notes, submissions[i].keepLatest()...)
	}
	return submissions
}
