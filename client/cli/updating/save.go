package updating

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"paxbank/client/support/textfmt"
	"paxbank/internal/atomicfile"
)

// Save gives an expected file a new text. It first copies the old file into a directory, and returns that copy, or ""
// for a new file.
//
// The file is written in place, which keeps its owner, group, permissions and links. A rename would lose these. If the
// writing is cut short, the copy is already on the disk.
func Save(path string, text []byte, backups string, now time.Time) (backup string, err error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		if err = atomicfile.WriteBytes(path, 0o666, text); err == nil {
			return "", nil
		}
	}
	if err != nil {
		return "", fmt.Errorf("%s cannot be written, and was not changed: %w", path, textfmt.Reason(err))
	}
	defer file.Close() // overwrite has synced it

	if backup, err = copyInto(backups, file, now); err != nil {
		return "", fmt.Errorf("%s was not changed, because %s cannot take a copy of it: %w (choose another directory with --results)",
			path, backups, textfmt.Reason(err))
	}
	if err := overwrite(file, text); err != nil {
		return "", fmt.Errorf("%s cannot be written: %w. The old file is kept as %s", path, textfmt.Reason(err), backup)
	}
	return backup, nil
}

func overwrite(file *os.File, text []byte) error {
	if _, err := file.WriteAt(text, 0); err != nil {
		return err
	}
	return cmp.Or(file.Truncate(int64(len(text))), file.Sync())
}

// copyInto copies a file into a directory, under a new name with the time: t.expected.20270104T081500Z.csv. The copy
// gets the permissions of the file, since a class may not be meant to read it.
func copyInto(dir string, file *os.File, now time.Time) (string, error) {
	info, err := file.Stat()
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}

	extension := filepath.Ext(info.Name())
	stem := filepath.Join(dir, strings.TrimSuffix(info.Name(), extension)+"."+now.UTC().Format("20060102T150405Z"))
	create := func(path string) (*os.File, error) {
		return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, info.Mode().Perm())
	}
	backup, err := create(stem + extension)
	for n := 2; errors.Is(err, fs.ErrExist); n++ {
		backup, err = create(fmt.Sprintf("%s-%d%s", stem, n, extension))
	}
	if err != nil {
		return "", err
	}

	_, err = io.Copy(backup, file)
	return backup.Name(), cmp.Or(err, backup.Sync(), backup.Close())
}
