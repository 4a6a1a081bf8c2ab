package pace

import (
	"maps"
	"slices"
	"time"

	"paxbank/client/record"
)

const (
	// maxStragglers is how many unfinished senders a reading of all items adds to the probes.
	maxStragglers = 16
	// jitter is by how much an answer may be late without having waited for transfers.
	jitter = 20 * time.Millisecond
)

// Look is a question for balances and its answer. Times count from the start of the set.
type Look struct {
	Asked, Answered time.Duration
	Balances        []record.Printed
	// Probe: it was the question for a probe, whose duration on an idle bank is known in the end.
	Probe bool
}

// Pause returns how long to wait after a probe that shows an unfinished set. Without that, the questions would slow
// the bank down.
func Pause(l Look) time.Duration {
	return min(max(l.Answered-l.Asked, 25*time.Millisecond), 250*time.Millisecond)
}

// Watch follows the balances of a running set.
type Watch struct {
	set    *Set
	probes []int64
	prompt time.Duration
	items  map[int64]sighting
	// The last change was made between these two looks.
	before, after time.Duration
	changed       time.Duration // when a change was seen last
	news          []Look        // probes that showed something new, without their balances
	readAll       bool
}

// sighting is the last look at an item.
type sighting struct {
	left int64 // transfers that its slowest replica lacks
	at   time.Duration
	// next is when a look of that length could have followed. If the item waited longer for its turn, others were
	// seen meanwhile, and had no change to come.
	next time.Duration
}

// NewWatch begins to watch a set, of which the program has said after some time that it has ended.
func NewWatch(set *Set, prompt time.Duration) *Watch {
	return &Watch{set: set, probes: slices.Clone(set.Probes), prompt: prompt, changed: prompt, items: map[int64]sighting{}}
}

// lacking returns for each item of the set how many of its transfers the slowest replica lacks. A number that
// the item cannot have is left to the judge.
func (s *Set) lacking(balances []record.Printed) map[int64]int64 {
	left := map[int64]int64{}
	for _, b := range balances {
		start, named := s.Start[b.Item]
		if final := s.Final[b.Item]; named && min(start, final) <= b.Balance && b.Balance <= max(start, final) {
			left[b.Item] = max(left[b.Item], b.Balance-final, final-b.Balance)
		}
	}
	return left
}

// Committed returns how many transfers the balances show on every replica: the sum of what the receivers have gained.
func (s *Set) Committed(balances []record.Printed) int {
	n := int64(0)
	for item, left := range s.lacking(balances) {
		n += max(s.Final[item]-s.Start[item]-left, 0)
	}
	return int(n)
}

// See takes a look. Looks come in the order of their times.
func (w *Watch) See(l Look) {
	news := false
	for item, left := range w.set.lacking(l.Balances) {
		last, seen := w.items[item]
		switch {
		case !seen:
			news = true
		case left < last.left:
			if news, w.changed = true, l.Answered; last.at >= w.before {
				w.before, w.after = last.at, min(l.Asked, last.next)
			}
		default: // a transfer that was prepared and undone is no progress
			left = last.left
		}
		w.items[item] = sighting{left, l.Asked, l.Answered + Pause(l)}
	}
	// After a reading of all items, a probe finds changes that are long past.
	if w.readAll = w.readAll || !l.Probe; news && !w.readAll {
		w.news = append(w.news, Look{Asked: l.Asked, Answered: l.Answered})
	}
}

// Open returns the probes that have not shown all their transfers yet.
func (w *Watch) Open() []int64 {
	return slices.DeleteFunc(slices.Clone(w.probes), func(item int64) bool {
		last, seen := w.items[item]
		return seen && last.left == 0
	})
}

// AddStragglers makes probes of some further senders that have not shown all their transfers.
func (w *Watch) AddStragglers() {
	added := 0
	for _, item := range slices.Sorted(maps.Keys(w.items)) {
		sends := w.set.Final[item] < w.set.Start[item]
		if sends && w.items[item].left > 0 && added < maxStragglers && !slices.Contains(w.probes, item) {
			w.probes, added = append(w.probes, item), added+1
		}
	}
}

// Changed returns when a balance was last seen to have changed, or else the time of the prompt.
func (w *Watch) Changed() time.Duration { return w.changed }

// End returns when the set ended: at the prompt, at the last change of a balance, or when the program
// answered a question that it had put off, whichever is last. idle is how long the question for a probe takes
// once the set is over. That time is no part of the set.
func (w *Watch) End(idle time.Duration) time.Duration {
	end := max(w.prompt, (w.before+w.after)/2)
	for _, l := range w.news {
		if l.Answered-l.Asked > idle+idle/2+jitter {
			end = max(end, l.Answered-idle)
		}
	}
	return end
}
