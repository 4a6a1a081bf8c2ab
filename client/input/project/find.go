package project

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// nearName matches what editors, browsers and habit make of the name.
var nearName = regexp.MustCompile(`(?i)^\.?pax[-_ ]?bank( ?\(\d+\)|[ -]\d| copy| - copy)?\.(ya?ml|ymal)(\.txt|\.ya?ml)?$`)

// IsManifest reports whether a file name is File or a near miss, such as paxbank.yml.
func IsManifest(name string) bool { return nearName.MatchString(name) }

// ErrSeveral is the error of a directory with several near misses.
var ErrSeveral = errors.New("rename the right one")

// find returns the name of the manifest in a directory: File, or else the only near miss.
func find(root *os.Root) (string, error) {
	if _, err := root.Lstat(File); err == nil {
		return File, nil
	}
	entries, _ := fs.ReadDir(root.FS(), ".") // reading File reports the error
	var near []string
	for _, e := range entries {
		if IsManifest(e.Name()) {
			near = append(near, e.Name())
		}
	}
	switch len(near) {
	case 0:
		return File, nil
	case 1:
		return near[0], nil
	}
	return "", fmt.Errorf("there is no %s, but %s: %w", File, strings.Join(near, " and "), ErrSeveral)
}

var mayBeManifest = regexp.MustCompile(`(?i)pax|\.(ya?ml|txt)$`)

// Misnamed returns a file of the directory that has the content of a manifest under another name, or "".
func Misnamed(dir string) string {
	entries, _ := os.ReadDir(dir) // what cannot be listed has none
	for _, e := range entries {
		info, err := e.Info()
		if err != nil || !mayBeManifest.MatchString(e.Name()) || !info.Mode().IsRegular() || info.Size() > maxBytes {
			continue
		}
		data, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			continue
		}
		p, err := Parse(data)
		named := strings.HasPrefix(strings.ToLower(e.Name()), File) && bytes.Contains(data, []byte("node:"))
		if named || err == nil && (p.Node != "" || p.Console != "") {
			return e.Name()
		}
	}
	return ""
}
