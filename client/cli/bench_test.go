package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/xml"
	"html"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"paxbank/client/nodes/fakebank"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// benchProject is a directory in which `bench` measures a fake bank.
type benchProject struct {
	t    *testing.T
	dir  string
	bank *fakebank.Bank

	mu      sync.Mutex
	process *os.Process
}

const fakeBankFlags = "--attach --erase --topology bank.yaml --transactions 8 --clients 1 --inflight 4 "

func newBenchProject(t *testing.T) *benchProject {
	t.Helper()
	shape, err := topology.Uniform(1, 3, 100, 1000)
	if err != nil {
		t.Fatal(err)
	}
	bank, err := fakebank.Start(shape)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(bank.Stop)

	// At such addresses paxbank does not find the nodes' process, and so cannot see that other tests keep the machine busy.
	unseen := strings.ReplaceAll(topologyOf(bank), "127.0.0.1:", "0.0.0.0:")
	p := &benchProject{t: t, dir: t.TempDir(), bank: bank}
	testenv.WriteFiles(t, p.dir, map[string]string{
		"bank.yaml": "initial_balance: 1000\n" + unseen,
		"c.yaml":    "start: ./bank\nask: [show]\n", "lab.csv": `1,"(1, 2, 3)","[n1, n2, n3]"` + "\n",
	})
	return p
}

// bench runs the command with some flags, and returns its exit code and what it has printed.
func (p *benchProject) bench(flags string) (code int, stdout, stderr string) {
	p.t.Helper()
	var out, errs bytes.Buffer
	cmd := exec.CommandContext(p.t.Context(), "client", strings.Fields("bench "+flags)...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = p.dir, &out, &errs

	p.mu.Lock()
	err := cmd.Start()
	p.process = cmd.Process
	p.mu.Unlock()
	if err != nil {
		p.t.Fatal(err)
	}
	_ = cmd.Wait() // the exit code tells
	return cmd.ProcessState.ExitCode(), out.String(), errs.String()
}

func (p *benchProject) expect(want int, flags string) (stdout, stderr string) {
	p.t.Helper()
	code, stdout, stderr := p.bench(flags)
	if code != want {
		p.t.Fatalf("bench %s: exit code %d, want %d\n%s%s", flags, code, want, stdout, stderr)
	}
	return stdout, stderr
}

// atTransfer calls do when the bank gets the transfer with a number, which then waits for it.
func (p *benchProject) atTransfer(number int, do func()) {
	p.bank.OnTransfer = func(q *pb.TransactionRequest) func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if q.GetTransfer().GetAmount() > 0 {
			if number--; number == 0 {
				do()
			}
		}
		return func() {}
	}
}

// interruptAt interrupts the command at a transfer. The bank executes none from then on, so that no run ends before.
func (p *benchProject) interruptAt(number int) {
	p.bank.Decide = func(string, *pb.TransactionRequest) fakebank.Fate {
		p.mu.Lock()
		defer p.mu.Unlock()
		if number--; number > 0 {
			return fakebank.Serve
		} else if number == 0 {
			_ = testenv.Signal(p.process.Pid, syscall.SIGTERM) // the exit code tells
		}
		return fakebank.Swallow
	}
}

func (p *benchProject) decide(fate fakebank.Fate) {
	p.bank.Decide = func(string, *pb.TransactionRequest) fakebank.Fate { return fate }
}

func (p *benchProject) losesMoney() {
	p.bank.Credit = func(*pb.TransactionRequest, uint64, int) int64 { return 0 }
}

// storeWithRate stores six runs with about one throughput, as if they came from an idle machine.
func (p *benchProject) storeWithRate(name string, rate float64) {
	var runs []map[string]any
	for i := range 6 {
		runs = append(runs, map[string]any{"verdict": "pass", "committed_per_s": rate + float64(i)})
	}
	data, _ := json.Marshal(map[string]any{"schema": "paxbank.bench/1", "runs": runs}) // of plain values
	testenv.WriteFiles(p.t, p.dir, map[string]string{name + "/bench.json": string(data)})
}

func TestEveryEndingOfBenchHasOneVerdict(t *testing.T) {
	t.Parallel()
	testenv.Long(t)
	stored := func(p *benchProject) {
		p.storeWithRate("fast", 1000)
		p.storeWithRate("a-bit-slower", 998)
		p.storeWithRate("slow", 500)
	}
	blocksAFile := func(p *benchProject) { // as a full disk does
		p.atTransfer(1, func() {
			_ = os.MkdirAll(filepath.Join(p.dir, "results/bench/latest/bench.txt/taken"), 0o755) // the exit code tells
		})
	}
	withNode := func(script string) func(*benchProject) {
		return func(p *benchProject) {
			testenv.WriteFiles(p.t, p.dir, map[string]string{"paxbank.yaml": "node: sh node.sh {id} {listen} {data}\n", "node.sh": script})
		}
	}
	const oneNode = "--clusters 1 --nodes-per-cluster 1"
	// The system ends this node under the load, after a second of processor time.
	shortLived := "ulimit -t 1; exec '" + testenv.Program(t, "server") + `' --id "$1" --listen "$2" --data "$3"`

	for name, c := range map[string]struct {
		prepare func(*benchProject)
		flags   string
		code    int
		folder  string // default: bench
		says    string // in report.md
	}{
		"pass":            {flags: fakeBankFlags + "--threshold failed<=1%"},
		"wrong balances":  {prepare: (*benchProject).losesMoney, flags: fakeBankFlags, code: 1},
		"void":            {prepare: func(p *benchProject) { p.decide(fakebank.Abort) }, flags: fakeBankFlags, code: 2, says: "were aborted"},
		"hang":            {prepare: func(p *benchProject) { p.decide(fakebank.Swallow) }, flags: fakeBankFlags + "--deadline 500ms", code: 2, says: "Role"},
		"missing fault":   {flags: fakeBankFlags + "--fail n2@1h", code: 2},
		"no start":        {prepare: withNode("exit 1"), flags: oneNode, code: 69, says: "n1"},
		"crash":           {prepare: withNode(shortLived), flags: oneNode + " --inflight 64 --duration 1h", code: 1, says: "ended by itself"},
		"interrupt":       {prepare: func(p *benchProject) { p.interruptAt(1) }, flags: fakeBankFlags, code: 130, says: "interrupted"},
		"later interrupt": {prepare: func(p *benchProject) { p.interruptAt(12) }, flags: fakeBankFlags + "--repeat 2", code: 130, says: "1 of 2 runs"},
		"no writing":      {prepare: blocksAFile, flags: fakeBankFlags, code: 70, says: "bench.txt"},
		"no saving": {
			prepare: func(p *benchProject) { testenv.WriteFiles(p.t, p.dir, map[string]string{"results/bench/saved": ""}) },
			flags:   fakeBankFlags + "--save main", code: 70,
		},
		"sweep":             {flags: fakeBankFlags + "--sweep read=0,50"},
		"wrong sweep":       {prepare: (*benchProject).losesMoney, flags: fakeBankFlags + "--sweep read=0,50", code: 1},
		"interrupted sweep": {prepare: func(p *benchProject) { p.interruptAt(12) }, flags: fakeBankFlags + "--sweep skew=0,0.5", code: 130, says: "1 of 2 rows"},
		"stored, met":       {prepare: stored, flags: "--compare fast --compare a-bit-slower --threshold throughput>=-10%", folder: "compare"},
		"stored, missed":    {prepare: stored, flags: "--compare fast --compare slow --threshold throughput>=-10%", code: 1, folder: "compare"},
		"stored, noise":     {prepare: stored, flags: "--compare fast --compare a-bit-slower --threshold throughput>=-0.1%", code: 2, folder: "compare"},
		"cost, no start":    {prepare: withNode("exit 1"), flags: "cost " + oneNode, code: 69, folder: "cost"},
		"console":           {flags: "lab.csv --console c.yaml --clusters 1", code: 2, says: "not measured"},
		"refused":           {flags: "--threshold nonsense", code: 64},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newBenchProject(t)
			if c.prepare != nil {
				c.prepare(p)
			}
			stdout, _ := p.expect(c.code, c.flags+" --json")
			want := map[int]string{0: "pass", 1: "fail"}[c.code] // any other verdict is ""
			agrees := func(verdict string) bool {
				return verdict == want || want == "" && slices.Contains([]string{"unknown", "void", "not measured"}, verdict)
			}

			var printed struct{ Verdict string }
			if err := json.Unmarshal([]byte(stdout), &printed); err != nil || printed.Verdict == "" || !agrees(printed.Verdict) {
				t.Errorf("--json has the verdict %q (%v)", printed.Verdict, err)
			}
			if c.code == 64 {
				if exists(filepath.Join(p.dir, "results")) {
					t.Error("a refused command has results")
				}
				return
			}

			if c.folder == "" {
				c.folder = "bench"
			}
			latest := filepath.Join(p.dir, "results", c.folder, "latest")
			text := testenv.ReadFile(t, filepath.Join(latest, "report.md"))
			verdict := regexp.MustCompile(`(?m)^Verdict: (not measured|\w+)`).FindStringSubmatch(text)
			if verdict == nil || !agrees(verdict[1]) || !strings.Contains(text, c.says) {
				t.Errorf("report.md lacks the verdict or %q:\n%s", c.says, text)
			}

			var junit struct {
				Failures int `xml:"failures,attr"`
				Errors   int `xml:"errors,attr"`
			}
			text = testenv.ReadFile(t, filepath.Join(latest, "junit.xml"))
			err := xml.Unmarshal([]byte(text), &junit)
			if err != nil || (junit.Failures > 0) != (want == "fail") || (junit.Errors > 0) != (want == "") {
				t.Errorf("junit.xml (%v):\n%s", err, text)
			}
		})
	}
}

func TestABaselineStaysWhereItIs(t *testing.T) {
	t.Parallel()
	testenv.Long(t)
	p := newBenchProject(t)
	const attach = "--attach --erase --topology bank.yaml "
	p.expect(0, fakeBankFlags+"--read 50 --save main")
	saved := testenv.ReadFile(t, filepath.Join(p.dir, "results/bench/saved/main/bench.json"))
	first, err := os.Readlink(filepath.Join(p.dir, "results/bench/latest"))
	if err != nil {
		t.Fatal(err)
	}

	// The fault never happens, so these benchmarks do not pass.
	if stdout, _ := p.expect(2, attach+"--compare main --save main --fail n2@1h"); !strings.Contains(stdout, "50 % reads") {
		t.Errorf("the workload is not that of the baseline:\n%s", stdout)
	}
	if testenv.ReadFile(t, filepath.Join(p.dir, "results/bench/saved/main/bench.json")) != saved {
		t.Error("a benchmark that did not pass has replaced the baseline")
	}
	if _, stderr := p.expect(2, attach+"--compare results/bench/latest/ --fail n2@1h"); !strings.Contains(stderr, first) {
		t.Errorf("the second try is not compared with %s:\n%s", first, stderr)
	}

	p.expect(0, attach+"--compare main --save main --sweep skew=0,0.5")
	if _, stderr := p.expect(64, "--compare mian"); !strings.Contains(stderr, "the saved ones are main") {
		t.Error(stderr)
	}
	if testenv.ReadFile(t, filepath.Join(p.dir, "results/bench/saved/main@1/bench.json")) != saved {
		t.Error("the replaced baseline is lost")
	}
	for _, replaced := range []string{"main@1", "results/bench/saved/main@1/bench.json"} {
		if _, stderr := p.expect(64, "--compare "+replaced); !strings.Contains(stderr, "add --attach") {
			t.Error(stderr)
		}
	}
	for _, refused := range []string{"--save ../up", "--save=", "--compare=", "--compare main --compare="} {
		p.expect(64, attach+refused)
	}
	p.expect(0, "--compare main --compare results/bench/latest/skew-0.5")
}

func TestViewServesEveryLinkAndNothingElse(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	p := newBenchProject(t)
	p.expect(0, fakeBankFlags+"--sweep read=0,50 --sweep skew=0,0.5")
	dir := filepath.Join(p.dir, "results/bench/latest")
	page, _, err := reportOf(dir)
	if err != nil {
		t.Fatal(err)
	}
	l, err := listenLoopback("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var serving sync.WaitGroup
	defer serving.Wait()
	defer cancel()
	paths := newSecretPaths()
	serving.Go(func() { _ = servePage(ctx, l, paths, page, dir) }) // the requests tell

	site := "http://" + l.Addr().String()
	get := func(address string) (int, string) {
		reply, err := http.Get(address)
		if err != nil {
			t.Fatal(err)
		}
		defer reply.Body.Close()
		text, err := io.ReadAll(reply.Body)
		if err != nil {
			t.Fatal(err)
		}
		return reply.StatusCode, string(text)
	}

	link := regexp.MustCompile(`<a [^>]*href="([^"#]+)"`)
	found := []string{site + paths.page}
	for i := 0; i < len(found); i++ {
		code, text := get(found[i])
		if code != http.StatusOK || text == "" {
			t.Errorf("%s: status %d", found[i], code)
		}
		base, _ := url.Parse(found[i]) // it was fetched
		for _, match := range link.FindAllStringSubmatch(text, -1) {
			target, err := base.Parse(html.UnescapeString(match[1]))
			if err != nil || !strings.HasPrefix(target.String(), site+paths.page) {
				t.Errorf("%s links to %s", found[i], match[1])
			} else if !slices.Contains(found, target.String()) {
				found = append(found, target.String())
			}
		}
	}
	if want := 2 + 3 + 4*2; len(found) != want {
		t.Errorf("%d addresses, want the page with and without its name, its 3 files, and a page and a file for each point: %q", len(found), found)
	}

	testenv.WriteFiles(t, p.dir, map[string]string{"results/bench/report.md": "outside"})
	if err := os.Symlink("..", filepath.Join(dir, "up")); err != nil {
		t.Log(err) // not every system has links
	}
	for _, name := range []string{"../report.md", "%2e%2e/report.md", "..%2freport.md", "up/report.md", "/report.md", "sweep.json", "read-0_skew-0/"} {
		if code, text := get(site + paths.page + name); code != http.StatusNotFound {
			t.Errorf("%s: status %d, %.40q", name, code, text)
		}
	}
	if code, _ := get(site + "/report.md"); code != http.StatusNotFound {
		t.Errorf("without the secret: status %d", code)
	}
}
