// Command chatty is a console with many commands over a trivial bank: two clusters of three nodes, items 1-2000 at
// 10. The variable HABITS lists what it does differently.
//
//	chatty TESTSET
//	chatty store     a process that asks a question before it serves
package main

import (
	"bufio"
	"encoding/csv"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	input   = bufio.NewScanner(os.Stdin)
	changes = map[int]map[int]int{} // by node and item
	live    []int
)

func has(habit string) bool { return slices.Contains(strings.Fields(os.Getenv("HABITS")), habit) }

func numbers(text string) (all []int) {
	for _, word := range regexp.MustCompile(`\d+`).FindAllString(text, -1) {
		n, _ := strconv.Atoi(word) // digits only
		all = append(all, n)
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

func leader(item int) int {
	return owners(item)[slices.IndexFunc(owners(item), func(n int) bool { return slices.Contains(live, n) })]
}

func add(item, amount int) {
	for _, n := range owners(item) {
		if slices.Contains(live, n) && !(has("stale") && n == 3 && item == 22) {
			changes[n][item] += amount
		}
	}
}

func transfer(from, to, amount int) {
	result := "done, committed"
	if 10+changes[leader(from)][from] < amount {
		if result = "not enough money"; has("lies") && from == 21 {
			result = "done, committed"
		}
	} else if !has("idle") {
		if has("twice") {
			amount *= 2
		}
		add(from, -amount)
		add(to, amount)
	}
	if has("two-lines") {
		fmt.Printf("pay %d -> %d ($%d)\n   reply from n%d: %s\n", from, to, amount, leader(from), result)
	} else {
		fmt.Printf("%s pay %d -> %d ($%d): %s\n", time.Now().Format("15:04:05"), from, to, amount, result)
	}
}

func reset() {
	for n := 1; n <= 6; n++ {
		changes[n] = map[int]int{}
	}
}

func runSet(rows [][]string) {
	if live = numbers(rows[0][2]); !has("keeps") {
		reset()
	}
	for _, row := range rows {
		if a := numbers(row[1]); len(a) == 3 {
			transfer(a[0], a[1], a[2])
		} else if value := 10 + changes[leader(a[0])][a[0]]; has("misreads") && a[0] == 24 {
			fmt.Printf("account %d holds 99\n", a[0])
		} else {
			fmt.Printf("account %d holds %d\n", a[0], value)
		}
	}
}

func answer(command string, a []int) {
	switch command {
	case "show": // followers hand it on to their leader
		for _, n := range owners(a[0]) {
			fmt.Printf("n%d: %d\n", n, 10+changes[leader(a[0])][a[0]])
		}
	case "tables":
		for n := 1; n <= 6; n++ {
			var pairs []string
			for _, item := range slices.Sorted(maps.Keys(changes[n])) {
				pairs = append(pairs, fmt.Sprintf("%d: %d", item, 10+changes[n][item]))
			}
			fmt.Printf("Server n%d: {%s}\n", n, strings.Join(pairs, ", "))
		}
	case "views":
		if n := leader(1); n == 1 {
			fmt.Println("no new view yet in cluster 1 on n2")
		} else {
			fmt.Printf("NEW-VIEW ballot 2 from n%d\n", n)
		}
	case "speed":
		fmt.Println("Throughput (per second): 77")
	case "wipe":
		reset()
	case "help":
		fmt.Println("exit, show, tables, views, speed, wipe")
	default:
		fmt.Printf("what is %s?\n", command)
	}
}

func main() {
	if os.Args[1] == "store" {
		if readLine("Shards to serve? ") == "2" {
			_ = os.WriteFile("serving", nil, 0o644) // the client notices if it is missing
		}
		time.Sleep(time.Hour)
	}
	file, err := os.Open(os.Args[1])
	if err != nil {
		panic(err)
	}
	rows, _ := csv.NewReader(file).ReadAll() // a test's own file
	var sets [][][]string
	for _, row := range rows[1:] {
		if row[0] != "" {
			sets = append(sets, nil)
		}
		sets[len(sets)-1] = append(sets[len(sets)-1], row)
	}
	reset()
	for live = numbers("1 2 3 4 5 6"); ; {
		command, rest, _ := strings.Cut(readLine("bank> "), " ")
		if _, err := os.Stat("serving"); has("store") && err != nil {
			fmt.Println("the store is not there")
		} else if command == "exit" && len(sets) > 0 { // it only leaves the menu
			runSet(sets[0])
			sets = sets[1:]
		} else {
			answer(command, numbers(rest))
		}
	}
}
