package transport

import (
	"fmt"
	"testing"

	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/twopc"
)

// BenchmarkEnvelope measures decoding an envelope with one message, as a receiver does.
func BenchmarkEnvelope(b *testing.B) {
	for _, m := range messages {
		switch m.(type) {
		case *paxos.Accept, *paxos.Accepted, *twopc.TwoPCPrepareRequest:
		default:
			continue
		}
		data := envelope(b, m)
		b.Run(fmt.Sprintf("%T", m), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, n, err := readHeader(data); err != nil || n != 1 {
					b.Fatal(n, err)
				}
				eachMessage(data, func(_ any, err error) {
					if err != nil {
						b.Fatal(err)
					}
				})
			}
		})
	}
}

// BenchmarkTwoPhaseCommit measures writing and reading the four messages of a cross-shard
// transfer, in envelopes of 256 transfers.
func BenchmarkTwoPhaseCommit(b *testing.B) {
	txn := ids.Txn{Request: ids.Request{Client: 1 << 60, Timestamp: 50_000}, Ballot: ids.Ballot{Counter: 1, Node: 1}, Number: 200_000}
	transfer := []any{
		&twopc.TwoPCPrepareRequest{Txn: txn, Transfer: ids.Transfer{From: 1500, To: 4500, Amount: 5},
			Age: ids.Age{Clock: 1 << 60, Cluster: 1, Number: 200_000}, Remaining: 2e9, Cluster: 1},
		&twopc.TwoPCPrepareReply{Txn: txn, Success: true, Seq: 800_000},
		&twopc.TwoPCCommitRequest{Txn: txn, Seq: 800_000},
		&twopc.TwoPCCommitReply{Txn: txn, Success: true, Seq: 800_000},
	}
	var data []byte
	b.ReportAllocs()
	for transfers := 1; b.Loop(); transfers++ {
		for _, m := range transfer {
			var err error
			if data, err = appendMessage(data, m); err != nil {
				b.Fatal(err)
			}
		}
		if transfers%256 != 0 {
			continue
		}
		if _, n, err := readHeader(data); err != nil || n != 256*len(transfer) {
			b.Fatal(n, err)
		}
		eachMessage(data, func(_ any, err error) {
			if err != nil {
				b.Fatal(err)
			}
		})
		data = data[:0]
	}
}
