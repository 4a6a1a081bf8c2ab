package progress

import (
	"math"
	"slices"
	"time"
)

// Stall measures the time since the last progress across all waits of a set. A bank that hangs runs into several waits,
// one after the other: for a leader, for an answer, and a stuck check. They share the 45 s.
//
// As in a Wait, only the time counts in which the nodes answered quickly. The zero value is ready to use.
type Stall struct {
	// clusters has the time of each cluster that has owed something since the last progress.
	clusters map[int]*Wait
	// silent has, by node, for how long it has left one call of Status unanswered, while the others answered quickly.
	silent map[string]time.Duration
}

// Add takes the latest answers of all live nodes. owing are the clusters for which the runner is waiting, and backlog
// is Limits.Backlog. It reports whether one of these clusters has made progress, as by catching up.
func (s *Stall) Add(look Look, owing []int, backlog uint64) (madeProgress bool) {
	if s.clusters == nil {
		s.clusters = map[int]*Wait{}
	}
	s.addSilence(look)

	for _, cluster := range owing {
		if s.clusters[cluster] == nil {
			const unlimited = math.MaxInt64
			s.clusters[cluster] = Begin(Limits{WithoutProgress: unlimited, Total: unlimited, IsStuckCheck: true})
		}
		wait := s.clusters[cluster]
		wait.Limits.Backlog = max(wait.Limits.Backlog, backlog)

		wait.Add(look.only(func(node Node) bool { return node.Cluster == cluster }))
		madeProgress = madeProgress || wait.polls == 0
	}
	return madeProgress
}

func (s *Stall) addSilence(look Look) {
	counts := !IsSlow(look)
	silent := map[string]time.Duration{}
	for _, node := range look.Nodes {
		switch {
		case !node.Overdue:
		case counts:
			silent[node.ID] = s.silent[node.ID] + look.Elapsed
		default:
			silent[node.ID] = s.silent[node.ID]
		}
	}
	s.silent = silent
}

// IsSlow reports whether a poll shows an overloaded machine. A node that does not answer at all shows nothing of that,
// since it may hang.
func IsSlow(look Look) bool {
	return !allAnsweredAtOnce(look.only(func(node Node) bool { return node.Answered }))
}

// only returns the poll with those of its nodes that meet a condition.
func (l Look) only(meets func(Node) bool) Look {
	l.Nodes = slices.DeleteFunc(slices.Clone(l.Nodes), func(node Node) bool { return !meets(node) })
	return l
}

// Restart begins the time of all clusters anew, after progress or a fault command. A silent node stays silent.
func (s *Stall) Restart() { clear(s.clusters) }

// Cap lowers the time of some clusters to at most limit.
func (s *Stall) Cap(clusters []int, limit time.Duration) {
	for _, cluster := range clusters {
		if wait := s.clusters[cluster]; wait != nil {
			wait.TimeAnsweringAtOnce = min(wait.TimeAnsweringAtOnce, limit)
		}
	}
}

// Time returns for how long none of some clusters has made progress, while their nodes answered quickly.
func (s *Stall) Time(clusters []int) time.Duration {
	var times []time.Duration
	for _, cluster := range clusters {
		wait := s.clusters[cluster]
		if wait == nil {
			return 0
		}
		times = append(times, wait.TimeAnsweringAtOnce)
	}
	if times == nil {
		return 0
	}
	return slices.Min(times)
}

// Silence returns for how long a node has left one call of Status unanswered, while the others answered quickly.
func (s *Stall) Silence(id string) time.Duration { return s.silent[id] }
