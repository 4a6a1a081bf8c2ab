package identity

import (
	"maps"
	"slices"
	"strings"
)

// Place is a folder, or one level of a download.
type Place struct {
	Names []string
	// Read returns the content of a name that has a MetadataLimit.
	Read func(name string) ([]byte, error)
	// Known are the identities that the class has.
	Known []Identity
}

// Recognise returns the meaning of the names that come from a course site, and notes on metadata that it
// could not use.
func Recognise(p Place) (found map[string]Reading, notes []string) {
	possible, votes := map[string][]Reading{}, map[Site]int{}
	for _, name := range p.Names {
		possible[name] = readings(name)
		for _, r := range possible[name] {
			votes[r.Site]++
		}
	}
	found = map[string]Reading{}
	for name, all := range possible {
		if len(all) > 0 { // the first wins a tie
			found[name] = slices.MaxFunc(all, func(a, b Reading) int { return votes[a.Site] - votes[b.Site] })
		}
	}
	p.judgeCanvas(found)
	p.splitAccounts(found)
	return found, p.addSubmitters(found)
}

// canvasEvidence is what the names of a place say for and against Canvas. Its form, a word and two numbers,
// is also that of names such as lab3_2026_110045123_marsh.zip.
type canvasEvidence struct {
	archives   map[string]map[string]bool // the names of each submission's archives, by its key
	names, ids map[string]bool
	// marked: a name has a word that only Canvas writes, or the class has the submission from Canvas.
	marked        bool
	files, others int // names of Canvas's form, and archives of no site's form
}

func (p Place) canvasEvidence(found map[string]Reading) canvasEvidence {
	e := canvasEvidence{archives: map[string]map[string]bool{}, names: map[string]bool{}, ids: map[string]bool{}}
	known := map[string]bool{}
	for _, id := range p.Known {
		if id.Site == Canvas && !id.Unconfirmed {
			known[id.Key] = true
		}
	}
	for _, name := range p.Names {
		r, fits := found[name]
		if !fits && ArchiveSuffix.MatchString(name) {
			e.others++
		}
		if r.Site != Canvas || r.loose && !known[r.Key] && !r.Late {
			continue
		}
		e.files++
		e.names[r.Name], e.ids[r.ID.Value] = true, true
		ownWord := r.Late || r.File == "" || r.ID.Of == CanvasAnonymous
		joinsClass := len(known) > 0 && !hasDigit(r.Name)
		e.marked = e.marked || ownWord || known[r.Key] || joinsClass
		if e.archives[r.Key] == nil {
			e.archives[r.Key] = map[string]bool{}
		}
		if ArchiveSuffix.MatchString(name) {
			e.archives[r.Key][Unnumbered(r.File)] = true
		}
	}
	return e
}

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }

// weigh says whether the names may be Canvas's, and whether that is confirmed.
func (e canvasEvidence) weigh() (possible, confirmed bool) {
	titles, several := 0, 0 // submissions that are named like an assignment, or have several archives
	for key, archives := range e.archives {
		name := key[:strings.LastIndexByte(key, '_')]
		if len(archives) > 1 {
			several++
		}
		if hasDigit(name) && (len(archives) > 1 || len(e.names) == 1) {
			titles++
		}
	}
	sharedNumber := 2*len(e.ids) <= len(e.names) // such as a year
	switch {
	case e.marked:
		return true, true
	case e.files < e.others, sharedNumber, 2*titles >= len(e.archives):
		return false, false
	case len(e.names) == 1:
		return several == 0, len(e.ids) > 1
	}
	return true, true
}

// judgeCanvas removes the readings of Canvas that the place does not support.
func (p Place) judgeCanvas(found map[string]Reading) {
	possible, confirmed := p.canvasEvidence(found).weigh()
	for _, name := range slices.Collect(maps.Keys(found)) {
		switch r := found[name]; {
		case r.Site != Canvas:
		case !possible || r.loose && !confirmed:
			delete(found, name)
		default:
			r.Unconfirmed = !confirmed
			found[name] = r
		}
	}
}
