package sandbox

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"

	"paxbank/internal/lazy/regexp"

	"paxbank/internal/ports"
)

// Early has to be the first thing that a program does which uses this package: the
// program also starts the programs in its sandboxes, and may be in a private network.
func Early() {
	EnterNetwork()
	if text := os.Getenv(entryVariable); text != "" {
		fmt.Fprintln(os.Stderr, enter(text))
		syscall.Exit(127) // like a shell. Not os.Exit, in which the race detector takes its time
	}
}

// Worker makes a command that has not been started yet, and that calls Early, run in a
// private network, as IsolateNetwork does. It reports whether it did: not from inside of
// one, nor where there are no namespaces.
func Worker(cmd *exec.Cmd) bool {
	possible := !PrivateNetwork && system().kind == bubblewrap
	if possible {
		IsolateNetwork(cmd)
	}
	return possible
}

// Private reports whether this process is in a private network.
func Private() bool { return PrivateNetwork }

// system finds out by trying how programs can be contained.
var system = sync.OnceValue(func() finding {
	_, err := exec.LookPath("bwrap")
	if err == nil {
		if _, err = try(bubblewrap, "true"); err == nil && !PrivateNetwork {
			err = TryNetwork()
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
	// A private network does not show which users other sandboxes have claimed. Taking one would kill their programs.
	if !manyUsers() || PrivateNetwork {
		if !deniedNamespace.MatchString(err.Error()) {
			return finding{impossible, "bubblewrap does not work: " + err.Error()}
		}
		const denied = "this system does not let ordinary users make user namespaces: %v. %s"
		return finding{impossible, fmt.Sprintf(denied, err, namespaceAdvice(appArmorSwitch))}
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

// exposed says what programs with a user of their own could reach although it is
// hidden; "" when there is nothing.
func (p *Policy) exposed() string {
	for _, path := range p.Hidden {
		if strings.HasPrefix(path, p.Work+"/") && p.Work != "" {
			return "without namespaces nothing can be hidden inside of " + p.Work + "; move " + path + " elsewhere"
		}
	}
	if landlocked() {
		return ""
	}
	if p.Mode != Permissions {
		return "there are no namespaces, and no Landlock that restricts ports (Linux 6.7). Programs with a user of their own could connect to all that this machine reaches; if they may, add --sandbox permissions"
	}
	return readableToAll(append(homes(), p.Hidden...))
}

// readableToAll says which of the paths a user of its own can read; "" when there is none.
func readableToAll(paths []string) string {
	open, err := try(ownUser, append([]string{"sh", "-c", `for f; do if test -r "$f"; then echo "$f"; break; fi; done`, "sh"}, paths...)...)
	if err != nil {
		return err.Error()
	}
	if open != "" {
		return "only permissions protect files here, and every user may read " + open + "; close it with: chmod go= " + open
	}
	return ""
}

// Withhold adds paths to Withheld, and says which of them cannot be kept from programs.
func (p *Policy) Withhold(paths ...string) (problems []string) {
	if p.Mode == None {
		return nil
	}
	paths = slices.Compact(slices.Sorted(slices.Values(resolved(paths))))
	p.Withheld = slices.Concat(p.Withheld, paths)
	for dir := p.needed(); dir != ""; dir = p.needed() {
		p.Withheld = slices.DeleteFunc(p.Withheld, func(path string) bool { return path == dir })
		problems = append(problems, "programs need "+dir+", as a directory of the system, of PATH or of `tools`")
	}
	if p.kind() == ownUser && !landlocked() {
		if why := readableToAll(paths); why != "" {
			problems = append(problems, why)
		}
	}
	return problems
}

// networkPorts that programs may connect to which share a network with others: those of nodes,
// without what other programs listened on when this process began.
var networkPorts = sync.OnceValue(freePorts)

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
	taken := ports.ThisNetwork.Listening()
	for _, port := range wanted {
		if !taken[port] {
			free = append(free, uint16(port))
		}
	}
	return free
}
