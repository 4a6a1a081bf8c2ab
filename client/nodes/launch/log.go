package launch

import (
	"fmt"
	"os"
	"sync/atomic"

	"paxbank/client/support/textfmt"
	"paxbank/internal/child"
)

// maxLog bounds the log of a node, which could fill a disk in a minute by printing in a loop. At this size the log is
// cut to its first and its last child.LogPart.
const maxLog = 4 * child.LogPart

// nodeLog is the file with the output of a node, over all its starts.
type nodeLog struct {
	path string
	// shrunk is the number of bytes by which cuts have moved the end of the file forward.
	shrunk atomic.Int64
}

// position returns the present end of the log, as a number that a cut does not change.
func (l *nodeLog) position() int64 {
	info, err := os.Stat(l.path)
	if err != nil {
		return 0
	}
	return info.Size() + l.shrunk.Load()
}

// offset returns the place in the file from which on all was printed after a position. That holds within the last
// child.LogPart, which is more than any excerpt.
func (l *nodeLog) offset(position int64) int64 { return max(position-l.shrunk.Load(), 0) }

// add appends a paragraph, if there is one, to the log of a node that has ended.
func (l *nodeLog) add(text []byte) {
	if len(text) == 0 {
		return
	}
	if file, err := child.OpenLog(l.path, os.O_RDWR); err == nil {
		defer file.Close()
		_, _ = fmt.Fprintf(boundedWriter{l, file}, "\n%s", text[:min(len(text), child.LogPart)]) // the log then lacks it, as its reader sees
	}
}

// boundedWriter appends to a log, and keeps it below maxLog.
type boundedWriter struct {
	log  *nodeLog
	file *os.File
}

func (w boundedWriter) Write(data []byte) (int, error) {
	info, err := w.file.Stat()
	if err != nil {
		return 0, err
	}

	if info.Size()+int64(len(data)) > maxLog {
		mark := fmt.Sprintf("\n[output is left out here, since the log has reached %s]\n", textfmt.Size(maxLog))
		if err := child.CutLog(w.file, child.LogPart, mark, child.LogPart); err != nil {
			return 0, err
		}
		w.log.shrunk.Add(info.Size() - 2*child.LogPart - int64(len(mark)))
	}
	return w.file.Write(data)
}
