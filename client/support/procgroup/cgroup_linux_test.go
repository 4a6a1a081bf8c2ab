package procgroup

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

// A test driver that is killed leaves empty cgroups; the next one removes them.
func TestOldCgroupsAreRemoved(t *testing.T) {
	ended := exec.Command("true")
	if err := ended.Run(); err != nil {
		t.Fatal(err)
	}
	g := newCgroup(Limits{}.OrDefaults())
	if g == nil {
		testenv.Unsupported(t, "this user cannot make cgroups with limits for memory and tasks")
	}
	defer removeCgroup(g)
	for _, dir := range g {
		name := strings.Replace(filepath.Base(dir), quoted(os.Getpid()), quoted(ended.Process.Pid), 1)
		old := filepath.Join(filepath.Dir(dir), name)
		if err := os.Mkdir(old, 0o755); err != nil {
			t.Fatal(err)
		}
		removeCgroup(newCgroup(Limits{}.OrDefaults()))
		if _, err := os.Stat(old); !os.IsNotExist(err) {
			t.Errorf("%s is left: %v", old, err)
		}
		if _, err := os.Stat(dir); err != nil {
			t.Errorf("one in use was removed: %v", err)
		}
	}
}

func quoted(pid int) string { return "-" + strconv.Itoa(pid) + "-" }
