package arch

import "strings"

// Module is the path of the module.
const Module = "paxbank"

// purity contains the exceptions of a pure package. Packages are paths below Module.
type purity struct {
	// durations: may import time, for time.Duration, but not read a clock or wait.
	durations bool
	// distant: its imports may depend on the network, as the CSV library does.
	distant bool
}

// pure lists the packages that only compute: no I/O, no clock, no goroutines, no hidden
// state, so that the simulator can repeat every run from its seed.
var pure = map[string]purity{
	"internal/topology": {},
	// Calls have offsets on the run's clock, and the search has a budget.
	"internal/disjoint":                          {},
	"internal/history":                           {durations: true},
	"internal/trace":                             {},
	"client/internal/judge/witness":              {},
	"client/outcome":                             {},
	"client/owners":                              {},
	"client/partition":                           {distant: true},
	"client/oracle":                              {distant: true},
	"client/course":                              {durations: true, distant: true},
	"client/transcript":                          {durations: true, distant: true},
	"client/record":                              {durations: true, distant: true},
	"client/internal/judge":                      {durations: true, distant: true},
	"client/internal/judge/speed":                {durations: true, distant: true},
	"client/internal/nodes/failover":             {durations: true},
	"client/internal/reading/setting":            {},
	"client/internal/nodes/timeouts":             {durations: true},
	"client/check":                               {durations: true, distant: true},
	"client/cause":                               {durations: true, distant: true},
	"client/diff":                                {durations: true, distant: true},
	"server/ids":                                 {},
	"server/bank":                                {},
	"server/internal/ringmap":                    {},
	"server/internal/freelist":                   {},
	"server/paxos":                               {},
	"server/twopc":                               {},
	"server/replica":                             {},
	"server/tracing":                             {},
	"internal/planner":                           {},
	"client/internal/reading/dialect":            {distant: true},
	"client/internal/searching/explore/schedule": {},
	"client/internal/reading/rowkind":            {distant: true},
	"client/internal/reading/choice":             {durations: true, distant: true},
	"client/internal/reading/condition":          {distant: true},
	"client/internal/judge/indexed":              {durations: true, distant: true},
	"client/internal/judge/finding":              {durations: true, distant: true},
	"client/internal/judge/sentence":             {},
	"client/internal/reading/blocking":           {durations: true},
	"client/internal/judge/gap":                  {},
	"client/internal/judge/result":               {distant: true},
	"client/internal/judge/onboth":               {distant: true},
	"client/internal/judge/onnodes":              {durations: true, distant: true},
	"client/internal/judge/possible":             {durations: true, distant: true},
	"client/internal/judge/onconsole":            {durations: true, distant: true},
	"client/internal/judge/expect":               {durations: true, distant: true},
	"client/internal/judge/examine":              {durations: true, distant: true},
	"client/internal/judge/causes":               {durations: true, distant: true},
	"client/internal/judge/diagnosis":            {distant: true},
	"client/internal/judge/statement":            {durations: true, distant: true},
	"client/internal/judge/replicas":             {durations: true, distant: true},
	"client/internal/judge/lists":                {},
	"client/internal/judge/states":               {durations: true},
	"client/internal/nodes/progress":             {durations: true},
	"client/internal/measuring/cost":             {durations: true, distant: true},
	"client/internal/reading/faults":             {distant: true},
	"client/internal/reading/traffic":            {distant: true},
	"client/internal/reading/netdelay":           {durations: true},
	"client/internal/measuring/peak":             {durations: true},
	"client/internal/measuring/pace":             {durations: true, distant: true},
	"client/internal/consoles/handout":           {distant: true},
	"client/internal/consoles/recipe":            {distant: true},
	"client/internal/support/stacktrace":         {},
	"client/internal/consoles/operator/screen":   {distant: true},
	"client/internal/consoles/operator/rest":     {durations: true},
	"client/internal/consoles/operator/trust":    {durations: true},
	"client/internal/grading/score":              {durations: true, distant: true},
	"client/internal/grading/retain":             {durations: true, distant: true},
	"client/internal/grading/delivery":           {durations: true, distant: true},
	"client/internal/grading/wording":            {durations: true, distant: true},
	// Faults have offsets in a set.
	"site/world": {durations: true, distant: true},
}

// notImported are packages that no pure package imports directly; "x/..." means x and
// everything below it. time is forbidden too, unless durations are allowed.
var notImported = []string{
	"context", "net/...", "os/...", "sync/...", "syscall", "unsafe", "log/...", "runtime/...",
	"google.golang.org/grpc/...", "github.com/cockroachdb/pebble/...",
	Module + "/proto/...",
}

// notReached are packages that no pure package depends on, even indirectly. (fmt
// already depends on os and sync.)
var notReached = []string{"net/...", "google.golang.org/grpc/...", "github.com/cockroachdb/pebble/..."}

// offline are packages that read a recorded run and connect to nothing: they link
// no gRPC, not even indirectly.
var offline = []string{
	"client/outcome", "client/testset", "client/internal/reading/table", "client/internal/reading/condition", "client/owners", "client/partition", "client/internal/reading/faults", "client/internal/reading/blocking", "client/plan", "client/oracle", "client/record", "client/internal/judge", "client/check", "client/cause", "client/report",
	"client/regrade", "client/diff", "client/shrink",
}

// testHelpers are the packages of the client that only tests import.
var testHelpers = []string{"client/internal/support/plantest", "client/internal/grading/fixture"}

// arrow is a rule about imports inside the module. Paths are below Module.
type arrow struct {
	from   string   // the packages that it applies to, "x/..." for a subtree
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

// arrows are the allowed imports, as drawn in ARCHITECTURE.md. In the client they add to what jobs.go says.
var arrows = []arrow{
	{from: "client/...", never: []string{"server/..."}, tests: true,
		why: "the client grades any implementation; it shares only proto and internal with the server"},
	{from: "server/...", never: []string{"client/..."}, tests: true,
		why: "a node does not depend on the client"},
	{from: "internal/...", never: []string{"client/...", "server/..."}, tests: true,
		why: "internal is shared by client and server"},
	{from: "client/...", except: testHelpers, never: []string{"internal/fakebank", "internal/arch", "internal/gen/...", "internal/testenv/..."},
		why: "fakes and tools are for tests and developers"},
	{from: "client/...", never: testHelpers, why: "these are for tests"},
	{from: "server/...", never: []string{"internal/fakebank", "internal/arch", "internal/gen/...", "internal/testenv/..."},
		why: "fakes and tools are for tests and developers"},
	{from: "client/...", never: []string{"proto/peerpb"},
		why: "students get the client, and the messages of the reference server are part of the solution"},
	{from: "server", never: []string{"internal/history"},
		why: "only the simulator checks histories, not a node"},
	{from: "client/...", never: []string{"site/..."}, tests: true, why: "the page depends on the programs, and not they on it"},
	{from: "server/...", never: []string{"site/..."}, tests: true, why: "the page depends on the programs, and not they on it"},
	{from: "internal/...", never: []string{"site/..."}, tests: true, why: "internal is shared by all programs"},
	{from: "site/wasm", never: []string{"client/internal/reading/workbook"}, why: "the reader of workbooks is too large for a page"},
	{from: "site/world", never: []string{"client/runner", "client/session", "server/service", "server/sim/..."},
		why: "the page has its own clock, links and client, and only the core is that of real nodes"},
	{from: "adapter", only: []string{"client/internal/support/stamp", "client/internal/support/sockets", "internal/atomicfile", "client/child", "client/links", "client/ports", "internal/topology", "internal/trace", "proto/..."},
		why: "other modules import it, so it depends on little"},
	{from: "proto/...", only: []string{},
		why: "the contract depends on no other package"},

	{from: "server/ids", only: []string{}, why: "identifiers depend on no other package"},
	{from: "server/bank", only: []string{"server/internal/ringmap", "server/internal/freelist", "server/ids", "internal/topology"},
		why: "the state machine does not depend on how its log is replicated"},
	{from: "server/paxos", only: []string{"server/ids", "internal/topology"},
		why: "entries are opaque to paxos"},
	{from: "server/twopc", only: []string{"server/internal/ringmap", "server/internal/freelist", "server/ids", "internal/topology"},
		why: "locks and attempts do not depend on the log"},
	{from: "server/replica", only: []string{"server/internal/ringmap", "server/internal/freelist", "server/paxos", "server/twopc", "server/bank", "server/ids", "internal/topology", "internal/trace"},
		why: "the core connects the three packages and has no other effects than those it returns"},
	{from: "internal/testenv", only: []string{}, why: "the tests of every package may import it"},
	{from: "internal/planner", only: []string{}, why: "a plan depends on the history only"},
	{from: "server/tracing", only: []string{"server/internal/ringmap", "server/internal/freelist", "server/replica", "server/paxos", "server/twopc", "server/bank", "server/ids", "internal/topology", "internal/trace"},
		why: "recording depends on the core, and not the core on recording"},
	{from: "internal/trace", only: []string{}, why: "the format of traces does not depend on who records them"},
	{from: "server/internal/ringmap", only: []string{"server/ids"}, why: "a container knows only its keys"},
	{from: "server/internal/freelist", only: []string{}, why: "a container knows nothing of its contents"},
	{from: "server/wire", only: []string{"internal/wirefield"}, why: "fields are read without knowing what they mean"},
	{from: "server/storage", never: []string{"server/transport", "server/service", "server/sim/..."},
		why: "storage depends neither on the network nor on the services"},
	{from: "server/transport", never: []string{"server/storage", "server/service", "server/sim/..."},
		why: "the transport depends neither on storage nor on the services"},
	{from: "server/service", never: []string{"server/sim/..."},
		why: "production code does not depend on the simulator"},
	{from: "server/sim/...", never: []string{"server/service", "server/storage"},
		why: "the simulator has its own network, clock and disks"},
	{from: "server/sim", never: []string{"server/transport"},
		why: "the simulator has its own network"},
	{from: "server/sim/cmd/sim", never: []string{"server/transport"},
		why: "the simulator has its own network; only cmd/scale needs the real size of messages"},
	{from: "server/sim/cmd/mutants", never: []string{"server/transport"},
		why: "the simulator has its own network"},

	{from: "client", only: []string{"client/internal/cli"}, direct: true, why: "main only starts the command line"},
	{from: "client/internal/support/invoked", only: []string{}, why: "every package that writes a message may import it"},
	{from: "client/internal/support/brief", only: []string{}, why: "a message is shortened without knowing whose it is"},
	{from: "client/internal/support/colours", only: []string{}, why: "colours are removed without knowing whose output it is"},
	{from: "client/internal/support/markup", only: []string{}, why: "a message is marked up without knowing whose it is"},
	{from: "client/internal/cli/dialogue", never: []string{"client/check", "client/cause", "client/internal/judge"}, direct: true, why: "what the user types changes no verdict"},
	{from: "client/internal/cli/printout", never: []string{"client/harness", "client/launch"}, why: "a saved output is judged without running anything"},
	{from: "client/outcome", only: []string{}, why: "the words for outcomes depend on nothing"},
	{from: "client/testset", only: []string{"client/internal/reading/table", "client/internal/reading/condition", "client/internal/reading/rowkind", "client/outcome", "internal/topology"},
		why: "a test set is read before anything else is known"},
	{from: "client/yamlfile", only: []string{}, why: "a YAML file is read without knowing what it is for"},
	{from: "client/course", only: []string{"client/internal/reading/netdelay", "client/testset", "client/internal/reading/table", "client/internal/reading/condition", "client/internal/reading/rowkind", "client/outcome", "client/yamlfile", "internal/topology"},
		why: "what a test set is made for follows from its text"},
	{from: "client/escape", only: []string{}, why: "text is made safe to show without knowing whose it is"},
	{from: "client/procgroup", only: []string{}, why: "processes have limits without knowing what they do"},
	{from: "client/internal/support/load", only: []string{"client/internal/support/sleep"}, why: "load is measured without knowing whose it is"},
	{from: "client/internal/support/denied", only: []string{}, why: "the sandbox and the grader share it"},
	{from: "client/internal/support/incident", only: []string{}, why: "the sandbox and the grader share it"},
	{from: "client/netns", only: []string{}, why: "a network is private without knowing what for"},
	{from: "client/sandbox", only: []string{"client/internal/support/sockets", "client/internal/support/childlog", "client/netns", "client/procgroup", "client/internal/support/denied", "client/internal/support/incident"},
		why: "programs are contained without knowing what they do"},
	{from: "client/quota", only: []string{"proto/..."},
		why: "what a node may answer does not depend on what is asked of it"},
	{from: "client/rpc", only: []string{"client/internal/nodes/reach", "client/ports", "client/quota", "internal/auth", "internal/grpcopts", "internal/topology", "proto/..."},
		why: "reaching a node does not depend on what is asked of it"},
	{from: "client/ports", only: []string{}, why: "a port is chosen without knowing what for"},
	{from: "client/links", only: []string{"client/internal/support/stamp", "client/internal/support/sockets", "client/ports", "internal/topology", "internal/trace"},
		why: "messages between nodes are forwarded and recorded without knowing test sets"},
	{from: "client/schema", only: []string{},
		why: "messages are described without knowing who sends them"},
	{from: "client/launch", never: []string{"client/session", "client/runner", "client/internal/judge", "client/check"},
		why: "processes are started without knowing what for"},
	{from: "client/internal/grading/intake", only: []string{"client/project", "client/internal/grading/identity", "client/internal/support/brief", "client/internal/support/sourcefile"}, direct: true, why: "submissions are unpacked without knowing the suite"},
	{from: "client/internal/grading/identity", only: []string{}, why: "whose a submission is follows from names and metadata alone"},
	{from: "client/internal/grading/deps", only: []string{"client/sandbox", "client/internal/support/sourcefile", "client/internal/grading/deps/gate"}, direct: true, why: "package managers are set up without knowing a test set"},
	{from: "client/internal/grading/deps/gate", only: []string{}, why: "what has a network knows no submission and no test set"},
	{from: "client/internal/consoles/operator/screen", only: []string{}, why: "text is shown without knowing whose it is"},
	{from: "client/internal/consoles/operator/rest", only: []string{}, why: "how long to ask follows from the readings alone"},
	{from: "client/internal/consoles/operator/trust", only: []string{}, why: "what a description may decide follows from observations alone"},
	{from: "client/internal/consoles/operator", never: []string{"client/console", "client/internal/judge", "client/check"}, direct: true,
		why: "its callers say what a reading is worth"},
	{from: "client/internal/grading/...", never: []string{"client/grade", "client/session", "client/oracle", "client/bench", "client/doctor"}, direct: true,
		why: "the stages of grading do not depend on what takes a submission through them"},
	{from: "client/internal/grading/score", direct: true, why: "points follow from results, and not from how these came about",
		never: []string{"client/internal/grading/suite", "client/internal/grading/store", "client/internal/grading/disk", "client/internal/grading/build", "client/internal/grading/worker", "client/harness", "client/sandbox"}},
	{from: "client/internal/grading/feedback", never: []string{"client/internal/grading/build", "client/internal/grading/worker", "client/harness"}, direct: true,
		why: "reports are made from stored results"},
	{from: "client/internal/grading/gradebook", never: []string{"client/internal/grading/build", "client/internal/grading/worker", "client/harness"}, direct: true,
		why: "the files of a class are made from stored results"},
	{from: "client/internal/grading/build", never: []string{"client/internal/grading/worker", "client/internal/grading/store", "client/internal/grading/gradebook"}, direct: true,
		why: "a build knows no run"},
	{from: "client/internal/grading/roster", only: []string{"client/internal/reading/table", "client/internal/grading/identity"}, why: "scores are filled in without knowing how they came about"},
	{from: "client/internal/grading/gradebook/overview", only: []string{"client/internal/support/markup"}, why: "a class is rendered without knowing how it was graded"},
	{from: "client/starter", only: []string{"docs/..."}, why: "a new project is files, which nothing here runs"},
	{from: "testsets", only: []string{}, why: "test sets depend on no program"},
	{from: "internal/compat", only: []string{}, why: "compatibility is checked from outside, by running the programs"},
	{from: "docs/...", only: []string{"docs/..."}, why: "pages depend on no program"},
	{from: "client/project", never: []string{"client/session", "client/runner", "client/internal/judge", "client/check"},
		why: "a file that names two commands is read without knowing what they are for"},
	{from: "client/internal/reading/dialect", only: []string{"client/internal/reading/table", "client/testset", "internal/topology"}, direct: true,
		why: "a dialect follows from the text of a test set"},
	{from: "client/internal/searching/form", never: []string{"client/harness", "client/runner"}, direct: true,
		why: "generated sets are the same for every submission"},
	{from: "client/transcript", only: []string{"client/internal/reading/setting", "client/internal/reading/dialect", "client/internal/support/brief", "client/internal/support/colours", "client/internal/judge", "client/check", "client/oracle", "client/owners", "client/partition", "client/internal/reading/faults", "client/internal/reading/blocking", "client/record", "client/testset", "client/internal/reading/table", "client/internal/reading/condition", "client/internal/reading/rowkind", "client/outcome", "client/yamlfile", "internal/topology", "client/internal/judge/...", "internal/disjoint", "internal/history", "internal/planner", "internal/trace"},
		why: "what a console printed is read without running it"},
	{from: "client/internal/consoles/operator/supervisor", only: []string{"client/internal/support/sockets", "client/internal/support/childlog", "client/sandbox", "client/internal/support/denied", "client/internal/support/incident", "client/child", "client/netns", "client/procgroup"},
		why: "processes share a sandbox without knowing what they are for"},
	{from: "client/console", never: []string{"client/session", "client/runner", "client/internal/judge", "client/check"}, direct: true,
		why: "a program is run by its console without knowing what its output is worth"},
	{from: "client/internal/searching/explore/schedule", only: []string{"internal/topology", "internal/trace"},
		why: "schedules follow from who sent something to whom"},
	{from: "client/internal/searching/explore", never: []string{"client/session", "client/links"}, direct: true,
		why: "a schedule is an ordinary test set, which the harness runs"},
	{from: "server/internal/outside", only: []string{"server/sim/mutants"},
		why: "planted bugs are looked for by the client's program, as in any other bank"},
	{from: "client/shrink", never: []string{"client/harness", "client/report"},
		why: "shrinking chooses candidates; the caller runs them"},
	{from: "client/diff", never: []string{"client/report"},
		why: "comparing is a function of two recorded runs"},
	{from: "client/harness", never: []string{"client/regrade", "client/diff", "client/bench", "client/doctor"},
		why: "a run does not depend on what it is for"},
	{from: "client/regrade", never: []string{"client/launch", "client/sandbox"},
		why: "an old run is checked from its files; nothing is started for it"},
	{from: "client/grade", never: []string{"client/session", "client/oracle", "client/bench", "client/doctor"}, direct: true,
		why: "a class is graded through runs of the harness, and check decides their verdicts"},
	{from: "client/bench", never: []string{"client/runner", "client/internal/judge", "client/check", "client/report"},
		why: "measuring has its own way to drive and to check; a test set is not its business"},
	{from: "client/partition", only: []string{"client/testset", "client/internal/reading/table", "client/internal/reading/condition", "client/internal/reading/rowkind", "client/outcome", "internal/topology"},
		why: "which links are cut follows from the commands alone"},
	{from: "client/owners", only: []string{"internal/topology"},
		why: "where an item is follows from its moves alone"},
	{from: "client/oracle", only: []string{"client/testset", "client/internal/reading/table", "client/internal/reading/condition", "client/internal/reading/rowkind", "client/owners", "client/partition", "client/internal/reading/faults", "client/outcome", "internal/disjoint", "internal/topology"},
		why: "what must happen follows from the test set and the topology alone"},
	{from: "client/doctor", only: []string{"client/internal/nodes/reach", "client/internal/nodes/control", "client/internal/nodes/failover", "client/internal/reading/netdelay", "client/internal/nodes/progress", "client/internal/nodes/waiting", "docs/...", "client/rpc", "client/launch", "client/child", "client/ports", "client/sandbox", "client/internal/support/...", "client/netns", "client/procgroup", "client/escape", "client/quota", "internal/auth", "internal/grpcopts", "internal/topology", "internal/topologypb", "proto/..."},
		why: "the doctor examines nodes by the contract alone"},
	{from: "client/session", never: []string{"client/launch", "client/runner", "client/internal/judge", "client/check"},
		why: "a bank client knows neither test sets nor processes"},
	{from: "client/runner", never: []string{"client/internal/judge/result", "client/check"},
		why: "running, checking and rendering are separate"},
	{from: "client/record", only: []string{"client/internal/reading/setting", "client/testset", "client/internal/reading/table", "client/internal/reading/condition", "client/internal/reading/rowkind", "client/owners", "client/partition", "client/internal/reading/faults", "client/internal/reading/blocking", "client/outcome", "internal/topology", "internal/trace"},
		why: "the record of a run holds facts; checking and rendering them is for others"},
	{from: "client/internal/judge", only: []string{"client/internal/reading/setting", "client/record", "client/outcome", "client/oracle", "client/owners", "client/partition", "client/internal/reading/faults", "client/internal/reading/blocking", "client/testset", "client/internal/reading/table", "client/internal/reading/condition", "client/internal/reading/rowkind", "internal/topology", "client/internal/judge/...", "internal/disjoint", "internal/history", "internal/planner", "internal/trace"},
		why: "a verdict is a function of the record and the expected results"},
	{from: "client/internal/judge/examine", never: []string{"client/internal/judge/causes", "client/internal/judge/diagnosis"},
		why: "no verdict depends on a cause"},
	{from: "client/check", only: []string{"client/internal/judge", "client/internal/judge/...", "client/oracle", "client/record", "client/testset"}, direct: true,
		why: "it exports the judge's verdicts, and has no rules of its own"},
	{from: "client/cause", only: []string{"client/internal/judge", "client/internal/judge/...", "client/check", "client/record", "client/testset"}, direct: true,
		why: "it exports the judge's causes, and has no rules of its own"},
	{from: "client/report", never: []string{"client/runner"},
		why: "rendering needs the record and the verdicts only"},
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
