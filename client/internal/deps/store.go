package deps

import (
	"context"
	"crypto/sha256"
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
	// declare returns an empty declaration if the submission needs nothing from this ecosystem.
	declare func(*source) (declaration, error)
	// fetch leaves the content of the layer in the directory outDir.
	fetch func(context.Context, *fetcher) error
	use   func(*layer, *source, *Environment) error
}

var ecosystems = []ecosystem{
	{"go", declareGo, fetchGo, useGo},
	{"npm", declareNpm, fetchNpm, useNpm},
	{"pip", declarePython, fetchPython, usePython},
	{"maven", declareMaven, fetchMaven, useMaven},
	{"cargo", declareCargo, fetchCargo, useCargo},
}

const (
	// privateDir, in the copy of a submission, has the caches that its build may write.
	privateDir = ".paxbank"
	// privatePath is that directory in the value of a variable.
	privatePath = sandbox.WorkPlace + "/" + privateDir
	// maxDeclared limits the project files of one ecosystem in a submission.
	maxDeclared = 200
)

// Request asks for the dependencies of one submission.
type Request struct {
	// Store is the absolute path of the directory with the layers. Processes may share it: it only grows, by renaming.
	Store    string
	Work     string // copy of the submission
	Commands string // that build and start it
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

// Provide prepares the copy of a submission for its build. An error is a fault of this machine.
func Provide(ctx context.Context, r Request) (Environment, error) {
	var env Environment
	if _, err := os.Stat(r.Store); err != nil && !r.Fetch {
		return env, nil
	}
	root, err := os.OpenRoot(r.Work)
	if err != nil {
		return env, err
	}
	defer root.Close()
	if err := root.RemoveAll(privateDir); err != nil {
		return env, err
	}
	src := newSource(root, r.Commands)
	for _, eco := range ecosystems {
		l, err := r.layer(ctx, eco, src)
		switch {
		case ctx.Err() != nil:
			return env, ctx.Err()
		case err != nil && r.Fetch:
			env.Problems = append(env.Problems, fmt.Sprintf("%s dependencies were not fetched: %v", eco.name, err))
		case l != nil:
			if err := eco.use(l, src, &env); err != nil {
				return env, fmt.Errorf("providing %s dependencies: %w", eco.name, err)
			}
		}
	}
	return env, nil
}

// layer returns nil without an error if nothing is declared.
func (r *Request) layer(ctx context.Context, eco ecosystem, src *source) (*layer, error) {
	declared, err := eco.declare(src)
	if err != nil || len(declared) == 0 {
		return nil, err
	}
	if len(declared) > maxDeclared {
		return nil, fmt.Errorf("there are more than %d project files", maxDeclared)
	}
	hash := sha256.Sum256(fmt.Appendf(nil, "%q", declared)) // fmt sorts the keys
	l := &layer{r.Store, filepath.Join(r.Store, fmt.Sprintf("%s-%x", eco.name, hash[:16])), declared}
	if _, err = os.Stat(l.dir); errors.Is(err, fs.ErrNotExist) && r.Fetch {
		r.Progress("fetching " + eco.name + " dependencies")
		err = r.fetch(ctx, eco, l)
	}
	if err != nil {
		return nil, err
	}
	return l, nil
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
