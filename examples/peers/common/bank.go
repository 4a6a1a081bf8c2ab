// Package common has all that the two banks share, so that they differ only in their Raft library: the state machine,
// the gRPC service, and the load that measures them.
//
// A bank has three clusters of three replicas, in three processes. Process i has one replica of every cluster, and
// leads cluster i.
package common

import (
	"encoding/binary"
	"io"
	"sync"
)

const (
	// Clusters is also the number of processes, and of the replicas of a cluster.
	Clusters = 3

	itemsPerCluster = 3000
	initialBalance  = 1_000_000
)

// transfer is a command in the log of a cluster. Its items count from 0 in each cluster.
type transfer struct {
	From, To, Amount uint32
	// Client and Sequence give an entry the size that it has in a bank which recognises repeated requests.
	Client, Sequence uint64
}

const transferSize = 28

func (t transfer) appendTo(command []byte) []byte {
	command = binary.LittleEndian.AppendUint32(command, t.From)
	command = binary.LittleEndian.AppendUint32(command, t.To)
	command = binary.LittleEndian.AppendUint32(command, t.Amount)
	command = binary.LittleEndian.AppendUint64(command, t.Client)
	return binary.LittleEndian.AppendUint64(command, t.Sequence)
}

// Balances is the state machine of one replica.
type Balances struct {
	mu    sync.Mutex
	items [itemsPerCluster]int64
}

func newBalances() *Balances {
	b := &Balances{}
	for i := range b.items {
		b.items[i] = initialBalance
	}
	return b
}

// Apply executes the transfers of an entry of the log, and returns how many have moved money.
func (b *Balances) Apply(entry []byte) (moved uint32) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for ; len(entry) >= transferSize; entry = entry[transferSize:] {
		from := binary.LittleEndian.Uint32(entry)
		to := binary.LittleEndian.Uint32(entry[4:])
		amount := int64(binary.LittleEndian.Uint32(entry[8:]))
		if max(from, to) < itemsPerCluster && b.items[from] >= amount {
			b.items[from] -= amount
			b.items[to] += amount
			moved++
		}
	}
	return moved
}

// Copy returns the present balances, for a snapshot that is written while transfers go on.
func (b *Balances) Copy() *Balances {
	b.mu.Lock()
	defer b.mu.Unlock()
	return &Balances{items: b.items}
}

// Save writes a snapshot.
func (b *Balances) Save(w io.Writer) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return binary.Write(w, binary.LittleEndian, b.items[:])
}

// Load reads a snapshot.
func (b *Balances) Load(r io.Reader) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return binary.Read(r, binary.LittleEndian, b.items[:])
}

// Total returns the sum of the balances.
func (b *Balances) Total() (total int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, balance := range b.items {
		total += balance
	}
	return total
}
