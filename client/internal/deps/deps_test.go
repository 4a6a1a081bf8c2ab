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
	"slices"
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
	packages []string // of Python, for the whole class
	// problems are those of the last build. Unless lenient is set, there must be none.
	problems []string
	lenient  bool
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

// build provides the dependencies of a project and runs a script in it, offline, until it misses nothing.
func (c *class) build(project files, fetch bool, script string) string {
	c.Helper()
	var missed []string
	for {
		dir := c.TempDir()
		work, log := filepath.Join(dir, "work"), filepath.Join(dir, "build.log")
		testenv.WriteFiles(c, work, project)
		env, err := Provide(c.Context(), Request{
			Store: c.store, Work: work, Commands: script, PythonPackages: c.packages, Missed: missed,
			Fetch: fetch, Policy: c.policy, Timeout: 10 * time.Minute, Log: filepath.Join(dir, "fetch.log"), Progress: func(string) {},
		})
		if c.problems = env.Problems; err != nil || env.Problems != nil && !c.lenient {
			c.Fatalf("%v %s\n%s", err, env.Problems, testenv.ReadFile(c, dir, "fetch.log"))
		}
		policy := c.policy
		policy.Work = work
		env.Apply(&policy)
		result, err := sandbox.Run(c.Context(), sandbox.Step{Policy: &policy, Args: []string{"sh", "-ec", script}, Log: log, OwnNetwork: true})
		output := testenv.ReadFile(c, log)
		if err == nil && result == sandbox.Success {
			return output
		}
		more := env.Missed(output)
		if err != nil || len(more) == 0 || slices.Contains(missed, more[0]) {
			c.Fatalf("%s: %s, %v\n%s", script, result, err, output)
		}
		missed = append(missed, more...)
	}
}

// expect builds a project with --fetch, and checks a part of the output and of the problems.
func (c *class) expect(project files, script, output, problem string) {
	c.Helper()
	c.lenient = problem != ""
	if got := c.build(project, true, script); !strings.Contains(got, output) || !strings.Contains(fmt.Sprint(c.problems), problem) {
		c.Errorf("%s: problems %q, output:\n%s\nwant %q and %q", script, c.problems, got, problem, output)
	}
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
	// Only cy has declared the newer version.
	c.expect(project("dee"), "(go get example.com/answer@v1.1.0 && go build) || echo refused", "refused", "")

	several := files{"lab1/go.mod": "module old\ngo 1.99\n", "lab1/go.sum": "", "scripts/all.sh": "cd lab3 && go mod tidy && go run ."}
	for name, text := range unpinned {
		several["lab3/"+name] = text
	}
	c.expect(several, "sh scripts/all.sh", "answer 43", "lab1/go.mod")

	t.Setenv("GOPROXY", "direct")
	c.expect(files{"go.mod": "module eve\ngo 1.21\nrequire example.com/other v1.0.0\n"}, "true", "", "GOPROXY names no proxy besides direct")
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
	// The registry has no package bank-common.
	c.expect(files{
		"package.json":                 `{"workspaces": ["packages/*"]}`,
		"packages/common/package.json": `{"name": "bank-common", "version": "1.0.0", ` + needs + `}`, "packages/common/index.js": `module.exports = require("answer")`,
		"packages/node/package.json": `{"name": "bank-node", "dependencies": {"bank-common": "*"}}`,
		"lab1/package.json":          `{"dependencies": {"withdrawn": "1"}}`, "lab2/package.json": "{,",
	}, `npm install --ignore-scripts; cd packages/node; node -p '"answer " + require("bank-common")'`, "answer 42", "lab1/package.json")
}

func TestPython(t *testing.T) {
	c := newClass(t, "python3")
	// The newest source package would have to be run, and is not served.
	served := files{"/answer/": `<!DOCTYPE html><a href="/answer-2.0.tar.gz">s</a>`}
	for version, is := range (files{"0.9": "41", "1.0": "42"}) {
		wheel, info := "/answer-"+version+"-py3-none-any.whl", "answer-"+version+".dist-info/"
		served["/answer/"] += `<a href="` + wheel + `">w</a>`
		served[wheel] = testenv.Zip(t, files{
			"answer.py": "IS = " + is, info + "METADATA": "Metadata-Version: 2.1\nName: answer\nVersion: " + version + "\n",
			info + "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n", info + "RECORD": "",
		})
	}
	t.Setenv("PIP_INDEX_URL", c.registry(served, ""))
	const install, show = "python3 -m pip install -r requirements.txt; ", `python3 -c 'import answer; print("answer", answer.IS)'`
	c.works(files{"requirements.txt": "answer>=1 # why\r\n"}, install+show, "answer.py")
	c.expect(files{"requirements.txt": "answer>=1", "lab1/requirements.txt": "answer==0.9\nonly-for-windows"}, show, "answer 42", "only-for-windows")
	c.expect(files{"requirements.txt": "# the standard library is enough"}, install+"echo done", "done", "")
	c.packages = []string{"answer>=1"}
	c.expect(files{"main.py": ""}, show, "answer 42", "")
}

func TestPythonFilesByRelevance(t *testing.T) {
	labs := files{"requirements.txt": "top", "lab1/requirements.txt": "one", "lab3/requirements.txt": "-r more.txt", "lab3/more.txt": "three"}
	for _, c := range []struct {
		project        files
		commands, want string
	}{
		{labs, "python3 main.py", "top one three"},
		{labs, "cd lab3 && pip install -r requirements.txt", "three top one"},
		{labs, "pip install -r lab3/requirements.txt", "three top one"},
		{labs, "python3 lab3/main.py", "top three one"},
		{files{"deps.txt": "own", "go.sh": "pip3 install -q --target lib 'direct>=1' -r deps.txt >log"}, "sh go.sh", "own direct>=1"},
		{files{"main.py": "", "requirements.txt": "\n"}, "", "class"},
		{files{"main.py": "", "third_party/lib/requirements.txt": "stray"}, "", "stray class"},
		{files{"Requirements.TXT": "# old line ends\rown\r"}, "", "own"},
		{files{"main.go": ""}, "", ""},
	} {
		var got []string
		for _, d := range declarePython(sourceOf(t, c.project, &Request{Commands: c.commands, PythonPackages: []string{"class"}})) {
			got = append(got, d[requirementsFile])
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %q, want %s", c.commands, got, c.want)
		}
	}
}

func sourceOf(t *testing.T, project files, r *Request) *source {
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, project)
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { root.Close() })
	return newSource(root, r)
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
	c.expect(files{
		"Cargo.toml": "[package]\nname = 'bank'\nversion = '0.1.0'\n[dependencies]\nanswer = '1'\n", "src/lib.rs": "extern crate answer;",
		"lab1/Cargo.toml": "[package]\nname = 'old'\nversion = '0.1.0'\n[dependencies]\nwithdrawn = '1'\n",
	}, "cargo check", "Finished", "lab1/Cargo.toml")
}

// Nothing that is marked "foreign" may reach a package manager.
func TestDeclarations(t *testing.T) {
	for _, c := range []struct {
		declare func(*source) []declaration
		project files
		want    string // in the declaration or the error
	}{
		{declareGo, files{"go.mod": "module m", "a.go": "package a // foreign\nimport (\"m/foreign\"; \"x.example/y\")"}, `import _ "x.example/y"`},
		{declareNpm, files{".npmrc": "foreign", "package.json": `{"scripts": {"a": "foreign"}, "dependencies":
			{"a": "^1 || 2", "b": "foreign/b", "c": "git+ssh://foreign", "integrity": "https://foreign", "d": "../foreign"}}`}, `{"a":"^1 || 2"}`},
		{declarePython, files{"requirements.txt": "-i https://foreign\n-e foreign\nb @ https://foreign\n./foreign\na[x]==1 \\\n --hash=foreign\n"}, "a[x]==1"},
		{declarePython, files{"requirements.txt": "\xff\xfea\x00>\x001\x00\r\x00\n\x00", "pyproject.toml": "[project]\ndependencies = ['b']"}, "b] map[requirements.txt:a>1"},
		{declareCargo, files{"Cargo.toml": "[dependencies]\na = {git = 'https://foreign'}"}, "from git"},
		{declareCargo, files{"Cargo.toml": "a = " + strings.Repeat("[", 1<<20)}, "too large"},
		{declareNpm, files{"package.json": `{"workspaces": ["a", "../foreign", "https://foreign"]}`, "a/package.json": `{"name": "a", "version": "foreign/a", "bin": "foreign"}`}, `{"name":"a"}`},
	} {
		src := sourceOf(t, c.project, &Request{})
		if got := fmt.Sprint(c.declare(src), src.gaps); !strings.Contains(got, c.want) || strings.Contains(got, "foreign") {
			t.Errorf("%s\nwant %s", got, c.want)
		}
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
