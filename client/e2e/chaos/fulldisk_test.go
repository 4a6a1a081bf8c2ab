package chaos

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/session"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

// The size of the small disk in TestFullDisk, and the maximum number of transfers to
// fill it.
const (
	smallDisk     = "2m"
	fillTransfers = 200_000
	fillInFlight  = 1000
)

// ownMounts returns the command that runs another one in a new mount namespace; nil when
// this machine does not allow that.
func ownMounts(dir string) []string {
	for _, flags := range []string{"-m", "-rm"} { // for root, and for other users
		if exec.Command("unshare", flags, "mount", "-t", "tmpfs", "-o", "size="+smallDisk, "tmpfs", dir).Run() == nil {
			return []string{"unshare", flags, "sh", "-c"}
		}
	}
	return nil
}

// TestFullDisk: a leader whose disk is full ends with one line of output and the right
// exit status, the others continue, and every acknowledged transfer is there.
func TestFullDisk(t *testing.T) {
	testenv.Long(t)
	command := ownMounts(t.TempDir())
	if command == nil {
		testenv.Unsupported(t, "this machine does not allow mount namespaces, so there is no small disk (server/storage tests a simulated one)")
	}
	topo, err := topology.Uniform(1, 3, 100, 1000)
	if err != nil {
		t.Fatal(err)
	}
	b := startAs(t, topo, nil, append(command, fmt.Sprintf(
		"if [ {id} = n1 ]; then mount -t tmpfs -o size=%s tmpfs {data}; fi; exec %s --id {id} --listen {listen} --data {data}", smallDisk, server(t))))
	// On a busy machine another node may have won the first election.
	b.until("n1 to lead", idleTimeout, func() (bool, string) {
		leader := b.leaders()[0]
		if leader != "n1" {
			b.live(false, leader)
			b.leaders()
			b.live(true, leader)
		}
		return leader == "n1", leader + " leads"
	})
	s := b.session(b.connect())
	var next atomic.Int64
	var mu sync.Mutex
	balance := map[int64]int64{}
	var wg sync.WaitGroup
	for range fillInFlight {
		wg.Go(func() {
			for {
				i := next.Add(1)
				if i > fillTransfers || len(b.processes.Ended()) > 0 {
					return
				}
				from := 1 + i%99
				to := from + 1
				r := s.Transfer(b.ctx, from, to, 1, batchDeadline)
				for b.ctx.Err() == nil && r.Outcome == outcome.Unknown {
					r = s.Resolve(b.ctx, session.Request{Client: r.Client, Timestamp: r.Timestamp, Epoch: r.Epoch, From: from}, batchDeadline)
				}
				if r.Outcome == outcome.Committed {
					mu.Lock()
					balance[from]--
					balance[to]++
					mu.Unlock()
				}
			}
		})
	}
	wg.Wait()
	how := b.processes.Ended()
	if len(how) != 1 || !strings.HasPrefix(how["n1"], "exit status 70: ") {
		t.Fatalf("after %d transfers these nodes ended: %v; want n1 alone, with exit status 70", next.Load(), how)
	}
	log, err := os.ReadFile(filepath.Join(b.logs, "n1.log"))
	if err != nil {
		t.Fatal(err)
	}
	_, output, _ := strings.Cut(string(log), "\n") // the first line has the address
	if !strings.Contains(output, "the disk failed: ") || !strings.Contains(output, "no space left on device") || strings.Count(output, "\n") != 1 {
		t.Errorf("n1 ended with %q, want one line about a full disk", output)
	}
	t.Logf("after %d transfers: %s", next.Load(), strings.TrimSpace(output))
	if r := s.Transfer(b.ctx, 1, 100, 1, commitDeadline); r.Outcome != outcome.Committed {
		t.Errorf("without n1: %+v", r)
	}
	balance[1]--
	balance[100]++
	for _, id := range []string{"n2", "n3"} {
		balances := map[int64]int64{}
		b.until(id+" to have all acknowledged transfers", idleTimeout, func() (bool, string) {
			balances = b.database(id)
			for item := int64(1); item <= 100; item++ {
				if balances[item] != topo.Balance(item)+balance[item] {
					return false, fmt.Sprintf("item %d holds %d, want %d", item, balances[item], topo.Balance(item)+balance[item])
				}
			}
			return true, ""
		})
	}
}
