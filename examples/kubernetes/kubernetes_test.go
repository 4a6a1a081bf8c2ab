// Package kubernetes has manifests for a class and for a bank. Its tests check them against the
// types of the API server, and run their commands.
package kubernetes

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/internal/testenv"

	"go.yaml.in/yaml/v4"
)

func TestManifests(t *testing.T) {
	testenv.Long(t)
	files, err := filepath.Glob("*.yaml")
	if err != nil || len(files) != 2 {
		t.Fatalf("%v, %v", files, err)
	}
	for i := range files {
		if files[i], err = filepath.Abs(files[i]); err != nil {
			t.Fatal(err)
		}
	}
	const module = "../../internal/tools/manifests"
	if out, err := exec.Command("go", "-C", module, "list", "-deps", ".").CombinedOutput(); err != nil {
		testenv.Unsupported(t, fmt.Sprintf("the types of the API server cannot be loaded: %s", out))
	}
	if out, err := exec.Command("go", append([]string{"run", "-C", module, "."}, files...)...).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// manifest is what the tests use of the objects.
type manifest struct {
	Kind     string
	Metadata struct{ Name string }
	Data     map[string]string
	Spec     struct {
		Completions int
		Suspend     bool
		AccessModes []string `yaml:"accessModes"`
		Template    struct {
			Spec struct {
				InitContainers []container `yaml:"initContainers"`
				Containers     []container
			}
		}
	}
}

type container struct{ Command []string }

func read(t *testing.T, file, kind string) *manifest {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for document := range bytes.SplitSeq(data, []byte("\n---\n")) {
		var m manifest
		if err := yaml.Unmarshal(document, &m); err != nil {
			t.Fatal(err)
		}
		if m.Kind == kind {
			return &m
		}
	}
	t.Fatalf("%s has no %s", file, kind)
	return nil
}

// command returns a container's command with the paths of this machine.
func command(ctx context.Context, c container, paths *strings.Replacer, env ...string) *exec.Cmd {
	args := make([]string, len(c.Command))
	for i, a := range c.Command {
		args[i] = paths.Replace(a)
	}
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Env = append(os.Environ(), env...)
	cmd.WaitDelay = 10 * time.Second
	return cmd
}

// programs builds both programs and puts them into PATH.
func programs(t *testing.T) {
	t.Helper()
	bin := testenv.Programs(t, "client", "server")
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
}

func write(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

// A job without submissions would use up its retries, and its user namespace excludes NFS.
func TestClassCanStart(t *testing.T) {
	if !read(t, "class.yaml", "Job").Spec.Suspend {
		t.Error("the job starts before the submissions are copied")
	}
	if modes := read(t, "class.yaml", "PersistentVolumeClaim").Spec.AccessModes; slices.Contains(modes, "ReadWriteMany") {
		t.Errorf("the volume is %s", modes)
	}
}

// fakeKubectl stands in for a cluster, in which a Job runs only once unless it is deleted.
const fakeKubectl = `set -euo pipefail
kubectl() {
	case $* in
	delete*paxbank-grade*) rm -f ran ;;
	patch*)
		[ ! -e ran ] || return 0
		touch ran
		for ((i = 0; i < SHARDS; i++)); do JOB_COMPLETION_INDEX=$i sh -c "$SHARD"; done ;;
	exec*)
		while [ "$1" != -- ]; do shift; done
		(cd "$VOLUME" && "${@:2}") ;;
	esac
}
`

// The README's commands give the present gradebook, also the second time.
func TestClass(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	testenv.Need(t, "bwrap", "tar")
	programs(t)
	dir, volume := t.TempDir(), t.TempDir()
	job := read(t, "class.yaml", "Job").Spec
	paths := strings.NewReplacer("/class/", volume+"/", "--shard", "--slow-machine-ok --shard")
	t.Setenv("SHARD", paths.Replace(job.Template.Spec.Containers[0].Command[2]))
	t.Setenv("SHARDS", fmt.Sprint(job.Completions))
	t.Setenv("VOLUME", volume)
	commands := regexp.MustCompile(`(?m)(^    .*\n)+`).FindString(testenv.ReadFile(t, "README.md"))
	write(t, dir, map[string]string{
		"suite/suite.yaml":      "sections: [{testset: sets/basics.csv, points: 100}]",
		"suite/sets/basics.csv": "Set Number,Transactions,Live Nodes\n1,\"(1, 2, 3)\",\"[n1, n2, n3]\"\n",
	})
	for i, student := range []string{"ann", "bob"} {
		write(t, dir, map[string]string{"submissions/" + student + "/README": "nothing yet"})
		recipe := exec.CommandContext(t.Context(), "bash", "-c", fakeKubectl+commands)
		recipe.Dir = dir
		if out, err := recipe.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		gradebook := testenv.ReadFile(t, dir, "results/class/suite/gradebook.csv")
		if strings.Count(gradebook, ",failed,0,") != i+1 {
			t.Errorf("after %s has handed in:\n%s", student, gradebook)
		}
		write(t, dir, map[string]string{"results/class/suite/gradebook.csv": "edited after " + student})
	}

	earlier, _ := filepath.Glob(filepath.Join(dir, "results/earlier.*/class/suite/gradebook.csv"))
	if len(earlier) != 1 || testenv.ReadFile(t, earlier[0]) != "edited after ann" {
		t.Errorf("the edited gradebook is not among %v", earlier)
	}
}

func TestTheArchiveOfKeysIsPrivate(t *testing.T) {
	testenv.NeedLinux(t)
	testenv.Need(t, "tar")
	dir, keys := t.TempDir(), map[string]string{}
	for n := range 9 {
		keys[fmt.Sprintf("certs/n%d/key.pem", n+1)] = "invented"
	}
	write(t, dir, keys)
	step := regexp.MustCompile(`(?m)^    .*certs.tar -C certs.*`).FindString(testenv.ReadFile(t, "README.md"))
	testenv.Run(t, dir, "sh", "-c", "umask 022\n"+step)
	if info, err := os.Stat(filepath.Join(dir, "certs.tar")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("%v, %v", info, err)
	}
}

// restoringKubectl keeps the ConfigMap and the disks in files. It refuses the ConfigMap if the file "full" exists.
const restoringKubectl = `kubectl() {
	case $* in
	create*--dry-run=client*) cat restored.yaml.gz ;;
	"apply --server-side"*) [ ! -e full ] && gzip -d >configmap ;;
	"delete pvc"*) rm disks ;;
	"delete statefulset"* | "apply -f bank.yaml") ;;
	*) return 1 ;;
	esac
}
`

// The README's commands delete the disks only once the present backup is in place, also in a second restore.
func TestRestore(t *testing.T) {
	testenv.NeedLinux(t)
	_, section, _ := strings.Cut(testenv.ReadFile(t, "README.md"), "### A restored bank")
	commands := regexp.MustCompile(`(?m)(^    .*\n)+`).FindString(section)
	const edited = "configMap: {name: bank-restored}"

	dir := t.TempDir()
	for _, c := range []struct {
		backup, manifest, extraFile, wantBackup string
	}{
		{"first", edited, "", "first"},
		{"second", edited, "", "second"},
		{"with the old manifest", testenv.ReadFile(t, "bank.yaml"), "", "second"},
		{"refused", edited, "full", "second"},
	} {
		write(t, dir, map[string]string{"restored.yaml": c.backup, "bank.yaml": c.manifest, "disks": ""})
		if c.extraFile != "" {
			write(t, dir, map[string]string{c.extraFile: ""})
		}
		out := testenv.Run(t, dir, "bash", "-c", restoringKubectl+commands)

		_, err := os.Stat(filepath.Join(dir, "disks"))
		deleted := err != nil
		if got := testenv.ReadFile(t, dir, "configmap"); got != c.wantBackup || deleted != (got == c.backup) {
			t.Errorf("backup %q: the ConfigMap has %q, disks deleted: %v\n%s", c.backup, got, deleted, out)
		}
	}
}

// The pods of the first cluster begin a bank, and say that they are ready.
func TestBank(t *testing.T) {
	testenv.NeedLinux(t) // the nodes listen on 127.x.y.z
	testenv.Long(t)
	programs(t)
	dir := t.TempDir()
	topology := read(t, "bank.yaml", "ConfigMap").Data["bank.yaml"]
	address := func(pod int) string {
		return fmt.Sprintf("127.%d.%d.%d", 1+os.Getpid()>>8&0x7f, os.Getpid()&0xff, pod+1)
	}
	for pod := range 9 {
		topology = strings.ReplaceAll(topology, fmt.Sprintf("bank-%d.bank:", pod), address(pod)+":")
	}
	write(t, dir, map[string]string{"config/bank.yaml": topology})
	for _, args := range [][]string{
		{"paxbank-server", "certificates", dir + "/certs", "--topology", dir + "/config/bank.yaml"},
		{"tar", "-cf", dir + "/certs.tar", "-C", dir + "/certs", "n1", "n2", "n3"},
	} {
		if out, err := exec.Command(args[0], args[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
	}
	ctx, cancel := context.WithTimeoutCause(t.Context(), time.Minute, errors.New("timed out after a minute"))
	defer cancel()
	pod := read(t, "bank.yaml", "StatefulSet").Spec.Template.Spec
	for i := range 3 {
		own := filepath.Join(dir, fmt.Sprint(i))
		write(t, own, map[string]string{"tls/.keep": "", "data/.keep": ""})
		paths := strings.NewReplacer("/certificates/", dir+"/", "/config/", dir+"/config/", "/tls", own+"/tls", "/data/", own+"/data/")
		env := []string{fmt.Sprintf("HOSTNAME=bank-%d", i), "IP=" + address(i)}
		if out, err := command(ctx, pod.InitContainers[0], paths, env...).CombinedOutput(); err != nil {
			t.Fatalf("certificate of pod %d: %v\n%s", i, err, out)
		}
		server := command(ctx, pod.Containers[0], paths, env...)
		var log bytes.Buffer
		server.Stderr = &log
		if err := server.Start(); err != nil {
			t.Fatal(err)
		}
		defer func() {
			_ = server.Process.Kill()
			_ = server.Wait()
			if t.Failed() {
				t.Logf("pod %d:\n%s", i, log.String())
			}
		}()
	}
	for i := range 3 {
		for last := ""; !strings.HasPrefix(last, "ready"); last = probe(ctx, "http://"+address(i)+":9090/ready") {
			select {
			case <-ctx.Done():
				t.Fatalf("pod %d is not ready: %v; it said: %s", i, context.Cause(ctx), last)
			case <-time.After(50 * time.Millisecond):
			}
		}
	}
}

func probe(ctx context.Context, url string) string {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err.Error()
	}
	reply, err := http.DefaultClient.Do(request)
	if err != nil {
		return err.Error()
	}
	defer reply.Body.Close()
	text, _ := io.ReadAll(reply.Body)
	return string(text)
}

// With an older runtime the pods get no user namespace, and with an older kernel nothing is graded.
func TestRequirementsAreNamed(t *testing.T) {
	for _, version := range []string{"1.33", "containerd 2.0", "runc 1.2", "Linux 6.7", "baseline"} {
		if !strings.Contains(testenv.ReadFile(t, "README.md"), version) {
			t.Errorf("README.md does not name %s", version)
		}
	}
}
