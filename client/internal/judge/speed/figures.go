package speed

import (
	"maps"
	"strings"

	"paxbank/client/internal/reading/condition"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// Figures has all measures of some sets, in a form that a grade can store.
type Figures struct {
	// Latency is by the target of a latency, or by Name for failovers.
	Latency map[string]Latency
	// Rates has the other measures, by Name.
	Rates map[string]float64
	// WithoutFault: a mid-flight set was easier than it is written.
	WithoutFault bool
}

// Name returns a text such as "p99 cross".
func Name(measure, target string) string { return strings.TrimSpace(measure + " " + target) }

// FiguresOf measures some sets together.
func FiguresOf(sets ...record.Set) Figures {
	f := Figures{Latency: map[string]Latency{}, Rates: map[string]float64{}}
	all := Measure(sets...)
	for target, measured := range map[string]*Speed{"": all, condition.Healthy: Healthy(sets...)} {
		f.Latency[target] = measured.All.Latency()
		if tps, ok := measured.Throughput(); ok {
			f.Rates[Name(condition.Throughput, target)] = tps
		}
	}
	for _, kind := range condition.Commands {
		f.Latency[kind] = all.Of(kind).Latency()
	}
	if calls := all.All.Calls; calls > 0 {
		executed := all.All.Committed + all.All.Read + all.Outcomes[outcome.InsufficientFunds]
		for i := range sets {
			executed += refusedForLackOfMoney(&sets[i])
		}
		f.Rates[condition.Failed] = 100 * float64(calls-executed) / float64(calls)
	}
	f.Latency[condition.Failover] = Failovers("", sets...).Latency()
	for i := range sets {
		for _, span := range sets[i].Failovers {
			f.Latency[Name(condition.Failover, span.Cluster)] = Failovers(span.Cluster, sets...).Latency()
		}
		// In other sets, a fault has no effect only if the nodes already are as it orders.
		_, why := sets[i].MissedFault()
		f.WithoutFault = f.WithoutFault || why != "" && sets[i].Midflight != nil
	}
	maps.DeleteFunc(f.Latency, func(_ string, l Latency) bool { return l.Count == 0 })
	return f
}

// Of returns one of condition.Measures.
func (f Figures) Of(measure, target string) condition.Figure {
	measure, target = condition.Expand(measure, target)
	seen := f.seen(measure, target)
	if f.WithoutFault && target != condition.Healthy {
		return seen.OrWorse(measure)
	}
	return seen
}

func (f Figures) seen(measure, target string) condition.Figure {
	if value, isRate := f.Rates[Name(measure, target)]; isRate {
		return condition.Exactly(value)
	}
	if measure == condition.Failover {
		measure, target = "max", Name(measure, target)
	}
	us, atLeast := f.Latency[target].Statistic(measure)
	if us == 0 && !atLeast {
		return condition.Figure{}
	}
	return condition.Waited(us, atLeast)
}
