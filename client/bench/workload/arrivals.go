package workload

import (
	"math"
	"math/rand/v2"
	"time"
)

// arrivalStream is the stream of random numbers for the gaps.
const arrivalStream = 3 << 32

// Arrivals is the schedule of an open loop: the intended start of each operation,
// independent of the bank. Latency counts from these times, so that a stall delays every
// operation that was scheduled during it.
type Arrivals struct {
	count   int64   // so far, if they are constant
	gap     float64 // mean nanoseconds between two
	poisson bool    // exponential gaps instead of constant ones
	rng     *rand.Rand
	at      float64
}

// NewArrivals returns a schedule of so many operations a second.
func NewArrivals(perSecond float64, poisson bool, seed uint64) *Arrivals {
	return &Arrivals{gap: float64(time.Second) / perSecond, poisson: poisson, rng: rand.New(rand.NewPCG(seed, arrivalStream))}
}

// Next returns the time of the next arrival, in nanoseconds from the start.
func (a *Arrivals) Next() int64 {
	if a.poisson {
		a.at += a.gap * a.rng.ExpFloat64()
	} else { // the first is at the start, so that a second has as many as the rate
		a.at = float64(a.count) * a.gap
		a.count++
	}
	return int64(min(math.Round(a.at), math.MaxInt64/4)) // a tiny rate must not overflow the clock
}
