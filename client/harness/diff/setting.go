package diff

import (
	"cmp"

	"paxbank/client/input/setting"
	"paxbank/client/record"
)

// Differences lists the differences between the settings of two runs.
func Differences(a, b *record.Run) []string { return setting.Differences(measured(a), measured(b)) }

// measured returns the setting of a run. What a set has recorded comes before the run's parts: these lack the numbers
// that nobody has chosen, and releases up to 0.12.0 stored none.
func measured(run *record.Run) setting.Measured {
	words := run.Setting()
	m := setting.Measured{Others: setting.Description{Program: words.Program, Bank: words.Bank, Course: words.Course, Details: words.Details}}
	for _, part := range setting.Parts {
		delete(m.Others.Details, part.Record)
	}

	s := setting.ParseRecord(run.Parts)
	s.Order, s.Fault = cmp.Or(run.Order, setting.Conflict), cmp.Or(run.Fault, setting.Pause)
	s.KeepState = new(s.Kept() || run.KeptBalances())
	for i := range run.Sets {
		set := &run.Sets[i]
		if t := set.Topology; t != nil && !set.Skipped {
			s.Bank = setting.Numbers(len(t.Clusters), len(t.Nodes()), t.ItemCount(), t.InitialBalance)
			s.Semantics, s.Delay, s.Deadline = cmp.Or(set.Semantics, setting.Strict), set.AppliedDelay(), set.Deadline
			m.Settings = append(m.Settings, s)
		}
	}
	if m.Settings == nil {
		m.Settings = []setting.Setting{s}
	}
	return m
}
