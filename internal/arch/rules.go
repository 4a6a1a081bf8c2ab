package arch

import (
	"slices"
	"strings"
)

// Module is the path of the module.
const Module = "paxbank"

// Packages are named by their paths below Module. "x/..." means x and everything below it.

// A pure package only computes: no I/O, no clock, no goroutines and no hidden state. So the simulator can repeat every
// run from its seed, and a stored run can be judged again.
var (
	// core are the pure packages that may not even import time, or a library that links the network.
	core = []string{
		"server/ids", "server/bank", "server/paxos", "server/twopc", "server/replica", "server/tracing",
		"server/internal/ringmap", "server/internal/freelist",
		"internal/topology", "internal/disjoint", "internal/trace", "internal/reshard", "internal/textfile", "internal/yamlfile",
	}
	// pure are all pure packages. Those outside of the core use time.Duration, and libraries such as gocsv.
	pure = slices.Concat(core, []string{
		"client/record/...", "client/judge/...",
		"client/support/crashlog", "client/support/exit", "client/support/lists", "client/support/textfmt",
		"client/input/condition", "client/input/course", "client/input/faults", "client/input/outcome", "client/input/owners",
		"client/input/legacy", "client/input/rowkind", "client/input/setting", "client/input/testset", "client/input/traffic",
		"client/nodes/failover", "client/nodes/progress", "client/nodes/stall", "client/harness/schedule",
		"client/console/handout", "client/console/recipe", "client/console/emulator", "client/console/settle",
		"client/console/transcript", "client/console/trust",
		"client/bench/cost", "client/bench/pace", "client/bench/peak",
		"client/explore/schedule", "client/grade/score",
		"internal/serial", "site/world",
	})
)

// isPure leaves out the helpers of tests, which read the files of their scenarios.
func isPure(path string) bool { return matchesAny(pure, path) && !matchesAny(testHelpers, path) }

// notImported are packages that no pure package imports directly.
var notImported = []string{
	"context", "net/...", "os/...", "sync/...", "syscall", "unsafe", "log/...", "runtime/...",
	"google.golang.org/grpc/...", "github.com/cockroachdb/pebble/...",
	Module + "/proto/...",
}

// notReached are packages that no pure package depends on, even indirectly. (fmt already depends on os and sync.)
var notReached = []string{
	"os/exec", "os/signal", "google.golang.org/grpc/...", "github.com/cockroachdb/pebble/...",
	Module + "/proto/...",
}

// notReachedByCore are those that the core does not depend on either. The reader of workbooks links them.
var notReachedByCore = []string{"net/..."}

// offline are packages that read files and recorded runs: they link no gRPC, not even indirectly.
var offline = []string{"client/input/...", "client/record/...", "client/judge/...", "client/report/..."}

// testHelpers are the packages that only tests and developers use.
var testHelpers = []string{
	"client/record/recordtest", "client/judge/judgetest", "client/nodes/fakebank", "client/nodes/running/runningtest",
	"client/report/gradescopetest", "client/harness/harnesstest",
	"client/grade/gradetest", "client/e2e/...", "internal/arch", "internal/gen/...", "internal/testenv/...",
}

// arrow is a rule about imports inside the module.
type arrow struct {
	from   string   // the packages that it applies to
	except []string // packages below from to which it does not apply
	// only: the only packages of the module that they may import; never: those that
	// they may not.
	only  []string
	never []string
	// direct: applies to direct imports only.
	direct bool
	// tests: applies to test files too.
	tests bool
	why   string
}

func (a *arrow) appliesTo(path string) bool {
	return matches(a.from, path) && !matchesAny(a.except, path)
}

// containers are what every package of the server's core may use.
var containers = []string{"server/ids", "server/internal/ringmap", "server/internal/freelist", "internal/topology"}

// arrows are the rules that the order of the client's folders does not give.
var arrows = []arrow{
	{from: "client/...", never: []string{"server/...", "site/..."}, tests: true,
		why: "the client grades any implementation; it shares only proto and internal with the server"},
	{from: "server/...", never: []string{"client/...", "site/..."}, tests: true,
		why: "a node depends neither on the client nor on the page"},
	{from: "internal/...", never: []string{"client/...", "server/...", "site/..."}, tests: true,
		why: "internal is shared by all programs"},
	{from: "client/...", except: testHelpers, never: testHelpers, why: "fakes and tools are for tests and developers"},
	{from: "server/...", never: testHelpers, why: "fakes and tools are for tests and developers"},
	{from: "client/...", never: []string{"proto/peerpb"},
		why: "students get the client, and the messages of the reference server are part of the solution"},
	{from: "adapter", only: []string{"internal/...", "proto/..."}, why: "other modules import it, so it depends on little"},
	{from: "proto/...", only: []string{}, why: "the contract depends on no other package"},
	{from: "site/page", never: []string{"client/input/workbook"}, why: "the reader of workbooks is too large for a page"},
	{from: "client/...", except: []string{"client", "client/cli"}, never: []string{"client/input/workbook/xlsx"},
		why: "only programs import it, so that tests need not link its library"},
	{from: "client/grade/suite", never: []string{"client/harness"}, why: "reading a suite runs nothing"},
	{from: "site/world", never: []string{"client/nodes/runner", "client/nodes/session", "server/service", "server/sim/..."},
		why: "the page has its own clock, links and client, and only the core is that of real nodes"},

	{from: "server/bank", only: containers, direct: true, why: "the state machine does not depend on how its log is replicated"},
	{from: "server/paxos", only: containers, direct: true, why: "entries are opaque to paxos"},
	{from: "server/twopc", only: containers, direct: true, why: "locks and attempts do not depend on the log"},
	{from: "server/replica", only: slices.Concat(containers, []string{"server/paxos", "server/twopc", "server/bank", "internal/trace"}),
		direct: true, why: "the core connects the three packages and has no other effects than those it returns"},
	{from: "server", never: []string{"internal/serial", "server/sim/..."}, why: "only the simulator checks histories, not a node"},
	{from: "server/storage", never: []string{"server/transport", "server/service"},
		why: "storage depends neither on the network nor on the services"},
	{from: "server/transport", never: []string{"server/storage", "server/service"},
		why: "the transport depends neither on storage nor on the services"},
	{from: "server/sim/...", never: []string{"server/service", "server/storage"},
		why: "the simulator has its own network, clock and disks"},
	{from: "server/sim/...", except: []string{"server/sim/cmd/scale"}, never: []string{"server/transport"},
		why: "the simulator has its own network; only cmd/scale needs the real size of messages"},
	{from: "server/internal/outside", only: []string{"server/sim/mutants"},
		why: "planted bugs are looked for by the client's program, as in any other bank"},

	{from: "client/judge/oracle", only: []string{"client/input/...", "client/support/...", "internal/..."},
		why: "what must happen follows from the test set and the topology alone"},
	{from: "client/judge/examine", never: []string{"client/judge/diagnosis"}, why: "no verdict depends on a guess"},
	{from: "client/nodes/...", never: []string{"client/judge/result"}, why: "running a set and judging it are separate"},
	{from: "client/console/...", never: []string{"client/nodes/launch", "client/nodes/quota", "client/nodes/rpc", "client/nodes/schema"},
		why: "a console is operated without the contract"},
	{from: "client/grade/deps/downloadproxy", only: []string{"client/support/...", "internal/..."},
		why: "what has a network knows no submission and no test set"},
	{from: "client/grade/score", never: []string{"client/grade/store", "client/grade/worker"},
		why: "points follow from results, and not from how these came about"},
}

// topologyFree are the packages that may not contain the numbers and names of the
// default bank: they come from a topology.
var topologyFree = []string{"server/bank", "server/paxos", "server/twopc", "server/replica"}

// matches reports whether path is pattern, or below it when pattern ends in
// "/...".
func matches(pattern, path string) bool {
	if sub, ok := strings.CutSuffix(pattern, "/..."); ok {
		return path == sub || strings.HasPrefix(path, sub+"/")
	}
	return path == pattern
}

func matchesAny(patterns []string, path string) bool {
	for _, p := range patterns {
		if matches(p, path) {
			return true
		}
	}
	return false
}
