package invoked

import (
	"os"
	"path/filepath"
)

// Path returns a path as messages show it: relative to the working directory where that is possible, such as
// "../results".
func Path(path string) string {
	workingDir, err := os.Getwd()
	if err != nil || !filepath.IsAbs(path) {
		return path
	}

	relative, err := filepath.Rel(workingDir, path)
	if err != nil {
		return path
	}
	return relative
}
