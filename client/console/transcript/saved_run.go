package transcript

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// This file reads all sets of an output that was saved to a file.

// Run is what a program ran.
type Run struct {
	Sets             []*testset.Set
	On               []*topology.Topology // the bank of each set
	Order, Semantics string               // as in a record.Set
	Keep             bool                 // balances are kept from set to set
	Rules            outcome.Rules
	// Only are the numbers of the sets that are wanted; nil: all. An output may have just these, or all Sets.
	Only []int
}

// names reports whether a set names an item.
func (r *Run) names(item int64) bool {
	return item != 0 && slices.ContainsFunc(r.Sets, func(s *testset.Set) bool {
		return slices.ContainsFunc(s.Commands, func(c testset.Command) bool { return c.From == item || c.To == item || c.Item == item })
	})
}

// Read returns the records of the wanted sets, from a saved output.
func (r *Run) Read(c *Console, text string) (records []record.Set) {
	if len(r.Sets) == 0 {
		return nil
	}
	ran := make([]int, len(r.Sets))
	for i, set := range r.Sets {
		ran[i] = set.Number
	}

	parts := c.Split(text, ran, r.On[0])
	if r.Only != nil && r.hasOnlyWanted(parts, c.typedSets(text, ran, r.On[0])) {
		ran, parts = r.Only, c.Split(text, r.Only, r.On[0])
	}

	// A later set may prove the line pattern of an earlier one. So a first pass collects the proofs, and a second one applies them.
	var proven provenPlaces
	suspected := false
	records = r.records(c, ran, parts, func(reading *Reading) record.Set {
		proven.add(reading)
		suspected = suspected || reading.Suspects() != nil
		return reading.Record
	})
	if !suspected {
		return records
	}
	return r.records(c.WithLinePatterns(proven.linePatterns), ran, parts, proven.doubt)
}

// records reads the sets that ran, and returns what accept makes of the wanted ones.
func (r *Run) records(c *Console, ran []int, parts map[int][]Part, accept func(*Reading) record.Set) (records []record.Set) {
	bank := Bank{Order: r.Order, Semantics: r.Semantics, Keep: r.Keep, Rules: r.Rules}
	for i, set := range r.Sets {
		if !slices.Contains(ran, set.Number) {
			continue
		}
		shown := accept(bank.Read(c, set, r.On[i], parts[set.Number]))
		bank.Ended(&shown)
		if r.Only == nil || slices.Contains(r.Only, set.Number) {
			records = append(records, shown)
		}
	}
	return records
}

// hasOnlyWanted reports whether an output is that of a program that was given just the wanted sets. typed:
// its parts were counted, and not named by the program.
func (r *Run) hasOnlyWanted(parts map[int][]Part, typed bool) bool {
	if typed {
		return len(parts) <= len(r.Only)
	}
	for number := range parts {
		if !slices.Contains(r.Only, number) {
			return false
		}
	}
	return true
}
