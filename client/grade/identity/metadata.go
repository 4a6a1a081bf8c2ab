package identity

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"

	"go.yaml.in/yaml/v4"

	"paxbank/internal/textfile"
)

// gradescopeFile lies beside the folders of Gradescope's download.
const gradescopeFile = "submission_metadata.yml"

// Largest metadata, in bytes. Gradescope's has the results of every attempt.
const (
	maxGradescopeFile = 256 << 20
	maxReceipt        = 1 << 20
)

// MetadataLimit returns the largest size of a file that says who handed in what, or 0 for any other name.
func MetadataLimit(name string) int64 {
	switch {
	case name == gradescopeFile:
		return maxGradescopeFile
	case strings.HasSuffix(name, ".txt"):
		if r, ok := blackboard(name); ok && name == r.Key+".txt" {
			return maxReceipt
		}
	}
	return 0
}

// addSubmitters adds the members and times from Gradescope's metadata.
func (p Place) addSubmitters(found map[string]Reading) (notes []string) {
	if !slices.Contains(p.Names, gradescopeFile) {
		return nil
	}
	var submissions map[string]struct {
		Submitters []struct {
			Name  string `yaml:":name"`
			SID   string `yaml:":sid"`
			Email string `yaml:":email"`
		} `yaml:":submitters"`
		Created string `yaml:":created_at"`
	}
	data, err := p.Read(gradescopeFile)
	if err == nil {
		err = yaml.Unmarshal(data, &submissions)
	}
	if err != nil {
		return []string{fmt.Sprintf("%s cannot be read, so it is not known who handed in what: %.200s", gradescopeFile, strings.Join(strings.Fields(err.Error()), " "))}
	}
	for name, r := range found {
		if r.Site != Gradescope {
			continue
		}
		for _, s := range submissions[r.Key].Submitters {
			member := Person{Name: s.Name, Email: s.Email}
			if s.SID != "" {
				member.ID = ID{Student, s.SID}
			}
			r.Members = append(r.Members, member)
		}
		r.Attempt = rubyTime(submissions[r.Key].Created)
		found[name] = r
		delete(submissions, r.Key)
	}
	for _, key := range slices.Sorted(maps.Keys(submissions)) {
		notes = append(notes, fmt.Sprintf("%s lists %s, which is not beside it", gradescopeFile, key))
	}
	return notes
}

const attemptFormat = "2006-01-02T15:04:05"

// rubyTime converts a time in Ruby's YAML to UTC. It returns "" for any other text.
func rubyTime(text string) string {
	for _, layout := range []string{"2006-01-02 15:04:05 Z07:00", time.RFC3339} {
		if t, err := time.Parse(layout, text); err == nil {
			return t.UTC().Format(attemptFormat)
		}
	}
	return ""
}

// A receipt has lines such as "Name: Ann Lee (alee)". Only their places are the same in every language.
var (
	receiptLine = regexp.MustCompile(`^[^:：]*[:：][\s\x{a0}]*(.*?)\s*$`)
	withAccount = regexp.MustCompile(`^(.*?)\s*[(（]([^()（）]+)[)）]$`)
)

// receipt is the text file that Blackboard writes for each attempt.
type receipt struct {
	who Person
	// originals are the names that the student gave the files, by their names in the download.
	originals map[string]string
}

func readReceipt(data []byte, id Identity) receipt {
	text := strings.ToValidUTF8(textfile.Decode(data), "\ufffd")
	r, previous := receipt{originals: map[string]string{}}, ""
	for i, line := range strings.Split(strings.TrimSpace(text), "\n") {
		value := ""
		if m := receiptLine.FindStringSubmatch(line); m != nil {
			value = m[1]
		}
		if i == 0 {
			r.who.Name = value
		} else if strings.HasPrefix(value, id.Key+"_") && previous != "" && !strings.ContainsAny(previous, `/\`) {
			r.originals[value] = previous
		}
		previous = value
	}
	if m := withAccount.FindStringSubmatch(r.who.Name); m != nil && strings.HasSuffix(strings.ToLower(id.Unsplit), "_"+strings.ToLower(m[2])) {
		r.who = Person{Name: m[1], Account: m[2]}
	}
	return r
}

// splitAccounts finds where the account begins in Blackboard's ASSIGNMENT_ACCOUNT. Both may have underscores.
func (p Place) splitAccounts(found map[string]Reading) {
	receipts, assignments := map[string]receipt{}, map[string]bool{}
	learn := func(head, account string) {
		if n := len(head) - len(account); account != "" && n > 0 {
			assignments[head[:n]] = true
		}
	}
	for name, r := range found {
		if r.Site != Blackboard || name != r.Key+".txt" {
			continue
		}
		if data, err := p.Read(name); err == nil { // without it, the other names may tell
			receipts[r.Key] = readReceipt(data, r.Identity)
			learn(r.Unsplit, receipts[r.Key].who.Account)
		}
	}
	for _, id := range p.Known {
		if head, _, ok := strings.Cut(id.Key, "_attempt_"); ok && id.Site == Blackboard {
			learn(head, id.Account)
		}
	}
	for _, r := range found {
		if _, account, _ := strings.Cut(r.Unsplit, "_"); !strings.Contains(account, "_") {
			learn(r.Unsplit, account)
		}
	}
	for name, r := range found {
		if r.Site != Blackboard {
			continue
		}
		r.Person = receipts[r.Key].who
		if original := receipts[r.Key].originals[name]; original != "" {
			r.File = original
		}
		var accounts []string
		for assignment := range assignments {
			if account, ok := strings.CutPrefix(r.Unsplit, assignment); ok {
				accounts = append(accounts, account)
			}
		}
		if r.Account == "" && len(accounts) == 1 {
			r.Account = accounts[0]
		}
		if r.Account != "" {
			r.Unsplit = ""
		}
		found[name] = r
	}
}
