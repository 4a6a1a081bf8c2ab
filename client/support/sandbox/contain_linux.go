package sandbox

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"paxbank/client/support/procgroup"
	"paxbank/internal/child"
)

// Users of programs, where this process is root: above what systems give to people,
// below nobody (65534).
const (
	firstUser = 60_000 // with bubblewrap, one for each test driver
	firstOwn  = 64_000 // without namespaces, one for each program, by which all its processes are found
	lastUser  = 64_999
)

// containment is what a sandbox has besides a process and its files.
type containment struct {
	all    *child.Process // without a sandbox
	group  *procgroup.Group
	claim  net.Listener // of the group's user
	guard  *exec.Cmd    // kills what the user runs when this process is killed
	report *os.File     // from enter
	port   net.Listener // of the outlet, in the network that bwrap has made
	init   int          // first process of the pid namespace that bwrap has made
}

const noFollow = syscall.O_NOFOLLOW

// begin starts the program. In a group of its own, it does not get a Ctrl-C in the terminal.
func (p *Process) begin() error {
	if p.kind == none {
		return p.beginWithoutSandbox()
	}
	p.cmd.SysProcAttr = cmp.Or(p.cmd.SysProcAttr, &syscall.SysProcAttr{})
	p.cmd.SysProcAttr.Setpgid, p.cmd.SysProcAttr.Pdeathsig = true, unix.SIGKILL
	return begin(p.cmd)
}

// beginWithoutSandbox keeps the attributes that Step.Prepare has given to the program.
func (p *Process) beginWithoutSandbox() error {
	prepared := p.cmd.SysProcAttr
	p.all = child.New(p.cmd)
	p.cmd.SysProcAttr = prepared
	return p.all.StartBound()
}

// begin starts a command, and closes the files that are for it alone.
func begin(cmd *exec.Cmd) error {
	err := cmd.Start()
	for _, f := range cmd.ExtraFiles {
		f.Close()
	}
	return err
}

// contain replaces the program by one that becomes it in a sandbox: a shell joins the
// cgroup, bwrap makes the namespaces, and enter gives up the rights that are left.
func (p *Process) contain(s *Step) error {
	limits := s.Policy.Limits.OrDefaults()
	p.group = procgroup.New(limits)
	if s.Sockets != "" && p.kind == ownUser {
		return errors.New("without namespaces, nodes in a sandbox cannot listen on Unix sockets, only on TCP ports")
	}
	if err := s.CheckFiles(); err != nil {
		return err
	}
	if err := p.chooseUser(s); err != nil {
		return err
	}
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	p.report = os.NewFile(uintptr(pair[0]), "report")
	files := []*os.File{os.NewFile(uintptr(pair[1]), "report")}
	e := entry{User: p.group.User, Limits: limits, Dir: p.cmd.Dir, Env: p.cmd.Env, Args: s.Args}
	args := []string{strings.Join(p.group.Joins(), " ")}
	if p.kind == bubblewrap {
		rules, err := filterFile()
		if err != nil {
			return err
		}
		files, args = append(files, rules), append(args, p.bubblewrap(s)...)
	} else if e.Filter = true; landlocked() {
		proc, _ := filepath.Glob("/proc/[a-z]*") // not the command lines of other processes
		e.Write, e.Ports = p.written, slices.Concat(networkPorts(), unused(s.Ports))
		v := s.Policy.view()
		e.Read, e.Masked = slices.Concat(resolved(v.granted), proc, []string{e.Dir}), slices.Collect(maps.Values(v.masked))
		e.Thinned = slices.Collect(maps.Values(v.thinned))
	}
	switch {
	case s.Outlet == nil:
	case p.kind == bubblewrap:
		e.Outlet = s.Outlet.port
	default:
		e.Ports = append(e.Ports, uint16(s.Outlet.port))
	}
	p.cmd, err = become(&e, `for f in $0; do echo 0 >"$f" || exit; done; exec "$@"`, files, args...)
	return err
}

// become makes the command of a shell script that gets args and, as the last of them,
// what has no path in a sandbox: this program, in which enter goes on.
func become(e *entry, script string, files []*os.File, args ...string) (*exec.Cmd, error) {
	text, err := json.Marshal(e)
	if err != nil {
		return nil, err
	}
	self, err := os.Open("/proc/self/exe")
	cmd := exec.Command("/bin/sh", slices.Concat([]string{"-c", script}, args, []string{"/proc/self/fd/3"})...)
	cmd.Env, cmd.ExtraFiles = []string{entryVariable + "=" + string(text)}, append([]*os.File{self}, files...)
	return cmd, err
}

// chooseUser chooses a user for the program, where this process is root, and gives it
// what the program may write.
func (p *Process) chooseUser(s *Step) error {
	owned, user := slices.Clone(p.written), 0
	switch {
	case p.kind == ownUser:
		// An abstract Unix socket, which vanishes with this process, keeps the user from
		// other sandboxes.
		for user = firstOwn; p.claim == nil && user < lastUser; {
			user++
			p.claim, _ = net.Listen("unix", "@paxbank-user-"+strconv.Itoa(user)) // fails when it is taken
		}
		procgroup.KillUser(user) // what was left when a test driver and its guard were killed
		if err := p.startGuard(user); err != nil {
			return err
		}
	case !manyUsers():
		return nil
	default:
		user = firstUser + os.Getpid()%(firstOwn-firstUser)
		if s.Sockets != "" {
			owned = append(owned, s.Sockets)
		}
	}
	p.group.User = user
	if out, err := exec.Command("chown", append([]string{"-R", "-P", fmt.Sprintf("%d:%d", user, user)}, owned...)...).CombinedOutput(); err != nil {
		return fmt.Errorf("giving files to user %d: %w: %s", user, err, out)
	}
	return nil
}

// startGuard starts a process that waits for the end of this one, and then kills all
// processes of the user. Until that is done it keeps the claim as well.
func (p *Process) startGuard(user int) error {
	claim, err := p.claim.(*net.UnixListener).File()
	if err != nil {
		return err
	}
	p.guard, err = become(&entry{User: user, Limits: procgroup.Limits{Tasks: math.MaxInt32}}, `read end; exec "$0"`, []*os.File{claim})
	if err != nil {
		return err
	}
	p.guard.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	_, err = p.guard.StdinPipe()
	return errors.Join(err, begin(p.guard))
}

// bubblewrap is the command line of bwrap. What it does not name does not exist for
// the program.
func (p *Process) bubblewrap(s *Step) []string {
	path, _ := exec.LookPath("bwrap") // without it, no sandbox is of this kind
	args := []string{
		path, "--unshare-ipc", "--unshare-pid", "--unshare-uts", "--unshare-cgroup-try",
		"--hostname", "localhost", // a name that resolves: Java and Python look it up
		"--die-with-parent", "--new-session", "--seccomp", "5", "--proc", "/proc", "--dev", "/dev",
		"--bind", p.temp, "/tmp", "--bind", p.temp, "/dev/shm",
	}
	add := func(words ...string) { args = append(args, words...) }
	if s.OwnNetwork {
		add("--unshare-net")
	}
	switch {
	case p.group.User != 0: // enter changes to it, which takes away these two
		add("--cap-add", "CAP_SETUID", "--cap-add", "CAP_SETGID")
	case os.Geteuid() == 0: // of a user namespace with one user
		add("--unshare-user", "--uid", "1000", "--gid", "1000")
	default:
		add("--unshare-user")
	}
	v := s.Policy.view()
	maps.DeleteFunc(v.masked, func(at, _ string) bool { return within(at, WorkDir) }) // Work covers them
	m := mounts{made: map[string]bool{"/": true}}
	m.show(v)
	if s.Policy.WorkReadOnly {
		m.add("--ro-bind", s.Policy.Work, WorkDir)
	} else {
		m.add("--bind", cmp.Or(s.Policy.Work, p.temp), WorkDir)
	}
	inWork := view{masked: map[string]string{}}
	for _, path := range s.Policy.Hidden {
		if masked := s.Policy.inside(path); masked != path {
			inWork.masked[masked] = path
		}
	}
	m.show(inWork)
	for _, path := range slices.Sorted(maps.Keys(s.Files)) {
		m.parent(path)
		m.add("--bind", s.Files[path], path)
	}
	add(m.args...)
	if s.Data != "" {
		add("--bind", s.Data, DataDir)
	}
	if s.Sockets != "" {
		add("--bind", s.Sockets, s.Sockets)
	}
	return append(args, "--remount-ro", "/dev", "--remount-ro", "/", "--")
}

// CheckFiles makes sure that each of Files lies in directories that bwrap makes for this sandbox alone. Anywhere else
// it would have to write to this machine, perhaps through a link of the submission, or would replace a file of the system.
func (s *Step) CheckFiles() error {
	if s.Files == nil {
		return nil
	}

	v := s.Policy.view()
	taken := slices.Concat(v.granted, []string{"/dev", "/etc", "/proc", "/sys", WorkDir, DataDir, cmp.Or(s.Sockets, DataDir)})
	taken = slices.AppendSeq(taken, maps.Keys(v.links))
	for path := range s.Files {
		if !filepath.IsAbs(path) || path != filepath.Clean(path) {
			return fmt.Errorf("%s is no plain absolute path", path)
		}
		for _, used := range taken {
			if within(path, used) || within(used, path) {
				return fmt.Errorf("no file can be put at %s, because the sandbox itself uses %s", path, used)
			}
		}
	}
	return nil
}

// mounts are arguments of bwrap.
type mounts struct {
	args []string
	made map[string]bool // directories
}

func (m *mounts) add(words ...string) { m.args = append(m.args, words...) }

// parent makes the directory of a path, with mode 0755. bwrap itself would make it for its own user alone.
func (m *mounts) parent(path string) {
	if dir := filepath.Dir(path); !m.made[dir] {
		m.made[dir] = true
		m.add("--dir", dir)
	}
}

// show mounts a view from the outside in, so that the inner of two paths decides.
func (m *mounts) show(v view) {
	covered := map[string]string{}
	maps.Copy(covered, v.thinned)
	maps.Copy(covered, v.masked)
	paths := slices.AppendSeq(slices.Clone(v.granted), maps.Keys(covered))
	slices.Sort(paths)
	var emptied []string
	hides := map[string]bool{} // by mount point
	for _, path := range slices.Compact(paths) {
		outer := path
		for _, mounted := hides[outer]; !mounted && outer != filepath.Dir(outer); _, mounted = hides[outer] {
			outer = filepath.Dir(outer)
		}
		real, masked := covered[path]
		_, isThinned := v.thinned[path]
		switch info, err := os.Stat(real); {
		case !masked:
			m.parent(path)
			m.add("--ro-bind", path, path)
		case err != nil || hides[outer] && !isThinned:
			continue
		case info.IsDir():
			m.parent(path)
			m.add("--tmpfs", path)
			emptied = append(emptied, path)
		default:
			m.parent(path)
			m.add("--ro-bind", "/dev/null", path)
		}
		hides[path] = masked
	}
	for _, link := range slices.Sorted(maps.Keys(v.links)) { // some lie in emptied directories
		m.parent(link)
		m.add("--symlink", v.links[link], link)
	}
	for _, dir := range emptied {
		m.add("--remount-ro", dir)
	}
}

// await reports whether the sandbox has come up and reached its command. enter tells first of the network, when
// bwrap has made its namespaces, and then that only the command is left. When one of them failed, it has printed why
// and ends.
func (p *Process) await() (reached bool) {
	if p.kind == none {
		return true
	}
	done := make(chan struct{})
	defer close(done)
	go p.endOrphans(done)
	if rights, _ := p.receive(); len(rights) > 0 {
		messages, _ := unix.ParseSocketControlMessage(rights) // what enter sends
		sent, _ := unix.ParseUnixRights(&messages[0])
		p.group.Network = sent[0]
		if len(sent) > 1 {
			p.serveOutlet(os.NewFile(uintptr(sent[1]), "outlet"))
		}
	}
	if children := procgroup.Descendants(p.PID()); p.kind == bubblewrap && len(children) > 0 {
		p.init = children[0]
	}
	p.group.Member = cmp.Or(p.init, p.PID())
	_, reached = p.receive()
	return reached
}

// receive waits for the next message of enter, and returns the files that came with it.
func (p *Process) receive() (rights []byte, ok bool) {
	rights = make([]byte, unix.CmsgSpace(2*4))
	for {
		n, length, _, _, err := unix.Recvmsg(int(p.report.Fd()), make([]byte, 1), rights, unix.MSG_CMSG_CLOEXEC)
		if err != unix.EINTR {
			return rights[:length], err == nil && n > 0
		}
	}
}

// serveOutlet passes the connections of a listening socket to the outlet. If this process has run out of
// files, the program finds the port closed.
func (p *Process) serveOutlet(socket *os.File) {
	defer socket.Close()
	listener, err := net.FileListener(socket)
	if err == nil {
		p.port = listener
		go p.outlet.serve(listener)
	}
}

// watch ends the sandbox when it exceeds a limit, and returns which.
func (p *Process) watch(ended <-chan struct{}) string {
	exceeded := p.group.Watch(p.processes, append(p.written, p.log.Name()), ended)
	if exceeded != "" {
		p.kill()
	}
	return cmp.Or(exceeded, p.group.Exceeded()) // the kernel may have been faster
}

// release gives back what the sandbox had besides files.
func (p *Process) release() {
	if p.group == nil {
		return
	}
	p.group.Remove()
	if p.guard != nil && p.guard.Process != nil {
		_ = p.guard.Process.Kill()
		_ = p.guard.Wait() // killed
	}
	if p.claim != nil {
		p.claim.Close()
	}
	if p.port != nil {
		p.port.Close()
	}
	p.report.Close()
}

// processes in the sandbox, without those of bwrap.
func (p *Process) processes() []int {
	if p.kind == ownUser {
		return procgroup.ProcessesOf(p.group.User)
	}
	return procgroup.Descendants(p.init)
}

// Signal sends a signal to every process in the sandbox.
func (p *Process) Signal(sig syscall.Signal) {
	if p.kind == none {
		_ = p.all.Signal(sig) // they may have ended
		return
	}
	for _, pid := range p.processes() {
		_ = syscall.Kill(pid, sig) // it may have ended
	}
}

// kill kills everything in the sandbox.
func (p *Process) kill() {
	switch {
	case p.kind == none:
		p.all.Kill()
		return
	case p.kind == ownUser:
		procgroup.KillUser(p.group.User)
	case p.init != 0: // with it, the kernel ends the namespace. bwrap ends then, and tells how
		_ = unix.Kill(p.init, unix.SIGKILL)
		return
	}
	for _, pid := range append(p.processes(), -p.PID()) {
		_ = unix.Kill(pid, unix.SIGKILL) // what fails has ended
	}
}

// clear returns when nothing is left of a sandbox whose first process has ended.
func (p *Process) clear() {
	p.kill()
	for procgroup.Alive(p.init) { // bwrap does not wait for the end of the namespace
		time.Sleep(time.Millisecond)
	}
}

// endOrphans ends what is left of a sandbox that is killed while it is set up: the child of bwrap would wait for it
// without limit, and keep the report open.
func (p *Process) endOrphans(done <-chan struct{}) {
	for pid := p.PID(); ; {
		select {
		case <-done:
			return
		case <-time.After(time.Second):
		}
		var info unix.Siginfo
		if unix.Waitid(unix.P_PID, pid, &info, unix.WEXITED|unix.WNOHANG|unix.WNOWAIT, nil) == nil && info.Signo != 0 {
			_ = unix.Kill(-pid, unix.SIGKILL) // nothing may be left
		}
	}
}
