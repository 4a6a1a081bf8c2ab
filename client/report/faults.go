package report

import (
	"fmt"
	"slices"

	"paxbank/client/record"
	"paxbank/client/testset"
)

// enforcementOf returns how the nodes of a set were failed, or nil if none was or that is not recorded.
func enforcementOf(set *record.Set) *record.Enforcement {
	if set == nil || set.Skipped {
		return nil
	}
	fails := func(c testset.Command) bool { return c.Kind == testset.Fail || c.Kind == testset.LeaderFail }
	if set.Console != nil && (slices.ContainsFunc(set.Set.Commands, fails) || len(set.Live) < len(set.Nodes)) {
		return &record.Enforcement{Why: "a console fails its own nodes"}
	}
	return set.Enforcement
}

// faultsText says whether the failures of nodes in some sets were enforced or only requested, or is "".
func faultsText(sets []*record.Set) string {
	enforced, requested, why := 0, 0, ""
	for _, set := range sets {
		switch e := enforcementOf(set); {
		case e == nil:
		case e.Enforced:
			enforced++
		default:
			if requested++; why == "" {
				why = e.Why
			}
		}
	}
	switch {
	case enforced+requested == 0:
		return ""
	case requested == 0:
		return "enforced: failed nodes were out of reach"
	case enforced == 0:
		return "only requested: " + why
	}
	return fmt.Sprintf("enforced in %s, and only requested in %d: %s", count(enforced, "set", "sets"), requested, why)
}

// faults prints faultsText for a run.
func (p *printer) faults(run *record.Run) {
	sets := make([]*record.Set, len(run.Sets))
	for i := range sets {
		sets[i] = &run.Sets[i]
	}
	if text := faultsText(sets); text != "" {
		p.text("", 0, 2, "Faults were "+text)
	}
}

func (g *Grade) faults() string {
	var sets []*record.Set
	for i := range g.Sections {
		for j := range g.Sections[i].Sets {
			sets = append(sets, g.Sections[i].Sets[j].Result)
		}
	}
	return faultsText(sets)
}
