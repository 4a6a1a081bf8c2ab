package consoles_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// chatty is a console with many commands over a trivial bank: two clusters of three nodes, items 1-2000 at 10. The
// variable HABITS lists what it does differently.
//
//	CHATTY TESTSET
//	CHATTY store     a process that asks a question before it serves
type chatty struct {
	*process
	changes map[int]map[int]int // by node and item
	live    []int
}

func (c *chatty) has(habit string) bool {
	return slices.Contains(strings.Fields(c.getenv("HABITS")), habit)
}

func (c *chatty) leader(item int) int {
	return owners(item)[slices.IndexFunc(owners(item), func(n int) bool { return slices.Contains(c.live, n) })]
}

func (c *chatty) add(item, amount int) {
	for _, n := range owners(item) {
		if slices.Contains(c.live, n) && !(c.has("stale") && n == 3 && item == 22) {
			c.changes[n][item] += amount
		}
	}
}

func (c *chatty) transfer(from, to, amount int) {
	result := "done, committed"
	if 10+c.changes[c.leader(from)][from] < amount {
		if result = "not enough money"; c.has("lies") && from == 21 {
			result = "done, committed"
		}
	} else if !c.has("idle") {
		if c.has("twice") {
			amount *= 2
		}
		c.add(from, -amount)
		c.add(to, amount)
	}
	if c.has("two-lines") {
		c.printf("pay %d -> %d ($%d)\n   reply from n%d: %s\n", from, to, amount, c.leader(from), result)
	} else {
		c.printf("%s pay %d -> %d ($%d): %s\n", time.Now().Format("15:04:05"), from, to, amount, result)
	}
}

func (c *chatty) reset() {
	for n := 1; n <= 6; n++ {
		c.changes[n] = map[int]int{}
	}
}

func (c *chatty) runSet(rows [][]string) {
	if c.live = numbers(rows[0][2]); !c.has("keeps") {
		c.reset()
	}
	for _, row := range rows {
		if a := numbers(row[1]); len(a) == 3 {
			c.transfer(a[0], a[1], a[2])
		} else if value := 10 + c.changes[c.leader(a[0])][a[0]]; c.has("misreads") && a[0] == 24 {
			c.printf("account %d holds 99\n", a[0])
		} else {
			c.printf("account %d holds %d\n", a[0], value)
		}
	}
}

func (c *chatty) answer(command string, a []int) {
	switch command {
	case "show": // followers hand it on to their leader
		for _, n := range owners(a[0]) {
			c.printf("n%d: %d\n", n, 10+c.changes[c.leader(a[0])][a[0]])
		}
	case "tables":
		for n := 1; n <= 6; n++ {
			var pairs []string
			for _, item := range slices.Sorted(maps.Keys(c.changes[n])) {
				pairs = append(pairs, fmt.Sprintf("%d: %d", item, 10+c.changes[n][item]))
			}
			c.printf("Server n%d: {%s}\n", n, strings.Join(pairs, ", "))
		}
	case "views":
		if n := c.leader(1); n == 1 {
			c.print("no new view yet in cluster 1 on n2\n")
		} else {
			c.printf("NEW-VIEW ballot 2 from n%d\n", n)
		}
	case "speed":
		c.print("Throughput (per second): 77\n")
	case "wipe":
		c.reset()
	case "help":
		c.print("exit, show, tables, views, speed, wipe\n")
	default:
		c.printf("what is %s?\n", command)
	}
}

func runChatty(p *process) {
	if p.args[1] == "store" {
		if p.ask("Shards to serve? ") == "2" {
			p.store("serving", "yes")
		}
		p.sleep(time.Hour)
	}
	c, sets := &chatty{p, map[int]map[int]int{}, numbers("1 2 3 4 5 6")}, p.sets(p.args[1])
	c.reset()
	for set := 1; ; {
		command, rest, _ := strings.Cut(p.ask("bank> "), " ")
		if c.has("store") && p.load("serving") == "" {
			p.print("the store is not there\n")
		} else if command == "exit" && sets[set] != nil { // it only leaves the menu
			c.runSet(sets[set])
			set++
		} else {
			c.answer(command, numbers(rest))
		}
	}
}
