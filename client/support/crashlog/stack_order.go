package crashlog

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/support/lists"
)

// This file puts the thread first that most likely explains a hang: the holder of a lock, and not those that wait for it.

// alike are the threads that share a Stack.
type alike struct {
	Stack
	own []frame
	// isHolder says that the runtime names them as the holder of a lock for which another thread waits.
	isHolder bool
}

// crowd is the number of threads from which on a stack is more likely an effect than a cause.
const crowd = 10

func mostTellingFirst(threads []thread) []Stack {
	groups := groupAlike(threads)

	// Python does not tell that a thread waits for a lock, but only there do many stand at one line.
	var queues []frame
	for _, g := range groups {
		isQueueInPython := g.State == "" && g.Count > 1
		if g.State == waitingForLock || isQueueInPython {
			queues = append(queues, g.own[0])
		}
	}

	slices.SortStableFunc(groups, func(a, b *alike) int {
		hasGotFurther := cmp.Compare(len(b.Frames), len(a.Frames))
		return cmp.Or(cmp.Compare(a.rank(queues), b.rank(queues)), hasGotFurther, cmp.Compare(a.Count, b.Count))
	})
	var stacks []Stack
	for _, g := range groups {
		stacks = append(stacks, g.Stack)
	}
	return stacks
}

func groupAlike(threads []thread) (groups []*alike) {
	isWanted := map[string]bool{}
	for _, t := range threads {
		isWanted[t.wants] = true
	}

	byKey := map[string]*alike{}
	for _, t := range threads {
		if t.isIdle() {
			continue
		}
		isHolder := t.state != deadlocked && slices.ContainsFunc(t.holds, func(monitor string) bool { return isWanted[monitor] })
		stack := Stack{State: t.state, Frames: ownFrames(t.frames)}
		if isHolder {
			stack.State = "holds a lock, " + t.state
		}

		key := stack.State + "\n" + strings.Join(stack.Frames, "\n")
		if byKey[key] == nil {
			byKey[key] = &alike{stack, lists.Filtered(t.frames, func(f frame) bool { return f.isOwn }), isHolder}
			groups = append(groups, byKey[key])
		}
		byKey[key].Count++
	}
	return groups
}

// rank is lower for threads that are more often the cause of a hang than its effect. queues are the places at which
// threads wait for a lock.
func (g *alike) rank(queues []frame) int {
	isAlone := g.Count == 1
	waitsForLock := strings.HasSuffix(g.State, waitingForLock)
	switch {
	case g.State == deadlocked:
		return 0
	case g.isHolder && !waitsForLock:
		return 1
	case g.isHolder:
		return 2
	case isAlone && slices.ContainsFunc(queues, g.hasPassed):
		return 3
	case g.State == running || g.State == "" && isAlone:
		return 4
	case g.Count < crowd:
		return 5
	}
	return 6
}

// hasPassed reports whether the threads are at a later line of the function in which others wait for a lock.
func (g *alike) hasPassed(queue frame) bool {
	return slices.ContainsFunc(g.own, func(f frame) bool {
		line, _ := strconv.Atoi(f.line) // the patterns take only digits
		lockLine, _ := strconv.Atoi(queue.line)
		return f.file == queue.file && f.function == queue.function && line > lockLine
	})
}
