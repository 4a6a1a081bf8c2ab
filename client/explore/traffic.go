package explore

import (
	"cmp"
	"fmt"

	"paxbank/client/explore/schedule"
	"paxbank/client/input/plan"
	"paxbank/client/input/traffic"
)

// trafficKind is the Kind of a set of package traffic.
const trafficKind = "traffic"

// Traffic comes in runs of sets, since its delay needs a start of the bank. The first run follows the two stories that
// find most. Later ones are far apart, since a set of traffic takes as long as several stories.
const firstTraffic, trafficRun, trafficPeriod = 2, 2, 60

// draw returns the nth random set, from 0.
func (x *exploration) draw(nth int) schedule.Schedule {
	period, at := nth/trafficPeriod, nth%trafficPeriod-firstTraffic
	earlier := period*trafficRun + min(max(at, 0), trafficRun) // sets of traffic
	if at < 0 || at >= trafficRun {
		return schedule.Extended(x.bank, x.Seed, nth-earlier+1, x.Restarts)
	}
	_, commands := traffic.Set(x.bank, x.Seed, earlier+1, x.Restarts)
	return schedule.Schedule{Situation: fmt.Sprintf("traffic %d", earlier+1), Kind: trafficKind, Commands: commands}
}

func isTraffic(s schedule.Schedule) bool { return s.Kind == trafficKind }

// asTraffic lets a plan run as that of a recipe does.
func asTraffic(p *plan.Plan) {
	p.Rules.Delay = cmp.Or(p.Rules.Delay, traffic.Delay)
	for i := range p.Sets {
		p.Sets[i].Traffic = true
	}
}
