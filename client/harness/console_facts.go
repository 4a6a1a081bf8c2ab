package harness

import (
	"paxbank/client/console/operator"
	"paxbank/client/input/plan"
	"paxbank/client/record/events"
)

// stallsOf returns the sink for the stalls of a set. It adds what paxbank will do when the wait ends, and when that is.
func (o *consoleObserver) stallsOf(set *plan.Set) events.Sink {
	return func(e events.Event) {
		stalled, isStall := e.(operator.Stalled)
		if !isStall {
			o.events.Send(e)
			return
		}

		facts, limit := stalled.Facts, stalled.Limit
		facts.Next = "gives up the set"
		switch {
		case limit.TypesOnTimeout:
			facts.Next = "types `on_timeout`"
		case limit.IsExtended:
			limit.Left += extraTime(o.options.Console.Deadline)
		case limit.EndsSet && o.canDoWithoutClient():
			facts.Next = "asks the servers for their balances"
		}
		o.events.Send(events.Stalled{Set: set.Number, Topology: set.Topology, Facts: facts, FailsIn: limit.Left})
	}
}
