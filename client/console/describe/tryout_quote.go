package describe

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/support/crashlog"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

// Quote has the lines of a log that say what went wrong.
type Quote struct {
	Lines []string
	// File is the project's own log file that has them, or "" if they were printed.
	File string
	// Path is where the whole log is kept.
	Path string
}

// QuoteOf returns the first real error of an output that is kept at a path.
func QuoteOf(output, path string) Quote {
	return Quote{Lines: crashlog.FirstError(escape.Shown(output)), Path: path}
}

const wholeLog = "The whole log: "

// maxLine is the length in runes beyond which a line is a dump of data.
const maxLine = 300

// String returns what follows a sentence without its full stop, or "" if there are no lines.
func (q Quote) String() string {
	if q.Lines == nil {
		return ""
	}
	text := ":"
	if q.File != "" {
		text = ". It has just written into " + escape.Text(q.File) + ":"
	}
	for _, line := range q.Lines {
		text += "\n    " + escape.Text(textfmt.Cut(line, maxLine))
	}
	return text + "\n" + wholeLog + q.Path
}

// outputIn returns the beginning of a process's log. One that could not be started has none.
func outputIn(path string) string {
	const maxOutput = 256 << 10
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	output, _ := io.ReadAll(io.LimitReader(f, maxOutput))
	return string(output)
}

// explain quotes the process's output. A log file of the project takes its place if only that speaks of an error.
func (f *Failure) explain(logs, written string) {
	path := filepath.Join(logs, f.log)
	f.Quote = QuoteOf(outputIn(path), path)

	logged := InWrittenFiles(os.DirFS(written))
	if crashlog.Weight(logged.Lines) > crashlog.Weight(f.Quote.Lines) {
		logged.Path = filepath.Join(written, logged.Path)
		f.Quote = logged
	}
}

// InWrittenFiles returns the end of the log that most likely says why a program has failed. files are those of
// operator.Session.KeepProjectLogs: the ends of regular text files, with the ending .txt.
func InWrittenFiles(files fs.FS) Quote {
	name, lines := crashlog.InLogs(func(yield func(name, text string) bool) {
		_ = fs.WalkDir(files, ".", func(path string, _ fs.DirEntry, _ error) error {
			text, err := fs.ReadFile(files, path) // a folder, or what cannot be read, says nothing
			if err == nil && !yield(strings.TrimSuffix(path, ".txt"), string(text)) {
				return fs.SkipAll
			}
			return nil
		})
	})
	return Quote{Lines: lines, File: name, Path: name + ".txt"}
}
