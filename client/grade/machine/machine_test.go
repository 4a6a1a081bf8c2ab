package machine

import (
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"paxbank/client/grade/suite"
)

// system has the files of /proc and /sys by name.
func system(files map[string]string) fs.FS {
	m := fstest.MapFS{}
	for name, text := range files {
		m[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return m
}

func TestReadMachine(t *testing.T) {
	const meminfo = "MemTotal:       16000000 kB\nMemAvailable:    8388608 kB\n"
	for _, c := range []struct {
		name  string
		files map[string]string
		want  Machine
	}{
		{"no limits", map[string]string{
			"proc/meminfo": meminfo, "proc/self/cgroup": "0::/user.slice\n", "sys/fs/cgroup/user.slice/cpu.max": "max 100000\n", "sys/fs/cgroup/user.slice/memory.max": "max\n",
		}, Machine{4, 8 << 30, false, ""}},
		{"a container, version 2", map[string]string{
			"proc/meminfo": meminfo, "proc/self/cgroup": "0::/\n", "sys/fs/cgroup/cpu.max": "50000 100000\n", "sys/fs/cgroup/memory.max": "805306368\n",
		}, Machine{0.5, 768 << 20, true, ""}},
		{"version 2, limited further up", map[string]string{
			"proc/meminfo": meminfo, "proc/self/cgroup": "0::/a/b/c\n", "sys/fs/cgroup/a/cpu.max": "150000 100000\n", "sys/fs/cgroup/a/b/cpu.max": "200000 100000\n",
			"sys/fs/cgroup/a/b/memory.max": "1073741824\n", "sys/fs/cgroup/a/b/c/memory.max": "2147483648\n",
		}, Machine{1.5, 1 << 30, true, ""}},
		{"version 1, under another name in the container", map[string]string{
			"proc/meminfo":     meminfo,
			"proc/self/cgroup": "7:memory:/docker/0123\n3:cpu,cpuacct:/docker/0123\n1:name=systemd:/x\n0::/\n",
			"sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us": "25000\n", "sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us": "50000\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "805306368\n",
		}, Machine{0.5, 768 << 20, true, ""}},
		{"version 1, no limits", map[string]string{
			"proc/meminfo": meminfo, "proc/self/cgroup": "2:cpu:/\n1:memory:/\n", "sys/fs/cgroup/cpu/cpu.cfs_quota_us": "-1\n", "sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n",
		}, Machine{4, 8 << 30, false, ""}},
		{"a quota of more than there is", map[string]string{"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/cpu.max": "800000 100000\n"}, Machine{4, 0, false, ""}},
		{"its processor", map[string]string{"proc/cpuinfo": "processor\t: 0\nmodel name\t: A Processor   @ 2 GHz\n"}, Machine{4, 0, false, "A Processor @ 2 GHz"}},
		{"another system", nil, Machine{4, 0, false, ""}},
	} {
		if got := read(system(c.files), 4); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
	if m := Read(); m.CPUs <= 0 || m.Memory < 0 {
		t.Errorf("this machine: %+v", m)
	}
}

func TestMachineIsTold(t *testing.T) {
	small, s := Machine{0.5, 768 << 20, true, ""}, &suite.Suite{Limits: suite.Limits{Memory: 64 << 20}}
	env := slices.Concat(small.Env(s), small.BuildEnv(s), NodeEnv(s))
	if want := []string{"GOMAXPROCS=1", "GOMEMLIMIT=384MiB", "GOMEMLIMIT=48MiB"}; !slices.Equal(env, want) {
		t.Errorf("a quota and little memory: %q, want %q", env, want)
	}
	s.Env = []string{"GOMAXPROCS=3", "GOMEMLIMIT=off"}
	large := Machine{4, 8 << 30, false, ""}
	if env := slices.Concat(small.Env(s), small.BuildEnv(s), NodeEnv(s), large.Env(&suite.Suite{}), large.BuildEnv(&suite.Suite{}), NodeEnv((&suite.Suite{}))); len(env) > 0 {
		t.Errorf("the suite sets them, or nothing is limited: %q", env)
	}
	if text := small.String(); text != "0.5 CPUs and 768 MiB of memory" {
		t.Errorf("in words: %s", text)
	}
}

func TestLacks(t *testing.T) {
	s := &suite.Suite{}
	s.Limits.Memory = 100 << 20
	for _, c := range []struct {
		memory int64
		jobs   int
		want   string
	}{
		{0, 1, ""}, // unknown
		{228 << 20, 1, ""},
		{227 << 20, 1, "not enough memory: 227 MiB are available, and grading needs 228 MiB: 1 nodes with 100 MiB each (limits.memory), and 128 MiB for the grader"},
		{228 << 20, 2, "needs 456 MiB: 1 nodes with 100 MiB each (limits.memory), and 128 MiB for the grader, for 2 submissions in parallel"},
	} {
		if got := (Machine{1, c.memory, false, ""}).Shortage(s, c.jobs); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%d MiB, %d jobs: %q, want %q", c.memory>>20, c.jobs, got, c.want)
		}
	}
	s.Limits.Memory = 0
	if got := (Machine{1, 1 << 20, false, ""}).Shortage(s, 1); !strings.Contains(got, "32 MiB each (the minimum)") {
		t.Errorf("no limit: %q", got)
	}
}

// With a CPU quota the process is paused between repetitions, which the median does not
// show.
func TestQuotaIsMeasured(t *testing.T) {
	spin := func() error {
		for end := processorTime() + 2*time.Millisecond; processorTime() < end; {
		}
		return nil
	}
	got, err := median(t.Context(), 0.01, spin)
	if err != nil || got < 200*time.Millisecond {
		t.Errorf("2 ms of processor time on a hundredth of a processor take %s, %v", got, err)
	}
}
