package cli

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
)

// openEnded matches the examples that serve, watch, search or measure. They are interrupted once they have had
// the time to reject their arguments.
var openEnded = regexp.MustCompile(`^(adapter|bench|diff|explore|shrink)\b|^view$|--watch`)

// usersFiles are those that the examples name and the repository does not have.
var usersFiles = map[string]string{
	"lab3.csv":          "1,\"(1, 2, 3)\",\n",
	"lab3.yaml":         "clusters: [{id: c1, nodes: [n1], first_item: 1, last_item: 9}]\n",
	"lab3.console.yaml": "start: ./bank-client {testset}\nprompt: 'bank> '\nnext: go\nask: ['show {item}']\n",
	"bank-client": `#!/bin/sh
while printf 'bank> ' && read word item; do
	[ -z "$item" ] || awk -F '[(), "]+' -v item="$item" '$2 == item { b -= $4 } $3 == item { b += $4 } END { print "n1: " 10 + b }' "$1"
done`,
	"typescript":                 "bank> go\nbank> show 1\nn1: 7\nbank> show 2\nn1: 13\nbank> ",
	"lab3.suite.yaml":            "sections: [{name: lab, testset: lab3.csv}]\n",
	"console.yaml":               "replicas: all\n",
	"submissions/ann/output.txt": "Set 1\n",
	"submissions/bob/output.txt": "Set 1\n",
	"submissions/cy/output.txt":  "Set 1\n",
	"submissions/di/output.txt":  "Set 1\n",
	"paxbank.yaml":               "node: bin/paxbank-server --id {id} --listen {listen} --data {data}\n",
	"roster.csv":                 "ID,Lab 3\nann,\n",
	// Nodes in other languages that are still starting.
	"bin/python3": "#!/bin/sh\nexec cat 3>&1 >/dev/null\n",
	"bin/java":    "#!/bin/sh\nexec cat 3>&1 >/dev/null\n",
}

// Every example of the help texts is accepted and ends with a verdict.
func TestExamplesRun(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	testenv.Need(t, "bwrap")
	t.Parallel()
	for _, group := range commandGroups {
		t.Run(group.title, func(t *testing.T) {
			t.Parallel()
			dir := usersDirectory(t)
			for _, command := range group.commands {
				for _, e := range examples[command] {
					runExample(t, dir, e.args)
				}
			}
		})
	}
}

// usersDirectory returns a new directory with the programs and files that the examples name.
func usersDirectory(t *testing.T) string {
	dir := t.TempDir()
	testenv.WriteFiles(t, dir, usersFiles)
	for _, shipped := range []string{"testsets", "results/sample", "examples/class", "proto/paxbank"} {
		if err := os.CopyFS(filepath.Join(dir, shipped), os.DirFS(filepath.Join("../..", shipped))); err != nil {
			t.Fatal(err)
		}
	}
	for _, program := range []string{"client", "server"} {
		testenv.Install(t, program, filepath.Join(dir, "bin", testenv.ProgramName(program)))
	}
	testenv.Run(t, dir, "sh", "-c", "chmod +x bank-client bin/*")
	return dir
}

func runExample(t *testing.T, dir, args string) {
	limit, typed := 5*time.Minute, ""
	if openEnded.MatchString(args) {
		limit = 2 * time.Second
	}
	switch {
	case strings.HasPrefix(args, "init"):
		testenv.Run(t, dir, "rm", "-rf", "my-bank")
	case strings.HasPrefix(args, "adapter"):
		args = strings.NewReplacer("{id}", "n1", "{listen}", "127.0.0.1:0", "{data}", "n1", ":7001", ":0").Replace(args)
	case strings.HasPrefix(args, "grade"):
		args += " --slow-machine-ok" // other tests are running
	case strings.HasPrefix(args, "regrade results/course") || args == "view": // the last run may have been interrupted
		testenv.Try(t, dir, "bin/paxbank", "run", "testsets/course.csv", "--sets", "1")
	case strings.HasPrefix(args, "diff ") && strings.Contains(args, "results/course"):
		testenv.Try(t, dir, "bin/paxbank", "run", "testsets/course.csv", "--sets", "1", "--results", "before")
		testenv.Try(t, dir, "bin/paxbank", "run", "testsets/course.csv", "--sets", "1")
	case strings.Contains(args, "--compare"): // the example of --save was interrupted, and a busy machine saves nothing
		const small = "--clusters 1 --nodes-per-cluster 1 --clients 1 --inflight 1 --transactions 20"
		testenv.Run(t, dir, "sh", "-c", "bin/paxbank bench --repeat 6 "+small+" && mkdir -p results/bench/saved/main && "+
			"cp results/bench/latest/bench.json results/bench/saved/main")
	case strings.HasPrefix(args, "describe"):
		testenv.Run(t, dir, "sh", "-c", "mkdir -p ann late-ed && cp bank-client ann && cp bank-client late-ed")
		if typed = "go\nshow 1\nshow 2\n"; !strings.Contains(args, "--start") {
			typed = "\n\n./bank-client {testset}\n" + typed
		}
	case strings.Contains(args, "--learn --start"):
		testenv.Run(t, dir, "rm", "-f", "lab3.console.yaml")
		typed = "go\nshow 1\nshow 2\n"
	}
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", `unset DISPLAY WAYLAND_DISPLAY; PATH=$PWD/bin:$PATH; exec paxbank `+args)
	cmd.Dir, cmd.Stdin, cmd.WaitDelay = dir, strings.NewReader(typed), time.Minute
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	out, err := cmd.CombinedOutput()
	code := cmd.ProcessState.ExitCode()
	t.Logf("exit code %d: %s", code, args)
	verdict := code == result.ExitPass || code == result.ExitFail || code == result.ExitUnknown
	interrupted := openEnded.MatchString(args) && ctx.Err() != nil && code != result.ExitUsage
	if !verdict && !interrupted {
		t.Errorf("paxbank %s: %v\n%s", args, err, out)
	}
}
