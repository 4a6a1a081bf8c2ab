package machine

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"
)

// Use is the way in which a step of a submission uses the machine.
type Use int

const (
	// Tolerant steps are repeated if others hold them up: builds, and runs of a console.
	Tolerant Use = iota
	// Timely steps have short deadlines, so they run beside fewer than Jobs others: runs by the contract.
	Timely
	// Exclusive steps run alone, such as those whose speed is measured.
	Exclusive
)

// Turns shares the machine among the steps of submissions, in the order in which they ask.
type Turns struct {
	Jobs int

	mu      sync.Mutex
	changed chan struct{} // closed at the next change
	queue   []*Use
	holders [Exclusive + 1]int
	shared  time.Time // when a step last ended beside another one
	// running counts the submissions that have begun, and consoles those of them that are built and run by a console.
	running, consoles int
	heavy             int // steps beside which nothing further starts
}

// update makes a change and wakes all that wait for one.
func (t *Turns) update(change func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if change(); t.changed != nil {
		close(t.changed)
		t.changed = nil
	}
}

// check evaluates a condition with the lock. The channel is closed when the result may have changed.
func (t *Turns) check(condition func() bool) (bool, <-chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.changed == nil {
		t.changed = make(chan struct{})
	}
	return condition(), t.changed
}

// await waits for a condition, or returns the error of ctx.
func (t *Turns) await(ctx context.Context, condition func() bool) error {
	for {
		holds, changed := t.check(condition)
		if holds {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (t *Turns) steps() int { return t.holders[Tolerant] + t.holders[Timely] + t.holders[Exclusive] }

func (t *Turns) fits(u Use) bool {
	switch {
	case u == Exclusive || t.holders[Exclusive] > 0:
		return t.steps() == 0
	case u == Timely || t.holders[Timely] > 0:
		return t.steps() < max(t.Jobs, 1)
	}
	return true
}

// Take waits for the turn of a step. It cannot be interrupted, since the steps that it waits for can.
func (t *Turns) Take(u Use) {
	t.update(func() { t.queue = append(t.queue, &u) })
	// Steps only end while this one is first, so it still fits afterwards.
	_ = t.await(context.Background(), func() bool { return t.queue[0] == &u && t.fits(u) })
	t.update(func() {
		t.queue = t.queue[1:]
		t.holders[u]++
	})
}

// Give ends a step.
func (t *Turns) Give(u Use) {
	t.update(func() {
		if t.steps() > 1 {
			t.shared = time.Now()
		}
		t.holders[u]--
	})
}

// Hold is take, and returns give.
func (t *Turns) Hold(u Use) (give func()) {
	t.Take(u)
	return func() { t.Give(u) }
}

// SharedSince reports whether the caller's step has had company at any moment since then.
func (t *Turns) SharedSince(moment time.Time) bool {
	shared, _ := t.check(func() bool { return t.steps() > 1 || t.shared.After(moment) })
	return shared
}

// Admit waits until a submission may start a further copy: all steps can bear it, and findRoom has returned.
// A step that only waits to be alone does not count, since further copies end the others sooner.
func (t *Turns) Admit(ctx context.Context, findRoom func(context.Context) error) error {
	for {
		if err := cmp.Or(t.await(ctx, t.bearsMore), findRoom(ctx)); err != nil {
			return err
		}
		if still, _ := t.check(t.bearsMore); still { // finding room may have taken long
			return nil
		}
	}
}

// bearsMore reports whether no step is timely, alone or heavy. REQUIRES: mu is held.
func (t *Turns) bearsMore() bool { return t.steps() == t.holders[Tolerant] && t.heavy == 0 }

// AsHeavy lets nothing further be admitted until done is called.
func (t *Turns) AsHeavy() (done func()) {
	t.update(func() { t.heavy++ })
	return func() { t.update(func() { t.heavy-- }) }
}

// onlyTolerant reports whether all steps that run or wait can bear more load. REQUIRES: mu is held.
func (t *Turns) onlyTolerant() bool {
	return t.bearsMore() && !slices.ContainsFunc(t.queue, func(u *Use) bool { return *u != Tolerant })
}

// Begin waits until another submission may begin: fewer than jobs are running, or most of them are consoles, which
// mostly wait, and admit finds room. most bounds the submissions.
func (t *Turns) Begin(ctx context.Context, most int, admit func(context.Context) error) {
	jobs := max(t.Jobs, 1)
	mayAdd := func() bool { return t.running < most && t.running-t.consoles < jobs && t.onlyTolerant() }
	for admitted := false; ; {
		ask := false
		free, changed := t.check(func() bool {
			ask = mayAdd() && ctx.Err() == nil
			return t.running < jobs || admitted && ask
		})
		if free {
			t.update(func() { t.running++ })
			return
		}
		if admitted = ask && admitBefore(ctx, changed, admit); !ask {
			<-changed
		}
	}
}

// admitBefore reports whether admit finds room before a channel is closed.
func admitBefore(ctx context.Context, closed <-chan struct{}, admit func(context.Context) error) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-closed:
			cancel()
		case <-ctx.Done():
		}
	}()
	return admit(ctx) == nil
}

// End is called when a submission is finished.
func (t *Turns) End() { t.update(func() { t.running-- }) }

// AsConsole counts a submission as one that mostly waits, until done is called.
func (t *Turns) AsConsole() (done func()) {
	t.update(func() { t.consoles++ })
	return func() { t.update(func() { t.consoles-- }) }
}
