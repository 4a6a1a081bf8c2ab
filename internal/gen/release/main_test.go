package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"paxbank/internal/testenv"
	"paxbank/internal/version"
)

// The archive for this system has a program that runs alone, and nothing of the server.
func TestReleaseArchive(t *testing.T) {
	testenv.Long(t)
	t.Chdir("../../..")
	r := release{label: "v1.2.3", time: time.Unix(1_700_000_000, 0).UTC()}
	if err := r.readFiles(); err != nil {
		t.Fatal(err)
	}
	name, archive, err := r.archive(runtime.GOOS, runtime.GOARCH)
	if err != nil {
		t.Fatal(err)
	}
	if want := "paxbank-client_1.2.3_" + runtime.GOOS + "_" + runtime.GOARCH + ".tar.gz"; name != want {
		t.Errorf("the archive is %s, want %s", name, want)
	}
	dir := t.TempDir()
	files := unpack(t, dir, archive)
	client := filepath.Join(dir, strings.TrimSuffix(name, ".tar.gz"), "paxbank")
	if len(files["paxbank"]) == 0 || files["client"] != nil {
		t.Error("the archive should have the program once, as paxbank")
	}
	for name, data := range files {
		for _, part := range []string{"paxbank/server/", "replica.proto", "TwoPCPrepareRequest", "pre_vote_reply"} {
			if bytes.Contains(data, []byte(part)) {
				t.Errorf("%s contains %s of the server", name, part)
			}
		}
	}
	if page := string(files["README.md"]); strings.Contains(page, "(in the repository)") {
		t.Errorf("the first page links to what is not there:\n%s", page)
	}
	buildWithKit(t, filepath.Join(filepath.Dir(client), "kit"))
	if notice := string(files["NOTICE"]); !strings.Contains(notice, "github.com/alecthomas/kong") || strings.Contains(notice, "pebble") {
		t.Error("NOTICE is not that of the client alone")
	}
	var list bom
	if err := json.Unmarshal(files["sbom.cdx.json"], &list); err != nil || list.Metadata.Component.Version != version.Number ||
		!strings.Contains(string(files["sbom.cdx.json"]), `"pkg:golang/google.golang.org/grpc@v`) {
		t.Errorf("sbom.cdx.json: %v\n%s", err, files["sbom.cdx.json"])
	}

	// As on a machine without Go, in a directory without paxbank.yaml.
	run := func(args ...string) (string, int) {
		cmd := exec.Command(client, args...)
		cmd.Dir, cmd.Env = filepath.Dir(client), []string{"PATH=/nowhere", "HOME=" + dir}
		out, err := cmd.CombinedOutput()
		var exit *exec.ExitError
		if err != nil && !errors.As(err, &exit) {
			t.Fatal(err)
		}
		return string(out), cmd.ProcessState.ExitCode()
	}
	if out, code := run("--version"); code != 0 || !strings.HasPrefix(out, "paxbank client "+version.Number+", ") {
		t.Errorf("--version: exit code %d: %s", code, out)
	}
	if out, code := run("check", "testsets/course.csv", "--quiet"); code != 0 {
		t.Errorf("check: exit code %d: %s", code, out)
	}
	if out, code := run("run", "testsets/course.csv"); code == 0 || !strings.Contains(out, "paxbank.yaml") || !strings.Contains(out, "paxbank init") || !strings.Contains(out, "--node-cmd") {
		t.Errorf("run without a bank: exit code %d: %s", code, out)
	}
	if out, code := run("run", "testsets/walkthrough.csv", "--node-cmd", testenv.Program(t, "server")+" --id {id} --listen {listen} --data {data}"); code != 0 {
		t.Errorf("run: exit code %d: %s", code, out)
	}
}

// buildWithKit builds the example adapter in a module of its own.
func buildWithKit(t *testing.T, kit string) {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("examples/course-bank")); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{
		{"go", "mod", "init", "project"},
		{"go", "mod", "edit", "-require", "paxbank@v0.0.0", "-replace", "paxbank=" + kit},
		{"cp", filepath.Join(kit, "go.sum"), "."},
		{"go", "build", "-mod=mod", "."},
	} {
		cmd := exec.Command(args[0], args[1:]...)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
	}
}

// unpack writes an archive to a directory. It returns the files, by their names in the archive's
// own directory.
func unpack(t *testing.T, dir string, archive []byte) map[string][]byte {
	t.Helper()
	compressed, err := gzip.NewReader(bytes.NewReader(archive))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string][]byte{}
	for in := tar.NewReader(compressed); ; {
		h, err := in.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		if err != nil {
			t.Fatal(err)
		}
		data, err := io.ReadAll(in)
		if err != nil {
			t.Fatal(err)
		}
		if _, target, isLink := strings.Cut(h.Linkname, "/"); isLink {
			data = files[target]
		}
		_, name, _ := strings.Cut(h.Name, "/")
		files[name] = data
		path := filepath.Join(dir, h.Name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, data, h.FileInfo().Mode())); err != nil {
			t.Fatal(err)
		}
	}
}

// Windows gets a zip file, with the time of the commit.
func TestZip(t *testing.T) {
	r := release{time: time.Unix(1_700_000_000, 0).UTC()}
	var b bytes.Buffer
	if err := r.zip(&b, []file{{"a/paxbank.exe", []byte("program"), 0o755}}); err != nil {
		t.Fatal(err)
	}
	in, err := zip.NewReader(bytes.NewReader(b.Bytes()), int64(b.Len()))
	if err != nil || len(in.File) != 1 || in.File[0].Name != "a/paxbank.exe" || !in.File[0].Modified.Equal(r.time) {
		t.Errorf("%v, %v", in.File, err)
	}
}
