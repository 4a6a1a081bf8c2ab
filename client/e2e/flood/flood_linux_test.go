package flood

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"paxbank/client/nodes/fakebank"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

func init() { testenv.MeasuresMemory() }

// mostMemory of a driver whose nodes answer with as much as they can.
const mostMemory = 300 << 20

// topologyOf writes a topology file for the bank's nodes.
func topologyOf(bank *fakebank.Bank) string {
	t := bank.Topology()
	var b strings.Builder
	b.WriteString("clusters:\n")
	for i, c := range t.Clusters {
		fmt.Fprintf(&b, "  - {id: %s, first_item: %d, last_item: %d, nodes: [", c.ID, t.Items.Ranges[i].First, t.Items.Ranges[i].Last)
		for _, n := range c.Nodes {
			fmt.Fprintf(&b, "{id: %s, address: %q}, ", n.ID, n.Address)
		}
		b.WriteString("]}\n")
	}
	return b.String()
}

// measured runs the built client and returns what it printed, its exit code and
// the most memory that it had, as taken tells it.
func measured(t *testing.T, taken func(pid int) int64, args ...string) (output string, code int, memory int64) {
	t.Helper()
	cmd := exec.Command(testenv.Program(t, "client"), args...)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = cmd.Wait() // the exit code says it
	}()
	for ticker := time.NewTicker(2 * time.Millisecond); ; {
		select {
		case <-ended:
			ticker.Stop()
			return out.String(), cmd.ProcessState.ExitCode(), memory
		case <-ticker.C:
			memory = max(memory, taken(cmd.Process.Pid))
		}
	}
}

// highWater is the most memory that a process has had, 0 when it is gone. What
// wait reports is no use: it counts what this process had when it forked.
func highWater(pid int) int64 { return statusBytes(pid, "VmHWM:") }

// allocated is the memory of a process without the pages of its program file. How many of those count as resident
// depends on the file system and its cache, and varies by half of the file.
func allocated(pid int) int64 { return statusBytes(pid, "RssAnon:") }

func statusBytes(pid int, field string) int64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(status), field)
	fields := strings.Fields(rest)
	if len(fields) == 0 {
		return 0
	}
	kib, err := strconv.ParseInt(fields[0], 10, 64)
	if err != nil {
		return 0
	}
	return kib << 10
}

// Nodes are other people's programs. One that answers with all that it has costs
// its own points, and neither the driver's memory nor the tester's time.
func TestFloods(t *testing.T) {
	testenv.Long(t)
	const one, some, many = 1, 2, 8
	for _, tc := range []struct {
		name  string
		flood fakebank.Flood
		sets  int
		code  int
		want  string // on the driver's output
	}{
		{"nothing", fakebank.Flood{}, some, 0, "pass"},
		{"log of tiny entries", fakebank.Flood{Calls: []string{"Log"}, Entries: 1_000_000}, some, 2, "node n1: Log: answered with more than the limit of "},
		{"log without end", fakebank.Flood{Calls: []string{"Log"}, Entries: 500, Endless: true}, some, 2, "node n1: Log: answered with more than the limit of "},
		{"just within the limit", fakebank.Flood{Calls: []string{"Log"}, Entries: 1_500}, many, 0, ""},
		{"database", fakebank.Flood{Calls: []string{"Database"}, Entries: 1_000_000}, some, 2, "node n1: Database: answered with more than the limit of "},
		{"views with long texts", fakebank.Flood{Calls: []string{"Views"}, Text: 4 << 20}, some, 2, "node n1: Views: answered with more than the limit of "},
		{"everything but Control", fakebank.Flood{Calls: []string{"SubmitStream", "Read", "Resolve", "Balance", "Database", "Log", "TransactionStatus", "Views", "Locks", "Timeline", "Performance"},
			Entries: 1_000_000, Text: 2 << 20}, one, 2, ""},
		{"status", fakebank.Flood{Calls: []string{"Status"}, Text: 64 << 10}, some, 69, "answered with more than the limit of 16 KiB for one message"},
		{"errors", fakebank.Flood{Calls: []string{"Log", "Views"}, Error: 256 << 10}, some, 0, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			bank, err := fakebank.Start(topology.Default())
			if err != nil {
				t.Fatal(err)
			}
			defer bank.Stop()
			bank.Flood = &tc.flood
			var sets strings.Builder
			for i := range tc.sets {
				fmt.Fprintf(&sets, "%d,\"(1, 2, 1)\",\n,\"(1, 3001, 1)\",\n,(2),\n", i+1)
			}
			dir := t.TempDir()
			set, topologyFile := filepath.Join(dir, "set.csv"), filepath.Join(dir, "bank.yaml")
			if err := os.WriteFile(set, []byte(sets.String()), 0o644); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(topologyFile, []byte(topologyOf(bank)), 0o644); err != nil {
				t.Fatal(err)
			}
			deadline := "30s"
			if slices.Contains(tc.flood.Calls, "SubmitStream") { // its commands last until then
				deadline = "1s"
			}
			began := time.Now()
			output, code, memory := measured(t, highWater, "run", set, "--topology", topologyFile, "--attach", "--erase", "--results", filepath.Join(dir, "results"), "--deadline", deadline)
			t.Logf("%d MiB, %s, exit code %d, %d bytes printed", memory>>20, time.Since(began).Round(time.Millisecond), code, len(output))
			if memory > mostMemory {
				t.Errorf("the driver took %d MiB", memory>>20)
			}
			if code != tc.code || !strings.Contains(output, tc.want) {
				t.Errorf("exit code %d, want %d and %q in\n%.3000s", code, tc.code, tc.want, output)
			}
		})
	}
}

// graders is the memory that a grader and its workers have now.
func graders(pid int) int64 {
	total := statusBytes(pid, "VmRSS:")
	tasks, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	if err != nil {
		return total
	}
	for _, task := range tasks {
		children, err := os.ReadFile(task)
		if err != nil {
			continue // that thread is gone
		}
		for child := range strings.FieldsSeq(string(children)) {
			command, err := os.ReadFile("/proc/" + child + "/cmdline")
			if id, bad := strconv.Atoi(child); err == nil && bad == nil && strings.Contains(string(command), "__grade") {
				total += statusBytes(id, "VmRSS:")
			}
		}
	}
	return total
}

// A class in which most submissions flood the grader: the others have their points,
// and the grader stays small.
func TestFloodedClass(t *testing.T) {
	testenv.Long(t)
	dir := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	var sets strings.Builder
	for i := range 2 {
		fmt.Fprintf(&sets, "%d,\"(1, 2, 1)\",\n,\"(1, 3001, 1)\",\n,(2),\n", i+1)
	}
	write("set.csv", sets.String())
	write("suite.yaml", fmt.Sprintf("provide: {server: %[1]s/paxbank-server, flood: %[1]s/node}\nsections:\n  - {testset: set.csv, points: 5, deadline: 30s}\n", testenv.Programs(t, "server", "client/e2e/flood/testdata/node")))
	args := []string{"grade", "--suite", filepath.Join(dir, "suite.yaml"), "--results", filepath.Join(dir, "results"), "--jobs", "2", "--sandbox", "none", "--slow-machine-ok"}
	for name, node := range map[string]string{
		"alice": "./server --id {id} --listen {listen} --data {data}", "entries": "./flood {id} {listen} entries {data}", "texts": "./flood {id} {listen} texts {data}",
		"endless": "./flood {id} {listen} endless {data}", "sly": "./flood {id} {listen} sly {data}", "zoe": "./server --id {id} --listen {listen} --data {data}",
	} {
		write(name+"/paxbank.yaml", "node: "+node+"\n")
		args = append(args, filepath.Join(dir, name))
	}
	// When the machine has stalled or was overloaded, paxbank gives no 0 points, and asks for another grading. That
	// keeps the results that there are.
	const attempts = 4
	var output string
	var code int
	for range attempts {
		var memory int64
		output, code, memory = measured(t, graders, args...)
		t.Logf("%d MiB", memory>>20)
		if memory > 1<<30 || memory == 0 {
			t.Errorf("the grader took %d MiB", memory>>20)
		}
		gradebook, err := os.ReadFile(filepath.Join(dir, "results", "class", "suite", "gradebook.csv"))
		if err != nil {
			t.Fatalf("%v\n%s", err, output)
		}
		if !bytes.Contains(gradebook, []byte("so this is no result")) {
			break
		}
		t.Logf("%s", gradebook)
	}
	if code != 0 {
		t.Errorf("exit code %d", code)
	}
	for name, points := range map[string]string{"alice": "5 of 5", "zoe": "5 of 5", "entries": "0 of 5", "texts": "0 of 5", "endless": "0 of 5", "sly": "0 of 5"} {
		if want := ": " + name + ": graded, " + points + " points"; !strings.Contains(output, want) {
			t.Errorf("%q is not in\n%s", want, output)
		}
	}
}

// Reading a test set takes a few times its size, whatever is in it.
func TestMemoryOfCheck(t *testing.T) {
	testenv.Long(t)
	const (
		size = 3 << 20
		base = 36 << 20 // what the program needs for any file, and what it reads at a time
		most = 10       // times the size of the file
	)
	fill := func(piece string) string { return strings.Repeat(piece, size/len(piece)) }
	bulk := "1,\"(1, 2, 1)\",\"[n1, n2, n3]\"\n" + fill(",\"(1204, 7301, 2)\",\n")
	utf16 := []byte("\xff\xfe")
	for _, r := range []byte(bulk) {
		utf16 = append(utf16, r, 0)
	}
	for name, tc := range map[string]struct {
		text string
		code int
		want string
	}{
		"bulk":                 {bulk, 0, " commands, 0 expected rows, 0 warnings"},
		"UTF-16":               {string(utf16), 0, " commands, 0 expected rows, 0 warnings"},
		"one cell":             {"1,\"" + fill("x") + "\"\n", 64, ":1:4: "},
		"commands in one cell": {"1,\"" + fill("(1234);") + "\"\n", 0, " commands"},
		"a long list":          {"1,(1),\"[" + fill("n1,") + "n1]\"\n", 64, "is too long for a list of live nodes"},
		"brackets":             {"1,\"" + fill("(") + fill(")") + "\"\n", 64, ":1:4: "},
		"errors":               {"1,(1)\n" + fill(",(x!)\n"), 64, " more errors"},
		"sets": {func() string {
			var b strings.Builder
			for i := 0; b.Len() < size; i++ {
				fmt.Fprintf(&b, "%d,(1)\n", i)
			}
			return b.String()
		}(), 64, "more than 20000 sets (split the file)"},
		"columns": {"1,(1)" + fill(",") + "\n", 64, "more than 16384 columns"},
	} {
		path := filepath.Join(t.TempDir(), "large.csv")
		if err := os.WriteFile(path, []byte(tc.text), 0o644); err != nil {
			t.Fatal(err)
		}
		output, code, memory := measured(t, allocated, "check", "--quiet", path)
		t.Logf("%s: %d MiB for %d MiB", name, memory>>20, len(tc.text)>>20)
		if limit := int64(base + most*len(tc.text)); memory == 0 || memory > limit {
			t.Errorf("%s: took %d MiB, want some and at most %d", name, memory>>20, limit>>20)
		}
		if code != tc.code || !strings.Contains(output, tc.want) {
			t.Errorf("%s: exit code %d, want %d and %q in\n%.1000s", name, code, tc.code, tc.want, output)
		}
	}
}
