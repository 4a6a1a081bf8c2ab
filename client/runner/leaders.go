package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/nodes/control"
	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/internal/nodes/waiting"
	"paxbank/client/record"
)

// awaitLeaders waits until every cluster with a majority has a ready leader. It returns the
// clusters that are not led by their first live node.
func (s *setRun) awaitLeaders(ctx context.Context, timeout time.Duration) (others []string) {
	s.opt.Progress(fmt.Sprintf("set %d: waiting for leaders", s.res.Set.Number))
	leaders := s.findLeaders(ctx, s.clustersWhere(s.quorum), timeout, "")
	s.res.Leaders = nil
	for c, cl := range s.topology.Clusters {
		if leaders[c] == "" {
			continue
		}
		s.res.Leaders = append(s.res.Leaders, leaders[c])
		s.session.SetLeader(c, leaders[c])
		if first := s.liveIn(c)[0]; first != leaders[c] {
			others = append(others, fmt.Sprintf("%s (%s, not %s)", cl.ID, leaders[c], first))
		}
	}
	return others
}

// findLeaders waits until the clusters have a ready leader and returns the leaders by
// cluster, "" where there is none. purpose ends the message if it times out.
func (s *setRun) findLeaders(ctx context.Context, clusters []int, timeout time.Duration, purpose string) map[int]string {
	s.asking.Wait()
	nudges, began := control.NudgesAfter(control.FirstNudge), time.Now()
	elected := s.control.AwaitLeaders(ctx, control.Election{
		Clusters: clusters,
		Timeout:  timeout,
		Purpose:  purpose,
		Able:     s.able,
		Await:    s.await,
		StandIn:  s.appointStandIns,
		Nudge: func(ctx context.Context, missing []int) {
			s.noticeMissingLeader(began, s.clusterIDs(missing...))
			s.teller.noteLeaderless(s.clusterIDs(missing...))
			s.nudge(ctx, nudges, missing)
		},
	})
	s.teller.noteLeaderless(s.clusterIDs(elected.Missing...))
	if elected.Timeout != "" {
		s.doubt(elected.Missing...)
		s.problem(record.Problem{Kind: record.NoLeader, Clusters: s.clusterIDs(elected.Missing...)}, "%s", elected.Timeout)
	}
	return elected.Leaders
}

// awaitElections waits until all clusters with a majority have a leader again after a fault
// command.
func (s *setRun) awaitElections(ctx context.Context) {
	s.recordExits()
	wanted := s.clustersWhere(func(c int) bool { return s.quorumResponding(c) && s.waits().AwaitsLeader(c) })
	for c, leader := range s.findLeaders(ctx, wanted, s.waitLimit(timeouts.Election), "") {
		if leader == "" && ctx.Err() == nil {
			s.happened(timeouts.NotElected, c)
		} else {
			s.happened(timeouts.Elected, c)
		}
	}
}

// askContacts lets clients send the first commands to the contact nodes of the set. From then on they
// follow the answers. Any read before the first command may have led them to another node.
func (s *setRun) askContacts() {
	var contacts []string
	for c := range s.topology.Clusters {
		if id := s.contact(c); id != "" {
			s.session.SetLeader(c, id)
			contacts = append(contacts, id)
		}
	}
	if contacts != nil {
		s.note(s.res.Set.Line, "clients ask the contact nodes %s first", strings.Join(contacts, " "))
	}
}

// contact returns the live node of a cluster that clients contact first according to the
// test set, or "" if it does not specify one.
func (s *setRun) contact(cluster int) string {
	for _, id := range s.res.Set.Contacts {
		if s.live[id] && s.cluster[id] == cluster {
			return id
		}
	}
	return ""
}

// leaderOf returns the node of a cluster that reports to be its leader and ready, and reaches
// a majority, or "" if there is none.
func (r *Runner) leaderOf(ctx context.Context, cluster int) string {
	return r.control.Leader(ctx, r.able(cluster))
}

// awaitStepDown waits until the live nodes of clusters without a majority have noticed that
// they have no leader.
func (s *setRun) awaitStepDown(ctx context.Context) {
	s.recordExits()
	var nodes []string
	for c := range s.topology.Clusters {
		if !s.quorum(c) {
			nodes = append(nodes, slices.DeleteFunc(s.responding(c), func(id string) bool { return !s.waits().AwaitsStepDown(id) })...)
		}
	}
	if len(nodes) == 0 {
		return
	}
	defer s.askMeanwhile(ctx, s.running())()
	timeout := s.limits().StepDown(s.keepsLeading)
	timedOut := s.await(ctx, timeout, func(ctx context.Context) (bool, string) {
		for i, st := range s.statuses(ctx, nodes) {
			if st == nil {
				return false, statusOf + nodes[i]
			}
			if !waiting.SteppedDown(st) {
				return false, fmt.Sprintf("node %s to notice that its cluster has no majority (it reports leader %s)", nodes[i], cmp.Or(st.GetLeader(), "none"))
			}
		}
		return true, ""
	})
	s.keepsLeading = s.keepsLeading || timedOut != ""
	if timedOut != "" {
		s.problem(record.Problem{Kind: record.NoStepDown, Nodes: nodes}, "%s", timedOut)
		s.enter(timeouts.Event{Kind: timeouts.KeptLeading, Nodes: nodes})
	}
}
