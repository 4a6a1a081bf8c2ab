//go:build unix

package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/harness/harnesstest"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// clientSays runs the client beside the reference server, and checks its exit code and output.
func clientSays(t *testing.T, dir string, code int, args []string, wanted ...string) string {
	t.Helper()
	out, got := testenv.Try(t, dir, append([]string{filepath.Join(testenv.Programs(t, "client", "server"), "paxbank")}, args...)...)
	if got != code {
		t.Fatalf("%q: exit code %d, want %d\n%s", args, got, code, out)
	}
	for _, want := range wanted {
		if !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			t.Errorf("%q: no %q in\n%s", args, want, out)
		}
	}
	return out
}

func TestMidflightCommands(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{
		"f.csv": `1,"Title(all faults); Hold(c2 > c1); Start(1, 3001, 1); Resend; Wait(held c2 > c1); Kill(n1); Wait(leader c1); Drop; Restart(n9); R(n1); (2, 3, 4); Freeze(c3)"
2,"Hold(c1 > c2); Wait(held c2 > c1); Kill(c1); Start(1, 2, 3)"
3,"(1, 2, 1); Hold(c1 > c2); Wait(held c2 > c1) within 1ms; Wait(idle); (1, 2, 2); Resend(*); Resend(c2)"
4,"Start(1, 2, 1) by B; Start(1, 2, 2) by C; Hold(n4, n5 > c2); Wait(leader c2) within 9s; Wait(idle); Resend(*)"
`,
		"f.expected.csv": "Set Number,Check,Target,Expected,Points\n1,balance,3@n1,14,1\n2,balance,2,13,1\n",
	})
	out := clientSays(t, dir, 0, []string{"run", "f.csv"}, "1/1 all faults", "Set 2 skipped its faults from line 2 on: Wait(held c2 > c1): no link")
	if strings.Contains(out, "Set 1 did not") || !strings.Contains(out, "4 of 4 sets passed, 2 without their fault") {
		t.Error(out)
	}
	history := testenv.ReadFile(t, dir, "results/f/latest/history.jsonl")
	for _, event := range []string{"skipped: no link", "sends 2 transfers again", "sends 0 transfers again", "none of them reaches"} {
		if !strings.Contains(history, event) {
			t.Errorf("no event %q", event)
		}
	}
	run, err := record.Read(strings.NewReader(history))
	if err != nil {
		t.Fatal(err)
	}
	if b, c := run.Sets[3].Calls[0], run.Sets[3].Calls[1]; b.ClientID == c.ClientID {
		t.Errorf("B and C are one client: %+v, %+v", b, c)
	}
	clientSays(t, dir, 0, []string{"regrade", "results/f/latest"})
	clientSays(t, dir, 64, []string{"expect", "f.csv"}, "set 1 is not predicted: Hold(c2 > c1)")
}

// make e2e runs all of these sets on the server as it is specified.
func TestMidflightSetsPassWithEarlyRelease(t *testing.T) {
	testenv.Long(t)
	const crossShard = "2-15,25-27,29-33,35,37,39,42-45" // only in these does a fault meet a transfer between clusters
	file := filepath.Join(testenv.ModuleRoot(t), "testsets", "midflight.csv")
	clientSays(t, t.TempDir(), 0, []string{"run", file, "--early-release", "--sets", crossShard})
}

func TestExploreCorrectBank(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	dir := t.TempDir()
	clientSays(t, dir, 0, strings.Fields("explore --clusters 2 --schedules 2"), "2 schedules in", "hop 1, c2 > c1", "no failure found")
	const oneNode = "explore --clusters 1 --nodes-per-cluster 1"
	clientSays(t, dir, 0, strings.Fields(oneNode+" --histories 3"), "3 random sets in", "no failure found")
	clientSays(t, dir, 2, strings.Fields(oneNode+" --schedules 1"), "there is nothing to hold")
	clientSays(t, dir, 64, strings.Fields("explore --jobs 0"), "--jobs 0")
}

func TestExploreFindsABug(t *testing.T) {
	testenv.Long(t)
	testenv.NeedNodeModules(t, "examples/node-bank")
	dir := t.TempDir()
	// The bug needs no replica, and a bank without any has few situations and no elections.
	bank := []string{"--clusters", "2", "--nodes-per-cluster", "1", "--node-cmd",
		"node '" + filepath.Join(testenv.ModuleRoot(t), "examples/node-bank/node.js") + "' --id {id} --listen {listen} --data {data} --bug gives-up-alone"}
	clientSays(t, dir, 1, append(strings.Fields("explore --schedules 1000 --jobs 2 --shrink-budget 1s -o found.csv"), bank...), "FAIL", "fails in")
	clientSays(t, dir, 0, strings.Fields("run found.csv --clusters 2 --nodes-per-cluster 1"))
}

func TestLongMidflightSetIsShrunkAndRunFiveTimes(t *testing.T) {
	testenv.Long(t)
	testenv.NeedNodeModules(t, "examples/node-bank")
	t.Parallel()
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{"long.csv": `1,"Wait(quiet); (1, 2, 11)` + strings.Repeat("; (3)", 20) + `"`})
	node := "node '" + filepath.Join(testenv.ModuleRoot(t), "examples/node-bank/node.js") + "' --id {id} --listen {listen} --data {data}"
	args := append(strings.Fields("shrink long.csv --clusters 1 --nodes-per-cluster 1"), "--node-cmd", node+" --bug accepts-overdraft")
	clientSays(t, dir, 0, args, "it is short enough to read", "fails in 5 of 5 runs", "overdraft")
}

func TestHistoriesPass(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	clientSays(t, t.TempDir(), 0, strings.Fields("explore --clusters 2 --histories 2"), "2 random sets in")
}

func TestExploreWritesSets(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	dir, write := t.TempDir(), strings.Fields("explore --histories 3 --schedules 2 --write sets.csv")
	clientSays(t, dir, 0, write, "5 sets written")
	clientSays(t, dir, 64, write, "the file exists")
	clientSays(t, dir, 64, strings.Fields("explore --like sets.csv"), "set 1 has mid-flight commands")
	clientSays(t, dir, 64, strings.Fields("explore --write more.csv"), "needs a number of sets")
	clientSays(t, dir, 64, strings.Fields("explore --console c.yaml"), "--like")
}

func TestSearchOnAConsole(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	t.Parallel()
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, map[string]string{
		"t.csv": `1,"(5,6,1)","[n1,n2,n3]"
2,"(1,2,1)","[n1,n2,n3]"
,"(7,8,2)",
`,
		"t.course.yaml": "bank: {clusters: 1, items: 9}\n",
		"c.yaml":        harnesstest.ShellConsole, "bank.sh": harnesstest.ShellBank("$3"),
	})
	explore := strings.Fields("explore --console c.yaml --like t.csv --histories 3")
	clientSays(t, dir, 0, explore, "3 random sets in", "no failure found")
	testenv.WriteFiles(t, dir, map[string]string{"bank.sh": harnesstest.ShellBank("$3 == 2 ? 5 : $3")})
	clientSays(t, dir, 1, explore, "FAIL random set", "Set 2: balances", "reduced: from 2 commands on 3 live nodes to 1 command", "Set 1: balances", "--console c.yaml")
	if slow, _ := filepath.Glob(filepath.Join(dir, "results/explore/latest/finding-1/original-*")); slow != nil {
		t.Errorf("a known failure was looked for with the whole deadline: %q", slow)
	}
	clientSays(t, dir, 0, strings.Fields("shrink t.csv --console c.yaml -o small.csv"), "fails in 1 of 1")
	if small := testenv.ReadFile(t, dir, "small.csv"); !strings.HasPrefix(small, `1,"(7,8,2)","[n1,n2,n3]"`+"\n2,") {
		t.Errorf("reduced to\n%s", small)
	}
}
