package userfile

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// WrittenFile has checksums of what paxbank has written to the files beside it. They show what a person has changed.
const WrittenFile = ".written"

// Written has the checksums of a directory, by the name of the file.
type Written map[string][]string

// ReadWritten returns the checksums of a directory. Missing or damaged ones only lead to further copies.
func ReadWritten(dir string) Written {
	var sums Written
	data, _ := os.ReadFile(filepath.Join(dir, WrittenFile))
	if json.Unmarshal(data, &sums) != nil || sums == nil {
		return Written{}
	}
	return sums
}

// Has reports whether paxbank has given a file this content.
func (w Written) Has(name string, content []byte) bool {
	return slices.Contains(w[name], Checksum(content))
}

// Checksum returns the entry of Written for a content.
func Checksum(content []byte) string { return fmt.Sprintf("%x", sha256.Sum256(content)) }

// Store replaces the checksums of a directory. It does not wait for the disk, since their loss only leads to copies.
func (w Written) Store(dir string) error {
	path := filepath.Join(dir, WrittenFile)
	_ = os.Remove(path) // not written in place, because it may be a link
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	return cmp.Or(json.NewEncoder(file).Encode(w), file.Close())
}
