package report

import (
	"io"
	"strings"
	"testing"
)

func TestJoinedRunsKeepTheirOwnSettings(t *testing.T) {
	near := &Grade{Suite: "a.csv", Setting: "delay 1ms", Sections: []Section{{Name: "Set 1"}}}
	far := &Grade{Suite: "b.csv", Setting: "delay 40ms", Sections: []Section{{Name: "Set 1"}}}
	for _, write := range []func(io.Writer, *Grade) error{JUnit, Gradescope} {
		for _, grades := range [][]*Grade{{near}, {near, far}} {
			var file strings.Builder
			if err := write(&file, Join(grades)); err != nil {
				t.Fatal(err)
			}
			for _, g := range grades {
				if strings.Count(file.String(), g.Setting) != 1 {
					t.Errorf("want %q once:\n%s", g.Setting, &file)
				}
			}
		}
	}
}
