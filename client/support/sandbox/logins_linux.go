package sandbox

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"paxbank/internal/lazy/regexp"
)

// loginFiles are where Maven, npm and pip keep the settings of a whole machine, below the top of an installation.
var loginFiles = []string{
	"conf/settings.xml", "libexec/conf/settings.xml", "settings.xml",
	"etc/npmrc", "lib/node_modules/npm/npmrc", "node_modules/npm/npmrc", "npmrc",
	"pip.conf", "etc/pip.conf",
}

var (
	// xmlComment: Maven ships its settings with examples of logins.
	xmlComment = regexp.MustCompile(`(?s)<!--.*?-->`)
	login      = regexp.MustCompile(`(?i)<(password|passphrase|httpHeaders)\b|_auth|_password|\bkey\s*=|://[^/\s<]+@`)
)

// filesWithLogins returns the settings with a login in the installations of a view, without symbolic links.
func (v *view) filesWithLogins() (found []string) {
	tops := slices.Clone(v.granted)
	for _, r := range routes() { // an installation may lie within a granted directory, such as /usr
		tops = append(tops, filepath.Dir(r.to), filepath.Dir(filepath.Dir(r.to)))
	}
	slices.Sort(tops)
	for _, top := range slices.Compact(tops) {
		for _, name := range loginFiles {
			path := filepath.Join(top, name)
			text, err := os.ReadFile(path)
			if err == nil && login.Match(xmlComment.ReplaceAll(text, nil)) {
				found = append(found, path)
			}
		}
	}
	return resolved(found)
}

// hideLogins returns what has to be masked for the files with logins. Maven ends if its settings exist and cannot be
// read. So their whole directory is masked. The result again lists the other files there, which stay visible.
func hideLogins(files, private []string) (masked, again []string) {
	for _, file := range files {
		masked = append(masked, file)
		if filepath.Ext(file) != ".xml" {
			continue
		}
		dir := filepath.Dir(file)
		masked = append(masked, dir)
		entries, _ := os.ReadDir(dir) // what cannot be listed stays masked
		for _, e := range entries {
			path := filepath.Join(dir, e.Name())
			overlaps := func(other string) bool { return within(path, other) || within(other, path) }
			if e.Type() != fs.ModeSymlink && !slices.ContainsFunc(slices.Concat(files, private), overlaps) {
				again = append(again, path)
			}
		}
	}
	return masked, again
}
