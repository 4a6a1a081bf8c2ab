package describe

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"paxbank/client/support/escape"
	"paxbank/internal/textfile"
)

const (
	// maxFile is how much is read of a file of the project.
	maxFile = 256 << 10
	// maxListedFiles fit on a screen together with the questions.
	maxListedFiles = 40
)

// ReadIn returns the beginning of a text file below a directory. No link leads out of that.
func ReadIn(dir, name string) (string, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return "", err
	}
	defer root.Close()
	if info, err := root.Lstat(name); err != nil || !info.Mode().IsRegular() {
		return "", cmp.Or(err, fmt.Errorf("%s is no regular file", name))
	}
	f, err := root.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxFile))
	text := textfile.Decode(data)
	if textfile.IsBinary(text) {
		return "", fmt.Errorf("%s is no text in UTF-8", name)
	}
	return strings.ReplaceAll(text, "\r\n", "\n"), err
}

// filesWith returns the files whose path has some text, those near the top first.
func (p *Project) filesWith(text string) []string {
	files := slices.DeleteFunc(slices.Clone(p.Files), func(name string) bool {
		return !strings.Contains(name, text) || text == "" && strings.HasPrefix(name, ".")
	})
	slices.SortStableFunc(files, func(a, b string) int { return strings.Count(a, "/") - strings.Count(b, "/") })
	return files
}

func (s *Recorder) list(out io.Writer, files []string) {
	if len(files) > maxListedFiles {
		files = append(files[:maxListedFiles], fmt.Sprintf("and %d more", len(files)-maxListedFiles))
	}
	s.say(out, "%s has: %s", escape.Text(s.Name), escape.Text(strings.Join(files, ", ")))
}

// browse obeys `ls TEXT` and `cat FILE`, and reports whether the line was one of these.
func (s *Recorder) browse(out io.Writer, line string) bool {
	command, name, _ := strings.Cut(line, " ")
	name = strings.TrimPrefix(strings.TrimSpace(name), "./")
	files := s.filesWith(name)
	if slices.Contains(files, name) {
		files = []string{name}
	}
	switch {
	case command != "ls" && command != "cat":
		return false
	case len(files) == 0:
		s.say(out, "%s is not among the files that were handed in.", escape.Text(name))
		return true
	case command == "ls" || len(files) != 1:
		s.list(out, files)
		return true
	}
	text, err := s.Read(files[0])
	if err != nil {
		text = err.Error()
	}
	fmt.Fprintln(out, escape.Text(strings.TrimSuffix(text, "\n")))
	return true
}
