//go:build unix

package grade

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"paxbank/client/grade/feedback"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/internal/testenv"
)

func TestModesOfTheResults(t *testing.T) {
	for _, umask := range []int{0o002, 0o007, 0o022, 0o077} {
		k := newPlayed(t)
		k.each = func(j *worker.Job) { gradetest.Write(t, j.Dir, gradetest.Files{"nodes/n1.log": ""}) }
		before := syscall.Umask(umask)
		c := k.play("ppp")
		syscall.Umask(before)
		for name, mode := range map[string]int{
			gradebook.GradebookFile: 0o660, gradebook.ClassPageFile: 0o660, "secret": 0o660, ".lock": 0o660, "submissions": 0o777, ".": 0o770,
			"submissions/ann/" + store.GradeFile: 0o660, "submissions/ann/" + feedback.StaffFile: 0o660, "submissions/ann/report.html": 0o660,
			"submissions/ann/01-a": 0o770, "submissions/ann/01-a/run-1/nodes": 0o770,
		} {
			if info, err := os.Stat(filepath.Join(c.Dir, name)); err != nil || int(info.Mode().Perm()) != mode&^umask {
				t.Errorf("with the umask %03o, %s is %v (%v)", umask, name, info, err)
			}
		}
	}
}

func TestAClassIsNoMoreOpenThanItsSuite(t *testing.T) {
	testenv.Long(t)
	defer syscall.Umask(syscall.Umask(0o002))
	uses := map[string]func(Options) error{
		"grading": func(o Options) error { _, err := Run(t.Context(), o); return err },
		"shard":   func(o Options) error { o.Take(Shard{1, 1}); _, err := Run(t.Context(), o); return err },
		"merge": func(o Options) error {
			other := t.TempDir()
			gradetest.Write(t, other, gradetest.Files{"submissions/.keep/a": ""})
			_, _, err := Merge(t.Context(), o, []string{other})
			return err
		},
	}
	for _, c := range []struct {
		path       string
		mode, want os.FileMode
	}{
		{"suite.yaml", 0o600, 0o700}, {"sets/a.csv", 0o600, 0o700}, {"sets", 0o700, 0o700},
		{"sets/a.csv", 0o640, 0o770}, {"sets/a.csv", 0o644, 0o770},
	} {
		for name, use := range uses {
			for _, exists := range []bool{false, true} {
				dir := t.TempDir()
				gradetest.Write(t, dir, gradetest.Files{"suite.yaml": "sections: [{testset: sets/a.csv}]\n", "sets/a.csv": "1,\"(1, 2, 3)\",\n"})
				o := Options{Dir: filepath.Join(dir, "class"), Speed: machine.Reference}
				var err error
				if o.Suite, err = suite.Read(filepath.Join(dir, "suite.yaml")); err == nil && exists {
					err = use(o)
				}
				if err := errors.Join(err, os.Chmod(filepath.Join(dir, c.path), c.mode), use(o)); err != nil {
					t.Fatal(err)
				}
				if info, err := os.Stat(o.Dir); err != nil || info.Mode().Perm() != c.want {
					t.Errorf("%s with %s at %o, graded before: %t: the class is %v (%v)", name, c.path, c.mode, exists, info.Mode(), err)
				}
			}
		}
	}
}
