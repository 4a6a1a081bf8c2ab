package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/record"
	"paxbank/client/testset"
)

// freezer is implemented by Processes that this program has started.
type freezer interface {
	Freeze(id string, frozen bool) error
}

// direction is one direction of a link. Without a receiver it stands for a frozen node.
type direction struct{ from, to string }

func directions(from, to []string, both bool) (all []direction) {
	for _, a := range from {
		for _, b := range to {
			if a == b {
				continue
			}
			if all = append(all, direction{a, b}); both {
				all = append(all, direction{b, a})
			}
		}
	}
	return all
}

func linkText(from, to []string, both bool) string {
	switch {
	case from == nil:
		return "on all links"
	case both:
		return fmt.Sprintf("between %s and %s", strings.Join(from, " "), strings.Join(to, " "))
	}
	return fmt.Sprintf("from %s to %s", strings.Join(from, " "), strings.Join(to, " "))
}

const linksBypassed = "no node has connected to another one at the address that Configure gave it"

func cannotHold(why string) error {
	return errors.New("the links of this bank cannot be held: " + why)
}

// holdable returns an error if the nodes have no links.
func (r *Runner) holdable() error {
	if r.linked {
		return nil
	}
	return cannotHold(cmp.Or(r.unlinked, "its nodes do not send through this program"))
}

// linkFault executes Hold, Release and Drop.
func (f *flight) linkFault(c testset.Command, from, to []string) (what string, err error) {
	if err := f.holdable(); err != nil {
		return "", err
	}
	named, where := directions(from, to, c.Step.Both), linkText(from, to, c.Step.Both)
	if c.Kind == testset.Hold {
		for _, d := range named {
			f.opt.Links.Hold(d.from, d.to)
		}
		f.beginHolds(named...)
		return "messages " + where + " are held", nil
	}
	f.endHolds(c.Kind == testset.Drop, func(d direction) bool { return d.to != "" && (from == nil || slices.Contains(named, d)) })
	if c.Kind == testset.Drop {
		return "held messages " + where + " are lost", nil
	}
	return "held messages " + where + " arrive", nil
}

// beginHolds records holds. The nodes concerned may miss entries, like nodes that have failed.
func (f *flight) beginHolds(all ...direction) {
	f.disturbed = true
	for _, d := range all {
		if _, held := f.holds[d]; held {
			continue
		}
		f.holds[d] = len(f.rec.Holds)
		f.rec.Holds = append(f.rec.Holds, record.Hold{From: d.from, To: d.to})
		if d.to == "" || f.cluster[d.from] == f.cluster[d.to] {
			f.mayLag(f.cluster[d.from])
		}
	}
}

func (f *flight) mayLag(cluster int) {
	for _, id := range f.liveIn(cluster) {
		f.back[id] = comeback{}
	}
}

// endHolds ends the holds that match, in the order in which they began.
func (f *flight) endHolds(lose bool, match func(direction) bool) {
	now := record.Duration(f.now())
	for i := range f.rec.Holds {
		h := &f.rec.Holds[i]
		d := direction{h.From, h.To}
		if at, open := f.holds[d]; !open || at != i || !match(d) {
			continue
		}
		h.End = now
		delete(f.holds, d)
		switch {
		case d.to == "":
			delete(f.frozen, d.from)
			_ = f.opt.Processes.(freezer).Freeze(d.from, false) // fails only if the process has ended
		case lose:
			f.opt.Links.Drop(d.from, d.to)
		default:
			f.opt.Links.Release(d.from, d.to)
		}
	}
}

// nodeFault executes Kill, Restart, Freeze and Thaw.
func (f *flight) nodeFault(ctx context.Context, c testset.Command, ids []string) (what string, err error) {
	processes, ok := f.opt.Processes.(freezer)
	if !ok {
		return "", errors.New("the nodes were not started by this program, which therefore cannot kill or freeze them")
	}
	f.disturbed = true
	f.recordExits()
	names := strings.Join(ids, " ")
	switch c.Kind {
	case testset.Kill:
		return names + " killed", f.kill(ctx, ids)
	case testset.Restart:
		return names + " restarted from disk", f.reboot(ctx, c.Line, ids)
	case testset.Thaw:
		f.endHolds(false, func(d direction) bool { return d.to == "" && slices.Contains(ids, d.from) })
		return names + " thawed", nil
	case testset.Freeze:
		return names + " frozen", f.freeze(processes, ids)
	}
	return "", errUnknownFault
}

// freeze suspends the processes that still run.
func (f *flight) freeze(processes freezer, ids []string) error {
	for _, id := range ids {
		if f.ended[id] {
			continue
		}
		if err := processes.Freeze(id, true); err != nil {
			return err
		}
		f.frozen[id] = true
		f.beginHolds(direction{from: id})
	}
	return nil
}

// kill ends processes. What they had sent into a held link is lost with them.
func (f *flight) kill(ctx context.Context, ids []string) error {
	f.recordEvents(ctx, ids, false)
	err := f.each(ctx, ids, resetTimeout, func(_ context.Context, _ int, id string) error { return f.opt.Processes.Kill(id) })
	for _, id := range ids {
		f.killed[id], f.ended[id] = true, true
		f.setServing(id, false)
		f.mayLag(f.cluster[id])
	}
	f.endHolds(true, func(d direction) bool { return slices.Contains(ids, d.from) || slices.Contains(ids, d.to) })
	return err
}

// reboot kills the nodes that still run, and connects all with what their disks have.
func (f *flight) reboot(ctx context.Context, line int, ids []string) error {
	if err := f.kill(ctx, slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return f.killed[id] })); err != nil {
		return err
	}
	f.survey(line)
	if err := f.revive(ctx, ids...); err != nil {
		return err
	}
	for _, id := range ids {
		if f.cutOff[id] { // a restart also ends an F, of whichever kind
			f.opt.Links.Heal(id)
			delete(f.cutOff, id)
		}
		f.setServing(id, true)
		f.back[id] = comeback{}
	}
	f.rebooted = append(f.rebooted, ids...)
	return f.each(ctx, ids, statusTimeout, func(ctx context.Context, _ int, id string) error { return f.setNodeLive(ctx, id, true) })
}

// revive starts those nodes again, disconnected, that Kill has ended.
func (s *setRun) revive(ctx context.Context, ids ...string) error {
	ids = slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !s.killed[id] })
	if len(ids) == 0 {
		return nil
	}
	if err := s.restart(ctx, ids...); err != nil {
		return err
	}
	defer s.recordEvents(ctx, ids, true)
	return s.each(ctx, ids, resetTimeout, func(ctx context.Context, _ int, id string) error {
		_, err := s.configure(ctx, id, s.epoch, true)
		return err
	})
}
