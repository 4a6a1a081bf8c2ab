package machine

import (
	"fmt"
	"os"
	"strings"
)

// OOMKills returns how many processes the kernel has killed for lack of memory since it started, or 0 if it does not say.
func OOMKills() (count int) {
	counters, _ := os.ReadFile("/proc/vmstat") // only Linux has it
	_, rest, _ := strings.Cut(string(counters), "\noom_kill ")
	_, _ = fmt.Sscan(rest, &count)
	return count
}
