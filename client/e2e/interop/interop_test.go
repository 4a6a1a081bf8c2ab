package interop

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/semaphore"

	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/judge/diagnosis"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/internal/testenv"
)

// runTimeout ends a run of the client that hangs. Most runs take seconds. A bank whose coordinator
// never aborts takes minutes, because the client waits out each of its own limits first.
const runTimeout = 10 * time.Minute

// variant is a row of variants.csv.
type variant struct {
	kind, name    string // right, bug or variation; and its name
	testset, sets string // file in the repository, and sets to run
	exit          int
	when          string // usual: without INTEROP; ci: with INTEROP=ci; "": only with INTEROP=all
	fault         string // "" is the client's default; the last column, which most rows leave out
	first, words  string // kinds that the first failed check may have, separated by |; text in a message
	cause         string // names that the first cause of every failed set may have, separated by |
}

const bank = "examples/node-bank"

func variants(t testing.TB, root string) []variant {
	t.Helper()
	f, err := os.Open(filepath.Join(root, bank, "variants.csv"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	in := csv.NewReader(f)
	in.FieldsPerRecord = -1
	rows, err := in.ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"kind", "name", "testset", "sets", "exit", "when", "first", "words", "cause", "fault"}; len(rows) == 0 || !slices.Equal(rows[0], want) {
		t.Fatalf("the columns of variants.csv are not %q", want)
	}
	var out []variant
	for i, r := range rows[1:] {
		if len(r) < 9 {
			t.Fatalf("variants.csv:%d: want at least 9 columns", i+2)
		}
		exit, err := strconv.Atoi(r[4])
		if err != nil {
			t.Fatalf("variants.csv:%d: exit code %q is not a number", i+2, r[4])
		}
		out = append(out, variant{kind: r[0], name: r[1], testset: r[2], sets: r[3], exit: exit, when: r[5], first: r[6], words: r[7], cause: r[8], fault: strings.Join(r[9:], "")})
	}
	return out
}

// rotationGroups divides the rows that do not run every time.
const rotationGroups = 10

// inRotation reports whether a row is in the group that a commit selects.
func inRotation(row int, commit string) bool {
	return commit != "" && row%rotationGroups == int(crc32.ChecksumIEEE([]byte(commit))%rotationGroups)
}

// sharers is the number of runs at a time. Runs mostly wait, so three fit on two cores.
const sharers = 3

// holding calls run with this many shares of the machine.
func holding(t *testing.T, machine *semaphore.Weighted, shares int64, run func()) {
	if err := machine.Acquire(t.Context(), shares); err != nil {
		t.Fatal(err)
	}
	defer machine.Release(shares)
	run()
}

func TestVariants(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	testenv.Long(t)
	testenv.NeedNodeModules(t, bank)
	client := testenv.Program(t, "client")
	mode := os.Getenv("INTEROP")
	machine := semaphore.NewWeighted(sharers)
	var runs []variant
	for _, v := range variants(t, root) {
		if runs = append(runs, v); v.kind == "variation" && v.when != "usual" && mode == "all" {
			v.fault = setting.Kill // what is right has to be right with both kinds of fault
			runs = append(runs, v)
		}
	}
	for i, v := range runs {
		t.Run(v.title(), func(t *testing.T) {
			if mode == "none" {
				testenv.Optional(t, "not with INTEROP=none")
			}
			if !v.isWanted(mode, inRotation(i, os.Getenv("INTEROP_ROTATE"))) {
				testenv.Optional(t, "with INTEROP=all")
			}
			t.Parallel()
			v.test(t, root, client, machine)
		})
	}
}

// isWanted reports whether a row runs with a value of INTEROP. With ci, the usual rows have run in an earlier step.
func (v *variant) isWanted(mode string, inRotation bool) bool {
	switch mode {
	case "all":
		return true
	case "ci":
		return v.when != "usual" && (v.when == "ci" || inRotation)
	default:
		return v.when == "usual"
	}
}

func (v *variant) title() string {
	name := strings.Trim(v.kind+"-"+v.name, "-") + "-" + strings.TrimSuffix(filepath.Base(v.testset), ".csv")
	if v.fault != "" {
		name += "-" + v.fault
	}
	return name
}

// canMiss reports whether the bug needs a mid-flight fault. That can miss its moment, because paxbank cannot tell a
// heartbeat from the message that it waits for.
func (v *variant) canMiss() bool {
	return v.exit != result.ExitPass && slices.Contains([]string{"midflight.csv", "restarts.csv", "stuck-then-killed.csv", "late-commit.csv"}, filepath.Base(v.testset))
}

// maxMisses ends the runs of a set that can no longer find its bug. How often it does is no matter of a test:
// BenchmarkMidflightRate measures that.
const maxMisses = 12

// test compares a run with the row of variants.csv. A run that has missed its moment says nothing, and is repeated.
// No other row runs then: their load delays the bank's steps, which is one cause of a miss.
func (v *variant) test(t *testing.T, root, client string, machine *semaphore.Weighted) {
	shares := int64(1)
	for range maxMisses {
		var missed bool
		holding(t, machine, shares, func() { missed = v.missed(t, root, client) })
		if !missed {
			return
		}
		t.Log("the run has missed the bug")
		shares = sharers
	}
	t.Errorf("none of %d runs has found the bug", maxMisses)
}

// missed runs the row. It ends the test if the run differs from it in anything but a miss.
func (v *variant) missed(t testing.TB, root, client string) bool {
	code, wrong, messageText := v.decided(t, root, client)
	if v.canMiss() && code == result.ExitPass {
		return true
	}
	if len(wrong) > 0 {
		t.Fatalf("%s; checks that did not pass:\n%s", strings.Join(wrong, "; "), messageText)
	}
	return false
}

// decided is try, repeated if the verdict is unknown or the nodes did not start. A busy machine can cause
// these, but not a wrong result.
func (v *variant) decided(t testing.TB, root, client string) (code int, wrong []string, messageText string) {
	for range judge.MaxAttempts {
		code, wrong, messageText = v.try(t, root, client)
		if code == v.exit || code != result.ExitUnknown && code != result.ExitNodes {
			break
		}
		t.Logf("exit code %d:\n%s", code, messageText)
	}
	return code, wrong, messageText
}

// try runs the client with the variant. It returns the exit code, the differences from the row
// of variants.csv, and the messages of the checks that did not pass.
func (v *variant) try(t testing.TB, root, client string) (code int, wrong []string, messageText string) {
	node := fmt.Sprintf("node %s/node.js --id {id} --listen {listen} --data {data}", bank)
	if v.name != "" {
		node += " --" + v.kind + " " + v.name
	}
	ctx, cancel := context.WithTimeout(t.Context(), runTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, client, "run", v.testset, "--sets", v.sets, "--json", "--results", t.TempDir(), "--node-cmd", node)
	if v.fault != "" {
		cmd.Args = append(cmd.Args, "--fault", v.fault)
	}
	cmd.Dir = root
	// On SIGTERM the client ends its nodes.
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = 20 * time.Second
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatalf("running the client: %v\n%s", err, stderr.String())
	}
	var summary report.Summary
	if err := json.Unmarshal(out, &summary); err != nil {
		t.Fatalf("the summary cannot be read: %v\n%s", err, stderr.String())
	}
	failed, messages := messagesOf(&summary)
	if ctx.Err() != nil {
		t.Fatalf("the run did not end within %s\n%s%s", runTimeout, stderr.String(), strings.Join(messages, "\n"))
	}
	code, messageText = cmd.ProcessState.ExitCode(), strings.Join(messages, "\n")
	if code > result.ExitUnknown {
		messageText += stderr.String()
	}
	if code != v.exit {
		wrong = append(wrong, fmt.Sprintf("exit code %d, want %d", code, v.exit))
	}
	if all := summary.Score == summary.MaxScore; all != (v.exit == result.ExitPass) && v.exit != result.ExitUnknown {
		wrong = append(wrong, fmt.Sprintf("%g of %g points", summary.Score, summary.MaxScore))
	}
	for i := range summary.Sets {
		set := &summary.Sets[i]
		switch n := len(set.Causes); {
		case set.Verdict == result.Pass || v.cause == "":
		case n == 0 || n > diagnosis.MaxCauses:
			wrong = append(wrong, fmt.Sprintf("set %d has %d causes", set.Set, n))
		case !v.allowsCause(&set.Causes[0]):
			wrong = append(wrong, fmt.Sprintf("the first cause of set %d is %s (line %d, %s), want %s", set.Set, set.Causes[0].Name, set.Causes[0].Line, set.Causes[0].Evidence, v.cause))
		}
	}
	if len(failed) > 0 && v.first != "" && !slices.Contains(strings.Split(v.first, "|"), failed[0]) {
		wrong = append(wrong, fmt.Sprintf("the first check that fails is %s, want %s", failed[0], v.first))
	}
	if !strings.Contains(messageText, v.words) {
		wrong = append(wrong, fmt.Sprintf("no message contains %q", v.words))
	}
	return code, wrong, messageText
}

// allowsCause reports whether the row lists the name of a cause. If the record can fit several mistakes, the row lists
// "suspect:NAME", and NAME must be among the suspects of the cause.
func (v *variant) allowsCause(c *result.Cause) bool {
	allowed := strings.Split(v.cause, "|")
	isAllowedSuspect := func(name string) bool { return slices.Contains(allowed, "suspect:"+name) }
	return slices.Contains(allowed, c.Name) || slices.ContainsFunc(c.Suspects, isAllowedSuspect)
}

// messagesOf returns the kinds of the checks that failed, and the messages of those that failed
// or are unknown, in the order in which they are printed.
func messagesOf(s *report.Summary) (failed, messageText []string) {
	for i := range s.Sets {
		for k := range s.Sets[i].Checks {
			c := &s.Sets[i].Checks[k]
			if c.Verdict == result.Fail {
				failed = append(failed, c.Check)
			}
			if c.Verdict != result.Pass {
				messageText = append(messageText, fmt.Sprintf("set %d: %s %s %s: %s", s.Sets[i].Set, c.Verdict, c.Check, c.Target, c.Message))
			}
		}
	}
	return failed, messageText
}
