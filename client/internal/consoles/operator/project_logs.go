package operator

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// These limits hold for one set. docs/reference/consoles.md states them.
const (
	maxProjectLogs    = 40
	maxProjectLogSize = 128 << 10
)

// keepLogs is Session.KeepProjectLogs.
func (w *workspace) keepLogs(to string) error {
	if !w.isCopy() { // the files stay in the project
		return nil
	}
	return keepWrittenFiles(w.options.project(), w.policy.Work, to, w.options.Console.TestSet)
}

// keepWrittenFiles keeps the text files of work that the project lacks, or has with another time. paxbank itself has
// written testSet.
func keepWrittenFiles(project, work, to, testSet string) error {
	root, err := os.OpenRoot(work) // no link of the project may lead out of it
	if err != nil {
		return err
	}
	defer root.Close()

	kept := 0
	for name, info := range ownFiles(root.FS()) {
		original, err := os.Stat(filepath.Join(project, name))
		unchanged := err == nil && original.ModTime().Equal(info.ModTime())
		if unchanged || name == filepath.Clean(testSet) {
			continue
		}

		text := endOfText(root, name, info)
		if text == nil {
			continue
		}

		// The ending keeps a browser or a shell from running what a student's program has written.
		path := filepath.Join(to, name+".txt")
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, text, 0o644)); err != nil {
			return err
		}
		if kept++; kept == maxProjectLogs {
			break
		}
	}
	return nil
}

// endOfText returns the last lines of a file, or nil if the file is empty or no text.
func endOfText(root *os.Root, name string, info fs.FileInfo) []byte {
	skipped := max(0, info.Size()-maxProjectLogSize)
	text := []byte(readText(root, name, skipped))
	text = text[:min(len(text), maxProjectLogSize)] // the program is still running
	if len(text) == 0 {
		return nil
	}
	if skipped == 0 {
		return text
	}

	partOfLine := bytes.IndexByte(text, '\n') + 1
	note := fmt.Appendf(nil, "[paxbank: the first %d bytes are left out]\n", skipped+int64(partOfLine))
	return append(note, text[partOfLine:]...)
}
