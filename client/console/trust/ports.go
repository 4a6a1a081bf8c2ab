package trust

import (
	"maps"
	"slices"
)

// Ports has, for each step of a start, the ports that listened before it whenever the program worked. It is never
// changed in place, and the zero value knows of no start.
type Ports struct {
	steps  map[string][]int
	starts int
}

// Worked returns what is known after one more start that has worked. Ports that differ from start to start drop out.
func (p Ports) Worked(listened map[string][]int) Ports {
	if p.starts == 0 {
		return Ports{maps.Clone(listened), 1}
	}
	next := Ports{map[string][]int{}, p.starts + 1}
	for step, ports := range p.steps {
		now, reached := listened[step]
		next.steps[step] = ports
		if reached {
			next.steps[step] = slices.DeleteFunc(slices.Clone(ports), func(port int) bool { return !slices.Contains(now, port) })
		}
	}
	return next
}

// Missing returns the ports that a step still waits for. After a single start it is not known which ports the
// system has chosen at random, so as many others will do.
func (p Ports) Missing(step string, listening []int) []int {
	wanted := p.steps[step]
	if p.starts == 1 && len(listening) >= len(wanted) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(wanted), func(port int) bool { return slices.Contains(listening, port) })
}

// Stable returns the ports that have listened in several starts.
func (p Ports) Stable() map[string][]int {
	if p.starts < 2 {
		return nil
	}
	return p.steps
}
