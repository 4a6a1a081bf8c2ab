//go:build unix

package grade

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"paxbank/client/grade/feedback"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/store"
	"paxbank/client/grade/worker"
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
