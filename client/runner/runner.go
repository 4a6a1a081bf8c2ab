package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc/codes"

	"paxbank/client/internal/judge/replicas"
	"paxbank/client/internal/judge/speed"
	"paxbank/client/internal/nodes/control"
	"paxbank/client/internal/nodes/turns"
	"paxbank/client/internal/support/stamp"
	"paxbank/client/links"
	"paxbank/client/outcome"
	"paxbank/client/partition"
	"paxbank/client/record"
	"paxbank/client/schema"
	"paxbank/client/session"
	"paxbank/client/testset"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
	pb "paxbank/proto/paxbank/v1"
)

// Timeouts and intervals.
const (
	// statusTimeout bounds a call that does little work.
	statusTimeout = 3 * time.Second
	resetTimeout  = control.ResetTimeout
	// maxResets is how often a bank is reset again because a cluster is not led by its first live node. A bank that
	// needs more elects at random.
	maxResets = 2
	// recoverTimeout: a recovered node catches up.
	recoverTimeout = 5 * time.Second
	// leaderTimeout: LF finds the leader that it fails.
	leaderTimeout = 5 * time.Second
	// While a cluster has no quorum, transactions in other clusters may be unable to
	// finish. The runner stops waiting for them when there was no progress for this time:
	// stallBetween before a fault command, stallAtEnd at the end of a set.
	stallBetween = 500 * time.Millisecond
	stallAtEnd   = 2 * time.Second
	// silenceLimit is the lowest value of Runner.silenceLimit.
	silenceLimit = 30 * time.Second
	// collectTimeout bounds collecting the state of all nodes.
	collectTimeout = 30 * time.Second
	// DefaultDeadline is the default deadline of a command.
	DefaultDeadline = 5 * time.Second
	// DefaultOutstanding is the default number of commands in flight.
	DefaultOutstanding = 3000
)

// Processes controls the node processes. The runner needs it to kill nodes.
type Processes interface {
	// Kill kills a node and returns when its process has ended.
	Kill(id string) error
	// Restart starts it again from its data directory, and returns its address.
	Restart(ctx context.Context, id string) (address string, err error)
	// Ended returns the nodes whose process has ended, with the reason.
	Ended() map[string]string
}

// Options of a runner.
type Options struct {
	Nodes *session.Nodes
	// Processes is nil if the nodes were not started by this program (--attach).
	Processes Processes
	// Links, when set, stand between the nodes, which are told the addresses of these links.
	Links *links.Links
	// Cuts: the run cuts or delays links. Otherwise they are removed if the nodes cannot cope with them.
	Cuts bool
	// Limits are sent with Configure. They may be nil.
	Limits *pb.Limits
	// Latency is the longest time for which the links delay a message.
	Latency  time.Duration
	Order    string        // "" means OrderConflict
	Fault    string        // "" means FaultPause
	Deadline time.Duration // of a command; 0 means DefaultDeadline
	// Outstanding bounds the number of commands in flight; 0 means DefaultOutstanding.
	Outstanding int
	// Nudge: nodes may do some things only with the next request, such as catching up after
	// a recovery or electing a leader. While it waits for these, the runner reads items.
	Nudge bool
	// CoordinatorMayBlock: the course lets a coordinator wait for a vote without a time limit.
	CoordinatorMayBlock bool
	// Render returns the table that a row of the test set asks for, from the state at that row. Optional.
	Render func(now *record.Set, p testset.Print) string
	// KeepState: a set continues with the state of the previous one, without a reset.
	KeepState bool
	// KeptSets are all sets that share that state. The warm-up of a mid-flight set leaves their items alone.
	KeptSets []testset.Set
	// Started is the start of the run. All recorded times are relative to it.
	Started time.Time
	// Elsewhere, when set, returns why nodes can have told each other something that does not
	// pass their links, or "".
	Elsewhere func() string
	// KeepGoing: run every set to its end, also on nodes on which no set can pass; see
	// ObstacleError.
	KeepGoing bool
	// StaysStuck, when set, reports whether the bank has failed another set without coming to rest.
	// A set that is stuck too does not repeat its waits then. It is called concurrently.
	StaysStuck func() bool
	// KnownWrong, when set, reports whether the bank has failed another set in a way that no delay explains.
	// A cluster that finds no leader is then waited for only once. It is called concurrently.
	KnownWrong func() bool
	// StuckAfter is how long a bank that does not go on is watched; 0 means 45 s.
	StuckAfter time.Duration
	// FoundStuck, when set, reports whether that has proved another set stuck. It is short then. It is called
	// concurrently.
	FoundStuck func() bool
	// Hasty: the run only looks for a smaller set on which a stuck bank is stuck. Deadlines, waits and watches last a few
	// seconds, so a failure proves nothing.
	Hasty bool
	// TraceLimit: nodes that can record what they do are asked to in sets of up to this many
	// commands. Such a set has a trace, also without these nodes. 0: no set.
	TraceLimit int
	// Schema knows the messages between the nodes; nil: only what the nodes say about them.
	Schema *schema.Schema
	// Progress, if not nil, is called with a short text at each step.
	Progress func(string)
	// Notice, if not nil, is called with a sentence that the user should read now.
	Notice func(string)
}

// NodesError reports that nodes could not be reached or configured, so that no set can run.
type NodesError struct{ err error }

func (e *NodesError) Error() string { return e.err.Error() }
func (e *NodesError) Unwrap() error { return e.err }

// Runner runs sets on a bank, one after the other.
type Runner struct {
	opt       Options
	topology  *topology.Topology
	session   *session.Session
	control   *control.Bank
	lockHolds lockHolds
	// cluster is the position of each node's cluster in the topology.
	cluster map[string]int
	nodes   []string // ids in topology order
	epoch   uint64
	hash    uint64
	live    map[string]bool
	// cuts are those of P, and cutOff the nodes that F has cut off.
	cuts   partition.Cuts
	cutOff map[string]bool
	ran    bool // a set has run, so that there is state to keep
	// backlogged is the result of Backlogged.
	backlogged bool
	// idleReported: a node has reported Status.quiet, so the nodes implement it.
	idleReported bool
	// open contains the calls with an unknown outcome: of the current set, and with
	// KeepState of earlier ones too.
	open []openCall
	// loggedCommands is the number of commands, by cluster, that are still in the nodes' logs.
	loggedCommands []int64
	// knownLogs has the argument of OmitLogs.
	knownLogs map[string]uint64
	// continued: Continue has run a command other than a read.
	continued bool
	// borrowed is record.Set.Borrowed for the next set, if balances are kept.
	borrowed map[int64]int64
	// kept follows the balances from set to set, for KeepState.
	kept replicas.History
	// back are the live nodes that came back and whose cluster has committed nothing since. With
	// Options.Nudge they may catch up only with the next transfer.
	back  map[string]comeback
	moved whereabouts
	// history has the valid transfers since the last reset or PrintReshard, without those of the
	// commands that are running.
	history []record.Transferred
	// wantsRoster: a node has asked to be told who is live.
	wantsRoster *atomic.Bool
	// electsAny: further resets have not made the first live nodes lead, so they are not tried again.
	electsAny bool
	// keepsLeading: a wait for nodes to notice that their majority is gone has timed out.
	keepsLeading bool
	// killed and frozen are the nodes that mid-flight commands have stopped. Killed ones are in
	// ended too.
	killed, frozen map[string]bool
	// ended are the processes whose end was reported.
	ended   map[string]bool
	noticed bool // that no cluster has had a leader yet
	// silenceLimit: if the bank answers no command of a set for this time, the others are not
	// sent, since each would wait for its deadline.
	silenceLimit time.Duration
	// untraced are the nodes that do not record events.
	untraced map[string]bool
	// linked: the nodes use their links. linksWork: they have elected leaders with them.
	linked, linksWork bool
	passes            []trace.Pass // of the last set
	unlinked          string       // why the links were removed
	// forwarding are the links on which the present set relies, or nil. refused: they have missed a port of its nodes.
	forwarding atomic.Pointer[links.Links]
	refused    bool
}

// comeback is a node that came back. waived: it did not catch up when its cluster was read, so it is
// not waited for as long as it has applied the same index.
type comeback struct {
	applied uint64
	waived  bool
}

// openCall is a call with an unknown outcome, which is to be resolved.
type openCall struct {
	client  *session.Session // nil for that of the runner
	request session.Request
	cluster int
	call    int // index in Calls of the current set; -1 for a call of an earlier set
	carried int // index in Carried of the current set, or -1
	was     record.Call
	watched bool // its coordinator has had a whole watch to decide it
}

// New returns a runner. The nodes need not be configured.
func New(opt Options) (*Runner, error) {
	opt.Order = cmp.Or(opt.Order, record.OrderConflict)
	opt.Fault = cmp.Or(opt.Fault, record.FaultPause)
	opt.Deadline = cmp.Or(opt.Deadline, DefaultDeadline)
	if opt.Hasty {
		opt.Deadline = opt.Deadline * 2 / 5
		opt.StuckAfter = opt.Deadline
	}
	opt.Outstanding = cmp.Or(opt.Outstanding, DefaultOutstanding)
	if opt.Progress == nil {
		opt.Progress = func(string) {}
	}
	if opt.Notice == nil {
		opt.Notice = func(string) {}
	}
	switch {
	case !slices.Contains([]string{record.OrderConflict, record.OrderFree, record.OrderSerial}, opt.Order):
		return nil, fmt.Errorf("order %q: want %s, %s or %s", opt.Order, record.OrderConflict, record.OrderFree, record.OrderSerial)
	case !slices.Contains([]string{record.FaultPause, record.FaultKill, record.FaultPartition}, opt.Fault):
		return nil, fmt.Errorf("fault %q: want %s, %s or %s", opt.Fault, record.FaultPause, record.FaultKill, record.FaultPartition)
	case opt.Fault == record.FaultKill && opt.Processes == nil:
		return nil, errors.New("--attach cannot kill nodes, since it did not start them: use --fault pause")
	}
	s, err := session.New(opt.Nodes)
	if err != nil {
		return nil, err
	}
	opt.Schema = cmp.Or(opt.Schema, new(schema.Schema))
	t := opt.Nodes.Topology()
	r := &Runner{opt: opt, topology: t, session: s, cluster: map[string]int{}, live: map[string]bool{}, cutOff: map[string]bool{}, ended: map[string]bool{}, back: map[string]comeback{}, untraced: map[string]bool{},
		killed: map[string]bool{}, frozen: map[string]bool{}, borrowed: map[int64]int64{},
		silenceLimit: max(silenceLimit, 6*opt.Deadline)}
	r.control = &control.Bank{Topology: t, Node: opt.Nodes.Control, Told: r.told, Limits: opt.Limits, StatusTimeout: statusTimeout}
	opt.Nodes.OnUnserved = r.control.Unserved
	r.wantsRoster = &r.control.WantsRoster
	for c, cl := range t.Clusters {
		for _, n := range cl.Nodes {
			r.cluster[n.ID] = c
			r.nodes = append(r.nodes, n.ID)
		}
	}
	return r, nil
}

// RunSet runs a set. The error is a *NodesError or an *ObstacleError; the result is then
// incomplete. All other problems are listed in the Problems of the result. If ctx ends, the
// outcome of unfinished commands is unknown, and the state of the nodes is still collected.
func (r *Runner) RunSet(ctx context.Context, set testset.Set) (record.Set, error) {
	return r.runForwarded(ctx, set)
}

// runSet is one try of RunSet.
func (r *Runner) runSet(ctx context.Context, set testset.Set) (record.Set, error) {
	res := record.Set{Set: set, Topology: r.topology, Started: r.now(), Order: r.opt.Order, Fault: r.opt.Fault, Deadline: r.opt.Deadline}
	res.Live = r.nodesWhere(func(id string) bool { return set.StartsLive(id) })
	run := r.newSetRun(&res)
	run.grant()
	if logs, ok := r.opt.Processes.(errorLogs); ok {
		run.loggedError = logs.LoggedErrors()
	}
	err := run.start(ctx)
	if err == nil {
		run.checkLeaders(ctx)
		run.recordEvents(ctx, r.nodes, true)
		run.askContacts()
		run.commands(ctx)
		run.addUnimplemented()
	}
	if err == nil && ctx.Err() == nil && !run.cut() {
		run.settleAndAudit(ctx)
	}
	if ctx.Err() != nil {
		run.problem(record.Problem{Kind: record.Stopped}, "interrupted")
	}
	run.recordHealth()
	defer turns.Work(ctx)()
	run.seen()
	run.recordExits()
	res.IdleReported = r.idleReported
	run.recordLive()
	// Also after an interrupt, so that the results so far are recorded.
	collectCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), collectTimeout)
	defer cancel()
	r.opt.Progress(fmt.Sprintf("set %d: collecting the state of the nodes", set.Number))
	run.collect(collectCtx)
	if err == nil && ctx.Err() == nil {
		run.checkSupport(ctx)
	}
	run.addSessionViolations()
	run.addExceededLimits()
	res.Busy = speed.Busy(res.OwnCalls())
	res.Ended = r.now()
	run.packTrace(collectCtx)
	r.remember(set.Commands)
	r.ran = true
	r.backlogged = run.waits().Undecided() && r.session.Backlog() > 0
	if nodes, ok := errors.AsType[*NodesError](err); ok {
		p := record.Problem{Kind: record.Stopped}
		if failedWith(nodes.err, codes.Unimplemented) {
			p.Reason = outcome.NotImplemented
		}
		err = &NodesError{run.withExit(nodes.err)}
		run.problem(p, "%v", err)
		return res, err
	}
	if run.obstacle != "" {
		return res, &ObstacleError{run.obstacle, run.cut()}
	}
	return res, nil
}

func (s *setRun) settleAndAudit(ctx context.Context) {
	if s.opt.Hasty && s.waits().Halted() {
		return // the bank is stuck, and such a run looks for nothing else
	}
	s.opt.Progress(fmt.Sprintf("set %d: waiting until the nodes are idle", s.res.Set.Number))
	s.settle(ctx)
	s.recordEvents(ctx, s.nodes, false)
	s.audit(ctx)
	s.watchSilent(ctx)
	if s.pardon(ctx) { // a node that was slow to answer gets the same time as the others
		s.awaitIdle(ctx, stallAtEnd)
	}
}

// recordLive records which nodes are live, and which clusters have a quorum.
func (s *setRun) recordLive() {
	s.res.LiveAtEnd = s.nodesWhere(func(id string) bool { return s.live[id] })
	s.res.QuorumAtEnd = s.clusterIDs(s.clustersWhere(s.quorum)...)
}

// setRun is the execution of one set.
type setRun struct {
	*Runner
	failedSome  bool // a node was failed, or not live from the start
	res         *record.Set
	isMidflight bool // the set has such commands
	waitState   waitState
	teller      waitTeller
	watches     atomic.Int32 // calls of watchProgress that have not returned
	// obstacle is why no set can pass on these nodes, or "".
	obstacle  string
	transfers bool // nodes execute transfers
	// recordings are the events that nodes have recorded, and passed is what passed their links.
	recordings []trace.Recording
	passed     links.Recording
	// watching is held during the watch of a command.
	watching *semaphore.Weighted
	// checkedCalls is the number of calls when the bank was last idle. blockedCalls has the positions of the transfers
	// among them that the bank could not finish then.
	checkedCalls int
	blockedCalls []int
	// served counts the transfers that the bank has committed.
	served atomic.Int64
	// uses counts the commands of the batch by item, on its first call.
	uses func() map[int64]int
	// loggedError is nil if the nodes have no logs here.
	loggedError func(id string) string
	// stepped: the set has come to its first mid-flight command.
	stepped bool
	// due is when the next batch could have begun, if paxbank waited for nothing.
	due time.Duration
	// routes has those of the commands so far.
	routes []route
	// asking are the reads of askForElection.
	asking sync.WaitGroup
	// misled are the clusters whose clients ask a deposed leader first, until the next fault command.
	misled []int
	// deposed are the leaders, by cluster, before the cuts of the present fault command.
	deposed []string
}

func (r *Runner) newSetRun(res *record.Set) *setRun {
	return &setRun{
		Runner: r, res: res, isMidflight: res.Set.Midflight(),
		due:      r.now(),
		watching: semaphore.NewWeighted(1),
		uses:     func() map[int64]int { return nil },
	}
}

func (r *Runner) now() time.Duration { return stamp.Since(r.opt.Started) }

// problem records why the set was not executed as specified. The text of p is formatted
// from the other arguments.
func (s *setRun) problem(p record.Problem, format string, args ...any) {
	p.Text = clipText(fmt.Sprintf(format, args...))
	if !slices.ContainsFunc(s.res.Problems, func(known record.Problem) bool { return known.Text == p.Text && known.Kind == p.Kind }) {
		s.res.Problems = append(s.res.Problems, p)
	}
}

// addUnimplemented records the calls that the commands need and nodes do not implement.
func (s *setRun) addUnimplemented() {
	for _, call := range []string{"Submit", "Read"} {
		if ids := s.opt.Nodes.Support(call, s.nodes).Unimplemented; len(ids) > 0 {
			s.problem(record.Problem{Kind: record.Unimplemented, Nodes: ids}, "%s is not implemented by %s", call, strings.Join(ids, " "))
		}
	}
}

// note records an event that is information only.
func (s *setRun) note(line int, format string, args ...any) {
	s.event(record.Event{Line: line, Kind: record.Noted, Text: fmt.Sprintf(format, args...)})
}

// executed records what a fault command did, and to which nodes.
func (s *setRun) executed(c testset.Command, nodes []string, what string) {
	s.event(record.Event{Line: c.Line, Kind: record.EventOf(c.Kind), Nodes: nodes, Text: c.Text + ": " + what})

	var clusters []string
	for _, id := range nodes {
		clusters = append(clusters, s.topology.Clusters[s.cluster[id]].ID)
	}
	s.teller.noteFault(withLine(&c), clusters)
}

func (s *setRun) event(e record.Event) {
	e.At, e.Text = s.now(), clipText(e.Text)
	s.res.Events = append(s.res.Events, e)
}

// nodesWhere returns the nodes that meet a condition, in topology order.
func (r *Runner) nodesWhere(meets func(id string) bool) (ids []string) {
	for _, id := range r.nodes {
		if meets(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// clustersWhere returns the positions of the clusters that meet a condition.
func (r *Runner) clustersWhere(meets func(cluster int) bool) (clusters []int) {
	for c := range r.topology.Clusters {
		if meets(c) {
			clusters = append(clusters, c)
		}
	}
	return clusters
}

func (r *Runner) clusterIDs(clusters ...int) (ids []string) {
	for _, c := range clusters {
		ids = append(ids, r.topology.Clusters[c].ID)
	}
	return ids
}

// quorum reports whether a live node of the cluster reaches a majority of its nodes.
func (r *Runner) quorum(cluster int) bool {
	hubs, _ := r.hubs(cluster)
	return len(hubs) > 0
}

func (r *Runner) liveIn(cluster int) []string {
	return r.nodesWhere(func(id string) bool { return r.cluster[id] == cluster && r.live[id] })
}

// allQuorum reports whether every cluster has a majority.
func (r *Runner) allQuorum() bool {
	return len(r.clustersWhere(r.quorum)) == len(r.topology.Clusters)
}

// responding returns the live nodes of a cluster that can be waited for. Nodes whose process
// exited and unresponsive nodes are excluded; they have been reported.
func (s *setRun) responding(cluster int) []string {
	return slices.DeleteFunc(s.liveIn(cluster), func(id string) bool { return s.ended[id] || !s.waits().AwaitsNode(id) })
}

// quorumResponding reports whether a majority of a cluster's nodes can be waited for.
func (s *setRun) quorumResponding(cluster int) bool {
	responding := s.responding(cluster)
	_, view := s.look(cluster, func(id string) bool { return slices.Contains(responding, id) })
	return len(view.Hubs) > 0
}

// recordExits records the processes that exited without being killed by the runner.
func (s *setRun) recordExits() {
	if s.opt.Processes == nil {
		return
	}
	ended := s.opt.Processes.Ended()
	for _, id := range slices.Sorted(maps.Keys(ended)) {
		if !s.ended[id] {
			s.ended[id] = true
			if s.res.Crashed == nil {
				s.res.Crashed = map[string]string{}
			}
			s.res.Crashed[id] = ended[id]
			s.note(0, "the process of node %s exited unexpectedly (%s)", id, ended[id])
		}
	}
}
