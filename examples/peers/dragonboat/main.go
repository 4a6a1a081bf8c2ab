// Command dragonboat is a bank on dragonboat, with Pebble as its log. See ../README.md.
package main

import (
	"errors"
	"io"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/client"
	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/logger"
	"github.com/lni/dragonboat/v4/statemachine"

	"peers/common"
)

func main() { common.Main(start) }

type engine struct {
	process  int
	host     *dragonboat.NodeHost
	sessions [common.Clusters]*client.Session
}

// id returns dragonboat's number of a cluster or a process, which counts from 1.
func id(position int) uint64 { return uint64(position + 1) }

func start(c common.Config) (common.Engine, error) {
	for _, name := range []string{"raft", "rsm", "transport", "grpc", "dragonboat", "logdb", "raftpb", "config"} {
		logger.GetLogger(name).SetLevel(logger.ERROR)
	}

	// All clusters of a process share one address.
	addresses := c.Addresses[0]
	members := map[uint64]dragonboat.Target{}
	for process, address := range addresses {
		members[id(process)] = address
	}

	settings := config.NodeHostConfig{NodeHostDir: c.Dir, RTTMillisecond: 50, RaftAddress: addresses[c.Process]}
	host, err := dragonboat.NewNodeHost(settings)
	if err != nil {
		return nil, err
	}

	e := &engine{process: c.Process, host: host}
	for cluster, balances := range c.Balances {
		create := func(uint64, uint64) statemachine.IStateMachine { return stateMachine{balances} }
		err := host.StartReplica(members, false, create, config.Config{
			ReplicaID: id(c.Process), ShardID: id(cluster),
			ElectionRTT: 10, HeartbeatRTT: 1, CheckQuorum: true, PreVote: true,
			SnapshotEntries: 200_000, CompactionOverhead: 50_000,
		})
		if err != nil {
			return nil, err
		}
		e.sessions[cluster] = host.GetNoOPSession(id(cluster))
	}
	return e, nil
}

func (e *engine) Propose(cluster int, entries [][]byte) (moved uint32, err error) {
	requests := make([]*dragonboat.RequestState, len(entries))
	for i, entry := range entries {
		if requests[i], err = e.host.Propose(e.sessions[cluster], entry, common.ProposeTimeout); err != nil {
			return 0, err
		}
	}
	for _, request := range requests {
		result := <-request.AppliedC()
		if !result.Completed() {
			return 0, errors.New("an entry was not committed")
		}
		moved += uint32(result.GetResult().Value)
		request.Release()
	}
	return moved, nil
}

func (e *engine) Leads(cluster int) bool {
	leader, _, known, err := e.host.GetLeaderID(id(cluster))
	return err == nil && known && leader == id(e.process)
}

func (e *engine) HandOver(cluster, process int) {
	_ = e.host.RequestLeaderTransfer(id(cluster), id(process)) // the caller tries again
}

type stateMachine struct{ balances *common.Balances }

func (m stateMachine) Update(entry statemachine.Entry) (statemachine.Result, error) {
	return statemachine.Result{Value: uint64(m.balances.Apply(entry.Cmd))}, nil
}

func (m stateMachine) Lookup(any) (any, error) { return m.balances.Total(), nil }

func (m stateMachine) SaveSnapshot(w io.Writer, _ statemachine.ISnapshotFileCollection, _ <-chan struct{}) error {
	return m.balances.Save(w)
}

func (m stateMachine) RecoverFromSnapshot(r io.Reader, _ []statemachine.SnapshotFile, _ <-chan struct{}) error {
	return m.balances.Load(r)
}

func (m stateMachine) Close() error { return nil }
