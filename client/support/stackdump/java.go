package stackdump

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
)

// JavaThreads returns all threads of the request's Java machines, also the virtual ones, or nil. It runs the jcmd beside
// their program, so it is not for untrusted ones.
func (r Request) JavaThreads(ctx context.Context) (dump []byte) {
	for pid, java := range r.javas {
		dump = append(dump, javaThreads(ctx, pid, java)...)
	}
	return dump
}

func javaThreads(ctx context.Context, pid int, java string) []byte {
	dir, err := os.MkdirTemp("", "paxbank-threads-")
	if err != nil {
		return nil
	}
	defer os.RemoveAll(dir)
	defer os.Remove(fmt.Sprintf("/tmp/.java_pid%d", pid)) // a machine that is killed leaves the socket that jcmd has asked for

	file := filepath.Join(dir, "threads")
	quickStart := []string{"-J-XX:+UseSerialGC", "-J-XX:TieredStopAtLevel=1"}
	args := append(quickStart, strconv.Itoa(pid), "Thread.dump_to_file", strconv.Quote(file))
	if exec.CommandContext(ctx, filepath.Join(filepath.Dir(java), "jcmd"), args...).Run() != nil {
		return nil
	}
	dump, _ := os.ReadFile(file) // jcmd ends with 0 even if the machine lacks that command
	return dump
}
