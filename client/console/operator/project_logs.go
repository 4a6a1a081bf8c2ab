package operator

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/support/crashlog"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

// These limits hold for one set. docs/reference/consoles.md states them.
const (
	maxProjectLogs    = 40
	maxProjectLogSize = 128 << 10
	// maxQuotedError is in runes, and leaves room in a note for what precedes it.
	maxQuotedError = 240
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
	isWritten := func(name string, info fs.FileInfo) bool {
		original, err := os.Stat(filepath.Join(project, name))
		unchanged := err == nil && original.ModTime().Equal(info.ModTime())
		return !unchanged && name != filepath.Clean(testSet)
	}

	for name, text := range endsOfFiles(work, isWritten) {
		// The ending keeps a browser or a shell from running what a student's program has written.
		path := filepath.Join(to, name+".txt")
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			return err
		}
	}
	return nil
}

// loggedError tells of an error at the end of a log file that the program has written, or returns "".
func (w *workspace) loggedError() string {
	isWritten := func(name string, info fs.FileInfo) bool {
		isOwnLog := filepath.Dir(filepath.Join(w.policy.Work, name)) == w.options.Logs
		return info.ModTime().After(w.opened) && !isOwnLog
	}

	log, lines := crashlog.InLogs(endsOfFiles(w.policy.Work, isWritten))
	text := strings.Join(lines, " ")
	if !crashlog.Mentioned(text) {
		return ""
	}
	return escape.Text(fmt.Sprintf("the program has written into %s: %s", log, textfmt.Cut(text, maxQuotedError)))
}

// endsOfFiles yields the names and the last lines of the wanted text files of work.
func endsOfFiles(work string, wanted func(name string, info fs.FileInfo) bool) iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		root, err := os.OpenRoot(work) // no link of the project may lead out of it
		if err != nil {                // the session is closed
			return
		}
		defer root.Close()

		yielded := 0
		for name, info := range ownFiles(root.FS()) {
			if !wanted(name, info) {
				continue
			}

			text := endOfText(root, name, info)
			if text == nil {
				continue
			}
			if yielded++; !yield(name, string(text)) || yielded == maxProjectLogs {
				return
			}
		}
	}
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

	// The first line is cut, and stays only if it is all that there is.
	partOfLine := bytes.IndexByte(bytes.TrimRight(text, "\r\n"), '\n') + 1
	note := fmt.Appendf(nil, "[paxbank: the first %d bytes are left out]\n", skipped+int64(partOfLine))
	return append(note, text[partOfLine:]...)
}
