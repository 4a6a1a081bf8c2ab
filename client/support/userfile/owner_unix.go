//go:build unix

package userfile

import (
	"io/fs"
	"os"
	"runtime"
	"syscall"
)

// adoptOwner gives a file the group of another, and its owner if this user may.
func adoptOwner(file *os.File, like fs.FileInfo) error {
	own, err := file.Stat()
	if err != nil {
		return err
	}
	_ = file.Chown(int(like.Sys().(*syscall.Stat_t).Uid), -1) // only root can give a file away
	if group(own) == group(like) {
		return nil
	}
	return file.Chown(-1, group(like))
}

func group(file fs.FileInfo) int { return int(file.Sys().(*syscall.Stat_t).Gid) }

// sharesGroup reports whether a file has the group that new files get in a directory.
func sharesGroup(file, dir fs.FileInfo) bool {
	if inherits := runtime.GOOS != "linux" || dir.Mode()&fs.ModeSetgid != 0; inherits {
		return group(file) == group(dir)
	}
	return group(file) == os.Getegid()
}
