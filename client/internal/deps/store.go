package deps

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/sandbox"
)

// declaration has the files that a package manager gets, by name.
type declaration map[string]string

func (d declaration) find(pattern string) []string {
	return matching(slices.Sorted(maps.Keys(d)), pattern)
}

// ecosystem is a language's way of declaring and installing dependencies.
type ecosystem struct {
	name string
	// declare returns nothing if the submission does not use this ecosystem. An empty declaration gets no layer.
	declare func(*source) []declaration
	// fetch leaves the content of the layer in the directory outDir.
	fetch func(context.Context, *fetcher) error
	// use gets the layers that exist, in the order of the declarations.
	use func([]*layer, *source, *Environment) error
	// sources are the extensions of the files that are compiled against these dependencies.
	sources []string
}

var ecosystems = []ecosystem{
	{"go", declareGo, fetchGo, each(useGo), []string{".go"}},
	{"npm", declareNpm, fetchNpm, each(useNpm), []string{".js", ".mjs", ".cjs", ".ts", ".mts", ".cts", ".tsx"}},
	{"pip", declarePython, fetchPython, usePython, []string{".py"}},
	{"java", declareJava, fetchJava, useJava, []string{".java", ".kt"}},
	{"cargo", declareCargo, fetchCargo, each(useCargo), []string{".rs"}},
}

func each(use func(*layer, *source, *Environment) error) func([]*layer, *source, *Environment) error {
	return func(layers []*layer, src *source, env *Environment) (err error) {
		for _, l := range layers {
			err = errors.Join(err, use(l, src, env))
		}
		return err
	}
}

// only returns the declarations of an ecosystem that has one for the whole submission.
func only(d declaration) []declaration {
	if len(d) == 0 {
		return nil
	}
	return []declaration{d}
}

const (
	// privateDir, in the copy of a submission, has the caches that its build may write.
	privateDir = ".paxbank"
	// privatePath is that directory in the value of a variable.
	privatePath = sandbox.WorkPlace + "/" + privateDir
)

// Request asks for the dependencies of one submission.
type Request struct {
	// Store is the absolute path of the directory with the layers. Processes may share it: it only grows, by renaming.
	Store    string
	Work     string // copy of the submission
	Commands string // that build and start it
	// PythonPackages are requirements for a Python project that declares none.
	PythonPackages []string
	// Missed is what Environment.Missed has returned for earlier builds of this submission.
	Missed []string
	// Fetch permits downloads, which use the fields below. Without it, only existing layers are used.
	Fetch    bool
	Policy   sandbox.Policy
	Timeout  time.Duration // for each ecosystem
	Log      string
	Progress func(string)
}

// Environment is what programs need to find their dependencies.
type Environment struct {
	env, writableEnv, visible []string
	pythonPath                string
	// Problems say which dependencies are not available. The build may do without them.
	Problems []string
	// Notes say what was changed in the copy.
	Notes []string
	gaps  []gap
	// repository is the directory of the Java layer, or "".
	repository string
}

// gap is a part of a submission whose dependencies are not all there.
type gap struct {
	Dir, Why string
	sources  []string
}

// Lacks reports whether dependencies are missing against which a source file of the submission is compiled.
func (e *Environment) Lacks(file string) bool {
	return slices.ContainsFunc(e.gaps, func(g gap) bool { return within(file, g.Dir) && slices.Contains(g.sources, path.Ext(file)) })
}

// Apply adds the environment to the policy of a build or a run.
func (e *Environment) Apply(p *sandbox.Policy) {
	p.Visible, p.Env = slices.Concat(p.Visible, e.visible), slices.Concat(p.Env, e.env)
	if e.pythonPath != "" {
		value := "PYTHONPATH="
		for _, v := range p.Env { // that of the suite comes first
			if strings.HasPrefix(v, "PYTHONPATH=") {
				value = v + string(os.PathListSeparator)
			}
		}
		p.Env = append(p.Env, value+e.pythonPath)
	}
	if !p.WorkReadOnly {
		p.Env = append(p.Env, e.writableEnv...)
	}
}

// layer is what was fetched for a declaration.
type layer struct {
	store, dir string
	declared   declaration
}

// A layer with gaps has this after the name of the complete one, and lists them in gapsFile. The next
// fetch tries again, since the cause may have been a registry that was down.
const (
	partialMark = "-partial-"
	gapsFile    = "gaps.json"
)

// Provide prepares the copy of a submission for its build. An error is a fault of this machine.
func Provide(ctx context.Context, r Request) (Environment, error) {
	var env Environment
	root, err := os.OpenRoot(r.Work)
	if err != nil {
		return env, err
	}
	defer root.Close()
	if err := root.RemoveAll(privateDir); err != nil {
		return env, err
	}
	src := newSource(root, &r)
	for _, eco := range ecosystems {
		src.gaps = nil
		declarations := eco.declare(src)
		var layers []*layer
		for _, declared := range declarations {
			l, err := r.layer(ctx, eco, declared)
			switch {
			case ctx.Err() != nil:
				return env, ctx.Err()
			case err != nil:
				src.gaps = append(src.gaps, gap{Dir: ".", Why: err.Error()})
			case l != nil:
				layers, src.gaps = append(layers, l), append(src.gaps, l.gaps()...)
			}
		}
		if r.Fetch || layers != nil { // else nobody has asked for dependencies
			for _, g := range src.gaps {
				g.sources = eco.sources
				env.gaps, env.Problems = append(env.gaps, g), append(env.Problems, eco.name+" dependencies were not fetched: "+g.Why)
			}
		}
		if declarations == nil {
			continue
		}
		if err := eco.use(layers, src, &env); err != nil {
			return env, fmt.Errorf("providing %s dependencies: %w", eco.name, err)
		}
	}
	return env, nil
}

// layer returns nil without an error if nothing is declared, or nothing was fetched and nothing may be.
func (r *Request) layer(ctx context.Context, eco ecosystem, declared declaration) (*layer, error) {
	if len(declared) == 0 {
		return nil, nil
	}
	l := &layer{r.Store, filepath.Join(r.Store, eco.name+"-"+digest(declared)), declared}
	switch _, err := os.Stat(l.dir); {
	case err == nil:
		return l, nil
	case r.Fetch:
		r.Progress("fetching " + eco.name + " dependencies")
		return l, r.fetch(ctx, eco, l)
	}
	partial := newestFirst(r.Store, filepath.Base(l.dir)+partialMark+"*")
	if partial == nil {
		return nil, nil
	}
	l.dir = partial[0]
	return l, nil
}

func digest(value any) string {
	hash := sha256.Sum256(fmt.Appendf(nil, "%q", value)) // fmt sorts the keys of a map
	return fmt.Sprintf("%x", hash[:16])
}

// newestFirst returns the paths in the store that match a pattern.
func newestFirst(store, pattern string) (paths []string) {
	names, _ := fs.Glob(os.DirFS(store), pattern) // the patterns are well-formed
	written := map[string]time.Time{}
	for _, name := range names {
		file := filepath.Join(store, name)
		if info, err := os.Stat(file); err == nil {
			paths, written[file] = append(paths, file), info.ModTime()
		}
	}
	slices.SortStableFunc(paths, func(a, b string) int { return written[b].Compare(written[a]) })
	return paths
}

func (l *layer) gaps() (gaps []gap) {
	text, _ := os.ReadFile(filepath.Join(l.dir, gapsFile))
	_ = json.Unmarshal(text, &gaps) // a complete layer has no such file
	return gaps
}

// copyTo copies a directory of the layer, if it has it, into the submission.
func (l *layer) copyTo(src *source, from, to string) error {
	dir := filepath.Join(l.dir, from)
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return os.CopyFS(filepath.Join(src.root.Name(), to), os.DirFS(dir))
}

func writeFile(root *os.Root, name, text string) error {
	return errors.Join(root.MkdirAll(path.Dir(name), 0o755), root.WriteFile(name, []byte(text), 0o644))
}
