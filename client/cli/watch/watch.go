// Package watch repeats a run whenever a file that it depends on changes.
package watch

import (
	"context"
	"errors"
	"hash/maphash"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// errChanged is the cause of the end of a run that a change has made obsolete.
var errChanged = errors.New("a file has changed")

// Outdated reports whether a run was stopped because of a change. Its results are of no
// interest then.
func Outdated(ctx context.Context) bool { return errors.Is(context.Cause(ctx), errChanged) }

// Watcher finds changes of the files that a run depends on. It polls, which works on all
// systems and file systems.
type Watcher struct {
	Dir    string   // with the sources; "" is the working directory
	Skip   string   // results directory, relative or not
	Inputs []string // files that are watched whatever their names are
	// Building reports whether a build is in progress.
	Building func() bool
}

const (
	watchInterval = 300 * time.Millisecond
	// maxHashed is the size up to which the content of a file is compared. Builds often
	// write files again that have not changed.
	maxHashed = 4 << 20
)

// Loop calls run, and again after every change, with the name of the changed file. A change cancels the
// context of a run in progress. Loop returns when ctx ends or run fails.
func (w *Watcher) Loop(ctx context.Context, run func(ctx context.Context, changed string) error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var err error
	for files, path := w.scan(nil), ""; ctx.Err() == nil; {
		attempt, cancel := context.WithCancelCause(ctx)
		changed := make(chan string, 1)
		go func() { changed <- w.await(ctx, &files, cancel) }()
		if err = run(attempt, path); err != nil {
			stop()
		}
		path = <-changed
		cancel(nil)
	}
	return err
}

// await waits for a change and returns the name of the file. It stops a run in progress,
// but not a build: some builds write source files. files is the state that the run began
// with, and is replaced by the new one.
func (w *Watcher) await(ctx context.Context, files *map[string]stamp, cancel context.CancelCauseFunc) string {
	ticker := time.NewTicker(watchInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return ""
		case <-ticker.C:
		}
		if w.Building() {
			continue
		}
		next := w.scan(*files)
		path := difference(*files, next)
		if path == "" {
			continue
		}
		cancel(errChanged)
		// Other files may follow, as after git checkout.
		for difference(*files, next) != "" && ctx.Err() == nil {
			*files = next
			<-ticker.C
			next = w.scan(next)
		}
		return path
	}
}

// stamp identifies a version of a file.
type stamp struct {
	size     int64
	modified time.Time
	sum      uint64 // of the content, 0 for a large file
}

func (s stamp) differs(t stamp) bool {
	return s.size != t.size || s.sum != t.sum || s.sum == 0 && !s.modified.Equal(t.modified)
}

// difference returns a file that differs between two scans, or "".
func difference(a, b map[string]stamp) string {
	for _, path := range slices.Concat(slices.Sorted(maps.Keys(b)), slices.Sorted(maps.Keys(a))) {
		old, was := a[path]
		if now, is := b[path]; was != is || old.differs(now) {
			return path
		}
	}
	return ""
}

var hashSeed = maphash.MakeSeed()

// scan returns the versions of all watched files. Files that cannot be read are left out:
// they may just be replaced.
func (w *Watcher) scan(previous map[string]stamp) map[string]stamp {
	files := map[string]stamp{}
	add := func(path string, info fs.FileInfo) {
		s := stamp{size: info.Size(), modified: info.ModTime()}
		if old, ok := previous[path]; ok && old.size == s.size && old.modified.Equal(s.modified) {
			files[path] = old
			return
		}
		if s.size <= maxHashed {
			data, err := os.ReadFile(path)
			if err != nil {
				return
			}
			s.sum = maphash.Bytes(hashSeed, data) | 1
		}
		files[path] = s
	}
	for _, path := range w.Inputs {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			add(filepath.Clean(path), info)
		}
	}
	root := filepath.Clean(w.Dir)
	results, _ := os.Stat(w.Skip) // nil before the first run
	_ = filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil // it was just removed
		case e.IsDir():
			if path == root {
				return nil
			}
			info, err := e.Info()
			if err != nil || strings.HasPrefix(e.Name(), ".") || slices.Contains(outputDirs, e.Name()) || os.SameFile(info, results) {
				return fs.SkipDir
			}
		case e.Type().IsRegular() && isSource(e.Name()):
			if info, err := e.Info(); err == nil {
				add(path, info)
			}
		}
		return nil
	})
	return files
}

// outputDirs are directories of builds and libraries.
var outputDirs = []string{"node_modules", "vendor", "target", "build", "dist", "out", "bin", "obj", "venv", "__pycache__", "_build", "deps"}

// sources are the extensions of files that a bank is built from. Other files may be
// written by the build or by the nodes.
var sources = strings.Fields(`
	.go .mod .java .kt .kts .scala .sbt .clj .groovy .gradle .xml .properties .py .js .mjs .cjs .jsx .ts .mts .cts .tsx
	.c .h .cc .cpp .cxx .hh .hpp .hxx .inl .cmake .rs .toml .cs .csproj .fs .fsproj .vb .swift .m .mm .rb .php .pl .pm .lua .jl .r
	.ex .exs .erl .hrl .hs .cabal .ml .mli .nim .zig .d .dart .cr .v .odin .sh .bash .proto .yaml .yml .mk`)

// sourceNames are such files without an extension, or with one that has other uses.
var sourceNames = []string{"Makefile", "makefile", "GNUmakefile", "CMakeLists.txt", "Dockerfile", "Rakefile", "Gemfile", "justfile", "Justfile",
	"package.json", "tsconfig.json", "requirements.txt", "BUILD", "WORKSPACE"}

// isSource reports whether a file is watched because of its name. Temporary files of
// editors are not.
func isSource(name string) bool {
	if strings.HasPrefix(name, ".") || strings.HasPrefix(name, "#") || strings.HasSuffix(name, "~") {
		return false
	}
	return slices.Contains(sourceNames, name) || slices.Contains(sources, strings.ToLower(filepath.Ext(name)))
}
