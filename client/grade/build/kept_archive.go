package build

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"

	"paxbank/client/grade/machine"
	"paxbank/internal/atomicfile"
)

const (
	// archivesDir, among the dependencies, has the cached builds.
	archivesDir = "builds"
	// maxArchived is for all of them, in bytes. When it is reached, new builds are not kept. Replacing the oldest would
	// remove each one just before a grading of the class comes to it.
	maxArchived = 64 << 30
	// archiveLife outlasts the describing and grading of a class, and its appeals.
	archiveLife = 14 * 24 * time.Hour
	// diskReserve stays free for results and running programs, in bytes.
	diskReserve = 4 << 30
)

// archive is the path of a file with a keptBuild in JSON, and then the copy as tar writes it. As one file it appears
// at once, and none of a student's links or permissions takes effect among the results.
type archive string

// archiveEnd shows that an archive is whole. tar does not notice every cut.
const archiveEnd = "end of the build\n"

// archiving lets one build at a time take what room is left.
var archiving sync.Mutex

// write archives a built copy, unless all archives together would exceed a limit.
func (a archive) write(ctx context.Context, kept keptBuild, work string, limit int64) error {
	archiving.Lock()
	defer archiving.Unlock()
	dir := filepath.Dir(string(a))
	header, err := json.Marshal(kept)
	store := filepath.Dir(dir)
	err = errors.Join(err, os.MkdirAll(filepath.Dir(store), 0o775), os.MkdirAll(dir, 0o770))
	if err != nil {
		return err
	}
	room := roomIn(dir, limit)
	return atomicfile.Write(string(a), 0o660, func(w io.Writer) error {
		// The format keeps exact times, by which build tools decide what is up to date.
		cmd := tar(ctx, work, "--create", "--format=posix", "--sparse", ".")
		cmd.Stdout = &limitedWriter{w, room}
		if _, err := cmd.Stdout.Write(header); err != nil {
			return err
		}
		if err := cmd.Run(); err != nil {
			return err
		}
		_, err := io.WriteString(cmd.Stdout, archiveEnd)
		return err
	})
}

// roomIn returns how many more bytes the archives of a directory may take.
func roomIn(dir string, limit int64) int64 {
	return max(0, min(limit-removeExpired(dir), machine.ReadSpace(dir).Free-diskReserve))
}

// JavaBuildSize is the usual size in bytes of a cached Java project with gRPC. Fat jars can triple it.
const JavaBuildSize = 300 << 20

// Room returns how many more bytes the cached builds among some dependencies may take.
func Room(dependencies string) int64 {
	dir := filepath.Join(dependencies, archivesDir)
	if errors.Join(os.MkdirAll(filepath.Dir(dependencies), 0o775), os.MkdirAll(dir, 0o770)) != nil {
		return 0
	}
	return roomIn(dir, maxArchived)
}

// open returns the description of the build, and a file that is read up to its copy.
func (a archive) open() (kept keptBuild, files *os.File, err error) {
	if files, err = os.Open(string(a)); err != nil {
		return kept, nil, err
	}
	header := json.NewDecoder(files)
	if err = errors.Join(header.Decode(&kept), checkEnd(files)); err == nil {
		_, err = files.Seek(header.InputOffset(), io.SeekStart)
	}
	if err != nil {
		return kept, nil, errors.Join(err, files.Close())
	}
	return kept, files, nil
}

func checkEnd(f *os.File) error {
	if _, err := f.Seek(-int64(len(archiveEnd)), io.SeekEnd); err != nil {
		return err
	}
	if end, err := io.ReadAll(f); err != nil || string(end) != archiveEnd {
		return io.ErrUnexpectedEOF
	}
	return nil
}

// unpack fills an empty directory. For root, tar restores the owners, so no setuid file of a student becomes root's.
func unpack(ctx context.Context, files io.Reader, work string) error {
	cmd := tar(ctx, work, "--extract", "--preserve-permissions", "--no-seek")
	cmd.Stdin = files
	return cmd.Run()
}

func tar(ctx context.Context, dir string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "tar", append([]string{"--file=-", "--numeric-owner", "--directory", dir}, args...)...)
	cmd.Env = []string{} // without TAR_OPTIONS
	return cmd
}

// removeExpired removes the old files of a directory, and returns the size of the others.
func removeExpired(dir string) (size int64) {
	entries, _ := os.ReadDir(dir) // then nothing can be written either
	for _, e := range entries {
		info, err := e.Info()
		if err != nil {
			continue
		}
		if time.Since(info.ModTime()) < archiveLife || os.Remove(filepath.Join(dir, e.Name())) != nil {
			size += info.Size()
		}
	}
	return size
}

type limitedWriter struct {
	to   io.Writer
	left int64
}

func (l *limitedWriter) Write(p []byte) (int, error) {
	if l.left -= int64(len(p)); l.left < 0 {
		return 0, errors.New("no room is left for cached builds")
	}
	return l.to.Write(p)
}
