package worker

import (
	"context"
	"encoding/json"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/machine"
	"paxbank/client/support/load"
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
			alone := gradetest.Proceeds(func() { done = worker.Repeat(t.Context(), true) })
			if time.Sleep(time.Hour); alone() {
				t.Fatal("alone beside another run")
			}
			endOther()
			next := gradetest.Proceeds(func() { m.Take(machine.Tolerant) })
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

func TestHeavyRunKeepsOthersOutUntilItEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &machine.Turns{Jobs: 1}
		grader := &Responder{Turns: m, out: io.Discard}
		var worker load.HeavyListener = &remoteMachine{send: func(e Event) { grader.receive(t.Context(), e.Question) }}
		worker.Heavy()
		worker.Heavy()
		synctest.Wait()
		admitted := gradetest.Proceeds(func() { _ = m.Admit(t.Context(), context.Cause) }) // its context does not end
		if admitted() {
			t.Error("admitted beside it")
		}
		if grader.close(); !admitted() {
			t.Error("not admitted after it")
		}
	})
}
