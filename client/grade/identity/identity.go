// Package identity says whose a submission is, from the names and the metadata in the download of a course
// site. It does no I/O.
package identity

import (
	"cmp"
	"slices"
	"strings"
)

// Site is a course site.
type Site string

// The sites whose downloads are recognised.
const (
	Canvas      Site = "Canvas"
	Moodle      Site = "Moodle"
	Blackboard  Site = "Blackboard"
	Brightspace Site = "Brightspace"
	Gradescope  Site = "Gradescope"
)

// Kind says what an id is an id of. Equal numbers of different kinds have nothing to do with each other.
type Kind string

// The kinds of ids. The downloads of Moodle and Brightspace do not say whether a name is that of a group.
const (
	CanvasUser           Kind = "Canvas user"
	CanvasAnonymous      Kind = "anonymous Canvas user"
	MoodleEntry          Kind = "Moodle participant or group"
	BrightspaceEntry     Kind = "Brightspace user or group"
	GradescopeSubmission Kind = "Gradescope submission"
	Student              Kind = "student" // the number that the university has given
)

// ID is an id with its kind.
type ID struct {
	Of    Kind   `json:"of"`
	Value string `json:"value"`
}

// Person is what a download says about a student or a group. Every field may be empty.
type Person struct {
	Name    string `json:"name,omitempty"`
	Account string `json:"account,omitempty"`
	Email   string `json:"email,omitempty"`
	ID      ID     `json:"id,omitzero"`
}

// Identity is whose a submission is.
type Identity struct {
	Site Site `json:"site,omitempty"`
	// Key is what the names of all its files have in common. Without a site it is the whole name.
	Key string `json:"key"`
	Person
	// Members are those who handed it in, if the site lists them.
	Members []Person `json:"members,omitempty"`
	// Unsplit is Blackboard's ASSIGNMENT_ACCOUNT, if nothing says where the account begins.
	Unsplit string `json:"assignment_and_account,omitempty"`
	// Attempt is when it was handed in, as 2026-03-02T21:10:05. Upload is the site's serial number for that.
	Attempt string `json:"attempt,omitempty"`
	Upload  int64  `json:"upload,omitempty"`
	Late    bool   `json:"late,omitempty"`
	// Unconfirmed: the name has Canvas's form, but no other file shows that it comes from Canvas.
	Unconfirmed bool `json:"unconfirmed,omitempty"`
}

// Owner returns a text that all attempts of one student or team have in common, or "" if that is not known.
func (id *Identity) Owner() string {
	var members []string
	for _, m := range id.Members {
		members = append(members, cmp.Or(m.Email, m.ID.Value, id.Key))
	}
	slices.Sort(members)
	who := cmp.Or(strings.Join(members, "\n"), id.ID.Value, id.Account, id.Unsplit)
	if who == "" || id.Unconfirmed {
		return ""
	}
	return string(id.Site) + " " + strings.ToLower(who)
}

// LastingID returns the id that a submission keeps when its Key changes, or "". Moodle's keys change when anonymous
// marking ends, or when a student or group is renamed.
func LastingID(id Identity) string {
	if id.ID.Of == MoodleEntry {
		return id.ID.Value
	}
	return ""
}

// Order is negative if a was handed in before b, positive if after it, and 0 if that is not known.
func Order(a, b *Identity) int {
	switch {
	case a.Site != b.Site:
		return 0
	case a.Attempt != "" && b.Attempt != "" && a.Attempt != b.Attempt:
		return cmp.Compare(a.Attempt, b.Attempt)
	case a.Upload != 0 && b.Upload != 0:
		return cmp.Compare(a.Upload, b.Upload)
	}
	return 0
}

// Updated returns the stored identity after its files were read again as fresh. A file that is named without
// its download says less, and takes nothing away.
func (id Identity) Updated(fresh Identity) Identity {
	if fresh.Site != id.Site || fresh.Site == "" || fresh.Key != id.Key && fresh.Owner() == "" {
		return id
	}
	if len(fresh.Members) == 0 {
		fresh.Members = id.Members
	}
	if id.Account != "" {
		fresh.Account, fresh.Unsplit, fresh.Key = id.Account, "", id.Key
	}
	fresh.Name, fresh.Attempt = cmp.Or(fresh.Name, id.Name), cmp.Or(fresh.Attempt, id.Attempt)
	fresh.Unconfirmed = fresh.Unconfirmed && id.Unconfirmed
	return fresh
}

// String describes the identity for staff. It is empty without a site, since the name then says all.
func (id *Identity) String() string {
	if id.Site == "" {
		return ""
	}
	parts := []string{id.Person.String()}
	for _, m := range id.Members {
		parts = append(parts, m.String())
	}
	return cmp.Or(strings.Join(slices.DeleteFunc(parts, func(p string) bool { return p == "" }), "; "), id.Unsplit)
}

func (p Person) String() string {
	parts := []string{p.Name, p.Account, p.Email}
	if p.ID.Value != "" {
		parts = append(parts, string(p.ID.Of)+" "+p.ID.Value)
	}
	return strings.Join(slices.DeleteFunc(parts, func(p string) bool { return p == "" }), ", ")
}
