package grade

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/grade/feedback"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/store"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

func TestParseShard(t *testing.T) {
	t.Parallel()
	slurm := func(id, count, least, most string) map[string]string {
		return map[string]string{"SLURM_ARRAY_TASK_ID": id, "SLURM_ARRAY_TASK_COUNT": count, "SLURM_ARRAY_TASK_MIN": least, "SLURM_ARRAY_TASK_MAX": most}
	}
	for _, c := range []struct {
		text string
		env  map[string]string
		want string // the shard, or a part of the error
	}{
		{"3/16", nil, "3 of 16"},
		{"auto", slurm("3", "1", "3", "3"), "not of how many"},
		{"auto/16", slurm("3", "1", "3", "3"), "3 of 16"},
		{"1/1", nil, "1 of 1"},
		{"0/4", nil, "must be from 1 to 4"},
		{"5/4", nil, "must be from 1 to 4"},
		{"3", nil, "3/16 is the third of 16"},
		{"a/b", nil, "the number of shards"},
		{"auto", nil, "no job array here"},
		{"auto", slurm("0", "4", "0", "3"), "4 of 4"},
		{"auto", slurm("3", "4", "1", "4"), "3 of 4"},
		{"auto", slurm("4", "2", "2", "4"), "use auto/16"}, // a gap: 2 and 4 would be the same shard
		{"auto/4", slurm("2", "1", "2", "2"), "2 of 4"},    // submitted again alone
		{"auto", map[string]string{"JOB_COMPLETION_INDEX": "2"}, "use auto/16"},
		{"auto/3", map[string]string{"JOB_COMPLETION_INDEX": "2"}, "2 of 3"},
		{"auto", map[string]string{"CI_NODE_INDEX": "2", "CI_NODE_TOTAL": "5"}, "2 of 5"},
		{"auto/4", map[string]string{"SLURM_ARRAY_TASK_ID": "x"}, "is not a number"},
	} {
		s, _, err := ParseShard(c.text, func(name string) string { return c.env[name] })
		got := s.String()
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s with %v: %s, want %s", c.text, c.env, got, c.want)
		}
	}
}

// Each submission belongs to one shard, and the shards have about the same size.
func TestShardsDivideTheClass(t *testing.T) {
	t.Parallel()
	const of, class = 8, 4000
	sizes := make([]int, of+1)
	for i := range class {
		shards := 0
		for n := 1; n <= of; n++ {
			if (Shard{n, of}).Has(fmt.Sprintf("student-%d", i)) {
				sizes[n]++
				shards++
			}
		}
		if shards != 1 {
			t.Fatalf("student-%d is in %d shards", i, shards)
		}
	}
	for n, size := range sizes[1:] {
		if size < class/of*8/10 || size > class/of*12/10 {
			t.Errorf("shard %d has %d of %d submissions", n+1, size, class)
		}
	}
}

// A class graded in shards has the gradebook of a class graded at once. The shards are merged
// while one is missing, and again later.
func TestMerge(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	k := newClass(t, "  - {name: Basics, testset: basics.csv, points: 8}\n")
	const of = 3
	k.add("good", map[string]string{intake.ManifestFile: good})
	k.add("crashes", map[string]string{intake.ManifestFile: "node: sh -c 'echo boom; exit 1' {id} {listen} {data}\n"})
	for i := range 4 {
		k.add(fmt.Sprintf("empty-%d", i), map[string]string{"README": "nothing"})
	}
	all := k.options()
	k.grade(t.Context(), all)
	whole := k.table()

	late := 0 // the shard that is graded last
	for n := 1; n <= of; n++ {
		if (Shard{n, of}).Has("good") {
			late = n
		}
	}
	o := k.options()
	o.Dir = filepath.Join(k.dir, "class in shards")
	for n := 1; n <= of; n++ {
		if n != late {
			shard := o
			shard.Take(Shard{n, of})
			k.grade(t.Context(), shard)
		}
	}
	merge := func(dirs ...string) (*gradebook.Class, []Missing) {
		t.Helper()
		c, missing, err := Merge(t.Context(), o, dirs)
		if err != nil {
			t.Fatal(err)
		}
		return c, missing
	}
	c, missing := merge()
	if len(missing) != 1 || missing[0].Begun || !slices.Contains(missing[0].Submissions, "good") || c.ExitCode() != result.ExitUnknown {
		t.Errorf("missing %v, exit code %d", missing, c.ExitCode())
	}
	if text := missing[0].String(); !strings.Contains(text, fmt.Sprintf("missing: shard %d of 3 (not begun", late)) || !strings.Contains(text, "good") {
		t.Error(text)
	}
	if len(c.All()) != len(k.submissions) {
		t.Errorf("the gradebook has %d submissions", len(c.All()))
	}

	// The last shard comes from another machine, which has another secret.
	elsewhere := o
	elsewhere.Dir = filepath.Join(k.dir, "elsewhere")
	elsewhere.Take(Shard{late, of})
	elsewhere.Machine.Model = "another processor"
	k.grade(t.Context(), elsewhere)
	for range 2 { // the second time, nothing is new
		if c, missing = merge(elsewhere.Dir, filepath.Join(o.Dir, store.ShardsDir, "1-of-3")); missing != nil || c.ExitCode() != result.ExitPass {
			t.Errorf("missing %v, exit code %d", missing, c.ExitCode())
		}
	}
	k.dir = filepath.Dir(o.Dir)
	if err := os.RemoveAll(filepath.Join(k.dir, "class")); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(o.Dir, filepath.Join(k.dir, "class")); err != nil {
		t.Fatal(err)
	}
	if got := k.table(); got != whole {
		t.Errorf("in shards:\n%s\nat once:\n%s", got, whole)
	}
	if info, err := os.Stat(filepath.Join(k.dir, "class", "submissions", "good", feedback.StaffFile)); err != nil || info.Mode().Perm()&0o007 != 0 {
		t.Errorf("the report for staff: %v, %v", info, err)
	}
}

// table returns the gradebook without pseudonyms and times.
func (k *class) table() string {
	var b strings.Builder
	for _, row := range k.rows() {
		fmt.Fprintln(&b, row[0], row[2:len(row)-3], row[len(row)-1])
	}
	return b.String()
}
