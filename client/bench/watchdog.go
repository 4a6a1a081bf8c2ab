package bench

import (
	"context"
	"time"
)

// watchdog cancels the calls of one caller that take too long. A context with a deadline
// would cost every call a header that never repeats and a timer on both sides, although the
// request names its deadline itself.
type watchdog struct {
	ctx   context.Context
	timer *time.Timer // cancels ctx; nil: there is no usable ctx
}

// start returns a context that ends after limit, unless stop is called before. parent is
// the same each time.
func (w *watchdog) start(parent context.Context, limit time.Duration) context.Context {
	if w.timer != nil {
		w.timer.Reset(limit)
		return w.ctx
	}
	ctx, cancel := context.WithCancel(parent)
	w.ctx, w.timer = ctx, time.AfterFunc(limit, cancel)
	return ctx
}

func (w *watchdog) stop() {
	if !w.timer.Stop() {
		w.timer = nil
	}
}
