package bench

import (
	"testing"
	"time"

	"github.com/prometheus/procfs"
)

func TestCPUOfAllProcessesOfANode(t *testing.T) {
	all := []procfs.ProcStat{
		{PID: 1, UTime: 9000},
		{PID: 10, PPID: 1, PGRP: 10, UTime: 100, CSTime: 200}, // with a child that has ended
		{PID: 11, PPID: 10, PGRP: 11},
		{PID: 12, PPID: 11, PGRP: 11, STime: 400},
		{PID: 13, PPID: 1, PGRP: 10, UTime: 800}, // its parent has ended
	}
	if used, ok := sumTrees(all, []int{10}); used != 15*time.Second || !ok {
		t.Errorf("%s (%t), want 15s", used, ok)
	}
	for _, roots := range [][]int{nil, {10, 20}} {
		if _, ok := sumTrees(all, roots); ok {
			t.Errorf("the time of %v is known", roots)
		}
	}
}
