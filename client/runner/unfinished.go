package runner

import (
	"context"
	"slices"
	"time"

	"paxbank/client/internal/judge/blocking"
	"paxbank/client/internal/nodes/progress"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	pb "paxbank/proto/paxbank/v1"
)

// Package blocking says what a transfer across clusters may leave open. The runner waits for everything else to end.

// works reports whether a cluster has a majority whose nodes all reach each other.
func (s *setRun) works(cluster int) bool { return s.quorum(cluster) && !s.partlyCut(cluster) }

// situation returns the present situation of the bank, given which clusters work.
func (s *setRun) situation(works func(cluster int) bool) blocking.Situation {
	reaches := make([][]bool, len(s.topology.Clusters))
	working := s.clustersWhere(works)
	for own := range reaches {
		reaches[own] = make([]bool, len(reaches))
		for _, other := range working {
			reaches[own][other] = own == other || !s.apart(own, other)
		}
	}

	return blocking.Situation{
		Reaches:             func(own, other int) bool { return reaches[own][other] },
		Lenient:             s.opt.Nudge,
		CoordinatorMayBlock: s.opt.CoordinatorMayBlock,
	}
}

// plannedTransfer returns a command as a transfer without an outcome. If the command is no transfer across clusters,
// the result has the same cluster twice, which the rule allows nothing.
func (s *setRun) plannedTransfer(c *testset.Command) blocking.Transfer {
	clusters, known := s.clustersOf(c)
	if c.Kind != testset.Transfer || !known {
		return blocking.Transfer{}
	}
	return blocking.Transfer{Sender: c.From, Receiver: c.To, Coordinator: clusters[0], Participant: clusters[len(clusters)-1]}
}

// transferOf returns a call as a transfer. REQUIRES: the call has ended.
func (s *setRun) transferOf(c *record.Call) blocking.Transfer {
	t := s.plannedTransfer(&c.Command)
	t.Outcome, t.Sends = c.Outcome, c.Attempts
	return t
}

// unfinishedCalls returns the calls that the bank has not been seen to finish, with those that earlier sets have left.
func (s *setRun) unfinishedCalls() []*record.Call {
	var calls []*record.Call
	for i := range s.res.Carried {
		calls = append(calls, &s.res.Carried[i])
	}
	for _, i := range s.blockedCalls {
		calls = append(calls, &s.res.Calls[i])
	}
	for i := s.checkedCalls; i < len(s.res.Calls); i++ {
		calls = append(calls, &s.res.Calls[i])
	}
	return calls
}

// unfinishedTransfers returns the transfers across clusters among these calls. REQUIRES: no batch is running.
func (s *setRun) unfinishedTransfers() (transfers []blocking.Transfer) {
	for _, c := range s.unfinishedCalls() {
		if c.Kind == "cross" {
			transfers = append(transfers, s.transferOf(c))
		}
	}
	return transfers
}

// noteFinished forgets the transfers whose clusters can work together, now that the bank is idle.
func (s *setRun) noteFinished() {
	if s.isMidflight {
		return // a message may have been lost, and a bank without the optional counts looks idle all the same
	}

	for i := s.checkedCalls; i < len(s.res.Calls); i++ {
		if s.res.Calls[i].Kind == "cross" {
			s.blockedCalls = append(s.blockedCalls, i)
		}
	}
	s.checkedCalls = len(s.res.Calls)

	situation := s.situation(s.works)
	s.blockedCalls = slices.DeleteFunc(s.blockedCalls, func(i int) bool { return situation.CanFinish(s.transferOf(&s.res.Calls[i])) })
}

// hidesTransfers reports whether a cluster may keep something of two-phase commits that are no transfers of this set:
// of earlier sets with kept balances, or of moves.
func (s *setRun) hidesTransfers(situation blocking.Situation, cluster int) bool {
	movesItems := func(c testset.Command) bool { return c.Kind.MovesItems() }
	if situation.ReachesAll(cluster, len(s.topology.Clusters)) {
		return false
	}
	return s.opt.KeepState || slices.ContainsFunc(s.res.Set.Commands, movesItems)
}

// keepsTooMuch returns a test for the Status of a node: it counts more than its cluster may leave open.
func (s *setRun) keepsTooMuch() func(cluster int, st *pb.StatusReply) bool {
	situation, transfers := s.situation(s.works), s.unfinishedTransfers()
	limits := map[int]blocking.Limits{}
	for _, c := range s.clustersWhere(func(c int) bool { return !s.hidesTransfers(situation, c) }) {
		limits[c] = situation.Limits(c, transfers)
	}

	return func(cluster int, st *pb.StatusReply) bool {
		limit, known := limits[cluster]
		excess := max(int(st.GetLocks())-len(limit.Locked), int(st.GetUndoRecords())-limit.UndoRecords,
			int(st.GetPrepared())-limit.Prepared, int(st.GetDecided())-limit.Decided)
		return known && excess > 0
	}
}

// mayBlock reports whether a command may wait for a lock that only a cluster out of reach can release.
func (s *setRun) mayBlock(ctx context.Context, c *record.Call) bool {
	situation := s.situation(func(cluster int) bool { return s.works(cluster) && s.leaderOf(ctx, cluster) != "" })
	clusters, _ := s.clustersOf(&c.Command)
	if slices.ContainsFunc(clusters, func(cluster int) bool { return s.hidesTransfers(situation, cluster) }) {
		return true
	}

	items := c.Command.Items()
	return slices.ContainsFunc(s.unfinishedCalls(), func(holder *record.Call) bool {
		// The holder may be running in the same batch, so only its command is read.
		locks := func(item int64) bool { return situation.MayLock(s.plannedTransfer(&holder.Command), item) }
		return holder != c && slices.ContainsFunc(items, locks)
	})
}

// watchUnfinished watches the two-phase commits that a cluster leaves open without need. The answer is Waiting if there
// are none.
func (s *setRun) watchUnfinished(ctx context.Context, cluster int) progress.Answer {
	keepsTooMuch, ids := s.keepsTooMuch(), s.hubsOf([]int{cluster})
	owing := func(st *pb.StatusReply) bool { return keepsTooMuch(cluster, st) && !s.back[st.GetNodeId()].waived }
	finished := func(time.Duration) bool {
		replies := s.statuses(ctx, ids)
		return !slices.ContainsFunc(replies, owing) && !slices.Contains(replies, nil)
	}
	if s.opt.Hasty || !slices.ContainsFunc(s.statuses(ctx, ids), owing) {
		return progress.Waiting
	}

	name := s.topology.Clusters[cluster].ID
	w := s.watchProgress(ctx, s.clustersWhere(s.quorum), name+" to finish two-phase commit", finished)
	if w.Answer == progress.Stuck {
		problem := record.Problem{Kind: record.NotIdle, Reason: outcome.OpenTransactions}
		s.recordStuck(problem, w, []int{cluster}, "they did not finish two-phase commit")
	}
	return w.Answer
}
