package gradetest

import (
	"path/filepath"

	"paxbank/client/grade/disk"
)

// Intercept passes all changes below a directory to f, until stop is called. The simulator kills gradings there.
func Intercept(dir string, f disk.Interceptor) (stop func()) {
	prefix := dir + string(filepath.Separator)
	disk.Interceptors.Store(prefix, f)
	return func() { disk.Interceptors.Delete(prefix) }
}
