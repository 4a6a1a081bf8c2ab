package hosts

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"paxbank/client/bench"
	"paxbank/client/input/outcome"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// Nodes on hosts of their own pass test sets over a network that delays and loses packets, while a
// service manager stops and starts them.
func TestSets(t *testing.T) {
	b := start(t, options{balance: 10})
	b.network.Shape(2*time.Millisecond, 50)
	kill := []string{"--fault", "kill", "--fault-cmd", b.faults}
	runs := [][]string{append(kill, "--sets", "1,4,5")}
	if long {
		runs = [][]string{kill, {"--fault", "pause"}}
	}
	for _, flags := range runs {
		out := b.client(append([]string{"run", "../../../testsets/course.csv"}, flags...)...)()
		_, verdict, _ := bytes.Cut(out, []byte("course.csv: pass"))
		t.Logf("%s: pass%s", flags[1], bytes.SplitN(verdict, []byte("\n"), 2)[0])
	}
	if t.Logf("%d packets were lost", b.network.Lost()); b.network.Lost() == 0 {
		t.Error("want some")
	}
}

// The network separates a leader from all other nodes, or a cluster from the others. Clients still
// reach all.
func TestPartitions(t *testing.T) {
	const load = "--deadline 1s --rate 500 --cross 50"
	c1 := []string{"n1", "n2", "n3"}
	apart := func(names ...string) func(from, to *Host) bool {
		return func(from, to *Host) bool {
			return from.Group >= 0 && to.Group >= 0 && slices.Contains(names, from.Name) != slices.Contains(names, to.Name)
		}
	}
	t.Run("leader", func(t *testing.T) {
		underLoad(t, options{balance: rich}, 6*time.Second, load, func(b *bank) {
			b.awaitAnswers("committed", c1...)
			var leader, others []string
			for _, name := range c1 {
				if strings.Contains(b.nodes[name].get("/metrics"), `paxbank_leader_ready{node="`+name+`"} 1`) {
					leader = append(leader, name)
				} else {
					others = append(others, name)
				}
			}
			b.network.Cut(apart(leader...))
			before := b.answered("committed", others...)
			b.awaitAnswers("committed", others...)
			if b.answered("committed", others...) == before {
				b.Error("no other leader was elected")
			}
			b.network.Cut(nil)
		}, func(b *bank, r *bench.Result) {
			// The result omits the count if a node's status came late.
			if r.Elections != nil && *r.Elections == 0 {
				b.Error("the election was not counted")
			}
		})
	})
	t.Run("cluster", func(t *testing.T) {
		underLoad(t, options{balance: rich}, 6*time.Second, load, func(b *bank) {
			b.awaitAnswers("committed", c1...)
			b.network.Cut(apart(c1...))
			b.awaitAnswers("aborted", c1...)
			b.awaitAnswers("committed", c1...)
			b.network.Cut(nil)
		}, func(*bank, *bench.Result) {})
	})
}

// A cross-shard transfer takes two round trips between the clusters: the vote and the acknowledgement.
// Load only adds time, so the fastest of many transfers shows how many it needs.
func TestRoundTrips(t *testing.T) {
	const between = 80 * time.Millisecond
	b := start(t, options{balance: rich})
	b.network.Shape(between, 0)
	b.must(os.WriteFile(b.path("trips.csv"), []byte("1"+strings.Repeat(`,"(1, 3001, 1)"`+"\n", 50)), 0o644))
	b.client("run", b.path("trips.csv"), "--order", "serial")()
	run, err := record.Read(strings.NewReader(testenv.ReadFile(t, b.path("results", "trips", "latest"), "history.jsonl")))
	b.must(err)

	fastest := time.Hour
	for _, c := range run.Sets[0].Calls {
		if c.Outcome == outcome.Committed {
			fastest = min(fastest, c.End-c.Start)
		}
	}
	trips := float64(fastest) / float64(between)
	t.Logf("%s between clusters: %s, which is %.2f round trips", between, fastest, trips)
	if trips < 2 || trips > 2.5 {
		t.Error("want two")
	}
}

// One node after the other is upgraded under load, from the last release or the server in HOSTS_BEFORE:
// every transfer commits. With HOSTS=all, which needs a quiet machine, it does so within a second.
func TestRollingUpgrade(t *testing.T) {
	testenv.NeedRoot(t)
	before, rate := os.Getenv("HOSTS_BEFORE"), "100"
	if before == "" {
		before = filepath.Join(testenv.ReleasedPrograms(t, "server"), "paxbank-server")
	}
	if long {
		rate = "500"
	}
	o := options{balance: rich, server: before, delay: 10 * time.Millisecond}
	underLoad(t, o, 30*time.Second, "--cross 20 --rate "+rate, upgradeAll, func(b *bank, r *bench.Result) {
		// From the intended start, so this includes every pause of the service.
		c, longest := r.Counts, micros(r.LatencyMicros.Max)
		if b.Logf("%+v; the slowest took %s", c, longest); c.Aborted+c.Unavailable+c.Unknown+r.NotStarted > 0 || long && longest > time.Second {
			b.Error("want all committed within a second")
		}
	})
}

func upgradeAll(b *bank) {
	began := time.Now()
	for cluster := range slices.Chunk([]string{"n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9"}, 3) {
		b.awaitAnswers("committed", cluster...)
		for _, name := range cluster {
			n := b.nodes[name]
			n.end(syscall.SIGTERM)
			n.program = b.path("paxbank-server")
			b.must(b.begin(n))
			b.awaitReady(n)
			b.awaitAnswers("committed", cluster...)
			b.Logf("%s is upgraded after %s", name, time.Since(began).Round(time.Second))
		}
	}
}

// systemd understands every line of the unit.
func TestUnit(t *testing.T) {
	testenv.Need(t, "systemd-analyze")
	unit, err := os.ReadFile(unitFile)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "paxbank.service")
	if err := os.WriteFile(file, bytes.ReplaceAll(unit, []byte(unitProgram), []byte("/bin/true")), 0o644); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("systemd-analyze", "verify", file).CombinedOutput(); err != nil || bytes.Contains(out, []byte("paxbank")) {
		t.Errorf("%v\n%s", err, out)
	}
}
