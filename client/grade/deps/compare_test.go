package deps

import (
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"paxbank/client/grade/deps/downloadproxy"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

var seeds = flag.Int("seeds", 0, "how many faults TestWithAndWithoutTheGate tries for each tool; 0 is the share of CI")

// faultKinds are chosen in turn, so that as many seeds try them all.
var faultKinds = []string{
	"busy", "slow", "page", "absent", "cut", "damaged", "cut unsized", "broken", "throttled", "healthy",
}

// faultTimes are those of the faults that pass by themselves.
var faultTimes = map[string]time.Duration{"busy": 2 * time.Second, "throttled": 4 * time.Second}

// fault is how a stand-in misbehaves.
type fault struct {
	kind      string
	files     string // the end of the paths that it affects
	isLasting bool   // or else it affects the first request for each
	firstSeen sync.Map
}

func faultOf(seed int, t tool) *fault {
	random := rand.New(rand.NewPCG(uint64(seed), uint64(len(t.build))))
	return &fault{
		kind: faultKinds[seed%len(faultKinds)], files: t.files[random.IntN(len(t.files))], isLasting: random.IntN(2) == 0,
	}
}

// kindFor returns what happens to a request.
func (f *fault) kindFor(r *http.Request) string {
	if f == nil || !strings.HasSuffix(r.URL.Path, f.files) {
		return "healthy"
	}
	first, isRepeated := f.firstSeen.LoadOrStore(r.URL.Path, time.Now())
	isOver := isRepeated && !f.isLasting
	if lasts, passes := faultTimes[f.kind]; passes {
		isOver = time.Since(first.(time.Time)) >= lasts
	}
	if isOver {
		return "healthy"
	}
	return f.kind
}

func (f *fault) answer(w http.ResponseWriter, r *http.Request, text string) {
	half := len(text) / 2
	switch f.kindFor(r) {
	case "busy":
		w.Header().Set("Retry-After", "2")
		w.WriteHeader(http.StatusTooManyRequests)
	case "throttled":
		w.WriteHeader(http.StatusTooManyRequests)
	case "broken":
		w.WriteHeader(http.StatusServiceUnavailable)
	case "absent":
		w.WriteHeader(http.StatusNotFound)
	case "slow":
		for piece := range slices.Chunk([]byte(text), len(text)/4+1) {
			w.Write(piece)
			w.(http.Flusher).Flush()
			time.Sleep(400 * time.Millisecond)
		}
	case "cut":
		w.Header().Set("Content-Length", fmt.Sprint(len(text)))
		io.WriteString(w, text[:half])
	case "cut unsized":
		w.Header().Set("Transfer-Encoding", "identity")
		io.WriteString(w, text[:half])
	case "page":
		io.WriteString(w, "<html><body>Please sign in.</body></html>")
	case "damaged":
		io.WriteString(w, text[:half]+strings.Repeat("\x00", len(text)-half))
	default:
		io.WriteString(w, text)
	}
}

// tool is a package manager, with a project that prints "answer 42".
type tool struct {
	program string
	// isOptional is for a tool that Debian lacks.
	isOptional bool
	files      []string // the ends of the paths that it asks for
	build      string
	// setUp starts the stand-in. direct has the files that lead there without the download proxy.
	setUp func(c *class) (project, direct files)
}

func unchanged(setUp func(*class) files) func(*class) (project, direct files) {
	return func(c *class) (project, direct files) { return setUp(c), nil }
}

var pythonFiles = []string{"/answer/", ".whl"}

var tools = map[string]tool{
	"pip": {
		program: "python3", files: pythonFiles,
		build: "python3 -m pip install --target . answer==1.0; " + showPython,
		setUp: func(c *class) (project, direct files) {
			c.pythonIndex()
			return files{"README": ""}, nil
		},
	},
	"uv": {
		program: "uv", isOptional: true, files: pythonFiles, build: "uv run --no-managed-python " + showPython,
		setUp: func(c *class) (project, direct files) {
			c.pythonIndex()
			return files{"pyproject.toml": "[project]\nname = 'bank'\nversion = '1'\ndependencies = ['answer==1.0']"},
				files{"uv.toml": "index-url = '" + c.newest + "/simple'"}
		},
	},
	"poetry": {
		program: "poetry", isOptional: true, files: pythonFiles, build: "poetry install; poetry run " + showPython,
		setUp: func(c *class) (project, direct files) {
			c.pythonIndex()
			const text = "[tool.poetry]\npackage-mode = false\ndependencies = {python = '^3.9', answer = '1.0'}\n"
			source := "source = [{name = 'mirror', url = '" + c.newest + "/simple'}]"
			return files{"pyproject.toml": text}, files{"pyproject.toml": text + source}
		},
	},
	"npm": {
		program: "npm", files: []string{"/answer", ".tgz"}, setUp: unchanged((*class).npmRegistry),
		build: "npm install --fetch-retry-mintimeout=300; " + showNpm,
	},
	"go":    {program: "go", files: []string{".mod", ".zip"}, build: "go mod tidy; go run .", setUp: unchanged((*class).goProxy)},
	"maven": {program: "mvn", files: []string{".pom"}, build: showMaven, setUp: unchanged((*class).mavenMirror)},
	"gradle": {
		program: "gradle", isOptional: true, files: []string{".pom"}, build: "gradle --no-daemon help",
		setUp: func(c *class) (project, direct files) {
			c.mavenMirror()
			return gradleProject("mavenCentral()"), gradleProject("maven { url = '" + c.newest + "' }")
		},
	},
	"cargo": {
		program: "cargo", files: []string{"config.json", "/answer", "/download"}, build: "cargo run",
		setUp: unchanged((*class).cargoIndex),
	},
}

// buildsDirectly reports whether a project works without the download proxy, and with empty caches.
func (c *class) buildsDirectly(project files, build string) bool {
	dir, caches := c.TempDir(), c.TempDir()
	testenv.WriteFiles(c, dir, project)
	cmd := exec.CommandContext(c.Context(), "sh", "-ec", build)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), quiet...)
	for _, name := range []string{
		"PIP_CACHE_DIR", "UV_CACHE_DIR", "POETRY_CACHE_DIR", "npm_config_cache", "GOMODCACHE", "GRADLE_USER_HOME",
	} {
		cmd.Env = append(cmd.Env, name+"="+filepath.Join(caches, name))
	}
	cmd.Env = append(cmd.Env, "GOPROXY="+c.newest, "GOFLAGS=-modcacherw "+os.Getenv("GOFLAGS"))
	cmd.Env = append(cmd.Env, "MAVEN_OPTS=-Duser.home="+c.home+" "+quickJVM)
	output, err := cmd.CombinedOutput()
	return err == nil && strings.Contains(string(output), "answer 42")
}

func TestWithAndWithoutTheProxy(t *testing.T) {
	testenv.Long(t)
	for i, name := range []string{"pip", "npm", "maven", "go", "cargo", "uv", "poetry", "gradle"} {
		t.Run(name, func(t *testing.T) {
			tool := tools[name]
			if _, err := exec.LookPath(tool.program); err != nil && tool.isOptional {
				testenv.Optional(t, "put "+tool.program+" into PATH, outside of a home directory")
			}
			for seed := i; seed < i+max(*seeds, 1); seed++ {
				t.Run(fmt.Sprint("seed", seed), func(t *testing.T) { compare(t, tool, seed) })
			}
		})
	}
}

func compare(t *testing.T, tool tool, seed int) {
	c := newClass(t, tool.program)
	project, direct := tool.setUp(c)
	f := faultOf(seed, tool)
	c.fault.Store(f)
	r := c.try("ann", project, true, tool.build, "")
	through := r.Cause == sandbox.Succeeded
	t.Logf("%s at *%s, lasting %t: builds with the proxy %t", f.kind, f.files, f.isLasting, through)
	if !through || !strings.Contains(r.output, "answer 42") {
		c.fault.Store(faultOf(seed, tool))
		isHarmless := f.kind == "healthy" || f.kind == "slow"
		if isHarmless || c.buildsDirectly(with(project, direct), tool.build) {
			t.Errorf("it should build, as it does without the proxy:\n%s", r.output)
		}
	}
	blamesRegistry := slices.ContainsFunc(r.missed, func(m downloadproxy.Miss) bool {
		return m.Reason == downloadproxy.Failed || m.Reason == downloadproxy.Absent && f.kind == "absent"
	})
	if !through && !blamesRegistry {
		t.Errorf("no miss explains the failure: %v\n%s", r.missed, r.output)
	}
	c.fault.Store(nil)
	owners := []string{"bob"}
	if !through || r.missed != nil { // or else Ann has nothing to ask for again
		owners = append(owners, "ann")
	}
	for _, owner := range owners {
		r := c.try(owner, project, true, tool.build, "")
		if c.expect(r, "answer 42", ""); Lacked(r.missed) != nil {
			t.Errorf("%s misses %v", owner, r.missed)
		}
	}
}
