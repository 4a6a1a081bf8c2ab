package identity

import (
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// Reading is what the name of a file or folder in a download means.
type Reading struct {
	Identity
	// File is the name without what the site has put before it, or "" if there is no such name.
	File string
	// loose: the name fits Canvas only if others show that the download is from there.
	loose bool
}

// ArchiveSuffix includes formats that cannot be unpacked, so that their owners get a row and a reason.
var ArchiveSuffix = regexp.MustCompile(`(?i)(\.(zip|tar|tgz|tar(-\d+)?\.(gz|bz2|xz|zst)|rar|7z))+$`)

// readings returns what a name would mean at each site that it fits. Every pattern takes the first place that
// fits, since students choose the rest of the name.
func readings(name string) (all []Reading) {
	for _, read := range []func(string) (Reading, bool){moodle, blackboard, brightspace, gradescope, canvas} {
		if r, ok := read(name); ok {
			all = append(all, r)
		}
	}
	return all
}

// FitsSite reports whether a name has the form of some site. Only Recognise says whether it is from there.
func FitsSite(name string) bool { return len(readings(name)) > 0 }

// moodleName has the name, the id, which the default group lacks, and the file of a download without folders.
var moodleName = regexp.MustCompile(`^(.+?)(?:_(\d+))?__?assignsubmission_[a-z0-9]*_?(.*)$`)

func moodle(name string) (Reading, bool) {
	m := moodleName.FindStringSubmatch(name)
	if m == nil {
		return Reading{}, false
	}
	id := Identity{Site: Moodle, Key: m[1], Name: m[1]}
	if m[2] != "" {
		id.Key, id.ID = m[1]+"_"+m[2], ID{MoodleEntry, m[2]}
	}
	if strings.HasPrefix(m[3], ".") && ArchiveSuffix.FindString(m[3]) == m[3] { // the folder was packed
		m[3] = ""
	}
	return Reading{Identity: id, File: m[3]}, true
}

var blackboardName = regexp.MustCompile(`^(.+?_.+?)_attempt_(\d{4}-\d\d-\d\d)-(\d\d-\d\d-\d\d)(?:_(.+))?`)

func blackboard(name string) (Reading, bool) {
	m := blackboardName.FindStringSubmatch(name)
	if m == nil {
		return Reading{}, false
	}
	id := Identity{Site: Blackboard, Key: m[1] + "_attempt_" + m[2] + "-" + m[3], Unsplit: m[1], Attempt: m[2] + "T" + strings.ReplaceAll(m[3], "-", ":")}
	return Reading{Identity: id, File: m[4]}, true
}

// brightspaceName has the ids of the user and the assignment, the name, the date, and the file of a download
// without folders.
var brightspaceName = regexp.MustCompile(`^((\d+)-\d+ - (.+?) - ((?:[^-]|\S-)*?\b20\d\d(?:\D(?:[^-]|\S-)*?)?))(?: - (.+))?$`)

func brightspace(name string) (Reading, bool) {
	stem := ArchiveSuffix.ReplaceAllString(name, "")
	m := brightspaceName.FindStringSubmatch(stem)
	if m == nil {
		return Reading{}, false
	}
	if m[5] != "" {
		m[5] += name[len(stem):]
	}
	id := Identity{Site: Brightspace, Key: m[1], Name: m[3], ID: ID{BrightspaceEntry, m[2]}, Attempt: brightspaceTime(m[4])}
	return Reading{Identity: id, File: m[5]}, true
}

var gradescopeName = regexp.MustCompile(`^submission_(\d+)$`)

func gradescope(name string) (Reading, bool) {
	m := gradescopeName.FindStringSubmatch(ArchiveSuffix.ReplaceAllString(name, ""))
	if m == nil {
		return Reading{}, false
	}
	return Reading{Site: Gradescope, Key: m[0], ID: ID{GradescopeSubmission, m[1]}, Upload: serial(m[1])}, true
}

// Canvas's names have the student's name, LATE, the user's id, and either the id and name of a file or the
// page that stands for a link or a text.
const canvasPage = `((?:link|text)\.html)`

var (
	canvasName      = regexp.MustCompile(`^([^_]+)_((?i:late)_)?(\d{2,})_(?:(\d{3,})_(.+)|` + canvasPage + `)$`)
	canvasAnonymous = regexp.MustCompile(`^()(LATE_)?anon_([A-Za-z0-9]{5})_(?:(\d+)_(.+)|` + canvasPage + `)$`)
	// The names of groups may have underscores, and a small installation has short ids.
	canvasGroup = regexp.MustCompile(`^([^\p{Lu} ]+?)_(LATE_)?(\d{2,})_(?:(\d{3,})_(.+)|` + canvasPage + `)$`)
	canvasShort = regexp.MustCompile(`^([^\p{Lu} ]+?)_(LATE_)?(\d+)_(?:(\d+)_(.+)|` + canvasPage + `)$`)
)

func canvas(name string) (Reading, bool) {
	for _, form := range []*regexp.Regexp{canvasAnonymous, canvasName, canvasGroup, canvasShort} {
		m := form.FindStringSubmatch(name)
		if m == nil {
			continue
		}
		id := Identity{Site: Canvas, Key: m[1] + "_" + m[3], Name: m[1], ID: ID{CanvasUser, m[3]}, Upload: serial(m[4]), Late: m[2] != ""}
		if form == canvasAnonymous {
			id.Key, id.ID.Of = "anon"+id.Key, CanvasAnonymous
		}
		return Reading{Identity: id, File: m[5], loose: form == canvasGroup || form == canvasShort}, true
	}
	return Reading{}, false
}

func serial(digits string) int64 {
	n, _ := strconv.ParseInt(digits, 10, 64) // 0 is unknown
	return n
}

// Canvas renames a file if the student has ever uploaded one of that name. It adds a number or, from the ninth time on,
// a UUID. That stands before all extensions, or in its older versions before the last.
const uuid = `[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}`

var (
	repetition = regexp.MustCompile(`^(.+?)-(` + uuid + `|[1-9]\d?)((?:\.[A-Za-z][A-Za-z0-9]*)*\.[A-Za-z0-9]*)?$`)
	hasUUID    = regexp.MustCompile(`-` + uuid)
)

// Renamed returns the parts of a name around what Canvas has added: start and .sh for start-1.sh. ok is false for
// any other name.
func Renamed(file string) (stem, extension string, ok bool) {
	m := repetition.FindStringSubmatch(file)
	switch {
	case m == nil:
		return "", "", false
	case m[1] == m[3]: // a name such as .env is its own extension
		return m[1], "", true
	}
	return m[1], m[3], true
}

// Unnumbered returns start.sh for start-1.sh, and any name that Canvas has not changed as it is.
func Unnumbered(file string) string {
	if stem, extension, ok := Renamed(file); ok {
		return stem + extension
	}
	return file
}

// HasUUID reports whether a name has what no student would write.
func HasUUID(file string) bool { return hasUUID.MatchString(file) }

// CanvasUpload returns the key of the submission that a name of Canvas's form belongs to, and the id of that file.
func CanvasUpload(name string) (key string, upload int64) {
	r, _ := canvas(name)
	return r.Key, r.Upload
}

// SameUpload reports whether two names of Canvas's form are versions of one file.
func SameUpload(a, b string) bool {
	x, _ := canvas(a)
	y, _ := canvas(b)
	return x.Key != "" && x.Key == y.Key && Unnumbered(x.File) == Unnumbered(y.File)
}

// ShortName returns the name that a submission should get in a class.
func (id *Identity) ShortName() string {
	if id.Site != Blackboard {
		return id.Key
	}
	who := id.Account
	if who == "" {
		_, who, _ = strings.Cut(id.Unsplit, "_")
	}
	return who + "_" + strings.NewReplacer("T", "-", ":", "-").Replace(id.Attempt)
}
