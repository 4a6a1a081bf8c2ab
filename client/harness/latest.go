package harness

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// This file keeps results/NAME/latest, which stands for the newest run beside it. It is a link if the user can
// make one, and otherwise a file with the name of that run.

// Latest is the name of that link.
const Latest = "latest"

// A maker lets a new path stand for a run beside it.
type maker func(run, path string) error

// PointLatest lets latest in parent stand for a run there. The run is of use without it, so a failure is not reported.
func PointLatest(parent, run string) { pointLink(parent, Latest, run) }

func pointLink(parent, link, run string) { point(parent, link, run, os.Symlink, junction, pointerFile) }

// point uses the first maker that works.
func point(parent, link, run string, makers ...maker) {
	draft := filepath.Join(parent, ".latest-"+run)
	for _, create := range makers {
		_ = create(run, draft) // Wine reports success without making a link
		if _, err := os.Stat(draft); err == nil {
			break
		}
		os.Remove(draft)
	}
	path := filepath.Join(parent, link)
	if info, err := os.Lstat(path); err == nil && info.Mode().IsRegular() && readPointer(path) == "" { // a person's file
		_ = os.Rename(path, path+"-before-"+run)
	}
	// By renaming, there always is one.
	if os.Rename(draft, path) != nil { // Windows renames nothing over a link to a directory
		// This fails only for a folder with files, which zip or scp has made of the link. It may be the only copy of a run.
		if os.Remove(path) != nil {
			_ = os.Rename(path, path+"-before-"+run)
		}
		_ = os.Rename(draft, path)
		os.Remove(draft)
	}
}

func pointerFile(run, path string) error { return os.WriteFile(path, []byte(run+"\n"), 0o644) }

// LatestRun returns the name of the run that latest in parent stands for, or "".
func LatestRun(parent string) string {
	path := filepath.Join(parent, Latest)
	if target, err := os.Readlink(path); err == nil {
		return filepath.Base(target) // that of a junction is absolute
	}
	return readPointer(path)
}

var runName = regexp.MustCompile(`^\d{8}T\d{6}Z(-\d+)?$`)

// readPointer returns the run that a pointer file names, or "" for anything else.
func readPointer(path string) string {
	const maxBytes = 64
	if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() || info.Size() > maxBytes {
		return ""
	}
	text, _ := os.ReadFile(path) // it then names no run
	return runName.FindString(strings.TrimSpace(string(text)))
}

var element = regexp.MustCompile(`(?:^|[/\\])(` + Latest + `(?:-shrink|-explore)?)(?:$|[/\\])`)

// ResolveLatest follows a pointer file in a path, as the system follows a link. Any other text stays as it is.
func ResolveLatest(path string) string {
	for _, at := range element.FindAllStringSubmatchIndex(path, -1) {
		from, to := at[2], at[3]
		if run := readPointer(path[:to]); run != "" {
			return path[:from] + run + path[to:]
		}
	}
	return path
}

var flagPart = regexp.MustCompile(`[^=,]+`)

// ResolveLatestInArguments is Resolve for a command line, in which paths also stand as in --compare=A,B.
func ResolveLatestInArguments(args []string) (resolved []string) {
	for _, arg := range args {
		resolved = append(resolved, flagPart.ReplaceAllStringFunc(ResolveLatest(arg), ResolveLatest))
	}
	return resolved
}

// LastRunWith returns the newest run beside dir that has one of some files, or "".
func LastRunWith(dir string, files ...string) string {
	parent := filepath.Dir(filepath.Clean(dir))
	entries, _ := os.ReadDir(parent) // what cannot be listed cannot be named
	for _, run := range slices.Backward(entries) {
		has := func(file string) bool {
			_, err := os.Stat(filepath.Join(parent, run.Name(), file))
			return err == nil
		}
		if runName.MatchString(run.Name()) && slices.ContainsFunc(files, has) {
			return filepath.Join(parent, run.Name())
		}
	}
	return ""
}
