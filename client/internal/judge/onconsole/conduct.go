package onconsole

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"unicode"

	"paxbank/client/internal/judge/result"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// What a console has shown in earlier sets is evidence in later ones: how it tells a commit, whether it executes
// anything, and who leads.

// maxWordings bounds record.Conduct.CommitLines. A program with more has no usual line for a commit.
const maxWordings = 64

// After returns the set with what its console has shown in the sets before, which have these verdicts. A
// record that has this already is returned as it is.
func After(before []result.SetVerdict, set *record.Set) *record.Set {
	for _, v := range slices.Backward(before) {
		if v.Conduct != nil {
			return With(v.Conduct, set)
		}
	}
	return set
}

// With is After for the conduct of the last verdict, which may be nil.
func With(conduct *record.Conduct, set *record.Set) *record.Set {
	if conduct == nil || set.Console == nil || set.Console.Before != nil {
		return set
	}
	out, console := *set, *set.Console
	out.Console, console.Before = &console, conduct
	return &out
}

func (p *Evidence) before() record.Conduct {
	if p.Set.Console.Before == nil {
		return record.Conduct{}
	}
	return *p.Set.Console.Before
}

// Conduct returns what the console has shown up to the end of this set, or nil if the set adds nothing.
func (p *Evidence) Conduct() *record.Conduct {
	if p == nil {
		return nil
	}
	now := record.Conduct{Idle: p.unchanged() && (len(p.Best.Refuted) > 0 || p.before().Idle), CommitLines: p.commitLines()}
	now.Views, now.Leaders = p.viewsSoFar()
	return &now
}

// unchanged reports whether balances were shown, and each is one that its node began the set with.
func (p *Evidence) unchanged() bool {
	return len(p.balances) > 0 && !slices.ContainsFunc(p.balances, func(b record.Printed) bool {
		return b.Balance != p.StartBalance(b.Item) && !p.MayBeStale(b.Node, b.Item, b.Balance)
	})
}

// transferKey is what equal transfers share. A program's lines cannot tell them apart.
type transferKey struct{ from, to, amount int64 }

func transferOf(c *testset.Command) transferKey { return transferKey{c.From, c.To, c.Amount} }

// lastLines returns the program's last line about each transfer.
func (p *Evidence) lastLines() map[transferKey]string {
	lines := map[transferKey]string{}
	for _, said := range slices.Concat(p.Set.Console.Said, p.Set.Console.SaidOfEqual) {
		if said.Command >= 0 && said.Command < len(p.Commands) {
			lines[transferOf(&p.Commands[said.Command])] = said.Text
		}
	}
	return lines
}

// commitLines returns the wordings of the last lines about all transfers that were seen to commit so far.
func (p *Evidence) commitLines() []uint32 {
	known := slices.Clone(p.before().CommitLines)
	lines := p.lastLines()
	if len(lines) == 0 || p.Best.distance > 0 {
		return known
	}
	committed := p.Best.committed()
	for i := range p.Commands {
		if !committed[i] || p.Best.cancelled[i] {
			delete(lines, transferOf(&p.Commands[i]))
		}
	}
	for i := range p.Commands {
		c := &p.Commands[i]
		if text, said := lines[transferOf(c)]; said && len(known) < maxWordings {
			known = inserted(known, p.wordingOf(c, text))
		}
	}
	return known
}

// unlike reports whether a line about a transfer differs from all known lines about such transfers.
func (p *Evidence) unlike(known []uint32, c *testset.Command, text string) bool {
	wording := p.wordingOf(c, text)
	comparable := slices.ContainsFunc(known, func(other uint32) bool { return other&crossBit == wording&crossBit })
	return comparable && len(known) < maxWordings && !slices.Contains(known, wording)
}

// crossBit marks the wording of a line about a transfer across clusters, which programs tell in other words.
const crossBit = 1

// wordingOf returns a hash of the words of a line, without numbers and names. Single letters are items, or nodes.
func (p *Evidence) wordingOf(c *testset.Command, text string) uint32 {
	separates := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	from, to := p.Index.Topology.ItemName(c.From), p.Index.Topology.ItemName(c.To)
	list := slices.DeleteFunc(strings.FieldsFunc(text, separates), func(word string) bool {
		return len(word) == 1 || word == from || word == to || strings.ContainsFunc(word, unicode.IsDigit)
	})
	slices.Sort(list)
	wording := hashOf(strings.Join(slices.Compact(list), " ")) &^ crossBit
	sender, _ := p.Index.Topology.Items.Cluster(c.From)
	if receiver, _ := p.Index.Topology.Items.Cluster(c.To); receiver != sender {
		wording |= crossBit
	}
	return wording
}

// newViews returns the views that the program has not printed in an earlier set of the same bank.
func (p *Evidence) newViews() []record.View {
	if p.Set.StartBalances == nil {
		return p.Set.Views
	}
	return slices.DeleteFunc(slices.Clone(p.Set.Views), func(v record.View) bool {
		return slices.Contains(p.before().Views, viewHash(&v))
	})
}

// viewsSoFar returns record.Conduct.Views and Leaders at the end of the set.
func (p *Evidence) viewsSoFar() (views []uint32, leaders []string) {
	if p.Set.StartBalances != nil {
		views, leaders = slices.Clone(p.before().Views), slices.Clone(p.before().Leaders)
	}
	fresh := p.newViews()
	for _, v := range fresh {
		leaders = slices.DeleteFunc(leaders, func(id string) bool { return v.Cluster == "" || p.clusterName(id) == v.Cluster })
	}
	for _, v := range fresh {
		views = inserted(views, viewHash(&v))
		if v.Leader != "" && !slices.Contains(leaders, v.Leader) {
			leaders = append(leaders, v.Leader)
		}
	}
	return views, leaders
}

func (p *Evidence) clusterName(node string) string {
	return p.Index.Topology.Clusters[p.Index.ClusterOfNode[node]].ID
}

func viewHash(v *record.View) uint32 {
	return hashOf(fmt.Sprintln(v.Cluster, v.Ballot, v.Leader))
}

func hashOf(text string) uint32 {
	h := fnv.New32a()
	h.Write([]byte(text))
	return h.Sum32()
}

// inserted adds a hash to an ascending list that lacks it.
func inserted(list []uint32, hash uint32) []uint32 {
	at, present := slices.BinarySearch(list, hash)
	if present {
		return list
	}
	return slices.Insert(list, at, hash)
}
