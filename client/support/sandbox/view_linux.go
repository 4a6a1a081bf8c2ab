package sandbox

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// systemFiles are libraries, compilers and what these read of /etc: the allow-list
// that all programs share.
var systemFiles = []string{
	"/usr", "/bin", "/sbin", "/lib*", "/nix/store", "/sys/devices/system",
	"/etc/alternatives", "/etc/ca-certificates*", "/etc/fonts", "/etc/group", "/etc/hosts", "/etc/java*", "/etc/ld.so.*", "/etc/localtime",
	"/etc/magic", "/etc/maven", "/etc/mime.types", "/etc/nsswitch.conf", "/etc/os-release", "/etc/passwd", "/etc/pki/tls/certs",
	"/etc/protocols", "/etc/python*", "/etc/services", "/etc/ssl/certs", "/etc/ssl/openssl.cnf", "/etc/terminfo", "/etc/timezone",
	// Under Landlock these exist and could not be read, which pip does not expect.
	"/etc/*-release", "/etc/*_version",
}

// prefixParts are what the programs in PREFIX/bin need of PREFIX, by convention.
var prefixParts = []string{"bin", "include", "lib", "lib64", "libexec", "share", "pyvenv.cfg"}

// homes of people; tests replace it.
var homes = func() []string {
	list, _ := filepath.Glob("/home/*")
	if home, err := filepath.EvalSymlinks(os.Getenv("HOME")); err == nil && home != "/" {
		list = append(list, home)
	}
	return append(list, "/root")
}

// within reports whether a path is dir or lies below it.
func within(path, dir string) bool {
	return strings.HasPrefix(path+"/", strings.TrimSuffix(dir, "/")+"/")
}

func withinAny(path string, dirs []string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return within(path, dir) })
}

// resolved returns those of the paths that exist, without symbolic links.
func resolved(paths []string) (real []string) {
	for _, path := range paths {
		if path, err := filepath.EvalSymlinks(path); err == nil {
			real = append(real, path)
		}
	}
	return real
}

// route is a directory of PATH, or a program to which a link in one leads.
type route struct {
	to    string            // without symbolic links
	links map[string]string // on the way to it, with their targets
	isDir bool
}

// maxLinks is how many symbolic links Linux follows in one path.
const maxLinks = 40

// follow resolves an absolute path as the kernel does.
func follow(path string) (r route, ok bool) {
	r = route{to: "/", links: map[string]string{}}
	for rest, followed := strings.Split(path, "/"), 0; len(rest) > 0; {
		next := filepath.Join(r.to, rest[0])
		rest = rest[1:]
		target, err := os.Readlink(next)
		if err != nil {
			r.to = next
			continue
		}
		if followed++; followed > maxLinks {
			return r, false
		}
		if r.links[next] = target; filepath.IsAbs(target) {
			r.to = "/"
		}
		rest = append(strings.Split(target, "/"), rest...)
	}
	info, err := os.Stat(r.to)
	r.isDir = err == nil && info.IsDir()
	return r, err == nil
}

// knownRoutes has the result of routes for each value of PATH. /usr/bin alone has hundreds of links.
var knownRoutes sync.Map

// routes returns the directories of PATH, and the programs to which the links in them lead.
func routes() []route {
	path := os.Getenv("PATH")
	if known, ok := knownRoutes.Load(path); ok {
		return known.([]route)
	}
	var list []route
	mounts, _ := os.ReadFile("/proc/self/mounts") // without it, no drive is known
	read, private := map[string]bool{}, slices.Concat(homes(), windowsDrives(string(mounts)))
	for _, name := range filepath.SplitList(path) {
		dir, ok := follow(name)
		if !ok || !filepath.IsAbs(name) || withinAny(dir.to, private) {
			continue
		}
		if list = append(list, dir); read[dir.to] {
			continue
		}
		read[dir.to] = true
		entries, _ := os.ReadDir(dir.to) // what cannot be listed has no links to follow
		for _, e := range entries {
			if e.Type() != fs.ModeSymlink {
				continue
			}
			program, ok := follow(filepath.Join(dir.to, e.Name()))
			if info, err := os.Stat(program.to); ok && err == nil && info.Mode().IsRegular() && info.Mode()&0o111 != 0 && !withinAny(program.to, private) {
				list = append(list, program)
			}
		}
	}
	knownRoutes.Store(path, list)
	return list
}

// windowsDrives returns where WSL has mounted drives of Windows. It adds their folders to PATH, and these hold
// the user's files, but no program that a sandbox can run. WSL 1 has the type drvfs, and WSL 2 names it in an option.
func windowsDrives(mounts string) (dirs []string) {
	for line := range strings.Lines(mounts) {
		fields := strings.Fields(line) // source, directory, type, options
		if len(fields) >= 4 && (fields[2] == "drvfs" || strings.Contains(fields[3], "aname=drvfs")) {
			dirs = append(dirs, strings.ReplaceAll(fields[1], `\040`, " "))
		}
	}
	return dirs
}

// view is what the programs of a policy may read besides their own files. Where a masked path
// and a granted one contain each other, the inner one decides.
type view struct {
	granted []string          // by their names in a sandbox
	links   map[string]string // that lead to them and are not in one of them
	masked  map[string]string // hidden paths inside of granted ones, by their names in a sandbox
	thinned map[string]string // the same of the directories of Only
}

func (p *Policy) view() view {
	v := view{links: map[string]string{}, masked: map[string]string{}, thinned: map[string]string{}}
	for _, pattern := range systemFiles {
		found, _ := filepath.Glob(pattern) // the patterns are well-formed
		for _, path := range found {
			if target, err := os.Readlink(path); err == nil && filepath.Dir(path) == "/" {
				v.links[path] = target // such as /bin, to a directory that is listed too
			} else if _, err := os.Stat(path); err == nil && !slices.Contains(v.granted, path) {
				v.granted = append(v.granted, path)
			}
		}
	}
	hidden := resolved(p.Hidden)
	private := slices.Concat(hidden, resolved(p.Withheld))
	only := map[string][]string{}
	for dir, names := range p.Only {
		if real, err := filepath.EvalSymlinks(dir); err == nil && !withinAny(real, hidden) {
			only[real] = names
		}
	}
	for _, r := range routes() {
		maps.Copy(v.links, r.links)
		isOfPackage := !r.isDir && isLeftOut(r.to, only)
		if withinAny(r.to, v.granted) && !isLeftOut(r.to, only) || withinAny(r.to, hidden) || isOfPackage {
			continue
		}
		v.granted = append(v.granted, installation(r.to, private)...)
	}
	for _, path := range p.Visible {
		v.grant(path, private)
	}
	named := resolved(p.Visible)
	logins, again := hideLogins(v.filesWithLogins(), private)
	private = append(private, logins...)
	slices.Sort(private)
	kept := v.thin(only, private)
	maps.DeleteFunc(v.links, func(link, _ string) bool {
		_, isEmptied := v.thinned[filepath.Dir(link)]
		isMounted := withinAny(link, v.granted) && !isEmptied
		return isMounted || slices.ContainsFunc(v.granted, func(path string) bool { return within(path, link) })
	})
	for _, dir := range v.granted {
		real, err := filepath.EvalSymlinks(dir)
		inner := map[string]bool{} // a class of a thousand takes one mask, that of its folder
		for _, path := range private {
			if err != nil || !within(path, real) || slices.Contains(named, path) && !slices.Contains(hidden, path) {
				continue
			}
			if inner[path] = true; !inner[filepath.Dir(path)] {
				v.masked[filepath.Join(dir, path[len(real):])] = path
			}
		}
	}
	for _, path := range again {
		for at, real := range v.masked {
			if real == filepath.Dir(path) {
				v.granted = append(v.granted, filepath.Join(at, filepath.Base(path)))
			}
		}
	}
	v.granted = append(v.granted, kept...)
	return v
}

// isLeftOut reports whether a path is, or lies below, an entry that its directory does not keep.
func isLeftOut(path string, only map[string][]string) bool {
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		if names, isThinned := only[filepath.Dir(path)]; isThinned && !slices.Contains(names, filepath.Base(path)) {
			return true
		}
	}
	return false
}

// thin empties the directories of only wherever the view has them. It puts their links back, and returns the other
// entries that stay. What is private does not come back.
func (v *view) thin(only map[string][]string, private []string) (kept []string) {
	for _, top := range v.granted {
		real, err := filepath.EvalSymlinks(top)
		if err != nil {
			continue
		}
		isMasked := func(path string) bool {
			return slices.ContainsFunc(private, func(p string) bool { return within(path, p) && within(p, real) })
		}
		for dir, names := range only {
			if !within(dir, real) || isMasked(dir) || isLeftOut(dir, only) && !isLeftOut(real, only) {
				continue
			}
			at := filepath.Join(top, dir[len(real):])
			v.thinned[at] = dir
			for _, name := range names {
				entry := filepath.Join(dir, name)
				switch target, err := os.Readlink(entry); {
				case err == nil:
					v.links[filepath.Join(at, name)] = target
				case !errors.Is(err, fs.ErrNotExist) && !isMasked(entry):
					kept = append(kept, filepath.Join(at, name))
				}
			}
		}
	}
	return kept
}

// grant adds a path that the user has named. Nothing can be mounted on a symbolic link, so the view gets the links on
// the way, and what they lead to. Only where a mask would cover a link does the target take its place.
func (v *view) grant(path string, private []string) {
	r, exists := follow(path)
	isMasked := func(link string) bool { return withinAny(link, private) && withinAny(link, v.granted) }
	if exists && filepath.IsAbs(path) && !slices.ContainsFunc(slices.Collect(maps.Keys(r.links)), isMasked) {
		maps.Copy(v.links, r.links)
		path = r.to
	}
	v.granted = append(v.granted, path)
}

// installation returns what belongs to a directory of PATH or to a program: for /opt/go/bin, that
// is /opt/go. A directory that also holds private files is a person's workplace, and only its
// conventional parts belong to the programs.
func installation(path string, private []string) []string {
	bin := path
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		bin = filepath.Dir(path)
	}
	prefix := filepath.Dir(bin)
	switch {
	case bin != path && slices.Contains(private, path):
		return nil
	case filepath.Base(bin) != "bin":
		return []string{path}
	case filepath.Dir(prefix) == "/":
		return []string{bin}
	case !slices.ContainsFunc(private, func(p string) bool { return within(p, prefix) && !within(p, bin) }):
		return []string{prefix}
	}
	var parts []string
	for _, name := range prefixParts {
		part := filepath.Join(prefix, name)
		if info, err := os.Lstat(part); err == nil && info.Mode().Type() != fs.ModeSymlink {
			parts = append(parts, part)
		}
	}
	return parts
}

// Shown returns the directories and files that programs may read besides their own, apart from
// what is hidden, withheld or left out in them.
func (p *Policy) Shown() []string {
	whole := *p
	whole.Only = nil
	return whole.view().granted
}

// Prefixes returns the directories in which software is installed that every sandbox shows.
func Prefixes() []string {
	prefixes, _ := filepath.Glob("/usr/local/*") // the pattern is well-formed
	prefixes = append(prefixes, "/usr", "/usr/local")
	for _, r := range routes() {
		bin := r.to
		if !r.isDir {
			bin = filepath.Dir(bin)
		}
		prefixes = append(prefixes, filepath.Dir(bin))
	}
	slices.Sort(prefixes)
	return slices.Compact(prefixes)
}

// needed returns a withheld directory that programs cannot do without, or "".
func (p *Policy) needed() string {
	needed := resolved(append(p.Shown(), "/usr/lib", "/usr/local", "/usr/local/lib", "/usr/share"))
	for _, r := range routes() {
		needed = append(needed, r.to)
	}
	for _, path := range resolved(p.Withheld) {
		if info, err := os.Stat(path); err == nil && info.IsDir() && slices.Contains(needed, path) {
			return path
		}
	}
	return ""
}

// without returns paths that cover dir except for what is masked. Landlock can only grant, so a
// directory with something to hide is granted entry by entry.
func without(dir string, masked []string) (paths []string) {
	switch {
	case slices.Contains(masked, dir):
		return nil
	case !slices.ContainsFunc(masked, func(path string) bool { return within(path, dir) }):
		return []string{dir}
	}
	entries, _ := os.ReadDir(dir) // what cannot be listed is not granted
	for _, e := range entries {
		if e.Type() != fs.ModeSymlink { // Landlock would grant its target
			paths = append(paths, without(filepath.Join(dir, e.Name()), masked)...)
		}
	}
	return paths
}
