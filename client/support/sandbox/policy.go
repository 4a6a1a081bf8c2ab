package sandbox

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/support/procgroup"
)

// Mode selects how programs are contained.
type Mode string

// The modes.
const (
	// Auto uses bubblewrap or, for root of a container without namespaces, a user of its
	// own and Landlock. Where neither works, nothing starts.
	Auto Mode = "auto"
	// Permissions is Auto, but does without Landlock where the kernel has none.
	Permissions Mode = "permissions"
	// Required accepts bubblewrap only.
	Required Mode = "required"
	// None runs programs without a sandbox, with the rights of this process.
	None Mode = "none"
)

// Directories of a sandbox that has files of its own.
const (
	WorkDir = "/tmp/work" // the policy's Work
	DataDir = "/tmp/data" // the step's Data
)

// WorkPlace stands for the policy's Work, by its name in the sandbox, in variables.
const WorkPlace = "{work}"

// Ports of programs without a network of their own: they can connect to these and to Step.Ports.
const (
	FirstPort = 10_000
	LastPort  = 13_999
)

// Policy describes how the programs of one submission are contained. It is not
// changed by its use, and several steps may use it at once.
type Policy struct {
	Mode Mode
	// Work is the submission's directory, writable unless WorkReadOnly, and the
	// working directory. While it is writable it is also HOME. Empty: that for temporary
	// files.
	Work         string
	WorkReadOnly bool
	// Hidden are files and directories that programs must not read. Inside of Work and
	// of visible directories they are masked; elsewhere they are invisible already, unless
	// only permissions protect them, which Check tries.
	Hidden []string
	// Withheld are masked like Hidden, with two differences: Visible can grant one, and where only
	// permissions protect them, Check accepts that. See Withhold.
	Withheld []string
	// Visible are further files and directories that programs may read: compilers in
	// unusual places, for example.
	Visible []string
	// Only has directories of which programs get only the named entries, and what Visible or PATH has further inside.
	// It shows nothing by itself. Without namespaces, the other entries can be listed but not read.
	Only map[string][]string
	// Env is KEY=VALUE in addition to PATH, HOME, LANG and TMPDIR, which is all that
	// programs get; WorkPlace is replaced.
	Env    []string
	Limits procgroup.Limits // of every program; zeros are defaults
}

// kind of sandbox.
type kind int

const (
	impossible kind = iota
	none
	bubblewrap
	ownUser
)

// finding is how programs can be contained on this system.
type finding struct {
	kind kind
	why  string // it is not bubblewrap
}

func (p *Policy) kind() kind {
	if p.Mode == None {
		return none
	}
	return system().kind
}

// Path returns the value of PATH that the programs get.
func (p *Policy) Path() string {
	for _, variable := range slices.Backward(p.Env) {
		if path, is := strings.CutPrefix(variable, "PATH="); is {
			return path
		}
	}
	return os.Getenv("PATH")
}

// HasOwnFiles reports whether Work is WorkDir and Data is DataDir for the programs.
func (p *Policy) HasOwnFiles() bool { return p.kind() == bubblewrap }

// Alone reports whether only one submission at a time can be contained: without
// namespaces they would reach each other's nodes over the network.
func (p *Policy) Alone() bool { return p.kind() == ownUser }

// LetEnter opens the way through a directory if programs need that: without namespaces they run as other users, and
// reach their files by this machine's paths. p may be nil.
func (p *Policy) LetEnter(dir string) error {
	if p == nil || !p.Alone() {
		return nil
	}
	info, err := os.Stat(dir)
	if err != nil {
		return err
	}
	return os.Chmod(dir, info.Mode()|0o011)
}

// reserveTimeout is enough for a test driver that was killed to disappear.
const reserveTimeout = 5 * time.Second

// Reserve keeps other test drivers from using sandboxes where they would meet (see
// Alone), until it is closed or this process ends.
func (p *Policy) Reserve() (io.Closer, error) {
	for end := time.Now().Add(reserveTimeout); ; time.Sleep(10 * time.Millisecond) {
		l, err := net.Listen("unix", "@paxbank-sandbox")
		if err == nil {
			return l, nil
		}
		if time.Now().After(end) {
			return nil, fmt.Errorf("without namespaces only one client at a time can contain programs: timed out after %s waiting for another one to end", reserveTimeout)
		}
	}
}

// Inside is the path by which programs know a path below Work. Other words stay as
// they are.
func (p *Policy) Inside(path string) string {
	if p.HasOwnFiles() {
		return p.inside(path)
	}
	return path
}

func (p *Policy) inside(path string) string {
	if below, err := filepath.Rel(p.Work, path); err == nil && filepath.IsAbs(path) && filepath.IsLocal(below) {
		return filepath.Join(WorkDir, below)
	}
	return path
}

// Check returns an error when programs cannot be contained as the policy wants. It
// says what to install or to type. ownNetwork is as in Step.
func (p *Policy) Check(ownNetwork bool) error {
	kind, why := p.kind(), system().why
	switch {
	case p.Mode != Auto && p.Mode != Permissions && p.Mode != Required && p.Mode != None:
		return fmt.Errorf("sandbox: there is no mode %q: it is auto, permissions, required or none", p.Mode)
	case kind == bubblewrap && !ownNetwork && !Private():
		why = "they would share this machine's network, since the client was not started in a private one"
	case kind == ownUser && p.Mode == Required:
		why += "; `auto` would run them as users of their own"
	case kind == ownUser:
		why = p.exposed()
	}
	if kind == none || why == "" {
		return nil
	}
	return &Error{fmt.Errorf("programs cannot be contained here, so none was started: %s. To run them without a sandbox, with all your rights and access to all your files, add --sandbox none", why)}
}

// Fallback is a notice that programs get a weaker sandbox than bubblewrap, and why. It is "" if they do not.
func (p *Policy) Fallback() string {
	if p.kind() != ownUser || p.Mode == Required {
		return ""
	}
	return "programs get a weaker sandbox, without namespaces, because bubblewrap cannot be used: " + strings.Join(strings.Fields(system().why), " ")
}

// Describe says in one line what contains the programs.
func (p *Policy) Describe(ownNetwork bool) string {
	kind := p.kind()
	return p.describe(kind, kind == ownUser && landlocked(), ownNetwork)
}

func (p *Policy) describe(kind kind, landlock, ownNetwork bool) string {
	limits := "limits: " + p.Limits.OrDefaults().String()
	switch {
	case kind == bubblewrap && ownNetwork:
		return "bubblewrap: own files, processes and network; " + limits
	case kind == bubblewrap:
		return "bubblewrap: own files and processes, no network except to paxbank; " + limits
	case kind == ownUser && landlock:
		// The line is for all steps of the policy, and each can add Step.Ports.
		return fmt.Sprintf("a user of its own, files restricted by Landlock, TCP only to ports %d to %d and those of a console description; %s", FirstPort, LastPort, limits)
	case kind == ownUser:
		return "a user of its own, files restricted by permissions alone, TCP to all that the machine reaches; " + limits
	}
	return "none: the programs had the rights of the user who ran them"
}

// Copies returns what has to be hidden with some files: all beside them that is named alike, such as
// the backups of editors, and the repositories of Git that they are in.
func Copies(files ...string) (paths []string, err error) {
	for _, file := range files {
		if file == "" {
			continue
		}
		dir, err := filepath.Abs(filepath.Dir(file))
		if err != nil {
			return nil, err
		}
		entries, err := os.ReadDir(dir)
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, err
		}
		stem := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
		for _, e := range entries {
			if strings.HasPrefix(strings.TrimLeft(e.Name(), ".#~"), stem+".") {
				paths = append(paths, filepath.Join(dir, e.Name()))
			}
		}
		for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			if _, err := os.Stat(filepath.Join(dir, ".git")); err == nil {
				paths = append(paths, filepath.Join(dir, ".git"))
			}
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths), nil
}
