package support_test

import (
	"reflect"
	"strings"
	"testing"

	"paxbank/client/support/crashlog"
)

const (
	goLock = `internal/sync.(*Mutex).lockSlow(0x1)
	internal/sync/mutex.go:149 +0x15d fp=0x1 sp=0x2 pc=0x3
sync.(*Mutex).Lock(...)
	sync/mutex.go:46
main.(*node).Status(0x1, {0x0?, 0x0?}, 0x0?)
	bank/node.go:88 +0x4f
`
	goServer = `bank/proto/paxbank/v1._Control_Status_Handler({0x1, 0x2})
	bank/proto/paxbank/v1/control_grpc.pb.go:250 +0x1a6
google.golang.org/grpc.(*Server).serveStreams.func2.1()
	google.golang.org/grpc@v1.80.0/server.go:1035 +0x7f
created by main.serve in goroutine 9
	bank/main.go:46 +0x11d

`
)

var dumps = map[string]struct {
	dump string
	want []crashlog.Stack
}{
	"Go": {"SIGQUIT: quit\n\ngoroutine 1 gp=0x1 m=nil [IO wait]:\nmain.main()\n\tbank/main.go:44 +0x1\n\n" +
		strings.Repeat("goroutine 7 gp=0x1 m=nil [sync.Mutex.Lock, 2 minutes]:\n"+goLock+goServer, 15) +
		"goroutine 8 gp=0x1 m=nil [sync.Mutex.Lock]:\n" + goLock + "bank/paxos.(*Log[...]).lead(0x1)\n\tbank/paxos/log.go:140 +0x1\n" + goServer,
		[]crashlog.Stack{
			{Count: 1, State: "waiting for a lock", Frames: []string{"node.go:88 node.Status", "log.go:140 Log.lead"}},
			{Count: 15, State: "waiting for a lock", Frames: []string{"node.go:88 node.Status"}},
		}},
	"Java": {`"main" #3 [7] prio=5 os_prio=0 in Object.wait()  [0x1]
   java.lang.Thread.State: WAITING (on object monitor)
	at java.lang.Object.wait0(java.base@25/Native Method)
	at bank.Main.main(Main.java:36)

"executor-0" #20 [8] daemon prio=5 waiting for monitor entry  [0x1]
   java.lang.Thread.State: BLOCKED (on object monitor)
	at bank.Node.answer(Node.java:250)
	- waiting to lock <0x1> (a bank.Node)
	at bank.Node$Control.status(Node.java:120)
	at paxbank.v1.ControlGrpc$MethodHandlers.invoke(ControlGrpc.java:600)

"executor-1" #21 [9] daemon prio=5 waiting for monitor entry  [0x1]
   java.lang.Thread.State: BLOCKED (on object monitor)
	at bank.Node$Clients.lambda$read$0(Node.java:190)
	at bank.Node$Clients$$Lambda/0x1.get(Unknown Source)
	at java.lang.Thread.run(java.base@25/Thread.java:1474)

Found one Java-level deadlock:
=============================
"executor-1":
  waiting to lock monitor 0x1 (object 0x2, a java.lang.Object),

Java stack information for the threads listed above:
===================================================
"executor-1":
	at bank.Node$Clients.lambda$read$0(Node.java:190)
`, []crashlog.Stack{
		{Count: 1, State: "deadlocked", Frames: []string{"Node.java:190 Node.Clients.read"}},
		{Count: 1, State: "waiting for a lock", Frames: []string{"Node.java:250 Node.answer", "Node.java:120 Node.Control.status"}},
	}},
	"Python": {`Fatal Python error: Aborted

Thread 0x01 [worker] (most recent call first):
  File "/usr/lib/python3.15/threading.py", line 369 in wait
  File "/b/node.py", line 30 in vote
  File "/b/.venv/lib/python3.15/site-packages/grpc/_server.py", line 1 in _call

Current thread 0x02 (most recent call first):
  File "/b/main.py", line 47 in main
  File "/b/main.py", line 53 in <module>

Task (most recent call first):
  File "/usr/lib/python3.15/asyncio/locks.py", line 113 in Lock.acquire
  File "/b/node.py", line 103 in Node._lead
  File "/b/node.py", line 96 in Node.Submit
`, []crashlog.Stack{
		{Count: 1, State: "waiting for a lock", Frames: []string{"node.py:103 Node._lead", "node.py:96 Node.Submit"}},
		{Count: 1, State: "waiting", Frames: []string{"node.py:30 vote"}},
	}},
	"Node.js": {"KEYBOARD_INTERRUPT: Script execution was interrupted by `SIGINT`\n    at #lead (file:///b/node.js:9:18)\n    at listOnTimeout (node:internal/timers:685:17)\n",
		[]crashlog.Stack{{Count: 1, State: "running", Frames: []string{"node.js:9 #lead"}}}},
	"no dump": {"locked 7001\n\tat noon\n", nil},
}

func TestStacks(t *testing.T) {
	for name, c := range dumps {
		if got := crashlog.ReadDump(c.dump).Stacks; !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func FuzzStacks(f *testing.F) {
	for _, c := range dumps {
		f.Add(c.dump)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, s := range crashlog.ReadDump(text).Stacks {
			if s.Count < 1 || len(s.Frames) == 0 {
				t.Errorf("%+v", s)
			}
		}
		for line := range crashlog.Complaints(text) {
			crashlog.TraceAt(text, line)
		}
		if last := crashlog.LastLines(text, 2); len(last) > 2 {
			t.Errorf("%q", last)
		}
	})
}

func TestTheHolderOfALockComesFirst(t *testing.T) {
	for want, dump := range map[string]string{
		"holds a lock, waiting: Log.java:9 Log.sync": strings.Repeat(`#7 "pool" BLOCKED 2027-01-09T10:00:00Z
    at bank.Node.answer(Node.java:250)
    - waiting to lock <bank.Node@1b>
    at bank.Node.status(Node.java:120)

`, 3) + `#8 "timer" WAITING 2027-01-09T10:00:00Z
    at java.base/java.lang.Object.wait0(Native Method)
    - waiting on <bank.Node@1b>
    at bank.Node.elect(Node.java:70)
    - locked <bank.Node@1b>

#31 "" virtual WAITING 2027-01-09T10:00:00Z
    at java.base/java.util.concurrent.CompletableFuture.join(CompletableFuture.java:2138)
    at bank.Log.sync(Log.java:9)
    - locked <bank.Node@1b>
`,
		"chan receive: node.go:14 node.lead": strings.Repeat("goroutine 7 [sync.Mutex.Lock]:\nmain.(*node).lead(0x1)\n\t/b/node.go:11 +0x1\n\n", 2) +
			"goroutine 8 [select]:\nmain.tick(0x1)\n\t/b/time.go:5 +0x1\nmain.loop(0x1)\n\t/b/time.go:9 +0x1\n\n" +
			"goroutine 9 [chan receive]:\nmain.(*node).lead(0x1)\n\t/b/node.go:14 +0x1\n",
		"waiting: b.py:22 commit": strings.Repeat("Thread 0x1 (most recent call first):\n  File \"/b/b.py\", line 7 in beat\n  File \"/b/b.py\", line 3 in go\n\n", 200) +
			"Thread 0x2 (most recent call first):\n  File \"/usr/lib/python3.15/threading.py\", line 3 in wait\n  File \"/b/b.py\", line 22 in commit\n",
	} {
		if first := crashlog.ReadDump(dump).Stacks[0]; first.State+": "+first.Frames[0] != want {
			t.Errorf("%+v, want %s", first, want)
		}
	}
}

func TestWhatADumpLacks(t *testing.T) {
	const python = "Thread 0x1 (most recent call first):\n  File \"/usr/lib/python3.15/asyncio/base_events.py\", line 3 in run\n\n"
	const java = "\"VirtualThread-unblocker\" #9 daemon\n\n"
	const task = "Task (most recent call first):\n"
	for dump, want := range map[string]crashlog.Lack{
		"shutting down\n...\n":         crashlog.LacksAll,
		python:                         crashlog.LacksTasks,
		python + task:                  "",
		python + "...\n" + task:        crashlog.LacksOldest,
		java:                           crashlog.LacksVirtual,
		java + "#3 \"main\" WAITING\n": "",
		dumps["Node.js"].dump:          crashlog.LacksPromises,
	} {
		if got := crashlog.ReadDump(dump).Lack; got != want {
			t.Errorf("%q, want %q, for:\n%s", got, want, dump)
		}
	}
}

func TestAThreadInWaitHoldsNoLock(t *testing.T) {
	const ofJcmd = `#28 "sender" BLOCKED 2027-01-10T03:57:50.016642862Z
    at java.base/java.lang.Object.wait0(Native Method)
    at java.base/java.lang.Object.wait(Object.java:389)
    at bank.Paxos.send(Paxos.java:7)
    - locked <bank.Node@22a80405>

#29 "timer" BLOCKED 2027-01-10T03:57:50.016818782Z
    at bank.Paxos.tick(Paxos.java:8)
    - waiting to lock <bank.Node@22a80405>

#30 "" virtual WAITING 2027-01-10T03:57:50.016818782Z
    at java.base/java.util.concurrent.CompletableFuture.join(CompletableFuture.java:2138)
    at bank.Commit.log(Commit.java:9)
    - locked <bank.Node@22a80405>
`
	var states []string
	for _, stack := range crashlog.ReadDump(ofJcmd).Stacks {
		states = append(states, stack.State)
	}
	if got := strings.Join(states, "; "); got != "holds a lock, waiting; waiting for a lock; waiting for a lock" {
		t.Errorf("got %q", got)
	}
}
