package harness

import (
	"path/filepath"
	"testing"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

func TestASetThatReachesItsLimitCostsOnlyItself(t *testing.T) {
	testenv.Long(t)
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{"t.csv": "1,\"(1, 2, 1); Wait(30s)\",\n2,\"(1, 2, 1)\",\n"})
	p, err := (&plan.Options{Course: "{bank: {clusters: 1, nodes_per_cluster: 1}}"}).Read(filepath.Join(dir, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}
	limits := map[int]time.Duration{1: time.Second, 2: time.Hour}
	o := Options{Dir: t.TempDir(), Once: true, SetLimit: func(set *plan.Set) time.Duration { return limits[set.Number] }}
	o.Command = []string{testenv.Program(t, "server"), "--id", "{id}", "--listen", "{listen}", "--data", "{data}"}
	res, err := Run(t.Context(), p, o)
	if err != nil {
		t.Fatal(err)
	}
	if why := res.Run.Sets[0].Unfinished; why != "it was ended by its own time limit of 1s" || res.Run.Interrupted {
		t.Errorf("set 1: %q; interrupted: %v", why, res.Run.Interrupted)
	}
	if res.Verdicts[0].Verdict != result.Unknown || res.Verdicts[1].Verdict != result.Pass {
		t.Errorf("verdicts %s and %s", res.Verdicts[0].Verdict, res.Verdicts[1].Verdict)
	}
}
