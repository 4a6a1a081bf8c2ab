package runner

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"paxbank/client/nodes/progress"
)

// countdown tells the user how much longer the runner may wait, as in "no leader in c1; waiting up to 50 s more".
//
// A stuck bank runs into several waits, one after the other. The user sees one countdown for all of them, and not one
// that begins again with each wait. The methods may be called concurrently.
type countdown struct {
	mu sync.Mutex
	// lastFault maps the name of a cluster to the last fault command that hit it, such as "F(n1) in line 3".
	lastFault map[string]string
	// leaderless has the names of the clusters in which the last poll found no leader.
	leaderless []string

	running bool
	// began is when the countdown began, and commitsAtBegin how many commands the bank had committed by then.
	began          time.Duration
	commitsAtBegin int64
}

// runningWait describes a wait that has not ended yet. Its times count from the start of the run.
type runningWait struct {
	// waitingFor completes the words "waiting for", as in "a leader in c1".
	waitingFor string
	began, now time.Duration
	limits     progress.Limits
	// commits is the number of commands that the bank has committed in this set.
	commits int64
	// allWaits is the total length of the waits that a stuck bank runs into.
	allWaits time.Duration
}

// noteFault remembers a fault command as the latest one in some clusters, for the progress line. It also ends the
// countdown of seconds that the line shows during a long wait, because the command may free a stuck bank.
func (c *countdown) noteFault(command string, clusters []string) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.lastFault == nil {
		c.lastFault = map[string]string{}
	}
	for _, cluster := range clusters {
		c.lastFault[cluster] = command
	}
	c.stop()
}

// noteLeaderless remembers the clusters in which the latest poll has found no leader.
func (c *countdown) noteLeaderless(clusters []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.leaderless = clusters
}

// stop ends the countdown of seconds that the progress line shows during a long wait, and forgets which clusters had no
// leader. The caller holds the lock.
func (c *countdown) stop() {
	c.running = false
	c.leaderless = nil
}

// startAndDescribe starts the countdown with a wait, unless the countdown is running already. It returns a sentence
// that says what the wait is waiting for, and for how much longer at most.
func (c *countdown) startAndDescribe(wait runningWait) string {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.startUnlessRunning(wait)
	return c.describe(wait)
}

// startUnlessRunning starts the countdown at the beginning of a wait. A running countdown goes on, unless the bank has
// committed a command since it began. The caller holds the lock.
func (c *countdown) startUnlessRunning(wait runningWait) {
	bankWorksAgain := c.running && wait.commits != c.commitsAtBegin
	if bankWorksAgain {
		c.stop()
	}

	if !c.running {
		c.running = true
		c.began = wait.began
		c.commitsAtBegin = wait.commits
	}
}

// describe returns the sentence about a wait for the progress line. The caller holds the lock.
func (c *countdown) describe(wait runningWait) string {
	end := max(c.began+wait.allWaits, wait.began+wait.limits.WithoutProgress)
	if end <= wait.now {
		end = wait.began + wait.limits.Total // the wait was extended, because the bank makes progress
	}
	timeLeft := fmt.Sprintf("up to %.0f s more", max(end-wait.now, time.Second).Seconds())

	if len(c.leaderless) == 0 {
		return fmt.Sprintf("waiting for %s; %s", wait.waitingFor, timeLeft)
	}
	cluster := c.leaderless[0]
	if fault := c.lastFault[cluster]; fault != "" {
		return fmt.Sprintf("%s has had no leader since %s; waiting %s", cluster, fault, timeLeft)
	}
	return fmt.Sprintf("no leader in %s; waiting %s", strings.Join(c.leaderless, ", "), timeLeft)
}
