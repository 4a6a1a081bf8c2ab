package child

import (
	"errors"
	"io"
	"os"
	"runtime"
)

// OpenLog creates a file if it is missing, and opens it so that what is written follows what it has. flag is that of
// os.OpenFile, such as os.O_WRONLY.
//
// On Windows, os.O_APPEND gives a handle without the right to write anywhere but at the end, and Git's sh and its
// tools cannot print to such a handle (golang/go#27638). There the file is positioned at its end instead. That is
// enough, because the child and its own children share the handle's position.
func OpenLog(path string, flag int) (*os.File, error) {
	if runtime.GOOS != "windows" {
		flag |= os.O_APPEND
	}
	return openAtEnd(path, flag)
}

func openAtEnd(path string, flag int) (*os.File, error) {
	file, err := os.OpenFile(path, flag|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}

	if _, err := file.Seek(0, io.SeekEnd); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// LogPart is how much of its beginning, and of its end, the log of a node keeps when it is cut.
const LogPart = 4 << 20

// CutLog replaces all of a log but its first head bytes and its last tail bytes by a mark. REQUIRES: the log is that
// long, is open for reading too, and has no other writer.
func CutLog(log *os.File, head int64, mark string, tail int64) error {
	size, err := log.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	last := make([]byte, tail)
	if _, err := log.ReadAt(last, size-tail); err != nil {
		return err
	}

	if err := log.Truncate(head); err != nil {
		return err
	}
	if _, err := log.Seek(0, io.SeekEnd); err != nil { // on Windows, a log is not opened for appending
		return err
	}
	_, err = log.Write(append([]byte(mark), last...))
	return err
}
