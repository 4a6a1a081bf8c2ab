package procgroup

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"paxbank/client/support/textfmt"
)

const (
	watchEvery = 50 * time.Millisecond
	// The disk is measured every diskEvery, and earlier when much was written. What takes
	// long is done less often: it takes one part in share of the time, or in busyShare.
	diskEvery = time.Second
	// Locks on files are counted every locksEvery.
	locksEvery = 500 * time.Millisecond
	share      = 50
	busyShare  = 5
)

// Group is a group of processes with limits.
type Group struct {
	// User of the processes, when it is another one than that of this process, which
	// is root.
	User int
	// Network is a socket by which the kernel tells of all sockets in the group's
	// network (NETLINK_SOCK_DIAG), and Member a process there.
	Network, Member int

	limits Limits
	cgroup []string  // nil: this user may make none
	next   time.Time // to ask about sockets
}

// New makes a group. It has to be removed.
func New(l Limits) *Group { return &Group{limits: l, cgroup: newCgroup(l)} }

// Remove removes the group, whose processes have ended.
func (g *Group) Remove() {
	removeCgroup(g.cgroup)
	if g.Network != 0 {
		unix.Close(g.Network)
	}
}

// Joins are the files to write 0 to in order to join the group.
func (g *Group) Joins() (files []string) {
	for _, dir := range g.cgroup {
		files = append(files, filepath.Join(dir, "cgroup.procs"))
	}
	return files
}

// Exceeded returns the limit that the kernel had to enforce, or "".
func (g *Group) Exceeded() string {
	for _, dir := range g.cgroup {
		for _, e := range [][3]string{
			{"memory.events", "oom_kill", g.limits.MemoryExceeded()},
			{"memory.oom_control", "oom_kill", g.limits.MemoryExceeded()},
			{"pids.events", "max", g.limits.tasksExceeded()},
		} {
			text, _ := os.ReadFile(filepath.Join(dir, e[0]))
			if _, count, found := strings.Cut("\n"+string(text), "\n"+e[1]+" "); found && count[0] != '0' {
				return e[2]
			}
		}
	}
	return ""
}

// Watch returns the limit that the processes exceed, or "" when they have ended.
// written are the files and directories that they may write.
func (g *Group) Watch(processes func() []int, written []string, ended <-chan struct{}) (exceeded string) {
	ticker := time.NewTicker(watchEvery)
	defer ticker.Stop()
	var next, busy time.Time // to measure the disk
	var locks time.Time      // to count locks
	var first, free, now unix.Statfs_t
	_ = unix.Statfs(written[0], &first) // see overDisk
	for exceeded == "" {
		select {
		case <-ended:
			return ""
		case <-ticker.C:
		}
		if exceeded = cmp.Or(g.Exceeded(), g.overBuffers()); exceeded == "" && g.cgroup == nil {
			g.asUser(func() { exceeded = g.limits.compare(processes()) })
			if start := time.Now(); exceeded == "" && start.After(locks) {
				exceeded = overLocks(processes())
				locks = start.Add(max(locksEvery, share*time.Since(start)))
			}
		}
		_ = unix.Statfs(written[0], &now) // at worst, the disk is measured too often
		if start := time.Now(); exceeded == "" && (start.After(next) || start.After(busy) && now.Bfree+uint64(g.limits.Disk/8/now.Bsize) < free.Bfree) {
			exceeded = g.overDisk(processes(), written, (int64(first.Bfree)-int64(now.Bfree))*now.Bsize)
			took := time.Since(start)
			next, busy, free = start.Add(max(diskEvery, share*took)), start.Add(busyShare*took), now
		}
	}
	return exceeded
}

// asUser calls f, which reads of processes what only their user may read, and root
// with CAP_SYS_PTRACE, which it does not have in most containers.
func (g *Group) asUser(f func()) {
	if g.User != 0 {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		lookAs(g.User)
		defer lookAs(0)
	}
	f()
}

// lookAs changes the user and the group of this thread, as far as files are concerned.
// It cannot fail for root.
func lookAs(user int) {
	_, _ = unix.SetfsgidRetGid(user)
	_, _ = unix.SetfsuidRetUid(user)
}

// What the kernel may keep for a descriptor, two pages in a pipe, once a user has 64 MiB
// in pipes; and for a mapping.
const (
	descriptorMemory = 8 << 10
	mappingMemory    = 256
)

// compare returns the limit that processes exceed together, where no cgroup does.
func (l Limits) compare(pids []int) string {
	var pages, kernel, proportional, tasks int64
	for _, pid := range pids {
		status := read(pid, "status")
		pages += (field(status, "VmRSS:") + field(status, "VmSwap:")) << 10
		kernel += field(status, "VmPTE:")<<10 + field(status, "FDSize:")*descriptorMemory
		tasks += field(status, "Threads:")
	}
	// Tasks come first: so many may have started since the last look that they exceed the memory too.
	if tasks > int64(l.Tasks) {
		return l.tasksExceeded()
	}
	if pages+kernel > l.Memory { // shared pages were counted more than once
		for _, pid := range pids {
			own := read(pid, "smaps_rollup") // a process can keep this from being read
			proportional += cmp.Or(field(own, "Pss:")+field(own, "SwapPss:"), field(read(pid, "status"), "VmRSS:")) << 10
		}
		pages = min(pages, proportional)
	}
	// Shared memory that is in use and not resident.
	shared, mappings := deleted(pids, 0, map[file]bool{})
	if pages+kernel+shared+mappings*mappingMemory > l.Memory {
		return l.MemoryExceeded()
	}
	return ""
}

// read reads a file of a process in /proc; it is empty when that has ended.
func read(pid int, name string) []byte {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, name))
	return text
}

// field is the number in a line that begins with key, or 0.
func field(text []byte, key string) (value int64) {
	if _, after, found := bytes.Cut(text, []byte("\n"+key)); found {
		_, _ = fmt.Sscan(string(after[:min(32, len(after))]), &value) // what the kernel writes is a number
	}
	return value
}

// file by its device and number.
type file [2]uint64

// deleted adds up mapped files that have no name any more, those of memory (major
// device 0) or those of disks, without the counted ones. mappings counts all.
func deleted(pids []int, major uint64, counted map[file]bool) (total, mappings int64) {
	for _, pid := range pids {
		for line := range bytes.Lines(read(pid, "maps")) {
			mappings++
			var first, last, device, minor, inode uint64
			var skipped string
			if !bytes.HasSuffix(line, []byte(" (deleted)\n")) {
				continue
			}
			_, err := fmt.Sscanf(string(line), "%x-%x %s %s %x:%x %d", &first, &last, &skipped, &skipped, &device, &minor, &inode)
			if id := (file{unix.Mkdev(uint32(device), uint32(minor)), inode}); err == nil && (device == 0) == (major == 0) && !counted[id] {
				counted[id] = true
				total += int64(last - first)
			}
		}
	}
	return total, mappings
}

// overDisk returns the limit that the written files exceed together, or "".
// Files that are open or mapped count as long as they exist, also without a name. Those
// that wait in a socket and those of a process that cannot be looked into are not
// found: with such, all that was taken from the file system since the start counts.
func (g *Group) overDisk(pids []int, written []string, taken int64) string {
	l := g.limits
	used, files, counted := int64(0), 0, map[file]bool{}
	add := func(info fs.FileInfo) {
		st := info.Sys().(*syscall.Stat_t)
		if id := (file{st.Dev, st.Ino}); info.IsDir() || st.Nlink == 1 || !counted[id] {
			counted[id] = counted[id] || st.Nlink != 1
			used += st.Blocks * 512
			files++
		}
	}
	for _, dir := range written {
		_ = filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
			if files > maxFiles {
				return filepath.SkipAll
			}
			if err == nil { // what is removed meanwhile does not count
				if info, err := d.Info(); err == nil {
					add(info)
				}
			}
			return nil
		})
	}
	unseen := false
	g.asUser(func() {
		for _, pid := range pids {
			open, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", pid))
			unseen = unseen || errors.Is(err, fs.ErrPermission)
			for _, f := range open {
				info, err := os.Stat(fmt.Sprintf("/proc/%d/fd/%s", pid, f.Name()))
				switch {
				case err != nil: // closed meanwhile
				case info.Mode().IsRegular() && info.Sys().(*syscall.Stat_t).Nlink == 0:
					add(info)
				case info.Mode()&fs.ModeSocket != 0 && taken > l.Disk:
					unseen = unseen || field(read(pid, "fdinfo/"+f.Name()), "scm_fds:") > 0
				}
			}
		}
		mapped, _ := deleted(pids, 1, counted)
		used += mapped
	})
	if unseen {
		used = max(used, taken)
	}
	switch {
	case files > maxFiles:
		return fmt.Sprintf("made more than %d files", maxFiles)
	case used > l.Disk:
		return "used more than " + textfmt.Size(l.Disk) + " of disk"
	}
	return ""
}

// Alive reports whether a process exists and has not ended.
func Alive(pid int) bool {
	_, state, found := bytes.Cut(read(pid, "status"), []byte("\nState:\t"))
	return found && state[0] != 'Z' && state[0] != 'X'
}

// Descendants of a process, each before its own.
func Descendants(pid int) (all []int) {
	tasks, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	for _, name := range tasks {
		text, _ := os.ReadFile(name) // nothing, when it has ended
		for word := range strings.FieldsSeq(string(text)) {
			if child, err := strconv.Atoi(word); err == nil {
				all = append(append(all, child), Descendants(child)...)
			}
		}
	}
	return all
}

// ProcessesOf a user that have not ended.
func ProcessesOf(user int) (pids []int) {
	all, _ := filepath.Glob("/proc/[0-9]*")
	for _, name := range all {
		var st syscall.Stat_t
		if syscall.Stat(name, &st) != nil || int(st.Uid) != user {
			continue
		}
		if pid, _ := strconv.Atoi(filepath.Base(name)); Alive(pid) {
			pids = append(pids, pid)
		}
	}
	return pids
}

// KillUser kills all processes of a user, and returns when they have ended.
func KillUser(user int) {
	for pids := ProcessesOf(user); len(pids) > 0; pids = ProcessesOf(user) {
		// Stopped first, so that nothing is started while it is being found.
		for _, sig := range []syscall.Signal{unix.SIGSTOP, unix.SIGKILL} {
			for _, pid := range pids {
				_ = unix.Kill(pid, sig)
			}
		}
		time.Sleep(time.Millisecond)
	}
}
