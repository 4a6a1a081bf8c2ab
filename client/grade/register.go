package grade

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/disk"
	"paxbank/client/grade/identity"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
)

// Register decides which submission of a class a file is. It needs evidence to let a file replace a stored
// submission: an equal name is none, since students have equal names.
type Register struct {
	dir    string
	stored []*score.Grade
	// byName and families have the stored grades by their names in lower case, with and without " (2)".
	byName      map[string]*score.Grade
	families    map[string][]*score.Grade
	bySource    map[score.Source]*score.Grade
	bySite      map[string]*score.Grade
	byLastingID map[string]*score.Grade
	content     func(intake.Submission) string

	claims map[*score.Grade]*candidate
	notes  []string
}

// candidate is a submission that was found.
type candidate struct {
	intake.Submission
	is         *score.Grade // the stored submission, or nil
	superseded bool         // by a corrected copy
}

var duplicateNumber = regexp.MustCompile(` \(\d+\)$`)

func nameFamily(name string) string {
	return strings.ToLower(duplicateNumber.ReplaceAllString(name, ""))
}

// newRegister returns the register of the class in dir. content returns the hash of a submission's files.
func newRegister(dir string, stored []*score.Grade, content func(intake.Submission) string) *Register {
	r := &Register{
		dir: dir, content: content, claims: map[*score.Grade]*candidate{}, byLastingID: map[string]*score.Grade{},
		byName: map[string]*score.Grade{}, families: map[string][]*score.Grade{}, bySource: map[score.Source]*score.Grade{}, bySite: map[string]*score.Grade{},
	}
	for _, g := range stored {
		first := r.byName[strings.ToLower(g.Submission)] // a shard may have it too
		if first == nil {
			first, r.stored = g, append(r.stored, g)
			r.byName[strings.ToLower(g.Submission)], r.families[nameFamily(g.Submission)] = g, append(r.families[nameFamily(g.Submission)], g)
		} else if first.Identity == nil {
			first.Identity = g.Identity
		}
		for _, s := range g.Sources {
			for _, p := range store.Paths(s, dir) {
				r.bySource[score.Source{Path: p, Member: s.Member}] = first
			}
		}
		if id := identity.LastingID(g.Who()); id != "" {
			r.byLastingID[id] = cmp.Or(r.byLastingID[id], first)
		}
		for _, key := range siteKeys(g.Who()) {
			r.bySite[key] = cmp.Or(r.bySite[key], first)
		}
	}
	return r
}

// siteKeys returns the texts by which a course site tells this submission from all others.
func siteKeys(id identity.Identity) []string {
	switch {
	case id.Site == "" || id.Unconfirmed:
		return nil
	case id.Account != "": // the assignment may have been renamed
		return []string{string(id.Site) + " " + id.Key, id.Owner() + " " + id.Attempt}
	}
	return []string{string(id.Site) + " " + id.Key}
}

// Known returns what the class knows of the places and owners of its submissions.
func (r *Register) Known() intake.Known {
	known := intake.Known{Paths: map[string]bool{}}
	for _, g := range r.stored {
		if g.Identity != nil {
			known.Identities = append(known.Identities, *g.Identity)
		}
	}
	for s := range r.bySource {
		known.Paths[s.Path] = known.Paths[s.Path] || s.Member != ""
	}
	return known
}

// Name gives each submission the name and identity that the class has for it, or else a name that is free.
func (r *Register) Name(found []intake.Submission) (named []intake.Submission, notes []string) {
	var all []*candidate
	for _, s := range found {
		all = append(all, r.separate(s)...)
	}
	kinds := []func(*candidate) *score.Grade{r.correction, r.sameAtSite, r.sameSource, r.formerName, r.renamedAtSite}
	for _, evidence := range kinds {
		for _, c := range all {
			if c.is == nil && !c.superseded {
				r.claim(c, evidence(c))
			}
		}
	}
	r.claimByContent(all)
	taken := map[string]bool{}
	for _, c := range all {
		switch {
		case c.superseded:
			continue
		case c.is == nil:
			r.giveFreeName(c, taken)
		case c.isOlderUpload():
			r.notes = append(r.notes, fmt.Sprintf("%s is left out: the class has a later upload, from %s", c.Parts[0].Base(), disk.Shown(lastPlace(c.is))))
			continue
		case c.is.Identity != nil:
			if c.Identity.Site == identity.Moodle && c.Identity.Key != c.is.Identity.Key {
				r.notes = append(r.notes, fmt.Sprintf("%s replaces %s, and keeps that name", c.Name, c.is.Submission))
			}
			c.Name, c.Identity = c.is.Submission, c.is.Identity.Updated(c.Identity)
		default:
			if c.Name = c.is.Submission; c.Identity.Site == "" && c.isCopy() { // it says no more than the stored name
				c.Identity = identity.Identity{}
			}
		}
		named = append(named, c.Submission)
	}
	return named, r.notes
}

// separate takes those files out of a submission that the class has as submissions of their own.
func (r *Register) separate(s intake.Submission) (all []*candidate) {
	rest := s
	rest.Parts = nil
	for _, p := range s.Parts {
		g := r.bySource[score.Source{Path: p.Path, Member: p.Member}]
		if len(s.Parts) > 1 && g != nil && g.Identity != nil && g.Identity.Site == "" {
			all = append(all, &candidate{Submission: intake.Submission{Name: g.Submission, Identity: *g.Identity, Parts: []intake.Part{p}}})
		} else {
			rest.Parts = append(rest.Parts, p)
		}
	}
	if rest.Parts != nil {
		all = append(all, &candidate{Submission: rest})
	}
	return all
}

// claim makes c the stored submission g, unless another file already is.
func (r *Register) claim(c *candidate, g *score.Grade) {
	switch other := r.claims[g]; {
	case g == nil:
	case other == nil:
		c.is, r.claims[g] = g, c
	case other.isCopy() && (r.sameSource(c) == g || r.sameAtSite(c) == g || r.renamedAtSite(c) == g):
		c.superseded = true
		r.notes = append(r.notes, fmt.Sprintf("%s is left out: %s takes its place", c.Parts[0].Base(), other.Parts[0].Path))
	}
}

func (c *candidate) isCopy() bool { return c.Identity.Site == "" && c.Parts[0].Loose() }

// isOlderUpload reports whether the class has a later version of a submission from Canvas, which keeps only one.
func (c *candidate) isOlderUpload() bool {
	stored := c.is.Who()
	return stored.Site == identity.Canvas && stored.Key == c.Identity.Key && identity.Order(&c.Identity, &stored) < 0
}

// correction finds the submission of which staff have made a copy under its name. That name has a site's id in it,
// or the grader has asked for the copy.
func (r *Register) correction(c *candidate) *score.Grade {
	g := r.byName[strings.ToLower(c.Name)]
	if g == nil || !c.isCopy() {
		return nil
	}
	if own := r.sameSource(c); own != nil {
		if len(own.Sources) > 1 && own.Sources[len(own.Sources)-1].Path == c.Parts[0].Path {
			return own
		}
		return nil
	}
	if g.Who().Site != "" || waitsForCopy(g) {
		return g
	}
	return nil
}

// waitsForCopy reports whether the next step for staff is to grade a corrected copy.
func waitsForCopy(g *score.Grade) bool {
	r := g.Review()
	if r == nil {
		return false
	}
	packed := slices.ContainsFunc(g.Sources, func(s score.Source) bool { return s.Member != "" || identity.ArchiveSuffix.MatchString(s.Path) })
	remedy := r.Reason().Meaning().Remedy
	editsManifest := remedy == score.EditManifest || remedy == score.DescribeOrCopy
	cannotBeEdited := packed && editsManifest
	return cannotBeEdited || remedy == score.GradeCopy
}

func (r *Register) sameAtSite(c *candidate) *score.Grade {
	for _, key := range siteKeys(c.Identity) {
		if g := r.bySite[key]; g != nil {
			return g
		}
	}
	g := r.byName[strings.ToLower(c.Name)]
	if g == nil || g.Identity == nil || c.Identity.Site != identity.Canvas || g.Identity.Key != c.Identity.Key {
		return nil
	}
	isVersion := func(s score.Source) bool { return identity.SameUpload(s.Base(), c.Parts[0].Base()) }
	if !c.Identity.Unconfirmed || slices.ContainsFunc(g.Sources, isVersion) {
		return g
	}
	return nil
}

func (r *Register) renamedAtSite(c *candidate) *score.Grade {
	return r.byLastingID[identity.LastingID(c.Identity)]
}

func (r *Register) sameSource(c *candidate) *score.Grade {
	for _, p := range c.Parts {
		if g := r.bySource[score.Source{Path: p.Path, Member: p.Member}]; g != nil {
			return g
		}
	}
	return nil
}

// formerName finds a site's submission in a class that was stored without identities.
func (r *Register) formerName(c *candidate) *score.Grade {
	var names []string
	for _, p := range c.Parts {
		names = append(names, p.FormerName())
	}
	for _, name := range append(names, c.Identity.Key) {
		if g := r.byName[strings.ToLower(name)]; c.Identity.Site != "" && g != nil && g.Identity == nil {
			return g
		}
	}
	return nil
}

func (c *candidate) place() string { return c.Parts[0].Place() }

// lastPlace returns where the submission last came from, or "".
func lastPlace(g *score.Grade) string {
	if len(g.Sources) == 0 {
		return ""
	}
	return g.Sources[len(g.Sources)-1].Place()
}

// namesakes returns the stored submissions that c could be, and that no other file is.
func (r *Register) namesakes(c *candidate) []*score.Grade {
	all := r.families[nameFamily(c.Name)]
	if former := nameFamily(c.Parts[0].FormerName()); former != nameFamily(c.Name) {
		all = slices.Concat(all, r.families[former])
	}
	return slices.DeleteFunc(slices.Clone(all), func(g *score.Grade) bool { return r.claims[g] != nil })
}

// claimByContent recognises submissions that were moved, unpacked or downloaded again. A place that has two
// unchanged submissions of another place is a later copy of it, and then its changed ones are new versions.
func (r *Register) claimByContent(all []*candidate) {
	type move struct{ from, to string }
	unchanged, twins := map[move]int{}, map[*candidate]*score.Grade{}
	all = slices.DeleteFunc(slices.Clone(all), func(c *candidate) bool { return c.is != nil || c.superseded || len(r.namesakes(c)) == 0 })
	for _, c := range all {
		hash := r.content(c.Submission)
		for _, g := range r.namesakes(c) {
			if hash == "" || g.Content != hash {
				continue
			}
			unchanged[move{lastPlace(g), c.place()}]++
			if twins[c] == nil {
				twins[c] = g
			}
			if !stillLiesApart(g, c, r.dir) {
				r.claim(c, g)
				break
			}
		}
	}
	for _, c := range all {
		if c.is != nil || c.Identity.Site != "" {
			continue
		}
		var possible []*score.Grade
		for _, g := range r.namesakes(c) {
			laterCopy := lastPlace(g) != "" && unchanged[move{lastPlace(g), c.place()}] >= 2
			neverRead := g.Content == "" && g.Score == nil && lastPlace(g) != "" && !sourceExists(g, r.dir)
			if laterCopy && (twins[c] == nil || twins[c] == g) || neverRead || r.keptByName(c, g, all) {
				possible = append(possible, g)
			}
		}
		if len(possible) == 1 {
			r.claim(c, possible[0])
		}
	}
}

// stillLiesApart reports whether g and c are two files of one kind that both exist. With equal content, they may
// still be those of two students.
func stillLiesApart(g *score.Grade, c *candidate, classDir string) bool {
	if len(g.Sources) == 0 || !sourceExists(g, classDir) {
		return false
	}
	last, p := g.Sources[len(g.Sources)-1], c.Parts[0]
	return last.Member == "" && p.Member == "" && identity.ArchiveSuffix.MatchString(last.Path) != p.Folder
}

func sourceExists(g *score.Grade, classDir string) bool {
	return slices.ContainsFunc(store.Paths(g.Sources[len(g.Sources)-1], classDir), func(file string) bool {
		_, err := os.Stat(file)
		return err == nil
	})
}

// keptByName reports whether c is a changed version of g, in a class that was stored without sources. There, a
// folder was known by its name. An archive needs a classmate beside it.
func (r *Register) keptByName(c *candidate, g *score.Grade, all []*candidate) bool {
	if lastPlace(g) != "" || !strings.EqualFold(g.Submission, c.Name) || len(r.families[nameFamily(c.Name)]) > 1 {
		return false
	}
	isClassmate := func(name string) bool {
		return nameFamily(name) != nameFamily(c.Name) && r.byName[strings.ToLower(name)] != nil
	}
	if c.Parts[0].Member != "" {
		return slices.ContainsFunc(all, func(other *candidate) bool { return other.place() == c.place() && isClassmate(other.Name) })
	}
	beside, _ := os.ReadDir(c.place()) // then there is no evidence
	return c.Parts[0].Folder || slices.ContainsFunc(beside, func(e os.DirEntry) bool { return isClassmate(identity.FormerName(e.Name())) })
}

func (r *Register) giveFreeName(c *candidate, taken map[string]bool) {
	isFree := func(name string) bool { return !taken[strings.ToLower(name)] && r.byName[strings.ToLower(name)] == nil }
	if whole := identity.ArchiveSuffix.ReplaceAllString(c.Parts[0].Base(), ""); c.Identity.Unconfirmed && !isFree(c.Name) {
		c.Name, c.Identity = intake.DirectoryName(whole), identity.Identity{Key: whole}
	}
	name := c.Name
	for n := 2; !isFree(name); n++ {
		name = fmt.Sprintf("%s (%d)", c.Name, n)
	}
	if name != c.Name {
		note := fmt.Sprintf("%s is graded as %q, because its name is taken", c.Parts[0].Base(), name)
		if g := r.byName[strings.ToLower(c.Name)]; g != nil && r.claims[g] == nil {
			note += fmt.Sprintf(". If it is a new version of %q, delete both from %s and grade it again", g.Submission, disk.Shown(filepath.Join(disk.Abs(r.dir), "submissions")))
		}
		r.notes = append(r.notes, note)
	}
	c.Name, taken[strings.ToLower(name)] = name, true
}
