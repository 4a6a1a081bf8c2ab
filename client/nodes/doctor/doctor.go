package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/running"
	"paxbank/client/record/events"
	"paxbank/internal/auth"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// Options of a check suite.
type Options struct {
	// Command starts a node, as in package launch; empty with Attach.
	Command []string
	WorkDir string // as there
	// Attach uses nodes that are already running at the addresses of the topology.
	Attach bool
	// Access has the credentials for the nodes; nil means none. Nodes that Examine starts
	// also get a control token.
	Access *auth.Access
	// Topology of the bank. With Attach it must contain the addresses.
	Topology *topology.Topology
	// Dir is an existing directory, which receives the output of every started node in
	// nodes/ID.log.
	Dir string
	// Steps is the directory with the test sets of testsets/steps, or "". With it the advice has the
	// command that tests each step, in which Program starts paxbank.
	Steps, Program string
	// Flags are those with which the user has run doctor.
	Flags []string
	// Progress, when set, is called with the name of each scenario.
	Progress func(string)
	// Notice, when set, is called with a sentence that the user should read now.
	Notice func(string)
	// Facts, when set, gets the crash of a node.
	Facts events.Sink
	// Found, when set, is called with every result as soon as it is final.
	Found func(*Finding)
	// Processes, when set, is called with the started processes, and with nil when they have
	// ended.
	Processes func(*launch.Processes)
}

// minBalance is the balance that the scenarios need for the sending item.
const minBalance = 8

// suite is a running check suite.
type suite struct {
	stuck atomic.Bool // a watch has timed out
	Options
	top      *topology.Topology // with addresses
	bank     *running.Bank
	nodes    []*node    // in topology order
	items    [][2]int64 // two items of each cluster; the first can send
	from, to int64      // those of the first cluster
	// unowned is an item that no cluster owns.
	unowned int64

	mu       sync.Mutex // guards the findings themselves, not the map
	findings map[id]*Finding
	adapter  atomic.Value // the header of nodes that package adapter serves

	epoch         uint64      // of the current bank
	hash          uint64      // topology hash that the nodes returned
	shown         map[id]bool // results that were passed to Found
	client        uint64
	timestamp     uint64 // of the last request
	transfersFail bool   // a first transfer did not commit

	control  *readiness.Bank
	standIns []string // as in the last live list
}

// scenario is a sequence of calls that yields the results of several probes.
type scenario struct {
	name   string
	probes []id
	// run returns why it has no result for some of the probes; nil when it has all.
	run func(*suite, context.Context) error
}

var scenarios = []scenario{
	{"before Configure", []id{statusEarly, bankEarly}, (*suite).beforeConfigure},
	{"a fresh bank", []id{configures, fingerprints, leads}, (*suite).begin},
	{"what is offered", nil, (*suite).callAll},
	{"transfers", []id{commits, crosses, funds, malformed, twice, contents}, (*suite).transfers},
	{"reads", []id{reads, readsBad, misdirected, otherEpoch}, (*suite).reading},
	{"reset", []id{resets, resetOver}, (*suite).resetting},
	{"configuring", []id{configuresWrong, configuresTwice}, (*suite).configuring},
	{"printing", []id{database, balances}, (*suite).printing},
	{"a minority fails", []id{refuses, answersDown, minority, frozen, recovers}, (*suite).minorityFails},
	{"a majority fails", []id{majority, participantDown}, (*suite).majorityFails},
	{"kill and restart", []id{restarts}, (*suite).restarting},
	{"resolving", []id{resolves, tombstones}, (*suite).resolving},
	{"streams", []id{streams, readStreams}, (*suite).streaming},
	{"moving items", []id{plans, moves, follows, owners}, (*suite).moving},
	{"read levels", []id{levels}, (*suite).levels},
	{"explaining", []id{quiet, checksums, logs, rows, views, locks, timelines, performs, traces}, (*suite).inspecting},
}

// Suits returns an error if the check suite cannot run on a topology.
func Suits(t *topology.Topology) error {
	_, err := pickItems(t)
	return err
}

// Examine runs the check suite on an implementation. It returns an error if the nodes
// cannot be started or reached, if the disk is full, or if ctx ends; all other problems are in the report. All
// started nodes are stopped in any case.
func Examine(ctx context.Context, o Options) (*Report, error) {
	if o.Progress == nil {
		o.Progress = func(string) {}
	}
	s := &suite{Options: o, top: o.Topology, findings: map[id]*Finding{}, shown: map[id]bool{}}
	s.control = &readiness.Bank{
		Topology:      o.Topology,
		Node:          func(id string) pb.ControlClient { return s.node(id).control },
		TopologyFor:   func(string) *topology.Topology { return s.top },
		StatusTimeout: callTimeout,
	}
	for i := range probes {
		s.findings[probes[i].id] = &Finding{}
	}
	var err error
	if s.items, err = pickItems(o.Topology); err != nil {
		return nil, err
	}
	s.from, s.to = s.items[0][0], s.items[0][1]
	ranges := o.Topology.Items.Ranges
	s.unowned = ranges[len(ranges)-1].Last + 1
	s.client = rand.Uint64() | 1 // not 0
	watch := &launch.Watch{Dir: o.Dir}
	ctx, stopWatching := watch.Start(ctx)
	defer stopWatching()
	defer s.close()
	if err := s.open(ctx, watch); err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	failed := 0
	for _, sc := range scenarios {
		o.Progress(sc.name)
		why := errSetup
		if failed < maxFailedSetups {
			why = s.try(ctx, &sc)
		}
		watch.CheckDisk() // what a full disk causes is no finding
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if errors.Is(why, errSetup) {
			failed++
		} else {
			failed = 0
		}
		if ended := s.ended(); ended != "" && why != nil {
			why = fmt.Errorf("%w; %s", why, ended)
		}
		for _, p := range sc.probes {
			if f := s.findings[p]; f.Result == "" {
				f.Result = NotTried
				if why != nil {
					f.Got = why.Error()
				}
			}
		}
		s.show(sc.probes)
	}
	o.Progress("")
	return s.report(), context.Cause(ctx)
}

// try runs a scenario within scenarioTimeout.
func (s *suite) try(ctx context.Context, sc *scenario) error {
	limited, cancel := context.WithTimeout(ctx, scenarioTimeout)
	defer cancel()
	err := sc.run(s, limited)
	if limited.Err() != nil && ctx.Err() == nil {
		return fmt.Errorf("stopped after %s: %s", scenarioTimeout, sc.name)
	}
	return err
}

// show passes the results of probes to Found, and those of all calls that turned out to be
// missing.
func (s *suite) show(done []id) {
	if s.Found == nil {
		return
	}
	absent := s.absent()
	for i := range probes {
		p := probes[i].id
		if s.shown[p] || !slices.Contains(done, p) && s.findings[p].Result != Missing {
			continue
		}
		s.shown[p] = true
		f := *s.findings[p]
		s.describe(&f, &probes[i], absent)
		s.Progress("")
		s.Found(&f)
	}
}

// errSetup is the error of a scenario that could not set up its bank.
var errSetup = errors.New("no bank could be set up")

// maxFailedSetups is the number of consecutive scenarios without a bank after which the
// others are skipped: each of them would wait for the same timeouts.
const maxFailedSetups = 2

// pickItems chooses two items of every cluster. The first has at least minBalance.
func pickItems(t *topology.Topology) ([][2]int64, error) {
	items := make([][2]int64, len(t.Clusters))
	for c, cl := range t.Clusters {
		var sender, other int64
		for item := range t.Items.Of(c) {
			if sender == 0 && t.Balance(item) >= minBalance {
				sender = item
			} else if other == 0 {
				other = item
			} else if sender != 0 {
				break
			}
		}
		if sender == 0 || other == 0 {
			return nil, fmt.Errorf("cluster %s needs two items, one of them with a balance of %d or more, for the doctor's transfers", cl.ID, minBalance)
		}
		items[c] = [2]int64{sender, other}
	}
	return items, nil
}

// open starts the nodes unless they are running, and connects to them.
func (s *suite) open(ctx context.Context, watch *launch.Watch) (err error) {
	config := launch.Config{
		Topology: s.top, Command: s.Command, WorkDir: s.WorkDir, Access: s.Access,
		LogDir: filepath.Join(s.Dir, "nodes"), DataDir: filepath.Join(s.Dir, "data"), Watch: watch,
	}
	spec := running.Spec{Config: config, Attach: s.Attach, OnProcesses: s.Processes}
	s.bank, err = running.Start(ctx, spec, running.Local{}, events.Screen(s.Progress, s.Notice, s.Facts))
	if err != nil {
		return err
	}

	s.top, s.Access = s.bank.Topology(), s.bank.Access()
	for c, cl := range s.top.Clusters {
		for _, tn := range cl.Nodes {
			n, err := connect(s.Access, tn.ID, tn.Address, c, noticeAdapter(&s.adapter))
			if err != nil {
				return err
			}
			s.nodes = append(s.nodes, n)
		}
	}
	return nil
}

func (s *suite) close() {
	if s.Attach {
		if err := s.control.Release(nil, false); err != nil && s.Notice != nil {
			s.Notice(err.Error())
		}
	}
	for _, n := range s.nodes {
		n.conn.Close()
	}
	s.bank.Close()
	s.Progress("")
}

// ended describes the processes that have ended by themselves; "" when there are none.
func (s *suite) ended() string {
	ended := s.bank.Ended()
	var parts []string
	for _, id := range slices.Sorted(maps.Keys(ended)) {
		parts = append(parts, (&launch.CrashError{Node: id, Reason: ended[id]}).Error())
	}
	return strings.Join(parts, "; ")
}

// record sets the result of a probe, unless it has a result other than OK.
func (s *suite) record(p id, r Result, got string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f := s.findings[p]; f.Result == "" || f.Result == OK {
		f.Result, f.Got = r, got
	}
}

func (s *suite) ok(p id) { s.record(p, OK, "") }

func (s *suite) wrong(p id, format string, args ...any) {
	got := fmt.Sprintf(format, args...)
	if ended := s.ended(); ended != "" {
		got += "\n" + ended
	}
	s.record(p, Wrong, got)
}

func (s *suite) notApplicable(why string, ps ...id) {
	for _, p := range ps {
		s.record(p, NotHere, why)
	}
}

// callFailed records the error of a call: Missing if the node does not implement it,
// otherwise Wrong. what describes the call.
func (s *suite) callFailed(p id, what string, err error) {
	if unimplemented(err) {
		s.record(p, Missing, what+": UNIMPLEMENTED")
		return
	}
	s.wrong(p, "%s: %s", what, errorText(err))
}
