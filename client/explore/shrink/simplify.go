package shrink

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/testset"
)

// amounts reduces the amounts: all of them to 1 if the set still fails, otherwise each
// of them by bisection.
func (s *search) amounts() error {
	all := s.modified(func(_ int, c *testset.Command) { setAmount(c, min(c.Amount, 1)) })
	if failed, err := s.tryNew(all); failed || err != nil {
		return err
	}
	for i := range s.best.Commands {
		for step := s.best.Commands[i].Amount - 1; step > 0; {
			smaller := s.best.Commands[i].Amount - step
			failed, err := s.tryNew(s.modified(func(j int, c *testset.Command) {
				if j == i {
					setAmount(c, smaller)
				}
			}))
			if err != nil {
				return err
			}
			if failed {
				step = min(step, smaller-1)
			} else {
				step /= 2
			}
		}
	}
	return nil
}

// setAmount changes an amount. The items in the text stay as they were written.
func setAmount(c *testset.Command, amount int64) {
	if c.Kind != testset.Transfer {
		return
	}
	c.Amount = amount
	c.Text = fmt.Sprintf("%s, %d)", c.Text[:strings.LastIndex(c.Text, ",")], amount)
}

// items replaces items by the lowest ones of their clusters with the same initial
// balance: all at once if the set still fails, otherwise one by one.
func (s *search) items() error {
	names := s.lowestItems()
	if failed, err := s.tryNew(s.rename(names)); failed || err != nil {
		return err
	}
	for _, item := range s.itemsInUse() {
		to := names[item]
		if to >= item || slices.Contains(s.itemsInUse(), to) {
			continue
		}
		if _, err := s.tryNew(s.rename(map[int64]int64{item: to})); err != nil {
			return err
		}
	}
	return nil
}

// tryNew runs a candidate unless it equals the best set.
func (s *search) tryNew(candidate testset.Set) (bool, error) {
	if keyOf(&candidate) == keyOf(&s.best) {
		return false, nil
	}
	return s.fails(candidate)
}

// rename replaces items, all at the same time.
func (s *search) rename(names map[int64]int64) testset.Set {
	name := func(item int64) int64 {
		if to, ok := names[item]; ok {
			return to
		}
		return item
	}
	return s.modified(func(_ int, c *testset.Command) {
		switch c.Kind {
		case testset.Transfer:
			c.From, c.To = name(c.From), name(c.To)
			c.Text = fmt.Sprintf("(%d, %d, %d)", c.From, c.To, c.Amount)
		case testset.Read:
			c.Item = name(c.Item)
			c.Text = testset.ReadText(strconv.FormatInt(c.Item, 10), c.Level)
		case testset.Move:
			c.Item = name(c.Item)
			c.Text = testset.MoveText(strconv.FormatInt(c.Item, 10), c.Cluster)
		}
	})
}

// itemsInUse returns the items of the best set in the order of their first occurrence.
func (s *search) itemsInUse() []int64 {
	var out []int64
	seen := map[int64]bool{}
	for _, c := range s.best.Commands {
		for _, item := range c.Items() {
			if !seen[item] {
				seen[item] = true
				out = append(out, item)
			}
		}
	}
	return out
}

// lowestItems maps every item to the lowest free item of its cluster with the same
// initial balance.
func (s *search) lowestItems() map[int64]int64 {
	names, taken := map[int64]int64{}, map[int64]bool{}
	for _, item := range s.itemsInUse() {
		names[item] = item
		cluster, ok := s.topology.Items.Cluster(item)
		if !ok {
			continue
		}
		if to, found := s.lowestFree(item, cluster, taken); found {
			names[item] = to
			taken[to] = true
		}
	}
	return names
}

// maxScanned limits the items of a cluster that are scanned for a lower one.
const maxScanned = 10_000

func (s *search) lowestFree(item int64, cluster int, taken map[int64]bool) (int64, bool) {
	looked := 0
	for to := range s.topology.Items.Of(cluster) {
		if looked++; looked > maxScanned {
			break
		}
		if !taken[to] && s.topology.Balance(to) == s.topology.Balance(item) {
			return to, true
		}
	}
	return 0, false
}
