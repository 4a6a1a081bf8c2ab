// Command hashicorp-raft is a bank on hashicorp/raft, with raft-wal as its log. See ../README.md.
package main

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"

	"peers/common"
)

func main() { common.Main(start) }

type engine struct {
	config   common.Config
	replicas [common.Clusters]*raft.Raft
}

func start(config common.Config) (common.Engine, error) {
	e := &engine{config: config}
	for cluster := range e.replicas {
		if err := e.startReplica(cluster); err != nil {
			return nil, err
		}
	}
	return e, nil
}

func (e *engine) startReplica(cluster int) error {
	dir := filepath.Join(e.config.Dir, strconv.Itoa(cluster))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	log, err := wal.Open(dir)
	if err != nil {
		return err
	}
	cachedLog, err := raft.NewLogCache(2048, log)
	if err != nil {
		return err
	}
	snapshots, err := raft.NewFileSnapshotStore(dir, 2, io.Discard)
	if err != nil {
		return err
	}

	self := e.server(cluster, e.config.Process)
	transport, err := raft.NewTCPTransport(string(self.Address), nil, 3, 5*time.Second, io.Discard)
	if err != nil {
		return err
	}

	// With the library's defaults, it would batch fewer entries and be slower.
	settings := raft.DefaultConfig()
	settings.LocalID = self.ID
	settings.Logger = hclog.New(&hclog.LoggerOptions{Level: hclog.Error})
	settings.BatchApplyCh = true
	settings.MaxAppendEntries = 512

	var members raft.Configuration
	for process := range common.Clusters {
		members.Servers = append(members.Servers, e.server(cluster, process))
	}
	if err := raft.BootstrapCluster(settings, cachedLog, log, snapshots, transport, members); err != nil {
		return err
	}

	machine := stateMachine{e.config.Balances[cluster]}
	e.replicas[cluster], err = raft.NewRaft(settings, machine, cachedLog, log, snapshots, transport)
	return err
}

func (e *engine) server(cluster, process int) raft.Server {
	address := e.config.Addresses[cluster][process]
	return raft.Server{ID: raft.ServerID(strconv.Itoa(process)), Address: raft.ServerAddress(address)}
}

func (e *engine) Propose(cluster int, entries [][]byte) (moved uint32, err error) {
	futures := make([]raft.ApplyFuture, len(entries))
	for i, entry := range entries {
		futures[i] = e.replicas[cluster].Apply(entry, common.ProposeTimeout)
	}
	for _, future := range futures {
		if err := future.Error(); err != nil {
			return 0, err
		}
		moved += future.Response().(uint32)
	}
	return moved, nil
}

func (e *engine) Leads(cluster int) bool { return e.replicas[cluster].State() == raft.Leader }

func (e *engine) HandOver(cluster, process int) {
	to := e.server(cluster, process)
	_ = e.replicas[cluster].LeadershipTransferToServer(to.ID, to.Address).Error() // the caller tries again
}

type stateMachine struct{ balances *common.Balances }

func (m stateMachine) Apply(entry *raft.Log) any           { return m.balances.Apply(entry.Data) }
func (m stateMachine) Snapshot() (raft.FSMSnapshot, error) { return snapshot{m.balances.Copy()}, nil }
func (m stateMachine) Restore(r io.ReadCloser) error       { return m.balances.Load(r) }

type snapshot struct{ balances *common.Balances }

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := s.balances.Save(sink); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (s snapshot) Release() {}
