package adapter

import (
	"slices"

	pb "paxbank/proto/paxbank/v1"
)

// takeRoster notes who is live, and tells the node if a set begins.
func (a *adapter) takeRoster(r *pb.Roster) error {
	a.mu.Lock()
	a.roster = r
	var set Set
	for _, cluster := range a.config.Clusters {
		for _, id := range a.liveOf(&cluster) {
			set.Live = append(set.Live, a.config.number(id))
		}
		set.Contacts = append(set.Contacts, a.contact(&cluster))
	}
	a.mu.Unlock()
	if n, wants := a.node.(Sets); wants && a.running && r.GetBeginsSet() {
		if err := n.BeginSet(set); err != nil {
			return mistake("BeginSet", "%v", err)
		}
	}
	return nil
}

// liveOf returns the live nodes of a cluster; without a roster, all. REQUIRES: mu is held.
func (a *adapter) liveOf(c *Cluster) []string {
	return slices.DeleteFunc(slices.Clone(c.Nodes), func(id string) bool { return a.roster != nil && !slices.Contains(a.roster.GetLive(), id) })
}

// contact returns the number of the node that the test set names for a cluster, else of its first live
// one, else of its first one. REQUIRES: mu is held.
func (a *adapter) contact(c *Cluster) int {
	for _, id := range slices.Concat(a.roster.GetContacts(), a.liveOf(c), c.Nodes) {
		if slices.Contains(c.Nodes, id) {
			return a.config.number(id)
		}
	}
	return 0
}

// inMajority reports whether this node is one of a live majority. Many projects do not know that
// themselves. It decides reads and the status, and never a transfer: what the bank does with one has to
// show. REQUIRES: mu is held.
func (a *adapter) inMajority() bool {
	return slices.ContainsFunc(a.config.Clusters, func(c Cluster) bool {
		live := a.liveOf(&c)
		return slices.Contains(live, a.id) && 2*len(live) > len(c.Nodes)
	})
}

// number returns the number of a node of the bank.
func (c *Config) number(id string) int {
	for _, p := range c.Peers {
		if p.ID == id {
			return p.Number
		}
	}
	return c.Number
}

// standIn returns the node that the client has named in place of a leader of this cluster. It
// returns "" if there is none, or if the leader that this node knows is live.
func (a *adapter) standIn(leader string) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	if slices.Contains(a.roster.GetLive(), leader) {
		return ""
	}
	for _, id := range a.roster.GetStandIns() {
		if id == a.id || slices.ContainsFunc(a.config.Own(), func(p Peer) bool { return p.ID == id }) {
			return id
		}
	}
	return ""
}
