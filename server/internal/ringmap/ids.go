package ringmap

import "paxbank/server/ids"

// spread gives each of several counters its own starting point in the ring.
func spread(counter uint64) uint64 { return counter * 0x9E3779B97F4A7C15 >> 32 }

// ByRequest returns an empty map in which the requests of a client are neighbours.
func ByRequest[V any]() Map[ids.Request, V] {
	return New[ids.Request, V](func(r ids.Request) uint64 { return spread(r.Client) + r.Timestamp })
}

// ByTxn returns an empty map in which the attempts of a coordinator are neighbours.
func ByTxn[V any]() Map[ids.Txn, V] {
	return New[ids.Txn, V](func(t ids.Txn) uint64 { return spread(uint64(t.Ballot.Node)) + uint64(t.Number) })
}
