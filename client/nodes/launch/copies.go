package launch

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/procfs"

	"paxbank/client/support/load"
	"paxbank/internal/ports"
)

// Copies of the nodes may together use maxCopyMemory, and one part in copyShare of what is free.
const (
	maxCopyMemory = 2 << 30
	copyShare     = 4
)

// Copies returns how many further banks of the same command can run beside these nodes, which
// have been in use. It is 0 if two banks might share a file, a port or another server, and where the
// system does not tell.
func (f *Processes) Copies() int {
	children, err := childrenOf()
	own, ended := isOwn(f.cfg.Command), f.Ended()
	if err != nil || f.cfg.Sandbox != nil || !own && f.mayTalkElsewhere() {
		return 0
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	var used, running int64
	for id, n := range f.nodes {
		if _, gone := ended[id]; gone { // a mid-flight set leaves nodes killed; the others stand for them
			continue
		}
		running++
		pids := family(children, n.process.pid())
		if !own && (listensElsewhere(pids, n.address) || storesElsewhere(pids, filepath.Join(f.cfg.DataDir, id), f.logs[id].path)) {
			return 0
		}
		for _, pid := range pids {
			used += ownMemory(pid)
		}
	}
	if used == 0 {
		return 0
	}
	perBank := used * int64(len(f.nodes)) / running
	free := load.ReadResources(os.DirFS("/"), 1).Memory
	return int(min(maxCopyMemory, free/copyShare) / perBank)
}

// ProcessorTime returns the processor time that the running nodes have used. It is 0 where the system does not tell.
func (f *Processes) ProcessorTime() time.Duration {
	used, _ := load.TreeCPU(f.PIDs())
	return used
}

func (f *Processes) mayTalkElsewhere() bool {
	why, _ := f.Elsewhere()
	return why != ""
}

// listensElsewhere reports whether processes may listen on a port that was not reserved for them.
func listensElsewhere(pids []int, address string) bool {
	sockets, _, err := socketTables{}.of(pids)
	return err != nil || len(furtherPorts(sockets, address)) > 0
}

func furtherPorts(sockets []openSocket, address string) (further []int) {
	own, _ := ports.Of(address) // a Unix socket has none
	for _, s := range sockets {
		if s.protocol == "tcp" && s.listens && s.port != own {
			further = append(further, s.port)
		}
	}
	return further
}

// storesElsewhere reports whether processes may keep their state outside of their data directory:
// it is empty, or they have another file than their log open for writing.
func storesElsewhere(pids []int, data, log string) bool {
	if files, err := os.ReadDir(data); err != nil || len(files) == 0 {
		return true
	}
	data, dataErr := filepath.EvalSymlinks(data)
	log, logErr := filepath.EvalSymlinks(log)
	inherited := writtenFiles([]int{os.Getpid()}) // such as a lock file of the shell
	return dataErr != nil || logErr != nil || slices.ContainsFunc(writtenFiles(pids), func(path string) bool {
		return path != log && !strings.HasPrefix(path, data+"/") && !slices.Contains(inherited, path)
	})
}

// writtenFiles returns the regular files that processes have open for writing.
func writtenFiles(pids []int) (paths []string) {
	for _, pid := range pids {
		links, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid)) // the pattern is valid
		for _, link := range links {
			// The permissions of the link tell how the file was opened.
			if opened, err := os.Lstat(link); err != nil || opened.Mode()&0o200 == 0 {
				continue
			}
			path, _ := os.Readlink(link) // empty if it was closed meanwhile
			if file, err := os.Stat(path); err == nil && file.Mode().IsRegular() {
				paths = append(paths, path)
			}
		}
	}
	return paths
}

// ownMemory returns the bytes that a process shares with no file, or 0 if it has ended.
func ownMemory(pid int) int64 {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return 0
	}
	status, _ := process.NewStatus()
	return int64(status.RssAnon)
}
