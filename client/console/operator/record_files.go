package operator

import (
	"bytes"
	"io"
	"os"
	"slices"
	"syscall"

	"paxbank/client/console/transcript"
)

const (
	// maxWatched is the number of files of a project that are looked at after each typed line.
	maxWatched = 20_000
	// maxGrowth is how much is kept of what a file has gained since the line before.
	maxGrowth = 1 << 20
)

// fileWatch finds what the files of a project's copy gain: some programs print their answers into a log file.
type fileWatch struct {
	dir   string
	sizes map[string]int64
}

func watchFiles(dir string) *fileWatch {
	w := &fileWatch{dir: dir}
	w.growth()
	return w
}

// growth returns the text that each file has gained since the last call. What cannot be read has gained nothing.
func (w *fileWatch) growth() (parts []transcript.Part) {
	root, err := os.OpenRoot(w.dir) // no link of the project may lead out of it
	if err != nil {
		return nil
	}
	defer root.Close()
	sizes := map[string]int64{}
	for path, info := range ownFiles(root.FS()) {
		if len(sizes) == maxWatched {
			break
		}
		sizes[path] = info.Size()
		if w.sizes != nil && sizes[path] > w.sizes[path] {
			if text := readText(root, path, w.sizes[path]); text != "" {
				parts = append(parts, transcript.Part{File: path, Text: text, Line: 1})
			}
		}
	}
	w.sizes = sizes
	return parts
}

// appendGrowth adds what files have gained to what they had gained before.
func appendGrowth(before, more []transcript.Part) []transcript.Part {
	all := slices.Clone(before)
	for _, p := range more {
		if at := slices.IndexFunc(all, func(o transcript.Part) bool { return o.File == p.File }); at < 0 {
			all = append(all, p)
		} else if len(all[at].Text) < maxGrowth {
			all[at].Text += p.Text
		}
	}
	return all
}

// readText returns a file from an offset on, or "" if that is no text.
func readText(root *os.Root, path string, from int64) string {
	// The program may have put a pipe in its place, which would block.
	f, err := root.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return ""
	}
	defer f.Close()
	data, _ := io.ReadAll(io.NewSectionReader(f, from, maxGrowth))
	if bytes.IndexByte(data, 0) >= 0 {
		return ""
	}
	return string(data)
}
