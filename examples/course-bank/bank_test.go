package main

import (
	"sync"
	"testing"
)

// A leader that commits after its successor's abort was logged must report the abort.
func TestFirstDecisionCounts(t *testing.T) {
	for _, first := range []bool{true, false} {
		s := &Server{
			id: 1, leader: 1, term: 1,
			owns: func(item int64) bool { return item == 1 }, initial: func(int64) int64 { return 10 },
			leaders: func(int64) []int { return nil },
			balance: map[int64]int64{}, outcome: map[name]bool{}, prepared: map[name]bool{},
			stopped: true, // nobody is told
		}
		s.changed = sync.NewCond(&s.mu)
		txn := Txn{From: 1, To: 2, Amount: 3}
		if err := s.propose("P", txn); err != nil {
			t.Fatal(err)
		}
		for _, decision := range []bool{first, !first} {
			if got, err := s.decide(txn, decision); err != nil || got != first {
				t.Errorf("deciding %t after %t: %t, %v", decision, first, got, err)
			}
		}
		if got, want := s.has(1), map[bool]int64{true: 7, false: 10}[first]; got != want {
			t.Errorf("first decision %t: balance %d, want %d", first, got, want)
		}
	}
}
