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
	"time"

	"paxbank/internal/clock"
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
	watchInterval = 150 * time.Millisecond
	// restPerScan is how many times longer than a scan the pause after it is at least, so that a large tree takes little
	// processor time.
	restPerScan = 30
	// maxHashed is the size up to which the content of a file is compared. Builds often
	// write files again that have not changed.
	maxHashed = 4 << 20
)

// Loop calls run, and again after every change, with the name of the changed file. A change cancels the
// context of a run in progress. Loop returns when ctx ends or run fails.
func (w *Watcher) Loop(ctx context.Context, run func(ctx context.Context, changed string) error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	w.Inputs = slices.Concat(w.Inputs, trackedDespiteRules(ctx, w.Dir), []string{filepath.Join(w.Dir, ignoreFile)})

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
	for pause := watchInterval; clock.Sleep(ctx, pause) == nil; {
		if w.Building() {
			continue
		}
		began := time.Now()
		next := w.scan(*files)
		pause = max(watchInterval, restPerScan*time.Since(began))

		path := difference(*files, next)
		if path == "" {
			continue
		}
		cancel(errChanged)
		// Other files may follow, as after git checkout.
		for difference(*files, next) != "" && ctx.Err() == nil {
			*files = next
			_ = clock.Sleep(ctx, watchInterval) // the loop looks at ctx
			next = w.scan(next)
		}
		return path
	}
	return ""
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
	w.walk(add)
	return files
}
