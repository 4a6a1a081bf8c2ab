package runner

import (
	"context"
	"slices"
	"strings"

	"paxbank/client/nodes/rpc"
	"paxbank/client/nodes/session"
	pb "paxbank/proto/paxbank/v1"
)

// liveListSender tells the adapters which nodes are live, and which nodes clients contact.
//
// Many course projects have a driver that reads these two lists from the test set and passes them to the nodes. An
// adapter, which is a program in front of a student's node that translates paxbank's calls, takes the place of that
// driver, so it asks paxbank for them. Nodes that do not ask get no list.
type liveListSender struct {
	nodes   *nodeStates
	control *nodeControl
	session *session.Session
	record  *recorder
}

// sendAtStartOfSet tells the connected nodes that a set begins, and which nodes are live. It sends nothing unless the
// bank has asked for such lists.
func (r *liveListSender) sendAtStartOfSet(ctx context.Context) error {
	return r.send(ctx, &pb.Roster{BeginsSet: true})
}

// sendAfterFault tells the connected nodes which nodes are live after the fault command in a line of the test set, if
// the bank has asked for such lists. An error is only noted in the record.
func (r *liveListSender) sendAfterFault(ctx context.Context, line int) {
	err := r.send(ctx, &pb.Roster{})
	if err != nil {
		// This is only a note. If the node stays silent, the next command or wait shows it.
		r.record.note(line, "%v", err)
	}
}

// send fills a message with the live nodes and the nodes that clients ask first, and sends it to every node that is
// connected and running. It sends nothing unless the bank has asked for such lists.
func (r *liveListSender) send(ctx context.Context, message *pb.Roster) error {
	message.Live = r.nodes.nodesThatClientsShouldAsk()
	message.Contacts = r.contacts()

	recipients := r.nodes.where(func(id string) bool {
		connected := r.nodes.live[id] || r.nodes.cutOff[id]
		return connected && !r.nodes.exited[id] && !r.nodes.frozen[id]
	})
	return rpc.Readable(r.control.bank.SendLiveList(ctx, recipients, message))
}

// contacts returns the nodes that clients contact first according to the test set: at most one live node per cluster.
func (r *liveListSender) contacts() (ids []string) {
	for cluster := range r.nodes.topology.Clusters {
		if id := r.contactIn(cluster); id != "" {
			ids = append(ids, id)
		}
	}
	return ids
}

// contactIn returns the live node of a cluster that clients contact first according to the test set, or "".
func (r *liveListSender) contactIn(cluster int) string {
	live := r.nodes.liveIn(cluster)
	for _, id := range r.record.set.Set.Contacts {
		if slices.Contains(live, id) {
			return id
		}
	}
	return ""
}

// sendClientsToContactNodes makes the session send the first command of each cluster to its contact node. After that,
// the session goes to the leader that the answers name.
func (r *liveListSender) sendClientsToContactNodes() {
	contacts := r.contacts()
	if contacts == nil {
		return
	}

	for _, id := range contacts {
		r.session.SetLeader(r.nodes.clusterOf[id], id)
	}
	r.record.note(r.record.set.Set.Line, "clients ask the contact nodes %s first", strings.Join(contacts, " "))
}
