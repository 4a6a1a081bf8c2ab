package storage

import (
	"errors"
	"io"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Two small files beside the database have one number each. Older versions ignore them.
const (
	probeName       = "probe"
	ownTopologyName = "own-topology"
)

// Probe writes and syncs a few bytes, to find out whether the disk answers.
func (s *Store) Probe() error { return s.writeNumber(probeName, 0) }

// SetOwnTopology durably records the fingerprint of the topology file that the node was started
// with, before a client configures it with another one.
func (s *Store) SetOwnTopology(fingerprint uint64) error {
	if err := s.writeNumber(ownTopologyName, fingerprint); err != nil {
		return err
	}
	d, err := s.fs.OpenDir(s.dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// OwnTopology returns what SetOwnTopology has recorded, or 0 if that cannot be read.
func (s *Store) OwnTopology() uint64 {
	f, err := s.fs.Open(s.fs.PathJoin(s.dir, ownTopologyName))
	if err != nil {
		return 0
	}
	defer f.Close()
	var number [8]byte
	if _, err := io.ReadFull(f, number[:]); err != nil {
		return 0
	}
	return order.Uint64(number[:])
}

func (s *Store) writeNumber(name string, number uint64) error {
	f, err := s.fs.OpenReadWrite(s.fs.PathJoin(s.dir, name), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(order.AppendUint64(nil, number), 0)
	return errors.Join(err, f.SyncData(), f.Close())
}
