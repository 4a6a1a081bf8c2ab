package runner

import (
	"slices"
	"sync/atomic"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
)

// The order of a run says which commands of a batch wait for earlier ones. Take this batch:
//
//	0: (1, 2, 5)    1: (3, 4, 5)    2: (2, 3, 5)
//
//	serial    1 waits for 0, and 2 waits for 1
//	conflict  0 and 1 start at once; 2 waits for both, because it shares an item with each
//	free      all three start at once

// batchOrder says which commands of a batch wait for which others. Both slices have one entry for each command.
type batchOrder struct {
	// dependents are the positions of the commands that wait for a command, once for each key that they share.
	dependents [][]int32
	// waitsFor counts the keys for which a command still waits. The command can start at 0.
	waitsFor []atomic.Int32
}

// newBatchOrder works out which commands of a batch wait for which others under an order.
func newBatchOrder(order string, commands []testset.Command) batchOrder {
	o := batchOrder{dependents: make([][]int32, len(commands)), waitsFor: make([]atomic.Int32, len(commands))}

	// It is enough to wait for the latest earlier command with the same key, because that one waits for those before
	// it.
	latestByKey := map[int64]int{}
	for position := range commands {
		for _, key := range orderingKeys(order, &commands[position]) {
			earlier, found := latestByKey[key]
			latestByKey[key] = position

			if found {
				o.dependents[earlier] = append(o.dependents[earlier], int32(position))
				o.waitsFor[position].Add(1)
			}
		}
	}
	return o
}

// orderingKeys returns numbers for a command, such that commands which share a number run one after the other. In the
// serial order, all commands get 0. In the conflict order, a command gets its items. In the free order, only a move
// gets its item, and other commands get none.
func orderingKeys(order string, command *testset.Command) []int64 {
	if order == setting.Serial {
		return []int64{0} // all commands share this key
	}

	// Even in the free order, the moves of one item keep their order, so that it is known where the item ends up.
	if order == setting.Conflict || command.Kind == testset.Move {
		return slices.Compact(command.Items())
	}
	return nil
}

// startAll calls start for each command that waits for no other command. It must return before finish is called.
func (o batchOrder) startAll(start func(position int32)) {
	for position := range o.waitsFor {
		if o.waitsFor[position].Load() == 0 {
			start(int32(position))
		}
	}
}

// finish notes that the command at a position has ended, and calls start for each command that has nothing left to wait
// for. It may be called concurrently.
func (o batchOrder) finish(position int32, start func(position int32)) {
	for _, dependent := range o.dependents[position] {

		stillWaitsFor := o.waitsFor[dependent].Add(-1)
		if stillWaitsFor == 0 {
			start(dependent)
		}
	}
}
