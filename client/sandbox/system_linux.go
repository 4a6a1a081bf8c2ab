package sandbox

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"

	"paxbank/client/netns"
)

// systemFiles are libraries, compilers and what these read of /etc: the allow-list
// that all programs share.
var systemFiles = []string{
	"/usr", "/bin", "/sbin", "/lib*", "/nix/store", "/sys/devices/system",
	"/etc/alternatives", "/etc/ca-certificates*", "/etc/fonts", "/etc/group", "/etc/hosts", "/etc/java*", "/etc/ld.so.*", "/etc/localtime",
	"/etc/magic", "/etc/maven", "/etc/mime.types", "/etc/nsswitch.conf", "/etc/os-release", "/etc/passwd", "/etc/pki/tls/certs",
	"/etc/protocols", "/etc/python*", "/etc/services", "/etc/ssl/certs", "/etc/ssl/openssl.cnf", "/etc/terminfo", "/etc/timezone",
}

// systemPaths are the systemFiles that exist, and what PATH names elsewhere, but not
// in people's homes: for /opt/go/bin, that is /opt/go.
func systemPaths() (paths []string) {
	for _, pattern := range systemFiles {
		found, _ := filepath.Glob(pattern) // the patterns are well-formed
		paths = append(paths, found...)
	}
	for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
		dir, err := filepath.EvalSymlinks(dir)
		if top := filepath.Dir(dir); filepath.Base(dir) == "bin" && filepath.Dir(top) != "/" {
			dir = top
		}
		if err == nil && filepath.IsAbs(dir) && !slices.ContainsFunc(append(homes(), paths...), func(p string) bool { return strings.HasPrefix(dir+"/", p+"/") }) {
			paths = append(paths, dir)
		}
	}
	return paths
}

// homes of people; tests replace it.
var homes = func() []string {
	list, _ := filepath.Glob("/home/*")
	if home, err := filepath.EvalSymlinks(os.Getenv("HOME")); err == nil && home != "/" {
		list = append(list, home)
	}
	return append(list, "/root")
}

// Early has to be the first thing that a program does which uses this package: the
// program also starts the programs in its sandboxes, and may be in a private network.
func Early() {
	netns.Early()
	if text := os.Getenv(entryVariable); text != "" {
		fmt.Fprintln(os.Stderr, enter(text))
		syscall.Exit(127) // like a shell. Not os.Exit, in which the race detector takes its time
	}
}

// Worker makes a command that has not been started yet, and that calls Early, run in a
// private network, as netns.Isolate does. It reports whether it did: not from inside of
// one, nor where there are no namespaces.
func Worker(cmd *exec.Cmd) bool {
	possible := !netns.Private && system().kind == bubblewrap
	if possible {
		netns.Isolate(cmd)
	}
	return possible
}

// Private reports whether this process is in a private network.
func Private() bool { return netns.Private }

// system finds out by trying how programs can be contained.
var system = sync.OnceValue(func() finding {
	_, err := exec.LookPath("bwrap")
	if err == nil {
		if _, err = try(bubblewrap, "true"); err == nil && !netns.Private {
			err = netns.Try()
		}
		if err == nil {
			return finding{bubblewrap, ""}
		}
	} else {
		err = errors.New("bubblewrap is not installed (apt-get install bubblewrap, or dnf install bubblewrap)")
		if !manyUsers() || hasNamespaces() {
			return finding{impossible, err.Error()}
		}
	}
	if !manyUsers() {
		if !deniedNamespace.MatchString(err.Error()) {
			return finding{impossible, "bubblewrap does not work: " + err.Error()}
		}
		return finding{impossible, "this system does not let ordinary users make user namespaces: " + err.Error() + ". Allow it (sysctl user.max_user_namespaces, kernel.unprivileged_userns_clone or kernel.apparmor_restrict_unprivileged_userns), or run this as root"}
	}
	if _, alone := try(ownUser, "true"); alone != nil {
		return finding{impossible, fmt.Sprintf("%v; nor as users of their own, who must be able to enter %s: %v", err, os.TempDir(), alone)}
	}
	return finding{ownUser, err.Error()}
})

var deniedNamespace = regexp.MustCompile(`(?i)namespace|not permitted|permission|no space left`)

// manyUsers reports whether this process can start programs as other users.
func manyUsers() bool {
	cmd := exec.Command("/bin/true")
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: firstUser, Gid: firstUser}}
	return cmd.Run() == nil
}

// hasNamespaces reports whether bubblewrap would work for root, if it were installed.
func hasNamespaces() bool {
	cmd := exec.Command("/bin/true")
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNS}
	return cmd.Run() == nil
}

// try runs a program in a sandbox of a kind, and returns what it printed.
func try(k kind, args ...string) (output string, err error) {
	dir, err := os.MkdirTemp("", "paxbank-try-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	data, log := filepath.Join(dir, "data"), filepath.Join(dir, "log")
	if err := errors.Join(os.Chmod(dir, 0o711), os.Mkdir(data, 0o700)); err != nil {
		return "", err
	}
	p, err := start(k, &Step{Policy: &Policy{}, Args: args, Log: log, Data: data, OwnNetwork: true})
	if err != nil {
		return "", err
	}
	r := p.Result()
	text, err := os.ReadFile(log)
	output = strings.TrimSpace(string(text))
	if err == nil && r != Success {
		err = fmt.Errorf("%s (%s)", output, r)
	}
	return output, err
}

// shown returns the hidden paths that lie in a directory that programs may read, such as a test set
// beside a program in PATH. The keys are the paths by which programs would find them.
func (p *Policy) shown() map[string]string {
	dirs := map[string]string{} // without symbolic links, by their names in a sandbox
	for _, dir := range slices.Concat(systemPaths(), p.Visible) {
		// A link such as /bin stays a link, to a directory that is listed too.
		if real, err := filepath.EvalSymlinks(dir); err == nil && (real == dir || filepath.Dir(dir) != "/") {
			dirs[dir] = real
		}
	}
	shown := map[string]string{}
	for _, path := range p.Hidden {
		path, err := filepath.EvalSymlinks(path)
		if err != nil {
			continue // there is nothing to hide
		}
		for dir, real := range dirs {
			if strings.HasPrefix(path+"/", real+"/") {
				shown[dir+path[len(real):]] = path
			}
		}
	}
	return shown
}

// exposed says what programs with a user of their own could reach although it is
// hidden; "" when there is nothing.
func (p *Policy) exposed() string {
	for _, path := range p.Hidden {
		if strings.HasPrefix(path, p.Work+"/") && p.Work != "" {
			return "without namespaces nothing can be hidden inside of " + p.Work + "; move " + path + " elsewhere"
		}
	}
	if landlocked() {
		if shown := slices.Sorted(maps.Values(p.shown())); len(shown) > 0 {
			return "without namespaces nothing can be hidden among the programs of the system, of PATH and of `tools`; move " + shown[0] + " elsewhere"
		}
		return ""
	}
	if p.Mode != Permissions {
		return "there are no namespaces, and no Landlock that restricts ports (Linux 6.7). Programs with a user of their own could connect to all that this machine reaches; if they may, add --sandbox permissions"
	}
	open, err := try(ownUser, append([]string{"sh", "-c", `for f; do if test -r "$f"; then echo "$f"; break; fi; done`, "sh"}, append(homes(), p.Hidden...)...)...)
	if err != nil {
		return err.Error()
	}
	if open != "" {
		return "only permissions protect files here, and every user may read " + open + "; close it with: chmod go= " + open
	}
	return ""
}

// ports that programs may connect to which share a network with others: those of nodes,
// without what other programs listened on when this process began.
var ports = sync.OnceValue(freePorts)

func freePorts() []uint16 {
	var all []int
	for port := FirstPort; port <= LastPort; port++ {
		all = append(all, port)
	}
	return unused(all)
}

// unused returns the ports on which no program listens.
func unused(wanted []int) (free []uint16) {
	if len(wanted) == 0 {
		return nil
	}
	text, _ := os.ReadFile("/proc/net/tcp")
	text6, _ := os.ReadFile("/proc/net/tcp6") // there may be no IPv6
	taken := map[string]bool{}
	for _, m := range regexp.MustCompile(`:(\w{4}) 0+:0000 0A`).FindAllStringSubmatch(string(text)+string(text6), -1) { // no peer, and it listens
		taken[m[1]] = true
	}
	for _, port := range wanted {
		if !taken[fmt.Sprintf("%04X", port)] {
			free = append(free, uint16(port))
		}
	}
	return free
}
