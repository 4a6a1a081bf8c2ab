package roster

import (
	"cmp"
	"maps"
	"slices"
)

// Unlisted returns the matches of a class without a roster: one for each student whom the download names, with the
// attempt that counts. A submission that names nobody is a student of its own.
func Unlisted(submissions []Submission, attempts Attempts) (matches []Match) {
	byStudent, accounts := map[string][]link{}, map[string]string{}
	for i := range submissions {
		s := &submissions[i]
		for key, account := range studentsOf(s) {
			byStudent[key], accounts[key] = append(byStudent[key], link{Submission: s, strength: confirmed}), account
		}
	}
	for _, key := range slices.Sorted(maps.Keys(byStudent)) {
		all, match := byStudent[key], Match{Row: accounts[key], Account: accounts[key]}
		at := choose(all, attempts)
		switch {
		case at < 0:
			match.Submission, match.Status = all[0].Name, Proposed
		case all[at].Score == "":
			match.Submission, match.Status = all[at].Name, NoScore
		default:
			match.Submission, match.Status, match.Reachable = all[at].Name, Filled, true
		}
		matches = append(matches, match)
	}
	return matches
}

// studentsOf returns the accounts of those who handed in a submission, by a text that all their attempts share.
func studentsOf(s *Submission) map[string]string {
	id, students := &s.Identity, map[string]string{}
	for _, member := range id.Members {
		if account := cmp.Or(member.Account, member.Email, member.ID.Value); account != "" {
			students[normalize(account)] = account
		}
	}
	if len(students) == 0 {
		students[cmp.Or(id.Owner(), "\x00"+s.Name)] = cmp.Or(id.Account, s.Name)
	}
	return students
}
