package downloadproxy

import (
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

func init() { testenv.MeasuresMemory() }

const signIn = `<!DOCTYPE html><html><body><a href="/login">Please sign in</a></body></html>`

// reply answers with a status, a text, and pairs of a header and its value.
func reply(status int, text string, headers ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		for i := 0; i < len(headers); i += 2 {
			w.Header().Set(headers[i], headers[i+1])
		}
		w.WriteHeader(status)
		io.WriteString(w, text)
	}
}

func ok(text string, headers ...string) http.HandlerFunc {
	return reply(http.StatusOK, text, headers...)
}

// inTurn gives each request the next answer, and then always the last.
func inTurn(answers ...http.HandlerFunc) http.HandlerFunc {
	var count atomic.Int64
	return func(w http.ResponseWriter, r *http.Request) { answers[min(int(count.Add(1)), len(answers))-1](w, r) }
}

// paused sends the start of a text, and then waits for its rest.
func paused(start string, length int, rest <-chan string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ok(start, "Content-Length", fmt.Sprint(length))(w, r)
		w.(http.Flusher).Flush()
		select {
		case text := <-rest:
			io.WriteString(w, text)
		case <-r.Context().Done():
		}
	}
}

func (b *build) open(url string) *http.Response {
	b.Helper()
	response, err := b.client.Get(url)
	b.must(err)
	b.Cleanup(func() { response.Body.Close() })
	return response
}

type sample struct {
	protocol      Protocol
	path, content string
}

// samples has a good file of each kind.
func samples(t testing.TB) []sample {
	module := map[string]string{"a.test/B@v1.0.0/b.go": "package b"}
	return []sample{
		{Maven, "/a.jar", testenv.Zip(t, module)},
		{Maven, "/a.pom", "<?xml version='1.0' encoding='ISO-8859-1'?><!-- a --><project>&oslash;\xf8</project>junk"},
		{Maven, "/maven-metadata.xml", "<metadata></metadata>"},
		{Maven, "/a.module", `{"formatVersion": "1.1"}`},
		{Go, "/a.test/!b/@v/v1.0.0.zip", testenv.Zip(t, module)},
		{Go, "/a/@v/v1.0.0.mod", "module a\n\ngo 1.21\n"},
		{Go, "/a/@v/v1.0.0.info", `{"Version": "v1.0.0"}`},
		{Go, "/a/@v/list", "v1.0.0\nv1.1.0\n"},
		{Npm, "/@a/b.js", `{"name": "a", "versions": {"1": {"dist": 7}}}`},
		{Npm, "/a/-/a.tgz", testenv.TarGz(t, module)},
		{PyPI, "/a/", `<a href="a-1.tar.gz">a</a><a href="a-2.tar.gz">a</a>`},
		{PyPI, "/b/", `{"files": []}`},
		{PyPI, "/a/a-1-py3-none-any.whl", testenv.Zip(t, module)},
		{Cargo, "/config.json", `{"dl":"https://registry.test/crates"}`},
		{Cargo, "/3/a/abc", `{"vers": "1"}` + "\n" + `{"vers": "2"}` + "\n"},
		{Other, "/tool.zip", testenv.Zip(t, module)},
		{Other, "/data.bin", "some data"},
		{Other, "/tool", "some data"},
	}
}

func TestNoBadAnswerOutlastsItsGrading(t *testing.T) {
	testenv.Long(t)
	for _, s := range samples(t) {
		half := s.content[:len(s.content)/2]
		for name, fault := range map[string]http.HandlerFunc{
			"absent": http.NotFound, "broken": reply(502, ""), "forbidden": reply(403, ""), "a part": reply(206, half),
			"page": ok(signIn), "unlabelled page": ok(signIn, "Content-Type", unknownType),
			"cut off":            ok(half, "Content-Length", fmt.Sprint(len(s.content))),
			"cut without length": ok(half, "Transfer-Encoding", "identity"),
		} {
			t.Run(s.path+" "+name, func(t *testing.T) {
				c := newClass(t, s.protocol)
				c.mirror.handle("/mirror/repo"+s.path, fault)
				ann := c.build("ann", true)
				ann.send(http.MethodGet, public+s.path, "")
				want := Failed
				if name == "absent" {
					want = Absent
				}
				if misses := ann.TakeMisses(true); len(misses) != 1 || misses[0].Reason != want {
					t.Errorf("the misses are %v", misses)
				}
				ann.end()
				c.mirror.handle("/mirror/repo"+s.path, ok(s.content))
				c.build("bob", true).gets(public+s.path, s.content)
				c.mirror.take()
				ann = c.build("ann", true)
				ann.gets(public+s.path, s.content)
				if misses, requests := ann.TakeMisses(true), c.mirror.take(); misses != nil || requests != nil {
					t.Errorf("with a good file in the store: misses %v, requests %q", misses, requests)
				}
			})
		}
	}
}

func TestADamagedModuleFileIsNotPassed(t *testing.T) {
	for _, fault := range []http.HandlerFunc{ok("module a\x00\n"), ok("module a", "Transfer-Encoding", "identity")} {
		c := newClass(t, Go)
		c.mirror.handle("/mirror/repo/ab/@v/v1.0.0.mod", inTurn(fault, ok("module ab")))
		c.build("ann", true).gets(public+"/ab/@v/v1.0.0.mod", "module ab")
	}
}

func TestADoubtCountsWhenALaterStepFails(t *testing.T) {
	c := newClass(t, Other)
	c.mirror.handle("/mirror/repo/a", ok("a", "Transfer-Encoding", "identity"))
	b := c.build("ann", true)
	b.gets(public+"/a", "a")
	if first, second := b.TakeMisses(false), b.TakeMisses(true); first != nil || len(second) != 1 {
		t.Errorf("the misses are %v, and then %v", first, second)
	}
}

func TestProbesForShorterModulesAreNoMisses(t *testing.T) {
	c := newClass(t, Go)
	c.mirror.serve("/mirror/repo/a/b/@v/list", "v1.0.0")
	b := c.build("ann", true)
	for _, path := range []string{"/a/@v/list", "/a/@v/v1.0.0.zip", "/a/b/@latest"} {
		c.mirror.handle("/mirror/repo"+path, reply(403, ""))
		b.gets(public+path, "")
	}
	b.gets(public+"/a/b/@v/list", "v1.0.0")
	if misses := b.TakeMisses(false); len(misses) != 2 || strings.Contains(fmt.Sprint(misses), "list") {
		t.Errorf("the misses are %v", misses)
	}
}

func TestHashesDecide(t *testing.T) {
	right, wrong := testenv.TarGz(t, map[string]string{"a": "1"}), testenv.TarGz(t, map[string]string{"a": "2"})
	sum := sha256.Sum256([]byte(right))
	const file = "/a/1/a.tgz"
	for _, index := range []sample{
		{PyPI, "/a/", fmt.Sprintf(`<a href="%s#sha256=%x">`, public+file, sum)},
		{Npm, "/a", fmt.Sprintf(`{"versions": {"1": {"dist": {"tarball": %q, "integrity": "sha256-%s"}}}}`,
			public+file, base64.StdEncoding.EncodeToString(sum[:]))},
	} {
		c := newClass(t, index.protocol)
		c.mirror.serve("/mirror/repo"+index.path, index.content)
		c.mirror.serve("/mirror/repo"+file, wrong)
		locked := c.build("ann", true) // has a lock file, and asks for no index
		locked.gets(public+file, wrong)
		locked.end()
		b := c.build("bob", true)
		b.gets(public+index.path, index.content)
		b.misses(public+file, Failed)
		c.mirror.serve("/mirror/repo"+file, right)
		if b.gets(public+file, right); b.Misses() != nil {
			t.Errorf("a file that a later request has got is missed: %v", b.Misses())
		}
		locked = c.build("ann", true)
		locked.gets(public+file, wrong)
		locked.RenewUnused()
		locked.gets(public+file, right)
	}

	c := newClass(t, Maven)
	c.mirror.handle("/mirror/repo"+file, inTurn(ok(wrong), ok(wrong), ok(wrong), ok(right)))
	c.mirror.serve("/mirror/repo"+file+".sha1", fmt.Sprintf("%x  a.tgz\n", sha1.Sum([]byte(right))))
	c.build("ann", true).gets(public+file, wrong)
	c.build("bob", true).gets(public+file, right)
}

func TestFailuresKeepTheirStatusAndNameTheirCure(t *testing.T) {
	for _, c := range []struct {
		answer     http.HandlerFunc
		status     int
		retryAfter string
		reason     Reason
		advice     string
	}{
		{reply(429, "hunter2", "Retry-After", "120"), 429, "120", Failed, "when the registry works"},
		{reply(503, ""), 503, "", Failed, "status 503"},
		{reply(401, ""), 401, "", Failed, "login in its URL"},
		{reply(410, ""), 404, "", Absent, "does not have it"},
		{ok(signIn), 502, "", Failed, "web page"},
		{ok("for hunter2"), 404, "", Failed, "contains the login"},
		{ok("", "Content-Encoding", "gzip"), 502, "", Failed, "download failed"},
		{ok(strings.Repeat("a", 2<<20)), 404, "", OverLimit, "limit of 1 MiB"},
	} {
		k := newClass(t, Files)
		k.mirror.handle("/mirror/repo/a.bin", c.answer)
		b := k.build("ann", true)
		got, misses := b.open(public+"/a.bin"), b.Misses()
		if got.StatusCode != c.status || got.Header.Get("Retry-After") != c.retryAfter {
			t.Errorf("%s: %s %v", c.advice, got.Status, got.Header)
		}
		if len(misses) != 1 || misses[0].Reason != c.reason || !strings.Contains(misses[0].Why, c.advice) {
			t.Errorf("%s: %v", c.advice, misses)
		}
		b.hasNoLogin()
	}
}

func TestDownloadsRecover(t *testing.T) {
	testenv.Long(t)
	archive := testenv.TarGz(t, map[string]string{"a": "1"})
	length := fmt.Sprint(len(archive))
	for name, answer := range map[string]http.HandlerFunc{
		"busy":          inTurn(reply(503, ""), reply(429, "", "Retry-After", "1"), ok(archive)),
		"stalled":       inTurn(paused(archive[:9], len(archive), nil), ok(archive)),
		"labelled gzip": ok(archive, "Content-Encoding", "gzip"),
		"labelled page": ok(archive, "Content-Type", "text/html"),
		"always cut": func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Range") == "" {
				ok(archive[:9], "Content-Length", length, "Accept-Ranges", "bytes")(w, r)
				return
			}
			http.ServeContent(w, r, "", time.Time{}, strings.NewReader(archive))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newClass(t, Files)
			if name == "stalled" {
				c.pace.stall = time.Second
			}
			c.mirror.handle("/mirror/repo/a.tgz", answer)
			b := c.build("ann", true)
			if b.gets(public+"/a.tgz", archive); b.TakeMisses(true) != nil {
				t.Errorf("misses: %v", b.Misses())
			}
		})
	}
}

func TestTheProxyWaitsForMaven(t *testing.T) {
	c, busy := newClass(t, Maven), reply(429, "")
	c.mirror.handle("/mirror/repo/a.pom", inTurn(busy, busy, busy, busy, ok("<project/>")))
	c.mirror.handle("/mirror/repo/b.pom", reply(429, "", "Retry-After", "3600"))
	b := c.build("ann", true)
	b.gets("http://registry.test/repo/a.pom", "<project/>")
	if got := b.open("http://registry.test/repo/b.pom"); got.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("Maven gets %s", got.Status)
	}
}

func TestSlowDownloadsStream(t *testing.T) {
	archive := testenv.TarGz(t, map[string]string{"a": "1"})
	start, rest := archive[:40], archive[40:]
	damaged := strings.Repeat("x", len(rest))
	for name, c := range map[string]struct {
		rest, secondTry string
		isWhole         bool
	}{
		"slow":              {rest, "", true},
		"cut, then whole":   {"", archive, true},
		"cut, then another": {"", testenv.TarGz(t, map[string]string{"other": "2"}), false},
		"damaged":           {damaged, start + damaged, false},
	} {
		t.Run(name, func(t *testing.T) {
			k, more := newClass(t, Files), make(chan string)
			k.pace.hold = 0
			k.mirror.handle("/mirror/repo/a.tgz", inTurn(paused(start, len(archive), more), ok(c.secondTry)))
			bodies := map[*build]io.Reader{}
			for _, owner := range []string{"ann", "bob"} {
				b := k.build(owner, true)
				bodies[b] = b.open(public + "/a.tgz").Body
				_, err := io.ReadFull(bodies[b], make([]byte, 20))
				b.must(err)
			}
			more <- c.rest
			for b, body := range bodies {
				got, err := io.ReadAll(body)
				isWhole := string(got) == archive[20:]
				if isWhole != c.isWhole || (err == nil) != isWhole || (b.Misses() == nil) != isWhole {
					t.Errorf("%d more bytes, %v, misses %v", len(got), err, b.Misses())
				}
			}
		})
	}
}

func TestABuildThatGivesUpMayAskAgain(t *testing.T) {
	c := newClass(t, Files)
	c.pace.hold = 0
	c.mirror.handle("/mirror/repo/a.bin", inTurn(paused("abc", 6, nil), ok("abcdef")))
	b := c.build("ann", true)
	b.open(public + "/a.bin").Body.Close()
	if misses := b.Misses(); len(misses) != 1 || misses[0].Reason != Failed {
		t.Errorf("after giving up: %v", misses)
	}
	if b.gets(public+"/a.bin", "abcdef"); b.Misses() != nil {
		t.Errorf("after asking again: %v", b.Misses())
	}
}

func TestTheNextMirror(t *testing.T) {
	for _, c := range []struct {
		status   int
		optional bool
		want     string
	}{{404, false, "a"}, {410, false, "a"}, {403, false, ""}, {503, false, ""}, {403, true, "a"}, {503, true, "a"}} {
		k := newClass(t, Files)
		first, _ := ParseSource(k.mirror.URL + "/first")
		second, _ := ParseSource(k.mirror.URL + "/second")
		scoped, _ := ParseSource(k.mirror.URL + "/scoped")
		first.Optional, scoped.Scope = c.optional, "@course"
		k.config.Registries[0].Sources = only(scoped, first, second)
		k.mirror.handle("/first/a", reply(c.status, ""))
		k.mirror.serve("/second/a", "a")
		k.mirror.serve("/scoped/a", "out of scope")
		k.mirror.serve("/scoped/@course/a", "scoped")
		b := k.build("ann", true)
		b.gets(public+"/a", c.want)
		b.gets(public+"/@course%2fa", "scoped")
	}
}

func TestAStoreThatCannotBeWritten(t *testing.T) {
	c := newClass(t, Files)
	c.mirror.serve("/mirror/repo/a", "a")
	testenv.WriteFiles(t, c.config.Store, map[string]string{filesDir: "no directory"})
	b := c.build("ann", true)
	b.misses(public+"/a", Failed)
	if err := b.Close(); !strings.Contains(fmt.Sprint(err), "--dependencies") {
		t.Errorf("Close gives %v", err)
	}
	b.storeErr = nil // for the cleanup
}

func TestATokenInALinkStaysWithTheProxy(t *testing.T) {
	c := newClass(t, PyPI)
	c.mirror.serve("/mirror/repo/a/", `<a href="/files/a?token=hunter2#md5=1">`)
	c.mirror.serve("/files/a", "package")
	b, link := c.build("ann", true), "/files/a?token="+placeholder(1)
	b.gets(public+"/a/", `<a href="`+link+`#md5=1">`)
	b.gets("https://registry.test"+link, "package")
	b.misses(public+"/"+placeholder(1), Absent)
	if got := c.mirror.take(); !strings.Contains(got[1], "token=hunter2") || strings.Contains(got[2], "hunter2") {
		t.Errorf("want the token only where the index had it: %q", got)
	}
	b.end()
	b.hasNoLogin()
}

func TestAMirrorWithOnlyPages(t *testing.T) {
	c, wheel := newClass(t, PyPI), testenv.Zip(t, nil)
	const index, files, name = "https://registry.test/simple", "https://files.test", "A_b-1.0-py3-none-any.whl"
	c.config.Registries[0].URLs = []string{index}
	c.config.Registries = append(c.config.Registries, Registry{URLs: []string{files}, Sources: only(), Indexes: []string{index}})
	c.mirror.serve("/mirror/repo/a-b/", `<a href="..">up</a><a href="`+name+`" data-requires-python="&gt;=3">`)
	c.mirror.serve("/mirror/repo/a-b/"+name, wheel)
	for _, fetch := range []bool{true, false} {
		b := c.build("ann", fetch)
		b.gets(files+"/ab/cd/"+name, wheel)
		b.misses(files+"/ab/cd/a_b-2.0.tar.gz", Absent)
		want := `{"files":[{"filename":"` + name + `","url":"` + index + "/a-b/" + name + `","hashes":{},` +
			`"requires-python":"\u003e=3"}],"meta":{"api-version":"1.0"},"name":"a-b","versions":["1.0"]}`
		if got := b.send(http.MethodGet, index+"/a-b/", "", "Accept", pypiJSONType); got != want {
			t.Errorf("the index is %s", got)
		}
		release := b.send(http.MethodGet, "https://registry.test/pypi/a-b/1.0/json", "")
		if !strings.Contains(release, fmt.Sprintf("%x", sha256.Sum256([]byte(wheel)))) {
			t.Errorf("the release is %s", release)
		}
		b.end()
	}
}

func TestOnlyUnusedIndexesAreRenewedForAnInstallation(t *testing.T) {
	c := newClass(t, PyPI)
	const old, newer = `<a href="1#md5=1">`, `<a href="2#md5=1">`
	c.mirror.handle("/mirror/repo/used/", inTurn(ok(old), ok(newer)))
	c.mirror.handle("/mirror/repo/unused/", inTurn(ok(old), ok(newer)))
	c.mirror.serve("/mirror/repo/used/1", "package")
	for _, want := range []string{old, newer} {
		b := c.build("ann", true)
		b.gets(public+"/used/", old)
		b.gets(public+"/used/1", "package")
		b.gets(public+"/unused/", old)
		b.RenewUnused()
		b.gets(public+"/used/", old)
		b.gets(public+"/unused/", want)
		b.end()
	}
}

// storeUnchecked writes what release 0.5.0 has stored for a download of Ann's.
func (c *class) storeUnchecked(path, content string) {
	url, _ := Normal(public + path)
	hash := func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
	from := ""
	if c.config.Registries[0].Protocol.isIndex(path) {
		from = c.mirror.URL + "/mirror/repo" + path
	}
	answer := fmt.Sprintf(`{"sha256": %q, "from": %q}`, hash(content), from)
	testenv.WriteFiles(c, c.config.Store, map[string]string{
		"files/" + hash(content):              content,
		sharedDir + "/" + hash(url) + ".json": answer,
		"records/" + hash("ann") + ".json":    fmt.Sprintf(`{%q: %s}`, url, answer),
	})
}

func TestUncheckedStoresMendThemselves(t *testing.T) {
	testenv.Long(t)
	for _, s := range samples(t) {
		for _, owner := range []string{"ann", "bob"} {
			c := newClass(t, s.protocol)
			c.mirror.serve("/mirror/repo"+s.path, s.content)
			c.storeUnchecked(s.path, s.content)
			c.build("ann", false).gets(public+s.path, s.content)
			c.build(owner, true).gets(public+s.path, s.content)
			if requests := c.mirror.take(); (requests != nil) != (s.protocol == Other) {
				t.Errorf("%s: want only the files of `downloads` to be asked for again: %q", s.path, requests)
			}
			c.storeUnchecked(s.path, signIn)
			c.build(owner, true).gets(public+s.path, s.content)
		}
	}
	for _, fetch := range []bool{false, true} {
		c := newClass(t, PyPI)
		c.storeUnchecked("/a/", `<a href="http://staff:hunter2@m.test/a-1.zip">`)
		b := c.build("ann", fetch)
		b.gets(public+"/a/", `<a href="http://m.test/a-1.zip">`)
		b.hasNoLogin()
	}
	c := newClass(t, Other)
	c.storeUnchecked("/private.txt", "the solution")
	c.mirror.handle("/mirror/repo/private.txt", reply(401, ""))
	c.build("ann", true).misses(public+"/private.txt", Failed)
	c.build("bob", true).misses(public+"/private.txt", Failed)
}

// FuzzKinds checks that no reader of a registry's answers crashes, and that none takes a page for a package.
func FuzzKinds(f *testing.F) {
	all := samples(f)
	for _, s := range all {
		f.Add(s.content)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, s := range all {
			k := s.protocol.kindOf(public+s.path, s.path)
			err := k.validate(io.NewSectionReader(strings.NewReader(text), 0, int64(len(text))), s.path)
			isStrict := k == gzipFile || k == npmIndex || k == jsonFile || k == cargoIndex
			if err == nil && isStrict && pageStart.MatchString(text) {
				t.Errorf("%q passes as %s", text, k)
			}
		}
	})
}

// BenchmarkLargeFile downloads a package and an index, each in two sizes. The peak of the heap must not grow.
func BenchmarkLargeFile(b *testing.B) {
	version := `"1": {"readme": "` + strings.Repeat("text ", 64<<10/5) + `"},`
	for _, path := range []string{"/package/a.bin", "/index"} {
		for _, size := range testenv.Sizes(16, 256) {
			b.Run(fmt.Sprintf("%s/%dMiB", path[1:], size), func(b *testing.B) {
				var peak uint64
				for b.Loop() {
					c := newClass(b, Npm)
					if path != "/index" {
						c.config.Registries[0].Protocol = Files
					}
					c.config.Limits.Bytes, c.pace.hold = 1<<30, 0
					c.mirror.handle("/mirror/repo"+path, func(w http.ResponseWriter, _ *http.Request) {
						io.WriteString(w, `{"versions": {`)
						for range size << 20 / len(version) {
							io.WriteString(w, version)
						}
						io.WriteString(w, `"2": {}}}`)
					})
					ann := c.build("ann", true)
					peak = max(peak, peakHeap(func() {
						n, err := io.Copy(io.Discard, ann.open(public+path).Body)
						if b.SetBytes(n); err != nil || ann.Misses() != nil {
							b.Fatal(err, ann.Misses())
						}
					}))
				}
				b.ReportMetric(float64(peak)/(1<<20), "peak-MiB")
			})
		}
	}
}

func peakHeap(work func()) (peak uint64) {
	var sampling sync.WaitGroup
	var done atomic.Bool
	runtime.GC()
	sampling.Go(func() {
		for stats := new(runtime.MemStats); !done.Load(); time.Sleep(5 * time.Millisecond) {
			runtime.ReadMemStats(stats)
			peak = max(peak, stats.HeapAlloc)
		}
	})
	defer sampling.Wait()
	defer done.Store(true)
	work()
	return
}
