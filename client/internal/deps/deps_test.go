package deps

import (
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"paxbank/client/sandbox"
	"paxbank/internal/testenv"
)

type files = map[string]string

func TestMain(m *testing.M) {
	sandbox.Early()
	os.Exit(m.Run())
}

// class builds submissions with one store.
type class struct {
	testing.TB
	store    string
	policy   sandbox.Policy
	requests atomic.Int64
}

func newClass(t testing.TB, programs ...string) *class {
	testenv.Long(t)
	testenv.NeedLinux(t)
	testenv.Need(t, append(programs, "bwrap")...)
	c := &class{TB: t, store: filepath.Join(t.TempDir(), "my store, 1"), policy: sandbox.Policy{Mode: sandbox.Required}}
	if err := c.policy.Check(true); err != nil {
		t.Skip(err)
	}
	return c
}

// registry serves files, with its own address in place of {url}, and those of dir.
func (c *class) registry(served files, dir string) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c.requests.Add(1)
		if text, ok := served[r.URL.Path]; ok {
			io.WriteString(w, strings.ReplaceAll(text, "{url}", "http://"+r.Host))
		} else if dir != "" {
			http.FileServer(http.Dir(dir)).ServeHTTP(w, r)
		} else {
			http.NotFound(w, r)
		}
	}))
	c.Cleanup(server.Close)
	return server.URL
}

// build provides the dependencies of a project and runs a script in it, offline.
func (c *class) build(project files, fetch bool, script string) string {
	c.Helper()
	dir := c.TempDir()
	work, log := filepath.Join(dir, "work"), filepath.Join(dir, "build.log")
	testenv.WriteFiles(c, work, project)
	env, err := Provide(c.Context(), Request{
		Store: c.store, Work: work, Commands: script, Fetch: fetch, Policy: c.policy, Timeout: 10 * time.Minute, Log: filepath.Join(dir, "fetch.log"), Progress: func(string) {},
	})
	if err != nil || env.Problems != nil {
		c.Fatalf("%v %s\n%s", err, env.Problems, testenv.ReadFile(c, dir, "fetch.log"))
	}
	policy := c.policy
	policy.Work = work
	env.Apply(&policy)
	result, err := sandbox.Run(c.Context(), sandbox.Step{Policy: &policy, Args: []string{"sh", "-ec", script}, Log: log, OwnNetwork: true})
	if err != nil || result != sandbox.Success {
		c.Fatalf("%s: %s, %v\n%s", script, result, err, testenv.ReadFile(c, log))
	}
	return testenv.ReadFile(c, log)
}

// works builds a project twice. The first build then overwrites what it can of the dependency, and the second
// must get the original without a download.
func (c *class) works(project files, script, dependencyFile string) {
	c.Helper()
	first := c.build(project, true, script+fmt.Sprintf("\nfind . '%s' -name '%s' -exec sh -c 'echo changed >\"$0\"' {} ';' || true", c.store, dependencyFile))
	c.requests.Store(0)
	second := c.build(project, false, script)
	if !strings.Contains(first, "answer 42") || !strings.Contains(second, "answer 42") || c.requests.Load() > 0 {
		c.Errorf("%d more requests; the builds printed:\n%s\n%s", c.requests.Load(), first, second)
	}
}

func TestGo(t *testing.T) {
	c := newClass(t)
	c.policy.Visible = []string{setting(t.Context(), "go", "env", "GOROOT")} // it may be in a home directory
	const at, newer = "/example.com/answer/@v/v1.0.0", "/example.com/answer/@v/v1.1.0"
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOPROXY", c.registry(files{
		at + ".info": `{"Version": "v1.0.0"}`, at + ".mod": "module example.com/answer\n",
		at + ".zip":                   testenv.Zip(t, files{"example.com/answer@v1.0.0/answer.go": "package answer\nconst Is = 42\n"}),
		"/example.com/answer/@v/list": "v1.0.0\nv1.1.0\n",
		newer + ".info":               `{"Version": "v1.1.0"}`, newer + ".mod": "module example.com/answer\n",
		newer + ".zip": testenv.Zip(t, files{"example.com/answer@v1.1.0/answer.go": "package answer\nconst Is = 43\n"}),
	}, "")+",direct")
	project := func(name string) files {
		return files{
			"go.mod":  "module " + name + "\ngo 1.21\nrequire example.com/answer v1.0.0\n",
			"main.go": "package main\nimport \"example.com/answer\"\nfunc main() { println(\"answer\", answer.Is) }\n",
		}
	}
	c.works(project("ann"), "go mod tidy; go run .", "answer.go")
	// -v lists what is compiled.
	if out := c.build(project("bob"), true, "go build -v"); out != "bob\n" || c.requests.Load() > 0 {
		t.Errorf("another module with the same dependencies made %d requests and compiled:\n%s", c.requests.Load(), out)
	}
	unpinned := project("cy")
	unpinned["go.mod"] = "module cy\ngo 1.21\n"
	if out := c.build(unpinned, true, "go mod tidy; go run ."); !strings.Contains(out, "answer 43") {
		t.Errorf("the latest version is the one that others have asked for:\n%s", out)
	}
}

func TestNpm(t *testing.T) {
	c := newClass(t, "npm")
	const manifest = `"name": "answer", "version": "1.0.0", "scripts": {"install": "exit 1"}`
	tarball := testenv.TarGz(t, files{"package/package.json": "{" + manifest + "}", "package/index.js": "module.exports = 42"})
	hash := sha512.Sum512([]byte(tarball))
	integrity := `"integrity": "sha512-` + base64.StdEncoding.EncodeToString(hash[:]) + `"`
	registry := c.registry(files{
		"/answer":     `{"name": "answer", "versions": {"1.0.0": {` + manifest + `, "dist": {"tarball": "{url}/answer.tgz", ` + integrity + `}}}}`,
		"/answer.tgz": tarball,
	}, "")
	t.Setenv("npm_config_registry", registry)
	const needs, show = `"dependencies": {"answer": "^1"}`, `node -p '"answer " + require("answer")'`
	c.works(files{
		"package.json": `{"scripts": {"preinstall": "exit 1"}, ` + needs + `}`,
		"package-lock.json": `{"lockfileVersion": 3, "packages": {"": {` + needs + `},
			"node_modules/answer": {"version": "1.0.0", "hasInstallScript": true, "resolved": "` + registry + `/elsewhere.tgz", ` + integrity + `}}}`,
	}, show+"; npm ci --ignore-scripts; "+show, "index.js")
}

func TestPython(t *testing.T) {
	c := newClass(t, "python3")
	const wheel, info = "answer-1.0-py3-none-any.whl", "answer-1.0.dist-info/"
	t.Setenv("PIP_INDEX_URL", c.registry(files{
		// The newer source package would have to be run, and is not served.
		"/answer/": `<!DOCTYPE html><a href="/` + wheel + `">w</a><a href="/answer-2.0.tar.gz">s</a>`,
		"/" + wheel: testenv.Zip(t, files{
			"answer.py": "IS = 42", info + "METADATA": "Metadata-Version: 2.1\nName: answer\nVersion: 1.0\n",
			info + "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n", info + "RECORD": "",
		}),
	}, ""))
	c.works(files{"requirements.txt": "answer>=1 # why\r\n"},
		`python3 -m pip install -r requirements.txt; python3 -c 'import answer; print("answer", answer.IS)'`, "answer.py")
}

func TestCargo(t *testing.T) {
	c := newClass(t, "cargo", "git")
	crate := testenv.TarGz(t, files{"answer-1.0.0/Cargo.toml": "[package]\nname = 'answer'\nversion = '1.0.0'\n", "answer-1.0.0/src/lib.rs": "pub const IS: u8 = 42;"})
	// The index is a git repository, since cargo reads one by HTTP only from 1.68 on.
	home, index := t.TempDir(), t.TempDir()
	testenv.WriteFiles(t, index, files{
		"config.json":  `{"dl": "` + c.registry(files{"/answer/1.0.0/download": crate}, "") + `"}`,
		"git/config":   "[safe]\ndirectory = " + index + "\ndirectory = " + index + "/.git\n", // cargo may run as another user
		"an/sw/answer": fmt.Sprintf(`{"name": "answer", "vers": "1.0.0", "deps": [], "features": {}, "cksum": "%x"}`, sha256.Sum256([]byte(crate))),
	})
	testenv.Run(t, index, "sh", "-c", "git init -q && git add . && git -c user.name=test -c user.email=test@example.com commit -qm index")
	testenv.WriteFiles(t, home, files{"config.toml": "[source]\ncrates-io.replace-with = 'local'\nlocal.registry = '" + fileURL(index) + "'\n"})
	t.Setenv("CARGO_HOME", home)
	c.policy.Visible, c.policy.Env = []string{index}, []string{"XDG_CONFIG_HOME=" + index}
	c.works(files{
		"Cargo.toml":      "[package]\nname = 'bank'\nversion = '0.1.0'\n[[bin]]\nname = 'node'\n[dependencies]\nanswer = '1'\n",
		"src/bin/node.rs": `extern crate answer; fn main() { println!("answer {}", answer::IS) }`,
	}, "cargo run", "lib.rs")
}

func TestMaven(t *testing.T) {
	c := newClass(t, "mvn")
	const debian = "/usr/share/maven-repo"
	if _, err := os.Stat(debian + "/org/apache/maven/plugins/maven-dependency-plugin"); err != nil {
		testenv.Missing(t, "Maven's dependency plugin", "apt-get install libmaven-dependency-plugin-java junit4")
	}
	served := files{}
	publish := func(group, name, content string) (coordinates string) {
		coordinates = "<groupId>" + group + "</groupId><artifactId>" + name + "</artifactId><version>1</version>"
		at := "/" + strings.ReplaceAll(group, ".", "/") + "/" + name + "/1/" + name + "-1"
		served[at+".pom"], served[at+".jar"] = "<project><modelVersion>4.0.0</modelVersion>"+coordinates+"</project>", content
		return coordinates
	}
	var plugins string
	for _, name := range []string{"clean", "install", "deploy", "site"} { // every project has these
		plugins += "<plugin>" + publish("org.apache.maven.plugins", "maven-"+name+"-plugin", "") + "</plugin>"
	}
	answer := publish("example", "answer", "answer 42")
	home := t.TempDir()
	t.Setenv("HOME", home)
	testenv.WriteFiles(t, home, files{".m2/settings.xml": "<settings><mirrors><mirror><id>local</id><mirrorOf>*</mirrorOf><url>" + c.registry(served, debian) + "</url></mirror></mirrors></settings>"})
	c.works(files{"pom.xml": `<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>
		<groupId>bank</groupId><artifactId>bank</artifactId><version>1</version><packaging>pom</packaging><properties><when>runtime</when></properties>
		<dependencies><dependency>` + answer + `<scope>${when}</scope></dependency></dependencies><build><plugins>` + plugins + `</plugins></build></project>`},
		"mvn -q "+dependencyPlugin+":copy-dependencies; cat target/dependency/answer-1.jar", "answer-1.jar")
}

// Nothing that is marked "foreign" may reach a package manager.
func TestDeclarations(t *testing.T) {
	for _, c := range []struct {
		declare func(*source) (declaration, error)
		project files
		want    string // in the declaration or the error
	}{
		{declareGo, files{"go.mod": "module m", "a.go": "package a // foreign\nimport (\"m/foreign\"; \"x.example/y\")"}, `import _ "x.example/y"`},
		{declareNpm, files{".npmrc": "foreign", "package.json": `{"scripts": {"a": "foreign"}, "dependencies":
			{"a": "^1 || 2", "b": "foreign/b", "c": "git+ssh://foreign", "integrity": "https://foreign", "d": "../foreign"}}`}, `{"a":"^1 || 2"}`},
		{declarePython, files{"requirements.txt": "-i https://foreign\n-e foreign\nb @ https://foreign\n./foreign\na[x]==1 \\\n --hash=foreign\n"}, "a[x]==1"},
		{declarePython, files{"requirements.txt": "\xff\xfea\x00>\x001\x00\r\x00\n\x00", "pyproject.toml": "[project]\ndependencies = ['b']"}, "a>1\nb"},
		{declareCargo, files{"Cargo.toml": "[dependencies]\na = {git = 'https://foreign'}"}, "from git"},
		{declareCargo, files{"Cargo.toml": "a = " + strings.Repeat("[", 1<<20)}, "too large"},
		{declareMaven, files{"pom.xml": "<project><parent><artifactId>foreign</artifactId></parent></project>"}, "has a parent"},
		{declareMaven, files{".mvn/extensions.xml": "foreign", "pom.xml": `<project><repositories>foreign</repositories><build><extensions><extension>
			<artifactId>os</artifactId></extension></extensions></build></project>`}, "<extensions></extensions><plugins><plugin><artifactId>os"},
		{declareMaven, files{"pom.xml": testenv.ReadFile(t, testenv.ModuleRoot(t), "examples/starter-java/pom.xml")}, "protoc</artifactId><version>${protobuf.version}</version><type>exe"},
	} {
		dir := t.TempDir()
		testenv.WriteFiles(t, dir, c.project)
		root, err := os.OpenRoot(dir)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(c.declare(newSource(root, ""))); !strings.Contains(got, c.want) || strings.Contains(got, "foreign") {
			t.Errorf("%s\nwant %s", got, c.want)
		}
		root.Close()
	}
}

// BenchmarkSecondGoBuild fetches and builds the Go starter, and then a variant of it that needs a layer of its own.
// It uses the module proxy of this machine. The speedup should be at least 4.
func BenchmarkSecondGoBuild(b *testing.B) {
	starter, project := filepath.Join(testenv.ModuleRoot(b), "examples/starter-go"), files{}
	for name := range strings.FieldsSeq(testenv.Run(b, starter, "git", "ls-files")) {
		project[name] = testenv.ReadFile(b, starter, name)
	}
	var took [2]time.Duration
	for b.Loop() {
		c := newClass(b)
		for i := range took {
			project["go.mod"] += "// another student\n"
			start := time.Now()
			c.build(project, true, "go build -o bin/ .")
			took[i] += time.Since(start)
		}
	}
	b.ReportMetric(took[0].Seconds()/float64(b.N), "s/first")
	b.ReportMetric(took[1].Seconds()/float64(b.N), "s/second")
	b.ReportMetric(float64(took[0])/float64(took[1]), "speedup")
}
