package pace

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/judge/result"
)

// Step says what a run is for.
type Step string

// The steps, in their order.
const (
	First Step = "first" // a few transfers: its time is nearly all fixed
	Trial Step = "trial" // a candidate for the small size
	Small Step = "small"
	Large Step = "large"
)

// Run is one set on a newly started program.
type Run struct {
	Step Step `json:"step"`
	Size int  `json:"transfers"`
	// Only a run that passes counts. Note says why another one does not.
	Verdict   result.Verdict `json:"verdict"`
	Note      string         `json:"note,omitempty"`
	Committed int            `json:"committed"`
	// Took is the time of the set, and Asking that of reading all its balances afterwards.
	Took   time.Duration `json:"took_ns"`
	Asking time.Duration `json:"asking_ns"`
	// Spent is all that the run has taken from the budget, with the start of the program.
	Spent time.Duration `json:"-"`
	// HeldUp: other programs have taken the processors that it needed.
	HeldUp bool `json:"held_up,omitzero"`
}

func (r *Run) counts() bool { return r.Verdict == result.Pass }

const (
	firstSize = 20
	// minRise is how much longer than the first set the small one should take. A sleep that runs beside the
	// transfers hides their time, so only a set that outlasts it can be subtracted from a larger one.
	minRise = time.Second
	// leastRise is accepted if no larger set is possible. It is above the resolution of a watch.
	leastRise = 40 * time.Millisecond
	// maxGrowth is the factor from one trial to the next, as long as nothing is known of the speed.
	maxGrowth = 6
	// maxExtra bounds how much longer than the small set the large one takes, if it is more than twice as large.
	maxExtra = 15 * time.Second
	// maxAsking bounds the time for reading all balances of a set.
	maxAsking = 45 * time.Second
	// maxLost and maxRuns end a measurement: runs that do not count, and all runs besides the pairs that were asked for.
	maxLost, maxRuns = 4, 24
	// Unless their number is given, minPairs to maxPairs are run, until the interval is within precision.
	minPairs, maxPairs = 3, 6
	precision          = 0.1
)

// Plan chooses the runs of a measurement from those so far.
type Plan struct {
	// Capacity is the size of the largest possible set.
	Capacity int
	// Pairs is how often the small and the large set run. 0 leaves that to the noise.
	Pairs int
	// Budget is the time for all runs, or 0. Sets are kept small enough for several to fit.
	Budget time.Duration
}

// Next returns the step and size of the next run, or false if the measurement is over.
func (p Plan) Next(runs []Run) (Run, bool) {
	lost := len(runs) - len(counted(runs, 0))
	if lost >= maxLost || len(runs) >= maxRuns+2*p.Pairs {
		return Run{}, false
	}
	if len(counted(runs, 0, First)) == 0 {
		return Run{Step: First, Size: max(min(firstSize, p.Capacity/8), 1)}, lost < maxLost/2
	}
	s, err := p.sizes(runs)
	if err != nil || s.large == 0 {
		return Run{Step: Trial, Size: p.fitted(s.small, runs)}, err == nil
	}
	smalls, larges := counted(runs, s.small, Small), counted(runs, s.large, Large)
	// The large set comes first: with the trial, it gives an estimate if the time ends there.
	if len(smalls) < len(larges) {
		return Run{Step: Small, Size: s.small}, true
	}
	more := len(smalls) < p.Pairs
	if p.Pairs == 0 {
		t, err := estimate(smalls, larges)
		precise := err == nil && t.High <= (1+precision)*t.PerSecond
		more = len(smalls) < minPairs || len(smalls) < maxPairs && !precise
	}
	return Run{Step: Large, Size: s.large}, more
}

// counted returns the runs that count: of a size, unless that is 0, and of some steps, if any are named.
func counted(runs []Run, size int, steps ...Step) []Run {
	return slices.DeleteFunc(slices.Clone(runs), func(r Run) bool {
		return !r.counts() || size != 0 && r.Size != size || steps != nil && !slices.Contains(steps, r.Step)
	})
}

// took returns the median time of some runs; of two, the shorter.
func took(runs []Run) time.Duration {
	var times []time.Duration
	for i := range runs {
		times = append(times, runs[i].Took)
	}
	slices.Sort(times)
	return times[(len(times)-1)/2]
}

// choice has the two sizes. Without large, small is the next trial.
type choice struct{ small, large int }

// search is what the trials so far have shown.
type search struct {
	last     int           // the size of the largest
	rise     time.Duration // how much longer it took than the quickest run
	uneven   bool          // its large set has added too little
	fallback choice        // if no larger trial is possible
}

// sizes returns the smallest trial that is long enough, and the large size for it. REQUIRES: a first run counts.
func (p Plan) sizes(runs []Run) (choice, error) {
	first := counted(runs, 0, First)[0]
	limit, why := p.limit(runs)
	s, fixed := search{last: first.Size}, first.Took
	for _, trial := range counted(runs, 0, Trial) {
		if trial.Size > limit/2 || trial.Size <= s.last {
			continue
		}
		small := took(counted(runs, trial.Size, Trial, Small))
		fixed = min(fixed, small) // one run may have waited for an election
		factor := min(max(1+float64(p.within(maxExtra))/float64(max(trial.Took-fixed, 1)), 2), 4)
		c := choice{trial.Size, min(int(factor*float64(trial.Size)), limit)}
		// If the large set adds little, the rise came from something else than the number of transfers.
		larges := counted(runs, c.large, Large)
		s = search{last: trial.Size, rise: small - fixed}
		s.uneven = len(larges) > 0 && took(larges)-small < max(s.rise/2, leastRise)
		switch {
		case s.uneven:
		case trial.Took-fixed >= wantedRise(fixed) && s.rise >= wantedRise(fixed)/2:
			return c, nil
		default:
			s.fallback = c
		}
	}
	growth := float64(maxGrowth)
	if s.rise > 0 && !s.uneven {
		growth = min(max(1.3*float64(wantedRise(fixed))/float64(s.rise), 1.5), growth)
	}
	next := min(int(growth*float64(s.last))+1, limit/3)
	switch {
	case next > s.last+s.last/4:
		return choice{small: next}, nil
	case s.fallback.large > 0: // the largest set may show what the trials have not
		return s.fallback, nil
	case slices.ContainsFunc(runs, func(r Run) bool { return !r.counts() && r.Size/2 == limit }):
		return choice{}, errors.New(why)
	case s.last == first.Size:
		return choice{}, errors.New("there are no two sizes to compare, since " + why)
	case s.rise >= leastRise:
		return choice{}, fmt.Errorf("the time of a set does not grow evenly with its size, and %s", why)
	}
	return choice{}, fmt.Errorf("a set of %d transfers takes %s and one of %d takes %s, so fixed waits hide the work, and %s",
		first.Size, Round(first.Took), s.last, Round(fixed+s.rise), why)
}

func wantedRise(fixed time.Duration) time.Duration { return max(minRise, fixed/4) }

// budgetShare is the part of a budget that the transfers of one set may take, and so may asking for its balances.
const budgetShare = 12

func (p Plan) within(d time.Duration) time.Duration {
	if p.Budget == 0 {
		return d
	}
	return min(d, p.Budget/budgetShare)
}

// limit returns the largest size that is worth running, and why it is no larger.
func (p Plan) limit(runs []Run) (size int, why string) {
	size, why = p.Capacity, fmt.Sprintf("the bank's money allows at most %d transfers in a set", p.Capacity)
	if size >= MaxSize {
		why = fmt.Sprintf("a set has at most %d transfers", size)
	}
	known := slices.MaxFunc(counted(runs, 0, First, Trial), func(a, b Run) int { return a.Size - b.Size })
	if affordable := max(float64(known.Size)*float64(p.within(maxAsking))/float64(max(known.Asking, 1)), 8*firstSize); affordable < float64(size) {
		// Never below the trials that have run, or the choice would go back and forth.
		size, why = min(size, max(int(affordable), 3*known.Size)), "asking for the balances of a larger set would take too long"
	}
	lost := map[int]int{}
	for _, r := range runs {
		if r.counts() || r.Step == First {
			continue
		}
		// One loss may be chance.
		if lost[r.Size]++; lost[r.Size] > 1+len(counted(runs, r.Size)) && r.Size/2 < size {
			size, why = r.Size/2, fmt.Sprintf("sets of %d transfers did not pass: %s", r.Size, r.Note)
		}
	}
	return size, why
}

// Round rounds a time to three digits or so.
func Round(d time.Duration) time.Duration {
	unit := time.Microsecond
	for d > 1000*unit {
		unit *= 10
	}
	return d.Round(unit)
}
