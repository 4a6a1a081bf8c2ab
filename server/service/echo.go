package service

import (
	"context"
	"math/rand/v2"
	"slices"

	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/replica"
)

// pendingEcho is a question to another node whose answer is waited for.
type pendingEcho struct {
	ctx      context.Context
	round    uint64
	answered chan struct{}
}

// echo waits until all that another node of the cluster has sent so far has arrived. It asks
// with MEET, whose answer the replica ignores.
func (e *eventLoop) echo(ctx context.Context, to ids.Node) error {
	p := pendingEcho{ctx: ctx, round: rand.Uint64(), answered: make(chan struct{})}
	err := e.do(ctx, "a message to its leader", func() {
		e.echoes = append(e.echoes, p)
		e.sendAfterWrite([]replica.Send{{To: to, Message: &paxos.Meet{Round: p.round}}})
	})
	if err != nil {
		return err
	}
	select {
	case <-p.answered:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// endEchoes ends those that the events answer, or that nobody waits for. It runs in the event loop.
func (e *eventLoop) endEchoes(events []replica.Event) {
	e.echoes = slices.DeleteFunc(e.echoes, func(p pendingEcho) bool {
		for i := range events {
			if m, ok := events[i].Message.(*paxos.MeetReply); ok && m.Round == p.round {
				close(p.answered)
				return true
			}
		}
		return p.ctx.Err() != nil
	})
}
