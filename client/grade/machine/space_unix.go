//go:build linux || darwin

package machine

import "syscall"

// ReadSpace returns the state of the disk that has a directory.
func ReadSpace(dir string) Space {
	var disk syscall.Statfs_t
	if syscall.Statfs(dir, &disk) != nil {
		return Space{}
	}
	s := Space{Size: int64(disk.Blocks) * int64(disk.Bsize), Free: int64(disk.Bavail) * int64(disk.Bsize)}
	if outOfInodes := disk.Files > 0 && disk.Ffree == 0; outOfInodes {
		s.Free = 0
	}
	return s
}
