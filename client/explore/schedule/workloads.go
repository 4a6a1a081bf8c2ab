package schedule

import (
	"fmt"
	"slices"
)

// workload is a kind of other requests that meet a transfer while it is stopped.
type workload struct {
	name     string
	requests func(t Transfer) []string // "" for one that the bank has no items for
}

func start(from, to string, amount int64) string {
	if from == to {
		return ""
	}
	return fmt.Sprintf("Start(%s, %s, %d)", from, to, amount)
}

func read(item string) string { return "Start(" + item + ")" }

// workloads are aimed at what banks check too early, or tell apart by the wrong thing.
var workloads = []workload{
	{"reads and a resend", func(t Transfer) []string {
		return []string{"Resend", read(t.from.item), read(t.to.item)}
	}},
	{"amounts that together overdraw", func(t Transfer) []string {
		most := t.from.balance*2/3 + 1
		return []string{start(t.from.item, t.from.other, most), start(t.from.item, t.to.item, most), start(t.from.item, t.from.other, most)}
	}},
	{"the sender's whole balance", func(t Transfer) []string {
		return []string{start(t.from.item, t.from.other, max(t.from.balance, 1))}
	}},
	{"the undecided credit is spent", func(t Transfer) []string {
		return []string{start(t.to.item, t.to.other, t.to.balance+1), read(t.to.other)}
	}},
	{"equal transfers as separate requests", func(t Transfer) []string {
		return []string{"Start" + t.String(), "Start" + t.String()}
	}},
	{"several transfers of one sender", func(t Transfer) []string {
		return []string{start(t.from.item, t.to.item, 2), start(t.from.item, t.from.other, 3), start(t.from.item, t.beside().item, 4)}
	}},
	{"several transfers to one receiver", func(t Transfer) []string {
		return []string{start(t.to.other, t.to.item, 3), start(t.from.other, t.to.item, 2), start(t.beside().other, t.to.item, 4)}
	}},
	{"several coordinators at one participant", func(t Transfer) []string {
		// The other coordinator's first transfer has the same numbers in its log.
		return []string{start(t.beside().item, t.to.other, 2), start(t.beside().other, t.to.item, 3)}
	}},
	{"a transfer back", func(t Transfer) []string {
		return []string{start(t.to.item, t.from.item, 5), start(t.to.other, t.from.other, 2)}
	}},
}

// beside returns a cluster that takes no part in a transfer, if the bank has one. Otherwise it is the sender's.
func (t Transfer) beside() side {
	if t.third.cluster != "" {
		return t.third
	}
	return t.from
}

func (w *workload) commands(t Transfer) []string {
	return append(slices.DeleteFunc(w.requests(t), func(c string) bool { return c == "" }), quiet)
}
