package starter

import (
	"archive/zip"
	"bufio"
	"bytes"
	"context"
	"errors"
	"flag"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/internal/testenv"
	"paxbank/testsets"
)

var update = flag.Bool("update", false, "rewrite starters.zip")

const (
	root     = "../../.."
	contract = "proto/paxbank/v1"
	// limit bounds a command. Each ends within seconds, but a busy machine may need longer.
	limit = 2 * time.Minute
)

// made are files and directories that builds leave behind.
var made = []string{"bin", "build", "node_modules", "results", "target", "__pycache__", ".venv"}

// packed returns the files that the archive has to have.
func packed(t *testing.T) map[string]string {
	t.Helper()
	files := map[string]string{}
	add := func(name, source string) {
		data, err := os.ReadFile(filepath.Join(root, source))
		if err != nil {
			t.Fatal(err)
		}
		files[name] = string(data)
	}
	tree := func(place, source string) {
		err := fs.WalkDir(os.DirFS(filepath.Join(root, source)), ".", func(name string, e fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case e.IsDir() && slices.Contains(made, e.Name()):
				return fs.SkipDir
			case !e.IsDir():
				add(path.Join(place, name), path.Join(source, name))
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, l := range Languages {
		tree(l.Name, "examples/starter-"+l.Name)
	}
	// The messages between nodes are the same in all languages.
	const peer = "proto/peer/peer.proto"
	files[common+"/"+peer] = files["go/"+peer]
	delete(files, "go/"+peer)
	for _, name := range []string{"bank", "control", "inspect", "shards"} {
		add(path.Join(common, contract, name+".proto"), path.Join(contract, name+".proto"))
	}
	tree(common+"/steps", "testsets/steps")
	for step, name := range testsets.LastSteps() {
		add(path.Join(common, step), path.Join("testsets", name))
	}
	return files
}

func TestArchive(t *testing.T) {
	want := packed(t)
	if *update {
		var b bytes.Buffer
		w := zip.NewWriter(&b)
		for _, name := range slices.Sorted(maps.Keys(want)) {
			f, err := w.Create(name)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := io.WriteString(f, want[name]); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile("starters.zip", b.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	r, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		t.Fatal(err)
	}
	have := map[string]string{}
	for _, f := range r.File {
		data, err := fs.ReadFile(r, f.Name)
		if err != nil {
			t.Fatal(err)
		}
		have[f.Name] = string(data)
	}
	for _, files := range []map[string]string{have, want} {
		for name := range files {
			if have[name] != want[name] {
				t.Fatalf("%s has changed: go test ./client/cli/starter -run TestArchive -update", name)
			}
		}
	}
}

// examples/starter-go has a copy of the contract's code, and the versions of our go.mod, so
// that they are tested together.
func TestGoModule(t *testing.T) {
	files := packed(t)
	for name, copied := range files {
		if code, ok := strings.CutPrefix(name, "go/"+contract); ok {
			if own, err := os.ReadFile(filepath.Join(root, contract, code)); err != nil || string(own) != copied {
				t.Errorf("%s is not what this repository has: make proto (%v)", name, err)
			}
		}
	}
	own, err := os.ReadFile(filepath.Join(root, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	versions := regexp.MustCompile(`(?m)^\t\S+ v\S+|^go .*`).FindAllString(files["go/go.mod"], -1)
	if len(versions) < 3 {
		t.Fatalf("examples/starter-go/go.mod has only %q", versions)
	}
	for _, v := range versions {
		if !strings.Contains(string(own), v) {
			t.Errorf("examples/starter-go/go.mod has %q, and go.mod another version", strings.TrimSpace(v))
		}
	}
}

func TestPagesNameTheProgram(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "bank")
	if err := Languages[0].CreateFor(dir, "../$1/paxbank"); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"README.md":                   "\n    ../$1/paxbank run steps/1-one-node.csv\n",
		"steps/README.md":             "`../$1/paxbank explore`",
		"docs/reference/midflight.md": "`../$1/paxbank explore`",
	} {
		if page, err := os.ReadFile(filepath.Join(dir, name)); !strings.Contains(string(page), want) || clientCommand.Match(page) {
			t.Errorf("%s lacks %q, or still has a command with client (%v):\n%s", name, want, err, page)
		}
	}
}

// The test sets that the commands in a project's pages name are in the project.
func TestSuggestedTestSetsExist(t *testing.T) {
	dir := t.TempDir()
	if err := Languages[0].CreateFor(dir, "paxbank"); err != nil {
		t.Fatal(err)
	}
	top, _ := filepath.Glob(filepath.Join(dir, "*.md"))
	below, _ := filepath.Glob(filepath.Join(dir, "*", "*.md"))
	reference, _ := filepath.Glob(filepath.Join(dir, "docs", "reference", "*.md"))
	named := 0
	for _, page := range slices.Concat(top, below, reference) {
		for _, m := range regexp.MustCompile(`paxbank [a-z]+ (\w+/[\w/-]+\.csv)`).FindAllStringSubmatch(testenv.ReadFile(t, page), -1) {
			named++
			if _, err := os.Stat(filepath.Join(dir, m[1])); err != nil {
				t.Errorf("%s: %s: %v", filepath.Base(page), m[0], err)
			}
		}
	}
	if named < 10 {
		t.Errorf("only %d commands were found", named)
	}
}

func TestCreate(t *testing.T) {
	for _, l := range Languages {
		dir := filepath.Join(t.TempDir(), "a", "bank")
		if err := l.CreateFor(dir, "paxbank"); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"README.md", "paxbank.yaml", ".gitignore", "steps/README.md", "steps/9-course.csv", "proto/peer/peer.proto"} {
			if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
				t.Errorf("%s: %v", l.Name, err)
			}
		}
		page, err := os.ReadFile(filepath.Join(dir, "docs/reference/protocol.md"))
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"bank", "control", "inspect", "shards"} {
			if target := "(../../" + contract + "/" + name + ".proto)"; !strings.Contains(string(page), target) {
				t.Errorf("docs/reference/protocol.md of a project has no link to %s", target)
			}
		}
		for _, m := range link.FindAllStringSubmatch(string(page), -1) {
			if _, err := os.Stat(filepath.Join(dir, "docs", "reference", m[2])); err != nil {
				t.Errorf("docs/reference/protocol.md of a project: %v", err)
			}
		}
		if err := l.CreateFor(dir, "paxbank"); err == nil || !strings.HasSuffix(err.Error(), "bank is not empty (it has .gitattributes): choose a new directory") {
			t.Errorf("a second project in a directory: %v", err)
		}
	}
}

func TestMissing(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for _, l := range Languages {
		if messages := l.Missing(); len(messages) != len(l.tools) || !strings.Contains(messages[0], l.tools[0].program+" is not in your PATH: install ") {
			t.Errorf("%s: %q", l.Name, messages)
		}
	}
}

// unreachable is in the output of a build that cannot get its packages, in lower case.
var unreachable = map[string]string{"node": "npm err", "python": "-m pip install", "java": "could not transfer"}

// debianJava builds a project in Java with the libraries of Debian instead of Maven, whose registry
// may be out of reach. Compiling takes half a minute of processor time.
func debianJava(t *testing.T, dir string) {
	t.Helper()
	if os.Getenv("INTEROP") != "all" {
		testenv.Optional(t, "only with INTEROP=all")
	}
	const libraries = "/usr/share/java/*"
	for _, name := range []string{"/usr/bin/protoc", "/usr/bin/grpc_java_plugin", "/usr/share/java/grpc-netty.jar", "/usr/share/java/netty-all.jar", "/usr/share/java/perfmark-api.jar"} {
		if _, err := os.Stat(name); err != nil {
			t.Skipf("%v (Debian: apt-get install libgrpc-java libnetty-java libperfmark-java protobuf-compiler protobuf-compiler-grpc-java-plugin)", err)
		}
	}
	if out, code := command(t, dir, "sh", "-ec", `
		mkdir -p target/generated target/quick/classes
		protoc -I proto --java_out=target/generated --plugin=protoc-gen-grpc-java=/usr/bin/grpc_java_plugin \
			--grpc-java_out=target/generated proto/*/*.proto proto/*/*/*.proto
		javac -nowarn -proc:none -d target/quick/classes -cp '`+libraries+`' $(find src target/generated -name '*.java')`); code != 0 {
		t.Fatal(out)
	}
	own, err := os.ReadFile(filepath.Join(dir, "paxbank.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	_, node, _ := strings.Cut(string(own), "\nnode: ")
	if err := os.WriteFile(filepath.Join(dir, "paxbank.yaml"), []byte("node: "+strings.Replace(node, "target/lib/*", libraries, 1)), 0o644); err != nil {
		t.Fatal(err)
	}
}

// TestProjects makes a project in every language, builds it outside of this repository, and
// earns the first points.
func TestProjects(t *testing.T) {
	testenv.Long(t)
	client := testenv.Program(t, "client")
	for _, l := range Languages {
		t.Run(l.Name, func(t *testing.T) {
			if missing := l.Missing(); missing != nil {
				t.Skip(strings.Join(missing, "\n"))
			}
			work := t.TempDir()
			if out, code := command(t, work, client, "init", "bank", "--lang", l.Name); code != 0 || !strings.Contains(out, "cd bank\n") {
				t.Fatalf("exit code %d\n%s", code, out)
			}
			dir := filepath.Join(work, "bank")
			switch l.Name {
			case "go":
				watch(t, dir, client)
				return
			case "java":
				debianJava(t, dir)
			}
			out, code := command(t, dir, client, "run", "steps/2-two-nodes.csv")
			if words := unreachable[l.Name]; words != "" && strings.Contains(strings.ToLower(out), words) {
				t.Skipf("the packages for %s cannot be installed:\n%s", l.Title, out)
			}
			if code != 0 || !strings.Contains(out, "2-two-nodes.csv: pass, 1 of 1 points") {
				t.Errorf("exit code %d\n%s", code, out)
			}
			if l.Name == "python" {
				want, _ := command(t, dir, "python3", "--version")
				if got, _ := command(t, dir, ".venv/bin/python", "--version"); got != want {
					t.Errorf("the bank runs on %q, but python3 is %q", got, want)
				}
			}
			if log := testenv.ReadFile(t, dir, "results/2-two-nodes/latest/nodes/n1.log"); strings.Contains(strings.ToLower(log), "implemented") {
				t.Errorf("optional calls are logged:\n%s", log)
			}
		})
	}
}

// command runs a program in a directory to its end.
func command(t *testing.T, dir string, args ...string) (output string, code int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir, cmd.WaitDelay = dir, 10*time.Second
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	switch {
	case ctx.Err() != nil:
		t.Fatalf("%s did not end within %s\n%s", strings.Join(args, " "), limit, out)
	case err != nil && !errors.As(err, &exit):
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// watch checks client run --watch on a project: it runs again after a change, shows the errors of
// a build, and ends with Ctrl-C without leaving a process behind.
func watch(t *testing.T, dir, client string) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	cmd := exec.Command(client, "run", "steps/1-one-node.csv", "steps/2-two-nodes.csv", "--watch")
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, w, w
	err = cmd.Start()
	w.Close()
	if err != nil {
		t.Fatal(err)
	}
	hang := time.AfterFunc(2*limit, func() { cmd.Process.Kill() })
	defer hang.Stop()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Error(err)
		}
	}
	var log, run strings.Builder // all, and since the last change
	step := 0
	for lines := bufio.NewScanner(r); lines.Scan(); { // until no process has the pipe
		log.WriteString(lines.Text() + "\n")
		run.WriteString(lines.Text() + "\n")
		if !strings.HasPrefix(lines.Text(), "waiting for a change") {
			continue
		}
		expect := func(wants ...string) {
			for _, want := range wants {
				if !strings.Contains(run.String(), want) {
					t.Errorf("run %d: no %q in\n%s", step, want, run.String())
				}
			}
			run.Reset()
		}
		switch step++; step {
		case 1:
			expect("1-one-node.csv: pass, 1 of 1 points", "2-two-nodes.csv: pass, 1 of 1 points")
			write("steps/1-one-node.csv", "1,\"(1, 2, three)\",\n")
		case 2:
			expect("steps/1-one-node.csv changed\n", "1-one-node.csv:1:")
			write("notes.txt", "not a source file")
			write("paxbank.yaml", "build: sh -c 'echo no compiler; exit 1'\nnode: bin/node {id} {listen} {data}\n")
			write("steps/1-one-node.csv", "1,\"(1, 2, 3)\",\n")
		case 3:
			expect("    no compiler\n")
			if err := cmd.Process.Signal(os.Interrupt); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != 130 || step != 3 {
		t.Errorf("%v after %d runs\n%s", err, step, log.String())
	}
}
