//go:build unix

package child

import (
	"cmp"
	"crypto/rand"
	"maps"
	"os"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"time"
)

// killTimeout bounds the wait for killed processes, since one that is stuck in the kernel never ends.
const killTimeout = 5 * time.Second

// stopTimeout bounds the wait for a suspended process. One that waits in vfork, or in a debugger, does not stop.
const stopTimeout = 250 * time.Millisecond

// pipeDescriptor is where a family has its pipe. Scripts use 3 to 9 for their own files.
const pipeDescriptor = 19

// Family is a program and all that it has started. A process group is not enough for that: timeout(1) and `set -m` make
// groups of their own, and a daemon also leaves its session and its parent. So a member is whatever is in the program's
// session, descends from a member, or has inherited one of two marks. `env -i` removes only the variable, and a program
// that closes the files of its children removes only the pipe. A tmux server is shared, so it has rules of its own.
type Family struct {
	mark string   // the name of a variable, so that the marks of nested families add up
	pipe string   // as the system names it; "" where it does not tell
	root identity // zero while the program is not known

	pipeFile *os.File // until the program has it

	mu    sync.Mutex
	known map[identity]bool // members that were seen, and may have lost their parent since
	// firstPanes has the answers of firstPane, by the value of TMUX.
	firstPanes map[string]string
}

// NewFamily gives a command, which has no ExtraFiles, its marks and a session of its own. Call Started once it runs.
func NewFamily(cmd *exec.Cmd) *Family {
	f := &Family{mark: "PAXBANK_FAMILY_" + rand.Text()}
	inherited := cmd.Environ()
	cmd.Env = append(inherited, f.mark+"=1", clientMark(inherited, f.mark))
	if f.pipeFile = newPipe(); f.pipeFile != nil { // otherwise the command will not start either
		const firstExtra = 3
		f.pipe = fileOf(os.Getpid(), int(f.pipeFile.Fd()))
		cmd.ExtraFiles = append(make([]*os.File, pipeDescriptor-firstExtra), f.pipeFile)
	}

	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Setsid, cmd.SysProcAttr.Setpgid = true, false // a session begins with a group
	return f
}

// newPipe returns the end of an empty pipe, or nil. It is never at pipeDescriptor, or this process would bear the mark.
func newPipe() *os.File {
	read, write, err := os.Pipe()
	if err != nil {
		return nil
	}
	defer write.Close()

	if read.Fd() == pipeDescriptor {
		defer read.Close()
		return newPipe()
	}
	return read
}

// Started takes the ID of the program, which must not have been waited for yet.
func (f *Family) Started(pid int) {
	f.root = identity{pid, startOf(pid)}
	f.pipeFile.Close()
}

// Signal sends a signal to all members. An error means that none is left.
func (f *Family) Signal(sig syscall.Signal) error {
	switch sig {
	case syscall.SIGSTOP:
		return f.suspend()
	case syscall.SIGCONT:
		return f.resume()
	}

	members := f.members()
	err := f.signalGroup(sig)
	for _, member := range members {
		if !f.isInGroup(member) && syscall.Kill(member.pid, sig) == nil {
			err = nil
		}
	}
	return err
}

// suspend stops all members, each parent before its children. A shell with job control must not see that its job has
// stopped: it would go on with its script, and end.
func (f *Family) suspend() error {
	_ = f.signalGroup(syscall.SIGSTOP) // that ends no parent, so it need not wait for the search
	members := f.members()
	err := f.signalGroup(syscall.SIGSTOP)

	for _, member := range oldestFirst(members) {
		if f.isInGroup(member) {
			continue
		}
		f.awaitStop(member.parent)
		if syscall.Kill(member.pid, syscall.SIGSTOP) == nil {
			err = nil
		}
	}
	return err
}

// resume undoes suspend, in the opposite order.
func (f *Family) resume() error {
	resumed := false
	for _, member := range slices.Backward(oldestFirst(f.members())) {
		if !f.isInGroup(member) && syscall.Kill(member.pid, syscall.SIGCONT) == nil {
			resumed = true
		}
	}

	if err := f.signalGroup(syscall.SIGCONT); !resumed {
		return err
	}
	return nil
}

// awaitStop waits until a process that was sent SIGSTOP has stopped, unless it is no member.
func (f *Family) awaitStop(pid int) {
	stillRuns := func(member listed) bool { return member.pid == pid && !member.stopped }
	deadline := time.Now().Add(stopTimeout)
	for slices.ContainsFunc(f.members(), stillRuns) && time.Now().Before(deadline) {
		time.Sleep(time.Millisecond)
	}
}

// oldestFirst sorts processes that are in the order of their IDs, so that a parent comes before its children.
func oldestFirst(all []listed) []listed {
	slices.SortStableFunc(all, func(a, b listed) int { return cmp.Compare(a.start, b.start) })
	return all
}

// Kill ends all members, and returns when they have ended.
func (f *Family) Kill() {
	_ = f.Signal(syscall.SIGSTOP) // so that none starts another, or sees another end

	for deadline := time.Now().Add(killTimeout); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		members := f.members()
		_ = f.signalGroup(syscall.SIGKILL)

		killed := 0
		for _, member := range members {
			if syscall.Kill(member.pid, syscall.SIGKILL) == nil {
				killed++
			}
		}
		if killed == 0 {
			return
		}
	}
}

func (f *Family) isInGroup(p listed) bool { return f.root.pid != 0 && p.group == f.root.pid }

// signalGroup signals the program's own group, unless another process has got its ID.
func (f *Family) signalGroup(sig syscall.Signal) error {
	start := startOf(f.root.pid)
	if f.root.pid == 0 || start != 0 && start != f.root.start {
		return syscall.ESRCH
	}
	return syscall.Kill(-f.root.pid, sig)
}

// members returns the members that have not ended, as far as the system lists its processes.
func (f *Family) members() []listed {
	f.mu.Lock()
	defer f.mu.Unlock()

	current := processes.current()
	isMarked := func(pid int) bool { return f.hasMark(current.marks[pid]()) }
	members := selectMembers(current.all, f.root, f.known, isMarked)

	f.known = map[identity]bool{}
	for _, member := range members {
		f.known[member.identity] = true
	}
	return members
}

func (f *Family) hasMark(m marks) bool {
	if hasPipe := f.pipe != "" && m.file == f.pipe; hasPipe {
		return true
	}
	if isInOtherPane(m.environment) {
		return f.hasOpenedPane(m.environment)
	}
	return slices.Contains(m.environment, f.mark+"=1")
}

// selectMembers returns the processes of a family that have not ended, in the order of their IDs.
func selectMembers(all []listed, root identity, known map[identity]bool, isMarked func(pid int) bool) []listed {
	idIsReused := slices.ContainsFunc(all, func(p listed) bool { return p.pid == root.pid && p.identity != root })

	var found []listed
	children := map[int][]listed{}
	for _, p := range all {
		isShared := p.isTmuxServer() && p.identity != root
		if p.ended || p.start < root.start || isShared {
			continue
		}
		children[p.parent] = append(children[p.parent], p)

		inSession := root.pid != 0 && p.session == root.pid && !idIsReused
		if inSession || known[p.identity] || isMarked(p.pid) {
			found = append(found, p)
		}
	}

	members := map[int]listed{}
	for i := 0; i < len(found); i++ {
		if _, seen := members[found[i].pid]; !seen {
			members[found[i].pid] = found[i]
			found = append(found, children[found[i].pid]...)
		}
	}
	return slices.SortedFunc(maps.Values(members), func(a, b listed) int { return a.pid - b.pid })
}
