package runner

import (
	"slices"
	"sync/atomic"

	"paxbank/client/record"
	"paxbank/client/testset"
)

// kindOf returns the kind of a command: read, move, intra (within a cluster) or cross.
func (r *Runner) kindOf(c *testset.Command) string {
	if c.Kind != testset.Transfer {
		return c.Kind.String()
	}
	from, _ := r.clusterOf(c.From)
	to, _ := r.clusterOf(c.To)
	if from != to {
		return "cross"
	}
	return "intra"
}

// successors are the commands that wait for one command: the next one on each of its items. 0 is none, since the
// first command waits for nothing.
type successors [2]int32

func (s *successors) add(command int) {
	if s[0] == 0 {
		s[0] = int32(command)
	} else {
		s[1] = int32(command)
	}
}

// dependencies returns which commands of a batch have to wait for others: after[i] are the
// commands that wait for i, and waits[i] is the number of commands that i waits for.
func dependencies(how string, commands []testset.Command) (after []successors, waits []atomic.Int32) {
	after = make([]successors, len(commands))
	waits = make([]atomic.Int32, len(commands))
	last := map[int64]int{} // item → last command that names it
	for i := range commands {
		var earlier [2]int
		n := 0
		add := func(j int) {
			if n == 1 && earlier[0] == j {
				return // the same command was the last one for both items
			}
			earlier[n] = j
			n++
		}
		switch how {
		case record.OrderSerial:
			if i > 0 {
				add(i - 1)
			}
		case record.OrderFree:
			// Moves of one item keep their order, so that it is known where the item is at last.
			if item := commands[i].Item; commands[i].Kind == testset.Move {
				if j, ok := last[item]; ok {
					add(j)
				}
				last[item] = i
			}
		case record.OrderConflict:
			// Waiting for the last command of each item is sufficient, since that one waits
			// for the earlier ones.
			for _, item := range slices.Compact(commands[i].Items()) {
				if j, ok := last[item]; ok {
					add(j)
				}
				last[item] = i
			}
		}
		for _, j := range earlier[:n] {
			after[j].add(i)
		}
		waits[i].Store(int32(n))
	}
	return after, waits
}
