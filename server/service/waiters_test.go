package service

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/server/ids"
	"paxbank/server/replica"
)

func TestEachWaitingCallEndsForItsOwnReason(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var list waiterList
		now := clock(time.Now)
		wait := func(ctx context.Context, limit time.Duration) (*unaryWaiter, chan result) {
			w, ended := &unaryWaiter{call: newUnaryCall()}, make(chan result, 1)
			go func() { ended <- list.await(ctx, w, now()+ids.Time(limit), now) }()
			synctest.Wait()
			return w, ended
		}
		ctx, cancel := context.WithCancel(t.Context())
		_, cancelled := wait(ctx, time.Hour)
		_, overdue := wait(t.Context(), time.Second)
		slow, failed := wait(t.Context(), time.Hour)

		cancel()
		time.Sleep(2 * sweepEvery)
		if len(cancelled) == 0 || status.Code((<-cancelled).err) != codes.Canceled || len(overdue)+len(failed) > 0 {
			t.Fatal("the cancelled call, and only that, must have ended as cancelled")
		}

		time.Sleep(time.Second)
		if len(overdue) == 0 || (<-overdue).err != errOverdue || len(failed) > 0 {
			t.Fatal("the overdue call, and only that, must have ended as overdue")
		}

		disconnected := errors.New("disconnected")
		slow.call.fail(disconnected)
		if r := <-failed; r.err != disconnected {
			t.Errorf("the last call ended with %v", r.err)
		}

		// The sweeps stop with the last call, and begin again with the next.
		time.Sleep(2 * sweepEvery)
		synctest.Wait()
		if list.sweeping || len(list.waiting) > 0 {
			t.Errorf("sweeping: %v, with %d calls", list.sweeping, len(list.waiting))
		}
		if _, late := wait(t.Context(), time.Second); (<-late).err != errOverdue {
			t.Error("a later call is not swept")
		}
	})
}

// Its next call would take the sweep's result for its own.
func TestAWaiterWithASecondResultIsNotReused(t *testing.T) {
	var list waiterList
	w := &unaryWaiter{call: make(unaryCall, 2)}
	w.call.answer(ids.Request{}, &replica.Answer{Index: 7})
	w.call.fail(errOverdue)

	if r := list.await(t.Context(), w, 0, clock(time.Now)); r.err != nil || r.answer.Index != 7 {
		t.Errorf("got %+v", r)
	}
	if unaryWaiters.Get() == w {
		t.Error("it is reused")
	}
}
