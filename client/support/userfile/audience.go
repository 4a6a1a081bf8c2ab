package userfile

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Bits of a mode.
const (
	ofGroup  = 0o070
	ofOthers = 0o007
	mayRead  = 0o044
	mayEnter = 0o011
)

// Audience returns the bits of a mode that something new in a directory may have, if it is to be no more open than
// the files that it is made from. A source that does not exist sets no limit.
func Audience(dir string, sources ...string) fs.FileMode {
	allowed := fs.ModePerm
	home, err := os.Stat(dir)
	if err != nil {
		return allowed // nothing can be written there
	}
	dir = resolve(dir)

	for _, source := range sources {
		info, err := os.Stat(source)
		if err != nil || !info.Mode().IsRegular() {
			continue
		}
		allowed &= admitted(info, mayRead, home)
		// A directory that is above both protects both.
		for above := filepath.Dir(resolve(source)); !contains(above, dir); above = filepath.Dir(above) {
			if info, err := os.Stat(above); err == nil {
				allowed &= admitted(info, mayEnter, home)
			}
		}
	}
	return allowed
}

// audienceOfExisting is Audience for a file or directory that may have another group than a new one would.
func audienceOfExisting(path string, info fs.FileInfo, sources []string) fs.FileMode {
	dir := filepath.Dir(resolve(path))
	allowed := Audience(dir, sources...)
	home, err := os.Stat(dir)
	if err == nil && allowed != fs.ModePerm && !sharesGroup(info, home) {
		allowed &^= ofGroup
	}
	return allowed
}

// Restrict closes a directory to those who cannot read the files whose content it is about to get.
func Restrict(dir string, sources ...string) error {
	info, err := os.Stat(dir)
	if err != nil {
		return err
	}
	excess := info.Mode().Perm() &^ audienceOfExisting(dir, info, sources)
	if excess == 0 {
		return nil
	}
	return os.Chmod(dir, info.Mode()&^excess)
}

// admitted returns the bits of those who have a right to a file. The group is that of new files in home.
func admitted(file fs.FileInfo, right fs.FileMode, home fs.FileInfo) fs.FileMode {
	switch granted := file.Mode() & right; {
	case granted&ofOthers != 0:
		return fs.ModePerm
	case granted&ofGroup != 0 && sharesGroup(file, home):
		return fs.ModePerm &^ ofOthers
	}
	return fs.ModePerm &^ (ofGroup | ofOthers)
}

// contains reports whether a path is dir or lies below it. A root counts as above everything.
func contains(dir, path string) bool {
	const separator = string(filepath.Separator)
	return dir == filepath.Dir(dir) || strings.HasPrefix(path+separator, dir+separator)
}

// resolve returns an absolute path without symbolic links.
func resolve(path string) string {
	absolute, _ := filepath.Abs(path) // the path exists, so the working directory does
	return target(absolute)
}
