package consoles_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// toy imitates the habits of course projects over a trivial bank: two clusters of three nodes, items 1-2000 at 10.
// Variables choose the habits and a bug. Files stand in for the network, so that many can run at once.
//
//	TOY client [TESTSET]
//	TOY server NUMBER [PORT]
type toy struct {
	*process
	down map[int]bool
}

func runToy(p *process) {
	t := &toy{p, map[int]bool{}}
	if p.args[1] == "server" {
		t.server(must(strconv.Atoi(p.args[2])))
	}
	t.client()
}

func (t *toy) is(habit, value string) bool { return t.getenv(habit) == value }

// changes returns by how much the items of a node have changed.
func (t *toy) changes(node int) (changes map[int]int) {
	must(0, json.Unmarshal([]byte(cmp.Or(t.load(fmt.Sprint("db", node)), "{}")), &changes))
	return changes
}

func (t *toy) live(item int) []int {
	return slices.DeleteFunc(owners(item), func(n int) bool { return t.down[n] })
}

func (t *toy) add(item, amount int) {
	for _, n := range t.live(item) {
		if changes := t.changes(n); !t.is("BUG", "stale") || n != 5 || item != 1021 {
			changes[item] += amount
			t.store(fmt.Sprint("db", n), string(must(json.Marshal(changes))))
		}
	}
}

// transfer has its bugs only for the sender 21.
func (t *toy) transfer(from, to, amount int) {
	bug := func(name string) bool { return from == 21 && t.is("BUG", name) }
	if len(t.live(from)) < 2 || len(t.live(to)) < 2 || 10+t.changes(t.live(from)[0])[from] < amount && !bug("overdraft") {
		return
	}
	if t.add(from, -amount); bug("twice") {
		t.add(from, -amount)
	}
	if !bug("lost") {
		t.add(to, amount)
	}
	if t.is("NOISE", "log") {
		t.printf("2025/11/02 10:15:01 node 2 accept {Ballot:{%d:42}}\n%d→%d: %d\n", from, from, to, amount)
	}
}

// show returns a node's balance of an item, or its changed items for 0.
func (t *toy) show(node, item int) string {
	changes := t.changes(node)
	if item == 0 {
		var pairs []string
		for _, item := range slices.Sorted(maps.Keys(changes)) {
			pairs = append(pairs, fmt.Sprintf("%d=%d", item, 10+changes[item]))
		}
		return fmt.Sprintf("[Node %d] DB: {%s}\n", node, strings.Join(pairs, ", "))
	}
	return strings.NewReplacer("NODE", strconv.Itoa(node), "ITEM", strconv.Itoa(item), "VALUE", strconv.Itoa(10+changes[item])).Replace(map[string]string{
		"":         "nNODE : VALUE\n",
		"sentence": "Account ITEM holds $VALUE on replica SNODE.\n",
		"protobuf": "server_id:NODE client_id:ITEM balance:VALUE\n",
		"port":     "store at localhost:700NODE\nITEM => VALUE.00\n",
		"box":      "Server NODE\n+----+---------+\n| ID | Balance |\n+----+---------+\n| ITEM | VALUE |\n+----+---------+\n",
		"unusual":  "<RNODE> ~ VALUE ~\n",
	}[t.getenv("FORM")])
}

func (t *toy) answer(item int) {
	nodes := []int{1, 2, 3, 4, 5, 6}
	if item != 0 {
		nodes = owners(item)
	}
	for _, n := range nodes {
		switch log := fmt.Sprintf("node%d.log", n); t.getenv("WHERE") {
		case "output":
			t.store(fmt.Sprint("print", n), t.show(n, item))
		case "file":
			t.store(log, t.load(log)+t.show(n, item))
		default:
			t.print(t.show(n, item))
		}
	}
}

func (t *toy) server(node int) {
	if len(t.args) > 3 {
		t.listen(numbers(t.args[3])[0])
	}
	t.background(func() {
		for name := fmt.Sprint("print", node); t.is("WHERE", "output"); t.sleep(20 * time.Millisecond) {
			if text := t.load(name); text != "" && os.Remove(t.path(name)) == nil {
				t.print(text)
			}
		}
	})
	for {
		item := append(numbers(t.ask("node> ")), 0)[0]
		if t.is("MUTE", t.args[2]) {
			t.sleep(time.Hour)
		}
		if t.is("BUG", "crash") && node == 2 && item == 21 {
			panic("the log has a hole")
		}
		t.print(t.show(node, item))
	}
}

func (t *toy) runSet(rows [][]string) {
	for n := 1; n <= 6; n++ {
		t.down[n] = !slices.Contains(numbers(rows[0][2]), n)
		os.Remove(t.path(fmt.Sprint("db", n)))
	}
	run := func() {
		for _, row := range rows {
			if a := numbers(row[1]); row[1][0] == 'F' {
				t.down[a[0]] = true
			} else if len(a) == 3 {
				t.transfer(a[0], a[1], a[2])
			}
		}
		t.print("all answered\n")
	}
	if t.is("END", "late") || t.is("END", "done") {
		t.after(500*time.Millisecond, run)
		return
	}
	for run(); t.is("END", "hangs") && t.readLine() != "giveup"; {
	}
}

// client finds sets by counting from 1, like many programs.
func (t *toy) client() {
	var sets map[int][][]string
	if t.is("INPUT", "") || t.is("INPUT", "fixed") {
		sets = t.sets(append(t.args, "in/tests.csv")[2])
	}
	prompt := map[string]string{"": "bank> ", "menu": "1. Next set\n2. PrintBalance\nChoice (1-2): "}[t.getenv("PROMPT")]
	for set := 0; ; {
		command, rest, _ := strings.Cut(t.ask(prompt), " ")
		switch command {
		case "open":
			sets = t.sets(rest)
		case "go", "1":
			set++
			t.runSet(sets[set])
		case "pay":
			a := numbers(rest)
			t.transfer(a[0], a[1], a[2])
		case "fail", "recover":
			t.down[numbers(rest)[0]] = command == "fail"
		case "show":
			t.answer(append(numbers(rest), 0)[0])
		case "2":
			t.answer(numbers(t.ask("Account: "))[0])
		default:
			t.print("no such command\n")
		}
	}
}
