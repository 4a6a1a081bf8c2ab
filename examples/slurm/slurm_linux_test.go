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

// The cluster has no authentication. The resolver and the daemons are stand-ins here, so nothing listens.
func TestClusterKeepsToLoopback(t *testing.T) {
	testenv.Need(t, "bash")
	for addresses, starts := range map[string]bool{
		"127.0.0.1": true, "127.0.1.1": true,
		"192.0.2.5": false, "127.0.0.1 192.0.2.5": false, "0.0.0.0": false, "": false,
	} {
		dir := t.TempDir()
		for name, script := range map[string]string{
			"getent":   "for a in " + addresses + "; do echo $a STREAM lab; echo $a DGRAM; done",
			"hostname": "echo lab", "slurmctld": "", "slurmd": "",
		} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script), 0o755); err != nil {
				t.Fatal(err)
			}
		}
		cluster := exec.Command("./cluster.sh", dir)
		cluster.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"))
		out, _ := cluster.CombinedOutput() // the daemons end at once, which is an error too
		conf, _ := os.ReadFile(filepath.Join(dir, "slurm.conf"))
		started := strings.Contains(string(conf), "NodeAddr="+addresses+" ")
		refused := conf == nil && strings.Contains(string(out), "not started")
		if started != starts || refused == starts {
			t.Errorf("addresses %q:\n%s%s", addresses, out, conf)
		}
	}
}
