package downloadproxy

import (
	"crypto/tls"
	"encoding/base64"
	"errors"
	"net/http"
	"net/url"
	"path"
	"strings"
	"unicode"
)

// Protocol is how a registry arranges its files.
type Protocol int

// The protocols.
const (
	Files Protocol = iota // that never change, and name no others
	Go
	Maven
	Npm
	PyPI
	Cargo
	Other // of which nothing is known
)

// isIndex reports whether the answer for a path below a registry can change, as a list of versions does.
func (p Protocol) isIndex(file string) bool {
	switch p {
	case Go:
		return path.Ext(file) != ".mod" && path.Ext(file) != ".zip"
	case Maven, Other:
		return strings.Contains(file, "maven-metadata") || strings.Contains(file, "-SNAPSHOT") || strings.HasSuffix(file, "/")
	case Npm:
		return path.Ext(file) != ".tgz"
	case PyPI: // a mirror may keep the files of a project below its page
		return !strings.Contains(strings.Trim(file, "/"), "/")
	}
	return p != Files
}

// Registry is a place from which builds may download.
type Registry struct {
	Protocol Protocol
	// URLs are the names by which builds know it. The store uses the first. All that lies below one is permitted.
	URLs []string
	// Sources returns the servers that are asked for it, in order. It is called at most once.
	Sources func() ([]Source, error)
	// Indexes are the URLs of PyPI registries. Without sources, a file of this one is looked up there by its name.
	Indexes []string
}

// Source is a server that has the files of a registry.
type Source struct {
	// URL has no login.
	URL *url.URL
	// Authorization is the value of that header, or "". It goes only to the server of URL.
	Authorization string
	// Anonymous: Authorization is not sent. It is still kept out of what builds get.
	Anonymous bool
	// Optional lets the next source be asked after any failure, and not only after "not found".
	Optional bool
	// Scope is "", or a scope of npm such as @course. Its packages come from this source alone.
	Scope string
	// TLS and Proxy are nil for the settings of the system.
	TLS   *tls.Config
	Proxy func(*url.URL) (*url.URL, error)
	// LoginSetting and CertificateSetting say where staff set these, as advice after a failure.
	LoginSetting, CertificateSetting string
}

// serves reports whether a URL is on the server of the source. That may send from http to https.
func (s Source) serves(u *url.URL) bool {
	own := origin(s.URL)
	return origin(u) == own || origin(u) == strings.Replace(own, "http://", "https://", 1)
}

func (s Source) proxyFor(r *http.Request) (*url.URL, error) {
	if s.Proxy != nil {
		return s.Proxy(r.URL)
	}
	return http.ProxyFromEnvironment(r)
}

// ParseSource reads the URL of a server, which may contain a login. The error does not repeat it.
func ParseSource(text string) (Source, error) {
	u, err := url.Parse(strings.TrimSpace(text))
	if err != nil || !isHTTP(u) && u.Scheme != "file" {
		return Source{}, errors.New("the URL of a registry must begin with https://, http:// or file://")
	}
	s := Source{URL: u, LoginSetting: "its URL", CertificateSetting: "SSL_CERT_FILE"}
	if u.User != nil {
		password, _ := u.User.Password()
		s.Authorization = Basic(u.User.Username(), password)
		u.User = nil
	}
	return s, nil
}

// Basic returns the Authorization for a name and a password.
func Basic(name, password string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(name+":"+password))
}

func isHTTP(u *url.URL) bool { return (u.Scheme == "https" || u.Scheme == "http") && u.Host != "" }

// origin returns the scheme, host and port of a URL in one spelling.
func origin(u *url.URL) string {
	host := strings.ToLower(u.Host)
	if u.Scheme == "https" {
		return "https://" + strings.TrimSuffix(host, ":443")
	}
	return u.Scheme + "://" + strings.TrimSuffix(host, ":80")
}

// maxURL is far above the longest URL of a package, in bytes.
const maxURL = 2048

// Normal returns the one spelling of a URL under which it is compared, stored and requested. It refuses a path
// that a server could take for another one.
func Normal(text string) (string, error) {
	u, err := url.Parse(text)
	if err != nil || !isHTTP(u) || len(text) > maxURL {
		return "", errors.New("it is no http or https URL, or too long")
	}
	segments := strings.Split(strings.TrimPrefix(u.EscapedPath(), "/"), "/")
	for i, segment := range segments {
		name, _ := url.PathUnescape(segment) // EscapedPath is well-formed
		endsInSlash := name == "" && i == len(segments)-1
		if !endsInSlash && !isPlain(name) {
			return "", errors.New("its path is ambiguous")
		}
		segments[i] = url.PathEscape(name)
	}
	normal := origin(u) + "/" + strings.Join(segments, "/")
	if u.RawQuery != "" {
		normal += "?" + u.RawQuery
	}
	return normal, nil
}

// isPlain reports whether a decoded segment of a path stays below its parent on every server. It may have
// a slash, as npm's @scope%2Fname does.
func isPlain(segment string) bool {
	for part := range strings.SplitSeq(segment, "/") {
		if strings.Trim(part, ". ") == "" {
			return false
		}
	}
	return !strings.ContainsAny(segment, `\;%?#`) && !strings.ContainsFunc(segment, unicode.IsControl)
}

// below returns the rest of a normal URL after a base: "" for the base itself, or else a path that begins with
// a slash. Whether a build says http or https does not matter, since the source decides that.
func below(normal, base string) (rest string, ok bool) {
	base, err := Normal(base)
	if err != nil || strings.Contains(normal, "?") {
		return "", false
	}
	_, normal, _ = strings.Cut(normal, "://")
	_, base, _ = strings.Cut(strings.TrimSuffix(base, "/"), "://")
	rest, ok = strings.CutPrefix(normal, base)
	return rest, ok && (rest == "" || rest[0] == '/')
}
