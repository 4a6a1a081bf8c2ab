package sandbox

import (
	"bufio"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"paxbank/client/support/procgroup"
	"paxbank/internal/testenv"
)

// nobody is a user without rights that every system has.
const nobody = 65534

// TestSettings runs all other tests as the users that grade on other machines. Each
// can contain programs in the expected way, or is told that nothing was started.
func TestSettings(t *testing.T) {
	testenv.Long(t)
	if os.Getenv("SETTING") != "" || os.Geteuid() != 0 {
		testenv.Unsupported(t, "only root can become the others")
	}
	hasBubblewrap := system().kind == bubblewrap
	if !hasBubblewrap {
		t.Logf("without bubblewrap, ordinary users are only refused: %s", system().why)
	}
	// Tests that drop rights end the thread that did.
	drop := func(rights func() error) func(*exec.Cmd) error {
		return func(cmd *exec.Cmd) error {
			started := make(chan error)
			go func() {
				runtime.LockOSThread()
				err := rights()
				if err == nil {
					err = cmd.Run()
				}
				started <- err
			}()
			return <-started
		}
	}
	// As in most containers.
	dropAdmin := func() error {
		return errors.Join(unix.Prctl(unix.PR_CAPBSET_DROP, unix.CAP_SYS_ADMIN, 0, 0, 0), unix.Prctl(unix.PR_CAPBSET_DROP, unix.CAP_SYS_PTRACE, 0, 0, 0))
	}
	noNamespaces := func() error {
		return errors.Join(unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), filterCalls())
	}
	asNobody := func(a *syscall.SysProcAttr) { a.Credential = &syscall.Credential{Uid: nobody, Gid: nobody} }
	for _, s := range []struct {
		name string
		want kind
		as   func(*syscall.SysProcAttr)
		run  func(*exec.Cmd) error
	}{
		{"root without namespaces", ownUser, func(*syscall.SysProcAttr) {}, drop(dropAdmin)},
		{"ordinary user", bubblewrap, asNobody, (*exec.Cmd).Run},
		{"ordinary user without namespaces", impossible, asNobody, drop(noNamespaces)},
		{"root of a user namespace", bubblewrap, func(a *syscall.SysProcAttr) {
			a.Cloneflags, a.Credential, a.GidMappingsEnableSetgroups = unix.CLONE_NEWUSER, &syscall.Credential{}, true
			a.UidMappings = []syscall.SysProcIDMap{{HostID: nobody, Size: 1}}
			a.GidMappings = []syscall.SysProcIDMap{{HostID: nobody, Size: 1}}
		}, (*exec.Cmd).Run},
	} {
		t.Run(s.name, func(t *testing.T) {
			if s.want == bubblewrap && !hasBubblewrap {
				s.want = impossible
			}
			dir := t.TempDir()
			self := filepath.Join(dir, "sandbox.test")
			binary, err := os.ReadFile(program(t))
			if err == nil {
				err = os.WriteFile(self, binary, 0o755)
			}
			for _, d := range []string{filepath.Dir(dir), dir} {
				err = errors.Join(err, os.Chmod(d, 0o755))
			}
			if s.want != ownUser {
				err = errors.Join(err, os.Chown(dir, nobody, nobody), os.Chown(self, nobody, nobody))
			}
			if err != nil {
				t.Fatal(err)
			}
			var out strings.Builder
			cmd := exec.Command(self, "-test.v", "-test.timeout=4m")
			cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &out, &out
			cmd.Env = append(os.Environ(), "TMPDIR="+dir, "HOME="+filepath.Join(dir, "home"), "SETTING="+string(rune('0'+s.want)))
			cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
			s.as(cmd.SysProcAttr)
			if err := s.run(cmd); err != nil {
				t.Errorf("%v\n%s", err, &out)
			}
			if ran := strings.Contains(out.String(), "--- PASS: TestCanariesAreNotRead"); ran != (s.want != impossible) {
				t.Errorf("programs ran: %t\n%s", ran, &out)
			}
		})
	}
}

// Root with namespaces is told to install bubblewrap, and gets no weaker sandbox, whichever
// other programs are missing.
func TestRootWithoutBubblewrap(t *testing.T) {
	if !manyUsers() || system().kind == ownUser {
		testenv.Unsupported(t, "needs root, with namespaces")
	}
	dir := t.TempDir()
	for _, name := range []string{"chmod", "chown", "true"} { // what the weaker sandbox needs
		path, err := exec.LookPath(name)
		if err = errors.Join(err, os.Symlink(path, filepath.Join(dir, name))); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Chmod(filepath.Dir(dir), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	t.Setenv("SETTING", strconv.Itoa(int(impossible)))
	testenv.Run(t, dir, program(t), "-test.run=^TestSystem$")
}

// TestSystem checks how this process can contain programs, as TestSettings says.
// A worker whose bubblewrap fails would take a user that another sandbox has, and kill its programs.
func TestNoWeakerSandboxInAPrivateNetwork(t *testing.T) {
	testenv.Need(t, "bwrap")
	if !manyUsers() || system().kind != bubblewrap {
		testenv.Unsupported(t, "needs root, with namespaces")
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "bwrap"), []byte("#!/bin/sh\nexit 1\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	t.Setenv("SETTING", strconv.Itoa(int(impossible)))
	cmd := exec.Command(program(t), "-test.run=^TestSystem$")
	runtime.LockOSThread() // a worker ends with the thread that starts it
	defer runtime.UnlockOSThread()
	Worker(cmd)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestSystem(t *testing.T) {
	setting := os.Getenv("SETTING")
	if setting == "" {
		testenv.Unsupported(t, "this is one of TestSettings")
	}
	if got := system(); got.kind != kind(setting[0]-'0') {
		t.Errorf("kind %d (%s), want %s", got.kind, got.why, setting)
	}
	err := (&Policy{Mode: Auto}).Check(true)
	if setting == "0" {
		if err == nil || !strings.Contains(err.Error(), "none was started") || !strings.Contains(err.Error(), "add --sandbox none") {
			t.Errorf("it refuses with %v", err)
		}
	} else if err != nil {
		t.Error(err)
	}
	if why := (&Policy{Mode: Auto}).Fallback(); (why != "") != (system().kind == ownUser) {
		t.Errorf("the reason for a weaker sandbox: %q", why)
	}
	if err := (&Policy{Mode: Required}).Check(true); (err == nil) != (setting == "2") {
		t.Errorf("required: %v", err)
	}
}

func TestCanariesAreNotRead(t *testing.T) {
	testenv.System(t)
	contained(t)
	t.Setenv("SECRET", canary)
	s := newScene(t, Auto)
	s.policy.Env = []string{"PERSON=" + s.dir}
	r, text := s.shell(t, `cat mine
grep -rs `+canary+` "$PERSON" .. /home /root /tmp /var /srv /mnt /opt /dev/shm /run 2>/dev/null
find / -path /usr -prune -o -path /proc -prune -o -name '*basics.csv*' -size `+quoted(int64(len(canary)))+`c -print 2>/dev/null
cat /proc/*/environ 2>/dev/null | tr '\0' '\n' | grep '^SECRET='
for pid in /proc/[0-9]*; do grep -s `+canary+` $pid/root"$PERSON"/basics.csv $pid/cwd/basics.csv; done
cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\0' '\n' | grep '^-test[.]timeout'
cat /etc/shadow /etc/ssh/* 2>/dev/null
true`)
	if r != Success || text != "my file\n" {
		t.Errorf("%s: %s", r, text)
	}
}

// Without namespaces and Landlock, only permissions keep a program from files: one
// that every user can read is a reason to start nothing.
func TestPermissionsAlone(t *testing.T) {
	if system().kind != ownUser {
		testenv.Unsupported(t, "this system has more than permissions, or less")
	}
	defer func(h func() []string) { noLandlock, homes = false, h }(homes)
	noLandlock = true
	s := newScene(t, Auto)
	s.policy.Hidden = []string{filepath.Join(s.dir, "basics.csv"), filepath.Join(s.dir, "other")}
	open := []string{s.dir + "/basics.csv", s.dir + "/other"}
	homes = func() []string { return []string{s.dir + "/.ssh"} }
	if err := s.policy.Check(true); err == nil || !strings.Contains(err.Error(), "add --sandbox permissions") {
		t.Errorf("without Landlock: %v", err)
	}
	s.policy.Mode = Permissions
	for _, path := range append(homes(), open...) {
		if err := s.policy.Check(true); err == nil || !strings.Contains(err.Error(), "chmod go= "+path) {
			t.Fatalf("with %s open: %v", path, err)
		}
		if err := os.Chmod(path, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	r, text := s.run(t, nil, "sh", "-c", "cat mine; cat "+open[0]+"; ls "+open[1]+"; kill -9 "+quoted(int64(os.Getpid()))+"; true")
	if r != Success || !strings.HasPrefix(text, "my file\n") || strings.Contains(text, canary) || strings.Contains(text, "submission") {
		t.Errorf("%s: %s", r, text)
	}
}

func TestNothingIsWrittenOutside(t *testing.T) {
	contained(t)
	s := newScene(t, Auto)
	data := filepath.Join(s.dir, "data")
	if err := os.Mkdir(data, 0o755); err != nil {
		t.Fatal(err)
	}
	s.policy.WorkReadOnly = true
	s.policy.Env = []string{"PERSON=" + s.dir, "DATA=" + data}
	if s.policy.HasOwnFiles() {
		s.policy.Env[1] = "DATA=" + DataDir
	}
	_, text := s.run(t, func(s *Step) { s.Data = data }, "sh", "-c", `
for f in /x /etc/x /usr/x /usr/bin/x /var/tmp/x /dev/x "$PERSON/x" "$PERSON/other/x" mine x; do echo 1 >$f && echo wrote $f; done 2>/dev/null
chmod 777 . mine 2>/dev/null && echo changed
for f in "$HOME/x" "$TMPDIR/x" "$DATA/x"; do echo 1 >$f && echo may; done`)
	if text != "may\nmay\nmay\n" {
		t.Errorf("it printed %s", text)
	}
	if _, err := os.Stat(filepath.Join(data, "x")); err != nil {
		t.Error(err)
	}
	if mine, err := os.ReadFile(filepath.Join(s.work, "mine")); err != nil || string(mine) != "my file\n" {
		t.Errorf("its files are now %q, %v", mine, err)
	}
}

func TestCallsAreFiltered(t *testing.T) {
	contained(t)
	s := newScene(t, Auto)
	_, text := s.run(t, nil, program(t), "play", "calls")
	want := "lock <nil>\nlock of a description invalid argument\nmemfd function not implemented\nshmget function not implemented\nunshare function not implemented\nclone fork/exec "
	if !strings.HasPrefix(text, want) || !strings.HasSuffix(text, "function not implemented\n") {
		t.Errorf("it printed %s", text)
	}
	// Without namespaces a program finds only itself there, and not what it starts.
	_, text = s.run(t, nil, "grep", "-E", "Cap(Prm|Eff|Amb)|NoNewPrivs|Seccomp:", "/proc/self/status")
	if text = strings.Join(strings.Fields(text), ""); text != "CapPrm:0000000000000000CapEff:0000000000000000CapAmb:0000000000000000NoNewPrivs:1Seccomp:2" {
		t.Errorf("its rights are %s", text)
	}
}

// Ordinary users' programs have the user of bwrap, whose first process in the sandbox
// is what the kernel ends with the test driver. Taken over, it has no more rights than
// the program, and cannot ask the kernel to let it live.
func TestProgramGainsNothingFromBubblewrap(t *testing.T) {
	contained(t)
	s := newScene(t, Auto)
	if !s.policy.HasOwnFiles() {
		testenv.Unsupported(t, "this needs bubblewrap")
	}
	if _, text := s.shell(t, program(t)+" play death; grep Seccomp: /proc/1/status"); text != "no error, no effect\nSeccomp:\t2\n" {
		t.Errorf("it printed %q", text)
	}
}

// Landlock denies it unless asked not to.
func TestFilesMoveBetweenDirectories(t *testing.T) {
	contained(t)
	s := newScene(t, Auto)
	if _, text := s.shell(t, "mkdir a b; echo moved >a/x; ln a/x b/x; cat b/x"); text != "moved\n" {
		t.Errorf("it printed %s", text)
	}
}

// What the test driver's user has for itself stays so, and logs stay readable.
func TestPermissionsStay(t *testing.T) {
	contained(t)
	s := newScene(t, Auto)
	s.policy.WorkReadOnly = true
	key := filepath.Join(s.work, "key")
	if err := os.WriteFile(key, []byte(canary), 0o600); err != nil {
		t.Fatal(err)
	}
	if r, text := s.shell(t, "chmod 0 /proc/self/fd/1 2>/dev/null; echo ran"); r != Success || text != "ran\n" {
		t.Errorf("%s: %s", r, text)
	}
	if info, err := os.Stat(key); err != nil || info.Mode() != 0o600 {
		t.Errorf("the key is now %v, %v", info.Mode(), err)
	}
}

// Whatever listens on this machine is out of reach, and the nodes of a submission reach
// each other.
func TestNetwork(t *testing.T) {
	contained(t)
	s := newScene(t, Auto)
	address := func(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }
	services := []string{"tcp", address(0), "tcp", address(FirstPort + 7), "unix", "@" + filepath.Base(s.dir), "unix", filepath.Join(s.dir, "socket")}
	for i := 0; i < len(services); i += 2 {
		l, err := net.Listen(services[i], services[i+1])
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		services[i+1] = l.Addr().String()
	}
	if err := os.Chmod(filepath.Join(s.dir, "socket"), 0o777); err != nil {
		t.Fatal(err)
	}
	datagrams, err := net.ListenPacket("udp", address(0))
	if err != nil {
		t.Fatal(err)
	}
	defer datagrams.Close()
	message, err := net.ListenPacket("unixgram", "@datagrams-"+filepath.Base(s.dir))
	if err != nil {
		t.Fatal(err)
	}
	defer message.Close()
	defer func(p func() []uint16) { networkPorts = p }(networkPorts)
	networkPorts = freePorts
	if _, text := s.run(t, nil, append([]string{program(t), "play", "reach", datagrams.LocalAddr().String(), message.LocalAddr().String()}, services...)...); text != "done\n" {
		t.Errorf("a program reached %s", text)
	}
	for _, l := range []net.PacketConn{datagrams, message} {
		if err := l.SetReadDeadline(time.Now()); err != nil {
			t.Fatal(err)
		}
		if n, _, err := l.ReadFrom(make([]byte, 10)); err == nil {
			t.Errorf("%d bytes came to %s", n, l.LocalAddr())
		}
	}
	if r, text := s.run(t, nil, program(t), "play", "loopback", address(LastPort)); r != Success {
		t.Errorf("it did not reach its own loopback: %s, %s", r, text)
	}
}

// What a program takes is counted by a cgroup, and where there is none by the watcher.
func TestLimits(t *testing.T) {
	testenv.System(t)
	contained(t)
	for _, withCgroup := range []bool{true, false} {
		procgroup.NoCgroups = !withCgroup
		g := procgroup.New(procgroup.Limits{}.OrDefaults())
		g.Remove()
		if withCgroup && g.Joins() == nil {
			t.Log("this user cannot make cgroups with limits for memory and tasks; only the watcher is tested")
			continue
		}
		for _, c := range []struct {
			args   []string
			limits procgroup.Limits
			want   string
		}{
			{[]string{"hog"}, procgroup.Limits{Memory: 96 << 20}, "used more than 96 MiB of memory"},
			{[]string{"shared"}, procgroup.Limits{Memory: 96 << 20}, "used more than 96 MiB of memory"},
			{[]string{"bomb", nap()}, procgroup.Limits{Tasks: 100}, "had more than 100 processes and threads"},
			{[]string{"tables"}, procgroup.Limits{Memory: 96 << 20}, "used more than 96 MiB of memory"},
			{[]string{"unlinked"}, procgroup.Limits{Disk: 64 << 20}, "used more than 64 MiB of disk"},
			{[]string{"passed"}, procgroup.Limits{Disk: 64 << 20}, "used more than 64 MiB of disk"},
			{[]string{"pipes"}, procgroup.Limits{Memory: 96 << 20}, "used more than 96 MiB of memory"},
			{[]string{"locks"}, procgroup.Limits{}, "held more than 10000 locks on parts of files"},
			{[]string{"sockets", "unread"}, procgroup.Limits{}, "kept more than 256 MiB in sockets"},
			{[]string{"sockets", "closed"}, procgroup.Limits{}, "kept more than 256 MiB in sockets"},
			{[]string{"sockets", "tcp"}, procgroup.Limits{}, "kept more than 256 MiB in sockets"},
		} {
			if withCgroup && (c.args[0] == "sockets" || c.args[0] == "locks") {
				continue // sockets are counted in the same way, and locks by the cgroup, as memory
			}
			s := newScene(t, Auto)
			s.policy.Limits = c.limits
			start := time.Now()
			r, text := s.run(t, nil, append([]string{program(t), "play"}, c.args...)...)
			if r != Result("killed: "+c.want) {
				t.Errorf("cgroup %t, %s: %s\n%s", withCgroup, c.args, r, text)
			}
			t.Logf("cgroup %t, %s: after %s", withCgroup, c.args, time.Since(start))
			if c.args[0] == "bomb" && sleepers(t, c.args[1]) > 0 {
				t.Errorf("%d processes outlive the sandbox", sleepers(t, c.args[1]))
			}
		}
	}
	procgroup.NoCgroups = false
}

func TestDiskIsLimited(t *testing.T) {
	contained(t)
	for script, want := range map[string]string{
		"i=0; while [ $i -lt 40 ]; do head -c 1000000 /dev/zero >$TMPDIR/file$i; i=$((i+1)); done; sleep 60": "killed: used more than 20 MiB of disk",
	} {
		s := newScene(t, Auto)
		s.policy.Limits = procgroup.Limits{Disk: 20 << 20}
		if r, text := s.shell(t, script); r != Result(want) {
			t.Errorf("%s: %s, want %s\n%s", script, r, want, text)
		}
	}
}

func TestNothingIsLeftBehind(t *testing.T) {
	contained(t)
	testenv.Need(t, "setsid")
	s := newScene(t, Auto)
	for what, script := range map[string]string{
		"an orphan":            "sleep NAP & exit 0",
		"a session of its own": "setsid sleep NAP & setsid sh -c 'setsid sleep NAP & sleep NAP' & exit 0",
		"a daemon":             "(setsid sh -c '(setsid sleep NAP >/dev/null 2>&1 </dev/null &)' &); exit 0",
	} {
		nap := nap()
		r, _ := s.shell(t, strings.ReplaceAll(script, "NAP", nap))
		if r != Success {
			t.Errorf("%s: %s", what, r)
		}
		if n := sleepers(t, nap); n > 0 {
			t.Errorf("%s: %d processes outlive the sandbox", what, n)
		}
	}
	if left, err := os.ReadDir(s.dir); err != nil || len(left) != 6 {
		t.Errorf("beside the submission are now %v, %v", left, err)
	}
}

func awaitSleepers(t *testing.T, nap string, n int) {
	t.Helper()
	for end := time.Now().Add(10 * time.Second); sleepers(t, nap) < n; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%d of %d processes run after 10 s", sleepers(t, nap), n)
		}
	}
}

// Whatever kills the process that set up a sandbox, the sandbox ends with it.
func TestSandboxIsKilledFromOutside(t *testing.T) {
	contained(t)
	testenv.Need(t, "setsid")
	s := newScene(t, Auto)
	nap := nap()
	p, err := Start(Step{Policy: s.policy, Log: s.log, OwnNetwork: true, Args: []string{"sh", "-c", "setsid sleep " + nap + " & sleep " + nap}})
	if err != nil {
		t.Fatal(err)
	}
	awaitSleepers(t, nap, 2)
	if err := syscall.Kill(p.PID(), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if r := p.Result(); r != "signal: killed" || sleepers(t, nap) > 0 {
		t.Errorf("%s, and %d processes are left", r, sleepers(t, nap))
	}
}

func TestTestDriverIsKilled(t *testing.T) {
	contained(t)
	testenv.Need(t, "setsid")
	nap := nap()
	s := newScene(t, Auto)
	driver := exec.Command("/proc/self/exe", "play", "driver", string(Auto), s.log, nap)
	driver.Dir = s.dir // it is killed before it can remove its temporary files there
	out, err := driver.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := driver.Start(); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil || line != "started <nil>\n" {
		t.Errorf("the driver printed %q, %v", line, err)
	}
	awaitSleepers(t, nap, 2)
	if err := driver.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = driver.Wait() // killed
	gone(t, nap)
}

func TestWorker(t *testing.T) {
	cmd := exec.Command("/proc/self/exe", "play", "where")
	if !Worker(cmd) {
		testenv.Unsupported(t, "there are no namespaces")
	}
	if out, err := cmd.CombinedOutput(); err != nil || string(out) != "lo true\n" {
		t.Errorf("in a private network: %q, %v", out, err)
	}
}

func TestPolicyIsChecked(t *testing.T) {
	for want, p := range map[string]*Policy{
		`no mode "some"`: {Mode: "some"},
		"no such file":   {Mode: None, Work: "/no/such/directory"},
	} {
		_, err := Start(Step{Policy: p, Args: []string{"true"}, Log: filepath.Join(t.TempDir(), "log")})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
