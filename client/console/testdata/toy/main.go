// Command toy imitates the habits of course projects over a trivial bank: two clusters of three nodes,
// items 1-2000 at 10. Variables choose the habits and a bug. Files stand in for the network, so that
// many can run at once.
//
//	toy client [TESTSET]
//	toy server NUMBER [PORT]
package main

import (
	"bufio"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	input  = bufio.NewScanner(os.Stdin)
	number = regexp.MustCompile(`\d+`)
	down   = map[int]bool{}
)

func is(habit, value string) bool { return os.Getenv(habit) == value }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func numbers(text string) (all []int) {
	for _, n := range number.FindAllString(text, -1) {
		all = append(all, must(strconv.Atoi(n)))
	}
	return all
}

func readLine(prompt string) string {
	if fmt.Print(prompt); !input.Scan() {
		os.Exit(0)
	}
	return input.Text()
}

func owners(item int) []int {
	first := (item-1)/1000*3 + 1
	return []int{first, first + 1, first + 2}
}

// load returns by how much the items of a node have changed.
func load(node int) map[int]int {
	changes := map[int]int{}
	if data, err := os.ReadFile(fmt.Sprint("db", node)); err == nil {
		must(0, json.Unmarshal(data, &changes))
	}
	return changes
}

func store(name string, data []byte) {
	must(0, os.WriteFile(name+".new", data, 0o644))
	must(0, os.Rename(name+".new", name))
}

func live(item int) []int {
	return slices.DeleteFunc(owners(item), func(n int) bool { return down[n] })
}

func add(item, amount int) {
	for _, n := range live(item) {
		if changes := load(n); !is("BUG", "stale") || n != 5 || item != 1021 {
			changes[item] += amount
			store(fmt.Sprint("db", n), must(json.Marshal(changes)))
		}
	}
}

// transfer has its bugs only for the sender 21.
func transfer(from, to, amount int) {
	bug := func(name string) bool { return from == 21 && is("BUG", name) }
	if len(live(from)) < 2 || len(live(to)) < 2 || 10+load(live(from)[0])[from] < amount && !bug("overdraft") {
		return
	}
	if add(from, -amount); bug("twice") {
		add(from, -amount)
	}
	if !bug("lost") {
		add(to, amount)
	}
	if is("NOISE", "log") {
		fmt.Printf("2025/11/02 10:15:01 node 2 accept {Ballot:{%d:42}}\n%d→%d: %d\n", from, from, to, amount)
	}
}

// show returns a node's balance of an item, or its changed items for 0.
func show(node, item int) string {
	changes := load(node)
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
	}[os.Getenv("FORM")])
}

func answer(item int) {
	nodes := []int{1, 2, 3, 4, 5, 6}
	if item != 0 {
		nodes = owners(item)
	}
	for _, n := range nodes {
		switch os.Getenv("WHERE") {
		case "output":
			store(fmt.Sprint("print", n), []byte(show(n, item)))
		case "file":
			f := must(os.OpenFile(fmt.Sprintf("node%d.log", n), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644))
			must(f.WriteString(show(n, item)))
			f.Close()
		default:
			fmt.Print(show(n, item))
		}
	}
}

func server(node int) {
	if len(os.Args) > 3 {
		defer must(net.Listen("tcp", "127.0.0.1:"+os.Args[3])).Close()
	}
	go func() {
		for name := fmt.Sprint("print", node); ; time.Sleep(20 * time.Millisecond) {
			if text, err := os.ReadFile(name); err == nil && os.Remove(name) == nil {
				fmt.Print(string(text))
			}
		}
	}()
	for {
		item := append(numbers(readLine("node> ")), 0)[0]
		if is("MUTE", os.Args[2]) {
			time.Sleep(time.Hour)
		}
		if is("BUG", "crash") && node == 2 && item == 21 {
			panic("the log has a hole")
		}
		fmt.Print(show(node, item))
	}
}

// readSets returns the rows of each set. Like many programs, it finds sets by counting from 1.
func readSets(path string) map[int][][]string {
	sets, set := map[int][][]string{}, 0
	for _, row := range must(csv.NewReader(must(os.Open(path))).ReadAll())[1:] {
		if row[0] != "" {
			set = numbers(row[0])[0]
		}
		sets[set] = append(sets[set], row)
	}
	return sets
}

func runSet(rows [][]string) {
	for n := 1; n <= 6; n++ {
		down[n] = !slices.Contains(numbers(rows[0][2]), n)
		os.Remove(fmt.Sprint("db", n))
	}
	run := func() {
		for _, row := range rows {
			if a := numbers(row[1]); row[1][0] == 'F' {
				down[a[0]] = true
			} else if len(a) == 3 {
				transfer(a[0], a[1], a[2])
			}
		}
		fmt.Println("all answered")
	}
	if is("END", "late") || is("END", "done") {
		time.AfterFunc(500*time.Millisecond, run)
		return
	}
	for run(); is("END", "hangs") && readLine("") != "giveup"; {
	}
}

func client() {
	var sets map[int][][]string
	if is("INPUT", "") || is("INPUT", "fixed") {
		sets = readSets(append(os.Args, "in/tests.csv")[2])
	}
	prompt := map[string]string{"": "bank> ", "menu": "1. Next set\n2. PrintBalance\nChoice (1-2): "}[os.Getenv("PROMPT")]
	for set := 0; ; {
		command, rest, _ := strings.Cut(readLine(prompt), " ")
		switch a := numbers(rest); command {
		case "open":
			sets = readSets(rest)
		case "go", "1":
			set++
			runSet(sets[set])
		case "pay":
			transfer(a[0], a[1], a[2])
		case "fail", "recover":
			down[a[0]] = command == "fail"
		case "show":
			answer(append(a, 0)[0])
		case "2":
			answer(numbers(readLine("Account: "))[0])
		default:
			fmt.Println("no such command")
		}
	}
}

func main() {
	if os.Args[1] == "server" {
		server(numbers(os.Args[2])[0])
	}
	client()
}
