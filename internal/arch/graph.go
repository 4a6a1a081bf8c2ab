package arch

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
)

// pkg contains the fields of `go list -json` that the rules need.
type pkg struct {
	ImportPath   string
	Name         string
	Dir          string
	Standard     bool
	GoFiles      []string
	TestGoFiles  []string
	XTestGoFiles []string
	Imports      []string
	TestImports  []string
	XTestImports []string
	Deps         []string
}

// local returns the path below the module, or "" for a package outside it.
func (p *pkg) local() string { return local(p.ImportPath) }

func local(importPath string) string {
	below, ok := strings.CutPrefix(importPath, Module+"/")
	if !ok {
		return ""
	}
	return below
}

// load lists every package of the module at root and their dependencies.
func load(root string) ([]*pkg, error) {
	// -e: errors in a package are reported when it is compiled.
	cmd := exec.Command("go", "list", "-e", "-deps",
		"-json=ImportPath,Name,Dir,Standard,GoFiles,TestGoFiles,XTestGoFiles,Imports,TestImports,XTestImports,Deps", "./...")
	cmd.Dir = root
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w: %s", err, stderr.String())
	}
	var all []*pkg
	for dec := json.NewDecoder(bytes.NewReader(out)); ; {
		p := &pkg{}
		if err := dec.Decode(p); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		all = append(all, p)
	}
}

// checkImports checks the imports of pure packages against notImported and notReached.
func checkImports(pkgs []*pkg) (findings []string) {
	for _, p := range pkgs {
		if !isPure(p.local()) {
			continue
		}
		inCore := slices.Contains(core, p.local())
		for _, imp := range p.Imports {
			if matchesAny(notImported, imp) || imp == "time" && inCore {
				findings = append(findings, fmt.Sprintf("%s is pure and imports %s", p.local(), imp))
			}
		}
		for _, dep := range p.Deps {
			isForbidden := matchesAny(notReached, dep) || inCore && matchesAny(notReachedByCore, dep)
			if isForbidden && !slices.Contains(p.Imports, dep) {
				findings = append(findings, fmt.Sprintf("%s is pure and depends on %s", p.local(), dep))
			}
		}
	}
	return findings
}

// checkOffline finds packages of offline that depend on gRPC.
func checkOffline(pkgs []*pkg) (findings []string) {
	for _, p := range pkgs {
		if !matchesAny(offline, p.local()) {
			continue
		}
		for _, dep := range p.Deps {
			if matches("google.golang.org/grpc/...", dep) {
				findings = append(findings, fmt.Sprintf("%s reads recorded runs and depends on %s", p.local(), dep))
				break // one of its packages brings the others along
			}
		}
	}
	return findings
}

// checkArrows holds the module's packages against the arrows.
func checkArrows(pkgs []*pkg, rules []arrow) (findings []string) {
	for _, p := range pkgs {
		if p.local() == "" {
			continue
		}
		for _, r := range rules {
			if !r.appliesTo(p.local()) {
				continue
			}
			seen := p.Deps
			if r.direct {
				seen = p.Imports
			}
			if r.tests {
				seen = slices.Concat(seen, p.TestImports, p.XTestImports)
			}
			seen = slices.Clone(seen)
			slices.Sort(seen)
			for _, imp := range slices.Compact(seen) {
				to := local(imp)
				if to == "" || to == p.local() {
					continue
				}
				if r.only != nil && !matchesAny(r.only, to) || matchesAny(r.never, to) {
					findings = append(findings, fmt.Sprintf("%s must not import %s: %s", p.local(), to, r.why))
				}
			}
		}
	}
	return findings
}
