package identity

import (
	"strings"

	"paxbank/internal/lazy/regexp"
)

// formerNames are the patterns by which release 0.3.0 named submissions. Their groups, joined, are the names
// under which its classes keep scores, pseudonyms and overrides.
var formerNames = []*regexp.Regexp{
	regexp.MustCompile(`^(.+_\d+)_assignsubmission_`),
	regexp.MustCompile(`^.+_([^_]+)_attempt_(\d{4}(?:-\d\d){5})`),
	regexp.MustCompile(`^([^_]+)_(?:(?i:late)_)?(\d{2,})_\d{3,}_.+`),
	regexp.MustCompile(`^([^_]+)_(?:(?i:late)_)?(\d{2,})_(?:link|text)\.html$`),
	regexp.MustCompile(`^(\d+-\d+ - .+? - .+?\d{4} \d{3,4}(?: [AP]M)?)`),
}

// FormerName returns the name that a class without identities has for the submission with this file.
func FormerName(file string) string {
	for _, pattern := range formerNames {
		if m := pattern.FindStringSubmatch(file); m != nil {
			return strings.Join(m[1:], "_")
		}
	}
	return ArchiveSuffix.ReplaceAllString(file, "")
}

var formerAttempt = regexp.MustCompile(`^([^_]+)_(\d{4}-\d\d-\d\d)-(\d\d-\d\d-\d\d)$`)

// FromName returns what the name of a stored submission says, if the class has no identity for it. Of a
// Blackboard account, such a name has only what follows the last underscore, so it is returned as Unsplit.
// NAME_NUMBER may be from Canvas, Moodle or neither, and gets no site.
func FromName(name string) Identity {
	if m := formerAttempt.FindStringSubmatch(name); m != nil {
		return Identity{Site: Blackboard, Key: name, Unsplit: m[1], Attempt: m[2] + "T" + strings.ReplaceAll(m[3], "-", ":")}
	}
	for _, r := range readings(name) {
		if r.Site != Canvas {
			return r.Identity
		}
	}
	return Identity{Key: name}
}
