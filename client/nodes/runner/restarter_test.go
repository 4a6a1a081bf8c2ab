package runner

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/fakebank"
)

// jointStart is a bank whose ended nodes come up only once all of them are starting.
type jointStart struct {
	*fakebank.Bank
	mu       sync.Mutex
	ended    map[string]string
	starting chan struct{} // closed when none is left in ended
}

func (b *jointStart) Ended() map[string]string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.ended
}

func (b *jointStart) Restart(ctx context.Context, id string) (string, error) {
	b.mu.Lock()
	delete(b.ended, id)
	if len(b.ended) == 0 {
		close(b.starting)
	}
	b.mu.Unlock()
	select {
	case <-b.starting:
		return b.Bank.Restart(ctx, id)
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

func TestNodesThatASetLeftDeadStartSideBySide(t *testing.T) {
	for _, keep := range []bool{false, true} {
		b, r := bank(t, Options{KeepState: keep})
		run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 51, 1)}})
		processes := &jointStart{Bank: b, ended: map[string]string{}, starting: make(chan struct{})}
		dead := []string{"n2", "n3", "n5"}
		for _, id := range dead {
			if err := b.Kill(id); err != nil {
				t.Fatal(err)
			}
			processes.ended[id] = "signal: killed"
		}
		r.options.Processes = processes

		res := run(t, r, testset.Set{Number: 2, Commands: []testset.Command{transfer(2, 1, 51, 1)}})
		var restarted []string
		for _, e := range res.Events {
			if words := strings.Fields(e.Text); slices.Contains(words, "restarted") {
				restarted = append(restarted, words[1])
			}
		}
		if !slices.Equal(restarted, dead) || len(res.Problems) > 0 || res.Calls[0].Outcome != outcome.Committed {
			t.Errorf("kept state %t: restarted %v, problems %v, outcome %s", keep, restarted, res.Problems, res.Calls[0].Outcome)
		}
	}
}

func TestARestartThatEndsByItselfIsACrash(t *testing.T) {
	for isCrash, err := range map[bool]error{
		true:  &crashError{node: "n2", how: "signal: killed"},
		false: errors.New("not ready, so it got signal: killed"),
	} {
		nodes := &nodeStates{killed: map[string]bool{"n2": true}, exited: map[string]bool{"n2": true}}
		(&restarter{nodes: nodes}).noteFailedRestart("n2", err)
		if isNewExit := !nodes.exited["n2"]; isNewExit != isCrash {
			t.Errorf("%v: counts as a new exit: %t", err, isNewExit)
		}
	}
}
