package deps

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"
)

// Go's build cache (cmd/go/internal/cache) has a one-line entry ACTION-a for each result, which names its
// object OUTPUT-d. A private cache of copied entries and links to the pool's objects is made in a moment, where a
// copy would take hundreds of megabytes. If the format changes, no entry matches, and builds are only slower.
var cacheEntry = regexp.MustCompile(`^v1 ([0-9a-f]{64}) ([0-9a-f]{64}) [ \d]+\n$`)

const (
	// entriesFile lists the entries that compiling a layer's dependencies has used.
	entriesFile = "entries"
	// maxSeeded limits the entries of other layers that a compilation starts with. gRPC needs about 1,500.
	maxSeeded = 20_000
	// seededAge is above the hour after which the go command marks an entry as used, by touching it.
	seededAge = 2 * time.Hour
)

// seedCache creates a build cache in dir with the given entries.
func (s *Supplier) seedCache(dir string, entries []string) error {
	if err := errors.Join(os.MkdirAll(dir, 0o755), makeReachable(filepath.Join(s.shownStore(), goObjects))); err != nil {
		return err
	}
	old := time.Now().Add(-seededAge)
	for _, line := range entries {
		m := cacheEntry.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		entry, object := filepath.Join(dir, m[1][:2], m[1]+"-a"), filepath.Join(dir, m[2][:2], m[2]+"-d")
		if err := errors.Join(os.MkdirAll(filepath.Dir(entry), 0o755), os.MkdirAll(filepath.Dir(object), 0o755),
			os.WriteFile(entry, []byte(line), 0o644), os.Chtimes(entry, old, old)); err != nil {
			return err
		}
		// Entries share objects. Without the link, as on Windows, the entry is a miss.
		pooled, _ := s.show(goObjects, m[2])
		_ = os.Symlink(pooled, object)
	}
	return nil
}

// harvestCache moves the new objects of a cache to the pool, and returns the entries that were used or added.
func harvestCache(store, dir string) (string, error) {
	var used strings.Builder
	err := filepath.WalkDir(dir, func(file string, d fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(file, "-a") {
			return err
		}
		if info, err := d.Info(); err != nil || time.Since(info.ModTime()) >= seededAge {
			return err
		}
		line, err := os.ReadFile(file)
		m := cacheEntry.FindStringSubmatch(string(line))
		if m == nil {
			return err
		}
		used.Write(line)
		return moveWhole(filepath.Join(dir, m[2][:2], m[2]+"-d"), filepath.Join(store, goObjects, m[2]))
	})
	return used.String(), err
}

// recentEntries returns the entries of the newest layers.
func recentEntries(store string) []string {
	entries := map[string]bool{}
	for _, file := range newestFirst(store, goLayers+"/*/"+entriesFile) {
		if len(entries) >= maxSeeded {
			break
		}
		text, _ := os.ReadFile(file) // what is missing is compiled again
		for line := range strings.Lines(string(text)) {
			entries[line] = true
		}
	}
	return slices.Sorted(maps.Keys(entries))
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
