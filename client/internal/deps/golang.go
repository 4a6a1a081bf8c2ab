package deps

import (
	"context"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	// importsPackage stands in for the source of a module. It imports what the module imports from others.
	importsPackage = "paxbankimports"
	// hintsFile lists what the build's commands say about how it runs the go command.
	hintsFile = "hints"
	// versionsDir, in a layer, is a module proxy that only lists versions.
	versionsDir = "versions"
	// The pool of all layers, in the store.
	goPool    = "go"
	goModules = goPool + "/mod"
	goObjects = goPool + "/objects"
)

var moduleLine = regexp.MustCompile(`(?m)^\s*module\s+"?([^\s"]+)`)

func declareGo(src *source) (declaration, error) {
	d, modules := declaration{}, src.find("go.mod")
	var own []string
	for _, file := range modules {
		if m := moduleLine.FindStringSubmatch(src.read(file)); m != nil {
			own = append(own, m[1])
		}
	}
	for _, file := range modules {
		if dir := path.Dir(file); !src.has(path.Join(dir, "vendor/modules.txt")) && len(d) <= maxDeclared {
			d[file], d[path.Join(dir, importsPackage, "imports.go")] = src.read(file), importsOf(src, dir, own)
		}
	}
	if len(d) == 0 {
		return nil, nil
	}
	for _, file := range slices.Concat(src.find("go.sum"), src.find("go.work"), src.find("go.work.sum")) {
		d[file] = src.read(file)
	}
	for _, hint := range []string{"-trimpath", "-race", "CGO_ENABLED=0", "mod tidy"} {
		if strings.Contains(src.commands, hint) {
			d[hintsFile] += hint + "\n"
		}
	}
	return d, nil
}

func importsOf(src *source, dir string, own []string) string {
	imports := map[string]bool{"runtime": true}
	for _, file := range src.find("*.go") {
		if !within(file, dir) {
			continue
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), file, src.read(file), parser.ImportsOnly)
		if err != nil {
			continue // the build reports it
		}
		for _, spec := range parsed.Imports {
			name, _ := strconv.Unquote(spec.Path.Value)
			if name != "C" && !slices.ContainsFunc(own, func(module string) bool { return within(name, module) }) {
				imports[name] = true
			}
		}
	}
	var text strings.Builder
	text.WriteString("package imports\n")
	for _, name := range slices.Sorted(maps.Keys(imports)) {
		fmt.Fprintf(&text, "import _ %q\n", name)
	}
	return text.String()
}

// pooledModules are the variables with which the go command reads the pool and nothing else.
func (l *layer) pooledModules() []string {
	modules := filepath.Join(l.store, goModules)
	proxies := fileURL(filepath.Join(l.dir, versionsDir)) + "," + fileURL(filepath.Join(modules, "cache/download"))
	return []string{"GOMODCACHE=" + modules, "GOPROXY=" + proxies, "GOSUMDB=off", "GOTOOLCHAIN=local"}
}

func fetchGo(ctx context.Context, f *fetcher) error {
	if err := errors.Join(os.MkdirAll(filepath.Join(f.store, goModules, "cache/download"), 0o755), os.MkdirAll(filepath.Join(f.store, goObjects), 0o755)); err != nil {
		return err
	}
	hinted := func(hint string) bool { return strings.Contains(f.declared[hintsFile], hint) }
	f.policy.Visible = append(f.policy.Visible, filepath.Join(f.store, goPool))
	if hinted("CGO_ENABLED=0") {
		f.setenv("CGO_ENABLED=0")
	}
	list := []string{"list", "-e", "-deps", "-f={{with .Error}}{{.}}{{end}}", "-trimpath=" + strconv.FormatBool(hinted("-trimpath")), "-race=" + strconv.FormatBool(hinted("-race"))}
	if len(f.declared.find("go.work")) == 0 {
		list = append(list, "-mod=mod")
	}
	download := [][]string{{"mod", "download"}, slices.Concat(list, []string{"./" + importsPackage})}
	if hinted("mod tidy") {
		download = append(download, []string{"mod", "tidy", "-e"})
	}
	f.setenv(append(f.pooledModules(), "GOPROXY=off")...)
	// The pool may have everything already.
	if hinted("mod tidy") || len(f.declared.find("go.mod")) > 1 || f.inModules(ctx, f.offline, download[0]) != nil {
		if err := f.downloadModules(ctx, download); err != nil {
			return err
		}
	}
	// The go command runs no code of the packages that it compiles.
	f.setenv(append(f.pooledModules(), "GOCACHE="+f.inside("gocache"))...)
	if err := seedCache(f.store, f.path("gocache"), recentEntries(f.store)); err != nil {
		return err
	}
	if err := f.inModules(ctx, f.offline, slices.Concat(list, []string{"-export", "./" + importsPackage})); err != nil {
		return err
	}
	entries, err := harvestCache(f.store, f.path("gocache"))
	return errors.Join(err, writeFile(f.work, path.Join(outDir, entriesFile), entries))
}

// inModules runs go commands in every module. A submission may contain an abandoned module beside its real
// one, so only the outermost must succeed.
func (f *fetcher) inModules(ctx context.Context, run func(context.Context, ...string) error, commands ...[]string) error {
	modules := f.declared.find("go.mod")
	for _, file := range modules {
		for _, args := range commands {
			if err := run(ctx, append([]string{"go", "-C", path.Join(projectDir, path.Dir(file))}, args...)...); err != nil &&
				(ctx.Err() != nil || slices.Contains(outermost(modules), file)) {
				return err
			}
		}
	}
	return nil
}

// downloadModules fills a module cache of its own, where the sandbox limits its size, and adds it to the pool.
func (f *fetcher) downloadModules(ctx context.Context, commands [][]string) error {
	pool := filepath.Join(f.store, goModules)
	// With "direct", the go command would contact any host that a module path names.
	proxies := slices.DeleteFunc(strings.FieldsFunc(setting(ctx, "go", "env", "GOPROXY"), func(r rune) bool { return r == ',' || r == '|' }),
		func(proxy string) bool { return proxy == "direct" })
	f.setenv("GOMODCACHE="+f.inside("modules"), "GOVCS=*:off",
		"GOPROXY="+strings.Join(append([]string{fileURL(filepath.Join(pool, "cache/download"))}, proxies...), ","),
		"GOSUMDB="+setting(ctx, "go", "env", "GOSUMDB"), "GONOSUMDB="+setting(ctx, "go", "env", "GONOSUMDB"))
	if err := errors.Join(f.work.MkdirAll("modules/cache/download", 0o755), f.inModules(ctx, f.online, commands...), seal(f.path("modules")), f.prepareForPool("modules/cache/download")); err != nil {
		return err
	}
	return moveMissing(f.path("modules"), pool)
}

// prepareForPool moves the lists of versions to the layer: they decide what "latest" means, which must not depend
// on other submissions. It refuses a module whose extraction was interrupted, as by a limit of the sandbox.
func (f *fetcher) prepareForPool(downloads string) error {
	return fs.WalkDir(f.work.FS(), downloads, func(file string, _ fs.DirEntry, err error) error {
		switch {
		case path.Base(path.Dir(file)) != "@v":
		case path.Ext(file) == ".partial":
			return errors.New("a module was not unpacked completely")
		case path.Base(file) == "list":
			to := path.Join(outDir, versionsDir, strings.TrimPrefix(file, downloads))
			return errors.Join(f.work.MkdirAll(path.Dir(to), 0o755), f.work.Rename(file, to))
		}
		return err
	})
}

// moveMissing moves into a tree what it does not have yet.
func moveMissing(from, to string) error {
	if _, err := os.Lstat(to); err != nil {
		if err := os.Rename(from, to); !errors.Is(err, os.ErrExist) {
			return err
		}
	}
	entries, _ := os.ReadDir(from) // a file has none
	for _, e := range entries {
		if err := moveMissing(filepath.Join(from, e.Name()), filepath.Join(to, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

func useGo(l *layer, src *source, env *Environment) error {
	env.visible = append(env.visible, l.dir, filepath.Join(l.store, goPool))
	env.env = append(env.env, l.pooledModules()...)
	env.writableEnv = append(env.writableEnv, "GOCACHE="+privatePath+"/gocache")
	if len(l.declared.find("go.sum"))+len(l.declared.find("go.work")) == 0 { // go.sum is often in .gitignore
		env.writableEnv = append(env.writableEnv, "GOFLAGS=-mod=mod")
	}
	entries, err := os.ReadFile(filepath.Join(l.dir, entriesFile))
	if err != nil {
		return err
	}
	return seedCache(l.store, filepath.Join(src.root.Name(), privateDir, "gocache"), slices.Collect(strings.Lines(string(entries))))
}
