package course

import (
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

// Question is a test set with the bank that it would run on.
type Question struct {
	File   *testset.File
	Sets   []*testset.Set
	Course *Course // what the course says
	Flags  Bank    // what comes before it
	Kept   bool    // balances carry over from set to set
	// On returns the topology of a set.
	On func(set int) *topology.Topology
}

// Misfit says that a test set was probably written for another bank.
type Misfit struct {
	// Why is empty if errors of testset.Check explain it: unknown nodes or items.
	Why          string
	Line, Column int
	// Warning: it may be meant like this.
	Warning bool
	// Hint: a Warning that is too weak to refuse an unattended run.
	Hint bool
	// Answers are courses on which the test set runs. They have only what has to be said in
	// addition.
	Answers []Course
	// Meant has the numbers that confirm the present bank, for a Warning.
	Meant Bank

	names []string
	poor  bool
}

// Known returns the shipped courses with the bank of an answer.
func (m *Misfit) Known(answer *topology.Topology) []string { return like(answer, m.names, m.poor) }

// Examine compares a test set with its bank. It asks only for numbers that neither the course
// nor a flag specifies, unless the test set cannot run at all. It returns nil if the bank fits.
func Examine(q *Question) *Misfit {
	x := newExamination(q)
	if x.hasUnknownNames() && x.item > 0 {
		return nil // names and numbers need a topology file, as the errors say
	}
	a := &advice{Misfit: Misfit{names: x.names}, shapes: []Bank{{}}}
	shown := 0
	for _, s := range signs {
		if (shown == 0 || !s.guess) && s.shows(x) {
			s.advise(x, a)
			shown++
		}
	}
	if shown == 0 {
		return nil
	}
	for _, size := range a.shapes {
		a.Answers = append(a.Answers, x.answer(a, size))
	}
	return &a.Misfit
}

// examination is a question with all that the signs ask about.
type examination struct {
	*evidence
	q    *Question
	said Bank // the numbers that the course or a flag has chosen
	// bank is that of the first set, with its number of clusters and its last item.
	bank           *topology.Topology
	clusters, last int64
	// spreadSet is the position of the first set with contact nodes in several clusters, or -1.
	spreadSet int
}

func newExamination(q *Question) *examination {
	x := &examination{evidence: gather(q.File, q.Sets, q.On, q.Kept), q: q, said: q.Flags.Over(q.Course.Bank)}
	x.bank = q.On(q.Sets[0].Number)
	x.clusters, x.last = int64(len(x.bank.Clusters)), lastItem(x.bank)
	x.spreadSet = slices.IndexFunc(x.sets, func(s setEvidence) bool { return s.spread(q.On(s.number)) })
	return x
}

// advice is what the signs that show have to say.
type advice struct {
	Misfit
	fix    Course // what all answers have in common
	shapes []Bank // one answer is made of each
	// otherItems: each answer has the number of items that fits its shape.
	otherItems bool
}

// usualItems is the size of a cluster in courses with contact nodes, and the unit of all others.
const usualItems = 1000

// fittingItems returns the smallest usual size of a bank that has all items of the test set.
func (x *examination) fittingItems(clusters int64) int64 {
	unit := usualItems * clusters
	return max((x.item+unit-1)/unit, 1) * unit
}

// answer returns the course that follows the advice with one of its shapes.
func (x *examination) answer(a *advice, size Bank) Course {
	answer := a.fix
	answer.Bank = size.Over(a.fix.Bank)
	clusters := int64(value(size.Clusters, int(x.clusters)))
	items := x.fittingItems(clusters)
	unchosen := x.said.Items == nil && a.fix.ItemNames == nil
	likeContactCourse := x.spreadSet >= 0 && items == usualItems*clusters
	if a.otherItems || unchosen && likeContactCourse {
		answer.Bank.Items = &items
	}
	return answer
}

// crosses reports whether a transfer would be between clusters with this number of items.
func (q *Question) crosses(items int64) bool {
	b := q.Flags.Over(q.Course.Bank)
	b.Items = &items
	t, err := b.topology(nil)
	if err != nil {
		return false
	}
	return gather(q.File, q.Sets, func(int) *topology.Topology { return t }, false).crosses
}

// lastItem returns the highest item of a bank.
func lastItem(t *topology.Topology) int64 { return t.Items.Ranges[len(t.Items.Ranges)-1].Last }

// spread reports whether the set has contact nodes in several clusters.
func (s *setEvidence) spread(t *topology.Topology) bool {
	size := len(t.Clusters[0].Nodes)
	return len(s.contacts) > 1 && (s.contacts[0]-1)/size != (s.contacts[len(s.contacts)-1]-1)/size
}

// idle reports whether every set lists its live nodes, and the lists end in the middle of a
// cluster, before others that are never used.
func (e *evidence) idle(on func(int) *topology.Topology) bool {
	for i := range e.sets {
		t := on(e.sets[i].number)
		size := len(t.Clusters[0].Nodes)
		if e.sets[i].live == nil || e.node%size == 0 || e.node > len(t.Nodes())-size {
			return false
		}
	}
	return true
}

// beyond returns the sets that name nodes which their bank does not have.
func (e *evidence) beyond(on func(int) *topology.Topology) []setEvidence {
	return slices.DeleteFunc(slices.Clone(e.sets), func(s setEvidence) bool { return s.node <= len(on(s.number).Nodes()) })
}

// shapes returns the shapes that fit the sets for which the bank is too small.
func (e *evidence) shapes(beyond []setEvidence) []shape {
	return shapes(beyond, slices.MaxFunc(beyond, func(a, b setEvidence) int { return a.node - b.node }).node)
}

// mixed reports whether the other sets of the file fit their present bank better than the
// shape of those that are beyond it.
func (e *evidence) mixed(of shape, on func(int) *topology.Topology) bool {
	now, then := 0, 0
	for i := range e.sets {
		s := &e.sets[i]
		t := on(s.number)
		if s.node > len(t.Nodes()) {
			continue
		}
		if s.fits(shape{len(t.Clusters), len(t.Clusters[0].Nodes)}) {
			now++
		}
		if s.fits(of) {
			then++
		}
	}
	return now > then
}

// series returns sorted names with those between them: A to J for A, C and J. Names with
// numbers, such as S2 and S4, may belong to the clients of the nodes, of which there are some more.
func series(names []string, nodes int) []string {
	last := names[len(names)-1]
	prefix := strings.TrimRight(last, "0123456789")
	var all []string
	if len(last) == 1 && last >= "A" && last <= "Z" {
		for letter := "A"[0]; letter <= last[0]; letter++ {
			all = append(all, string(letter))
		}
	} else if number, err := strconv.Atoi(last[len(prefix):]); err == nil && number <= maxNames {
		for i := 1; i <= max(number, nodes); i++ {
			all = append(all, prefix+strconv.Itoa(i))
		}
	}
	if slices.ContainsFunc(names, func(name string) bool { return !slices.Contains(all, name) }) {
		return names
	}
	return all
}
