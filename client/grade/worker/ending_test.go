package worker

import (
	"testing"

	"paxbank/client/record"
)

func TestWhichEndsMayComeFromOutside(t *testing.T) {
	for how, want := range map[string]bool{
		"signal: killed": true, "signal: terminated": true, "exit status 137": true, "exit status 143": true,
		"signal: segmentation fault": false, "signal: aborted": false, "exit status 1": false, "exit status 139": false,
		"killed: used more than 512 MiB of memory": false, "signal: file size limit exceeded": false,
	} {
		for _, set := range []record.Set{{Crashed: map[string]string{"n1": how}}, {Console: &record.Console{Exit: how}}} {
			if got := wasKilled(&set); got != want {
				t.Errorf("%s: got %t", how, got)
			}
		}
	}
}

func TestAnEndingHasOnlyTheLastWordsOfItsNode(t *testing.T) {
	sets := []record.Set{{Crashed: map[string]string{"n2": "exit status 1: 2027/01/05 14:00:00 open config.json: no such file"}}}
	if got := ending(sets); got != "exit status 1\n2027/01/05 14:00:00 open config.json: no such file" {
		t.Errorf("%q", got)
	}
}
