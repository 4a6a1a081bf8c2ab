package procgroup

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// spareTasks are those of what starts the program, which count as well.
const spareTasks = 32

var (
	cgroups atomic.Int64 // made by this process
	// NoCgroups makes groups without; tests set it.
	NoCgroups bool
)

// newCgroup makes a cgroup, which is one directory, or under version 1 one for each
// limit; nil where this user may not make one with both limits.
func newCgroup(l Limits) (dirs []string) {
	memory, tasks := strconv.FormatInt(l.Memory, 10), strconv.Itoa(l.Tasks+spareTasks)
	name := fmt.Sprintf("paxbank-%d-%d", os.Getpid(), cgroups.Add(1))
	text, _ := os.ReadFile("/proc/self/cgroup")
	for line := range strings.Lines(string(text)) { // number:controllers:path
		f := strings.SplitN(strings.TrimSpace(line), ":", 3)
		switch {
		case NoCgroups || len(f) < 3:
		case f[1] == "memory":
			dirs = append(dirs, makeCgroup("/sys/fs/cgroup/memory"+f[2], name, "memory.limit_in_bytes", memory)...)
		case f[1] == "pids":
			dirs = append(dirs, makeCgroup("/sys/fs/cgroup/pids"+f[2], name, "pids.max", tasks)...)
		case f[1] == "" && len(dirs) == 0:
			if both := makeCgroup("/sys/fs/cgroup"+f[2], name, "memory.max", memory, "pids.max", tasks, "memory.oom.group", "1"); both != nil {
				return both
			}
		}
	}
	if len(dirs) < 2 {
		removeCgroup(dirs)
		return nil
	}
	return dirs
}

// makeCgroup makes a cgroup in a directory or, since under version 2 one with processes
// cannot have any, in the next above it that can. limits are file, value, …
func makeCgroup(dir, name string, limits ...string) []string {
	for ; strings.HasPrefix(dir, "/sys/fs/cgroup"); dir = filepath.Dir(dir) {
		path := filepath.Join(dir, name)
		err := os.Mkdir(path, 0o755)
		for i := 0; i < len(limits) && err == nil; i += 2 {
			err = os.WriteFile(filepath.Join(path, limits[i]), []byte(limits[i+1]), 0)
		}
		if err == nil {
			// Where there is swap: it would come on top of the memory.
			_ = os.WriteFile(filepath.Join(path, "memory.swap.max"), []byte("0"), 0)
			_ = os.WriteFile(filepath.Join(path, "memory.memsw.limit_in_bytes"), []byte(limits[1]), 0)
			removeOld(dir)
			return []string{path}
		}
		removeCgroup([]string{path})
	}
	return nil
}

// removeOld removes cgroups of test drivers that were killed.
func removeOld(dir string) {
	found, _ := filepath.Glob(filepath.Join(dir, "paxbank-*-*")) // the pattern is well-formed
	for _, old := range found {
		var pid, number int
		if _, err := fmt.Sscanf(filepath.Base(old), "paxbank-%d-%d", &pid, &number); err == nil && !Alive(pid) {
			_ = os.Remove(old) // fails while it has processes
		}
	}
}

// removeCgroup removes a cgroup. A process that was killed and for which nothing waits
// can keep it, empty.
func removeCgroup(dirs []string) {
	for _, dir := range dirs {
		for end := time.Now().Add(time.Second); os.Remove(dir) != nil && time.Now().Before(end); time.Sleep(time.Millisecond) {
			if _, err := os.Stat(dir); err != nil {
				break
			}
		}
	}
}
