package child

import (
	"fmt"
	"os"

	"github.com/prometheus/procfs"
)

// listProcesses returns the processes that this one can see.
func listProcesses() (all []listed) {
	visible, _ := procfs.AllProcs() // without /proc, only the process group is known
	for _, process := range visible {
		stat, err := process.Stat()
		if err != nil {
			continue // it has just ended
		}
		all = append(all, listed{
			identity: identity{stat.PID, stat.Starttime},
			name:     stat.Comm,
			parent:   stat.PPID, group: stat.PGRP, session: stat.Session,
			ended:   stat.State == "Z" && stat.NumThreads <= 1, // the first thread may end before the others
			stopped: stat.State == "T",
		})
	}
	return all
}

// startOf returns when a process has started, or 0 if there is none with the ID.
func startOf(pid int) uint64 {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return 0
	}
	stat, _ := process.Stat()
	return stat.Starttime
}

// fileOf names what a process has open as a descriptor, or returns "".
func fileOf(pid, descriptor int) string {
	name, _ := os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", pid, descriptor))
	return name
}

// environmentOf returns the variables with which a process has started, if this one may read them.
func environmentOf(pid int) []string {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return nil
	}
	variables, _ := process.Environ()
	return variables
}
