package operator

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"paxbank/client/console/transcript"
	"paxbank/client/input/project"
)

// openedFiles returns the files of the project that the program has written to, and then those that it has only
// read. Programs and what its commands name are left out. A file system that keeps no times of access shows no reads.
func (w *workspace) openedFiles(host Host) (written, read []string) {
	if !w.isCopy() {
		return nil, nil
	}

	d := w.options.Console
	commands := d.Start + " " + cmp.Or(d.Servers, &transcript.Process{}).Start + " " + d.TestSet
	original := os.DirFS(w.options.project())
	for name, now := range ownFiles(os.DirFS(w.policy.Work)) {
		before, err := fs.Stat(original, name)
		if handedIn := err == nil && before.Size() > 0; !handedIn || strings.Contains(commands, path.Base(name)) {
			continue
		}
		switch {
		case !now.ModTime().Equal(before.ModTime()), changedBeside(host, name):
			written = append(written, name)
		case accessed(now).After(now.ModTime().Add(time.Millisecond)) && !isProgram(original, name): // the copy began with equal times
			read = append(read, name)
		}
	}
	return written, read
}

// BesideDir is the folder of a graded project with the files that were handed in around it. A command of `setup`
// copies them to the folder above.
const BesideDir = ".paxbank-beside"

// asSeen returns the path at which the program finds a file of the project.
func asSeen(name string) string { return strings.Replace(name, BesideDir, "..", 1) }

// changedBeside reports whether the program has changed the beginning of its copy of a file in BesideDir.
func changedBeside(host Host, name string) bool {
	if asSeen(name) == name {
		return false
	}
	before, _, errBefore := host.Read(name, 0)
	now, _, errNow := host.Read(asSeen(name), 0)
	return errors.Join(errBefore, errNow) == nil && !bytes.Equal(before, now)
}

// isProgram reports whether a file is named as source code is, or begins as a script, a Linux program or a Java class does.
func isProgram(files fs.FS, name string) bool {
	if project.IsSourceFile(path.Base(name)) {
		return true
	}
	f, err := files.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	head := make([]byte, 4)
	n, _ := f.Read(head)
	return slices.ContainsFunc([]string{"#!", "\x7fELF", "\xca\xfe\xba\xbe"}, func(magic string) bool { return strings.HasPrefix(string(head[:n]), magic) })
}
