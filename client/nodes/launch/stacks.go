package launch

import (
	"context"
	"slices"
	"sync"
	"time"

	"paxbank/client/support/crashlog"
	"paxbank/client/support/stackdump"
)

const (
	// stacksTimeout bounds the wait for a node that prints no further stacks. Runtimes begin within milliseconds.
	stacksTimeout = 2 * time.Second
	// longestDump bounds the whole time for a node, which may have 100,000 threads.
	longestDump = 20 * time.Second
	// stacksPause is the time without output after which a node that goes on running has printed all its stacks.
	stacksPause = 200 * time.Millisecond
)

// Stacks asks nodes where their threads stand, all at once, and returns the dump of each that it could ask, fit to show.
// A node's log gets all that it prints.
//
// Most runtimes end with that. So every node that was asked has been killed when Stacks returns.
// That is no crash for Ended, OnExit or the Watch. A node whose runtime is unknown, or that is suspended, is left alone.
//
// It does nothing once ctx has ended: after Ctrl-C, pass context.WithoutCancel.
func (f *Processes) Stacks(ctx context.Context, ids []string) map[string]crashlog.Dump {
	ctx, cancel := context.WithTimeout(ctx, longestDump)
	defer cancel()

	dumps := map[string]crashlog.Dump{}
	var mu sync.Mutex
	var wg, printing sync.WaitGroup
	printing.Add(len(ids))
	for _, id := range ids {
		wg.Go(func() {
			// A node that ends early would change where the others stand.
			hasPrinted := sync.OnceFunc(printing.Done)
			defer hasPrinted()
			awaitOthers := func() {
				hasPrinted()
				printing.Wait()
			}
			if dump, wasAsked := f.dumpOf(ctx, id, awaitOthers); wasAsked {
				mu.Lock()
				defer mu.Unlock()
				dumps[id] = dump
			}
		})
	}
	wg.Wait()
	return dumps
}

// HasStacks reports whether Stacks knows how to ask some of the running nodes.
func (f *Processes) HasStacks() bool {
	return slices.ContainsFunc(f.PIDs(), func(pid int) bool { return !stackdump.For(pid).IsEmpty() })
}

func (f *Processes) dumpOf(ctx context.Context, id string, beforeKill func()) (dump crashlog.Dump, wasAsked bool) {
	n, err := f.node(id)
	if err != nil || ctx.Err() != nil {
		return dump, false
	}
	request := stackdump.For(n.process.pid())
	if request.IsEmpty() || !f.markDumped(n) {
		return dump, false
	}

	log := f.logs[id]
	shrunk := log.shrunk.Load()
	request.Send()
	isWhole := awaitStacks(ctx, n.process, log, n.dumpedAt)
	var moreThreads []byte
	if lack := log.dumpSince(n.dumpedAt).Lack; f.cfg.Sandbox == nil && (lack == crashlog.LacksVirtual || lack == crashlog.LacksAll) {
		moreThreads = request.JavaThreads(ctx)
	}
	beforeKill()
	n.process.kill()
	log.add(moreThreads)

	dump = log.dumpSince(n.dumpedAt)
	if !isWhole || log.shrunk.Load() != shrunk {
		dump.Lack = crashlog.LacksPart
	}
	dump.Stacks = escaped(dump.Stacks)
	return dump, true
}

// dumpSince reads the stacks that follow a position of the log.
func (l *nodeLog) dumpSince(position int64) crashlog.Dump {
	return crashlog.ReadDump(endOfLog(l.path, l.offset(position), maxLog))
}

// escaped makes the stacks of an untrusted program fit to show.
func escaped(stacks []crashlog.Stack) []crashlog.Stack {
	for i, stack := range stacks {
		stacks[i].State = quoted(stack.State)
		for j, frame := range stack.Frames {
			stack.Frames[j] = quoted(frame)
		}
	}
	return stacks
}

// markDumped notes that a node is about to be asked for its stacks. It reports false if it is too late for that.
func (f *Processes) markDumped(n *node) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if n.dumped || hasEnded(n.process) {
		return false
	}
	n.killed, n.dumped, n.dumpedAt = true, true, f.logs[n.id].position()
	return true
}

// awaitStacks waits until a process has ended, or prints no further stacks. These begin at a position of its log. It
// returns false if ctx has ended before.
func awaitStacks(ctx context.Context, p process, log *nodeLog, from int64) (isWhole bool) {
	for lastStack := time.Now(); time.Since(lastStack) < stacksTimeout; {
		before := log.position()
		select {
		case <-p.ended():
			return true
		case <-ctx.Done():
			return false
		case <-time.After(stacksPause):
		}

		if log.dumpSince(before).Lack != crashlog.LacksAll {
			lastStack = time.Now()
			continue
		}
		// Python prints the tasks of asyncio a moment after its threads.
		if lack := log.dumpSince(from).Lack; lack != crashlog.LacksAll && lack != crashlog.LacksTasks {
			return true
		}
	}
	return true
}
