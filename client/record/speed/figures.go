package speed

import (
	"maps"
	"strings"

	"paxbank/client/input/condition"
	"paxbank/client/input/outcome"
	"paxbank/client/record"
)

// Figures has all measures of some sets, in a form that a grade can store.
type Figures struct {
	// Latency is by the kind of command: "", "intra", "cross", "read" or "healthy". It also has the failovers, under
	// "failover" for all clusters and under "failover c1" for one.
	Latency map[string]Latency
	// Rates has the throughput and the percentage of failed commands, under the keys that Name returns.
	Rates map[string]float64
	// WithoutFault is true if a mid-flight set has missed its fault, and so was easier than it is written.
	WithoutFault bool
}

// Name joins a measure and the commands or the cluster that it is about, as in "p99 cross". The target may be "".
func Name(measure, target string) string { return strings.TrimSpace(measure + " " + target) }

// FiguresOf measures some sets together.
func FiguresOf(sets ...record.Set) Figures {
	figures := Figures{Latency: map[string]Latency{}, Rates: map[string]float64{}}
	all := Measure(sets...)

	for target, speed := range map[string]*Speed{"": all, condition.Healthy: Healthy(sets...)} {
		figures.Latency[target] = speed.All.Latency()
		if throughput, ok := speed.Throughput(); ok {
			figures.Rates[Name(condition.Throughput, target)] = throughput
		}
	}
	for _, kind := range condition.Commands {
		figures.Latency[kind] = all.Of(record.CallKind(kind)).Latency()
	}
	if all.All.Calls > 0 {
		figures.Rates[condition.Failed] = percentFailed(all, sets)
	}

	figures.Latency[condition.Failover] = Failovers("", sets...).Latency()
	for i := range sets {
		for _, failover := range sets[i].Failovers {
			figures.Latency[Name(condition.Failover, failover.Cluster)] = Failovers(failover.Cluster, sets...).Latency()
		}

		// In other sets, a fault has no effect only if the nodes already are as it orders.
		if _, whyMissed := sets[i].MissedFault(); whyMissed != "" && sets[i].Midflight != nil {
			figures.WithoutFault = true
		}
	}

	maps.DeleteFunc(figures.Latency, func(_ string, latency Latency) bool { return latency.Count == 0 })
	return figures
}

// percentFailed returns the percentage of the commands of some sets that the bank has not executed. A refusal for lack
// of money counts as executed. speed is the speed of these sets, and must have at least one call.
func percentFailed(speed *Speed, sets []record.Set) float64 {
	executed := speed.All.Committed + speed.All.Read + speed.Outcomes[outcome.InsufficientFunds]
	for i := range sets {
		executed += refusedForLackOfMoney(&sets[i])
	}
	return 100 * float64(speed.All.Calls-executed) / float64(speed.All.Calls)
}

// Of returns the figure for one of condition.Measures and a target, such as "p99" and "cross". If a set has missed its
// fault, the figure is only a bound, because the fault might have made it worse.
func (f Figures) Of(measure, target string) condition.Figure {
	measure, target = condition.Expand(measure, target)
	figure := f.measured(measure, target)
	if f.WithoutFault && target != condition.Healthy {
		return figure.OrWorse(measure)
	}
	return figure
}

// measured looks up the figure for a measure and a target. It returns the zero value if there is none.
func (f Figures) measured(measure, target string) condition.Figure {
	if rate, isRate := f.Rates[Name(measure, target)]; isRate {
		return condition.Exactly(rate)
	}

	latency, statistic := f.Latency[target], measure
	if measure == condition.Failover { // the longest one counts
		latency = f.Latency[Name(measure, target)]
		statistic = "max"
	}

	microseconds, atLeast := latency.Statistic(statistic)
	if microseconds == 0 && !atLeast {
		return condition.Figure{}
	}
	return condition.Waited(microseconds, atLeast)
}
