package deps

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/sandbox"
)

// Directories in the work directory of a package manager.
const (
	projectDir = "project" // the declaration
	outDir     = "out"     // becomes the layer
)

// fetcher runs a package manager on a declaration.
type fetcher struct {
	*layer
	work   *os.Root
	policy sandbox.Policy
	log    string
	gaps   []gap
}

// skip notes that a part of the declaration was not fetched. The rest still is.
func (f *fetcher) skip(file string, why error) {
	f.gaps = append(f.gaps, gap{Dir: path.Dir(file), Why: file + ": " + why.Error()})
}

// logf adds a line to the log.
func (f *fetcher) logf(format string, args ...any) {
	if log, err := os.OpenFile(f.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644); err == nil { // it only explains
		fmt.Fprintf(log, format+"\n", args...)
		log.Close()
	}
}

func (r *Request) fetch(ctx context.Context, eco ecosystem, l *layer) (err error) {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	// Programs may run as other users, who must reach their layers without listing the others.
	if err := errors.Join(os.MkdirAll(filepath.Dir(r.Store), 0o755), os.MkdirAll(r.Store, 0o711)); err != nil {
		return err
	}
	work, err := os.MkdirTemp(r.Store, "fetching-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, seal(work), os.RemoveAll(work)) }()
	f := &fetcher{layer: l, policy: r.Policy, log: r.Log}
	f.policy.Work, f.policy.Env, f.policy.Visible = work, slices.Clone(r.Policy.Env), slices.Clone(r.Policy.Visible)
	if f.work, err = os.OpenRoot(work); err != nil {
		return err
	}
	defer f.work.Close()
	err = f.work.Mkdir(outDir, 0o755)
	for name, text := range l.declared {
		err = errors.Join(err, writeFile(f.work, path.Join(projectDir, name), text))
	}
	if err != nil {
		return err
	}
	f.inheritNetworkSettings()
	if err := eco.fetch(ctx, f); ctx.Err() != nil {
		return fmt.Errorf("not finished after %s", r.Timeout)
	} else if err != nil {
		return err
	}
	if f.gaps != nil {
		text, err := json.Marshal(f.gaps)
		if err = errors.Join(err, writeFile(f.work, path.Join(outDir, gapsFile), string(text))); err != nil {
			return err
		}
		l.dir += partialMark + digest(text)
	}
	if err := seal(f.path(outDir)); err != nil {
		return err
	}
	if err := os.Rename(f.path(outDir), l.dir); !errors.Is(err, fs.ErrExist) { // else another process was faster
		return err
	}
	return nil
}

func (f *fetcher) path(name string) string { return filepath.Join(f.work.Name(), name) }

// inside returns the absolute path by which the package manager knows a file of its work directory.
func (f *fetcher) inside(name string) string { return f.policy.Inside(f.path(name)) }

func (f *fetcher) setenv(variables ...string) { f.policy.Env = append(f.policy.Env, variables...) }

func (f *fetcher) inheritNetworkSettings() {
	for _, name := range []string{"HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "http_proxy", "https_proxy", "no_proxy"} {
		if value := os.Getenv(name); value != "" {
			f.setenv(name + "=" + value)
		}
	}
	for _, name := range []string{"SSL_CERT_FILE", "NODE_EXTRA_CA_CERTS", "REQUESTS_CA_BUNDLE", "PIP_CERT", "CARGO_HTTP_CAINFO"} {
		if certificates, err := os.ReadFile(os.Getenv(name)); err == nil && f.work.WriteFile(name, certificates, 0o644) == nil {
			f.setenv(name + "=" + f.inside(name))
		}
	}
}

// online runs a command with the network of this machine, offline without.
func (f *fetcher) online(ctx context.Context, args ...string) error {
	return f.run(ctx, sandbox.Step{Args: args, Internet: true})
}

func (f *fetcher) offline(ctx context.Context, args ...string) error {
	return f.run(ctx, sandbox.Step{Args: args, OwnNetwork: true})
}

// output runs a command offline, and returns what it printed.
func (f *fetcher) output(ctx context.Context, args ...string) (string, error) {
	log := f.work.Name() + ".log" // out of the command's reach
	defer os.Remove(log)
	err := f.run(ctx, sandbox.Step{Args: args, OwnNetwork: true, Log: log})
	text, readErr := os.ReadFile(log)
	return string(text), errors.Join(err, readErr)
}

func (f *fetcher) run(ctx context.Context, step sandbox.Step) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	step.Policy, step.Log = &f.policy, cmp.Or(step.Log, f.log)
	result, err := sandbox.Run(ctx, step)
	if err == nil && result != sandbox.Success {
		return fmt.Errorf("%s: %s (see %s)", step.Args[0], result, filepath.Base(f.log))
	}
	return err
}

// setting asks a package manager how this machine is set up. It returns "" if nothing is set.
func setting(ctx context.Context, command ...string) string {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir = string(filepath.Separator) // the working directory may be a submission, with settings of its own
	out, _ := cmd.Output()
	return strings.TrimSpace(string(out))
}

// seal takes a tree back from the sandbox's user, and makes it readable for all and writable for us alone.
func seal(dir string) error {
	return filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error {
		if err == nil && os.Geteuid() == 0 {
			err = os.Lchown(file, 0, 0)
		}
		if err != nil || d.Type() == fs.ModeSymlink {
			return err
		}
		if info, err := d.Info(); err == nil && !d.IsDir() && info.Mode()&0o100 == 0 {
			return os.Chmod(file, 0o644)
		}
		return os.Chmod(file, 0o755)
	})
}

// fileURL returns a URL without blanks or commas, which separate the entries of lists.
func fileURL(file string) string {
	u := url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(filepath.ToSlash(file), "/")}
	return strings.ReplaceAll(u.String(), ",", "%2C")
}
