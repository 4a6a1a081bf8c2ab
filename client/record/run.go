package record

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/support/textfmt"
	"paxbank/internal/topology"
)

// Run is one run of one test set.
type Run struct {
	TestSet  string // file name as given
	Started  time.Time
	Topology *topology.Topology // of the first set
	// Order and Fault are how the sets were run; "" is the runner's default.
	Order, Fault string
	// Parts has the value of each flag for the bank and the rules that can change a result, also if a file or a default
	// has chosen it. It is nil in the records of releases up to 0.12.0.
	Parts map[string]string
	// TLS says that the nodes were called with mutual TLS.
	TLS bool
	// Bank names what was run, for people: "./my-node (paxbank.yaml)".
	Bank string
	// Course is the name or the file of the course, or "".
	Course string
	// NodeCmd started the nodes; Args are the client's command line.
	NodeCmd string
	Args    []string
	// Again are the arguments that run this test set again with the same program and setting, or nil. Releases up to
	// 0.12.0 stored none.
	Again   []string
	Host    string // operating system and processor
	Commit  string // of the client
	Version string // of the client; releases up to 0.9.0 stored none
	// Containment describes what contained the nodes, or that nothing did; "" when it
	// is not known.
	Containment string
	Sets        []Set
	// NotRun are the planned sets that the run did not get to, or not yet.
	NotRun []NotRun
	// CutOff says that the history stops before the end of the run, so that more sets may be missing than NotRun has.
	CutOff bool
	// Interrupted: by the user.
	Interrupted bool
	// NodesFailed is the reason when nodes could not be started or reached.
	NodesFailed string
	// Error is any other reason why the run did not come to its end, such as a mistake in its files or a full disk.
	Error string
	// Ahead has the attempts that sets of NotRun had ahead of their turn, by the number of the set.
	Ahead map[int][]Attempt
}

// EndedBadly reports whether something other than the verdict of a set keeps the run from passing.
func (r *Run) EndedBadly() bool {
	return r.CutOff || r.Interrupted || r.NodesFailed != "" || r.Error != ""
}

// NotRun is a set that was planned and not run.
type NotRun struct {
	Set      int     `json:"set"`
	MaxScore float64 `json:"max_score"`
}

// MarkAsRun takes the set with some number out of NotRun.
func (r *Run) MarkAsRun(set int) {
	others := slices.DeleteFunc(slices.Clone(r.NotRun), func(planned NotRun) bool { return planned.Set == set })
	r.NotRun = append([]NotRun(nil), others...) // nil if none is left
}

// Set is one executed set. Times are offsets from the start of the run.
//
// The fields without a JSON name are converted by setLine, stored in lines of their own, or not stored.
type Set struct {
	Set      testset.Set        `json:"-"`
	Topology *topology.Topology `json:"-"`

	// How it was run.
	Order    string        `json:"order,omitzero"`
	Fault    string        `json:"fault,omitzero"`
	Deadline time.Duration `json:"-"` // of a command
	// Semantics that the implementation may have, strict or course; "" is strict. Only
	// checks use it.
	Semantics string `json:"semantics,omitzero"`
	// Rules of the course, which refine the semantics course.
	Rules outcome.Rules `json:"rules,omitzero"`
	Inherited
	// StepDivisor, if above 1, divides the limits of the judge's searches, to test what follows if they run out of steps.
	StepDivisor int `json:"-"`

	// What happened.
	Started, Ended time.Duration `json:"-"`
	Busy           time.Duration `json:"-"` // with any command in flight or held
	Calls          []Call        `json:"-"`
	Events         []Event       `json:"-"`
	Reshards       []Reshard     `json:"-"` // one for each PrintReshard that was executed
	// Live are the nodes live at the start, LiveAtEnd those live after the last fault
	// command, and QuorumAtEnd the clusters that then have a majority of live nodes.
	Live        []string `json:"live,omitzero"`
	LiveAtEnd   []string `json:"live_at_end,omitzero"`
	QuorumAtEnd []string `json:"quorum,omitzero"`
	// Leaders are the nodes that reported before the first command that they lead.
	Leaders []string `json:"leaders,omitzero"`
	// Crashed are the nodes whose process ended by itself, with how.
	Crashed map[string]string `json:"crashed,omitzero"`
	// Crashes have the exceptions of those that paxbank saw end, and of a console's processes.
	Crashes []Crash `json:"crashes,omitzero"`
	// Exception quotes one that a node has printed during the set, as in `n2 printed "KeyError: 7"`. It is only a hint.
	Exception string `json:"exception,omitzero"`
	// Stall is what paxbank saw when the bank made no progress. It is nil if every stall of the set has ended.
	Stall *Stall `json:"stall,omitzero"`
	// SlowStall says that the nodes answered slowly during a stall, so that it lasted without counting as stuck.
	SlowStall bool `json:"slow_stall,omitzero"`
	// Violations are what nodes answered or did against the contract.
	Violations []outcome.Violation `json:"violations,omitzero"`

	// Console is what the submission's own console showed, if the set was run with that. There
	// are no calls then, and what it did not show is not known.
	Console *Console `json:"console,omitzero"`

	// Midflight is set if mid-flight commands were executed.
	Midflight *Midflight `json:"midflight,omitzero"`

	// What the nodes reported afterwards.
	Nodes []Node `json:"-"` // topology order
	Views []View `json:"-"`
	// NoViews: no node offers its views, so there is nothing to count.
	NoViews  bool      `json:"no_views,omitzero"`
	LockHold Histogram `json:"lock_hold,omitzero"`
	// IdleReported: a node reported Status.quiet, so everything that was waited for
	// before each fault command was on disk.
	IdleReported bool `json:"quiet_offered,omitzero"`
	// NoLockReported: no node has counted a lock in its Status since the last reset, so an idle bank may still hold some.
	NoLockReported bool `json:"no_lock_reported,omitzero"`
	// FreeItems are the items that paxbank has found unlocked after their lock had been excused, in the order of time.
	FreeItems []freeItem `json:"free_items,omitzero"`
	// Enforcement says whether failed nodes were really out of reach; nil if none failed.
	Enforcement *Enforcement `json:"enforcement,omitzero"`
	// Unseen is why nodes may have told each other something that Call.Reached does not count.
	Unseen string `json:"unseen,omitzero"`
	// SocketsUnknown says that this is only because the operating system does not list the connections of the nodes.
	SocketsUnknown bool `json:"sockets_unknown,omitzero"`
	// Audit are the items that were read back at the end, ascending.
	Audit []AuditRead `json:"-"`

	// Tables are those that Set.Prints ask for, as they were printed at that point. Those that are missing
	// show the end of the set.
	Tables []string `json:"tables,omitzero"`

	// Trace is the set's trace, packed by package trace; nil if none was recorded. It has a
	// file of its own and is not part of the history: no check depends on it.
	Trace []byte `json:"-"`

	// Delay is what messages between the nodes were to take, as --delay gives it. Undelayed says why they may not have.
	Delay     string `json:"delay,omitzero"`
	Undelayed string `json:"undelayed,omitzero"`

	// Overlapped: other copies of the bank were starting or running meanwhile, which slows it down.
	Overlapped bool `json:"overlapped,omitzero"`

	// Failovers are in the order in which they began.
	Failovers []failover `json:"failovers,omitzero"`
	// HealthKnown says that Call.Hindered and Failovers were recorded. That needs a bank that reports its leaders.
	HealthKnown bool `json:"health_known,omitzero"`

	// BadReplays are sentences on the earlier sets that went wrong when they ran again for this attempt, with kept balances.
	BadReplays []string `json:"bad_replays,omitzero"`
	// FailedInReplay are the numbers of those among them that had not failed before, and did then.
	FailedInReplay []int `json:"failed_in_replay,omitzero"`
	// Earlier are the attempts of this set that do not count. This record is that of the next one.
	Earlier []Attempt `json:"earlier_tries,omitzero"`

	// What is missing.
	//
	// Problems kept the set from running as written: a wait that timed out, a node that
	// could not be restarted. What depends on them is unknown.
	Problems []Problem `json:"-"`
	// Unsteady are clusters that had lately been slow or without a leader when the wait at the end of the set timed out.
	Unsteady []string `json:"-"`
	// Skipped: by the user (--step).
	Skipped bool `json:"-"`
	// Unfinished is the reason when the set did not run to its end, so that nothing can
	// be concluded from what is missing. The caller of the runner sets it.
	Unfinished string `json:"unfinished,omitzero"`
	// EndedBy is set if that reason is neither the bank nor paxbank's handling of it.
	EndedBy Interruption `json:"ended_by,omitzero"`
	// LeftOut is the number of commands that were not run, because the set had already lost all its points. Set.Commands
	// has only those before.
	LeftOut int `json:"left_out,omitzero"`
	// Obstacle is why no set can pass on these nodes, such as a call that none of them
	// implements. The rest of the set was left out.
	Obstacle string `json:"obstacle,omitzero"`
}

// StartBalance returns the balance of an item at the start of the set.
func (s *Set) StartBalance(item int64) int64 { return s.BalanceIn(s.StartBalances, item) }

// BalanceIn returns the balance of an item, given those that differ from the initial ones.
func (s *Set) BalanceIn(modified map[int64]int64, item int64) int64 {
	if b, listed := modified[item]; listed {
		return b
	}
	return s.Topology.Balance(item)
}

// HasProblem reports whether the set has a problem of some kind, such as a wait for a leader that timed out.
func (s *Set) HasProblem(kind ProblemKind) bool {
	return slices.ContainsFunc(s.Problems, func(p Problem) bool { return p.Kind == kind })
}

// ResetFailed reports whether the reset after the set has failed, or has left balances behind.
func (s *Set) ResetFailed() bool {
	return s.HasProblem(NotReset) || slices.ContainsFunc(s.Violations, outcome.Violation.IsOfReset)
}

// Enforcement says whether the failure of nodes was enforced, or only requested from them.
type Enforcement struct {
	Enforced bool   `json:"enforced"`
	Why      string `json:"why,omitzero"` // it was not
	// Cut: it is not known to be enforced although the links were cut, since the nodes may have other connections.
	Cut bool `json:"cut,omitzero"`
}

// Attempt is one execution of a set that was judged, and executed again.
type Attempt struct {
	// Contention is how many times longer than alone a computation took right afterwards.
	Contention float64 `json:"contention"`
	Verdict    string  `json:"verdict"` // pass only with a Reason
	// Overlapped: other sets of the run were executed at the same time.
	Overlapped bool `json:"overlapped,omitzero"`
	// Found is what did not pass, the most important first.
	Found []Found `json:"found,omitzero"`
	// Set is what happened. It has a run directory of its own, and is nil in a run that was read.
	Set *Set `json:"-"`
	// Reason says in fixed words why it does not count, as in "before its console was calibrated". With "" it did not
	// pass while the processors were busy, and that alone can be the reason. Package judge decides that.
	Reason string `json:"reason,omitzero"`
}

// RefusedOnce is the Reason of an attempt that has failed only by refusals, on a machine that was not busy.
const RefusedOnce = "by a refusal that may have been chance"

// Doubtful reports whether a rare mistake of the bank could look like the attempt.
func (t Attempt) Doubtful() bool { return t.Reason == "" || t.Verdict == "fail" }

// Found is a mistake that an attempt seemed to show. The JSON names are those of a cause in
// summary.json.
type Found struct {
	Title    string `json:"title"` // without items and lines
	Line     int    `json:"line,omitzero"`
	Command  string `json:"command,omitzero"`
	Evidence string `json:"evidence,omitzero"`
}

// CallKind says what a call asks of the bank. The values are stored, and are the words that reports use.
type CallKind string

// The kinds of calls.
const (
	IntraCall CallKind = "intra" // a transfer within one cluster
	CrossCall CallKind = "cross" // a transfer from one cluster to another
	ReadCall  CallKind = "read"
	MoveCall  CallKind = "move"
)

// Call is one command and what the bank answered.
type Call struct {
	Command testset.Command
	outcome.Reply
	Batch int // from 1 within the set
	Kind  CallKind
	// ClientID and Timestamp name a transfer in logs and timelines.
	ClientID   outcome.ClientID
	Timestamp  uint64
	Start, End time.Duration
	// Held is for how long the command was due, and waited for a failover before it was sent.
	Held time.Duration
	// Hindered: one of its clusters lacked a leader or a connected majority, at some time from when it was due until its
	// answer. So are all calls of a mid-flight set, whose commands set their pace.
	Hindered bool
	// Resolved: the outcome was unknown first and came from Resolve, at ResolvedAt.
	Resolved bool
	// Disturbed: it was refused, and the watch could not tell whether the bank is stuck.
	Disturbed bool
	// Errored: the outcome was unknown because nodes answered with a gRPC error, which Message quotes.
	Errored bool
	// Decided: the coordinator has told no outcome, but its log shows a decision, or nothing shows that it has none.
	Decided    bool
	ResolvedAt time.Duration
	// Asked is the node that got a request whose outcome was not known at once. Node may have answered only Resolve, or a
	// later send.
	Asked string
	// Reached is how many nodes of the sender's cluster can have known of a transfer, and told
	// so, when it was answered, up to a majority. The node that answered counts. 0 if that was
	// not observed.
	Reached int
	// Index and PeerIndex are where the answer placed a committed transfer in the logs of the sender's
	// and of the receiver's cluster; 0 if it did not say.
	Index, PeerIndex uint64
	// FirstRefusal is the refusal after which the command was sent again as a new request, or "" if it was not.
	// FirstRefusalAt is when it came.
	FirstRefusal   outcome.Outcome
	FirstRefusalAt time.Duration
}

// WhyNotSent returns a text such as "not sent: the set had already failed", or "" if the call was sent.
func (c *Call) WhyNotSent() string {
	return textfmt.If(c.Attempts == 0, "%s", c.Message)
}

// Withhold notes that paxbank has not sent a call, because the bank had stopped answering or the set was lost.
func (c *Call) Withhold(why string) { c.Reason, c.Message = outcome.Withheld, "not sent: "+why }

// Withheld reports whether the call is such a one. Its outcome is then no answer of the bank.
func (c *Call) Withheld() bool { return c.Attempts == 0 && c.Reason == outcome.Withheld }

// Latency is the time from the first send to the answer.
func (c *Call) Latency() time.Duration { return c.End - c.Start }

// SinceDue is the time from when the command was due until its first result. All figures use it, and deadlines use
// Latency.
func (c *Call) SinceDue() time.Duration { return c.Held + c.AtFirstResult().Latency() }

// Event is something that happened between transfers and reads: a fault command, a
// reset, a process that ended.
type Event struct {
	At   time.Duration
	Line int // of the test set; 0 when it belongs to none
	Kind EventKind
	// Nodes that a fault command failed or recovered, in topology order; none when it
	// changed nothing.
	Nodes []string
	Text  string // for people
	// Omission is set if a mid-flight command did nothing.
	Omission Omission
}

// EventKind says what an Event is about.
type EventKind string

// The kinds. Every executed fault command, and every PrintReshard, has one event of its kind.
const (
	Failed       EventKind = "fail"        // F
	Recovered    EventKind = "recover"     // R
	LeaderFailed EventKind = "leader_fail" // LF
	Partitioned  EventKind = "partition"   // P
	Healed       EventKind = "heal"        // H
	Resharded    EventKind = "reshard"     // PrintReshard
	Noted        EventKind = "note"        // anything else, for people only
)

// EventOf returns the kind of event of a fault command.
func EventOf(command testset.Kind) EventKind { return EventKind(command.String()) }

// Problem is something that kept the set from running as written. Kind, Clusters and Nodes
// say what depends on it.
type Problem struct {
	Kind   ProblemKind    `json:"kind,omitzero"` // absent in files of older programs
	Reason outcome.Reason `json:"reason,omitzero"`
	// Clusters and Nodes are those concerned, in topology order.
	Clusters []string `json:"clusters,omitzero"`
	Nodes    []string `json:"nodes,omitzero"`
	// Watched is, with NoLeader, NoAnswer, NotIdle and NotCaughtUp, for how long connected majorities then made no progress while
	// their nodes answered at once. The machine is no excuse if it is set.
	Watched Duration `json:"watched_us,omitzero"`
	// Inconclusive: the wait was too short to tell a slow bank from a stuck one. Unless another problem has Watched, what
	// is merely unfinished fails no check.
	Inconclusive bool `json:"inconclusive,omitzero"`
	// Disturbed: a watch or wait has ended without a result, because the nodes were slow to answer or still made progress.
	Disturbed bool   `json:"disturbed,omitzero"`
	Text      string `json:"text"` // for people
	// Line is, with the reason NoDecision or with Answer, the line of the command in the test set.
	Line int `json:"line,omitzero"`
	// Hidden is, with the reason NoDecision, true if nothing shows whether the coordinator has decided.
	Hidden bool `json:"hidden,omitzero"`
	// Answer is, with NoAnswer, the refusal that the bank gave each time. It is "" if the bank gave no answer.
	Answer outcome.Outcome `json:"answer,omitzero"`
	// Logged is, with Watched, a sentence with an error that one of the nodes has printed during the set.
	Logged string `json:"logged,omitzero"`
	// GuessedKind is set in a file that has no Kind. It is enough to name a cause, but not to change a verdict.
	GuessedKind ProblemKind `json:"-"`
}

// LikelyKind returns what was missing, or else the guess.
func (p *Problem) LikelyKind() ProblemKind { return cmp.Or(p.Kind, p.GuessedKind) }

// QuoteError returns the value of Logged for an error of a node. The first quotation mark begins the node's own words.
func QuoteError(node, text string) string { return node + ` printed "` + text + `"` }

// LoggedError returns the text that QuoteError has got, or "".
func (p *Problem) LoggedError() string {
	_, quoted, _ := strings.Cut(p.Logged, `"`)
	return strings.TrimSuffix(quoted, `"`)
}

// ProblemKind says what was missing.
type ProblemKind string

// The kinds. The first five are waits that timed out.
const (
	// NoLeader: Clusters have a majority of live nodes, and none of these became leader.
	NoLeader ProblemKind = "leader"
	// NotIdle: before a fault command the live nodes of Clusters had not all applied
	// everything, or had unfinished transactions.
	NotIdle ProblemKind = "idle"
	// NotIdleAtEnd is the same at the end of the set.
	NotIdleAtEnd ProblemKind = "idle_at_end"
	// NotCaughtUp: Nodes had not applied what their cluster had committed.
	NotCaughtUp ProblemKind = "catch_up"
	// NoStepDown: Nodes, of clusters without a majority, still reported a leader.
	NoStepDown ProblemKind = "step_down"
	// NoAnswer: Clusters have connected majorities and leaders, and were watched not to execute a request.
	NoAnswer ProblemKind = "answer"
	// NotExecuted: a fault command, or a part of it, was not executed on Nodes.
	NotExecuted ProblemKind = "fault"
	// Survived: the address of one of Nodes still answered after a kill.
	Survived ProblemKind = "survived"
	// NoState: what Nodes hold at the end is not known, or not completely.
	NoState ProblemKind = "state"
	// NoPrompt: the program did not ask for the next command in time.
	NoPrompt ProblemKind = "prompt"
	// Unimplemented: Nodes do not implement a call of Bank that the set needs.
	Unimplemented ProblemKind = "unimplemented"
	// NotReset: the nodes did not answer the reset after the set.
	NotReset ProblemKind = "reset"
	// Stopped: the set was interrupted, or the nodes could not be used.
	Stopped ProblemKind = "stopped"
)

// AuditRead is a read that the runner itself sent to the bank at the end of a set,
// to compare the answer with the balances that nodes report. It counts in no
// measurement.
type AuditRead struct {
	Item int64
	outcome.Reply
	// ByBank: the bank itself has answered. An adapter takes the balance that its node has stored. Releases up to 0.9.0
	// did not record the difference.
	ByBank bool
}

// DownBalances returns Set.Down. had returns what a node had of an item after the set before.
func DownBalances(set *testset.Set, t *topology.Topology, had func(node string, item int64) (balance int64, known bool)) map[string]map[int64]int64 {
	down := map[string]map[int64]int64{}
	for c, cluster := range t.Clusters {
		for _, n := range cluster.Nodes {
			if set.StartsLive(n.ID) {
				continue
			}
			down[n.ID] = map[int64]int64{}
			for i := range set.Commands {
				for _, item := range []int64{set.Commands[i].From, set.Commands[i].To} {
					if owner, exists := t.Items.Cluster(item); !exists || owner != c {
						continue
					}
					if balance, known := had(n.ID, item); known {
						down[n.ID][item] = balance
					}
				}
			}
		}
	}
	return down
}
