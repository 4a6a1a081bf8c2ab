package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	pb "paxbank/proto/paxbank/v1"
)

var errNotConfigured = status.Error(codes.FailedPrecondition, "not configured")

// node is the process. It has a replica while it is live.
type node struct {
	id, listen, dir string
	port            *port // nil with --listen-late

	mu      sync.Mutex            // one call of Control at a time
	state   atomic.Pointer[state] // of the latest replica; nil until configured
	replica atomic.Pointer[replica]
}

func (n *node) load() error {
	b, err := os.ReadFile(filepath.Join(n.dir, "config"))
	if os.IsNotExist(err) {
		return nil
	}
	q := &pb.ConfigureRequest{}
	if err := errors.Join(err, proto.Unmarshal(b, q)); err != nil {
		return err
	}
	n.state.Store(newState(newConfig(q)))
	return nil
}

func (n *node) epochDir(epoch uint64) string {
	return filepath.Join(n.dir, fmt.Sprint("epoch-", epoch))
}

func (n *node) disconnect() {
	if r := n.replica.Swap(nil); r != nil {
		r.stop()
	}
}

func (n *node) configure(cfg *config) error {
	old := n.state.Load()
	if cfg.NodeId != n.id || cfg.Epoch == 0 || cfg.cluster == nil {
		return status.Error(codes.InvalidArgument, "wrong node id, epoch or topology")
	}
	if old != nil && (cfg.Epoch < old.cfg.Epoch || cfg.Epoch == old.cfg.Epoch && cfg.fingerprint != old.cfg.fingerprint) {
		return status.Error(codes.FailedPrecondition, "the epoch is over, or has another topology")
	}
	log.Printf("epoch %d, cluster %v", cfg.Epoch, cfg.cluster)
	n.disconnect()
	b, _ := proto.Marshal(cfg.ConfigureRequest)
	if err := writeSynced(filepath.Join(n.dir, "config"), b); err != nil {
		return status.Error(codes.Unavailable, err.Error())
	}
	if old != nil && old.cfg.Epoch < cfg.Epoch {
		os.RemoveAll(n.epochDir(old.cfg.Epoch))
	}
	n.state.Store(newState(cfg))
	return nil
}

func writeSynced(path string, data []byte) error {
	f, err := os.Create(path + ".new")
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if runtime.GOOS == "windows" { // which refuses to sync a directory
		return os.Rename(f.Name(), path)
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(os.Rename(f.Name(), path), dir.Sync(), dir.Close())
}

type controlService struct {
	pb.UnimplementedControlServer
	*node
}

func (n controlService) Configure(_ context.Context, q *pb.ConfigureRequest) (*pb.ConfigureReply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	cfg := newConfig(q)
	return &pb.ConfigureReply{Topology: cfg.fingerprint, Epoch: q.Epoch}, n.configure(cfg)
}

func (n controlService) Reset(_ context.Context, q *pb.ResetRequest) (*pb.ResetReply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	s, a := n.state.Load(), &pb.ResetReply{Epoch: q.Epoch}
	if s == nil {
		return nil, errNotConfigured
	}
	if q.Epoch == s.cfg.Epoch {
		return a, nil
	}
	return a, n.configure(newConfig(&pb.ConfigureRequest{NodeId: n.id, Topology: s.cfg.Topology, Epoch: q.Epoch}))
}

func (n controlService) SetLive(_ context.Context, q *pb.SetLiveRequest) (*pb.SetLiveReply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	log.Printf("live: %v", q.Live)
	switch s := n.state.Load(); {
	case s == nil:
		return nil, errNotConfigured
	case !q.Live:
		n.disconnect()
	case n.replica.Load() == nil:
		streams, err := n.openStreams(s.cfg)
		if err != nil {
			return nil, status.Error(codes.Unavailable, err.Error())
		}
		r, err := startReplica(s.cfg, n.epochDir(s.cfg.Epoch), streams)
		if err != nil {
			log.Fatal(err)
		}
		n.state.Store(r.state)
		n.replica.Store(r)
	}
	return &pb.SetLiveReply{}, nil
}

func (n controlService) Status(context.Context, *pb.StatusRequest) (*pb.StatusReply, error) {
	a := &pb.StatusReply{NodeId: n.id}
	if s := n.state.Load(); s != nil {
		a.Configured, a.Cluster, a.Topology, a.Epoch = true, s.cfg.cluster.Id, s.cfg.fingerprint, s.cfg.Epoch
		s.mu.Lock()
		a.Locks, a.Prepared, a.Decided = uint64(len(s.Locks)), uint64(len(s.Prepared)), uint64(len(s.Open))
		s.mu.Unlock()
	}
	if r := n.replica.Load(); r != nil {
		a.Live, a.Ready, a.Leader = true, r.ready(), r.leader()
		a.Quorum = a.Leader != ""
		a.AppliedIndex, a.CommitIndex, a.LastIndex = r.raft.AppliedIndex(), r.raft.CommitIndex(), r.raft.LastIndex()
	}
	return a, nil
}
