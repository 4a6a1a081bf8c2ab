package runner

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/running/runningtest"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/client/record/speed"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// timedBank has known times, and no balances. The last live node of a cluster wins each election.
type timedBank struct {
	service, election, restart time.Duration
	// pause is the time from a claim to lead until the first transfer is executed.
	pause time.Duration
	// onRequest: the election after the loss of a leader begins with the next request.
	onRequest bool

	mu    sync.Mutex
	nodes map[string]*timedNode
}

type timedCluster struct {
	live    []string
	leader  string
	elected time.Time
	// unasked: the election waits for a request. resigned: a leader has stepped down.
	unasked, resigned bool
}

type timedNode struct {
	pb.UnimplementedBankServer
	pb.UnimplementedControlServer
	bank    *timedBank
	cluster *timedCluster
	id      string
}

func (b *timedBank) start(t *testing.T, opt Options) *Runner {
	top, _ := topology.Uniform(2, 3, 100, 10)
	b.nodes = map[string]*timedNode{}
	var network runningtest.Network
	for _, cluster := range top.Clusters {
		c := new(timedCluster)
		for i, member := range cluster.Nodes {
			cluster.Nodes[i].Address = member.ID + ":1"
			n, server := &timedNode{bank: b, cluster: c, id: member.ID}, grpc.NewServer()
			pb.RegisterBankServer(server, n)
			pb.RegisterControlServer(server, n)
			go server.Serve(network.Listen(n.id + ":1"))
			t.Cleanup(server.Stop)
			b.nodes[n.id] = n
		}
	}
	nodes, err := session.Connect(top, network.Access())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { nodes.Close() })
	opt.Nodes, opt.Processes, opt.Started, opt.KeepGoing = nodes, b, time.Now(), true
	r, err := New(opt)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func (b *timedBank) Ended() map[string]string { return nil }

func (b *timedBank) Kill(id string) error {
	_, err := b.nodes[id].SetLive(context.Background(), &pb.SetLiveRequest{})
	return err
}

func (b *timedBank) Restart(_ context.Context, id string) (string, error) {
	time.Sleep(b.restart)
	return id + ":1", nil
}

func (n *timedNode) Configure(_ context.Context, q *pb.ConfigureRequest) (*pb.ConfigureReply, error) {
	return &pb.ConfigureReply{Topology: 1, Epoch: q.Epoch}, n.bank.Kill(n.id)
}

func (n *timedNode) SetLive(_ context.Context, q *pb.SetLiveRequest) (*pb.SetLiveReply, error) {
	n.bank.mu.Lock()
	defer n.bank.mu.Unlock()
	c := n.cluster
	before := len(c.live)
	c.live = slices.DeleteFunc(c.live, func(id string) bool { return id == n.id })
	if q.Live {
		c.live = append(c.live, n.id)
	}
	if min(before, len(c.live)) < 2 || !q.Live && c.leader == n.id {
		c.unasked = n.bank.onRequest && !q.Live
		c.leader, c.elected = "", time.Now().Add(n.bank.election)
	}
	return &pb.SetLiveReply{}, nil
}

// leader returns an error if the node is not live.
func (n *timedNode) leader() (string, error) {
	n.bank.mu.Lock()
	defer n.bank.mu.Unlock()
	c := n.cluster
	if !slices.Contains(c.live, n.id) {
		return "", status.Error(codes.Unavailable, "refused: disconnected")
	}
	if c.leader == "" && len(c.live) > 1 && !c.unasked && !time.Now().Before(c.elected) {
		c.leader = slices.Max(c.live)
	}
	return c.leader, nil
}

func (n *timedNode) Status(context.Context, *pb.StatusRequest) (*pb.StatusReply, error) {
	leader, err := n.leader()
	return &pb.StatusReply{Live: err == nil, Leader: leader, Ready: leader == n.id, Quiet: true}, nil
}

// resignAmount is that of a transfer at which the first leader steps down.
const resignAmount = 5

// receive returns the time from which the cluster executes requests.
func (n *timedNode) receive(amount int64) time.Time {
	n.bank.mu.Lock()
	defer n.bank.mu.Unlock()
	c := n.cluster
	if c.unasked || amount == resignAmount && !c.resigned {
		c.leader, c.elected, c.unasked, c.resigned = "", time.Now().Add(n.bank.election), false, true
	}
	return c.elected.Add(n.bank.pause)
}

func (n *timedNode) Read(_ context.Context, q *pb.ReadRequest) (*pb.ReadReply, error) {
	n.receive(0)
	leader, err := n.leader()
	a := &pb.ReadReply{Epoch: q.Epoch, Leader: leader, Result: pb.Result_RESULT_NOT_LEADER}
	if leader == n.id {
		a.Result = pb.Result_RESULT_COMMITTED
	}
	return a, err
}

func (b *timedBank) Freeze(string, bool) error { return nil }

func (n *timedNode) Submit(_ context.Context, q *pb.TransactionRequest) (*pb.TransactionReply, error) {
	serves := n.receive(q.Transfer.GetAmount())
	leader, err := n.leader()
	a := &pb.TransactionReply{ClientId: q.ClientId, Timestamp: q.Timestamp, Epoch: q.Epoch, Leader: leader, Result: pb.Result_RESULT_NOT_LEADER}
	if leader == n.id {
		time.Sleep(max(0, time.Until(serves)) + n.bank.service)
		a.Result, a.Success, a.Final = pb.Result_RESULT_COMMITTED, true, true
	}
	return a, err
}

// Each story has one failover in c1, and then the same three transfers. Only the first waits for it: the second is due
// after the first, and the third is in the other cluster.
func TestKnownTimesComeBack(t *testing.T) {
	const transfers = "(1, 2, 1); (2, 3, 1); (51, 52, 1)"
	stories := map[string]string{
		"the leader fails":     `2,"F(c1.leader); ` + transfers + `",`,
		"the majority returns": `2,"F(n1); F(n2); R(n1); ` + transfers + `",`,
		"kept, and not listed": `2,"` + transfers + `","[n1, n2, n4, n5, n6]"`,
	}
	for seed := range testenv.Seeds(t, uint64(10)) {
		for story, row := range stories {
			for mode := range 4 {
				rng := rand.New(rand.NewPCG(seed, uint64(mode+len(row))))
				between := func(least, most int) time.Duration {
					return time.Duration(least+rng.IntN(most-least)) * time.Millisecond
				}
				b := &timedBank{service: between(1, 200), election: between(400, 4000), restart: between(0, 6000)}
				opt := Options{Lenient: mode&1 != 0, KeepState: mode&2 != 0, Fault: []string{setting.Pause, setting.Kill}[rng.IntN(2)]}
				if !opt.KeepState && story == "kept, and not listed" {
					continue
				}
				t.Run(fmt.Sprintf("%s, seed %d, lenient %t, kept %t, %s", story, seed, opt.Lenient, opt.KeepState, opt.Fault), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) { b.checkFigures(t, b.run(t, opt, `1,"`+transfers+"\",\n"+row)) })
				})
			}
		}
	}
}

func (b *timedBank) run(t *testing.T, opt Options, rows string) (sets []record.Set) {
	r := b.start(t, opt)
	file, err := testset.Parse("t.csv", []byte(rows))
	if err != nil {
		t.Fatal(err)
	}
	for i := range file.Sets {
		if errs := file.Check(&file.Sets[i], r.nodes.topology); len(errs) > 0 {
			t.Fatal(errs)
		}
		set, err := r.RunSet(t.Context(), file.Sets[i])
		if err != nil {
			t.Fatal(err)
		}
		sets = append(sets, set)
	}
	return sets
}

func (b *timedBank) checkFigures(t *testing.T, sets []record.Set) {
	// A leader is found by the next poll, or by the client's next resend.
	const resend = 110 * time.Millisecond
	near := func(what string, micros float64, want, late time.Duration) {
		if got := time.Duration(micros) * time.Microsecond; got < want || got > want+late {
			t.Errorf("%s: %s, want %s", what, got, want)
		}
	}
	all, healthy, failovers := speed.Measure(sets...), speed.Healthy(sets...), speed.Failovers("c1", sets...)
	if all.Outcomes[outcome.Committed] != 6 || healthy.All.Calls != 5 || speed.Failovers("", sets...).Calls != 1 {
		t.Fatalf("outcomes %v, %d healthy, failovers %+v", all.Outcomes, healthy.All.Calls, sets[1].Failovers)
	}
	near("failover", failovers.Latency().Max, b.election+b.service, resend)
	near("healthy p50", healthy.All.Latency().P50, b.service, 0)
	near("healthy max", healthy.All.Latency().Max, b.service, 0)
	near("max", all.All.Latency().Max, b.election+b.service, resend)
	near("time of the throughput", float64(sets[1].Busy.Microseconds()), b.election+2*b.service, resend)
}

func TestAMidflightSetTimesTheWaitsThatItDoesNotAskFor(t *testing.T) {
	testenv.Long(t)
	for row, want := range map[string]time.Duration{
		`1,"F(c1.leader); (1, 2, 1); Wait(1ms)",`: 2 * time.Second,
		`1,"F(c1.leader); Wait(3s); (1, 2, 1)",`:  0,
	} {
		for _, lenient := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				b := &timedBank{service: time.Millisecond, election: 2 * time.Second}
				if got := b.run(t, Options{Lenient: lenient}, row)[0].Calls[0].SinceDue(); got.Truncate(time.Second/4) != want {
					t.Errorf("%s, lenient %t: %s, want %s", row, lenient, got, want)
				}
			})
		}
	}
}

func TestEveryLossOfALeaderIsTimed(t *testing.T) {
	testenv.Long(t)
	const election, tolerance = 2 * time.Second, 110 * time.Millisecond
	for name, c := range map[string]struct {
		rows    string
		bank    *timedBank
		healthy int
	}{
		"an empty claim":  {"F(c1.leader); (2, 3, 1)", &timedBank{pause: 2 * time.Second}, 2},
		"on request":      {"F(c1.leader); (2, 3, 1)", &timedBank{onRequest: true}, 2},
		"without a fault": {"(2, 3, 5)", &timedBank{}, 2},
		"killed":          {"Kill(c1.leader); (2, 3, 1)", &timedBank{}, 0},
		"restarted":       {"Restart(c1.leader); (2, 3, 1)", &timedBank{restart: time.Second}, 0},
	} {
		for _, lenient := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				c.bank.service, c.bank.election = time.Millisecond, election
				sets := c.bank.run(t, Options{Lenient: lenient}, `1,"(1, 2, 1); `+c.rows+`; (3, 4, 1)",`)
				got, healthy := speed.Failovers("", sets...).Latency(), speed.Healthy(sets...).All.Calls
				off := time.Duration(got.Max)*time.Microsecond - election - c.bank.pause
				if got.Count != 1 || got.Unanswered > 0 || off.Abs() > tolerance || healthy != c.healthy {
					t.Errorf("%s, lenient %t: %+v, %d healthy", name, lenient, sets[0].Failovers, healthy)
				}
			})
		}
	}
}

func TestOurOwnWaitingIsNoFailover(t *testing.T) {
	testenv.Long(t)
	const election, tolerance = 2 * time.Second, 160 * time.Millisecond
	for rows, rules := range map[string][]bool{
		"Restart(c1.leader)":               {false, true},
		"Kill(c1.leader); Wait(1s)":        {false, true},
		"Kill(c1.leader); Wait(9s)":        {false, true},
		"F(n4); F(c1.leader); R(n4)":       {false, true},
		"Kill(c1.leader); Wait(leader c1)": {true},
	} {
		for _, lenient := range rules {
			for _, onRequest := range []bool{false, true} {
				synctest.Test(t, func(t *testing.T) {
					b := &timedBank{service: time.Millisecond, election: election, restart: 1500 * time.Millisecond, onRequest: onRequest}
					sets := b.run(t, Options{Lenient: lenient, Fault: setting.Kill}, `1,"(1, 2, 1); `+rows+`; (3, 4, 1)",`)
					got := speed.Failovers("c1", sets...).Latency()
					off := time.Duration(got.Max)*time.Microsecond - election
					if got.Count != 1 || got.Unanswered > 0 || off.Abs() > tolerance {
						t.Errorf("%s, lenient %t, on request %t: %+v %v", rows, lenient, onRequest, sets[0].Failovers, sets[0].Problems)
					}
				})
			}
		}
	}
}

func TestTheStrictRulesStartNoElectionThatTheSetWouldNot(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		b := &timedBank{service: time.Millisecond, election: time.Second, onRequest: true}
		sets := b.run(t, Options{}, `1,"(1, 2, 1); Kill(c1.leader); Wait(3s); (51, 52, 1)",`)
		if got := speed.Failovers("c1", sets...).Latency(); got.Max < 3e6 {
			t.Errorf("failovers: %+v", sets[0].Failovers)
		}
	})
}
