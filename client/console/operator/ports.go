package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/console/supervisor"
	"paxbank/client/console/transcript"
	"paxbank/client/console/trust"
	"paxbank/internal/clock"
)

// portPoll is the time between two looks at the ports, each of which takes the processor from a starting bank.
const portPoll = 150 * time.Millisecond

// portWait delays each step of a start until the ports listen that did so when the program worked. A client that is
// started before its servers listen often gives up, and nothing that they print need tell when they do.
type portWait struct {
	options   *Options
	processes *processes
	waiter    *waiter
	readiness *readiness

	listened transcript.Listening // before each step of this start
}

// before is called before a step, such as transcript.BeforeClient. It waits for the step's ports, pauses, and notes
// which ports listen now.
func (p *portWait) before(ctx context.Context, step string, pause time.Duration) error {
	if len(p.processes.terminals) == 0 { // nothing runs that could listen
		return clock.Sleep(ctx, pause)
	}

	listening, err := p.awaitPorts(ctx, step)
	if err != nil {
		return err
	}
	if pause > 0 {
		p.options.Progress(fmt.Sprintf("pausing for %s", pause))
		if err := p.waiter.sleep(ctx, pause); err != nil {
			return err
		}
		listening = p.processes.host.Listening()
	}
	p.listened[step] = listening
	return nil
}

// awaitPorts returns the ports that listen after the wait. If one stays away until the deadline, the start goes on: it
// shows by itself whether it needed that port.
func (p *portWait) awaitPorts(ctx context.Context, step string) (listening []int, err error) {
	listening = p.processes.host.Listening()
	missing := p.missing(p.options.Ports, step, listening)
	if len(missing) == 0 {
		return listening, nil
	}

	err = p.waiter.until(ctx, p.processes.terminals[0], fmt.Sprintf("port %d", missing[0]), func() (bool, error) {
		_, err := p.readiness.answerQuestions(p.processes.others())
		err = cmp.Or(err, clock.Sleep(ctx, portPoll))
		listening = p.processes.host.Listening()
		allListen := len(p.missing(p.options.Ports, step, listening)) == 0
		return allListen || p.processes.client.ended(), err
	})
	if _, late := errors.AsType[*TimeoutError](err); err != nil && !late {
		return nil, err
	}
	return listening, p.readiness.awaitIdle(ctx) // a server often opens its port before it has filled its database
}

// missing returns the ports that a step needs and that do not listen. Both the description and earlier starts tell
// which it needs.
func (p *portWait) missing(earlier trust.Ports, step string, listening []int) []int {
	if !supervisor.KnowsPorts {
		return nil
	}
	listens := func(port int) bool { return slices.Contains(listening, port) }
	described := slices.DeleteFunc(slices.Clone(p.options.Console.Listening[step]), listens)
	return append(described, earlier.Missing(step, listening)...)
}

// lacked reports whether a step of the start was taken without a port that it is now known to need.
func (p *portWait) lacked(known trust.Ports) bool {
	for step, listening := range p.listened {
		if len(p.missing(known, step, listening)) > 0 {
			return true
		}
	}
	return false
}
