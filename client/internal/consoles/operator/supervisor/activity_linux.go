package supervisor

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"paxbank/client/procgroup"
)

func activity(pid int, dirs ...string) Activity {
	a := Activity{Used: processorTimes(), Packets: counterIn("/proc/self/net/dev", loopbackPackets), Wakeups: wakeups(pid)}
	for _, dir := range dirs {
		a.Files += checksumOfFiles(dir)
	}
	return a
}

// processorTimes adds the fields utime, stime, cutime and cstime of proc_pid_stat(5).
func processorTimes() map[int]time.Duration {
	const (
		firstField, endField = 11, 15 // counted from the one after the name
		clockTick            = 10 * time.Millisecond
	)
	times := map[int]time.Duration{}
	for _, pid := range descendants() {
		stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
		if len(fields) < endField { // it has ended
			continue
		}
		for _, field := range fields[firstField:endField] {
			ticks, _ := strconv.Atoi(field) // the kernel writes numbers
			times[pid] += time.Duration(ticks) * clockTick
		}
	}
	return times
}

// checksumOfFiles includes the directories, whose times tell of files that came and went. What cannot be read is left out.
func checksumOfFiles(dir string) (sum int64) {
	left := 50_000 // so that the answer comes in time
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		if info, err := os.Stat(path); err == nil && (info.IsDir() || info.Mode().IsRegular()) {
			sum += info.Size() + info.ModTime().UnixNano()
		}
		if left--; left == 0 {
			return fs.SkipAll
		}
		return nil
	})
	return sum
}

func wakeups(root int) (sum int64) {
	for _, pid := range append(procgroup.Descendants(root), root) {
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", pid))
		for _, path := range threads {
			sum += counterIn(path, voluntarySwitches)
		}
	}
	return sum
}

var (
	loopbackPackets   = regexp.MustCompile(`(?m)^ *lo: *\d+ +(\d+)`)
	voluntarySwitches = regexp.MustCompile(`(?m)^voluntary_ctxt_switches:\s*(\d+)`)
)

// counterIn returns the number that a pattern captures in a file of /proc, or 0.
func counterIn(path string, pattern *regexp.Regexp) int64 {
	text, _ := os.ReadFile(path) // its process may have ended
	found := pattern.FindSubmatch(text)
	if found == nil {
		return 0
	}
	count, _ := strconv.ParseInt(string(found[1]), 10, 64)
	return count
}
