package harness

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"paxbank/internal/testenv"
)

// work is the size of a run. All but sets are numbers for each set.
type work struct {
	sets, transfers, faults, expected int
	kept                              bool
}

// files returns a test set whose transfers are spread over the default bank, and its expected file.
func (w work) files() map[string]string {
	var commands, rows strings.Builder
	for set := 1; set <= w.sets; set++ {
		for k := range w.transfers {
			n := set*w.transfers + k
			fmt.Fprintf(&commands, "%d,\"(%d, %d, 1)\"\n", set, n*733%9000+1, (n*1291+7)%9000+1)
			if k < w.faults {
				fmt.Fprintf(&commands, "%d,%c(n3)\n", set, "FR"[k%2])
			}
		}
		for k := range w.expected {
			fmt.Fprintf(&rows, "%d,balance,%d,>0,1\n", set, (set*w.transfers+k)*733%9000+1)
		}
	}
	return map[string]string{"t.csv": commands.String(), "t.expected.csv": rows.String()}
}

// cost runs paxbank on the reference server, and returns what it took without the nodes, by unit.
func (w work) cost(b *testing.B, programs string) map[string]float64 {
	dir := b.TempDir()
	testenv.WriteFiles(b, dir, w.files())
	return costOf(b, programs, dir, "run", "t.csv", "--no-overlap", fmt.Sprint("--keep-state=", w.kept))
}

// costOf runs paxbank in a directory that has t.csv, and returns what it took without the nodes, by unit.
func costOf(b *testing.B, programs, dir string, args ...string) map[string]float64 {
	var out strings.Builder
	cmd := exec.CommandContext(b.Context(), filepath.Join(programs, "paxbank"), args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &out, &out
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	cost := map[string]float64{}
	process, _ := procfs.NewProc(cmd.Process.Pid) // it exists until Wait, whose figures would include the nodes
	for range time.Tick(20 * time.Millisecond) {
		status, _ := process.NewStatus()
		stat, err := process.Stat()
		cost["cpu-s"], cost["memory-MB"] = stat.CPUTime(), max(cost["memory-MB"], float64(status.VmHWM)/1e6)
		if err != nil || stat.State == "Z" {
			break
		}
	}
	if err := cmd.Wait(); err != nil {
		b.Fatalf("%v\n%s", err, &out)
	}
	results := os.DirFS(filepath.Join(dir, "results", "t", "latest"))
	names, _ := fs.Glob(results, "*.*")
	for _, name := range names {
		if info, err := fs.Stat(results, name); err == nil {
			cost["files-MB"] += float64(info.Size()) / 1e6
		}
	}
	return cost
}

// BenchmarkGrowth grows a run tenfold in each direction. No cost may grow more than twelvefold, and kept balances
// may cost 1.5 times what fresh ones do.
func BenchmarkGrowth(b *testing.B) {
	programs := testenv.Programs(b, "client", "server")
	type step struct {
		name string
		work
		limits map[string]float64 // of the ratio to earlier steps
	}
	costs := map[string]map[string]float64{}
	for _, s := range testenv.Sizes(
		step{"tiny", work{3, 20, 2, 2, true}, nil},
		step{"fresh", work{50, 20, 2, 10, false}, nil},
		step{"kept", work{50, 20, 2, 10, true}, map[string]float64{"fresh": 1.5}},
		step{"rows", work{50, 200, 2, 10, false}, map[string]float64{"fresh": 12}},
		step{"faults", work{50, 20, 20, 10, false}, map[string]float64{"fresh": 12}},
		step{"expected", work{50, 20, 2, 100, false}, map[string]float64{"fresh": 12}},
		step{"fresh-sets", work{500, 20, 2, 10, false}, map[string]float64{"fresh": 12}},
		step{"kept-sets", work{500, 20, 2, 10, true}, map[string]float64{"kept": 12, "fresh-sets": 1.5}},
	) {
		b.Run(s.name, func(b *testing.B) {
			for b.Loop() {
				costs[s.name] = s.cost(b, programs)
			}
			for unit, cost := range costs[s.name] {
				b.ReportMetric(cost, unit)
				for base, limit := range s.limits {
					if before := costs[base][unit]; before > 0 && cost > limit*before {
						b.Errorf("%.1f %s are %.1f times those of %s, want at most %g", cost, unit, cost/before, base, limit)
					}
				}
			}
		})
	}
}
