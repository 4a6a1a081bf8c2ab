package transcript

import (
	"cmp"
	"slices"

	"paxbank/client/record"
	"paxbank/internal/topology"
)

// viewReader collects the new-view messages that the pattern `view` finds, such as "NEW-VIEW <3, S2> seen by S3".
// A message that several nodes print is one view.
type viewReader struct {
	console *Console
	names   *names
	views   []record.View
}

// read takes a line of a part. node has printed it, unless the line says otherwise.
func (r *viewReader) read(line string, p *Part, node string) {
	pattern := r.console.view
	if pattern == nil {
		return
	}
	for _, match := range pattern.FindAllStringSubmatch(line, -1) {
		groups := map[string]string{"ballot": match[0]}
		for i, name := range pattern.SubexpNames() {
			if name != "" && match[i] != "" {
				groups[name] = match[i]
			}
		}
		r.add(r.viewOf(groups, p, node))
	}
}

// viewOf returns the view that the groups of a match name, and the node that has seen it.
func (r *viewReader) viewOf(groups map[string]string, p *Part, node string) (v record.View, seenBy string) {
	bank := r.names.bank
	v = record.View{Ballot: groups["ballot"], Cluster: r.names.cluster(groups["cluster"])}
	leader, _ := r.names.nodeOrPort(groups["leader"])
	seenBy, _ = r.names.nodeOrPort(groups["node"])

	cluster := slices.IndexFunc(bank.Clusters, func(c topology.Cluster) bool { return c.ID == v.Cluster })
	v.Leader = r.names.inCluster(leader, cluster, p)
	seenBy = r.names.inCluster(cmp.Or(seenBy, node), cluster, p)

	// If servers count from 0, clusters may count from 0 or from 1. So the leader tells the cluster.
	if r.console.numbering == fromZero && v.Leader != "" {
		v.Cluster = ""
	}
	for _, id := range []string{v.Leader, seenBy} {
		if _, own, known := bank.Lookup(id); known && v.Cluster == "" {
			v.Cluster = bank.Clusters[own].ID
		}
	}
	return v, seenBy
}

func (r *viewReader) add(v record.View, seenBy string) {
	at := slices.IndexFunc(r.views, func(o record.View) bool {
		return o.Ballot == v.Ballot && o.Cluster == v.Cluster && o.Leader == v.Leader
	})
	if at < 0 {
		at = len(r.views)
		r.views = append(r.views, v)
	}

	known := &r.views[at]
	if seenBy != "" && !slices.Contains(known.SeenBy, seenBy) {
		known.SeenBy = append(known.SeenBy, seenBy)
	}
}
