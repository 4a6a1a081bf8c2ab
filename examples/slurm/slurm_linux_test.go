// Package slurm has the jobs that grade a class on a Slurm cluster. Its test runs them.
package slurm

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"paxbank/internal/testenv"
)

// TestArray grades a class as an array of four jobs, one of which is killed and started again.
// The gradebook is that of a class graded on one machine.
func TestArray(t *testing.T) {
	testenv.Long(t)
	testenv.Need(t, "slurmctld", "slurmd", "sbatch")
	dir := t.TempDir()
	try := exec.Command("./try.sh", dir)
	try.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	out, err := try.CombinedOutput()
	if err == nil && strings.Contains(string(out), "equal gradebooks: 30 submissions, 15 with all points") {
		return
	}
	t.Errorf("%v\n%s", err, out)
	for _, pattern := range []string{"*.log", "*/*.log"} {
		logs, _ := filepath.Glob(filepath.Join(dir, pattern))
		for _, log := range logs {
			text, _ := os.ReadFile(log)
			t.Logf("%s:\n%s", log, text)
		}
	}
}
