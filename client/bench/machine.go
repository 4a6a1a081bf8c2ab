package bench

import (
	"os"
	"os/exec"
	"runtime"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/textfmt"
)

// DescribeMachine returns this machine as a report names it, as in "AMD EPYC 7B13, 2 processors, linux/amd64".
func DescribeMachine() string {
	model := strings.Join(strings.Fields(processorModel()), " ")
	return enclosed("", model, ", ") + textfmt.Count(runtime.NumCPU(), "processor") + ", " + runtime.GOOS + "/" + runtime.GOARCH
}

// mayBeOneMachine reports whether two machines are equal, or differ only in that one lacks the model.
func mayBeOneMachine(a, b string) bool {
	return a == b || strings.HasSuffix(a, ", "+b) || strings.HasSuffix(b, ", "+a)
}

var modelLine = regexp.MustCompile(`(?m)^model name\s*:(.*)$`)

// processorModel returns "" if the system does not tell.
func processorModel() string {
	switch runtime.GOOS {
	case "darwin":
		name, _ := exec.Command("sysctl", "-n", "machdep.cpu.brand_string").Output()
		return string(name)
	case "windows":
		return os.Getenv("PROCESSOR_IDENTIFIER")
	}

	info, _ := os.ReadFile("/proc/cpuinfo")
	if match := modelLine.FindSubmatch(info); match != nil {
		return string(match[1])
	}
	return ""
}
