package service

import (
	"cmp"
	"context"
	"errors"
	"time"
)

const (
	// troublePoll is the time between two looks at whether the node can serve.
	troublePoll = time.Second
	// troubleDelay is longer than an ordinary election, which is not worth a line.
	troubleDelay = 2 * time.Second
	// troubleInterval is the time between two lines with the same kind of reason.
	troubleInterval = time.Minute
)

// LogTroubles logs why the node cannot serve, and when it can again, until ctx ends.
func (n *Node) LogTroubles(ctx context.Context) {
	ticker := time.NewTicker(troublePoll)
	defer ticker.Stop()
	log := troubleLog{loggedAt: map[error]time.Time{}}
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		err := n.trouble(ctx)
		_, joining := errors.AsType[joiningError](err) // which has its own lines
		awaitsClient := n.own.Load() == nil && (errors.Is(err, errNotConfigured) || errors.Is(err, errDisconnected))
		if joining || awaitsClient || ctx.Err() != nil {
			log.since = time.Time{}
		} else if line := log.next(time.Now(), err); line != "" {
			n.opts.Log.Warn(n.opts.ID + " " + line)
		}
	}
}

// troubleLog decides which troubles are logged.
type troubleLog struct {
	since    time.Time // zero: there is none
	logged   bool      // the last line was about a trouble
	loggedAt map[error]time.Time
}

// next returns the line for the node's present trouble or its absence, or "".
func (l *troubleLog) next(now time.Time, trouble error) string {
	if trouble == nil {
		recovered := l.logged
		l.since, l.logged = time.Time{}, false
		if recovered {
			return "serves again"
		}
		return ""
	}
	if l.since.IsZero() {
		l.since = now
	}
	kind := cmp.Or(errors.Unwrap(trouble), trouble)
	if now.Sub(l.since) < troubleDelay || now.Sub(l.loggedAt[kind]) < troubleInterval {
		return ""
	}
	l.logged, l.loggedAt[kind] = true, now
	return "cannot serve: " + trouble.Error()
}
