package launch

import "golang.org/x/sys/windows"

// errDiskFull is the error of a write to a full disk.
const errDiskFull = windows.ERROR_DISK_FULL
