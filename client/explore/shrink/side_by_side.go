package shrink

import (
	"context"
	"sync"

	"paxbank/client/support/load"
)

// SideBySide runs work on least to most banks, and returns when all have ended. Each bank beyond least starts
// only when the machine has room for it. More would only delay each other, until right nodes time out. No further bank
// starts once the first has ended.
func SideBySide(ctx context.Context, least, most int, work func(bank int)) {
	admitting, stop := context.WithCancel(ctx)
	var banks sync.WaitGroup
	banks.Go(func() {
		defer stop()
		work(0)
	})
	gate := load.NewGate()
	for bank := 1; bank < most; bank++ {
		if bank >= least && load.Measurable() && gate.AdmitBusy(admitting) != nil {
			break
		}
		banks.Go(func() { work(bank) })
	}
	banks.Wait()
}
