package sandbox

import "os"

// MakeScratch is os.MkdirTemp for the programs of a submission, which may run as another user and must enter it.
func MakeScratch(dir, prefix string) (string, error) {
	made, err := os.MkdirTemp(dir, prefix)
	if err != nil {
		return "", err
	}
	return made, os.Chmod(made, 0o711)
}
