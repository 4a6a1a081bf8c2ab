package downloadproxy

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"html"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"paxbank/internal/lazy/regexp"
)

// A mirror may repeat a login in what it sends. Two rules keep it from builds, logs and the store: a URL loses
// the name and password before its host, and anywhere else a known secret is replaced by a placeholder.

// secrets are the texts that would give away the logins of some sources.
type secrets []string

func secretsOf(sources []Source) (all secrets) {
	for _, s := range sources {
		token := s.Authorization[strings.LastIndex(s.Authorization, " ")+1:]
		login, err := base64.StdEncoding.DecodeString(token)
		if err != nil || !strings.HasPrefix(s.Authorization, "Basic ") {
			all = append(all, token, base64.RawStdEncoding.EncodeToString([]byte(token)))
			continue
		}
		name, password, _ := strings.Cut(string(login), ":")
		if password == "" || password == "x-oauth-basic" { // the name is a token
			password = name
		}
		all = append(all, string(login), password)
		for _, encoding := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
			all = append(all, encoding.EncodeToString(login), encoding.EncodeToString([]byte(password)))
		}
	}
	return slices.DeleteFunc(all, occursByChance)
}

// occursByChance reports whether a secret is like "test" or "password". Replacing that would damage indexes, and
// the damage would show the secret.
func occursByChance(secret string) bool {
	const shortest, shortestWord = 7, 12
	isWord := strings.TrimFunc(secret, unicode.IsLower) == "" || strings.TrimFunc(secret, unicode.IsDigit) == ""
	return len(secret) < shortest || isWord && len(secret) < shortestWord
}

func placeholder(i int) string { return fmt.Sprintf("paxbank-login-%d-", i) }

// hide returns a text without logins.
func (s secrets) hide(text string) string {
	var out strings.Builder
	filter := s.filter(&out, true)
	_, _ = io.WriteString(filter, text) // a Builder does not fail
	_ = filter.Close()
	return out.String()
}

// restore puts the secrets back into a link of an index.
func (s secrets) restore(link string) string {
	for i, secret := range s {
		link = strings.ReplaceAll(link, placeholder(i), strings.ReplaceAll(url.QueryEscape(secret), "+", "%20"))
	}
	return link
}

var errHasLogin = refusal(Failed, "the file contains the login of its server; use a login that no file repeats")

// loginFilter passes a stream on without logins. It holds back only what may be the beginning of one.
type loginFilter struct {
	to      io.Writer
	secrets secrets
	// mayEdit is false for a package, which passes unchanged or fails with errHasLogin.
	mayEdit bool
	begins  [256]bool // the bytes at which a login may begin
	held    []byte
}

func (s secrets) filter(to io.Writer, mayEdit bool) *loginFilter {
	f := &loginFilter{to: to, secrets: s, mayEdit: mayEdit}
	begins := ""
	if mayEdit {
		begins = `hH"'=`
	}
	for _, secret := range s {
		begins += secret[:1] + escapeMarks
	}
	for _, b := range []byte(begins) {
		f.begins[b] = true
	}
	return f
}

func (f *loginFilter) Write(p []byte) (int, error) {
	f.held = append(f.held, p...)
	return len(p), f.pass(false)
}

// Close passes on what was held back.
func (f *loginFilter) Close() error { return f.pass(true) }

func (f *loginFilter) pass(isEnd bool) error {
	var edited []byte
	from, at := 0, 0
	for at < len(f.held) {
		if !f.begins[f.held[at]] {
			at++
			continue
		}
		c := cursor{text: f.held[at:]}
		replacement, found := f.match(&c)
		if c.needsMore && !isEnd {
			break
		}
		if !found {
			at++
			continue
		}
		if !f.mayEdit {
			return errHasLogin
		}
		edited = append(append(edited, f.held[from:at]...), replacement...)
		at += c.at
		from = at
	}
	out := f.held[from:at]
	if edited != nil {
		out = append(edited, out...)
	}
	_, err := f.to.Write(out)
	f.held = append(f.held[:0], f.held[at:]...)
	return err
}

// urlStarts are what stands before the host of a link. Other schemes have names that are no secret, as git@ is.
var urlStarts = []string{"https://", "http://", "HTTPS://", "HTTP://", `"//`, `'//`, `=//`}

// match moves a cursor past a login, and returns what takes its place.
func (f *loginFilter) match(c *cursor) (replacement string, found bool) {
	for i, secret := range f.secrets {
		if c.skip(secret) {
			return placeholder(i), true
		}
	}
	for _, start := range urlStarts {
		if f.mayEdit && c.text[0] == start[0] && c.skip(start) {
			spelled := c.text[:c.at]
			if c.skipUserinfo(f.secrets) {
				return string(spelled), true
			}
			break
		}
	}
	return "", false
}

// cursor reads a text in which any character may be escaped as in a URL, HTML or JSON.
type cursor struct {
	text      []byte
	at        int
	needsMore bool // an answer has depended on what follows the text
}

// skip moves past a word if that comes next.
func (c *cursor) skip(word string) bool {
	if word == "" {
		return true
	}
	start := c.at
	if start == len(c.text) {
		c.needsMore = true
		return false
	}
	if meaning, size := c.escape(); size > 0 && strings.HasPrefix(word, meaning) {
		if c.at += size; c.skip(word[len(meaning):]) {
			return true
		}
	}
	if c.text[start] == word[0] {
		if c.at = start + 1; c.skip(word[1:]) {
			return true
		}
	}
	if c.at = start; c.skipEscapedTwice(word[0]) && c.skip(word[1:]) {
		return true
	}
	c.at = start
	return false
}

// skipEscapedTwice moves past a byte that is spelled as in a URL within a URL.
func (c *cursor) skipEscapedTwice(b byte) bool {
	next := c.text[c.at:min(c.at+len("%25XX"), len(c.text))]
	if !bytes.HasPrefix(next, []byte("%25")) || !bytes.EqualFold(next, fmt.Appendf(nil, "%%25%02x", b)) {
		return false
	}
	c.at += len(next)
	return true
}

// maxUserinfo is above the longest tokens of registries, in bytes.
const maxUserinfo = 16 << 10

// skipUserinfo moves past the last @ before the end of a URL's host, if there is one.
func (c *cursor) skipUserinfo(known secrets) bool {
	end := 0
	for c.at < maxUserinfo {
		switch {
		case slices.ContainsFunc(known, c.skip): // it may have a character that ends a host
		case c.skip("@"):
			end = c.at
		case c.atEndOfHost():
			c.at = end
			return end > 0
		default:
			_, size := c.escape()
			c.at += max(size, 1)
		}
	}
	return false
}

func (c *cursor) atEndOfHost() bool {
	const ends = "/?#\"<> \t\r\n"
	if c.at == len(c.text) {
		return true
	}
	if meaning, size := c.escape(); size > 0 {
		isPartOfURL := c.text[c.at] == '%' || c.text[c.at] == '+'
		return !isPartOfURL && strings.ContainsAny(meaning, ends)
	}
	return strings.IndexByte(ends, c.text[c.at]) >= 0
}

const (
	escapeMarks = `%&\+`
	maxEscape   = 12 // bytes
)

var escapeForm = regexp.MustCompile(`^(%[[:xdigit:]]{2}|&#?\w+;|\\u[[:xdigit:]]{4}|\\["\\/nrt]|\+)`)

// escape returns the meaning and the size of the escape sequence at the cursor, or the size 0.
func (c *cursor) escape() (meaning string, size int) {
	if strings.IndexByte(escapeMarks, c.text[c.at]) < 0 {
		return "", 0
	}
	next := c.text[c.at:min(c.at+maxEscape, len(c.text))]
	c.needsMore = c.needsMore || len(next) < maxEscape
	sequence := escapeForm.Find(next)
	switch {
	case sequence == nil:
	case sequence[0] == '&':
		meaning = html.UnescapeString(string(sequence))
	case bytes.Equal(sequence, []byte(`\/`)):
		meaning = "/"
	case sequence[0] == '\\':
		r, _, _, err := strconv.UnquoteChar(string(sequence), '"')
		if err != nil { // half of a surrogate pair
			r = utf8.RuneError
		}
		meaning = string(r)
	default:
		meaning, _ = url.QueryUnescape(string(sequence)) // it has the form
	}
	return meaning, len(sequence)
}
