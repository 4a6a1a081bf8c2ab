package intake

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"compress/bzip2"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"
	"time"

	"paxbank/client/support/textfmt"
)

// member is an entry of an archive. The content of a link is its target.
type member struct {
	name     string // clean, with slashes, in UTF-8; it may still lead outside
	mode     fs.FileMode
	size     int64
	modified time.Time // or zero
	hardLink bool
	seekable bool // open works after the walk
	// unreadable is set if the content cannot be read, which is known before it is opened.
	unreadable error
	open       func() (io.ReadCloser, error)
}

var (
	errFormat    = errors.New("it is damaged, or not a zip, tar, tar.gz or tar.bz2 archive")
	errEncrypted = errors.New("it is protected by a password")
)

// walkArchive calls each for every member. The format is taken from the content, since people rename archives.
func walkArchive(file string, each func(member) error) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	return walkOpen(f, each)
}

// walkOpen is walkArchive for an open file. The members of a zip can be opened until the file is closed, those of
// a tar only during the call.
func walkOpen(f *os.File, each func(member) error) error {
	in := bufio.NewReaderSize(f, 1<<16)
	head, _ := in.Peek(512) // a shorter file matches less
	switch {
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		plain, err := gzip.NewReader(in)
		if err != nil {
			return errFormat
		}
		return walkTar(plain, each)
	case bytes.HasPrefix(head, []byte("BZh")):
		return walkTar(bzip2.NewReader(in), each)
	case len(head) == 512 && string(head[257:262]) == "ustar":
		return walkTar(in, each)
	}
	return walkZip(f, each)
}

func walkZip(f *os.File, each func(member) error) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	archive, err := zip.NewReader(f, info.Size())
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) {
		return errFormat
	}
	for _, file := range archive.File {
		// Names without UTF-8 are in code page 437 (APPNOTE, appendix D). PowerShell 5 writes backslashes.
		name := strings.ReplaceAll(zipName(file.Name), `\`, "/")
		m := member{name: path.Clean(name), mode: file.Mode(), size: int64(min(file.UncompressedSize64, 1<<60)), modified: file.Modified, open: file.Open, seekable: true}
		if strings.HasSuffix(name, "/") {
			m.mode = fs.ModeDir
		}
		if m.unreadable = unreadable(file); m.unreadable != nil {
			m.open = func() (io.ReadCloser, error) { return nil, m.unreadable }
		}
		if err := each(m); err != nil {
			return err
		}
	}
	return nil
}

// methods are the names of the compression methods that are not read (APPNOTE 4.4.5). Windows Explorer uses
// Deflate64 for large archives.
var methods = map[uint16]string{9: "Deflate64", 12: "bzip2", 14: "LZMA", 93: "Zstandard", 95: "xz", 98: "PPMd"}

func unreadable(file *zip.File) error {
	switch {
	case file.Flags&1 != 0:
		return errEncrypted
	case file.Method == zip.Store || file.Method == zip.Deflate:
		return nil
	}
	method := cmp.Or(methods[file.Method], fmt.Sprint("method ", file.Method))
	return fmt.Errorf("it is compressed with %s, which paxbank cannot read", method)
}

func walkTar(r io.Reader, each func(member) error) error {
	// Skipping a member means reading it, so even a listing needs a limit.
	const overhead = 512
	left := int64(maxDownloadBytes)
	for archive := tar.NewReader(r); ; {
		h, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil && !errors.Is(err, tar.ErrInsecurePath):
			return errFormat
		case h.Size > left-overhead:
			return fmt.Errorf("%w: the limit is %s", ErrTooLarge, textfmt.Size(maxDownloadBytes))
		}
		left -= max(h.Size, 0) + overhead
		if h.Typeflag == tar.TypeXGlobalHeader { // git archive stores the commit there
			continue
		}
		var content io.Reader = archive
		if h.Linkname != "" {
			content = strings.NewReader(fileName(h.Linkname))
		}
		err = each(member{
			name: path.Clean(fileName(h.Name)), mode: h.FileInfo().Mode(), size: max(h.Size, 0), hardLink: h.Typeflag == tar.TypeLink,
			modified: h.ModTime, open: func() (io.ReadCloser, error) { return io.NopCloser(content), nil },
		})
		if err != nil {
			return err
		}
	}
}
