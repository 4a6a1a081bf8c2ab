// Package atomicfile replaces files so that a reader, or a restart after a crash, finds either the old
// content or all of the new one.
package atomicfile

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
)

// Write streams the new content to a temporary file beside path, syncs it and renames it. A symbolic
// link at path is replaced, not followed. The umask applies to mode. After an error the old file is unchanged.
func Write(path string, mode fs.FileMode, write func(io.Writer) error) error {
	return Fill(path, mode, func(f *os.File) error {
		w := bufio.NewWriterSize(f, 1<<16)
		if err := write(w); err != nil {
			return err
		}
		return w.Flush()
	})
}

// Fill is Write for a caller that needs the temporary file itself, as to set its owner.
func Fill(path string, mode fs.FileMode, fill func(*os.File) error) (err error) {
	temporary := filepath.Join(filepath.Dir(path), fmt.Sprintf(".%s.%d", filepath.Base(path), rand.Uint32()))
	f, err := os.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			f.Close()
			os.Remove(f.Name())
		}
	}()
	if err := fill(f); err != nil {
		return err
	}
	if err := cmp.Or(f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}

// WriteBytes is Write for content that is in memory.
func WriteBytes(path string, mode fs.FileMode, data []byte) error {
	return Write(path, mode, func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	})
}
