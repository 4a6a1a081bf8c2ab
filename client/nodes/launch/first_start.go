package launch

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"paxbank/internal/lazy/regexp"

	"paxbank/internal/topology"
)

// earlyEndPause is how long the notice of a node that has ended at its start is held back. If all nodes have the same
// mistake, the error of Start comes sooner, and says it.
const earlyEndPause = 700 * time.Millisecond

// startAll starts nodes concurrently, and returns the error of the first in their order. Usually all have the same cause.
func (f *Processes) startAll(ctx context.Context, nodes []topology.Node) error {
	ctx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	ends := &earlyEnds{nodes: len(nodes), giveUp: giveUp, notice: f.cfg.Notice}
	defer ends.close()

	errs := make([]error, len(nodes))
	var wg sync.WaitGroup
	chain := ctx
	for i, n := range nodes {
		// Once a node has failed, the errors of later ones do not count, so nobody waits for them.
		own := chain
		later, abandonLater := context.WithCancel(own)
		defer abandonLater()
		chain = later

		wg.Go(func() {
			if errs[i] = f.startNode(own, n.ID, ends.add); errs[i] != nil {
				abandonLater()
			}
		})
	}
	wg.Wait()

	if ends.isHopeless() {
		return ends.first[nodes[0].ID]
	}
	return cmp.Or(errs...)
}

// earlyEnds follows the nodes that end before they are ready. Each is started again, since its port may have been
// taken, or another node may have been in its way. The user does not have to wait for that to see the reason.
type earlyEnds struct {
	nodes  int
	giveUp func()
	notice func(string) // or nil

	mu      sync.Mutex
	first   map[string]*EndedError // by node
	pending *time.Timer            // of the notice
}

func (e *earlyEnds) add(end *EndedError) {
	exit := end.node.exit()

	e.mu.Lock()
	if e.first == nil {
		e.first = map[string]*EndedError{}
		e.pending = time.AfterFunc(earlyEndPause, func() { e.tell(exit) })
	}
	e.first[exit.Node] = cmp.Or(e.first[exit.Node], end)
	e.mu.Unlock()

	if e.isHopeless() {
		e.giveUp()
	}
}

func (e *earlyEnds) tell(exit Exit) {
	if e.notice == nil {
		return
	}
	reason := exit.Reason
	if exit.place() != "" {
		reason += ", " + exit.place()
	}
	e.notice(fmt.Sprintf("Node %s ended at its start (%s), and is started again.", exit.Node, reason))
}

// isHopeless reports whether further attempts cannot help.
func (e *earlyEnds) isHopeless() bool {
	e.mu.Lock()
	defer e.mu.Unlock()

	var exits []Exit
	for _, end := range e.first {
		exits = append(exits, end.node.exit())
	}
	return len(exits) == e.nodes && haveSameMistake(exits)
}

func (e *earlyEnds) close() {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.pending != nil {
		e.pending.Stop()
	}
}

// aboutPort matches the errors with which runtimes report a port that is taken.
var aboutPort = regexp.MustCompile(`(?i)addr|bind|listen|\bports?\b|socket|in use`)

// haveSameMistake reports whether nodes have all ended with an exception in one line of their source, which is not about
// their port.
func haveSameMistake(exits []Exit) bool {
	return !slices.ContainsFunc(exits, func(e Exit) bool {
		return e.place() == "" || e.place() != exits[0].place() || aboutPort.MatchString(e.Exception[0])
	})
}

// place returns the innermost call of the exception in the bank's own files, as in "at node.js:42 Node.apply", or "".
func (e Exit) place() string {
	if len(e.Exception) < 2 {
		return ""
	}
	return strings.TrimSpace(e.Exception[1])
}
