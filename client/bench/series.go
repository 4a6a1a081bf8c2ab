package bench

import (
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Limits of the series.
const (
	// sampleInterval is the time that a sample covers.
	sampleInterval = 100 * time.Millisecond
	// maxSamples limits the samples of a run. Those of longer runs cover more time.
	maxSamples = 6000
	// sampleDigits keep the percentiles of a sample within 1 %.
	sampleDigits = 2
)

// A window of at least minDividedWindow is also reported by periods, which shows whether
// the bank slows down. Periods are whole minutes, at most maxPeriods of them.
const (
	minDividedWindow = 2 * time.Minute
	maxPeriods       = 120
)

// Sample is what ended in a short part of a run, and a row of series.csv.
type Sample struct {
	Run int `csv:"run"`
	// From and To are seconds since the begin of the measured window, negative in the
	// warm-up.
	From              float64 `csv:"from_s"`
	To                float64 `csv:"to_s"`
	Committed         int64   `csv:"committed"`
	Cross             int64   `csv:"cross"` // committed transfers between clusters
	Aborted           int64   `csv:"aborted"`
	InsufficientFunds int64   `csv:"insufficient_funds"`
	Unavailable       int64   `csv:"unavailable"`
	Invalid           int64   `csv:"invalid"`
	Unknown           int64   `csv:"unknown"`
	// Latencies of the committed operations in microseconds, like Percentiles.
	P50   *float64 `csv:"p50_us,omitempty"`
	P90   *float64 `csv:"p90_us,omitempty"`
	P95   *float64 `csv:"p95_us,omitempty"`
	P99   *float64 `csv:"p99_us,omitempty"`
	P99_9 *float64 `csv:"p99_9_us,omitempty"`
	Max   *float64 `csv:"max_us,omitempty"`
	// Leaders are the nodes that committed operations, by cluster; "-" where none did.
	Leaders words `csv:"leaders"`
}

// nobody is in place of a leader where no node committed anything.
const nobody = "-"

// words are separated by blanks in a cell.
type words []string

// MarshalCSV implements gocsv.TypeMarshaller.
func (w words) MarshalCSV() (string, error) { return strings.Join(w, " "), nil }

// UnmarshalCSV implements gocsv.TypeUnmarshaller.
func (w *words) UnmarshalCSV(cell string) error {
	*w = strings.Fields(cell)
	return nil
}

// interval is what ended at one worker since the last sample.
type interval struct {
	latency *hdrhistogram.Histogram // of committed operations, in microseconds
	counts  [outcomes]int64
	cross   int64 // committed transfers between clusters
	// leaders has, by cluster, the position of the node that committed operations, or noLeader.
	leaders []int
}

const noLeader = -1

func newInterval(clusters int) *interval {
	return &interval{latency: hdrhistogram.New(1, maxLatency, sampleDigits), leaders: slices.Repeat([]int{noLeader}, clusters)}
}

func (v *interval) merge(other *interval) {
	v.latency.Merge(other.latency)
	for o, n := range other.counts {
		v.counts[o] += n
	}
	v.cross += other.cross
	for c, at := range other.leaders {
		if at != noLeader {
			v.leaders[c] = at
		}
	}
}

func (v *interval) reset() {
	v.latency.Reset()
	clear(v.counts[:])
	v.cross = 0
	for c := range v.leaders {
		v.leaders[c] = noLeader
	}
}

// sampler collects the series of a run. Workers add to an interval of their own, which the
// sampler exchanges for an empty one; everything else happens outside of their locks.
type sampler struct {
	engine     *engine
	spare, sum *interval
	samples    []Sample
	periods    []period
}

// period is a part of a long window.
type period struct {
	latency *hdrhistogram.Histogram
	covered time.Duration
}

func newSampler(e *engine) *sampler {
	return &sampler{engine: e, spare: newInterval(len(e.workers)), sum: newInterval(len(e.workers))}
}

// run takes samples until the end of the measured window, or until all transactions have
// ended.
func (s *sampler) run(ctx context.Context) {
	e := s.engine
	for from := int64(0); from < e.finish; {
		waited := e.sleepUntil(ctx, s.next(from), e.drained)
		now := e.now() // also if ctx has ended, as it may have done right after the last operation
		s.take(from, now)
		if from = now; !waited {
			return
		}
	}
}

// next returns the end of the sample that starts at from. Samples end at multiples of their
// length from the begin of the window on; one that began late may be longer, since a much
// shorter one would show a rate by chance.
func (s *sampler) next(from int64) int64 {
	e := s.engine
	length := int64(sampleInterval)
	if e.load.transactions == 0 {
		length *= int64(math.Ceil(float64(e.finish) / float64(length*maxSamples)))
	} else {
		length <<= len(s.samples) / maxSamples
	}
	next := e.warmEnd + int64(math.Ceil(float64(from+length/2-e.warmEnd)/float64(length)))*length
	if e.finish-next < length/2 {
		return e.finish
	}
	return next
}

// take adds the sample of what ended since from.
func (s *sampler) take(from, now int64) {
	e := s.engine
	s.sum.reset()
	for _, r := range e.recorders {
		r.Lock()
		full := r.recent
		r.recent = s.spare
		r.Unlock()
		s.sum.merge(full)
		full.reset()
		s.spare = full
	}
	seconds := func(at int64) float64 {
		return math.Round(time.Duration(at-e.warmEnd).Seconds()*1e4) / 1e4
	}
	c := countsOf(&s.sum.counts)
	sample := Sample{From: seconds(from), To: seconds(now), Committed: c.Committed, Cross: s.sum.cross, Aborted: c.Aborted, InsufficientFunds: c.InsufficientFunds,
		Unavailable: c.Unavailable, Invalid: c.Invalid, Unknown: c.Unknown}
	p := percentiles(s.sum.latency)
	sample.P50, sample.P90, sample.P95 = statP50.of(p), statP90.of(p), statP95.of(p)
	sample.P99, sample.P99_9, sample.Max = statP99.of(p), statP99_9.of(p), statMax.of(p)
	for cluster, at := range s.sum.leaders {
		name := nobody
		if at != noLeader {
			name = e.bank.clusters[cluster][at].id
		}
		sample.Leaders = append(sample.Leaders, name)
	}
	s.samples = append(s.samples, sample)
	if e.load.transactions == 0 && e.load.duration >= minDividedWindow && from >= e.warmEnd {
		s.addToPeriod(int((from-e.warmEnd)/int64(e.load.period())), time.Duration(now-from))
	}
}

func (s *sampler) addToPeriod(at int, covered time.Duration) {
	for len(s.periods) <= at {
		s.periods = append(s.periods, period{latency: hdrhistogram.New(1, maxLatency, sampleDigits)})
	}
	s.periods[at].latency.Merge(s.sum.latency)
	s.periods[at].covered += covered
}

func (l *load) period() time.Duration {
	return time.Duration(math.Ceil(l.duration.Minutes()/maxPeriods)) * time.Minute
}

// overTime returns the periods of a long window.
func (s *sampler) overTime() []Period {
	var all []Period
	for i, p := range s.periods {
		all = append(all, Period{FromSeconds: float64(i) * s.engine.load.period().Seconds(), LatencyMicros: percentiles(p.latency),
			CommittedPerS: float64(p.latency.TotalCount()) / p.covered.Seconds()})
	}
	return all
}
