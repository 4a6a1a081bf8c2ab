package compare

import (
	"cmp"

	"paxbank/client/internal/reading/choice"
	"paxbank/client/internal/reading/setting"
	"paxbank/client/record"
)

// Differences lists the differences between the settings of two runs.
func Differences(a, b *record.Run) []string { return choice.Differences(measured(a), measured(b)) }

// measured returns the setting of a run. What a set has recorded comes before the run's parts: these lack the numbers
// that nobody has chosen, and releases up to 0.12.0 stored none.
func measured(run *record.Run) choice.Measured {
	words := run.Setting()
	m := choice.Measured{Others: setting.Setting{Program: words.Program, Bank: words.Bank, Course: words.Course, Details: words.Details}}
	for _, part := range choice.Parts {
		delete(m.Others.Details, part.Record)
	}

	s := choice.ParseRecord(run.Parts)
	s.Order, s.Fault = cmp.Or(run.Order, choice.Conflict), cmp.Or(run.Fault, choice.Pause)
	s.KeepState = new(s.Kept() || run.KeptBalances())
	for i := range run.Sets {
		set := &run.Sets[i]
		if t := set.Topology; t != nil && !set.Skipped {
			s.Bank = choice.Numbers(len(t.Clusters), len(t.Nodes()), t.ItemCount(), t.InitialBalance)
			s.Semantics, s.Delay, s.Deadline = cmp.Or(set.Semantics, choice.Strict), set.AppliedDelay(), set.Deadline
			m.Settings = append(m.Settings, s)
		}
	}
	if m.Settings == nil {
		m.Settings = []choice.Setting{s}
	}
	return m
}
