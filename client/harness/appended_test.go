package harness

import (
	"context"
	"path/filepath"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

func TestAnAppendedSetRunsOnTheSameNodesAndIsStored(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	const text = "1,\"(1, 2, 3)\"\n2,\"(5, 6, 3)\"\n"
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{"t.csv": text})
	whole, err := (&plan.Options{Default: "{bank: {clusters: 1, items: 10}}"}).Read(filepath.Join(dir, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}
	p := *whole
	p.Sets, p.Inputs = whole.Sets[:1], nil

	o := Options{Dir: t.TempDir()}
	o.Command = []string{testenv.Program(t, "server"), "--id", "{id}", "--listen", "{listen}", "--data", "{data}"}
	starts := 0
	o.Processes = func(started *launch.Processes) {
		if started != nil {
			starts++
		}
	}
	o.After = func(context.Context, *runner.Runner, *record.Set, *result.SetVerdict) (Answer, error) {
		p.Sets, p.Inputs = whole.Sets, whole.Inputs
		return Go, nil
	}
	res, err := Run(t.Context(), &p, o)
	if err != nil || res.ExitCode() != result.ExitPass || len(res.Verdicts) != 2 || len(res.planned) != 2 || starts != 1 {
		t.Fatalf("%v, %d starts: %+v", err, starts, res.Verdicts)
	}
	if stored := testenv.ReadFile(t, o.Dir, plan.TestSetInput); stored != text {
		t.Errorf("the stored test set is %q", stored)
	}
}
