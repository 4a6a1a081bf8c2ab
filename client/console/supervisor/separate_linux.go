package supervisor

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"paxbank/client/support/sandbox"
)

// separationVariable has the separation of a supervisor that is to make one.
const separationVariable = "PAXBANK_SEPARATION"

// separation keeps copies of a project apart that run without a sandbox. Each has its own network and processes.
// It reads the user's files, but what it writes outside its own directories stays with it. That prevents
// accidents and not attacks: the programs have the rights of the user.
type separation struct {
	Own     []string // directories that are written as they are
	Layered []string // directories whose changes only this copy sees; all others are read-only
	Sockets []string // of servers that all copies would share
}

// separate returns what makes a command start in a separation.
func separate(work, data string) func(*exec.Cmd) {
	home, _ := os.UserHomeDir() // there may be none
	here, _ := os.Getwd()
	// Go's cache is made for concurrent use. Without it, `go run` would compile the project for every set.
	caches, _ := os.UserCacheDir()
	goCache := cmp.Or(os.Getenv("GOCACHE"), filepath.Join(caches, "go-build"))
	s := separation{Own: resolved(work, data, goCache), Layered: resolved("/tmp", "/var/tmp", "/dev/shm", os.TempDir(), home, filepath.Dir(here), here)}
	sockets, _ := os.ReadFile("/proc/net/unix")
	for line := range strings.Lines(string(sockets)) {
		if at := strings.Index(line, " /"); at >= 0 {
			s.Sockets = append(s.Sockets, strings.TrimSpace(line[at:]))
		}
	}
	s.Sockets = resolved(s.Sockets...)
	text, _ := json.Marshal(s) // strings only
	return func(cmd *exec.Cmd) {
		sandbox.IsolateNetwork(cmd)
		a := cmd.SysProcAttr
		a.Cloneflags |= unix.CLONE_NEWNS | unix.CLONE_NEWPID | unix.CLONE_NEWIPC
		if a.AmbientCaps != nil {
			a.AmbientCaps = append(a.AmbientCaps, unix.CAP_SYS_ADMIN, unix.CAP_DAC_OVERRIDE)
		}
		cmd.Env = append(cmd.Env, separationVariable+"="+string(text))
	}
}

// resolved returns the paths that exist, without links, each before those below it.
func resolved(paths ...string) (all []string) {
	for _, path := range paths {
		if real, err := filepath.EvalSymlinks(path); err == nil && filepath.IsAbs(real) && real != "/" {
			all = append(all, real)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// enterSeparation completes the separation in which this process was started, if any.
func enterSeparation() error {
	text := os.Getenv(separationVariable)
	if text == "" {
		return nil
	}
	os.Unsetenv(separationVariable)
	var s separation
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		return err
	}
	if err := s.mount(); err != nil {
		return fmt.Errorf("the files of this copy cannot be kept apart: %w", err)
	}
	sandbox.EnterNetwork()
	return nil
}

// layers has the changes to the layered directories. It also hides the sockets of the system's services.
const layers = "/run"

func (s *separation) mount() error {
	here, err := os.Getwd()
	if err != nil {
		return err
	}
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil { // the machine must not get what follows
		return err
	}
	own := make([]int, len(s.Own))
	for i, dir := range s.Own {
		if own[i], err = unix.OpenTree(unix.AT_FDCWD, dir, unix.OPEN_TREE_CLONE|unix.OPEN_TREE_CLOEXEC); err != nil {
			return err
		}
		defer unix.Close(own[i])
	}
	if err := unix.MountSetattr(unix.AT_FDCWD, "/", unix.AT_RECURSIVE, &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY}); err != nil {
		return err
	}
	if err := errors.Join(unix.Mount("proc", "/proc", "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, ""), unix.Mount("tmpfs", layers, "tmpfs", 0, "")); err != nil {
		return err
	}
	var layered []string
	for i, dir := range s.Layered {
		if slices.ContainsFunc(layered, func(above string) bool { return strings.HasPrefix(dir, above+"/") }) {
			continue
		}
		// A directory with mounts below it may stay read-only, but too many programs need /tmp.
		if err := layer(dir, fmt.Sprintf("%s/.layer-%d", layers, i)); err == nil {
			layered = append(layered, dir)
		} else if dir == "/tmp" {
			return err
		}
	}
	for _, socket := range s.Sockets {
		_ = unix.Mount(os.DevNull, socket, "", unix.MS_BIND, "") // it may be gone or hidden already
	}
	for i, dir := range s.Own {
		if err := unix.MoveMount(own[i], "", unix.AT_FDCWD, dir, unix.MOVE_MOUNT_F_EMPTY_PATH); err != nil {
			return err
		}
	}
	return os.Chdir(here)
}

// layer sends the changes to a directory to another one.
func layer(dir, changes string) error {
	info, err := os.Stat(dir)
	if err != nil {
		return err
	}
	upper, work := changes+"/upper", changes+"/work"
	if err := errors.Join(os.MkdirAll(upper, 0o700), os.Chmod(upper, info.Mode()), os.Mkdir(work, 0o700)); err != nil {
		return err
	}
	options := fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s", strings.NewReplacer(`\`, `\\`, ",", `\,`, ":", `\:`).Replace(dir), upper, work)
	return unix.Mount("overlay", dir, "overlay", 0, options+",userxattr")
}
