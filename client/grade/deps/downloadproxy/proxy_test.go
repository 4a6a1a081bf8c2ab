package downloadproxy

import (
	"crypto/sha1"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

func TestMain(m *testing.M) {
	usualPace = pace{stall: time.Minute, hold: time.Minute}
	os.Exit(m.Run())
}

// standIn is a server on the loopback that remembers its requests.
type standIn struct {
	*httptest.Server
	mu       sync.Mutex
	answers  map[string]http.HandlerFunc // by path
	requests []string                    // whole
}

func newStandIn(t testing.TB) *standIn {
	s := &standIn{answers: map[string]http.HandlerFunc{}}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		s.mu.Lock()
		s.requests = append(s.requests, fmt.Sprintf("%s %s %v %s", r.Method, r.RequestURI, r.Header, body))
		answer := s.answers[r.URL.Path]
		s.mu.Unlock()
		if answer == nil {
			answer = http.NotFound
		}
		answer(w, r)
	}))
	t.Cleanup(s.Close)
	return s
}

func (s *standIn) handle(path string, answer http.HandlerFunc) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.answers[path] = answer
}

func (s *standIn) serve(path, text string) {
	s.handle(path, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("X-Checksum-Sha1", fmt.Sprintf("%x", sha1.Sum([]byte(text))))
		io.WriteString(w, text)
	})
}

func (s *standIn) redirect(path, to string) {
	s.handle(path, func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, to, http.StatusFound) })
}

// take returns the requests since the last call.
func (s *standIn) take() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	requests := s.requests
	s.requests = nil
	return requests
}

// public is the name by which builds know the registry of these tests. No request ever goes there.
const public = "https://registry.test/repo"

// class has a store, and one registry whose mirror is a stand-in with a login.
type class struct {
	testing.TB
	mirror *standIn
	config Config
	pace   pace
}

func newClass(t testing.TB, protocol Protocol) *class {
	c := &class{TB: t, mirror: newStandIn(t), pace: usualPace}
	source, err := ParseSource(strings.Replace(c.mirror.URL, "//", "//staff:hunter2@", 1) + "/mirror/repo/")
	if err != nil {
		t.Fatal(err)
	}
	c.config = Config{
		Store: t.TempDir(), Limits: Limits{Bytes: 1 << 20, Requests: 1000, Time: time.Minute},
		Registries: []Registry{{Protocol: protocol, URLs: []string{public}, Sources: only(source)}},
	}
	return c
}

func only(sources ...Source) func() ([]Source, error) {
	return func() ([]Source, error) { return sources, nil }
}

// build talks to a proxy as a package manager does.
type build struct {
	testing.TB
	*Proxy
	client *http.Client
	log    *strings.Builder
	end    func()
}

func (c *class) build(owner string, fetch bool) *build {
	b := &build{TB: c.TB, log: &strings.Builder{}}
	config := c.config
	config.Owners, config.Fetch, config.Log = []string{owner}, fetch, b.log
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	b.must(err)
	b.Proxy, err = Open(c.Context(), config)
	b.must(err)
	b.pace = c.pace
	certificate, err := b.Serve(listener)
	b.must(err)
	roots := x509.NewCertPool()
	roots.AddCert(certificate)
	b.client = &http.Client{Transport: &http.Transport{
		Proxy: http.ProxyURL(&url.URL{Scheme: "http", Host: listener.Addr().String()}), TLSClientConfig: &tls.Config{RootCAs: roots},
	}}
	b.end = sync.OnceFunc(func() {
		b.client.CloseIdleConnections()
		b.must(b.Close())
	})
	c.Cleanup(b.end)
	return b
}

func (b *build) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// send returns the content of an answer, or "" if it has none.
func (b *build) send(method, url, body string, headers ...string) string {
	b.Helper()
	request, err := http.NewRequest(method, url, strings.NewReader(body))
	b.must(err)
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	response, err := b.client.Do(request)
	b.must(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if b.must(err); response.StatusCode != http.StatusOK {
		return ""
	}
	return string(text)
}

func (b *build) gets(url, want string) {
	b.Helper()
	if got := b.send(http.MethodGet, url, ""); got != want {
		b.Errorf("%s gives %q, want %q; misses: %v", url, got, want, b.TakeMisses(false))
	}
}

func (b *build) misses(url string, want Reason) {
	b.Helper()
	b.TakeMisses(false)
	got := b.send(http.MethodGet, url, "")
	if misses := b.TakeMisses(false); got != "" || len(misses) != 1 || misses[0].Reason != want {
		b.Errorf("%s gives %q and the misses %v, want one for reason %d", url, got, misses, want)
	}
}

// hasNoLogin searches the store and the log.
func (b *build) hasNoLogin() {
	b.Helper()
	b.must(filepath.WalkDir(b.Store, func(file string, _ fs.DirEntry, err error) error {
		text, _ := os.ReadFile(file)
		all := string(text) + b.log.String()
		if strings.Contains(all, "hunter2") || strings.Contains(all, Basic("staff", "hunter2")) {
			b.Errorf("%s or the log has the login", file)
		}
		return err
	}))
}

func TestOnlyTheURLGoesOut(t *testing.T) {
	c := newClass(t, Files)
	c.mirror.serve("/mirror/repo/a.bin", "jar")
	b := c.build("ann", true)
	got := b.send(http.MethodGet, "https://secret:secret@registry.test/repo/a.bin", "secret",
		"X-Note", "secret", "Cookie", "secret", "User-Agent", "secret", "Accept", "application/vnd.npm.install-v1+json; secret")
	requests := c.mirror.take()
	if got != "jar" || len(requests) != 1 || strings.Contains(requests[0], "secret") || !strings.Contains(requests[0], Basic("staff", "hunter2")) {
		t.Errorf("the build got %q, and the mirror %q", got, requests)
	}
	for _, method := range []string{http.MethodPost, http.MethodPut, http.MethodDelete, http.MethodOptions} {
		if got := b.send(method, public+"/a.bin", "secret"); got != "" {
			t.Errorf("%s gives %q", method, got)
		}
	}
	if requests, misses := c.mirror.take(), b.TakeMisses(false); requests != nil || len(misses) != 1 || misses[0].Reason != NoDownload {
		t.Errorf("requests %q, misses %v", requests, misses)
	}
}

func TestOtherPlacesAreRefused(t *testing.T) {
	c, other := newClass(t, Maven), newStandIn(t)
	b := c.build("ann", true)
	for _, url := range []string{
		other.URL + "/mirror/repo/a.bin", c.mirror.URL + "/admin", c.mirror.URL + "/mirror/repo-private/a.bin",
		"https://registry.test/admin", "https://registry.test:8443/repo/a.bin", "https://registry.test.other.test/repo/a.bin",
		public + "/a.bin?secret", public + "/../admin", public + "/%2e%2e/admin", public + "/a%2f..%2f..%2fadmin",
		public + "/%252e%252e/admin", public + "/..;/admin", public + `/..%5cadmin`, public + "//admin", public + "/a%0d%0ab",
		public + "/" + strings.Repeat("a", maxURL),
	} {
		b.misses(url, Refused)
	}
	if requests := append(c.mirror.take(), other.take()...); requests != nil {
		t.Errorf("requests went out: %q", requests)
	}
	if !strings.Contains(b.log.String(), "registry.test/admin") {
		t.Errorf("the log does not name what was refused:\n%s", b.log)
	}
	c.mirror.serve("/mirror/repo/a.bin", "jar")
	b.gets(c.mirror.URL+"/mirror/repo/a.bin", "jar")
	b.gets("http://registry.test/repo/a.bin", "jar")
}

func TestRedirects(t *testing.T) {
	c, other := newClass(t, Maven), newStandIn(t)
	c.mirror.serve("/blobs/1", "jar")
	c.mirror.redirect("/mirror/repo/moved.bin", "/blobs/1")
	c.mirror.redirect("/mirror/repo/private.bin", other.URL+"/a.bin")
	c.mirror.redirect("/mirror/repo/circle.bin", "circle.bin")
	local := filepath.Join(t.TempDir(), "local")
	c.mirror.redirect("/mirror/repo/local.bin", "file://"+local)
	b := c.build("ann", true)
	b.must(os.WriteFile(local, []byte("local"), 0o644))
	b.gets(public+"/moved.bin", "jar")
	for _, name := range []string{"private", "circle", "local"} {
		b.misses(public+"/"+name+".bin", Failed)
	}
	if requests := other.take(); requests != nil {
		t.Errorf("a private address was asked: %q", requests)
	}
	// A stand-in for a public host, which must not get the mirror's login.
	b.transports.isPublic = netip.Addr.IsLoopback
	other.serve("/a.bin", "elsewhere")
	b.gets(public+"/private.bin", "elsewhere")
	if requests := other.take(); len(requests) != 1 || strings.Contains(requests[0], "Authorization") {
		t.Errorf("the other host got %q", requests)
	}
}

func TestPublicAddresses(t *testing.T) {
	for address, want := range map[string]bool{
		"192.0.2.1": true, "2001:db8::1": true, "127.0.0.1": false, "10.1.2.3": false, "169.254.1.1": false, "100.100.1.1": false,
		"0.0.0.1": false, "::1": false, "::ffff:192.168.0.1": false, "fd00::1": false, "fe80::1": false, "64:ff9b::a00:1": false,
	} {
		if isPublic(netip.MustParseAddr(address)) != want {
			t.Errorf("%s: want public %t", address, want)
		}
	}
}

func TestFilesThatAnIndexNames(t *testing.T) {
	for name, c := range map[string]struct {
		protocol         Protocol
		path, index, url string
	}{
		"page":     {PyPI, "/a/", `<a href="{mirror}/files/a#sha256=1">a</a> <img src="{mirror}/other">`, "{mirror}/files/a"},
		"relative": {PyPI, "/a/", `Links for a <a href="../../../files/a">a</a>`, "https://registry.test/files/a"},
		"login":    {PyPI, "/a/", `<a href="{login}/files/a#md5=1">a</a>`, "{mirror}/files/a"},
		"json":     {PyPI, "/a/", `{"versions": ["1"], "files": [{"url": "{mirror}/files/a"}], "home": "{mirror}/other"}`, "{mirror}/files/a"},
		"npm":      {Npm, "/a", `{"versions": {"1": {"homepage": "{mirror}/other", "dist": {"tarball": "{mirror}/files/a"}}}}`, "{mirror}/files/a"},
		"cargo":    {Cargo, "/config.json", `{"dl": "{mirror}/files/{crate}", "api": "{mirror}", "auth-required": true}`, "{mirror}/files/a"},
	} {
		t.Run(name, func(t *testing.T) {
			k, archive := newClass(t, c.protocol), testenv.TarGz(t, nil)
			fill := strings.NewReplacer("{mirror}", k.mirror.URL, "{login}", strings.Replace(k.mirror.URL, "//", "//staff:hunter2@", 1)).Replace
			k.mirror.serve("/mirror/repo"+c.path, fill(c.index))
			k.mirror.serve("/files/a", archive)
			k.mirror.serve("/other", "other")
			b := k.build("ann", true)
			b.misses(fill(c.url), Refused)
			if index := b.send(http.MethodGet, public+c.path, ""); index == "" || strings.Contains(index, "auth-required") {
				t.Errorf("the index is %q", index)
			}
			b.gets(fill(c.url), archive)
			b.misses(k.mirror.URL+"/other", Refused)
			b.end()
			k.build("ann", false).gets(fill(c.url), archive)
			k.build("bob", true).misses(fill(c.url), Refused)
			b.hasNoLogin()
		})
	}
}

func TestReleasesComeFromTheIndex(t *testing.T) {
	c := newClass(t, PyPI)
	c.config.Registries[0].URLs = []string{"https://registry.test/simple"}
	c.mirror.serve("/mirror/repo/a-b/", `{"files": [
		{"filename": "a_b-1.0-py3-none-any.whl", "url": "../../files/wheel", "hashes": {"sha256": "1"}, "yanked": "why"},
		{"filename": "a-b-1.0.tar.gz", "url": "../../files/source", "hashes": {"sha256": "2"}},
		{"filename": "a-b-1.0.1.tar.gz", "url": "../../files/newer", "hashes": {"sha256": "3"}}]}`)
	c.mirror.serve("/mirror/files/wheel", "wheel")
	for _, fetch := range []bool{true, false} {
		b := c.build("ann", fetch)
		b.gets("https://registry.test/pypi/a-b/1.0/json",
			`{"info":{"name":"a-b","requires_dist":null,"requires_python":null,"summary":"","version":"1.0","yanked":false},"urls":[`+
				`{"digests":{"sha256":"1"},"filename":"a_b-1.0-py3-none-any.whl","packagetype":"bdist_wheel","url":"https://registry.test/files/wheel","yanked":true},`+
				`{"digests":{"sha256":"2"},"filename":"a-b-1.0.tar.gz","packagetype":"sdist","url":"https://registry.test/files/source","yanked":false}]}`)
		b.gets("https://registry.test/files/wheel", "wheel")
		b.misses("https://registry.test/pypi/a-b/2/json", Absent)
		b.end()
	}
}

func TestAClassSharesDownloadsAndNothingElse(t *testing.T) {
	c := newClass(t, Maven)
	const index, jar = public + "/a/maven-metadata.xml", public + "/a/1/a.bin"
	c.mirror.serve("/mirror/repo/a/maven-metadata.xml", "<metadata>1</metadata>")
	c.mirror.serve("/mirror/repo/a/1/a.bin", "jar")
	var wg sync.WaitGroup
	for _, b := range []*build{c.build("ann", true), c.build("bob", true)} {
		wg.Go(func() {
			b.gets(index, "<metadata>1</metadata>")
			b.gets(jar, "jar")
			b.end()
		})
	}
	wg.Wait()
	if requests := c.mirror.take(); len(requests) != 2 {
		t.Errorf("want one download of each file: %q", requests)
	}
	ann := c.build("ann", false)
	if ann.gets(jar, "jar"); !ann.Claim(jar, []byte("jar")) || ann.Claim(jar, []byte("ja")) {
		t.Error("want a claim to hold for the file's content only")
	}
	stranger := c.build("cy", false)
	stranger.misses("http://elsewhere.test/a", Refused)
	if stranger.misses(jar, NotStored); stranger.Claim(jar, nil) || stranger.Renew() {
		t.Error("a submission got what only classmates have fetched")
	}

	// Bob's build fails, and gets a fresh index. Ann keeps hers, and so does one who comes later.
	c.mirror.serve("/mirror/repo/a/maven-metadata.xml", "<metadata>1 2</metadata>")
	bob := c.build("bob", true)
	bob.gets(index, "<metadata>1</metadata>")
	bob.gets(jar, "jar")
	if !bob.Renew() || bob.Renew() {
		t.Error("want a change at the first renewal, and none at the second")
	}
	bob.gets(index, "<metadata>1 2</metadata>")
	bob.end()
	c.build("bob", false).gets(index, "<metadata>1 2</metadata>")
	c.build("ann", true).gets(index, "<metadata>1</metadata>")
	c.build("dee", true).gets(index, "<metadata>1</metadata>")
	if requests := c.mirror.take(); len(requests) != 1 {
		t.Errorf("want only the index to be downloaded again: %q", requests)
	}
}

func TestLimitsOfRequestsAndTime(t *testing.T) {
	c := newClass(t, Maven)
	c.mirror.serve("/mirror/repo/a.bin", "jar")
	c.mirror.handle("/mirror/repo/slow.bin", func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	c.config.Limits.Requests = 2 // the tunnel counts
	b := c.build("ann", true)
	b.gets(public+"/a.bin", "jar")
	b.misses(public+"/a.bin", OverLimit)

	c.config.Limits.Requests, c.config.Limits.Time = 100, 20*time.Millisecond
	b = c.build("bob", true)
	b.gets(public+"/a.bin", "jar")
	if b.Waited() != 0 {
		t.Errorf("a stored file counts as %s of downloads", b.Waited())
	}
	if b.misses(public+"/slow.bin", Failed); b.Waited() < c.config.Limits.Time/2 {
		t.Errorf("a download counts as %s", b.Waited())
	}
}

func TestImportedFilesServeEveryone(t *testing.T) {
	c := newClass(t, Maven)
	c.mirror.serve("/mirror/repo/maven-metadata.xml", "<metadata>1 2</metadata>")
	b := c.build("ann", false)
	b.must(Import(c.config.Store, public+"/a.bin", "", []byte("jar")))
	b.must(Import(c.config.Store, public+"/maven-metadata.xml", "", []byte("<metadata>1</metadata>")))
	b.gets(public+"/a.bin", "jar")
	b.gets(public+"/maven-metadata.xml", "<metadata>1</metadata>")
	b = c.build("bob", true)
	b.gets(public+"/a.bin", "jar")
	b.gets(public+"/maven-metadata.xml", "<metadata>1 2</metadata>")
	if requests := c.mirror.take(); len(requests) != 1 {
		t.Errorf("want only the index to be downloaded: %q", requests)
	}
}

// FuzzNormal checks that a URL has one spelling, and that no server can read it as one above its start.
func FuzzNormal(f *testing.F) {
	for _, seed := range []string{public + "/@a%2fb", public + "/%21a/v1+x.zip?q", "HTTP://A:80", public + "/a/%2e./b"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		normal, err := Normal(text)
		if err != nil {
			return
		}
		u, err := url.Parse(normal)
		if err != nil {
			return // no request can be made for it
		}
		if again, err := Normal(normal); err == nil && again != normal || slices.Contains(strings.Split(u.Path, "/"), "..") {
			t.Errorf("%q becomes %q, and then %q", text, normal, again)
		}
	})
}
