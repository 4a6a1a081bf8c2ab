package report

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"paxbank/client/judge/result"
)

// GitHub is the step of GitHub Actions in which this process runs.
type GitHub struct {
	// Summary and Output are the paths in $GITHUB_STEP_SUMMARY and $GITHUB_OUTPUT, or "".
	Summary, Output string
	workspace       string // the top of the repository, or ""
	token           string // enables workflow commands again
}

// GitHubFrom returns the step according to the environment, or nil if this process does not
// run in GitHub Actions. getenv is os.Getenv.
func GitHubFrom(getenv func(string) string) *GitHub {
	if getenv("GITHUB_ACTIONS") != "true" {
		return nil
	}
	return &GitHub{Summary: getenv("GITHUB_STEP_SUMMARY"), Output: getenv("GITHUB_OUTPUT"), workspace: getenv("GITHUB_WORKSPACE")}
}

// PathInRepository returns the path by which an annotation has to name a file, or "" if the file is not in the
// repository. GitHub does not know the working directory of the step.
func (h *GitHub) PathInRepository(file string) string {
	absolute, errAbsolute := filepath.Abs(file)
	dir, errDir := filepath.EvalSymlinks(filepath.Dir(absolute))
	top, errTop := filepath.EvalSymlinks(h.workspace)
	relative, errRelative := filepath.Rel(top, filepath.Join(dir, filepath.Base(file)))
	if errors.Join(errAbsolute, errDir, errTop, errRelative) != nil || !filepath.IsLocal(relative) {
		return ""
	}
	return filepath.ToSlash(relative)
}

// Begin disables workflow commands in the log until Finish, because the output that follows
// contains untrusted text. w is the log.
func (h *GitHub) Begin(w io.Writer) error {
	h.token = rand.Text()
	_, err := fmt.Fprintf(w, "::stop-commands::%s\n", h.token)
	return err
}

// Finish enables workflow commands again, prints annotations to w, appends to the summary of
// the step and sets its outputs.
func (h *GitHub) Finish(w io.Writer, g *Grade) error {
	var err error
	if h.token != "" {
		_, err = fmt.Fprintf(w, "\n::%s::\n", h.token)
		h.token = ""
	}
	err = cmp.Or(err, Annotations(w, g)) // the outputs do not depend on the log
	if h.Summary != "" {
		err = errors.Join(err, appendSummary(h.Summary, g))
	}
	if h.Output != "" {
		err = errors.Join(err, appendTo(h.Output, func(w io.Writer) error { return StepOutputs(w, g) }))
	}
	return err
}

// StepOutputs writes the verdict and the points of the visible sections, for $GITHUB_OUTPUT.
func StepOutputs(w io.Writer, g *Grade) error {
	g = g.Public()
	_, err := fmt.Fprintf(w, "verdict=%s\npoints=%s\nmax-points=%s\n", g.Verdict, points(g.Score), points(g.Max))
	return err
}

func appendTo(path string, write func(io.Writer) error) (err error) {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	return write(f)
}

// maxAnnotations bounds the annotations of a step. GitHub displays 10 of each level; the
// others are in the log.
const maxAnnotations = 50

// Annotations writes a workflow command of GitHub Actions for each check that did not pass,
// with its line in the test set: an error if it failed, a warning if it is unknown. Sections
// that are not visible are omitted.
func Annotations(w io.Writer, g *Grade) error {
	g = g.Public()
	p := &printer{w: w}
	n := 0
	annotate := func(s *Section, line int, v result.Verdict, title, message string) {
		if n++; n > maxAnnotations {
			return
		}
		level := "warning"
		if v == result.Fail {
			level = "error"
		}
		var at []string
		if s.TestSet != "" && line > 0 {
			at = append(at, "file="+property(s.TestSet), fmt.Sprintf("line=%d", line))
		}
		at = append(at, "title="+property(title))
		p.printf("::%s %s::%s\n", level, safe(strings.Join(at, ",")), data(message))
	}
	for i := range g.Sections {
		s := &g.Sections[i]
		if s.Passed() {
			continue
		}
		before := n
		for j := range s.Sets {
			set := &s.Sets[j]
			for _, c := range notPassed(set.Checks) {
				v, _ := s.counts(c)
				line := set.Line
				if len(c.Lines) > 0 {
					line = c.Lines[0]
				}
				annotate(s, line, v, s.Name+": "+c.Demand(), whatWasSeen(c))
			}
		}
		if n == before {
			annotate(s, s.Line, s.Verdict, s.Name, firstLine(s.Note, s.Output, string(s.Verdict)))
		}
	}
	if n > maxAnnotations {
		p.printf("::notice title=paxbank::%d more checks did not pass\n", n-maxAnnotations)
	}
	return p.err
}

// data escapes the message of a workflow command. A line break becomes %0A.
func data(s string) safe {
	return safe(strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(lines(s, maxMessage)))
}

// property escapes a property of a workflow command.
func property(s string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C").Replace(oneLine(s, maxName))
}

// maxStepSummary is GitHub's limit for the summary of a step. It does not display longer
// ones.
const maxStepSummary = 1 << 20

func appendSummary(path string, g *Grade) error {
	remaining := int64(maxStepSummary)
	info, err := os.Stat(path)
	switch {
	case err == nil:
		remaining -= info.Size()
	case !errors.Is(err, fs.ErrNotExist):
		return err
	}
	return appendTo(path, func(w io.Writer) error {
		_, err := w.Write(stepSummary(g, int(max(remaining, 0))))
		return err
	})
}

// stepSummary returns the summary with as many complete sections as fit into limit bytes.
func stepSummary(g *Grade, limit int) []byte {
	g = g.Public()
	const ending = "\nThe rest is in the files of the run.\n"
	var b bytes.Buffer
	m := &markdown{printer{w: &b}}
	m.head(g)
	if b.Len()+len(ending) > limit {
		return nil
	}
	whole := b.Len()
	for i := range g.Sections {
		s := &g.Sections[i]
		if s.Passed() {
			continue
		}
		m.heading(2, s.Name)
		m.fence(s.text(false))
		if b.Len()+len(ending) > limit {
			b.Truncate(whole)
			b.WriteString(ending)
			break
		}
		whole = b.Len()
	}
	return b.Bytes()
}
