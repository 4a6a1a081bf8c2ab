package form

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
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
	testenv.Long(t)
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
		"the only node restarts": {"{bank: {clusters: 1, nodes_per_cluster: 1}}",
			"1,\"(1,2,3)\",\n,F(n1),\n,R(n1),\n,\"(2,3,3)\",\n", 50,
			`\d*,("\(\d+,\d+,3\)"|[FR]\(n1\)),`, `F\(n1\),\n,R\(n1\),\n,"`},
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

// kindsIn returns the kinds of command in a plan. Each level of a read is a kind.
func kindsIn(p *plan.Plan) []string {
	kinds := map[string]bool{}
	for i := range p.Sets {
		for _, c := range p.Sets[i].Commands {
			kinds[fmt.Sprint(c.Kind, " ", c.Level)] = true
		}
	}
	return slices.Sorted(maps.Keys(kinds))
}

func TestDrawnSetsHaveEachKindOfCommandOfTheirFile(t *testing.T) {
	testenv.Long(t)
	const shipped = "../../../testsets/"
	texts := map[string]string{}
	for _, name := range []string{"course.csv", "levels.csv", "partitions.csv", "resharding.csv"} {
		texts[name] = testenv.ReadFile(t, shipped+name)
	}
	for _, commands := range []string{
		"(1)", "(1,quorum)", "M(1,c2)", "PrintReshard", "LF", "LF(c2)", "F(n2)", "F(c1.leader)", "F(n2) R(n2)",
		"F(n2) F(n3) R(n2) R(n3)", "F(n1) F(n2) F(n3) R(n1) R(n2) R(n3)", "F(n2) F(n3) (1) R(n2)",
		"P(c1|c2)", "P(n1>n2) H(n1)", "P(n1|n2|n3) H", "P(c1.leader|*) (1) H",
	} {
		texts[commands] = rows("1", "(1,2,1) "+commands)
		texts[commands+" and a transfer"] = rows("1", "(1,2,1) "+commands+" (1,2,1)")
	}

	for name, text := range texts {
		f, err := formOf(t, "", text)
		if err != nil {
			t.Fatal(err)
		}
		// A kind that is rare in the file is rare in the sets.
		const most = 30
		var got []string
		var sets []testset.Set
		want := kindsIn(f.course)
		for len(sets) < most && !slices.Equal(got, want) {
			next, err := f.Draw(1, len(sets)+1, 1)
			if err != nil {
				t.Fatal(err)
			}
			sets = append(sets, next...)
			p, err := f.Write(filepath.Join(t.TempDir(), "new.csv"), sets)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			got = kindsIn(p)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: the sets have %q, and the file %q", name, got, want)
		}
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
		if deposed := surveyOf(&sets[i], f.bank).deposed[0]; deposed > 1 {
			t.Errorf("set %d has %d LF, and the course only one", i+1, deposed)
		}
	}
	if stalled == 0 || stalled > len(sets)/2 {
		t.Errorf("%d of %d sets lose their majority", stalled, len(sets))
	}
}

// rows returns a set in which all nodes are live.
func rows(number, commands string) string {
	return number + `,"` + strings.ReplaceAll(commands, " ", "\",\n,\"") + "\",\n"
}

func TestNothingMoreIsAskedAfterALostMajority(t *testing.T) {
	const lost = "(1,2,1) F(n2) (1,2,1) F(n3) "
	course := rows("1", "(1,2,1) F(n2) (1,2,1) R(n2) (1,2,1)") + rows("2", lost+"(1,2,1) (3001,3002,1) F(n5) (3001)")
	for commands, asked := range map[string]bool{
		"(3,4,1) (6001,6002,1)":       true,
		"(3,4,1) F(n8) (6001)":        true,
		"(3001) F(n8) (6001,6002,1)":  true,
		"(3,4,1) F(n8) (6001,6002,1)": false,
		"(3) F(n8) (6001,6002,1)":     false,
		"(3,4,1) R(n3) (3)":           false,
		"(3001) R(n3) (3,4,1)":        false,
	} {
		without, err := formOf(t, "", course)
		if err != nil {
			t.Fatal(err)
		}
		with, err := formOf(t, "", course+rows("3", lost+commands))
		if err != nil {
			t.Fatal(err)
		}
		set := &with.course.Sets[2].Set
		if without.Allows(set) != asked || !with.Allows(set) {
			t.Errorf("%s: allowed %t, and %t by a course that has it", commands, without.Allows(set), with.Allows(set))
		}
	}
}

// cancels reports whether some of the transfers bring the changes of all items to 0.
func cancels(transfers []testset.Command, changes map[int64]int64) bool {
	for i, c := range transfers {
		after := maps.Clone(changes)
		after[c.From] -= c.Amount
		after[c.To] += c.Amount
		if slices.Max(slices.Collect(maps.Values(after))) == 0 || cancels(transfers[i+1:], after) {
			return true
		}
	}
	return false
}

func TestNoTransfersCancel(t *testing.T) {
	f, err := formOf(t, "", rows("1", "(1,2,1) (2,1,1) (1,3001,2)"))
	if err != nil {
		t.Fatal(err)
	}
	if !cancels(f.course.Sets[0].Commands, map[int64]int64{}) {
		t.Fatal("the course's own transfers cancel")
	}
	sets, err := f.Draw(1, 1, 20)
	if err != nil {
		t.Fatal(err)
	}
	for i, set := range sets {
		if len(set.Commands) < minCommands || cancels(set.Commands, map[int64]int64{}) {
			t.Errorf("set %d: %+v", i+1, set.Commands)
		}
	}
}
