package runner

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"paxbank/client/nodes/rpc"
)

// inBackground runs work in a goroutine. stop cancels the context of the work, and waits until the work has returned.
func inBackground(ctx context.Context, work func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var worker sync.WaitGroup
	worker.Go(func() { work(ctx) })

	return func() {
		cancel()
		worker.Wait()
	}
}

// inParallel calls work with each number from 0 to count-1, at most limit calls at a time, and waits for all of them.
func inParallel(count, limit int, work func(i int)) {
	var group errgroup.Group
	group.SetLimit(limit)
	for i := range count {
		group.Go(func() error {
			work(i)
			return nil
		})
	}
	_ = group.Wait() // no call returns an error
}

// nodeCall is a call to one node. i is the position of the node in the list of nodes that are called.
type nodeCall func(ctx context.Context, i int, id string) error

// callNodes makes a call to several nodes at the same time. It returns the error of the first node in ids that failed.
func callNodes(ctx context.Context, ids []string, timeout time.Duration, call nodeCall) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	err := rpc.Each(ids, func(i int, id string) error { return call(ctx, i, id) })
	return rpc.Readable(err)
}
