package hosts

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"paxbank/client/bench"
	"paxbank/internal/testenv"
)

// long selects the tests that take minutes; docs/reference/bench.md has their results.
var long = os.Getenv("HOSTS") == "all"

// The nodes are started with the command of this unit, in place of its program.
const (
	unitFile    = "../../../examples/systemd/paxbank.service"
	unitProgram = "/usr/local/bin/paxbank-server"
)

// rich is a balance with which nobody runs out of money in a benchmark.
const rich = 1_000_000

// options describe a bank.
type options struct {
	balance int
	items   int           // of a cluster; 0: 3000
	server  string        // "": that of this commit
	delay   time.Duration // between the clusters
}

// bank is nine nodes on nine hosts, and a host for the client.
type bank struct {
	*testing.T
	network *Network
	dir     string
	unit    string // the arguments of its ExecStart
	faults  string // for --fault-cmd
	nodes   map[string]*node
	loadEnd time.Time // see underLoad
}

type node struct {
	*Host
	mu      sync.Mutex
	program string
	process *exec.Cmd // nil while it is stopped
}

func (b *bank) path(names ...string) string { return filepath.Join(b.dir, filepath.Join(names...)) }

func (b *bank) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func (b *bank) exec(name string, args ...string) {
	b.Helper()
	if out, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		b.Fatalf("%s: %v\n%s", name, err, out)
	}
}

func start(t *testing.T, o options) *bank {
	t.Helper()
	testenv.Long(t)
	testenv.NeedRoot(t)
	testenv.Need(t, "ip", "nsenter", "curl")
	names := []string{"n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9", "driver"}
	network, err := New(names, func(i int) int { return []int{0, 1, 2, -1}[i/3] })
	if err != nil {
		testenv.Unsupported(t, fmt.Sprintf("no machines can be made here: %v", err))
	}
	t.Cleanup(network.Close)
	b := &bank{T: t, network: network, dir: t.TempDir(), nodes: map[string]*node{}}
	for _, program := range []string{"client", "server"} {
		testenv.Install(t, program, b.path(testenv.ProgramName(program)))
	}
	unit, err := os.ReadFile(unitFile)
	b.must(err)
	b.unit = string(regexp.MustCompile(`(?m)^ExecStart=` + unitProgram + ` (.*)`).FindSubmatch(unit)[1])
	b.must(os.WriteFile(b.path("bank.yaml"), b.topology(o), 0o644))
	b.exec(b.path("paxbank-server"), "certificates", b.path("certs"), "--topology", b.path("bank.yaml"))
	for _, h := range network.Hosts[:9] {
		n := &node{Host: h, program: cmp.Or(o.server, b.path("paxbank-server"))}
		b.nodes[h.Name] = n
		b.must(os.Link(b.path("bank.yaml"), b.path("certs", h.Name, "bank.yaml")))
		b.must(b.begin(n))
		t.Cleanup(func() {
			if n.end(syscall.SIGKILL); t.Failed() {
				log, _ := os.ReadFile(b.path(h.Name + ".log"))
				t.Logf("%s:\n%s", h.Name, log)
			}
		})
	}
	b.serveFaults()
	for _, n := range b.nodes {
		b.awaitReady(n)
	}
	if o.delay > 0 {
		network.Shape(o.delay, 0)
	}
	return b
}

func (b *bank) topology(o options) []byte {
	text, items := fmt.Appendf(nil, "initial_balance: %d\nclusters:\n", o.balance), cmp.Or(o.items, 3000)
	for c := range 3 {
		text = fmt.Appendf(text, "  - {id: c%d, first_item: %d, last_item: %d, nodes: [", c+1, c*items+1, (c+1)*items)
		for _, h := range b.network.Hosts[3*c : 3*c+3] {
			text = fmt.Appendf(text, "{id: %s, address: '%s:7000'}, ", h.Name, h.Address)
		}
		text = append(text, "]}\n"...)
	}
	return text
}

// begin starts a node as systemd would.
func (b *bank) begin(n *node) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.process != nil {
		return nil
	}
	log, err := os.OpenFile(b.path(n.Name+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	args := strings.NewReplacer("${NODE}", n.Name, "${LISTEN}", n.Address+":7000", "$OPTIONS", "", "%S", n.Name, "%d", "certs/"+n.Name).Replace(b.unit)
	cmd := n.Command(n.program, strings.Fields(args)...)
	cmd.Dir, cmd.Stderr = b.dir, log
	// The hosts share processors. As for the nodes that the client starts, more threads would only
	// wake each other.
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1", "GOGC=400")
	if err = cmd.Start(); err == nil {
		n.process = cmd
	}
	return err
}

func (n *node) end(signal syscall.Signal) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.process != nil {
		_ = n.process.Process.Signal(signal) // nsenter has become the server
		_ = n.process.Wait()
		n.process = nil
	}
}

// get returns a page of the node's metrics port, or "".
func (n *node) get(page string) string {
	out, _ := n.Command("curl", "--silent", "--noproxy", "*", "--max-time", "5", "http://127.0.0.1:9090"+page).Output()
	return string(out)
}

// answered returns how many transfers the nodes have answered with an outcome.
func (b *bank) answered(outcome string, names ...string) (sum float64) {
	metric := regexp.MustCompile(`paxbank_answers_total\{.*outcome="` + outcome + `"\} (\S+)`)
	for _, name := range names {
		if m := metric.FindStringSubmatch(b.nodes[name].get("/metrics")); m != nil {
			count, _ := strconv.ParseFloat(m[1], 64)
			sum += count
		}
	}
	return sum
}

func (b *bank) await(what string, done func() bool) {
	b.Helper()
	const limit = 30 * time.Second
	for end := time.Now().Add(limit); !done(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			b.Fatalf("waited %s for %s", limit, what)
		}
	}
}

func (b *bank) awaitReady(n *node) {
	b.Helper()
	b.await(n.Name+" to be ready", func() bool { return strings.HasPrefix(n.get("/ready"), "ready") })
}

// awaitAnswers waits until the nodes have answered some more transfers with an outcome, or the load is over.
func (b *bank) awaitAnswers(outcome string, names ...string) {
	b.Helper()
	before := b.answered(outcome, names...)
	b.await(fmt.Sprintf("%v to answer %s", names, outcome), func() bool {
		return b.answered(outcome, names...) >= before+20 || b.loadMayBeOver()
	})
}

// serveFaults stands for the service manager of the hosts: --fault-cmd asks it to stop and start
// nodes.
func (b *bank) serveFaults() {
	l, err := net.Listen("unix", b.path("faults"))
	b.must(err)
	mux := http.NewServeMux()
	for name, n := range b.nodes {
		mux.HandleFunc("/stop/"+name, func(http.ResponseWriter, *http.Request) { n.end(syscall.SIGKILL) })
		mux.HandleFunc("/start/"+name, func(w http.ResponseWriter, _ *http.Request) {
			if err := b.begin(n); err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
			}
		})
	}
	server := &http.Server{Handler: mux}
	go func() { _ = server.Serve(l) }()
	b.Cleanup(func() { _ = server.Close() })
	b.faults = "curl --fail --silent --show-error --unix-socket " + b.path("faults") + " http://hosts/{action}/{id}"
}

// client starts the client on its own host. wait wants it to pass, and returns its output. A benchmark
// may be void, as it is when a partition aborts many transfers.
func (b *bank) client(args ...string) (wait func() []byte) {
	b.Helper()
	cmd := b.network.Hosts[9].Command(b.path("paxbank"),
		append(args, "--attach", "--topology", b.path("bank.yaml"), "--tls", b.path("certs", "driver"), "--results", b.path("results"))...)
	cmd.WaitDelay = time.Second
	var out, messages bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &messages
	b.must(cmd.Start())
	b.Cleanup(func() { _ = errors.Join(cmd.Process.Kill(), cmd.Wait()) }) // if the test ends early
	return func() []byte {
		b.Helper()
		timer := time.AfterFunc(4*time.Minute, func() { _ = cmd.Process.Kill() })
		defer timer.Stop()
		if err := cmd.Wait(); err != nil && !bytes.Contains(out.Bytes(), []byte(`"verdict": "void"`)) {
			b.Fatalf("client %v: %v\n%s%s", args, err, &messages, &out)
		}
		return out.Bytes()
	}
}

// bench starts a benchmark. wait wants exact money and equal replicas.
func (b *bank) bench(flags string, values ...any) (wait func() *bench.Result) {
	b.Helper()
	output := b.client(strings.Fields("bench --json " + fmt.Sprintf(flags, values...))...)
	return func() *bench.Result {
		b.Helper()
		r, out := &bench.Result{}, output()
		b.must(json.Unmarshal(out, r))
		for _, ok := range []*bool{r.MoneyOK, r.ReplicasEqual, r.BalancesOK, r.CommitsOK} {
			if ok == nil || !*ok {
				b.Fatalf("a check was not passed:\n%s", out)
			}
		}
		return r
	}
}

// longestLoad outlasts every scenario, also on a busy machine.
const longestLoad = 90 * time.Second

// underLoad plays a scenario during a benchmark, and then checks its result. A benchmark cannot be ended early, so it
// lasts as long as the scenario usually needs. If that was too short, both start again on a new bank.
func underLoad(t *testing.T, o options, usual time.Duration, flags string, scenario func(*bank), check func(*bank, *bench.Result)) {
	testenv.Long(t)
	for _, duration := range []time.Duration{usual, longestLoad} {
		tooShort := false
		t.Run(duration.String(), func(t *testing.T) {
			b := start(t, o)
			b.loadEnd = time.Now().Add(duration)
			wait := b.bench("--duration %s --warmup 0s %s", duration, flags)
			scenario(b)
			if tooShort = b.loadMayBeOver(); !tooShort {
				check(b, wait())
			}
		})
		if !tooShort {
			return
		}
	}
	t.Errorf("the scenario has not ended within %s", longestLoad)
}

func (b *bank) loadMayBeOver() bool { return time.Now().After(b.loadEnd) }

func micros(us float64) time.Duration { return time.Duration(us) * time.Microsecond }
