package form

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"paxbank/client/plan"
	"paxbank/internal/testenv"
)

func formOf(t *testing.T, course, text string) (*Form, error) {
	t.Helper()
	dir, flags := t.TempDir(), plan.Options{Course: course}
	testenv.WriteFiles(t, dir, map[string]string{"t.csv": text})
	p, err := flags.Read(filepath.Join(dir, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}
	return Of(p, flags)
}

func TestDrawnSetsKeepTheForm(t *testing.T) {
	for name, c := range map[string]struct {
		course, text string
		sets         int
		rows, some   string // patterns of every row, and of at least one
	}{
		"only followers fail": {"{bank: {clusters: 1}}",
			"1,\"(1,2,3)\",\"[n1,n2,n3]\"\r\n,Fail(n3),\r\n,(7),\r\n,R(n3),\r\n,\"(1,2,1)\",\r\n", 50,
			`(\d+,"\(\d+,\d+,[13]\)","\[n1,n2,n3\]"|,("\(\d+,\d+,[13]\)"|\(\d+\)|(Fail|R)\(n[23]\)),)\r`, `R\(n2\)`},
		"named items and LF": {"sbu-2025-1",
			"1,\"(A, B, 3)\",\"[n1, n2, n3, n4]\"\n,LF,\n,\"(C, A, 3)\",\n", 50,
			`\d*,("\([A-J], [A-J], 3\)"|LF),("\[n1(, n\d){2,4}\]")?`, `LF`},
		"contacts": {"sbu-2024-3",
			"1,\"(1, 2001, 3)\",\"[S1, S2, S4, S5, S6, S7, S8, S9]\",\"[S1, S4, S7]\"\n,\"(1, 5, 3)\",,\n", 50,
			`\d*,"\(\d+, \d+, 3\)",(,|"\[S1(, S\d){6,8}\]","\[S1, S4, S7\]")`, `S4, S6`},
		"no numbers": {"ucsb-271-2025", "1,2,3\r1,2001,3\r", 1, `\d+,\d+,3`, `(.*\n){6}`},
	} {
		t.Run(name, func(t *testing.T) {
			f, err := formOf(t, c.course, c.text)
			if err != nil {
				t.Fatal(err)
			}
			written := func(seed uint64) string {
				sets, err := f.Draw(seed, 1, c.sets)
				if err != nil {
					t.Fatal(err)
				}
				p, err := f.Write(filepath.Join(t.TempDir(), "new.csv"), sets)
				if err != nil {
					t.Fatal(err)
				}
				return string(Text(p))
			}
			text := written(1)
			if text != written(1) || text == written(2) {
				t.Error("the sets do not depend on the seed alone")
			}
			if foreign := regexp.MustCompile(`(?m)^(`+c.rows+`)\n`).ReplaceAllString(text, ""); foreign != "" {
				t.Errorf("rows unlike the course's:\n%s", foreign)
			}
			if !regexp.MustCompile(c.some).MatchString(text) {
				t.Errorf("no %s in\n%s", c.some, text)
			}
		})
	}
}

func TestFormsThatCannotBeCopied(t *testing.T) {
	for text, want := range map[string]string{"1,(5)\n": "no set begins with", "1,Kill(n1)\n": "mid-flight"} {
		if _, err := formOf(t, "", text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

func TestMostRequestsHaveAMajority(t *testing.T) {
	f, err := formOf(t, "sbu-2025-1", "1,\"(A, B, 3)\",\"[n1, n2, n3]\"\n,LF,\n,\"(C, A, 3)\",\n,\"(A, D, 3)\",\n")
	if err != nil {
		t.Fatal(err)
	}
	sets, err := f.Draw(1, 1, 60)
	if err != nil {
		t.Fatal(err)
	}
	stalled := 0
	for i := range sets {
		if endsStalled(&sets[i], f.bank) {
			stalled++
		}
	}
	if stalled == 0 || stalled > len(sets)/2 {
		t.Errorf("%d of %d sets lose their majority", stalled, len(sets))
	}
}
