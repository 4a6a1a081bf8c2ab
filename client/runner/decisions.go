package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"paxbank/client/internal/nodes/progress"
	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// A coordinator that cannot reach its participant has to abort. Its timeout may be far longer than the deadline of a
// command, so it gets the same watch as any slow bank.

// awaitDecisions waits until each coordinator has told the outcome of the transfers that it must decide by itself.
func (s *setRun) awaitDecisions(ctx context.Context) {
	for cluster := range s.topology.Clusters {
		undecided := s.undecidedIn(cluster)
		if len(undecided) == 0 || !s.patient() || !s.mayWatch() {
			continue
		}

		s.watchDecisions(ctx, cluster, undecided)
		s.open = slices.DeleteFunc(s.open, func(o openCall) bool {
			c := s.callOf(&o)
			return c != nil && c.Outcome.Definite()
		})
		s.resolveOpen(ctx) // these may have waited for the locks of the transfers that are decided now
	}
}

// undecidedIn returns the open transfers that a cluster must decide by itself, and that have not been watched yet.
func (s *setRun) undecidedIn(cluster int) (undecided []*openCall) {
	if len(s.open) == 0 || !s.works(cluster) {
		return nil
	}

	situation := s.situation(s.works)
	limits := situation.Limits(cluster, s.unfinishedTransfers())
	for i := range s.open {
		o := &s.open[i]
		c := s.callOf(o)
		if c == nil || o.watched {
			continue
		}

		// A transfer that still waits for the sender's lock has not begun, so there is nothing to decide.
		waitsForLock := limits.Locked[c.Command.From]
		if situation.Allowed(cluster, s.transferOf(c)).MustDecide && !waitsForLock {
			undecided = append(undecided, o)
		}
	}
	return undecided
}

// watchDecisions asks a coordinator for its decisions until it has told them all, and records it if it is stuck.
func (s *setRun) watchDecisions(ctx context.Context, cluster int, undecided []*openCall) {
	first := s.callOf(undecided[0])
	what := fmt.Sprintf("%s to abort line %d %s", s.topology.Clusters[cluster].ID, first.Command.Line, first.Command.Text)
	for _, o := range undecided {
		o.watched = true
	}

	var answers []decisionAnswer
	w := s.watchProgress(ctx, []int{cluster}, what, func(time.Duration) bool {
		undecided, answers = s.askForDecisions(ctx, undecided)
		return len(undecided) == 0
	})

	if w.Answer == progress.CannotTell {
		s.problem(record.Problem{Kind: record.NotIdle, Clusters: s.clusterIDs(cluster), Disturbed: true}, "%s", w.Timeout())
	}

	// An adapter's Transfer may end with an error although the bank has aborted. Then the balances decide.
	silent := slices.Index(answers, notDecided)
	if w.Answer == progress.Stuck && silent >= 0 {
		c := &s.callOf(undecided[silent]).Command
		problem := record.Problem{Kind: record.NoAnswer, Reason: outcome.NoDecision, Line: c.Line}
		s.recordStuck(problem, w, []int{cluster}, fmt.Sprintf("they did not abort line %d %s", c.Line, c.Text))
	}
}

// decisionAnswer is what a coordinator says when it is asked for its decision.
type decisionAnswer int

const (
	decided decisionAnswer = iota
	notDecided
	adapterGaveUp
)

// askForDecisions asks about all transfers at once. It returns those that are still undecided, with their answers.
func (s *setRun) askForDecisions(ctx context.Context, open []*openCall) (left []*openCall, why []decisionAnswer) {
	answers := make([]decisionAnswer, len(open))
	var asking errgroup.Group
	asking.SetLimit(s.opt.Outstanding)
	for i, o := range open {
		asking.Go(func() error {
			answers[i] = s.askForDecision(ctx, o)
			return nil
		})
	}
	_ = asking.Wait() // none fails

	for i, answer := range answers {
		if answer != decided {
			left, why = append(left, open[i]), append(why, answer)
		}
	}
	return left, why
}

// askForDecision asks for the outcome of one transfer.
func (s *setRun) askForDecision(ctx context.Context, o *openCall) decisionAnswer {
	c, began := s.callOf(o), time.Now()
	if s.resolve(ctx, &c.Command, c, o, timeouts.Resolve) {
		return decided
	}
	if time.Since(began) >= timeouts.Resolve/2 {
		return notDecided // the bank offers Resolve, and is still waiting
	}

	// Without Resolve, only a resend tells. It may begin the coordinator's timeout anew, so it gets the whole watch.
	answer := s.resendOpen(ctx, c, o, s.limits().Watch()+s.opt.Deadline)
	switch {
	case c.Outcome.Definite():
		return decided
	case answer.Errored && s.wantsRoster.Load():
		return adapterGaveUp
	case !answer.Outcome.Refused():
		return notDecided
	}

	// This refusal holds only for the resend, which may have met the lock of the first send.
	if s.session.Read(ctx, c.Command.From, s.opt.Deadline).Outcome != outcome.Value {
		return notDecided
	}
	return decided
}
