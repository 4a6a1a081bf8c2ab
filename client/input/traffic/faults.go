package traffic

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// fault has the rows of each phase of a round, separated by semicolons. In them, C stands for the cluster and OTHERS for
// the other clusters. END is Release or Drop.
type fault struct {
	before, begin string
	// replaces: the followers elect a new leader.
	replaces bool
	// second strikes the new leader during a further burst.
	second string
	end    string
}

func held(link string, replaces bool) fault {
	return fault{begin: "Hold(" + link + ")", end: "END(" + link + ")", replaces: replaces}
}

var (
	// freeze lets the old leader serve its waiting clients before it hears of the new one.
	freeze = fault{
		begin: "Hold(C > C.leader); Freeze(C.leader)", replaces: true,
		end: "Thaw(C.leader); Wait(50ms); END(C > C.leader)",
	}
	silence = held("C > OTHERS", false)
	// death lasts, since a node that comes back can finish what the others should have.
	death   = fault{begin: "Kill(C.leader)", replaces: true}
	rematch = fault{
		begin: "Hold(C.leader | C)", replaces: true,
		second: "END(C.leader | C); Hold(C.successor | C)", end: "END(C.successor | C)",
	}
	// pause fits any cluster.
	pause = fault{begin: "Freeze(C)", end: "Thaw(C)"}
)

var withoutDisk = []fault{
	freeze, silence,
	held("C.leader | *", true),
	held("C.leader | C", true), // other clusters still reach the old leader
	held("C.leader > C", true),
	held("C > C.leader", false), // its followers still hear it, and may elect nobody
	held("OTHERS > C", false),
	held("C | C", false),
	{ // one of the candidates lacks the latest entries
		before: "Hold(C.leader > C.follower1)", begin: "Hold(C.leader | C)", replaces: true, end: "END(C.leader | C)",
	},
}

var withDisk = []fault{
	{begin: "Kill(C.leader)", replaces: true, end: "Restart(C.leader)"},
	{begin: "Kill(C)", end: "Restart(C)"},
	{begin: "Restart(C)", end: "Restart(C)"}, // the second start reads what was written after the first
	{ // only the disks of the followers have what was committed
		begin: "Kill(C); Restart(C.followers)", replaces: true, end: "Restart(C.leader)",
	},
}

// dealtBefore counts the faults that the earlier sets of a cycle take from the deck. The last is that of a whole cycle.
var dealtBefore = [cycle + 1]int{0, 2, 5, 7, 8}

// deckOf returns the faults for a set. It goes on where the set before has stopped, so that a few sets have all kinds.
// With restarts, every second fault needs a disk.
func deckOf(seed uint64, number int, restarts bool) (deck []fault) {
	rng := rand.New(rand.NewPCG(seed, 0))
	disk := rng.Perm(len(withDisk))
	for i, nth := range rng.Perm(len(withoutDisk)) {
		if restarts {
			deck = append(deck, withDisk[disk[i%len(disk)]])
		}
		deck = append(deck, withoutDisk[nth])
	}
	earlier := number - 1
	dealt := earlier/cycle*dealtBefore[cycle] + dealtBefore[earlier%cycle]
	top := dealt % len(deck)
	return slices.Concat(deck[top:], deck[:top])
}

// strike is a fault in a cluster.
type strike struct {
	fault
	*shard
}

// deal returns the faults of a round: the given ones, and then some of the deck. Of three clusters one is spared, so that
// transfers have one healthy side too.
func (s *script) deal(given ...fault) (strikes []strike) {
	s.deck = slices.Concat(given, s.deck, []fault{pause, pause})
	for _, nth := range s.rng.Perm(len(s.shards))[:min(2, len(s.shards))] {
		one := s.shards[nth]
		at := slices.IndexFunc(s.deck, func(f fault) bool { return s.fits(f, one) })
		strikes = append(strikes, strike{s.deck[at], one})
		s.deck = s.deck[at+1:]
	}
	return strikes
}

// fits reports whether a cluster has the nodes and links of a fault.
func (s *script) fits(f fault, one *shard) bool {
	switch {
	case f.replaces:
		return one.survivesOne()
	case strings.Contains(f.begin, "OTHERS"):
		return len(s.shards) > 1
	}
	return one.nodes > 1 || !strings.Contains(f.begin, "Hold")
}

// addRows adds rows of a fault in a cluster.
func (s *script) addRows(rows string, one *shard) {
	if rows != "" {
		names := strings.NewReplacer("C", one.id, "OTHERS", s.others(one), "END", pick(s, "Release", "Drop"))
		s.commands = append(s.commands, strings.Split(names.Replace(rows), "; ")...)
	}
}
