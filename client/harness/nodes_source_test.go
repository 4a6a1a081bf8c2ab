package harness

import (
	"path/filepath"
	"testing"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/running"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

func TestNodeThatCannotRestartCostsOneSet(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{"t.csv": "1,\"(1, 2, 3)\"\n,F(n3)\n2,\"(5, 6, 3)\"\n"})
	p, err := (&plan.Options{Default: "{bank: {clusters: 1, items: 10}}"}).Read(filepath.Join(dir, "t.csv"))
	if err != nil {
		t.Fatal(err)
	}
	o := Options{Dir: t.TempDir(), Rules: setting.Rules{Fault: setting.Kill}, Once: true}
	const onlyOnAnEmptyDisk = `test -z "$(ls "$7" 2>/dev/null)" && exec "$@"`
	o.Command = []string{"sh", "-c", onlyOnAnEmptyDisk, "sh", testenv.Program(t, "server"), "--id", "{id}", "--listen", "{listen}", "--data", "{data}"}
	res, err := Run(t.Context(), p, o)
	if err != nil || len(res.Verdicts) != 2 || res.Verdicts[0].Verdict == result.Pass || res.Verdicts[1].Verdict != result.Pass {
		t.Errorf("%v: %+v", err, res.Verdicts)
	}
}

func TestOnlyADamagedBankIsReplacedForAnotherAttempt(t *testing.T) {
	for _, damaged := range []bool{false, true} {
		source := &nodeSource{plan: &plan.Plan{}, bank: &bank{damaged: damaged}}
		if replaced := !source.prepareForRepetition(t.Context(), &attempt{}); replaced != damaged {
			t.Errorf("damaged %t: replaced %t", damaged, replaced)
		}
	}
}

func TestNodesWithABacklogAreReplaced(t *testing.T) {
	started := &running.Bank{Processes: new(launch.Processes)}
	for name, c := range map[string]struct {
		bank           bank
		kept, replaced bool
	}{
		"idle nodes":     {bank{Bank: started}, false, false},
		"a backlog":      {bank{Bank: started, hasLeftovers: true}, false, true},
		"kept balances":  {bank{Bank: started, hasLeftovers: true}, true, false},
		"attached nodes": {bank{Bank: &running.Bank{}, hasLeftovers: true}, false, false},
	} {
		p := &plan.Plan{KeepState: c.kept, Sets: []plan.Set{{}}}
		c.bank.runner = &scriptedNodes{}
		nodes := &nodeSource{plan: p, bank: &c.bank}
		if nodes.mustReplaceProcesses(0) != c.replaced || nodes.isUnfit() != c.bank.hasLeftovers {
			t.Errorf("%s: replaced %t, unfit %t", name, nodes.mustReplaceProcesses(0), nodes.isUnfit())
		}
	}
}

func TestOnlyAnotherSetAvoidsTheProcessesThatEndedWithLocks(t *testing.T) {
	p := &plan.Plan{Sets: make([]plan.Set, 2)}
	p.Sets[0].Number, p.Sets[1].Number = 1, 2
	last := record.Set{Set: p.Sets[0].Set, Nodes: []record.Node{{Locks: 1}}}
	s := nodeSource{plan: p, bank: &bank{Bank: &running.Bank{Processes: &scriptedNodes{}}, lastSet: last}}
	if s.mustReplaceProcesses(0) || !s.mustReplaceProcesses(1) {
		t.Errorf("replaced for the same set: %t, for the next: %t", s.mustReplaceProcesses(0), s.mustReplaceProcesses(1))
	}
}
