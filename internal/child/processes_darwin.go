package child

import (
	"strings"

	"golang.org/x/sys/unix"
)

// These are SSTOP and SZOMB of <sys/proc.h>.
const stateStopped, stateZombie = 4, 5

// listProcesses returns the processes that this one can see.
func listProcesses() (all []listed) {
	visible, _ := unix.SysctlKinfoProcSlice("kern.proc.all") // without them, only the process group is known
	for _, process := range visible {
		pid := int(process.Proc.P_pid)
		session, _ := unix.Getsid(pid)
		all = append(all, listed{
			identity: identity{pid, uint64(process.Proc.P_starttime.Nano())},
			name:     unix.ByteSliceToString(process.Proc.P_comm[:]),
			parent:   int(process.Eproc.Ppid), group: int(process.Eproc.Pgid), session: session,
			ended:   process.Proc.P_stat == stateZombie,
			stopped: process.Proc.P_stat == stateStopped,
		})
	}
	return all
}

// startOf returns when a process has started, or 0 if there is none with the ID.
func startOf(pid int) uint64 {
	process, err := unix.SysctlKinfoProc("kern.proc.pid", pid)
	if err != nil {
		return 0
	}
	return uint64(process.Proc.P_starttime.Nano())
}

// fileOf returns "": only a library in C tells what a process has open.
func fileOf(int, int) string { return "" }

// environmentOf returns the arguments and the variables with which a process has started, if this one may read them.
func environmentOf(pid int) []string {
	block, _ := unix.SysctlRaw("kern.procargs2", pid)
	return strings.Split(string(block), "\x00")
}
