package downloadproxy

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"net/url"
	"path"
	"strings"

	"paxbank/internal/lazy/regexp"

	"golang.org/x/net/html"
)

// An index may have hundreds of megabytes, so it is read one entry at a time. Only what the registry writes is read:
// the rest, such as a home page, is chosen by the author of a package.

// entry is a file in an index, with the fields of PEP 691.
type entry struct {
	Filename       string            `json:"filename"`
	URL            string            `json:"url"`
	Hashes         map[string]string `json:"hashes"`
	RequiresPython string            `json:"requires-python,omitempty"`
	Yanked         any               `json:"yanked,omitempty"`        // false, true or a reason
	Metadata       any               `json:"core-metadata,omitempty"` // false, true or hashes

	crate, version string
}

func (e entry) metadataDigest() digest {
	hashes, _ := e.Metadata.(map[string]any)
	sum, _ := hashes["sha256"].(string)
	return hexDigest("sha256", sum)
}

var errNoIndex = errors.New("it lists no packages")

// readIndex visits the entries of an index. It fails unless the content is a whole index of that kind.
func readIndex(k kind, content io.Reader, visit func(entry)) error {
	r := bufio.NewReader(content)
	head, _ := r.Peek(headSize) // it may be shorter
	switch {
	case k == cargoIndex:
		return readCrates(r, visit)
	case k == npmIndex:
		return readCollection(r, "versions", func(v npmVersion) { visit(v.entry()) })
	case isJSON(head):
		return readCollection(r, "files", visit)
	}
	return readAnchors(r, visit)
}

func isJSON(head []byte) bool { return bytes.HasPrefix(bytes.TrimSpace(head), []byte("{")) }

// readCollection visits the values of one list or object in a JSON object. A package whose versions were all withdrawn
// has only a name.
func readCollection[T any](r io.Reader, field string, visit func(T)) error {
	d := json.NewDecoder(r)
	isIndex := false
	err := eachMember(d, func(name string) error {
		isIndex = isIndex || name == field || name == "name"
		if name != field {
			return d.Decode(new(json.RawMessage))
		}
		return eachMember(d, func(string) error {
			var value T
			err := d.Decode(&value)
			if _, isOdd := errors.AsType[*json.UnmarshalTypeError](err); err != nil && !isOdd {
				return err
			}
			visit(value)
			return nil
		})
	})
	if err == nil && !isIndex {
		return errNoIndex
	}
	return err
}

// eachMember calls read before each value of the next object or list.
func eachMember(d *json.Decoder, read func(name string) error) error {
	opening, err := d.Token()
	if _, opens := opening.(json.Delim); !opens {
		return err
	}
	for d.More() {
		var key json.Token
		if opening == json.Delim('{') {
			if key, err = d.Token(); err != nil {
				return err
			}
		}
		name, _ := key.(string)
		if err := read(name); err != nil {
			return err
		}
	}
	_, err = d.Token()
	return err
}

type npmVersion struct {
	Dist struct{ Tarball, Integrity, Shasum string }
}

func (v npmVersion) entry() entry {
	e := entry{URL: v.Dist.Tarball, Hashes: map[string]string{"sha1": v.Dist.Shasum}}
	for hash := range strings.FieldsSeq(v.Dist.Integrity) {
		algorithm, encoded, _ := strings.Cut(hash, "-")
		sum, _ := base64.StdEncoding.DecodeString(encoded) // a part is no digest
		e.Hashes[algorithm] = hex.EncodeToString(sum)
	}
	return e
}

// indexTitle tells the page of a project without files from the page of some proxy.
var indexTitle = regexp.MustCompile(`(?i)links for|index of|listing for|simple index|pypi:repository-version`)

// maxToken bounds a tag or a text of a page, in bytes.
const maxToken = 1 << 20

// readAnchors reads a page of PEP 503.
func readAnchors(page io.Reader, visit func(entry)) error {
	tokens := html.NewTokenizer(page)
	tokens.SetMaxBuf(maxToken)
	isIndex, hasText, hasEnd := false, false, false
	for tokens.Next() != html.ErrorToken {
		isIndex = isIndex || indexTitle.Match(tokens.Raw())
		token := tokens.Token()
		hasText = hasText || token.Type == html.TextToken && strings.TrimSpace(token.Data) != ""
		hasEnd = hasEnd || token.Type == html.EndTagToken && token.Data == "body"
		if token.Type != html.TextToken && token.Data == "a" && token.Attr != nil {
			e := anchorEntry(token.Attr)
			isIndex = isIndex || len(e.Hashes) > 0 || distributionName.MatchString(e.Filename)
			visit(e)
		}
	}
	if !errors.Is(tokens.Err(), io.EOF) {
		return tokens.Err()
	}
	if isEmptyList := hasEnd && !hasText; !isIndex && !isEmptyList {
		return errNoIndex
	}
	return nil
}

func anchorEntry(attributes []html.Attribute) entry {
	e := entry{Hashes: map[string]string{}}
	for _, a := range attributes {
		switch a.Key {
		case "href":
			address, fragment, _ := strings.Cut(a.Val, "#")
			file, _, _ := strings.Cut(address, "?")
			e.URL = address
			e.Filename, _ = url.PathUnescape(path.Base(file)) // then it is no package
			if algorithm, sum, _ := strings.Cut(fragment, "="); algorithms[algorithm] != nil {
				e.Hashes[algorithm] = sum
			}
		case "data-requires-python":
			e.RequiresPython = a.Val
		case "data-yanked":
			e.Yanked = cmp.Or(a.Val, "yanked")
		case "data-core-metadata", "data-dist-info-metadata":
			e.Metadata = a.Val != "false"
			if algorithm, sum, ok := strings.Cut(a.Val, "="); ok {
				e.Metadata = map[string]any{algorithm: sum}
			}
		}
	}
	return e
}

// readCrates reads a file of Cargo's sparse index, which has a line for each version.
func readCrates(r io.Reader, visit func(entry)) error {
	for d := json.NewDecoder(r); ; {
		var line struct{ Name, Vers, Cksum string }
		if err := d.Decode(&line); err != nil {
			return err
		}
		if line.Vers == "" {
			return errNoIndex
		}
		visit(entry{crate: line.Name, version: line.Vers, Hashes: map[string]string{"sha256": line.Cksum}})
		if !d.More() {
			return nil
		}
	}
}

// cargoConfig is the file in which an index of Cargo says where its crates are.
const cargoConfig = "/config.json"

type downloadSetting struct {
	DL string `json:"dl"`
}

func readDownloadSetting(config io.Reader) (s downloadSetting) {
	_ = json.NewDecoder(io.LimitReader(config, maxToken)).Decode(&s) // then it has none
	return s
}

// onlyDownloadSetting shortens a cargoConfig, whose rest may tell Cargo to ask for a login.
func onlyDownloadSetting(config io.Reader) io.Reader {
	text, _ := json.Marshal(readDownloadSetting(config)) // it is plain data
	return bytes.NewReader(text)
}

// crateTemplate returns the URL of a crate by a cargoConfig, with markers such as {crate}, or "".
func crateTemplate(config io.Reader) string {
	template := readDownloadSetting(config).DL
	if template == "" || strings.Contains(template, "{") {
		return template
	}
	return strings.TrimSuffix(template, "/") + "/{crate}/{version}/download"
}

// crateURL fills in a template. Crates whose URL has further markers are checked by their kind.
func crateURL(template string, e entry) string {
	markers := strings.NewReplacer("{crate}", e.crate, "{version}", e.version, "{sha256-checksum}", e.Hashes["sha256"])
	return markers.Replace(template)
}
