package cli

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"paxbank/client/judge/result"
	"paxbank/client/nodes/fakebank"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// maxGrowth is how much more processor time a command may take for ten times the sets.
const maxGrowth = 12

// growingTestSet returns sets of 20 transfers, which are spread over the default bank.
func growingTestSet(sets int) string {
	const transfers = 20
	var text strings.Builder
	for n := range sets * transfers {
		fmt.Fprintf(&text, "%d,\"(%d, %d, 1)\"\n", n/transfers+1, n*733%9000+1, (n*1291+7)%9000+1)
	}
	return text.String()
}

// timeCommands returns the processor time of each command for a test set. The bank runs in this process, so its time
// does not count. A failing bank does not pay every tenth item.
func timeCommands(b *testing.B, client string, sets int, kept, failing bool) map[string]time.Duration {
	bank, err := fakebank.Start(topology.Default())
	if err != nil {
		b.Fatal(err)
	}
	defer bank.Stop()
	bank.Keep = true
	verdict := result.ExitPass
	if failing {
		verdict = result.ExitFail
		bank.Credit = func(q *pb.TransactionRequest, _ uint64, _ int) int64 {
			return min(q.GetTransfer().GetTo()%10, 1)
		}
	}
	dir := b.TempDir()
	testenv.WriteFiles(b, dir, map[string]string{"t.csv": growingTestSet(sets), "bank.yaml": topologyOf(bank)})

	times := map[string]time.Duration{}
	measure := func(wantCode int, line string) {
		args := strings.Fields(line)
		cmd := exec.CommandContext(b.Context(), client, args...)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != wantCode {
			b.Fatalf("%s: %v\n%s", line, err, out)
		}
		times[args[0]] = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	testSet := fmt.Sprintf("t.csv --topology bank.yaml --keep-state=%t", kept)
	measure(result.ExitPass, "expect --update "+testSet)
	measure(result.ExitPass, "check "+testSet)
	measure(verdict, "run --attach "+testSet)
	measure(verdict, "regrade results/t/latest")
	measure(verdict, "diff results/t/latest results/t/latest")
	return times
}

// BenchmarkTenTimesTheSets reports how much longer each command takes for 300 sets than for 30.
func BenchmarkTenTimesTheSets(b *testing.B) {
	client := testenv.Program(b, "client")
	sizes := testenv.Sizes(1, 30)
	sets := sizes[len(sizes)-1]
	for _, name := range []string{"fresh-passing", "fresh-failing", "kept-passing", "kept-failing"} {
		kept, failing := strings.HasPrefix(name, "kept"), strings.HasSuffix(name, "failing")
		b.Run(name, func(b *testing.B) {
			var few, many map[string]time.Duration
			for b.Loop() {
				few = timeCommands(b, client, sets, kept, failing)
				many = timeCommands(b, client, 10*sets, kept, failing)
			}
			b.Logf("%d sets: %v\n%d sets: %v", sets, few, 10*sets, many)
			for command, took := range many {
				growth := float64(took) / float64(max(few[command], time.Millisecond))
				b.ReportMetric(growth, command+"-growth")
				if growth > maxGrowth && len(sizes) > 1 {
					b.Errorf("%s takes %.1f times as long, want at most %d", command, growth, maxGrowth)
				}
			}
		})
	}
}
