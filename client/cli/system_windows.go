package cli

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/sys/windows"
)

// prepare makes the console understand escape sequences, as other terminals do.
func prepare(consoles ...*os.File) {
	for _, f := range consoles {
		var mode uint32
		console := windows.Handle(f.Fd())
		if windows.GetConsoleMode(console, &mode) == nil { // else it is a file or a pipe
			_ = windows.SetConsoleMode(console, mode|windows.ENABLE_VIRTUAL_TERMINAL_PROCESSING)
		}
	}
}

// arguments replaces patterns such as steps/*.csv by the names of the files, as shells of other
// systems do. A pattern that no file matches stays.
func arguments(args []string) []string {
	var all []string
	for _, a := range args {
		var files []string
		if strings.ContainsAny(a, "*?") && !strings.HasPrefix(a, "-") {
			files, _ = filepath.Glob(a) // not a pattern
		}
		if files == nil {
			files = []string{a}
		}
		all = append(all, files...)
	}
	return all
}

// isClosedPipe reports whether the reader of a pipe has ended.
func isClosedPipe(err error) bool {
	var code syscall.Errno
	return errors.As(err, &code) && slices.Contains([]syscall.Errno{windows.ERROR_NO_DATA, windows.ERROR_BROKEN_PIPE, windows.ERROR_PIPE_NOT_CONNECTED}, code)
}

// ownedByOther is not known here. The directories above a user's are not writable by others.
func ownedByOther(string) bool { return false }
