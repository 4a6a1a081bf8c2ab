package downloadproxy

import (
	"bytes"
	"cmp"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/hex"
	"hash"
	"io"
	"os"
	"strings"

	"paxbank/internal/lazy/regexp"

	"golang.org/x/mod/modfile"
)

// check is how sure it is that a file is whole, and the one that was asked for.
type check string

const (
	unchecked check = ""
	// A doubtful file serves only the build that has asked for it, and is asked for again whenever the proxy may fetch.
	doubtful check = "doubtful"
	// A plausible file has its length and is of its kind. It serves the class, and is asked for again if a build fails.
	plausible check = "plausible"
	// A proven file has the hash that the registry gives for it, or proves itself.
	proven check = "proven"
)

// evidence is what is known of a file besides its content.
type evidence struct {
	digest      digest // that it must have
	checksum    digest // that it should have. Maven only warns of a wrong one, so repositories have some.
	hasEnd      bool   // a cut would have been noticed
	contentType string
}

var errPage = badAnswer("the registry answers with a web page, such as that of a sign-in, and not with the file")

// check decides about the file of a route. It fails for one that no build should get.
func (to route) check(f *os.File, known evidence) (check, error) {
	if known.digest.matches(f) || known.checksum.matches(f) {
		return proven, nil
	}
	hasDigest, hasChecksum := known.digest != digest{}, known.checksum != digest{}
	malformed := to.kind.validate(contentOf(f), to.rest)
	if to.kind == goModule && !known.hasEnd && !bytes.HasSuffix(textOf(contentOf(f)), []byte("\n")) {
		malformed = io.ErrUnexpectedEOF
	}
	isPage := pageStart.Match(headOf(contentOf(f)))
	switch {
	case isPage && (hasDigest || malformed != nil || to.kind == dataFile):
		return unchecked, errPage
	case hasDigest:
		return unchecked, badAnswer("the file does not have the %s hash that its index gives", known.digest.algorithm)
	case malformed != nil && to.protocol != Other: // there, a name need not tell the kind
		return unchecked, badAnswer("the answer is no whole %s", to.kind)
	case malformed != nil, hasChecksum, to.kind.isSuspect(f, known, isPage):
		return doubtful, nil
	case to.provesItself():
		return proven, nil
	}
	return plausible, nil
}

// provesItself reports whether a well-formed file needs no second download. A Go module has its own name in it.
// The archives of `downloads`, such as Gradle, are too large to fetch for every failed build.
func (to route) provesItself() bool {
	return to.kind == goArchive || to.protocol == Other && (to.kind == zipFile || to.kind == gzipFile)
}

// isSuspect reports whether a file that has no fault of its kind may still be cut off, or be some excuse.
func (k kind) isSuspect(f *os.File, known evidence, isPage bool) bool {
	switch k {
	case dataFile, anyFile:
		return !known.hasEnd || isPage || sizeOf(f) == 0 || strings.HasPrefix(known.contentType, "text/html")
	case goModule:
		return !known.hasEnd || modfile.ModulePath(textOf(contentOf(f))) == "" // a few old ones have none
	case pypiIndex:
		return !known.hasEnd && !isJSON(headOf(contentOf(f)))
	case pageFile, goVersions, cargoIndex, pythonMetadata, checksumFile:
		return !known.hasEnd
	}
	return false
}

// headSize is how much of a file tells what it is, in bytes.
const headSize = 1024

func headOf(r io.Reader) []byte {
	head, _ := io.ReadAll(io.LimitReader(r, headSize)) // then it is of no kind
	return head
}

var pageStart = regexp.MustCompile(
	`(?is)^(\x{feff}|\s|<\?xml[^>]*>|<!--.*?-->)*<(!doctype html|html|head|body|title|meta|script|h1)[\s>]`)

// digest is a hash of a file. The zero value is none.
type digest struct{ algorithm, hex string }

var algorithms = map[string]func() hash.Hash{
	"sha512": sha512.New, "sha384": sha512.New384, "sha256": sha256.New, "sha1": sha1.New, "md5": md5.New,
}

// hexDigest returns none for a malformed sum. REQUIRES: the algorithm is known.
func hexDigest(algorithm, sum string) digest {
	decoded, err := hex.DecodeString(sum)
	if err != nil || sum == "" || len(decoded) != algorithms[algorithm]().Size() {
		return digest{}
	}
	return digest{algorithm, hex.EncodeToString(decoded)}
}

func strongest(hashes map[string]string) (d digest) {
	for _, algorithm := range []string{"sha512", "sha384", "sha256", "sha1", "md5"} {
		d = cmp.Or(d, hexDigest(algorithm, hashes[algorithm]))
	}
	return d
}

func (d digest) matches(f *os.File) bool {
	if d == (digest{}) {
		return false
	}
	sum := algorithms[d.algorithm]()
	_, err := io.Copy(sum, contentOf(f))
	return err == nil && hex.EncodeToString(sum.Sum(nil)) == d.hex
}
