package deps

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
)

// The store has each Go module unpacked once, and each compiled package. A layer lists those of one project. The
// caches of a copy have links to them, and its sandbox shows only the modules on the list.
const (
	goPool    = "go"
	goModules = goPool + "/mod"
	goObjects = goPool + "/objects"
	goLayers  = goPool + "/layers"
	// modulesFile, in a layer, lists its modules as PATH@VERSION, escaped as in a module cache.
	modulesFile = "modules"
	// downloadsDir, in a module cache and in a layer, has the layout of a module proxy.
	downloadsDir = "cache/download"
)

// downloadOf returns the path of a module's file on a proxy.
func downloadOf(dir, extension string) string {
	return strings.Replace(dir, "@", "/@v/", 1) + extension
}

// linkRequired links the modules that a project requires into the module cache of work, as far as the pool has
// them. That saves unpacking them again. It returns their directories.
func (s *Supplier) linkRequired(p goProject, work string) (linked []string, err error) {
	pool, cache := filepath.Join(s.Store, goModules), filepath.Join(work, moduleCache)
	err = os.MkdirAll(filepath.Join(cache, downloadsDir), 0o755)
	for _, file := range p.modules {
		parsed, parseErr := modfile.ParseLax(file, []byte(p.files[file]), nil)
		if parseErr != nil {
			continue // the go command reports it
		}
		for _, required := range parsed.Require {
			name, nameErr := module.EscapePath(required.Mod.Path)
			version, versionErr := module.EscapeVersion(required.Mod.Version)
			dir := name + "@" + version
			if nameErr != nil || versionErr != nil || exists(filepath.Join(cache, dir)) {
				continue
			}
			sum := filepath.Join(downloadsDir, downloadOf(dir, ".ziphash"))
			text, absent := os.ReadFile(filepath.Join(pool, sum))
			if absent != nil || !s.proxy.Claim(goURL+"/"+downloadOf(dir, ".zip"), nil) {
				continue
			}
			pooled, showErr := s.show(goModules, dir)
			linked = append(linked, pooled)
			err = errors.Join(err, showErr, link(pooled, filepath.Join(cache, dir)), put(filepath.Join(cache, sum), text))
		}
	}
	return linked, err
}

func exists(name string) bool {
	_, err := os.Lstat(name)
	return err == nil
}

func link(to, name string) error {
	return errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.Symlink(to, name))
}

func put(name string, content []byte) error {
	return errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, content, 0o644))
}

// harvest moves the new modules and packages of a work directory to the pool, and makes a layer of all that it has.
func harvest(store, work, layer string) error {
	pool, cache := filepath.Join(store, goModules), filepath.Join(work, moduleCache)
	var modules []string
	err := fs.WalkDir(os.DirFS(filepath.Join(cache, downloadsDir)), ".", func(file string, d fs.DirEntry, err error) error {
		isSmall := slices.Contains([]string{".mod", ".info", ".ziphash"}, path.Ext(file)) || path.Base(file) == "list"
		if err != nil || d.IsDir() || !isSmall {
			return err
		}
		from := filepath.Join(cache, downloadsDir, file)
		text, err := os.ReadFile(from)
		if err := errors.Join(err, put(filepath.Join(layer, downloadsDir, file), text)); err != nil {
			return err
		}
		stem, isSum := strings.CutSuffix(file, ".ziphash")
		dir := strings.Replace(stem, "/@v/", "@", 1)
		isUnpacked := exists(filepath.Join(cache, dir)) && !exists(filepath.Join(cache, downloadsDir, stem+".partial"))
		if !isSum || !isUnpacked {
			return nil
		}
		modules = append(modules, dir)
		// The sum comes second, since it says that the pool has the module.
		if err := moveWhole(filepath.Join(cache, dir), filepath.Join(pool, dir)); err != nil {
			return err
		}
		return moveWhole(from, filepath.Join(pool, downloadsDir, file))
	})
	entries, cacheErr := harvestCache(store, filepath.Join(work, buildCache))
	return errors.Join(err, cacheErr, os.MkdirAll(filepath.Join(layer, downloadsDir), 0o755),
		put(filepath.Join(layer, entriesFile), []byte(entries)),
		put(filepath.Join(layer, modulesFile), []byte(strings.Join(modules, "\n"))))
}

// claimLayer reports whether a layer exists, and the submission may have all that it was made from.
func (s *Supplier) claimLayer(layer string) bool {
	err := fs.WalkDir(os.DirFS(filepath.Join(layer, downloadsDir)), ".", func(file string, d fs.DirEntry, err error) error {
		file = strings.TrimSuffix(file, "hash") // of a .zip
		isSource := path.Ext(file) == ".mod" || path.Ext(file) == ".zip"
		if err != nil || d.IsDir() || !isSource {
			return err
		}
		var content []byte
		if path.Ext(file) == ".mod" { // the download proxy may have replaced a bad one since
			content, err = os.ReadFile(filepath.Join(layer, downloadsDir, file))
		}
		if !s.proxy.Claim(goURL+"/"+file, content) {
			return fs.ErrPermission
		}
		return err
	})
	return err == nil
}

// useLayer fills the caches of the copy.
func (s *Supplier) useLayer(layer string) error {
	work := s.copy.root.Name()
	cache := filepath.Join(work, moduleCache)
	modules, err := os.ReadFile(filepath.Join(layer, modulesFile))
	entries, entriesErr := os.ReadFile(filepath.Join(layer, entriesFile))
	err = errors.Join(err, entriesErr, s.pointAt(work),
		os.CopyFS(filepath.Join(cache, downloadsDir), os.DirFS(filepath.Join(layer, downloadsDir))))
	visible := []string{filepath.Join(s.shownStore(), goObjects)}
	provide := link
	if strings.Contains(s.copy.build+s.copy.start, "mod verify") { // the one go command that follows no link
		provide = func(pooled, name string) error { return os.CopyFS(name, os.DirFS(pooled)) }
	}
	for dir := range strings.FieldsSeq(string(modules)) {
		pooled, showErr := s.show(goModules, dir)
		visible, err = append(visible, pooled), errors.Join(err, showErr, provide(pooled, filepath.Join(cache, dir)))
	}
	if s.Policy.Alone() { // a console runs in a copy of the copy
		visible = append(visible, cache)
	}
	s.Environment.Visible = append(s.Environment.Visible, visible...)
	return errors.Join(err, s.seedCache(filepath.Join(work, buildCache), slices.Collect(strings.Lines(string(entries)))))
}

// moveWhole moves a file or directory, unless the other name exists.
func moveWhole(from, to string) error {
	if exists(to) {
		return nil
	}
	err := errors.Join(os.MkdirAll(filepath.Dir(to), 0o775), os.Rename(from, to))
	if errors.Is(err, syscall.EXDEV) {
		err = copyWhole(from, to)
	}
	if errors.Is(err, fs.ErrExist) { // another process was faster
		return nil
	}
	return err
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
