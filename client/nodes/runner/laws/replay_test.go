package laws

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc/codes"

	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/internal/testenv"
)

// To see whether a change to the runner changes its behaviour, write transcripts before and after it, and compare them:
//
//	go test ./client/nodes/runner/laws -run WriteTranscripts -seeds 500 -transcripts "$PWD/bin/before"
var transcriptDirectory = flag.String("transcripts", "", "the directory into which the transcript of each seed is written")

// replay is a trial with further options and mishaps. The laws do not hold for all of them, but the transcript repeats.
type replay struct {
	*trial
	hasty                        bool
	keepGoing, mayBlock, traffic bool
	// startedHere: the nodes look like processes that paxbank has started.
	startedHere bool
	stuckAfter  time.Duration
	// In the second set, the user interrupts the run or n2 crashes after this time, unless it is 0.
	interruptAfter, crashAfter time.Duration
	// All nodes answer the call rejectedCall with this error.
	rejectedCall string
	rejection    codes.Code
	// typed are commands that the user types after the first set.
	typed []testset.Command
}

// midflightStories are parts of sets that use every mid-flight command.
var midflightStories = []string{
	"Start(1, 4, 2); Wait(answer); Resend; Wait(idle)",
	"Start(1, 2, 2) at c1.leader within 1s; Kill(c1.leader); Wait(leader c1.followers); Resend; Wait(idle)",
	"Start(4, 1, 1) within 300ms; Wait(deadline); Freeze(c2.leader); Start(4); Wait(1s); Thaw(c2.leader); Wait(idle)",
	"Hold(c1 > c2); Start(1, 5, 1); Wait(held c1 > c2); Kill(c1.leader); Drop; Wait(idle)",
	"Hold(c1.leader | c1.followers); Wait(held c1.leader > c1.followers) within 200ms; (1, 2, 1); Release; Wait(quiet)",
	"Hold(c1.leader | c1.followers); Wait(leader c1.followers) within 1s; (1, 3, 1); Release(c1.leader | c1.followers)",
	"Start(2, 5, 1) by B; Start(3, 6, 1); Wait(answer) within 100ms; Restart(c1.leader); Wait(idle); Resend(c1); Wait(idle)",
	"Start(1) at c1.follower1; Start(1, 2, 1) at c2.leader; Wait(idle)",
	"Start(1, 4, 1); Kill(c2); (2, 5, 1); Restart(c2); Wait(leader c2); (3, 6, 1); F(n1); (1, 2, 1); M(3, c2)",
	"Kill(n2); R(n2); Start(1, 2, 1); Wait(answer); P(n1 | n4); (1, 4, 1); H",
}

// drawReplay returns the replay of a seed.
func drawReplay(seed uint64) *replay {
	const s, never = time.Second, 30 * time.Minute
	d := &dice{Rand: rand.New(rand.NewPCG(seed, 4))}
	rarely := func() bool { return d.IntN(6) == 0 }

	x := &replay{trial: draw(seed)}
	x.sets = x.sets[:2+d.IntN(2)]
	x.skipped = 0
	x.kept = x.kept && d.coin()
	x.adapter = rarely()
	x.resolves = d.coin()
	x.plans = d.coin()
	x.deadline = oneOf(d, 0, 0, 0, s)
	x.stuckAfter = oneOf(d, 0, 12*s, 12*s, 12*s)

	if d.IntN(3) == 0 {
		x.pace = oneOf(d, pace{election: never}, pace{catchUp: never}, pace{finish: never}, pace{stall: never, vote: s},
			pace{vote: never}, pace{vote: 8 * s}, pace{queue: 6 * s}, pace{status: 20 * s}, pace{unlock: 3 * s, vote: s},
			pace{lateLock: s / 100, vote: s}, pace{election: 6 * s, vote: s})
		x.slow = true
		x.hasty = rarely()
	}

	x.keepGoing = rarely()
	x.mayBlock = rarely()
	x.startedHere = d.coin()
	x.interruptAfter = oneOf(d, 0, 0, 0, 0, 0, 0, 0, time.Duration(d.Int64N(int64(s))))
	x.crashAfter = oneOf(d, 0, 0, 0, 0, 0, 0, 0, time.Duration(d.Int64N(int64(s/2))))
	if d.IntN(10) == 0 {
		x.rejectedCall = oneOf(d, "Submit", "Read", "Database", "SetLive", "Configure")
		x.rejection = oneOf(d, codes.Unimplemented, codes.Unavailable)
	}
	if rarely() {
		x.typed = []testset.Command{
			{Kind: testset.Fail, Node: "n4", Text: "F(n4)"},
			{Kind: testset.Transfer, From: 1, To: 4, Amount: 1, Text: "(1, 4, 1)"},
		}
	}

	// The drawn sets seldom let a node miss a transfer and come back, and even more seldom on a bank that is slow at that.
	if seed%5 == 0 {
		x.sets[0] = drawnSet{commands: []string{"F(n3)", "(1, 2, 1)", "(4, 2, 1)", "R(n3)", "(2, 3, 1)"}}
		x.catchUp = []time.Duration{0, 3 * s, 7 * s, never}[seed/5%4]
		x.slow = x.slow || x.catchUp > 0
	}

	// Of two equal transfers that start at the same instant, either could be the one that finds the money.
	for _, set := range x.sets {
		for i, command := range set.commands {
			if strings.Count(command, ",") == 2 && slices.Contains(set.commands[:i], command) {
				set.commands[i] = "(6)"
			}
		}
	}

	last := &x.sets[len(x.sets)-1]
	isMidflight := strings.Contains(strings.Join(last.commands, ""), "Kill")
	switch {
	case d.IntN(5) < 2:
		last.live = nil
		first, second := oneOf(d, midflightStories...), oneOf(d, midflightStories...)
		if strings.Contains(first, "M(") { // Resend(c1) cannot follow a move
			second = strings.ReplaceAll(second, "Resend(c1); ", "")
		}
		last.commands = strings.Split(first+"; "+second+"; (1)", "; ")
		x.traffic = rarely()
	case !isMidflight && d.coin():
		last.commands = slices.Insert(last.commands, d.IntN(len(last.commands)), oneOf(d, "PrintReshard", "PrintDB"))
	}
	return x
}

// startedHere makes a model bank look like processes that paxbank has started.
type startedHere struct{ *modelBank }

func (startedHere) Printed() func(id string) launch.Printed {
	return func(id string) launch.Printed {
		return launch.Printed{Exception: map[string]string{"n2": "KeyError: 7"}[id]}
	}
}

func (startedHere) OnExit(func(launch.Exit)) {}

func (startedHere) HasStacks() bool { return false }

// onStall returns a sink that reads only stalls.
func onStall(read func(events.Stalled)) events.Sink {
	return func(e events.Event) {
		if stalled, isStall := e.(events.Stalled); isStall {
			read(stalled)
		}
	}
}

// play runs the sets, and calls show after each with what has happened in it.
func (x *replay) play(t *testing.T, show func(lines []transcriptLine, set *record.Set, err error)) {
	log := new(transcript)
	log.reject(x.rejectedCall, x.rejection)

	var step atomic.Value
	adjust := func(o *runner.Options) {
		o.Hasty = x.hasty
		o.KeepGoing = x.keepGoing
		o.CoordinatorMayBlock = x.mayBlock
		o.StuckAfter = x.stuckAfter
		o.TraceLimit = 6
		if x.slow {
			o.Outstanding = 1 // of two commands that time out at the same instant, either could get the stuck check
		}
		show := func(text string) {
			// Timers write the countdown and the count of a batch. They may fire at the same instant, in either order.
			_, isLongWait := progress.ParseLongWait(text)
			fromTimer := isLongWait || strings.HasSuffix(text, "commands done")
			if !fromTimer && text != "" && step.Swap(text) != text { // the step is shown again after a long wait
				log.add("paxbank", "shows: "+text)
			}
		}
		say := func(text string) { log.add("paxbank", "says: "+text) }
		o.Events = events.Screen(show, say, onStall(func(e events.Stalled) {
			log.add("paxbank", fmt.Sprintf("sees: %s; %d nodes; the set fails in %.0f s", e.Facts.Missing(true), len(e.Facts.Nodes), e.FailsIn.Seconds()))
		}))
		o.Render = func(now *record.Set, _ testset.Print) string { return asJSON(t, now) }
		if x.startedHere {
			o.Processes = startedHere{o.Processes.(*modelBank)}
		}
	}

	x.withRunner(t, log, adjust, func(p *plan.Plan, bank *modelBank, r *runner.Runner) {
		for i, planned := range p.Sets {
			ctx, interrupt := context.WithCancel(context.Background())
			if i == 1 && x.interruptAfter > 0 {
				time.AfterFunc(x.interruptAfter, interrupt)
			}
			if i == 1 && x.crashAfter > 0 {
				time.AfterFunc(x.crashAfter, func() { _ = bank.Kill("n2") })
			}

			planned.Traffic = x.traffic && planned.Midflight()
			set, err := r.RunSet(ctx, planned.Set)
			show(log.take(), &set, err)
			if i == 0 && err == nil && x.typed != nil {
				set = r.Continue(ctx, &set, x.typed)
				show(log.take(), &set, nil)
			}
			interrupt()
		}
	})
}

// requestNames matches the fields of a record that differ from run to run; see arguments.
var requestNames = regexp.MustCompile(`"(ClientID|Timestamp|client|timestamp)": [^,\n]*`)

func asJSON(t *testing.T, set *record.Set) string {
	shown := *set
	shown.Topology = nil
	shown.Trace = fmt.Append(nil, len(set.Trace) > 0)            // it has the names of the requests too
	shown.Problems = append([]record.Problem{}, set.Problems...) // nil and empty mean the same
	text, err := json.MarshalIndent(&shown, "", " ")
	if err != nil {
		t.Error(err)
	}
	return requestNames.ReplaceAllString(string(text), `"$1": 0`)
}

// fullTranscript returns every call that each node gets, and the record of each set.
func (x *replay) fullTranscript(t *testing.T) string {
	var text strings.Builder
	x.play(t, func(lines []transcriptLine, set *record.Set, err error) {
		for _, line := range lines {
			fmt.Fprintln(&text, line.at, line.who, line.what)
		}
		fmt.Fprintln(&text, asJSON(t, set), err)
	})
	return text.String()
}

func TestTranscriptsRepeatExactly(t *testing.T) {
	for seed := range max(*lawSeeds, testenv.Seeds[uint64](t, 8)) {
		first := drawReplay(seed).fullTranscript(t)
		second := drawReplay(seed).fullTranscript(t)
		if first != second {
			t.Errorf("seed %d: %.2000s", seed, cmp.Diff(first, second))
		}
	}
}

func TestWriteTranscripts(t *testing.T) {
	if *transcriptDirectory == "" {
		testenv.Optional(t, "-transcripts DIRECTORY writes them")
	}

	must(t, os.MkdirAll(*transcriptDirectory, 0o755))
	for seed := range *lawSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			path := filepath.Join(*transcriptDirectory, fmt.Sprint(seed))
			must(t, os.WriteFile(path, []byte(drawReplay(seed).fullTranscript(t)), 0o644))
		})
	}
}
