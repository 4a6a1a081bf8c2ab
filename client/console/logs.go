package console

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"paxbank/client/transcript"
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
