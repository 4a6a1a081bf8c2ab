package harness

import (
	"fmt"
	"slices"

	"paxbank/client/input/course"
	"paxbank/client/input/faults"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/internal/links"
)

// This file decides whether the nodes talk to each other through paxbank's proxy, which can count, delay, hold and cut
// their messages.

// startProxy starts the proxy through which the nodes of a bank will talk to each other. It starts none if the run
// does not want one, or can do without one that is not possible.
func (l *bankLauncher) startProxy(b *bank, delay course.Delay) error {
	// A proxy is not possible if the nodes may be on other machines, for example.
	if whyImpossible := links.Possible(b.Topology()); whyImpossible != nil {
		if l.cutsLinks() {
			return &NodesError{fmt.Errorf("the links between the nodes cannot be cut: %w", whyImpossible)}
		}
		return nil
	}

	if delaysMessages := delay != (course.Delay{}); !l.wantsProxy(delaysMessages) {
		return nil
	}

	tracesMessages := l.options.TraceLimit > 0
	return b.StartProxy(links.Options{Messages: tracesMessages}, delay)
}

// wantsProxy reports whether the nodes should talk to each other through paxbank's proxy. They should if the options
// ask for it, or messages are to be delayed, held or cut. A student's nodes also use it otherwise, unless
// Options.Direct is set.
func (l *bankLauncher) wantsProxy(delaysMessages bool) bool {
	// Mid-flight commands, such as Hold and Kill, act while a transfer is in progress.
	holdsMessages := slices.ContainsFunc(l.plan.Sets, func(s plan.Set) bool { return s.Midflight() })
	if l.options.Links || delaysMessages || holdsMessages || l.cutsLinks() {
		return true // only the proxy can delay, hold or cut messages
	}

	// The proxy also shows whether a student's nodes replicate at all.
	return !l.options.isReferenceServer() && !l.options.Direct
}

// cutsLinks reports whether any set of the run cuts links between nodes.
func (l *bankLauncher) cutsLinks() bool {
	if l.options.Fault == setting.Partition {
		return true
	}
	return slices.ContainsFunc(l.plan.Sets, func(s plan.Set) bool { return faults.Cuts.In(&s.Set) })
}
