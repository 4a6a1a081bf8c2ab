package identity

import (
	"path"
	"regexp"
	"strconv"
	"strings"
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
	id := Identity{Site: Moodle, Key: m[1], Person: Person{Name: m[1]}}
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
	id := Identity{Site: Brightspace, Key: m[1], Person: Person{Name: m[3], ID: ID{BrightspaceEntry, m[2]}}, Attempt: brightspaceTime(m[4])}
	return Reading{Identity: id, File: m[5]}, true
}

var gradescopeName = regexp.MustCompile(`^submission_(\d+)$`)

func gradescope(name string) (Reading, bool) {
	m := gradescopeName.FindStringSubmatch(ArchiveSuffix.ReplaceAllString(name, ""))
	if m == nil {
		return Reading{}, false
	}
	return Reading{Identity: Identity{Site: Gradescope, Key: m[0], Person: Person{ID: ID{GradescopeSubmission, m[1]}}, Upload: serial(m[1])}}, true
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
		id := Identity{Site: Canvas, Key: m[1] + "_" + m[3], Person: Person{Name: m[1], ID: ID{CanvasUser, m[3]}}, Upload: serial(m[4]), Late: m[2] != ""}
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

var repetition = regexp.MustCompile(`^(.+)-[1-9]\d?$`)

// Unnumbered returns start.sh for start-1.sh, and any other name unchanged. Canvas adds such a number if the
// student has ever uploaded a file of that name.
func Unnumbered(file string) string {
	extension := path.Ext(file)
	if m := repetition.FindStringSubmatch(strings.TrimSuffix(file, extension)); m != nil {
		return m[1] + extension
	}
	return file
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
