package report

import (
	"strconv"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/record/speed"
)

// Schema is the version of summary.json. New fields do not change the version; a changed
// meaning does.
const Schema = "paxbank.summary/1"

// SummaryFile is the name of the summary in a results directory.
const SummaryFile = "summary.json"

// SideFileThreshold is the number of transactions above which a set's
// transactions and logs are written to side files instead of the summary.
const SideFileThreshold = 10_000

// Names of the side files. They contain a row for each transaction or log entry of all sets
// above the threshold.
const (
	TransactionsFile = "transactions.csv"
	LogFile          = "log.csv"
)

// Summary is summary.json: everything about a run, for other programs.
type Summary struct {
	Schema   string         `json:"schema"`
	TestSet  string         `json:"testset"`
	Verdict  result.Verdict `json:"verdict"`
	Score    float64        `json:"score"`
	MaxScore float64        `json:"max_score"`
	Started  string         `json:"started"` // RFC 3339, UTC
	Order    string         `json:"order,omitempty"`
	Fault    string         `json:"fault,omitempty"`
	Bank     string         `json:"bank,omitempty"`
	NodeCmd  string         `json:"node_cmd,omitempty"`
	Args     []string       `json:"args,omitempty"`
	Host     string         `json:"host,omitempty"`
	Commit   string         `json:"commit,omitempty"`
	Version  string         `json:"version,omitempty"`
	// Parts has the value of each flag for the bank and the rules that can change a result.
	Parts map[string]string `json:"parts,omitempty"`
	// Setting is what was measured.
	Setting setting.Description `json:"setting"`
	// Containment describes the sandbox of the nodes, or that there was none.
	Containment string `json:"containment,omitempty"`
	// Interrupted, NodesFailed and Error are reasons why sets may be missing.
	Interrupted bool            `json:"interrupted,omitempty"`
	NodesFailed string          `json:"nodes_failed,omitempty"`
	Error       string          `json:"error,omitempty"`
	Topology    record.Topology `json:"topology"`
	// AttemptsAhead are those of the missing sets, by their numbers. They do not count.
	AttemptsAhead map[int][]record.Attempt `json:"tries_ahead,omitempty"`
	// Causes are the mistakes that explain why sets did not pass.
	Causes []judge.RunCause `json:"causes,omitempty"`
	// NotJudged is what the verdicts do not cover.
	NotJudged []gap.Gap `json:"not_judged,omitempty"`
	// Performance is that of all sets together.
	Performance Performance `json:"performance"`
	Sets        []Set       `json:"sets"`
}

// Set is one set.
type Set struct {
	Set       int            `json:"set"`
	Line      int            `json:"line"`
	Live      []string       `json:"live"`
	LiveAtEnd []string       `json:"live_at_end"`
	Verdict   result.Verdict `json:"verdict"`
	Score     float64        `json:"score"`
	MaxScore  float64        `json:"max_score"`
	Skipped   bool           `json:"skipped,omitempty"`
	Problems  []string       `json:"problems,omitempty"`
	// Delay is what messages between nodes were to take. Undelayed says why they may not have.
	Delay     string `json:"delay,omitempty"`
	Undelayed string `json:"undelayed,omitempty"`
	// Enforcement says whether failed nodes were really out of reach.
	Enforcement *record.Enforcement `json:"enforcement,omitempty"`
	// EarlierAttempts do not count: a busy machine may be the only reason that they did not pass.
	EarlierAttempts []record.Attempt `json:"earlier_tries,omitempty"`
	// Topology of the set, if it differs from that of the run.
	Topology     *record.Topology `json:"topology,omitempty"`
	Transactions []Transaction    `json:"transactions"`
	Reshards     []Reshard        `json:"reshards,omitempty"`
	// Abridged: Balances lacks the items that are as the earlier sets left them.
	Abridged bool `json:"abridged,omitempty"`
	// TransactionsFile and LogFile name the side files of a large set.
	TransactionsFile string                      `json:"transactions_file,omitempty"`
	LogFile          string                      `json:"log_file,omitempty"`
	Balances         map[string]map[string]int64 `json:"balances"`
	Logs             map[string][]LogEntry       `json:"logs"`
	Views            []View                      `json:"views"`
	Nodes            []Node                      `json:"nodes"`
	// LocksLeft and UndoRecordsLeft are the totals of all live nodes.
	LocksLeft       int            `json:"locks_left"`
	UndoRecordsLeft int            `json:"undo_records_left"`
	Performance     Performance    `json:"performance"`
	DurationMicros  int64          `json:"duration_us"`
	Checks          []result.Check `json:"checks"`
	// Causes refer to Checks by position.
	Causes     []result.Cause     `json:"causes,omitempty"`
	Statements []result.Statement `json:"statements,omitempty"`
	NotJudged  []gap.Gap          `json:"not_judged,omitempty"`
}

// Transaction is one transfer, read or move.
type Transaction struct {
	Line      int             `json:"line" csv:"line"`
	Batch     int             `json:"batch" csv:"batch"`
	Text      string          `json:"text" csv:"text"`
	Kind      string          `json:"kind" csv:"kind"`
	From      int64           `json:"from" csv:"from"`
	To        int64           `json:"to" csv:"to"`
	Amount    int64           `json:"amount" csv:"amount"`
	Item      int64           `json:"item" csv:"item"`
	Outcome   outcome.Outcome `json:"outcome" csv:"outcome"`
	Value     int64           `json:"value" csv:"value"`
	LatencyUS int64           `json:"latency_us" csv:"latency_us"`
	Attempts  int             `json:"attempts" csv:"attempts"`
	Resolved  bool            `json:"resolved,omitempty" csv:"resolved"`
	Node      string          `json:"node,omitempty" csv:"node"`
	Message   string          `json:"message,omitempty" csv:"message"`
	// FirstRefusal is the refusal after which the command was sent again. The figures count an abort, and not Outcome.
	FirstRefusal outcome.Outcome `json:"first_refusal,omitempty" csv:"-"`
}

// LogEntry is one row of PrintLog.
type LogEntry struct {
	Index   uint64 `json:"index" csv:"index"`
	Seq     uint64 `json:"seq" csv:"seq"`
	Phase   string `json:"phase" csv:"phase"`
	Role    string `json:"role,omitempty" csv:"role"`
	Kind    string `json:"kind,omitempty" csv:"kind"`
	Text    string `json:"text" csv:"text"`
	Status  string `json:"status" csv:"status"`
	Effect  string `json:"effect,omitempty" csv:"effect"`
	Ballot  string `json:"ballot,omitempty" csv:"ballot"`
	Origin  string `json:"origin,omitempty" csv:"origin"`
	PeerSeq uint64 `json:"peer_seq,omitempty" csv:"peer_seq"`
	TxnID   string `json:"txn_id,omitempty" csv:"txn_id"`
}

// View is one NEW-VIEW message.
type View struct {
	Cluster     string     `json:"cluster"`
	Ballot      string     `json:"ballot"`
	Leader      string     `json:"leader"`
	FirstIndex  uint64     `json:"first_index"`
	CommitIndex uint64     `json:"commit_index"`
	Entries     []LogEntry `json:"entries"`
	SeenBy      []string   `json:"seen_by"`
}

// Node is the state that one node reported at the end of the set.
type Node struct {
	ID           string `json:"id"`
	Cluster      string `json:"cluster"`
	Live         bool   `json:"live"`
	Reachable    bool   `json:"reachable"`
	Error        string `json:"error,omitempty"`
	Leader       string `json:"leader"`
	Ballot       string `json:"ballot"`
	Ready        bool   `json:"ready"`
	LastIndex    uint64 `json:"last_index"`
	CommitIndex  uint64 `json:"commit_index"`
	AppliedIndex uint64 `json:"applied_index"`
	Checksum     string `json:"checksum,omitempty"` // hexadecimal, since many JSON parsers do not support 64-bit numbers
	Locks        int    `json:"locks"`
	UndoRecords  int    `json:"undo_records"`
	Prepared     int    `json:"prepared"`
	Decided      int    `json:"decided"`
	Elections    uint64 `json:"elections"`
	// EarlierIndex: the log entries up to it are listed with the earlier sets.
	EarlierIndex uint64 `json:"earlier_index,omitempty"`
}

// Performance of a set. Throughput is committed transfers and answered reads divided by WallMicros,
// the time with any command in flight.
type Performance struct {
	Transactions  int                     `json:"transactions"`
	Committed     int                     `json:"committed"` // transfers and moves
	Reads         int                     `json:"reads"`     // that were answered
	Outcomes      map[outcome.Outcome]int `json:"outcomes"`
	WallMicros    int64                   `json:"wall_us"`
	ThroughputTPS float64                 `json:"throughput_tps"`
	CommittedPerS float64                 `json:"committed_per_s"` // the same, under the name that a benchmark uses
	LatencyMicros Latency                 `json:"latency_us"`
	ByKind        map[string]KindStats    `json:"by_kind"`
	LockHold      Latency                 `json:"lock_hold_us"`
	// Healthy is the same for the commands whose clusters had a leader and a majority throughout, if there are any.
	Healthy *Performance `json:"healthy,omitempty"`
	// Failover summarises the times until a cluster could serve again. Its Unanswered were cut short.
	Failover Latency `json:"failover_us,omitzero"`
	// MostlyWaiting: a fault or a timeout held up commands for most of the time.
	MostlyWaiting bool `json:"mostly_waiting,omitempty"`
	// Overlapped: other copies of the bank were starting or running meanwhile.
	Overlapped bool `json:"overlapped,omitempty"`
}

// Latency summarizes latencies in microseconds.
type Latency struct {
	Count int     `json:"count"`
	Mean  float64 `json:"mean"`
	P50   float64 `json:"p50"`
	P95   float64 `json:"p95"`
	P99   float64 `json:"p99"`
	Max   float64 `json:"max"`
	// Unanswered of the Count calls had no answer, and count as the slowest.
	Unanswered int     `json:"unanswered,omitempty"`
	P90        float64 `json:"p90,omitempty"`
	P999       float64 `json:"p99_9,omitempty"`
}

// KindStats is the performance of one kind of call.
type KindStats struct {
	Transactions  int     `json:"transactions"`
	Committed     int     `json:"committed"` // transfers and moves
	Reads         int     `json:"reads"`     // that were answered
	LatencyMicros Latency `json:"latency_us"`
}

// kinds are the kinds of calls, in the order of the tables.
var kinds = []record.CallKind{record.IntraCall, record.CrossCall, record.ReadCall, record.MoveCall}

// Summarize returns the summary of a run. verdicts[i] is the verdict of run.Sets[i].
func Summarize(run *record.Run, verdicts []result.SetVerdict) *Summary {
	rv := judge.Total(run, verdicts)
	s := &Summary{
		Schema: Schema, TestSet: run.TestSet, Verdict: rv.Verdict, Score: rv.Score, MaxScore: rv.MaxScore,
		Started: run.Started.UTC().Format("2006-01-02T15:04:05.000Z07:00"), Order: run.Order, Fault: run.Fault,
		Parts: run.Parts, Setting: run.Setting(), AttemptsAhead: run.Ahead, Version: run.Version,
		Bank: run.Bank, NodeCmd: run.NodeCmd, Args: run.Args, Host: run.Host, Commit: run.Commit, Containment: run.Containment,
		Interrupted: run.Interrupted, NodesFailed: run.NodesFailed, Error: run.Error, Causes: judge.CausesOfRun(verdicts), NotJudged: rv.NotJudged, Sets: []Set{},
	}
	if run.Topology != nil {
		s.Topology = record.TopologyOf(run.Topology)
	}
	for i := range run.Sets {
		v := verdictAt(run, verdicts, i)
		set := summarizeSet(&run.Sets[i], &v)
		if t := run.Sets[i].Topology; t != nil && run.Topology != nil && t.Hash() != run.Topology.Hash() {
			set.Topology = new(record.TopologyOf(t))
		}
		s.Sets = append(s.Sets, set)
	}
	if len(s.Sets) == 1 { // measuring millions of commands again would take seconds
		s.Performance = s.Sets[0].Performance
	} else {
		s.Performance = performanceOf(run.Sets...)
	}
	return s
}

// verdictAt returns the verdict of the i-th set of a run, which is unknown until the set has been judged.
func verdictAt(run *record.Run, verdicts []result.SetVerdict, i int) result.SetVerdict {
	if i < len(verdicts) {
		return verdicts[i]
	}
	return result.SetVerdict{Set: run.Sets[i].Set.Number, Skipped: run.Sets[i].Skipped, Verdict: result.Unknown}
}

// large reports whether a set's transactions and logs are written to side files. This is the
// case if there are many transactions, or if the nodes return far more log entries than the set
// requires. (With --keep-state logs also contain the entries of earlier sets.)
func large(set *record.Set) bool {
	if len(set.Calls) > SideFileThreshold {
		return true
	}
	rows := 0
	for i := range set.Nodes {
		rows += len(set.Nodes[i].Log) + len(set.Nodes[i].Statuses)
	}
	const few, each = 3000, 30 // a cross-shard transfer has 18 rows on nine nodes
	return set.StartBalances == nil && rows > few+each*len(set.Calls)
}

// problemsOf returns the texts of a set's problems.
func problemsOf(set *record.Set) (texts []string) {
	for _, p := range set.Problems {
		texts = append(texts, p.Text)
	}
	return texts
}

func summarizeSet(r *record.Set, v *result.SetVerdict) Set {
	s := Set{
		Set: r.Set.Number, Line: r.Set.Line, Live: list(r.Live), LiveAtEnd: list(r.LiveAtEnd),
		Verdict: v.Verdict, Score: v.Score, MaxScore: v.MaxScore, Skipped: r.Skipped, Problems: problemsOf(r), EarlierAttempts: r.Earlier, Enforcement: enforcementOf(r),
		Delay: r.Delay, Undelayed: r.Undelayed,
		Transactions: []Transaction{}, Balances: map[string]map[string]int64{}, Logs: map[string][]LogEntry{},
		Views: []View{}, Nodes: []Node{}, Performance: performanceOf(*r),
		DurationMicros: (r.Ended - r.Started).Microseconds(), Checks: list(v.Checks), Causes: v.Causes, NotJudged: v.NotJudged,
	}
	s.Statements = v.Statements
	s.Reshards, s.Abridged = reshardsOf(r), r.OmittedGain != nil
	if large(r) {
		s.TransactionsFile, s.LogFile = TransactionsFile, LogFile
	} else {
		for i := range r.Calls {
			s.Transactions = append(s.Transactions, transactionOf(&r.Calls[i]))
		}
	}
	for i := range r.Nodes {
		n := &r.Nodes[i]
		s.Nodes = append(s.Nodes, nodeOf(n))
		if n.Live {
			s.LocksLeft += n.Locks
			s.UndoRecordsLeft += n.UndoRecords
		}
		if n.Reachable {
			balances := map[string]int64{}
			for item, b := range n.Balances {
				balances[strconv.FormatInt(item, 10)] = b
			}
			s.Balances[n.ID] = balances
			if !large(r) {
				s.Logs[n.ID] = logOf(n.Log)
			}
		}
	}
	for i := range r.Views {
		w := &r.Views[i]
		s.Views = append(s.Views, View{Cluster: w.Cluster, Ballot: w.Ballot, Leader: w.Leader, FirstIndex: w.FirstIndex,
			CommitIndex: w.CommitIndex, Entries: logOf(w.Entries), SeenBy: list(w.SeenBy)})
	}
	return s
}

// list returns an empty list instead of nil, so that it is encoded as [] in JSON.
func list[T any](s []T) []T { return append([]T{}, s...) }

func transactionOf(c *record.Call) Transaction {
	t := Transaction{Line: c.Command.Line, Batch: c.Batch, Text: c.Command.Text, Kind: string(c.Kind), Outcome: c.Outcome,
		LatencyUS: c.SinceDue().Microseconds(), Attempts: c.Attempts, Resolved: c.Resolved, Node: c.Node, Message: c.Message}
	t.FirstRefusal = c.FirstRefusal
	if c.Command.Kind != testset.Transfer {
		t.Item, t.Value = c.Command.Item, c.Value
	} else {
		t.From, t.To, t.Amount = c.Command.From, c.Command.To, c.Command.Amount
	}
	return t
}

func logOf(rows []record.LogRow) []LogEntry {
	out := make([]LogEntry, len(rows))
	for i := range rows {
		r := &rows[i]
		out[i] = LogEntry{Index: r.Index, Seq: r.Seq, Phase: r.Phase, Role: r.Role, Kind: r.Kind, Text: logText(r), Status: r.Status,
			Effect: r.Effect, Ballot: r.Ballot, Origin: r.Origin, PeerSeq: r.PeerSeq, TxnID: r.TxnID}
	}
	return out
}

// logText returns the transfer of a log entry, or its kind if it has none.
func logText(r *record.LogRow) string {
	switch {
	case r.Text != "":
		return r.Text
	case r.From != 0 || r.To != 0:
		return "(" + strconv.FormatInt(r.From, 10) + ", " + strconv.FormatInt(r.To, 10) + ", " + strconv.FormatInt(r.Amount, 10) + ")"
	}
	return r.Kind
}

func nodeOf(n *record.Node) Node {
	out := Node{ID: n.ID, Cluster: n.Cluster, Live: n.Live, Reachable: n.Reachable, Error: n.Err, Leader: n.Leader, Ballot: n.Ballot,
		Ready: n.Ready, LastIndex: n.LastIndex, CommitIndex: n.CommitIndex, AppliedIndex: n.AppliedIndex, Locks: n.Locks,
		UndoRecords: n.UndoRecords, Prepared: n.Prepared, Decided: n.Decided, Elections: n.Elections, EarlierIndex: n.EarlierIndex}
	if n.Checksum != 0 {
		out.Checksum = strconv.FormatUint(n.Checksum, 16)
	}
	return out
}

// performanceOf measures some sets together. How long locks were held is known only for single sets.
func performanceOf(sets ...record.Set) Performance {
	p := performanceAt(speed.Measure(sets...))
	if healthy := speed.Healthy(sets...); healthy.All.Calls > 0 {
		p.Healthy = new(performanceAt(healthy))
	}
	p.Failover = Latency(speed.Failovers("", sets...).Latency())
	if len(sets) == 1 {
		p.LockHold = Latency(speed.HistogramLatency(&sets[0].LockHold))
	}
	return p
}

func performanceAt(measured *speed.Speed) Performance {
	p := Performance{Outcomes: measured.Outcomes, WallMicros: measured.Busy.Microseconds(), MostlyWaiting: measured.MostlyWaiting(),
		Reads: measured.All.Read, Overlapped: measured.Overlapped, LatencyMicros: Latency(measured.All.Latency()), ByKind: map[string]KindStats{}}
	p.ThroughputTPS, _ = measured.Throughput()
	p.CommittedPerS = p.ThroughputTPS
	for kind, t := range measured.ByKind {
		p.Transactions += t.Calls
		p.Committed += t.Committed
		p.ByKind[string(kind)] = KindStats{Transactions: t.Calls, Committed: t.Committed, Reads: t.Read, LatencyMicros: Latency(t.Latency())}
	}
	return p
}
