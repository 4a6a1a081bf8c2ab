package bench

import (
	"encoding/json"
	"time"

	"paxbank/client/input/setting"
)

// Schema identifies the format of the JSON output. It changes when a field is renamed or
// changes its meaning.
const Schema = "paxbank.bench/1"

// Verdicts of a run.
const (
	Pass    = "pass"
	Fail    = "fail"    // a check found something wrong
	Unknown = "unknown" // a check could not be determined
	Void    = "void"    // all checks passed, but the rates do not measure the workload
)

// Percentiles of a number of values, in the unit in the name of the field. Percentiles that
// the sample is too small for are omitted.
type Percentiles struct {
	Count int64    `json:"count"`
	P50   *float64 `json:"p50,omitempty"`
	P90   *float64 `json:"p90,omitempty"`
	P95   *float64 `json:"p95,omitempty"`
	P99   *float64 `json:"p99,omitempty"`
	P99_9 *float64 `json:"p99_9,omitempty"`
	Max   float64  `json:"max"`
	// Mean is omitted for the hold times of locks, and in the results of earlier releases.
	Mean *float64 `json:"mean,omitempty"`
}

// Counts of operations by outcome. A read that returned a balance is committed.
type Counts struct {
	Committed         int64 `json:"committed"`
	Aborted           int64 `json:"aborted"`
	InsufficientFunds int64 `json:"insufficient_funds"`
	Unavailable       int64 `json:"unavailable"`
	Invalid           int64 `json:"invalid"`
	// Unknown at the deadline of the client.
	Unknown int64 `json:"unknown"`
}

func countsOf(c *[outcomes]int64) Counts {
	return Counts{c[committed], c[aborted], c[insufficientFunds], c[unavailable], c[invalid], c[unknown]}
}

// definite returns the number of definite outcomes.
func (c *Counts) definite() int64 {
	return c.Committed + c.Aborted + c.InsufficientFunds + c.Unavailable + c.Invalid
}

// FaultResult is a fault that was injected during a run.
type FaultResult struct {
	What string `json:"what"` // "fail" or "recover"; "leader lost" in Run.LostLeaders
	Node string `json:"node"`
	// AtSeconds is the time in the measured window at which it had taken effect.
	AtSeconds float64 `json:"at_s"`
	// FirstCommitMillis is the time from then until the first commit of a transfer that
	// was sent afterwards to the node's cluster. It is omitted if there was none.
	FirstCommitMillis *float64 `json:"first_commit_ms,omitempty"`
	// FailoverMillis is the time until the cluster could serve again, if this took its leader or gave it its majority
	// back. With FailoverUnfinished it was cut short, and is a lower bound.
	FailoverMillis     *float64 `json:"failover_ms,omitempty"`
	FailoverUnfinished bool     `json:"failover_unfinished,omitempty"`

	cluster string
}

// Period is a part of a long measured window.
type Period struct {
	FromSeconds   float64      `json:"from_s"`
	CommittedPerS float64      `json:"committed_per_s"`
	LatencyMicros *Percentiles `json:"latency_us,omitempty"` // of operations that committed in the period
}

// Run is one repetition.
type Run struct {
	Verdict  string   `json:"verdict"`
	Problems []string `json:"problems,omitempty"`
	// Advice says what to do about a run that is void.
	Advice string `json:"advice,omitempty"`
	// Hang has what the nodes said and did when the bank hung, as lines for people.
	Hang string `json:"hang,omitempty"`
	// Crash has the exception of a node that has crashed, with its file and line.
	Crash string `json:"crash,omitempty"`
	// Crashed has the node that has ended by itself, with its exit status and its exception. Nothing is then counted.
	Crashed map[string]string `json:"crashed,omitempty"`
	// Seconds of the measured window.
	Seconds float64 `json:"seconds"`
	// The rates are omitted if the run did not pass. Throughput counts all definite
	// outcomes, goodput only committed operations.
	CommittedPerS  *float64          `json:"committed_per_s,omitempty"`
	AbortedPerS    *float64          `json:"aborted_per_s,omitempty"`
	GoodputPerS    *float64          `json:"goodput_per_s,omitempty"`
	ThroughputPerS *float64          `json:"throughput_per_s,omitempty"`
	OfferedPerS    *float64          `json:"offered_per_s,omitempty"` // open loop: started in the window
	Unknown        int64             `json:"unknown"`
	Counts         Counts            `json:"counts"`
	CountsByKind   map[string]Counts `json:"counts_by_kind"`
	// Due are the operations of the window: the sum of Counts and NotStarted.
	Due int64 `json:"due"`
	// NotStarted operations of an open loop were still waiting for a slot when the
	// window ended.
	NotStarted int64 `json:"not_started"`
	// Behind reports that the bank did not keep up with the schedule of an open loop.
	Behind bool `json:"behind_schedule,omitempty"`
	// LatencyGrows reports that it is behind because of a queue.
	LatencyGrows bool `json:"latency_grows,omitempty"`
	// TooShort reports that too few answers came within the window, though no queue grew and no operation was lost.
	TooShort bool `json:"too_short,omitempty"`
	// OtherCPUPercent is the share of the processors that other programs used. It is omitted
	// where they cannot be told from the nodes. Busy reports that it lowers the result.
	OtherCPUPercent *float64 `json:"other_cpu_percent,omitempty"`
	Busy            bool     `json:"machine_busy,omitempty"`
	// Unknown outcomes that were resolved afterwards, including those of the warm-up.
	SettledCommitted int `json:"settled_committed"`
	SettledAborted   int `json:"settled_aborted"`
	Unsettled        int `json:"unsettled"`
	// Latencies of committed operations in microseconds; in an open loop from the
	// intended start.
	LatencyMicros       *Percentiles            `json:"latency_us,omitempty"`
	LatencyMicrosByKind map[string]*Percentiles `json:"latency_us_by_kind,omitempty"`
	// LockHoldMicros are the hold times of locks on all nodes. The values are the upper
	// ends of the nodes' histogram buckets.
	LockHoldMicros *Percentiles `json:"lock_hold_us,omitempty"`
	// CPU time per committed operation: of all nodes and the driver, and of the driver,
	// which is this process. The first is omitted unless the time of all nodes is known.
	CPUMicrosPerCommit       *float64 `json:"cpu_us_per_commit,omitempty"`
	DriverCPUMicrosPerCommit *float64 `json:"driver_cpu_us_per_commit,omitempty"`
	FsyncsPerS               *float64 `json:"fsyncs_per_s,omitempty"`
	// Elections during the measured time, or until a busy node has answered after it; omitted if a process ended, which loses its count.
	Elections *uint64 `json:"elections,omitempty"`
	// The checks of the audit; omitted if they could not be determined.
	MoneyOK       *bool         `json:"money_ok,omitempty"`
	ReplicasEqual *bool         `json:"replicas_equal,omitempty"`
	BalancesOK    *bool         `json:"balances_ok,omitempty"`
	CommitsOK     *bool         `json:"commits_applied,omitempty"`
	Faults        []FaultResult `json:"faults,omitempty"`
	Resharding    *Resharding   `json:"resharding,omitempty"`
	Baseline      *Baseline     `json:"floor,omitempty"`
	// OverTime contains the periods of a long window.
	OverTime []Period `json:"over_time,omitempty"`
	// MissedFaults are the flags of the faults that did not happen.
	MissedFaults []string `json:"missed_faults,omitempty"`
	// LostLeaders are the failovers that no fault has caused.
	LostLeaders []FaultResult `json:"lost_leaders,omitempty"`
	// The commits and the answers of the operations whose clusters served throughout.
	HealthyPerS          *float64     `json:"healthy_per_s,omitempty"`
	HealthyLatencyMicros *Percentiles `json:"healthy_latency_us,omitempty"`
	// LightLoad follows a run that has passed, if the load was left to paxbank.
	LightLoad *lightLoad `json:"light_load,omitempty"`

	record *recorder
	series []Sample
	begun  time.Time
	// cutOff: the network, or a pause of paxbank, has kept a part of the load from the bank.
	cutOff bool
	// oneAtATime: no operation met another one.
	oneAtATime       bool
	fromTopologyFile bool // the bank, and so its initial balance
	reasons          reasons
	lateFaults       []string // sentences
}

// Baseline is the best that the machine could do right before the run.
type Baseline struct {
	// FsyncMicros and FsyncsPerS are for 4 KiB appends with fdatasync to one file.
	FsyncMicros *Percentiles `json:"fsync_us"`
	FsyncsPerS  float64      `json:"fsyncs_per_s"`
	// Files is the number of files that are synced concurrently, one for each node.
	Files           int     `json:"files"`
	FilesFsyncsPerS float64 `json:"files_fsyncs_per_s"`
	// Rates between this process and an echo process: unary calls, messages of a stream,
	// and the transfers in these messages.
	UnaryPerS           float64 `json:"unary_calls_per_s"`
	StreamMessagesPerS  float64 `json:"stream_messages_per_s"`
	StreamTransfersPerS float64 `json:"stream_transfers_per_s"`
	// Share is the rate of the run divided by that of the echo process, with unary calls
	// or streamed transfers like the run. FsyncShare is the same for syncs. They are
	// omitted if the run has no rate, and Share also if it has reads.
	Share      *float64 `json:"share,omitempty"`
	FsyncShare *float64 `json:"fsync_share,omitempty"`
}

// Settings contains all settings of a benchmark.
type Settings struct {
	Preset          string   `json:"preset,omitempty"`
	Mix             string   `json:"mix"`
	Mapping         []string `json:"mapping,omitempty"`
	ReadPercent     float64  `json:"read_percent"`
	CrossPercent    float64  `json:"cross_percent"`
	Skew            float64  `json:"skew"`
	Hot             string   `json:"hot,omitempty"`
	Groups          int      `json:"groups,omitempty"`
	Seed            uint64   `json:"seed"`
	Clients         int      `json:"clients"`
	Inflight        int      `json:"inflight"`
	LoweredFrom     int      `json:"lowered_from,omitempty"` // operations in flight that the bank did not bear
	Loop            string   `json:"loop"`                   // "closed", "open (poisson)" or "open (constant)"
	TargetPerS      float64  `json:"target_per_s,omitempty"`
	Submission      string   `json:"submission"`           // of transfers: "stream" or "unary"
	Reads           string   `json:"reads,omitempty"`      // of reads, if there are any
	ReadLevel       string   `json:"read_level,omitempty"` // unless they are linearisable
	Transactions    int64    `json:"transactions,omitempty"`
	DurationSeconds float64  `json:"duration_s,omitempty"`
	WarmupSeconds   float64  `json:"warmup_s"`
	DeadlineSeconds float64  `json:"deadline_s"`
	Delay           string   `json:"delay,omitempty"` // between the nodes, as --delay takes it
	Clusters        int      `json:"clusters"`
	Nodes           int      `json:"nodes"`
	Items           int64    `json:"items"`
	InitialBalance  int64    `json:"initial_balance"`
	Repeat          int      `json:"repeat"`
	FaultsBy        string   `json:"faults_by,omitempty"`
	Commit          string   `json:"commit,omitempty"`
	Version         string   `json:"version,omitempty"`
	Host            string   `json:"host,omitempty"`
	Program         string   `json:"program,omitempty"`
	Course          string   `json:"course,omitempty"`
	NodeCommand     string   `json:"node_command,omitempty"`
	EarlyRelease    bool     `json:"early_release,omitempty"`
	ClusterIDs      []string `json:"cluster_ids,omitempty"`
	// SharedMachine reports that paxbank has started the nodes on Host.
	SharedMachine bool `json:"shared_machine,omitempty"`
	// Attached reports that the nodes were running already.
	Attached bool `json:"attached,omitempty"`
	// Profiled reports that profiles were taken, which slows down nodes and driver.
	Profiled bool   `json:"profiled,omitempty"`
	Fsync    string `json:"fsync"`
	// Faults are the flags --fail and --recover, by their times.
	Faults         []string `json:"faults,omitempty"`
	ReshardSeconds float64  `json:"reshard_s,omitempty"`
	TLS            bool     `json:"tls,omitempty"`
	// Searched reports that Clients and Inflight are the result of a search for the peak. With a PeakLimit, the
	// throughput is a lower bound of the peak: "load", "deadline", "time", "processor" or "trial".
	Searched  bool   `json:"searched,omitempty"`
	PeakLimit string `json:"peak_limit,omitempty"`
}

// Repetition is the median of a quantity over all runs.
type Repetition struct {
	Runs   int     `json:"runs"`
	Median float64 `json:"median"`
	// Low and High are the ends of the 95 % confidence interval of the median, from order
	// statistics. They are omitted for fewer than six runs.
	Low  *float64 `json:"low,omitempty"`
	High *float64 `json:"high,omitempty"`
}

// Result is the result of a benchmark. Its top level is the run with the median rate, or
// the first one that did not pass.
type Result struct {
	Schema   string    `json:"schema"`
	Started  time.Time `json:"started"`
	Settings Settings  `json:"settings"`
	*Run
	Repeated map[string]Repetition `json:"repeated,omitempty"`
	// Runs are fewer than Settings.Repeat if the benchmark was stopped early.
	Runs []*Run `json:"runs"`
	// Trials are the loads that paxbank tried before it chose that of the runs.
	Trials []triedLoad `json:"trials,omitempty"`
	// Thresholds decide the exit code together with the verdicts of the runs.
	Thresholds []threshold `json:"thresholds,omitempty"`
	// Stopped says what has ended the command early. It then does not pass.
	Stopped string `json:"stopped,omitempty"`
	// NotSaved reports that --save was refused, because the machine was busy. It then does not pass.
	NotSaved bool `json:"not_saved,omitempty"`

	wasRead bool // from its files
	inSweep bool // its directory lies in that of a sweep
}

// MarshalJSON adds what was measured. The verdict at the top is that of the whole benchmark, as on the screen and in the
// exit code.
func (r *Result) MarshalJSON() ([]byte, error) {
	type fields Result
	return json.Marshal(struct {
		*fields
		Verdict string              `json:"verdict"`
		Setting setting.Description `json:"setting"`
	}{(*fields)(r), r.verdict(), r.Settings.setting()})
}
