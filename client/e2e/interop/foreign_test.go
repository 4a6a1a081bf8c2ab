package interop

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

// Banks on other people's consensus get all points. paxbank ends with 0 only then.
func TestForeignBanks(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	t.Parallel()
	root, client := testenv.ModuleRoot(t), testenv.Program(t, "client")
	const flags = " --id {id} --listen {listen} --data {data}"
	paxbank := func(t *testing.T, node, args string) {
		t.Run(args, func(t *testing.T) {
			command := append([]string{client}, strings.Fields(args)...)
			testenv.Run(t, root, append(command, "--node-cmd", node, "--results", t.TempDir())...)
		})
	}
	t.Run("raft", func(t *testing.T) {
		t.Parallel()
		program := filepath.Join(t.TempDir(), "raftbank")
		testenv.Run(t, filepath.Join(root, "examples/raft-bank"), "go", "build", "-buildvcs=false", "-o", program, ".")
		paxbank(t, program+flags, "run testsets/course.csv --sets 3,9,14")
		paxbank(t, program+flags+" --listen-late", "run testsets/partitions.csv --sets 1,2")
		paxbank(t, program+flags, "run testsets/midflight.csv --sets 1,13")
	})
	t.Run("etcd", func(t *testing.T) {
		testenv.Need(t, "python3", "etcd")
		t.Parallel()
		node := client + " adapter" + flags + " python3 -B " + filepath.Join(root, "examples/etcd-bank/node.py")
		paxbank(t, node, "doctor --clusters 1")
		paxbank(t, node, "run testsets/steps/5-leader.csv")
		paxbank(t, node, "run testsets/steps/6-majority.csv")
	})
}
