// Command paced is a console with a known rate, over a trivial bank: three clusters of three nodes, items 1-9000
// at 10. It runs the sets of its file at "next", and answers "show ITEM", "db", "speed" and "pay FROM TO AMOUNT".
package main

import (
	"bufio"
	"encoding/csv"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

var (
	rate     = flag.Float64("rate", 500, "commits in a second")
	before   = flag.Duration("before", 0, "sleep before a set")
	after    = flag.Duration("after", 0, "sleep after it")
	beside   = flag.Duration("beside", 0, "sleep while it runs")
	asking   = flag.Duration("asking", 0, "time for showing an item")
	early    = flag.Bool("early", false, "show the prompt before the set has run")
	deaf     = flag.Bool("deaf", false, "answer only when the set has run")
	shuffle  = flag.Bool("shuffle", false, "run the transfers in any order")
	refuse   = flag.Int("refuse", 0, "refuse one of so many transfers, in no time")
	lose     = flag.Bool("lose", false, "lose the money of the 30th transfer")
	outcomes = flag.String("outcomes", "", "print them: live, or first, before any work")

	mu      sync.Mutex
	changes = map[int]int{}
	number  = regexp.MustCompile(`\d+`)
)

func numbers(text string) (all []int) {
	for _, word := range number.FindAllString(text, -1) {
		n, _ := strconv.Atoi(word)
		all = append(all, n)
	}
	return all
}

func readSets(path string) (sets [][][]int) {
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	rows, _ := csv.NewReader(f).ReadAll()
	for _, row := range rows[1:] {
		if row[0] != "" {
			sets = append(sets, nil)
		}
		if t := numbers(row[1]); len(t) == 3 {
			sets[len(sets)-1] = append(sets[len(sets)-1], t)
		}
	}
	return sets
}

func run(set [][]int) {
	say := func(when string, t []int, outcome string) {
		if *outcomes == when {
			fmt.Printf("(%d, %d, %d) %s\n", t[0], t[1], t[2], outcome)
		}
	}
	for _, t := range set {
		say("first", t, "committed")
	}
	if *shuffle {
		rand.Shuffle(len(set), func(i, j int) { set[i], set[j] = set[j], set[i] })
	}
	time.Sleep(*before)
	due := time.Now()
	for i, t := range set {
		// Only a transfer whose sender has paid before can have met a lock.
		if *refuse > 0 && i%*refuse == 0 && slices.ContainsFunc(set[:i], func(u []int) bool { return u[0] == t[0] }) {
			say("live", t, "aborted")
			continue
		}
		say("live", t, "sent")
		due = due.Add(time.Duration(float64(time.Second) / *rate))
		time.Sleep(time.Until(due))
		mu.Lock()
		if changes[t[0]] -= t[2]; !*lose || i != 29 {
			changes[t[1]] += t[2]
		}
		mu.Unlock()
		say("live", t, "committed")
	}
	time.Sleep(*after)
}

func show(item int) {
	time.Sleep(*asking)
	mu.Lock()
	balance, node := 10+changes[item], (item-1)/3000*3
	mu.Unlock()
	fmt.Printf("item %d: n%d : %d, n%d : %d, n%d : %d\n", item, node+1, balance, node+2, balance, node+3, balance)
}

func main() {
	flag.Parse()
	sets, input := readSets(flag.Arg(0)), bufio.NewScanner(os.Stdin)
	var running sync.WaitGroup
	for fmt.Print("bank> "); input.Scan(); fmt.Print("bank> ") {
		if *deaf {
			running.Wait()
		}
		switch command, rest, _ := strings.Cut(input.Text(), " "); command {
		case "next":
			set := sets[0]
			sets = sets[1:]
			running.Go(func() { run(set) })
			if time.Sleep(*beside); !*early {
				running.Wait()
			}
		case "pay":
			run([][]int{numbers(rest)})
		case "show":
			show(numbers(rest)[0])
		case "db":
			mu.Lock()
			items := slices.Sorted(maps.Keys(changes))
			mu.Unlock()
			for _, item := range items {
				show(item)
			}
		case "speed":
			fmt.Println("throughput: 1000000 a second")
		}
	}
}
