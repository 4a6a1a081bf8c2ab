package deps

import (
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"paxbank/client/grade/deps/downloadproxy"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

type files = map[string]string

func TestMain(m *testing.M) {
	sandbox.Early()
	code := m.Run()
	os.RemoveAll(runtimeStore)
	os.Exit(code)
}

// class builds submissions with one store.
type class struct {
	testing.TB
	Request
	home      string
	downloads atomic.Int64
	fault     atomic.Pointer[fault] // of all registries, or nil
	newest    string                // the URL of the last registry
}

func (c *class) Log(args ...any) { c.TB.Log(args...) } // Request has a field of that name

func newClass(t testing.TB, programs ...string) *class {
	testenv.NeedLinux(t)
	testenv.Need(t, append(programs, "bwrap")...)
	c := &class{TB: t, Request: Request{
		Store: filepath.Join(t.TempDir(), "my store, 1"), Policy: sandbox.Policy{Mode: sandbox.Required},
		Timeout: 10 * time.Minute, Progress: func(string) {},
	}}
	if err := c.Policy.Check(true); err != nil {
		testenv.Unsupported(t, err.Error())
	}
	return c
}

// registry serves files, with its own address in place of {url}.
func (c *class) registry(served files) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text, ok := served[r.URL.Path]
		if !ok {
			http.NotFound(w, r)
			return
		}
		c.downloads.Add(1)
		c.fault.Load().answer(w, r, strings.ReplaceAll(text, "{url}", "http://"+r.Host))
	}))
	c.Cleanup(server.Close)
	c.newest = server.URL
	return server.URL
}

func (c *class) ask(command ...string) string {
	text, err := ask(c.Context(), command...)
	if err != nil {
		c.Fatal(command, err)
	}
	return text
}

// result is what became of a submission.
type result struct {
	Outcome
	problems []string
	fetchLog string
	missed   []downloadproxy.Miss // by all steps
	output   string               // of the build, and then of the start command
}

// try builds a project, and then runs start as a console would be run.
func (c *class) try(owner string, project files, fetch bool, build, start string) (r result) {
	c.Helper()
	must := func(err error) {
		c.Helper()
		if err != nil {
			c.Fatal(err)
		}
	}
	dir := c.TempDir()
	work, log := filepath.Join(dir, "work"), filepath.Join(dir, "build.log")
	testenv.WriteFiles(c, work, project)
	request := c.Request
	request.Owners, request.Fetch, request.Build, request.Start, request.Log = []string{owner}, fetch, build, start, filepath.Join(dir, "fetch.log")
	s, err := Open(c.Context(), request)
	must(err)
	must(s.Prepare(c.Context(), work))
	r.Outcome, err = s.Run(c.Context(), sandbox.Step{Args: []string{"sh", "-ec", build}, Log: log})
	must(err)
	if r.Cause == sandbox.Succeeded { // as in a grading
		must(s.Complete(c.Context()))
	}
	must(s.Close())
	if r.Cause == sandbox.Succeeded && start != "" {
		policy := c.Policy
		policy.Work = work
		s.Environment.Apply(&policy)
		r.End, err = sandbox.Execute(c.Context(), sandbox.Step{Policy: &policy, Args: []string{"sh", "-ec", start}, Log: log, OwnNetwork: true})
		must(err)
	}
	r.missed = s.Misses()
	r.problems, r.output = s.Environment.Problems, testenv.ReadFile(c, log)
	text, _ := os.ReadFile(request.Log)
	if r.fetchLog = string(text); r.Cause != sandbox.Succeeded {
		c.Logf("%s: %s", owner, text)
	}
	return r
}

// expect checks that a project works, and a part of its output and of its problems. It has none if problem is "".
func (c *class) expect(r result, output, problem string) {
	c.Helper()
	problemsFit := strings.Contains(fmt.Sprint(r.problems), problem) && (problem != "" || r.problems == nil)
	if r.Cause != sandbox.Succeeded || !strings.Contains(r.output, output) || !problemsFit {
		c.Errorf("%s, problems %q, output:\n%s\nwant %q and %q", r.Result, r.problems, r.output, problem, output)
	}
}

// works builds a project for a class. Ann then overwrites what she can of the dependency. She and Bob must get the
// original without a download, and Cy, who has never fetched, must not.
func (c *class) works(project files, build, start, dependencyFile string) {
	c.Helper()
	spoil := fmt.Sprintf("\nfind -L . '%s' -name '%s' -exec sh -c 'echo changed >\"$0\"' {} ';' || true", c.Store, dependencyFile)
	c.expect(c.try("ann", project, true, build, start+spoil), "answer 42", "")
	c.downloads.Store(0)
	c.expect(c.try("ann", project, false, build, start), "answer 42", "")
	c.expect(c.try("bob", project, true, build, start), "answer 42", "")
	if n := c.downloads.Load(); n > 0 {
		c.Errorf("%d more downloads", n)
	}
	if cy := c.try("cy", project, false, build, start); cy.Cause == sandbox.Succeeded || Lacked(cy.Misses) == nil {
		c.Errorf("without fetching: %s, misses %v\n%s", cy.Result, cy.Misses, cy.output)
	}
}

// setHome gives this process a home directory with settings.
func (c *class) setHome(settings files) {
	if c.home == "" {
		c.home = c.TempDir()
		c.Setenv("HOME", c.home)
	}
	testenv.WriteFiles(c, c.home, settings)
}

// runtimeStore is a store that has compiled Go's runtime, or "". That takes longer than the rest of a test.
var runtimeStore string

// compileRuntimeOnce gives the store what the build of an unrelated module has left in another.
func (c *class) compileRuntimeOnce() {
	if runtimeStore == "" {
		runtimeStore, _ = os.MkdirTemp("", "paxbank-runtime-")
		first := &class{TB: c.TB, Request: c.Request}
		first.Store = filepath.Join(runtimeStore, "store")
		c.expect(first.try("first", files{"go.mod": "module first\ngo 1.21\n"}, true, "true", ""), "", "")
	}
	if err := os.CopyFS(filepath.Join(c.Store, goPool), os.DirFS(filepath.Join(runtimeStore, "store", goPool))); err != nil {
		c.Fatal(err)
	}
}

// The stand-ins below set this machine up for a registry that has the package answer, and return a project that uses it.

func (c *class) goProxy() files {
	c.Policy.Visible = append(c.Policy.Visible, c.ask("go", "env", "GOROOT")) // it may be in a home directory
	c.compileRuntimeOnce()
	served := files{"/example.com/answer/@v/list": "v1.0.0\nv1.1.0\n"}
	for version, is := range (files{"v1.0.0": "42", "v1.1.0": "43"}) {
		at, dir := "/example.com/answer/@v/"+version, "example.com/answer@"+version
		served[at+".info"], served[at+".mod"] = `{"Version": "`+version+`"}`, "module example.com/answer\n"
		served[at+".zip"] = testenv.Zip(c, files{
			dir + "/answer.go": "package answer\nconst Is = " + is + "\n", dir + "/tool/main.go": "package main\nfunc main() { println(\"tool\") }\n",
		})
	}
	c.Setenv("GOSUMDB", "off")
	c.Setenv("GOPROXY", c.registry(served)+",direct")
	return files{
		"go.mod":  "module bank\ngo 1.21\nrequire example.com/answer v1.0.0\n",
		"main.go": "package main\nimport \"example.com/answer\"\nfunc main() { println(\"answer\", answer.Is) }\n",
	}
}

const showNpm = `node -p '"answer " + require("answer")'`

func (c *class) npmRegistry() files {
	const manifest = `"name": "answer", "version": "1.0.0", "scripts": {"install": "touch installed"}`
	tarball := testenv.TarGz(c, files{"package/package.json": "{" + manifest + "}", "package/index.js": "module.exports = 42"})
	hash := sha512.Sum512([]byte(tarball))
	integrity := `"integrity": "sha512-` + base64.StdEncoding.EncodeToString(hash[:]) + `"`
	c.Setenv("npm_config_registry", c.registry(files{
		"/npm/answer":       `{"name": "answer", "versions": {"1.0.0": {` + manifest + `, "dist": {"tarball": "{url}/files/answer.tgz", ` + integrity + `}}}}`,
		"/files/answer.tgz": tarball,
	})+"/npm/")
	return files{"package.json": `{"dependencies": {"answer": "^1"}}`}
}

const showPython = `python3 -c 'import answer; print("answer", answer.IS)'`

func (c *class) pythonIndex() files {
	served := files{"/simple/answer/": "<!DOCTYPE html>"}
	for version, is := range (files{"0.9": "41", "1.0": "42"}) {
		wheel, info := "/files/answer-"+version+"-py3-none-any.whl", "answer-"+version+".dist-info/"
		served[wheel] = testenv.Zip(c, files{
			"answer.py":       "IS = " + is + "\ndef main(): print('program', IS)",
			info + "METADATA": "Metadata-Version: 2.1\nName: answer\nVersion: " + version + "\n",
			info + "WHEEL":    "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
			info + "RECORD":   "answer.py,,\n", info + "entry_points.txt": "[console_scripts]\nanswer = answer:main\n",
		})
		served["/simple/answer/"] += fmt.Sprintf(`<a href="../..%s#sha256=%x">w</a>`, wheel, sha256.Sum256([]byte(served[wheel])))
	}
	c.Setenv("PIP_INDEX_URL", c.registry(served)+"/simple")
	c.Setenv("PIP_EXTRA_INDEX_URL", " ")
	return files{"requirements.txt": "answer>=1 # why\r\n", "main.py": ""}
}

// showMaven needs no plugin: Maven prints the name of a project, which has a property of its parent.
const showMaven = "mvn --batch-mode validate"

func (c *class) mavenMirror() files {
	const parent = "<groupId>x</groupId><artifactId>answer</artifactId><version>1</version>"
	const start = "<project><modelVersion>4.0.0</modelVersion>"
	const file = "/x/answer/1/answer-1.pom"
	const pom = start + parent + "<packaging>pom</packaging><properties><is>42</is></properties></project>"
	mirror := c.registry(files{file: pom, file + ".sha1": fmt.Sprintf("%x", sha1.Sum([]byte(pom)))})
	c.setHome(files{".m2/settings.xml": "<settings><mirrors><mirror><mirrorOf>*,gradle-plugins</mirrorOf><url>" + mirror + "</url></mirror></mirrors></settings>"})
	return files{"pom.xml": start + "<parent>" + parent + "</parent><artifactId>bank</artifactId><name>answer ${is}</name></project>"}
}

func (c *class) cargoIndex() files {
	toolchain := c.ask("rustc", "--print", "sysroot")
	if strings.Contains(toolchain, "rustup") { // it lies in a home directory
		c.Policy.Visible = append(c.Policy.Visible, toolchain)
		c.Setenv("PATH", filepath.Join(toolchain, "bin")+":"+os.Getenv("PATH"))
	}
	var minor int
	if fmt.Sscanf(c.ask("cargo", "--version"), "cargo 1.%d", &minor); minor < 68 {
		testenv.Unsupported(c, "Cargo reads an index by HTTP only from 1.68 on")
	}
	crate := testenv.TarGz(c, files{"answer-1.0.0/Cargo.toml": "[package]\nname = 'answer'\nversion = '1.0.0'\n", "answer-1.0.0/src/lib.rs": "pub const IS: u8 = 42;"})
	mirror := c.registry(files{
		"/index/config.json": `{"dl": "{url}/crates"}`, "/crates/answer/1.0.0/download": crate,
		"/index/an/sw/answer": fmt.Sprintf(`{"name": "answer", "vers": "1.0.0", "deps": [], "features": {}, "cksum": "%x"}`, sha256.Sum256([]byte(crate))),
	})
	home := c.TempDir()
	testenv.WriteFiles(c, home, files{"config.toml": "[source]\ncrates-io.replace-with = 'local'\nlocal.registry = 'sparse+" + mirror + "/index/'\n"})
	c.Setenv("CARGO_HOME", home)
	return files{
		"Cargo.toml":  "[package]\nname = 'bank'\nversion = '0.1.0'\n[dependencies]\nanswer = '1'\n",
		"src/main.rs": `extern crate answer; fn main() { println!("answer {}", answer::IS) }`,
	}
}

func with(project, more files) files {
	project = maps.Clone(project)
	maps.Copy(project, more)
	return project
}

func TestGo(t *testing.T) {
	testenv.Long(t)
	c := newClass(t)
	project := c.goProxy()
	c.works(project, "go build -o /dev/null", "go run .", "answer.go")
	// -v lists what is compiled.
	other := with(project, files{"go.mod": strings.Replace(project["go.mod"], "bank", "other", 1)})
	if r := c.try("dee", other, true, "go build -v", ""); r.output != "other\n" || c.downloads.Load() > 0 {
		t.Errorf("another module with the same dependencies made %d downloads and compiled:\n%s", c.downloads.Load(), r.output)
	}
	c.expect(c.try("dee", other, true, "go install example.com/answer/tool@latest; tool", ""), "tool", "")
	c.expect(c.try("dee", other, true, "go mod tidy; go mod verify", ""), "all modules verified", "")
	// The store now has the newer version, but only for Dee.
	c.expect(c.try("ann", project, false, "go get example.com/answer@v1.1.0 || echo refused", ""), "refused", "")
	labs := files{"lab1/go.mod": "module old\ngo 1.99\n", "lab3/go.mod": "module new\ngo 1.21\n", "lab3/main.go": project["main.go"]}
	c.expect(c.try("eve", labs, true, "true", "cd lab3 && go mod tidy && go run ."), "answer 43", "lab1/go.mod")

	t.Setenv("GOPROXY", "direct")
	c.expect(c.try("fay", files{"go.mod": "module m\ngo 1.21\n", "a.go": "package a\nimport _ \"example.com/other\""}, true, "true", ""), "", "GOPROXY names no proxy")
}

func TestNpm(t *testing.T) {
	testenv.Long(t)
	c := newClass(t, "npm")
	project := c.npmRegistry()
	c.works(project, "npm install; test -f node_modules/answer/installed", showNpm, "index.js")
	labs := with(project, files{"lab1/package.json": `{"dependencies": {"withdrawn": "1"}}`})
	c.expect(c.try("dee", labs, true, showNpm, ""), "answer 42", "lab1/package.json")
	c.expect(c.try("eve", project, true, "rm -r node_modules; npm install --offline", showNpm), "answer 42", "")
}

func TestPython(t *testing.T) {
	testenv.Long(t)
	c := newClass(t, "python3")
	project := c.pythonIndex()
	c.works(project, "python3 -m pip install -r requirements.txt", showPython, "answer.py")
	c.expect(c.try("dee", project, true, "answer", "answer"), "program 42\nprogram 42", "")
	labs := with(project, files{"lab1/requirements.txt": "\xff\xfe" + strings.Join(strings.Split("answer==0.9\nonly-for-windows\n", ""), "\x00") + "\x00"})
	c.expect(c.try("eve", labs, true, "true", showPython), "answer 42", "only-for-windows")
	c.expect(c.try("eve", labs, true, "true", "cd lab1; "+showPython), "answer 41", "only-for-windows")
	c.expect(c.try("fay", files{"pyproject.toml": "[project]\ndependencies = ['answer<1']", "a.py": ""}, true, "true", showPython), "answer 41", "")
	c.PythonPackages = []string{"answer>=1"}
	c.expect(c.try("gil", files{"main.py": ""}, true, "true", showPython), "answer 42", "")

	t.Setenv("PIP_EXTRA_INDEX_URL", os.Getenv("PIP_INDEX_URL"))
	t.Setenv("PIP_INDEX_URL", c.registry(nil))
	c.Store = filepath.Join(t.TempDir(), "store")
	const inVenv = "python3 -m venv venv; venv/bin/pip install -r requirements.txt"
	c.expect(c.try("hal", project, true, inVenv, "venv/bin/answer"), "program 42", "")
	c.expect(c.try("hal", project, false, "true", showPython), "answer 42", "")
}

func TestMaven(t *testing.T) {
	testenv.Long(t)
	c := newClass(t, "mvn")
	project := with(c.mavenMirror(), files{"mvnw": "exit 1"})
	c.works(project, "sh mvnw --batch-mode validate", "true", "answer-1.pom")
	c.expect(c.try("dee", project, true, "true", showMaven), "answer 42", "")
	c.expect(c.try("eve", project, true, showMaven+" -o", ""), "answer 42", "")
}

func TestGradle(t *testing.T) {
	testenv.Long(t)
	if _, err := exec.LookPath("gradle"); err != nil {
		testenv.Optional(t, "put Gradle 7.3 or later into PATH")
	}
	c := newClass(t)
	c.mavenMirror()
	for _, repository := range []string{"mavenCentral()", "gradlePluginPortal()"} {
		c.expect(c.try(repository, gradleProject(repository), true, "sh gradlew help", ""), "answer 42", "")
	}
}

func gradleProject(repository string) files {
	return files{"gradlew": "exit 1", "settings.gradle": "", "build.gradle": "repositories { " + repository + ` }
		configurations { used }
		dependencies { used 'x:answer:1@pom' }
		println 'answer ' + (configurations.used.singleFile.text =~ /<is>(.*)<.is>/)[0][1]`}
}

func TestCargo(t *testing.T) {
	testenv.Long(t)
	c := newClass(t, "cargo")
	project := c.cargoIndex()
	c.works(project, "cargo build", "target/debug/bank", "lib.rs")
	c.expect(c.try("dee", project, true, "true", "cargo run"), "answer 42", "")
	c.expect(c.try("eve", project, true, "cargo run --offline", ""), "answer 42", "")
}

func TestDownloadsOfTheSuite(t *testing.T) {
	c := newClass(t, "curl")
	server := c.registry(files{"/tools/answer": "answer 42", "/private": "private"})
	c.Downloads = []string{server + "/tools/"}
	c.works(files{"a": ""}, "curl -fsS "+server+"/tools/answer -o answer", "cat answer", "answer")
	for _, script := range []string{"curl -f " + server + "/private", "curl -f --noproxy '*' " + server + "/tools/answer"} {
		if r := c.try("dee", files{"a": ""}, true, script, ""); r.Cause != sandbox.Failed {
			t.Errorf("%s: %s", script, r.output)
		}
	}
	if r := c.try("eve", files{"a": ""}, true, "true", "curl -f "+server+"/tools/answer"); r.Cause != sandbox.Failed || c.downloads.Load() > 0 {
		t.Errorf("a console got a download: %s", r.output)
	}
}

// useStoreOf fills the store as `grade --fetch-only` of a release has, but for the compiled packages of Go. The sample
// knows the projects of the stand-in registries as student0, student1 and so on.
func (c *class) useStoreOf(release string) {
	if err := os.MkdirAll(c.Store, 0o755); err != nil {
		c.Fatal(err)
	}
	testenv.Run(c, "testdata", "tar", "-xzf", "store-"+release+".tar.gz", "-C", c.Store)
}

// When this store was filled, Python's index answered with a page of errors.
func TestStoreFromBeforeTheChecks(t *testing.T) {
	testenv.Long(t)
	c := newClass(t, "npm", "python3")
	golang, node, python := c.goProxy(), c.npmRegistry(), c.pythonIndex()
	c.useStoreOf("0.5.0")
	c.expect(c.try("name student0", golang, false, "go run .", ""), "answer 42", "")
	c.expect(c.try("name student1", node, false, showNpm, ""), "answer 42", "")
	c.expect(c.try("a classmate", node, true, showNpm, ""), "answer 42", "")
	if n := c.downloads.Load(); n > 0 {
		t.Errorf("%d good files are downloaded again", n)
	}
	c.expect(c.try("name student2", python, true, showPython, ""), "answer 42", "")
}

func TestStoreFromBeforeTheProxy(t *testing.T) {
	testenv.Long(t)
	c := newClass(t, "npm", "python3", "mvn")
	projects := map[string]files{
		"go run .": c.goProxy(), "npm install; " + showNpm: c.npmRegistry(),
		"python3 -m pip install -r requirements.txt; " + showPython: c.pythonIndex(),
	}
	if _, err := exec.LookPath("cargo"); err == nil {
		projects["cargo run"] = c.cargoIndex()
	}
	projects[showMaven] = c.mavenMirror()
	c.useStoreOf("0.4.0")
	imports := 0
	c.Progress = func(text string) {
		if strings.HasPrefix(text, "importing") {
			imports++
		}
	}
	for build, project := range projects {
		c.expect(c.try("a classmate", project, false, build, ""), "answer 42", "")
	}
	if c.downloads.Load() > 0 || imports != 1 {
		t.Errorf("%d downloads and %d imports", c.downloads.Load(), imports)
	}
}

func TestABuildReachesItsOwnServer(t *testing.T) {
	testenv.Long(t)
	c := newClass(t, "python3")
	project := with(c.pythonIndex(), files{"check.py": `import http.server as h, sys, threading, urllib.request
server = h.HTTPServer(("127.0.0.1", 8123), h.SimpleHTTPRequestHandler)
threading.Thread(target=server.serve_forever, daemon=True).start()
print("status", urllib.request.urlopen(f"http://{sys.argv[1]}:8123/").status)`})
	c.expect(c.try("ann", project, true, "python3 check.py 127.0.0.1; python3 check.py localhost", ""), "status 200", "")
}

func TestAGoModuleThatWasNotFoundIsAskedForAgain(t *testing.T) {
	testenv.Long(t)
	c := newClass(t)
	project := c.goProxy()
	c.fault.Store(&fault{kind: "absent", files: ".zip", isLasting: true})
	c.try("ann", project, true, "true", "")
	c.fault.Store(nil)
	c.expect(c.try("bob", project, true, "true", "go run ."), "answer 42", "")
}

// BenchmarkSecondBuild builds a starter, and then the same for a classmate. It uses the registries of this machine.
// Its smallest size is a project with one package from a stand-in.
func BenchmarkSecondBuild(b *testing.B) {
	builds := files{"go": "go build -o bin/ .", "java": "java Build.java"}
	for _, language := range testenv.Sizes("go", "java") {
		b.Run(language, func(b *testing.B) {
			dir, project := b.TempDir(), files{}
			testenv.Run(b, dir, testenv.Program(b, "client"), "init", ".", "--lang", language)
			for name := range strings.FieldsSeq(testenv.Run(b, dir, "find", ".", "-type", "f")) {
				project[name] = testenv.ReadFile(b, dir, name)
			}
			var took [2]time.Duration
			for b.Loop() {
				c := newClass(b)
				if testenv.Smallest() {
					project = c.goProxy()
				}
				for i, owner := range []string{"ann", "bob"} {
					start := time.Now()
					r := c.try(owner, project, true, builds[language], "")
					took[i] += time.Since(start)
					c.expect(r, "", "")
					if owner == "bob" && strings.Contains(r.fetchLog, "downloaded http") {
						b.Errorf("the second build has downloaded:\n%s", r.fetchLog)
					}
				}
			}
			b.ReportMetric(took[0].Seconds()/float64(b.N), "s/first")
			b.ReportMetric(took[1].Seconds()/float64(b.N), "s/second")
		})
	}
}
