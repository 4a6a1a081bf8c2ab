// Command build writes the page that runs the bank in a browser: static files for any web
// server, also below a path. It has to run in the root of the module and needs only Go.
//
//	go run ./site/build -o bin/site
package main

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/server/sim/mutants"
	"paxbank/site/bugs"
	"paxbank/site/page"
)

func main() {
	out := flag.String("o", "bin/site", "write the files into this `directory`")
	flag.Parse()
	if err := build(*out); err != nil {
		fmt.Fprintf(os.Stderr, "site: %v\n", err)
		os.Exit(1)
	}
}

// start is what the page shows first: a transfer across clusters, in the middle.
const start = "file=walkthrough&set=1&line=2&t=5.2"

// build writes the files aside and then replaces the directory.
func build(out string) error {
	if _, err := os.Stat("go.mod"); err != nil {
		return errors.New("run it in the root of the module")
	}
	if err := replaceable(out); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(out), 0o777); err != nil {
		return err
	}
	dir, err := os.MkdirTemp(filepath.Dir(out), ".site")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	b := &builder{dir: dir}
	b.core("core", "")
	b.planted()
	b.page()
	b.worker()
	if b.err != nil {
		return b.err
	}
	if err := os.Chmod(dir, 0o755); err != nil {
		return err
	}
	if err := os.RemoveAll(out); err != nil {
		return err
	}
	return os.Rename(dir, out)
}

// replaceable returns an error if a directory has other files than those of the page.
func replaceable(out string) error {
	entries, err := os.ReadDir(out)
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(entries) == 0 {
		return nil
	}
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(out, "wasm_exec.js")); err != nil {
		return fmt.Errorf("%s has files that this program did not write; remove it, or choose another directory with -o", out)
	}
	return nil
}

type builder struct {
	dir string
	err error // the first one; then nothing more is done
}

func (b *builder) write(name string, data []byte) {
	if b.err == nil {
		b.err = os.WriteFile(filepath.Join(b.dir, name), data, 0o644)
	}
}

func (b *builder) read(path string) []byte {
	if b.err != nil {
		return nil
	}
	data, err := os.ReadFile(path)
	b.err = err
	return data
}

// core compiles the core, with the changes of an overlay.
func (b *builder) core(name, overlay string) {
	if b.err != nil {
		return
	}
	program := filepath.Join(b.dir, name+".wasm")
	args := []string{"build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w -buildid=", "-o", program}
	if overlay != "" {
		args = append(args, "-overlay", overlay)
	}
	cmd := exec.Command("go", append(args, "./site/wasm")...)
	cmd.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	if out, err := cmd.CombinedOutput(); err != nil {
		b.err = fmt.Errorf("%s: %w\n%s", name, err, out)
		return
	}
	code := b.read(program)
	var packed bytes.Buffer
	z, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression) // the level is valid
	if _, err := z.Write(code); err != nil && b.err == nil {
		b.err = err
	}
	if err := z.Close(); err != nil && b.err == nil {
		b.err = err
	}
	b.write(name+".wasm.gz", packed.Bytes())
	if b.err == nil {
		b.err = os.Remove(program)
	}
}

// planted compiles the core once more, with all planted bugs in it. The page chooses one.
func (b *builder) planted() {
	if b.err != nil {
		return
	}
	all, err := mutants.All()
	if err != nil {
		b.err = err
		return
	}
	var chosen []mutants.Mutant
	for _, bug := range bugs.All {
		i := slices.IndexFunc(all, func(m mutants.Mutant) bool { return m.Name == bug.Name })
		if i < 0 {
			b.err = fmt.Errorf("there is no planted bug %s in server/sim/mutants", bug.Name)
			return
		}
		chosen = append(chosen, all[i])
	}
	dir, err := os.MkdirTemp("", "bugs")
	if err != nil {
		b.err = err
		return
	}
	defer os.RemoveAll(dir)
	overlay, err := mutants.WriteOverlay(".", dir, chosen)
	if b.err = err; err == nil {
		b.core("bugs", overlay)
	}
}

// page writes the page with its data, and what it loads.
func (b *builder) page() {
	data := page.Data{Bugs: bugs.All, Variable: mutants.Env, Start: start}
	for _, name := range page.Samples {
		s := page.Sample{Name: name, Text: string(b.read(filepath.Join("testsets", name+".csv")))}
		if bank, err := os.ReadFile(filepath.Join("testsets", name+".yaml")); err == nil {
			s.Bank = string(bank)
		}
		data.Samples = append(data.Samples, s)
	}
	text, err := json.Marshal(data) // escapes <, > and &
	if err != nil && b.err == nil {
		b.err = err
	}
	b.write("index.html", bytes.Replace(b.read("site/index.html"), []byte("{{.}}"), text, 1))
	for _, name := range []string{"site.js", "site.css", "worker.js"} {
		b.write(name, b.read(filepath.Join("site/dist", name)))
	}
	// It comes with Go, and belongs to the version that has compiled the core.
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil && b.err == nil {
		b.err = err
	}
	b.write("wasm_exec.js", b.read(filepath.Join(strings.TrimSpace(string(root)), "lib/wasm/wasm_exec.js")))
}

// worker writes the service worker, with the files that it keeps and their version. The build
// with the planted bugs is kept once it was loaded.
func (b *builder) worker() {
	if b.err != nil {
		return
	}
	entries, err := os.ReadDir(b.dir)
	if err != nil {
		b.err = err
		return
	}
	version := sha256.New()
	files := []string{"./"}
	for _, e := range entries {
		fmt.Fprintf(version, "%s %x\n", e.Name(), sha256.Sum256(b.read(filepath.Join(b.dir, e.Name()))))
		if e.Name() != "bugs.wasm.gz" && e.Name() != "index.html" {
			files = append(files, e.Name())
		}
	}
	list, err := json.Marshal(files)
	if err != nil && b.err == nil {
		b.err = err
	}
	b.write("sw.js", fmt.Appendf(nil, "const version=\"%x\",files=%s;\n%s", version.Sum(nil)[:8], list, b.read("site/dist/sw.js")))
}
