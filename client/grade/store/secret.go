package store

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/grade/disk"
	"paxbank/internal/atomicfile"
)

// secretFile is next to the gradebook and readable only by staff: with the secret,
// pseudonyms can be resolved to names.
const secretFile = "secret"

const secretBytes = 32

// Secret reads the secret of a class, or creates one.
func Secret(dir string) ([]byte, error) {
	path := filepath.Join(dir, secretFile)
	secret, err := os.ReadFile(path)
	switch {
	case err == nil && len(secret) != secretBytes:
		return nil, fmt.Errorf("%s has %d bytes instead of %d: restore it, or remove it for new pseudonyms", path, len(secret), secretBytes)
	case err == nil:
		return secret, nil
	case !errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("the secret of the class %s cannot be read: %w", path, disk.Reason(err))
	}
	secret = make([]byte, secretBytes)
	rand.Read(secret)
	// Shards of a class may do this at the same time: the first secret stays.
	own := filepath.Join(dir, "."+secretFile+"."+rand.Text())
	if err := atomicfile.WriteBytes(own, disk.Private, secret); err != nil {
		return nil, fmt.Errorf("the secret of the class cannot be written: %w", disk.Reason(err))
	}
	defer os.Remove(own)
	switch err := disk.Change(path, func() error { return os.Link(own, path) }); {
	case errors.Is(err, fs.ErrExist):
		return Secret(dir)
	case err != nil: // a file system without links
		return secret, disk.Rename(own, path)
	}
	return secret, nil
}

// sign returns the HMAC-SHA256 (RFC 2104) of the text.
func sign(secret []byte, text string) []byte {
	mac := hmac.New(sha256.New, secret)
	io.WriteString(mac, text) // never fails; see package hash
	return mac.Sum(nil)
}

// pseudonymLetters is the length in base 32: 40 bits make collisions unlikely even in
// large classes.
const pseudonymLetters = 8

// Pseudonym returns the pseudonym of a submission. It stays the same for the class.
func Pseudonym(secret []byte, submission string) string {
	return strings.ToLower(base32.StdEncoding.EncodeToString(sign(secret, "name\x00"+submission))[:pseudonymLetters])
}

// SeedOf derives the seed of a run from the secret of the class. Students cannot predict
// it, and a repeated run has the same seed.
func SeedOf(secret []byte, submission, section string, run int) uint64 {
	sum := sign(secret, fmt.Sprintf("seed\x00%s\x00%s\x00%d", submission, section, run))
	return binary.BigEndian.Uint64(sum)
}
