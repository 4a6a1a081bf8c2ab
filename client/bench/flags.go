package bench

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// Values of --fault.
const (
	faultPause = "pause"
	faultKill  = "kill"
)

// Command is `paxbank bench`, filled in by the command line. The tag inherit says whether a comparison takes a flag from
// its baseline. A test holds Inherit to it.
type Command struct {
	Preset       string         `inherit:"yes" arg:"" optional:"" placeholder:"PRESET" help:"A named workload: course-200, course-2000, course-30000, course-5x5, smallbank, ycsb-a, ycsb-b or ycsb-c. Flags override its settings. The preset cost runs no load, and counts the message delays, messages and bytes of one transfer. Default: transfers between random items of one cluster."`
	Transactions *int64         `inherit:"yes" placeholder:"N" help:"Measure N operations (transfers and reads), instead of for a --duration."`
	Duration     *time.Duration `inherit:"yes" placeholder:"10s" help:"How long to measure (default 10s)."`
	Warmup       *time.Duration `inherit:"yes" placeholder:"2s" help:"How long the load runs before the measurement begins (default 2s; 0s with --transactions)."`
	Clients      *int           `inherit:"yes" placeholder:"N" help:"Number of simulated clients (default 16)."`
	Inflight     *int           `inherit:"yes" placeholder:"N" help:"How many operations each client has in flight, that is, sent and not yet answered (with --clients or --fail, the default is 256, or 8 with --unary; with --rate, 16,384 for all clients together). Without --clients, --inflight, --rate and --fail, paxbank chooses the load: it searches for the load with the highest throughput, and also measures the latency under a light load."`
	Rate         float64        `inherit:"yes" placeholder:"N" help:"Start N operations per second, however slow the bank is (an open loop). Latency counts from the scheduled start. Default: a client starts an operation whenever one of its operations has ended (a closed loop)."`
	Arrivals     string         `inherit:"yes" enum:"poisson,constant" default:"poisson" help:"With --rate: the gaps between operations are random (poisson) or equal (constant)."`
	Unary        bool           `inherit:"yes" help:"Send each transfer and read as a gRPC call of its own, instead of on a stream."`
	Read         *float64       `inherit:"yes" placeholder:"%" help:"Percentage of the operations that are reads, such as 20."`
	ReadLevel    string         `inherit:"yes" enum:"linearizable,quorum,session,eventual" default:"linearizable" help:"Consistency level of reads: linearizable, quorum, session or eventual. Session and eventual reads are spread over all nodes."`
	Cross        *float64       `inherit:"yes" placeholder:"%" help:"Percentage of the transfers that go across clusters (cross-shard), such as 20. The others stay within a cluster (intra-shard)."`
	Skew         *float64       `inherit:"yes" placeholder:"0…1" help:"How strongly operations favour a few items of each cluster: the exponent of a Zipf distribution. 0 favours none, and 0.99 is strongly skewed."`
	Hot          string         `inherit:"yes" placeholder:"80:20" help:"Hot items: 80:20 sends 80 % of the accesses to 20 % of the items."`
	Groups       *int           `inherit:"yes" placeholder:"N" help:"Divide the items at random into N groups that the bank is not told about. 90 % of the transfers stay within a group, so resharding can make them cheaper."`
	Reshard      time.Duration  `inherit:"yes" placeholder:"10s" help:"This long after the measurement begins, move items so that fewer transfers go across clusters, and report the throughput before and after. Default workload: --groups 300."`
	Seed         uint64         `inherit:"yes" default:"1" help:"Seed of the random operations."`
	Repeat       int            `inherit:"yes" default:"1" help:"Number of runs, each on a fresh bank. Prints the medians, and from 6 runs on their 95 % confidence intervals."`
	Sweep        []string       `inherit:"yes" name:"sweep" sep:"none" placeholder:"rate=1000,2000" help:"Measure once for each value of one flag: rate, clients, inflight, cross, read, skew, delay, clusters, nodes-per-cluster or items. Prints a row for each value, and writes report.md, report.html, sweep.csv and the plot sweep.svg. Given twice, it measures every pair of values, and draws a curve for each value of the second flag."`
	Threshold    []string       `inherit:"no" sep:"none" placeholder:"'p99 cross <=20ms'" help:"End with exit code 1 unless this limit is met. Write what must hold: a measure and a comparison, as in 'throughput >=1000'. The measures are throughput, the latencies mean, p50, p90, p95, p99, p99.9 and max, failover (with --fail), and failed (the share of operations that were aborted or got no answer, as in 'failed <=1%'). A word after a latency selects operations: intra (within a cluster), cross, read, or healthy (those that met no failed leader), as in 'max healthy <=1s'. Without --rate or --inflight, a latency limit judges the light load, as the last line shows it. With --compare and --repeat 6, a percentage limits the change, as in 'throughput >=-10%' or 'p50 <=+10%'. With 'bench cost', write delays, messages or bytes, then intra or cross, as in 'delays cross <=10'. May be repeated."`
	Serve        bool           `inherit:"no" help:"Measure nothing: keep a fresh bank running for a client of your own until Ctrl-C. Prints the addresses and grpcurl commands."`
	Fail         []string       `inherit:"yes" placeholder:"n1@5s" help:"Fail a node, or a role such as c1.leader, this long after the measurement begins. May be repeated."`
	Recover      []string       `inherit:"yes" placeholder:"n1@8s" help:"Recover a failed node at this time. Name the node as in --fail."`
	Fault        string         `inherit:"yes" enum:"pause,kill" default:"pause" help:"How nodes fail: pause (disconnect) or kill (kill -9, restarted from its disk)."`
	Deadline     time.Duration  `inherit:"yes" default:"5s" help:"How long an operation may take, counted from its scheduled start."`
	Delay        string         `inherit:"yes" placeholder:"20ms" help:"Delay every message between nodes by this time, one way. 1ms,40ms means 1ms within a cluster and 40ms between clusters. 'bench cost' tries delays from a twentieth of this time to twice this time, and takes 40ms by default."`
	Save         string         `inherit:"no" placeholder:"NAME" help:"Keep the benchmark under this name, as a baseline for --compare, if it passes and the machine was not busy. An earlier one of the name is moved aside."`
	Compare      []string       `inherit:"no" placeholder:"NAME|RUN_DIR" help:"Compare the result with a baseline: a name of --save, or the directory of a benchmark or a sweep. Its workload and the sizes of its bank apply, except for the flags that you give. If it has not measured the reference server, name the program again: with --node-cmd, --attach or a paxbank.yaml. Given twice, it compares two stored benchmarks and measures nothing."`
	Floor        bool           `inherit:"no" help:"Also measure the machine without any bank: how many disk syncs, gRPC calls and streamed messages this machine can do."`
	JSON         bool           `inherit:"no" name:"json" help:"Print only the result, as JSON."`
	CPUProfile   string         `inherit:"no" name:"cpuprofile" placeholder:"FILE" help:"Write a CPU profile of paxbank itself."`
	Profile      string         `inherit:"no" placeholder:"DIR" help:"Write CPU, allocation, mutex and block profiles of every node and of paxbank for the measured time, such as n1.cpu.pprof. Reference server only."`
	EchoServer   bool           `inherit:"no" hidden:"" help:"Serve as the echo process of --floor."`
}

// Check returns what is wrong with the flags. It creates nothing.
func (c *Command) Check(env Env) error {
	_, err := c.checked(env)
	return err
}

// checked checks the flags, and returns the benchmarks that they ask for.
func (c *Command) checked(env Env) ([]*point, error) {
	if c.Repeat < 1 {
		return nil, errors.New("--repeat must be at least 1")
	}
	if c.CPUProfile != "" {
		if _, err := os.Stat(filepath.Dir(c.CPUProfile)); err != nil {
			return nil, fmt.Errorf("--cpuprofile: %w", err)
		}
	}
	if c.Serve {
		if err := checkServe(c.Preset, env.Flags); err != nil {
			return nil, err
		}
	}
	if c.Preset == costPreset {
		plan, err := c.checkCost(&env)
		return []*point{{command: *c, env: env, plan: plan}}, err
	}
	return c.points(env)
}
