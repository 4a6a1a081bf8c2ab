package downloadproxy

import (
	"archive/zip"
	"bufio"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"encoding/xml"
	"errors"
	"io"
	"net/url"
	"path"
	"strings"

	"paxbank/internal/lazy/regexp"

	"golang.org/x/mod/modfile"
	"golang.org/x/text/runes"
	"golang.org/x/text/transform"

	"paxbank/internal/textfile"
)

// kind is what a file has to be, by its URL. Its value names it in messages.
type kind string

const (
	anyFile        kind = "file"
	dataFile       kind = "data file" // anything but a web page
	pageFile       kind = "web page"
	zipFile        kind = "zip archive"
	gzipFile       kind = "gzip archive"
	jsonFile       kind = "JSON file"
	checksumFile   kind = "checksum"
	mavenFile      kind = "file of Maven"
	goArchive      kind = "archive of that Go module"
	goModule       kind = "go.mod"
	goInfo         kind = "description of a version"
	goVersions     kind = "list of versions"
	pythonMetadata kind = "description of a package"
	pypiIndex      kind = "index of Python packages"
	npmIndex       kind = "index of npm"
	cargoIndex     kind = "index of crates"
	cargoSettings  kind = "config.json of Cargo"
)

var kindsByExtension = map[string]kind{
	"": anyFile, ".html": pageFile, ".htm": pageFile, ".pom": mavenFile, ".module": jsonFile,
	".zip": zipFile, ".jar": zipFile, ".war": zipFile, ".aar": zipFile, ".whl": zipFile,
	".gz": gzipFile, ".tgz": gzipFile, ".crate": gzipFile, metadataSuffix: pythonMetadata,
	".md5": checksumFile, ".sha1": checksumFile, ".sha256": checksumFile, ".sha512": checksumFile,
}

func kindByName(address string) kind {
	file, _, _ := strings.Cut(address, "?")
	switch {
	case strings.HasSuffix(file, "/"):
		return pageFile
	case path.Base(file) == "maven-metadata.xml":
		return mavenFile
	}
	return cmp.Or(kindsByExtension[path.Ext(file)], dataFile)
}

// kindsByPath has the files whose kind depends on the registry. The first match decides.
var kindsByPath = []struct {
	protocol Protocol
	path     *regexp.Regexp
	kind     kind
}{
	{Go, regexp.MustCompile(`/@v/.+\.zip$`), goArchive},
	{Go, regexp.MustCompile(`/@v/.+\.mod$`), goModule},
	{Go, regexp.MustCompile(`/(@v/.+\.info|@latest)$`), goInfo},
	{Go, regexp.MustCompile(`/@v/list$`), goVersions},
	{Npm, regexp.MustCompile(`\.tgz$`), gzipFile},
	{Npm, regexp.MustCompile(`^/(@[^/%]+/)?[^/]+/?$`), npmIndex},
	{Npm, regexp.MustCompile(`^/.`), jsonFile},
	{PyPI, regexp.MustCompile(`^/[^/]+/?$`), pypiIndex},
	{Cargo, regexp.MustCompile(`^` + regexp.QuoteMeta(cargoConfig) + `$`), cargoSettings},
	{Cargo, regexp.MustCompile(`^/([12]|3/.|../..)/[^/]+$`), cargoIndex},
}

// kindOf returns the kind of a URL, whose rest lies below a registry.
func (p Protocol) kindOf(address, rest string) kind {
	for _, row := range kindsByPath {
		if row.protocol == p && row.path.MatchString(rest) {
			return row.kind
		}
	}
	return kindByName(address)
}

// namesFiles reports whether a file has links that a build will follow.
func (k kind) namesFiles() bool {
	return k == pypiIndex || k == npmIndex || k == cargoIndex || k == cargoSettings
}

// headForms match the start of the kinds that have no end to check.
var headForms = map[kind]*regexp.Regexp{
	checksumFile:   regexp.MustCompile(`^[^<{]*[[:xdigit:]]{32}`),
	goVersions:     regexp.MustCompile(`^\s*(v\d|$)`),
	goModule:       regexp.MustCompile(`^\s*([^<{\s]|$)`),
	pythonMetadata: regexp.MustCompile(`(?im)^(Metadata-Version|Name):`),
}

var errOtherKind = errors.New("it is of another kind")

func unless(isOfKind bool) error {
	if isOfKind {
		return nil
	}
	return errOtherKind
}

// validate fails for a content that is cut off or of another kind. rest is its path below the registry.
func (k kind) validate(content *io.SectionReader, rest string) error {
	switch k {
	case zipFile:
		return validateZip(content, "")
	case goArchive:
		name, _ := url.PathUnescape(strings.TrimSuffix(rest[1:], ".zip")) // it is normal
		return validateZip(content, strings.NewReplacer("/@v/", "@", "!", "").Replace(name)+"/")
	case gzipFile:
		return validateGzip(content)
	case mavenFile:
		return validateMaven(content)
	case jsonFile:
		d := json.NewDecoder(content)
		return eachMember(d, func(string) error { return d.Decode(new(json.RawMessage)) })
	case goModule:
		text := textOf(content)
		_, err := modfile.ParseLax("go.mod", text, nil)
		return errors.Join(err, unless(headForms[k].Match(text)))
	case goInfo:
		var info struct{ Version string }
		err := json.NewDecoder(io.LimitReader(content, maxToken)).Decode(&info)
		return unless(err == nil && info.Version != "")
	case cargoSettings:
		return unless(crateTemplate(content) != "")
	case pypiIndex, npmIndex, cargoIndex:
		return readIndex(k, content, func(entry) {})
	}
	return unless(headForms[k] == nil || headForms[k].Match(headOf(content)))
}

// maxGrowth bounds how much of an archive is unpacked for its checksums, as a multiple of its size.
const maxGrowth = 20

// validateZip checks the entries of an archive, whose names in lower case must have a prefix.
func validateZip(content *io.SectionReader, prefix string) error {
	archive, err := zip.NewReader(content, content.Size())
	if err != nil {
		return err
	}
	unpacked := &io.LimitedReader{N: maxGrowth * content.Size()}
	for _, file := range archive.File {
		if !strings.HasPrefix(strings.ToLower(file.Name), prefix) {
			return errOtherKind
		}
		r, err := file.Open()
		if errors.Is(err, zip.ErrAlgorithm) {
			continue
		}
		if err != nil {
			return err
		}
		unpacked.R = r
		_, err = io.Copy(io.Discard, unpacked)
		if err := errors.Join(err, r.Close()); err != nil {
			return err
		}
	}
	return nil
}

func validateGzip(content *io.SectionReader) error {
	r, err := gzip.NewReader(content)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, io.LimitReader(r, maxToken+maxGrowth*content.Size()))
	if errors.Is(err, gzip.ErrHeader) { // padding after its end
		return nil
	}
	return err
}

// validateMaven checks that a POM or a list of versions has its root element, and ends it. Like Maven, it does not
// mind unknown entities and encodings.
func validateMaven(content io.Reader) error {
	text := transform.NewReader(textfile.NewReader(content), runes.ReplaceIllFormed())
	d := xml.NewDecoder(bufio.NewReader(text))
	d.Strict = false
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	for {
		token, err := d.Token()
		if err != nil {
			return err
		}
		if root, ok := token.(xml.StartElement); ok {
			name := root.Name.Local
			return errors.Join(unless(name == "project" || name == "model" || name == "metadata"), d.Skip())
		}
	}
}

// textOf reads a small file.
func textOf(content io.Reader) []byte {
	text, _ := io.ReadAll(io.LimitReader(content, maxToken)) // then it is of no kind
	return text
}
