package replica

import (
	"iter"

	"paxbank/server/ids"
)

// linked is a record that can be in a txnTable.
type linked[T any] interface {
	*T
	// link returns the record's transaction, and its pointer to the next one in its bucket.
	link() (*ids.Txn, **T)
}

func (a *attempt) link() (*ids.Txn, **attempt)             { return &a.Txn, &a.next }
func (p *participation) link() (*ids.Txn, **participation) { return &p.Txn, &p.next }

// txnTable finds a leader's records by the number of their attempt, with the rest of the
// transaction as a check. A coordinator's numbers count up, so a batch of messages reads a
// few cache lines of the table, and then only the records. The zero value is empty.
type txnTable[T any, P linked[T]] struct {
	buckets []*T // the length is a power of two
	count   int
}

// find returns the pointer to the record of txn, or the nil at the end of its bucket.
func (t *txnTable[T, P]) find(txn *ids.Txn) **T {
	if t.buckets == nil {
		t.buckets = make([]*T, 16)
	}
	start := uint32(txn.Ballot.Node) * 0x9E3779B1 // another one for each coordinator
	at := &t.buckets[(start+txn.Number)&uint32(len(t.buckets)-1)]
	for *at != nil {
		other, next := P(*at).link()
		if *other == *txn {
			break
		}
		at = next
	}
	return at
}

// Get returns the record of a transaction, or nil.
func (t *txnTable[T, P]) Get(txn ids.Txn) *T { return *t.find(&txn) }

// Add adds a record. REQUIRES: its transaction has none.
func (t *txnTable[T, P]) Add(record *T) {
	txn, next := P(record).link()
	*t.find(txn), *next = record, nil
	if t.count++; 4*t.count > len(t.buckets) {
		old := *t
		*t = txnTable[T, P]{buckets: make([]*T, 2*len(old.buckets))}
		for record := range old.all() {
			t.Add(record)
		}
	}
}

// Delete removes the record of a transaction, if there is one.
func (t *txnTable[T, P]) Delete(txn ids.Txn) {
	if at := t.find(&txn); *at != nil {
		_, next := P(*at).link()
		*at = *next
		t.count--
	}
}

func (t *txnTable[T, P]) all() iter.Seq[*T] {
	return func(yield func(*T) bool) {
		for _, record := range t.buckets {
			for record != nil {
				_, link := P(record).link()
				next := *link // yield may add the record to another table
				if !yield(record) {
					return
				}
				record = next
			}
		}
	}
}

// Keys iterates over the transactions in no particular order.
func (t *txnTable[T, P]) Keys() iter.Seq[ids.Txn] {
	return func(yield func(ids.Txn) bool) {
		for record := range t.all() {
			if txn, _ := P(record).link(); !yield(*txn) {
				return
			}
		}
	}
}
