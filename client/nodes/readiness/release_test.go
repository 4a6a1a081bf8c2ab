package readiness

import (
	"context"
	"errors"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"paxbank/internal/grpcopts"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// The fingerprints of the nodes' own topology, and of that of the run.
const ofFile, ofRun = 1, 2

// leftNode is a node as a run has left it.
type leftNode struct {
	pb.ControlClient
	epoch, topology, own uint64
	live, down           bool
}

func (n *leftNode) Status(_ context.Context, _ *pb.StatusRequest, options ...grpc.CallOption) (*pb.StatusReply, error) {
	if n.down {
		return nil, errors.New("down")
	}
	for _, o := range options {
		if h, ok := o.(grpc.HeaderCallOption); ok && n.own != 0 {
			*h.HeaderAddr = metadata.Pairs(grpcopts.OwnTopology, grpcopts.Fingerprint(n.own))
		}
	}
	return &pb.StatusReply{Configured: true, Epoch: n.epoch, Topology: n.topology}, nil
}

func (n *leftNode) Configure(_ context.Context, q *pb.ConfigureRequest, _ ...grpc.CallOption) (*pb.ConfigureReply, error) {
	n.epoch, n.topology, n.live = q.GetEpoch(), ofRun, false
	if q.GetTopology() == nil {
		n.topology = n.own
	}
	return nil, nil
}

func (n *leftNode) SetLive(_ context.Context, q *pb.SetLiveRequest, _ ...grpc.CallOption) (*pb.SetLiveReply, error) {
	n.live = q.GetLive()
	return nil, nil
}

type leftNodes map[string]*leftNode

func (l leftNodes) Restart(_ context.Context, id string) (string, error) {
	l[id].down = false
	return "", nil
}

func TestRelease(t *testing.T) {
	topo, err := topology.Uniform(1, 2, 10, 10)
	if err != nil {
		t.Fatal(err)
	}
	plain := leftNode{epoch: 5, topology: ofRun}
	sameFile := leftNode{epoch: 5, topology: ofRun, own: ofRun}
	otherFile := leftNode{epoch: 5, topology: ofRun, own: ofFile}
	for name, c := range map[string]struct {
		begun           uint64
		n1, n2          leftNode
		epoch, topology uint64
	}{
		"untouched":             {0, otherFile, otherFile, 5, ofRun},
		"failed and stopped":    {5, plain, leftNode{epoch: 5, topology: ofRun, down: true}, 6, ofRun},
		"half of a reset":       {5, plain, leftNode{epoch: 4, topology: ofFile}, 6, ofRun},
		"the same topology":     {5, sameFile, sameFile, 6, ofRun},
		"another topology":      {5, otherFile, otherFile, 6, ofFile},
		"only one could return": {5, otherFile, plain, 6, ofRun},
	} {
		nodes := leftNodes{"n1": &c.n1, "n2": &c.n2}
		b := &Bank{Topology: topo, Begun: c.begun, StatusTimeout: time.Second, Node: func(id string) pb.ControlClient { return nodes[id] }}
		if err := b.Release(nodes, false); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		for id, n := range nodes {
			if want := (leftNode{epoch: c.epoch, topology: c.topology, own: n.own, live: c.begun != 0}); *n != want {
				t.Errorf("%s: %s is %+v, want %+v", name, id, *n, want)
			}
		}
	}
}
