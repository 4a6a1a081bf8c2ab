//go:build !linux

package operator

import (
	"io/fs"
	"os"
	"time"
)

// These stand in for the functions of system_linux.go, which look into terminals and at the times of files. Each says
// that it knows or can do nothing: no end-of-file key, no unread input, no time of a last read, and no mode to restore.

func handOverKey(*os.File) (key string, known bool) { return "", false }
func hasUnreadInput(*os.File) bool                  { return false }
func accessed(fs.FileInfo) time.Time                { return time.Time{} }
func stopEditing(*os.File) (restore func())         { return nil }
