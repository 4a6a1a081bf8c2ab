package toolchain

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/support/sandbox"
)

// Shell has the compilers of the user who grades. Its zero value has none.
type Shell struct {
	installations []installation
	only          entries
}

// version returns the version of a language's compiler, or "" if the shell has none.
func (s *Shell) version(l *Language) string {
	for _, i := range s.installations {
		if i.tool.language == l.Name {
			return i.version
		}
	}
	return ""
}

// Without returns the shell without the compiler of a language.
func (s *Shell) Without(l *Language) *Shell {
	ofLanguage := func(i installation) bool { return i.tool.language == l.Name }
	return &Shell{slices.DeleteFunc(slices.Clone(s.installations), ofLanguage), s.only}
}

// Access is what a sandbox needs to have the shell's compilers.
type Access struct {
	Visible []string
	// Only leaves out the packages that somebody has installed.
	Only map[string][]string
	// Path is the value of PATH.
	Path string
}

// Show adds the access to a policy. A PATH that the policy has already stays.
func (a Access) Show(p *sandbox.Policy) {
	p.Visible, p.Only = slices.Concat(p.Visible, a.Visible), a.Only
	if a.Path != os.Getenv("PATH") {
		p.Env = slices.Concat([]string{"PATH=" + a.Path}, p.Env)
	}
}

// Access returns the installations for a sandbox. It leaves out one that contradicts the named versions, since the
// system's own compiler may then be the right one. tools are the paths that the suite shows with all their packages.
func (s *Shell) Access(named map[string]string, tools []string) Access {
	var visible []string
	path := filepath.SplitList(os.Getenv("PATH"))
	for _, i := range s.installations {
		wanted := named[i.tool.language]
		contradicts := wanted != "" && !isVersion(i.version, wanted)
		if contradicts || !i.hasOwnPrefix() {
			continue
		}
		visible = append(visible, i.parts()...)
		path = i.addTo(path)
	}
	slices.Sort(visible)
	return Access{Visible: slices.Compact(visible), Only: s.only.outside(tools), Path: strings.Join(path, string(os.PathListSeparator))}
}

// hasOwnPrefix reports whether the prefix is a directory for software, apart from the system's. The home directory and
// ~/.local are not: their "bin" and "share" also have a person's scripts and keys.
func (i *installation) hasOwnPrefix() bool {
	if !filepath.IsAbs(i.prefix) {
		return false
	}
	if _, err := os.Stat(filepath.Join(i.prefix, "bin", i.tool.program)); err != nil {
		return false
	}
	return !isShared(i.prefix)
}

// isShared reports whether a prefix is the system's or a person's, and so not that of one program.
func isShared(prefix string) bool {
	home := os.Getenv("HOME")
	shared := []string{"/", "/usr", "/usr/local", home, filepath.Join(home, ".local")}
	return slices.ContainsFunc(shared, func(dir string) bool { return isSameFile(dir, prefix) })
}

func isSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// parts returns what exists of the tool's parts, and the libraries that they are linked with.
func (i *installation) parts() []string {
	if condaCompilers(i.prefix) != nil {
		return glob(i.prefix, condaParts)
	}
	paths := glob(i.prefix, i.tool.parts)
	if i.tool.mayBeLinked() {
		paths = append(paths, linkedLibraries(i.prefix, paths)...)
	}
	return paths
}

// addTo puts the real program into the directories of PATH. It goes before a shim, which needs its version manager.
// It goes after a virtual environment, whose packages count wherever the sandbox shows it.
func (i *installation) addTo(path []string) []string {
	bin := filepath.Join(i.prefix, "bin")
	at := slices.IndexFunc(path, func(dir string) bool { return filepath.Clean(dir) == i.found })
	if at < 0 || bin == i.found || slices.Contains(path[:at], bin) {
		return path
	}
	if i.isVirtual {
		at++
	}
	return slices.Insert(path, at, bin)
}
