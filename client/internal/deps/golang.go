package deps

import (
	"cmp"
	"context"
	"encoding/json"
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
	// modulesFile, in a layer, lists the directories of its modules in the pool.
	modulesFile = "modules"
	// The pool of all layers, in the store.
	goPool    = "go"
	goModules = goPool + "/mod"
	goObjects = goPool + "/objects"
)

var moduleLine = regexp.MustCompile(`(?m)^\s*module\s+"?([^\s"]+)`)

func declareGo(src *source) []declaration {
	d, modules := declaration{}, src.projectFiles("go.mod")
	var own []string
	for _, file := range modules {
		if m := moduleLine.FindStringSubmatch(src.read(file)); m != nil {
			own = append(own, m[1])
		}
	}
	for _, file := range modules {
		if dir := path.Dir(file); !src.has(path.Join(dir, "vendor/modules.txt")) {
			d[file], d[path.Join(dir, importsPackage, "imports.go")] = src.read(file), importsOf(src, dir, modules, own)
		}
	}
	if len(d) == 0 {
		return nil
	}
	for _, file := range src.projectFiles("go.sum", "go.work", "go.work.sum") {
		d[file] = src.read(file)
	}
	for _, hint := range []string{"-trimpath", "-race", "CGO_ENABLED=0"} {
		if strings.Contains(src.commands, hint) {
			d[hintsFile] += hint + "\n"
		}
	}
	if src.mentions("tidy") {
		d[hintsFile] += "mod tidy\n"
	}
	return only(d)
}

// importsOf returns a source file with the imports of the module in dir. own are the names of all modules.
func importsOf(src *source, dir string, modules, own []string) string {
	imports := map[string]bool{"runtime": true}
	for _, file := range src.find("*.go") {
		ownsFile := func(inner string) bool { return within(file, path.Dir(inner)) && !within(dir, path.Dir(inner)) }
		if !within(file, dir) || slices.ContainsFunc(modules, ownsFile) {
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
	list := []string{"list", "-deps", "-f={{with .Error}}{{.}}{{end}}", "-trimpath=" + strconv.FormatBool(hinted("-trimpath")), "-race=" + strconv.FormatBool(hinted("-race"))}
	if len(f.declared.find("go.work")) == 0 {
		list = append(list, "-mod=mod")
	}
	const imports = "./" + importsPackage
	download := [][]string{{"mod", "download"}, slices.Concat(list, []string{"-e", imports})}
	if hinted("mod tidy") {
		download = append(download, []string{"mod", "tidy", "-e"})
	}
	modules := f.declared.find("go.mod")
	var dirs []string
	err := errNotPooled
	if len(modules) == 1 && !hinted("mod tidy") {
		dirs, err = f.pooledDirs(ctx, modules[0], slices.Concat(list, []string{imports}))
	}
	if err != nil {
		if modules, dirs, err = f.downloadModules(ctx, modules, download); err != nil {
			return err
		}
	}
	// The go command runs no code of the packages that it compiles.
	f.setenv(append(f.pooledModules(), "GOCACHE="+f.inside("gocache"))...)
	if err := errors.Join(f.work.Mkdir("gocache", 0o755), seedCache(f.store, f.path("gocache"), recentEntries(f.store))); err != nil {
		return err
	}
	for _, module := range modules {
		if err := f.offline(ctx, goIn(module, slices.Concat(list, []string{"-e", "-export", imports})...)...); err != nil {
			f.skip(module, err)
		}
	}
	entries, err := harvestCache(f.store, f.path("gocache"))
	return errors.Join(err, writeFile(f.work, path.Join(outDir, entriesFile), entries), writeFile(f.work, path.Join(outDir, modulesFile), strings.Join(dirs, "\n")))
}

// goIn returns a go command for the module of a go.mod.
func goIn(module string, args ...string) []string {
	return append([]string{"go", "-C", path.Join(projectDir, path.Dir(module))}, args...)
}

var errNotPooled = errors.New("the pool may lack a module")

// pooledDirs returns the directories of a module's dependencies, if the pool has them all.
func (f *fetcher) pooledDirs(ctx context.Context, module string, list []string) (dirs []string, err error) {
	f.setenv(append(f.pooledModules(), "GOPROXY=off")...)
	if _, err := f.output(ctx, goIn(module, list...)...); err != nil {
		return nil, err
	}
	text, err := f.output(ctx, goIn(module, "mod", "download", "-json")...)
	_, objects, _ := strings.Cut(text, "{") // after a remark, if there is one
	for d := json.NewDecoder(strings.NewReader("{" + objects)); err == nil && objects != "" && d.More(); {
		var m struct{ Dir string }
		if err = d.Decode(&m); err == nil {
			m.Dir, err = filepath.Rel(filepath.Join(f.store, goModules), m.Dir)
			dirs = append(dirs, filepath.ToSlash(m.Dir))
		}
	}
	return dirs, err
}

// downloadModules fills a module cache of its own, where the sandbox limits its size, and adds it to the pool.
// It returns the modules for which that worked, and the directories of their dependencies.
func (f *fetcher) downloadModules(ctx context.Context, modules []string, commands [][]string) (fetched, dirs []string, err error) {
	pool := filepath.Join(f.store, goModules)
	// With "direct", the go command would contact any host that a module path names.
	configured := setting(ctx, "go", "env", "GOPROXY")
	proxies := slices.DeleteFunc(strings.FieldsFunc(configured, func(r rune) bool { return r == ',' || r == '|' }),
		func(proxy string) bool { return proxy == "direct" })
	var noProxy error
	if len(proxies) == 0 && configured != "" {
		noProxy = errors.New("GOPROXY names no proxy besides direct, which is not used: set GOPROXY to the URL of a module proxy, such as Go's default")
		f.logf("%v", noProxy)
	}
	f.setenv("GOMODCACHE="+f.inside("modules"), "GOVCS=*:off",
		"GOPROXY="+strings.Join(append([]string{fileURL(filepath.Join(pool, "cache/download"))}, proxies...), ","),
		"GOSUMDB="+setting(ctx, "go", "env", "GOSUMDB"), "GONOSUMDB="+setting(ctx, "go", "env", "GONOSUMDB"))
	if err := f.work.MkdirAll("modules/cache/download", 0o755); err != nil {
		return nil, nil, err
	}
	for _, module := range modules {
		var err error
		for _, args := range commands {
			if err == nil {
				err = f.online(ctx, goIn(module, args...)...)
			}
		}
		if err != nil {
			f.skip(module, cmp.Or(noProxy, err))
			continue
		}
		fetched = append(fetched, module)
	}
	if err := errors.Join(ctx.Err(), seal(f.path("modules")), f.prepareForPool("modules/cache/download")); err != nil {
		return nil, nil, err
	}
	err = fs.WalkDir(os.DirFS(f.path("modules")), ".", func(dir string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || !d.IsDir():
			return err
		case dir == "cache":
			return fs.SkipDir
		case strings.Contains(dir, "@"):
			dirs = append(dirs, dir)
			return fs.SkipDir
		}
		return nil
	})
	return fetched, dirs, errors.Join(err, moveMissing(f.path("modules"), pool))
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

// ownModules returns what a build may see of the pool. It must not succeed with a module that only a
// classmate has declared.
func (l *layer) ownModules() []string {
	list, err := os.ReadFile(filepath.Join(l.dir, modulesFile))
	if err != nil { // a layer of the release a4a8ead
		return []string{filepath.Join(l.store, goPool)}
	}
	paths := []string{filepath.Join(l.store, goObjects), filepath.Join(l.store, goModules, "cache")}
	for dir := range strings.FieldsSeq(string(list)) {
		paths = append(paths, filepath.Join(l.store, goModules, dir))
	}
	return paths
}

func useGo(l *layer, src *source, env *Environment) error {
	env.visible = append(env.visible, append(l.ownModules(), l.dir)...)
	env.env = append(env.env, l.pooledModules()...)
	env.writableEnv = append(env.writableEnv, "GOCACHE="+privatePath+"/gocache")
	// go.sum is often in .gitignore.
	withoutSums := slices.ContainsFunc(l.declared.find("go.mod"), func(file string) bool { return !src.has(path.Join(path.Dir(file), "go.sum")) })
	vendors := len(src.find("go.mod")) > len(l.declared.find("go.mod"))
	if withoutSums && !vendors && len(l.declared.find("go.work")) == 0 {
		env.writableEnv = append(env.writableEnv, "GOFLAGS=-mod=mod")
	}
	entries, err := os.ReadFile(filepath.Join(l.dir, entriesFile))
	if err != nil {
		return err
	}
	return seedCache(l.store, filepath.Join(src.root.Name(), privateDir, "gocache"), slices.Collect(strings.Lines(string(entries))))
}
