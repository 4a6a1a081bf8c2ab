package worker

import (
	"encoding/json"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/internal/grading/fixture"
	"paxbank/client/internal/grading/machine"
)

func TestRepetitionAloneWaitsForOthersAndCostsNoTime(t *testing.T) {
	for _, dies := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			m, began := &machine.Turns{Jobs: 1}, time.Now()
			var spent atomic.Bool
			clock := machine.NewAllowance(time.Minute, func() { spent.Store(true) })
			replies, out := io.Pipe()
			defer out.Close()
			grader := &Responder{Turns: m, Clocks: []*machine.Allowance{clock}, out: out}
			worker := &remoteMachine{send: func(e Event) { grader.receive(t.Context(), e.Question) }, replies: map[int]chan bool{}}
			go worker.listen(json.NewDecoder(replies))

			if m.Take(machine.Tolerant); worker.Shared(began) {
				t.Error("shared with nobody")
			}
			endOther := m.Hold(machine.Tolerant)
			var done func()
			alone := fixture.Proceeds(func() { done = worker.Repeat(t.Context(), true) })
			if time.Sleep(time.Hour); alone() {
				t.Fatal("alone beside another run")
			}
			endOther()
			next := fixture.Proceeds(func() { m.Take(machine.Tolerant) })
			if !alone() || next() || spent.Load() {
				t.Fatalf("alone: %t, the next run: %t, time spent: %t", alone(), next(), spent.Load())
			}
			if !dies {
				done()
			}
			grader.close()
			if time.Sleep(2 * time.Minute); !next() || !spent.Load() || !worker.Shared(began) {
				t.Errorf("afterwards, the next run: %t, time spent: %t", next(), spent.Load())
			}
		})
	}
}
