package laws

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/setting"
	"paxbank/internal/testenv"
)

var lawSeeds = flag.Uint64("seeds", 0, "how many rounds of trials the laws draw; each round has every pair of features")

const setsOfTrial = 4

// features has the values of all that the laws combine.
var features = map[string][]string{
	"kept":       {"false", "true"},
	"order":      {setting.Conflict, setting.Free, setting.Serial},
	"rules":      {setting.Strict, setting.Lenient},
	"fault":      {setting.Pause, setting.Kill, setting.Partition},
	"one-way":    {"false", "true"},
	"both ways":  {"false", "true"},
	"moves":      {"false", "true"},
	"roles":      {"false", "true"},
	"delay":      {"false", "true"},
	"mid-flight": {"false", "true"},
	"selection":  {"false", "true"},
}

// features returns those of a trial. They are read from the sets that run, and not from what was meant to be drawn.
func (x *trial) features() map[string]string {
	var text string
	for i, s := range x.sets {
		if i+1 != x.skipped {
			text += strings.Join(s.commands, " ")
		}
	}
	has := func(part string) string { return fmt.Sprint(strings.Contains(text, part)) }
	return map[string]string{
		"kept": fmt.Sprint(x.kept), "order": x.order, "rules": x.rules, "fault": x.fault,
		"one-way": has(">"), "both ways": has("|"), "moves": has("M("), "roles": has("."), "mid-flight": has("Kill"),
		"delay": fmt.Sprint(x.latency > 0), "selection": fmt.Sprint(x.skipped > 0),
	}
}

type pair [4]string // two features, each with a value

func allPairs() map[pair]bool {
	pairs := map[pair]bool{}
	for a, ofA := range features {
		for b, ofB := range features {
			for i := 0; a < b && i < len(ofA)*len(ofB); i++ {
				pairs[pair{a, ofA[i/len(ofB)], b, ofB[i%len(ofB)]}] = true
			}
		}
	}
	return pairs
}

// without returns the pairs that a trial does not have.
func without(pairs map[pair]bool, x *trial) map[pair]bool {
	has, left := x.features(), maps.Clone(pairs)
	maps.DeleteFunc(left, func(p pair, _ bool) bool { return has[p[0]] == p[1] && has[p[2]] == p[3] })
	return left
}

// round draws trials until they have every pair. Each is the one among many that adds most.
func round(number uint64) (trials []*trial) {
	const candidates, most = 60, 25
	seed := number * candidates * most
	for missing := allPairs(); len(missing) > 0 && len(trials) < most; {
		var best *trial
		left := missing
		for range candidates {
			seed++
			x := draw(seed)
			if after := without(missing, x); len(after) <= len(left) {
				best, left = x, after
			}
		}
		trials, missing = append(trials, best), left
	}
	return trials
}

// trials returns those of all rounds, or a single one in the quick suite.
func trials(t *testing.T) (all []*trial) {
	if testenv.Quick(t) && *lawSeeds == 0 {
		return []*trial{draw(1)}
	}
	for number := range max(*lawSeeds, testenv.Seeds[uint64](t, 4)) {
		all = append(all, round(number)...)
	}
	return all
}

func TestEveryPairOfFeaturesIsDrawn(t *testing.T) {
	missing := allPairs()
	for _, x := range round(0) {
		missing = without(missing, x)
	}
	for p := range missing {
		t.Errorf("never drawn: %q", p)
	}
}

// dice draws the parts of one trial.
type dice struct {
	*rand.Rand
	cluster      int // of all faults, since they meet each other only there
	roles, moves bool
	cuts         []string // the signs that P may have
	down         []string // at the start of the last set
}

func oneOf[T any](d *dice, choices ...T) T { return choices[d.IntN(len(choices))] }

func (d *dice) coin() bool { return d.IntN(2) == 0 }

// draw returns the trial of a seed. No single step of its bank takes as long as a watch.
func draw(seed uint64) *trial {
	const s = time.Second
	d := &dice{Rand: rand.New(rand.NewPCG(seed, 1))}
	d.roles, d.moves, d.cuts = d.coin(), d.coin(), oneOf(d, nil, []string{">"}, []string{"|"}, []string{">", "|"})
	d.cluster = oneOf(d, 0, 0, 1)
	x := &trial{
		seed: seed, kept: d.IntN(4) > 0, skipped: oneOf(d, 0, 0, 0, 1, 2), latency: oneOf(d, 0, s/50),
		order: oneOf(d, features["order"]...), rules: oneOf(d, features["rules"]...), fault: oneOf(d, features["fault"]...),
	}
	lenient := x.rules == setting.Lenient
	x.habits = habits{replays: d.IntN(3) == 0, hidesIndex: d.IntN(4) > 0, logsReads: d.coin(), lazy: lenient && d.coin(), oneWay: lenient && d.IntN(4) > 0}
	x.pace = pace{vote: s / 3, queue: oneOf(d, 0, s/50)}
	if x.slow = d.IntN(4) == 0; x.slow {
		x.pace = pace{
			election: oneOf(d, 0, s, 14*s), catchUp: oneOf(d, 0, 3*s, 18*s), vote: oneOf(d, s/3, s, 4600*time.Millisecond),
			finish: oneOf(d, 0, 0, 13*s), status: oneOf(d, 0, 0, 4*s), stall: oneOf(d, 0, 0, 7*s), queue: oneOf(d, 0, s/4),
		}
		if x.stall > 0 {
			x.vote = x.stall + s // a bank that stalls after every reset is right only if its timeout outlasts the stall
		}
	}
	midflight := d.IntN(2 * setsOfTrial)
	for i := range setsOfTrial {
		x.sets = append(x.sets, d.set(i == midflight))
	}
	return x
}

// overload returns the trial of a seed with a bank that gets far more requests in its first set than it answers in time.
func overload(seed uint64) *trial {
	x := draw(seed)
	d := &dice{Rand: rand.New(rand.NewPCG(seed, 2))}
	x.order, x.skipped, x.slow, x.logsReads = setting.Free, 0, true, true
	x.pace = pace{queue: oneOf[time.Duration](d, 2, 3, 4) * time.Second}
	var crowd []string
	for range 10 + d.IntN(10) {
		crowd = append(crowd, oneOf(d, "(1, 2, 1)", "(2, 3, 1)"), "(1)", "(2)", "(3)", "(1)")
	}
	x.sets = append(oneSet(crowd...), x.sets[0])
	return x
}

func (d *dice) set(midflight bool) (s drawnSet) {
	cluster, faults := d.cluster, d.IntN(4)
	all := []string{"n1", "n2", "n3", "n4", "n5", "n6"}
	names := slices.Clone(all[3*cluster:][:3])
	d.Shuffle(len(names), func(a, b int) { names[a], names[b] = names[b], names[a] })
	down := names[:oneOf(d, 0, 0, 1, 1, 1, 2)]
	if len(d.down) == 1 && d.IntN(4) > 0 { // the node that has missed a set is live alone
		down = slices.DeleteFunc(slices.Clone(names), func(id string) bool { return id == d.down[0] })
		faults /= 3
	}
	d.down = down
	s.live = slices.DeleteFunc(all, func(id string) bool { return slices.Contains(down, id) })
	var roles []string
	for _, role := range []string{"leader", "follower1", "follower2"}[:3-len(down)] {
		roles = append(roles, fmt.Sprintf("c%d.%s", cluster+1, role))
	}
	s.commands = d.batch()
	for range faults {
		among := names
		if len(down) == 1 && d.coin() { // the two that are just a majority
			among = names[1:]
		}
		if d.roles && len(roles) > 1 && d.IntN(4) > 0 {
			among = roles
		}
		s.commands = slices.Concat(s.commands, []string{d.fault(among)}, d.batch())
	}
	if midflight {
		node := oneOf(d, names...)
		s.commands = slices.Concat(s.commands, []string{"Kill(" + node + ")", "Wait(idle)"}, d.batch())
		if d.coin() {
			s.commands = slices.Concat(s.commands, []string{"Restart(" + node + ")", "Wait(idle)"}, d.batch())
		}
	}
	s.commands = append(s.commands, "(1)")
	return s
}

func (d *dice) fault(among []string) string {
	order := d.Perm(len(among))
	a, b := among[order[0]], among[order[1]]
	faults := []string{"F(" + a + ")", "F(" + a + ")", "R(" + a + ")", "LF"}
	for _, sign := range d.cuts {
		cut := fmt.Sprintf("P(%s %s %s)", a, sign, oneOf(d, b, b, "*"))
		faults = append(faults, cut, cut, oneOf(d, cut, "H"))
	}
	return oneOf(d, faults...)
}

func (d *dice) batch() (commands []string) {
	for range d.IntN(4) {
		items := d.Perm(6)
		commands = append(commands, fmt.Sprintf("(%d, %d, %d)", 1+items[0], 1+items[1], 1+d.IntN(7)))
	}
	if d.moves && d.IntN(3) == 0 {
		commands = append(commands, fmt.Sprintf("M(%d, c%d)", oneOf(d, 2, 5), 1+d.IntN(2)))
	}
	return commands
}
