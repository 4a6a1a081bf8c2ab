package report

import (
	"io"
	"strings"
	"testing"
)

func TestEveryFormatHasTheTitleOfASet(t *testing.T) {
	const title = "a leader fails"
	run, verdicts := sampleRun(t)
	run.Sets[0].Set.Title = title
	for _, name := range []string{"Set 1", "a section of a suite"} {
		g := FromRun(run, verdicts)
		g.Sections[0].Name = name
		for format, write := range map[string]func(io.Writer, *Grade) error{"junit": JUnit, "gradescope": Gradescope, "markdown": Markdown, "html": HTML} {
			if got := printed(t, func(w io.Writer) error { return write(w, g) }); !strings.Contains(got, title) {
				t.Errorf("%s of %q lacks the title", format, name)
			}
		}
	}
}
