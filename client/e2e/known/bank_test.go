package known

import (
	"slices"
	"sync"
	"time"

	"paxbank/client/nodes/fakebank"
	pb "paxbank/proto/paxbank/v1"
)

// stallBegins counts from the first transfer.
const stallBegins = 2 * time.Second

// design is how a bank spends its time.
type design struct {
	// services are taken in turn. A transfer holds one of the servers for its time.
	services []time.Duration
	servers  int
	// No transfer ends during the stall, and none begins during an election.
	stall, election time.Duration
}

// apply makes a bank follow the design. It calculates when each transfer ends, so a late wake-up does not add up.
func (d design) apply(bank *fakebank.Bank, sleep func(time.Duration)) {
	var mu sync.Mutex
	var first time.Time
	served, freeAt := 0, make([]time.Time, d.servers)

	endOfNext := func() time.Time {
		mu.Lock()
		defer mu.Unlock()
		now := time.Now()
		if served == 0 {
			first = now
		}
		server := slices.Index(freeAt, slices.MinFunc(freeAt, time.Time.Compare))
		begin := slices.MaxFunc([]time.Time{now, freeAt[server]}, time.Time.Compare)
		end := begin.Add(d.services[served%len(d.services)])
		if inStall := end.Sub(first) - stallBegins; inStall >= 0 && inStall < d.stall {
			end = first.Add(stallBegins + d.stall)
		}
		served, freeAt[server] = served+1, end
		return end
	}

	bank.Election = d.election
	bank.OnTransfer = func(*pb.TransactionRequest) func() {
		sleep(time.Until(endOfNext()))
		return func() {}
	}
}
