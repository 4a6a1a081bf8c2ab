package arch

import (
	"regexp"
	"testing"

	"paxbank/internal/testenv"
)

// The banks of examples/peers are modules of their own, so they cannot import paxbank's settings.
func TestPeersAreTunedLikeTheReferenceServer(t *testing.T) {
	value := func(file, before string) string {
		source := testenv.ReadFile(t, testenv.ModuleRoot(t), file)
		found := regexp.MustCompile(before + `(\d+(?: << \d+)?)`).FindStringSubmatch(source)
		if found == nil {
			t.Fatalf("%s has no %s", file, before)
		}
		return found[1]
	}

	for _, c := range []struct{ peers, file, ours string }{
		{"nodeGCPercent", "client/nodes/launch/environment.go", `"GOGC", "`},
		{"replicaMemory", "client/nodes/launch/process.go", "ownServerMemory += "},
		{"loadGCPercent", "client/bench/command.go", "gcPercent += "},
		{"loadMemory", "client/bench/command.go", "memoryLimit += "},
		{"window", "internal/grpcopts/grpcopts.go", "Window += "},
		{"streamWorkers", "internal/grpcopts/grpcopts.go", "streamWorkers += "},
	} {
		if got, want := value("examples/peers/common/tuning.go", c.peers+" += "), value(c.file, c.ours); got != want {
			t.Errorf("%s of the peers is %s, and %s has %s", c.peers, got, c.file, want)
		}
	}
}
