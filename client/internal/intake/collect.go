package intake

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/text/encoding/charmap"

	"paxbank/client/project"
)

// Limits of a bulk download, far above a class of a thousand.
const (
	maxDownloadBytes   = 64 << 30
	maxDownloadMembers = 2_000_000
	maxSubmissions     = 10_000
)

// Submission is what one student has handed in.
type Submission struct {
	Name  string // unique in the class, and fit for a directory
	Parts []Part // several, if a course site lists a student's files separately
}

// Part is a file or folder of a submission.
type Part struct {
	Path   string // absolute
	Member string // in the bulk download at Path; "" if Path itself is meant
	Folder bool
}

func (p Part) base() string {
	if p.Member != "" {
		return path.Base(p.Member)
	}
	return toUTF8(filepath.Base(p.Path), charmap.Windows1252)
}

// Bulk says whether the archives given to Collect contain whole classes.
type Bulk string

// The values of Bulk.
const (
	// BulkAuto decides by the content, if there is only one archive. Among several, a student's archive
	// is never taken for a class.
	BulkAuto Bulk = "auto"
	BulkYes  Bulk = "yes"
	BulkNo   Bulk = "no"
)

// Collect returns the submissions among paths, sorted by name, and notes on what it left out or renamed.
// Nothing is unpacked, and a damaged archive is a submission like any other.
func Collect(paths []string, bulk Bulk) (submissions []Submission, notes []string, err error) {
	given, err := stat(paths)
	if err != nil {
		return nil, nil, err
	}
	archives := 0
	for _, p := range given {
		if !p.Folder && isArchive(p.Path) {
			archives++
		}
	}
	var parts, members []Part
	for _, p := range given {
		if p.Folder || !isArchive(p.Path) || bulk == BulkNo || bulk == BulkAuto && (archives > 1 || siteName(p.base()) != "") {
			parts = append(parts, p)
			continue
		}
		inside, isClass, err := listDownload(p.Path)
		switch {
		case err != nil && bulk == BulkYes:
			return nil, nil, fmt.Errorf("%s cannot be read: %w", p.Path, err)
		case isClass || bulk == BulkYes:
			members = append(members, inside...)
			notes = append(notes, p.base()+" is read as a whole class (--bulk no: as one submission)")
		default:
			parts = append(parts, p)
			notes = append(notes, p.base()+" is read as one submission (--bulk yes: as a whole class)")
		}
	}
	submissions, more := group(append(parts, members...))
	if len(submissions) > maxSubmissions {
		return nil, nil, fmt.Errorf("there are %d submissions; the limit is %d", len(submissions), maxSubmissions)
	}
	return submissions, append(notes, more...), nil
}

// stat checks the paths. Two folders of one name are the user's mistake, and an error.
func stat(paths []string) (parts []Part, err error) {
	var errs []error
	folders := map[string]string{}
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
		key := strings.ToLower(p.base()) // many file systems ignore case
		switch other, twice := folders[key]; {
		case isJunk(p.base()) || !p.Folder && !info.Mode().IsRegular():
			continue
		case !filepath.IsLocal(p.base()):
			errs = append(errs, fmt.Errorf("submission %s has no name: copy it into a directory", given))
		case twice && p.Folder:
			errs = append(errs, fmt.Errorf("submissions %s and %s have the same name; rename one of the directories", other, given))
		case p.Folder:
			folders[key] = given
		}
		parts = append(parts, p)
	}
	slices.SortFunc(parts, func(a, b Part) int { return cmp.Compare(a.Path, b.Path) })
	return parts, errors.Join(errs...)
}

// group names the parts, and joins those that a course site has named after one student.
func group(parts []Part) (submissions []Submission, notes []string) {
	bySite, taken := map[string]int{}, map[string]bool{}
	for _, p := range parts {
		name, site := p.base(), siteName(p.base())
		switch at, known := bySite[site]; {
		case p.Folder && p.Member == "": // stored grades have the folder's name
		case known:
			submissions[at].Parts = append(submissions[at].Parts, p)
			continue
		case site != "":
			name, bySite[site] = directoryName(site), len(submissions)
		case p.Folder || isArchive(name):
			name = directoryName(archiveSuffix.ReplaceAllString(name, ""))
		default:
			notes = append(notes, name+" is left out: it is not a directory or an archive")
			continue
		}
		unique := name
		for n := 2; taken[strings.ToLower(unique)]; n++ {
			unique = fmt.Sprintf("%s (%d)", name, n)
		}
		if unique != name {
			notes = append(notes, fmt.Sprintf("%s is graded as %q, because its name is taken", p.base(), unique))
		}
		taken[strings.ToLower(unique)] = true
		submissions = append(submissions, Submission{unique, []Part{p}})
	}
	slices.SortFunc(submissions, func(a, b Submission) int { return cmp.Compare(a.Name, b.Name) })
	return submissions, notes
}

// listDownload returns the entries of an archive below its top folders, and whether they look like a class.
func listDownload(file string) (parts []Part, isClass bool, err error) {
	var names []string // folders end with a slash
	err = walkArchive(file, func(m member) error {
		switch {
		case len(names) == maxDownloadMembers:
			return ErrTooManyFiles
		case isJunk(m.name) || !filepath.IsLocal(m.name) || m.name == ".":
		case m.mode.IsDir():
			names = append(names, m.name+"/")
		default:
			names = append(names, m.name)
		}
		return nil
	})
	if err != nil {
		return nil, false, err
	}
	for prefix, depth := "", 0; ; depth++ {
		entries := entriesBelow(names, prefix)
		var content []string
		for name, e := range entries {
			if e.folder || !document.MatchString(name) {
				content = append(content, name)
			}
		}
		if len(content) == 1 && entries[content[0]].folder && siteName(content[0]) == "" && depth < maxWrappers {
			prefix += content[0] + "/"
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(entries)) {
			parts = append(parts, Part{Path: file, Member: prefix + name, Folder: entries[name].folder})
		}
		return parts, looksLikeClass(entries), nil
	}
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

func looksLikeClass(entries map[string]entry) bool {
	var fromSite, whole, projects, ofOneProject int
	for name, e := range entries {
		switch stem := archiveSuffix.ReplaceAllString(name, ""); {
		case siteName(name) != "":
			fromSite++
		case project.IsManifest(name):
			return false
		case !e.folder && isProjectFile(name) || projectPart.MatchString(stem) || attachment.MatchString(stem):
			ofOneProject++
		case e.hasManifest || isArchive(name):
			whole++
		case e.hasProject:
			projects++
		}
	}
	return fromSite > ofOneProject || whole > 1+ofOneProject || whole+projects > 1 && ofOneProject == 0
}
