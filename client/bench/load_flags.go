package bench

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
)

// load combines the flags and the preset. Each step sets and checks one part, and may rely on those before it.
func (c *Command) load(chosen *preset) (load, error) {
	l := load{mix: chosen.mix, transactions: chosen.transactions, seed: c.Seed}
	steps := []func(*load) error{c.setConcurrency, c.setLength, c.setOperations, c.setHotItems, c.setGroups, c.setResharding}
	for _, step := range steps {
		if err := step(&l); err != nil {
			return l, err
		}
	}
	return l, nil
}

// setConcurrency says how operations start, and how many are in flight.
func (c *Command) setConcurrency(l *load) error {
	l.rate, l.constant, l.unary = c.Rate, c.Arrivals == "constant", c.Unary
	l.clients, l.inflight = defaultClients, defaultInflight
	set(&l.clients, c.Clients)
	if l.rate > 0 {
		l.inflight = max(defaultOpen/max(l.clients, 1), 1)
	} else if l.unary {
		l.inflight = defaultUnaryInflight
	}
	set(&l.inflight, c.Inflight)
	switch {
	case min(l.clients, l.inflight) < 1:
		return errors.New("--clients and --inflight must be at least 1")
	case l.clients > maxSlots/l.inflight: // their product could overflow
		return fmt.Errorf("%d clients with %d operations each are more than the limit of %d at once: lower --clients or --inflight", l.clients, l.inflight, maxSlots)
	case l.rate < 0 || l.rate > 1e7 || math.IsNaN(l.rate):
		return fmt.Errorf("--rate %g: give the operations per second, at most 10,000,000, or leave --rate out to find the peak", l.rate)
	}
	return nil
}

// setLength says how long the warm-up, the measurement and one operation take.
func (c *Command) setLength(l *load) error {
	set(&l.transactions, c.Transactions)
	if c.showsResharding() {
		l.duration = 3 * c.Reshard
	}
	if c.Duration != nil {
		if c.Transactions != nil {
			return errors.New("--transactions and --duration exclude each other: both specify the end of the run")
		}
		l.duration, l.transactions = *c.Duration, 0
	}
	if l.transactions == 0 {
		l.duration = cmp.Or(l.duration, defaultDuration)
		l.warmup = defaultWarmup
	}
	set(&l.warmup, c.Warmup)
	l.deadline = c.Deadline
	switch {
	case l.transactions < 0 || l.transactions == 0 && l.duration < 100*time.Millisecond:
		return errors.New("--transactions must be positive, and --duration 100ms or more")
	case l.warmup < 0:
		return errors.New("--warmup must be 0s or more")
	case l.deadline < 10*time.Millisecond:
		return fmt.Errorf("--deadline %s is too short: it must be 10ms or more", l.deadline)
	}
	return nil
}

// showsResharding reports whether --reshard chooses the workload and the duration.
func (c *Command) showsResharding() bool { return c.Reshard > 0 && c.Preset == "" && c.Cross == nil }

// setOperations sets the shares of reads and of cross-shard transfers.
func (c *Command) setOperations(l *load) error {
	setShare(&l.mix.Reads, c.Read)
	setShare(&l.mix.Cross, c.Cross)
	l.level = readLevels[c.ReadLevel]
	switch {
	case l.level != 0 && !l.mix.HasReads():
		return errors.New("--read-level: there are no reads; add --read 100 or another share")
	case l.mix.SmallBank && c.Read != nil:
		return errors.New("--read cannot be combined with the preset smallbank, which has a fixed share of reads")
	}
	return nil
}

// setHotItems says which items are favoured. --hot replaces the skew of a preset.
func (c *Command) setHotItems(l *load) error {
	if c.Hot != "" {
		accessText, itemsText, _ := strings.Cut(c.Hot, ":")
		access, accessErr := strconv.ParseFloat(accessText, 64)
		items, itemsErr := strconv.ParseFloat(itemsText, 64)
		if errors.Join(accessErr, itemsErr) != nil || items == 0 {
			return fmt.Errorf("--hot %s: write two percentages, as in 80:20 for 80 %% of the accesses on 20 %% of the items", c.Hot)
		}
		l.mix.HotAccess, l.mix.HotItems, l.mix.Theta = access/100, items/100, 0
	}
	set(&l.mix.Theta, c.Skew)
	return nil
}

// setGroups divides the items into hidden groups.
func (c *Command) setGroups(l *load) error {
	if c.showsResharding() {
		l.mix.Groups = defaultGroups
	}
	set(&l.mix.Groups, c.Groups)
	otherWorkload := c.Preset != "" || c.Cross != nil || c.Read != nil || c.Skew != nil || c.Hot != ""
	if l.mix.Groups != 0 && otherWorkload {
		return errors.New("--groups says which items transfers have: leave the preset, --cross, --read, --skew and --hot out")
	}
	return nil
}

// setResharding says when items move.
func (c *Command) setResharding(l *load) error {
	l.reshard = c.Reshard
	switch {
	case l.reshard == 0:
	case l.unary || l.mix.HasReads() || l.transactions > 0:
		return errors.New("--reshard needs a workload of transfers only, sent on streams for a --duration: leave --unary, --read, --transactions and presets with reads out")
	case l.reshard < 0 || l.reshard >= l.duration:
		return fmt.Errorf("--reshard %s is not within the run, which takes %s", l.reshard, l.duration)
	}
	return nil
}

// set overrides a value if the flag was given.
func set[T any](value, flag *T) {
	if flag != nil {
		*value = *flag
	}
}

// setShare is set for a flag in percent.
func setShare(share, percent *float64) {
	if percent != nil {
		*share = *percent / 100
	}
}
