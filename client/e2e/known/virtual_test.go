package known

import (
	"context"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alecthomas/kong"

	"paxbank/client/bench"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/running"
	"paxbank/client/nodes/running/runningtest"
	"paxbank/client/report/mergedlog"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// inMemory is this machine with the nodes of a design.
type inMemory struct {
	harness.ThisMachine
	design design
}

func (m inMemory) Start(ctx context.Context, config launch.Config) (running.Processes, error) {
	host := &runningtest.Host{Prepare: func(nodes *runningtest.Nodes) error {
		m.design.apply(nodes.Bank, time.Sleep)
		return nil
	}}
	return host.Start(ctx, config)
}

func (inMemory) Follow(string, *mergedlog.Live) *mergedlog.Follower { return nil }

func oneCluster(t testing.TB) *topology.Topology {
	bank, err := topology.Uniform(1, 3, 1000, 1_000_000)
	if err != nil {
		t.Fatal(err)
	}
	return bank
}

func TestFiguresInVirtualTime(t *testing.T) {
	testenv.Long(t)
	for _, s := range readScenarios(t) {
		for _, variant := range s.variants() {
			t.Run(s.name+" "+strings.Join(variant, " "), func(t *testing.T) {
				dir := t.TempDir()
				synctest.Test(t, func(t *testing.T) {
					defer time.Sleep(time.Hour) // the handlers that are left end by themselves
					s.playInMemory(t, variant, dir)
				})

				got := s.figuresIn(t, dir)
				for name, want := range s.truth {
					// A few transfers are under way at the edges of the measured time, and around a failover.
					if _, isClose := s.errorOf(name, got, 0.015, 0); !isClose {
						t.Errorf("%s: %.2f, want %.2f", name, got[name], want)
					}
				}
			})
		}
	}
}

func (s *scenario) playInMemory(t *testing.T, variant []string, dir string) {
	machine := inMemory{design: s.bank}
	if s.flags == nil {
		sets := t.TempDir()
		testenv.WriteFiles(t, sets, map[string]string{"t.csv": s.testSet()})
		p, err := (&plan.Options{Default: "{bank: {clusters: 1, items: 10}}"}).Read(filepath.Join(sets, "t.csv"))
		if err != nil {
			t.Fatal(err)
		}
		options := harness.Options{Dir: dir, Host: machine}
		options.Fault = variant[1]
		if _, err := harness.Run(t.Context(), p, options); err != nil {
			t.Fatal(err)
		}
		return
	}

	var command bench.Command
	if _, err := kong.Must(&command).Parse(slices.Concat(s.flags, variant)); err != nil {
		t.Fatal(err)
	}
	if _, err := command.Run(t.Context(), bench.Env{Stdout: io.Discard, Topology: oneCluster(t), Machine: machine, Dir: dir}); err != nil {
		t.Fatal(err)
	}
}
