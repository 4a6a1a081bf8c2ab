package operator

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"paxbank/client/console/transcript"
	"paxbank/client/support/textfmt"
)

// MoveLogs appends the logs of a closed session to those in another directory. The result changes the line
// numbers of that session's parts to match.
func MoveLogs(from, to string) (renumber func([]transcript.Part), err error) {
	logs, err := os.ReadDir(from)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	err = errors.Join(err, os.MkdirAll(to, 0o755))
	before := map[string]int{} // lines, by transcript.Part.File
	for _, log := range logs {
		lines, appendErr := appendLog(filepath.Join(from, log.Name()), filepath.Join(to, log.Name()))
		before[log.Name()], err = lines, errors.Join(err, appendErr)
	}
	before[""] = before[clientName+".log"]
	return func(parts []transcript.Part) {
		for i := range parts {
			parts[i].Line += before[parts[i].File]
		}
	}, errors.Join(err, os.RemoveAll(from))
}

// appendLog returns the number of lines that the log had before. One that is full stays as it is.
func appendLog(from, to string) (lines int, err error) {
	earlier, _ := os.ReadFile(to) // it need not exist
	if lines = bytes.Count(earlier, []byte("\n")); len(earlier) > maxText {
		return lines, nil
	}
	more, err := os.ReadFile(from)
	if err != nil {
		return lines, err
	}
	log, err := os.OpenFile(to, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return lines, err
	}
	_, err = log.Write(more)
	return lines, errors.Join(err, log.Close())
}

// logFile has the text of a terminal, after that of earlier starts. A nil one takes nothing.
type logFile struct {
	file  *os.File
	start int // the offset at which the terminal's text begins
	size  int
	err   error
}

// openLog also returns the number of the line at which the terminal's text begins.
func openLog(dir, name, note string) (l *logFile, line int, err error) {
	path := filepath.Join(dir, name+".log")
	earlier, _ := os.ReadFile(path) // of the sets before a restart
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, 0, err
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, 0, err
	}
	l, line = &logFile{file: file, size: len(earlier)}, 1+bytes.Count(earlier, []byte("\n"))
	if len(earlier) > 0 { // a reader has to see that nothing was typed at the last prompt
		note = cmp.Or(note, "paxbank: started again")
	}
	if note != "" {
		l.write([]byte("[" + note + "]\n"))
		line++
	}
	l.start = l.size
	return l, line, l.err
}

func (l *logFile) write(text []byte) {
	n, err := l.file.Write(text)
	l.size += n
	l.err = cmp.Or(l.err, err)
}

// update follows a text that has changed from an offset on.
func (l *logFile) update(text []byte, changed int) {
	if l == nil || l.size > maxText {
		return
	}
	if at := l.start + changed; at < l.size {
		l.size = at
		l.err = cmp.Or(l.err, l.file.Truncate(int64(at)))
	}
	l.write(text[changed:])
	if l.size > maxText {
		l.write(fmt.Appendf(nil, "\n[the log ends at %s]\n", textfmt.Size(maxText)))
	}
}

// discarded notes that the terminal has forgotten the first bytes of its text.
func (l *logFile) discarded(n int) {
	if l != nil {
		l.start += n
	}
}

func (l *logFile) close(text []byte) error {
	if l == nil {
		return nil
	}
	if len(text) > 0 && !bytes.HasSuffix(text, []byte("\n")) {
		l.write([]byte("\n")) // so that the next start begins on a new line
	}
	return errors.Join(l.err, l.file.Close())
}
