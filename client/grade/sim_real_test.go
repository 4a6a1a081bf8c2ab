package grade

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/worker"
	"paxbank/client/judge/result"
	"paxbank/client/support/sandbox"
	"paxbank/internal/testenv"
)

// graderCommand makes the test binary run one command of a history.
const graderCommand = "__history"

// realGrader runs a command with real builds, workers and sandboxes, and really dies at its Stop.
func realGrader(dir, text string) (exitCode int, err error) {
	var c command
	if err := json.Unmarshal([]byte(text), &c); err != nil {
		return 0, err
	}
	o := Options{Sandbox: sandbox.Required, Worker: []string{os.Args[0], worker.Command}}
	if o.Suite, err = readWithFlags(dir); err != nil {
		return 0, err
	}
	o.contention = func() float64 { return 1 }
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var writes atomic.Int64
	gradetest.Intercept(filepath.Join(dir, "results"), func(_ string, apply func() error) error {
		if writes.Add(1) == int64(c.StopAt) {
			if c.Stop == killed {
				_ = testenv.Signal(os.Getpid(), syscall.SIGKILL)
			}
			cancel()
		}
		return apply()
	})
	class, err := c.call(ctx, dir, o)
	if err != nil {
		return 0, err
	}
	return class.ExitCode(), nil
}

// failingBwrap returns a PATH whose bubblewrap runs a script first, if the command that it is to reach has a text.
func failingBwrap(t *testing.T, text, script string) string {
	t.Helper()
	real, err := exec.LookPath("bwrap")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	const wrapper = "#!/bin/sh\ncase $PAXBANK_SANDBOX_ENTRY in *'%s'*) %s ;; esac\nexec '%s' \"$@\"\n"
	gradetest.Write(t, dir, gradetest.Files{"bwrap": fmt.Sprintf(wrapper, text, script, real)})
	return dir + string(filepath.ListSeparator) + os.Getenv("PATH")
}

const (
	badMount = `set -- --ro-bind /no/such/directory /x "$@"`
	// The parent of a node's sandbox is its worker.
	endWorker = `kill -TERM $PPID`
)

// withProcesses returns what runs each command in a process of its own.
func withProcesses(t *testing.T) func(*world, command) int {
	return func(w *world, c command) int {
		text, _ := json.Marshal(c) // plain data
		cmd := exec.CommandContext(t.Context(), os.Args[0], graderCommand, w.dir, string(text))
		path := os.Getenv("PATH")
		switch c.Trouble {
		case noBuildSandbox:
			path = failingBwrap(t, "build.sh", badMount)
		case noNodeSandbox:
			path = failingBwrap(t, "node.sh", badMount)
		case workersEnded:
			path = failingBwrap(t, "node.sh", endWorker)
		case workerEndedOnce:
			path = failingBwrap(t, "node.sh", `/bin/mkdir "$0.once" 2>/dev/null && `+endWorker)
		}
		cmd.Env = append(os.Environ(), "PATH="+path)
		output, err := cmd.CombinedOutput()
		if len(output) > 0 || cmd.ProcessState == nil {
			w.fail("%s (%v)", output, err)
		}
		return cmd.ProcessState.ExitCode() // endedEarly after a signal
	}
}

// The same rules hold without stand-ins.
func TestHistoriesWithRealProcesses(t *testing.T) {
	testenv.Long(t)
	needSandbox(t)
	troubles := []trouble{noBuildSandbox, noNodeSandbox, workersEnded, workerEndedOnce}
	for seed, trouble := range troubles {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			h := newHistorian(uint64(seed))
			h.students, h.shards = simStudents[:2], false
			h.flaws, h.downloads = []flaw{crashes, doesNotBuild, badSyntax, flawless}[seed:][:1], []download{noDownload}
			h.descriptions = []description{notYAML, openQuote}
			steps := []step{
				{"annika hands in a bank that is right", func(w *world) { w.receive(handIn{"annika", 1, flawless, noDownload}) }},
				h.handIn("bogdan"),
				command{Names: h.students, Trouble: trouble}.step(),
				command{Names: h.students}.step(),
			}
			// What follows does not depend on the trouble, so one history has each.
			switch trouble {
			case noBuildSandbox:
				steps = append(steps, command{Names: h.students, Again: true, Stop: killed, StopAt: 15 + h.IntN(30)}.step())
			case noNodeSandbox:
				steps = append(steps, h.edit(), command{Names: h.students, Stop: ctrlC, StopAt: 10 + h.IntN(15)}.step(), undoStep)
			}
			sim := &simulator{execute: withProcesses(t), group: "none"}
			sim.provide = provideServer(t)
			if violation := sim.newWorld(t.TempDir()).play(steps); violation != "" {
				t.Errorf("%s\nin this history:%s", violation, listed(steps))
			}
		})
	}
}

// A real sandbox that fails costs no point, also where its caller goes on without it.
func TestSandboxFailsAtEachStage(t *testing.T) {
	needSandbox(t)
	const (
		console    = "start: sh bank.sh {testset}\nprompt: '> '\nask: [db]\nsettle: 100ms\n"
		secondTime = `/bin/mkdir "$0.once" 2>/dev/null || ` + badMount
	)
	for _, stage := range []struct {
		name, command, script string
		files                 gradetest.Files
	}{
		{"build", "build.sh", badMount, gradetest.Files{intake.ManifestFile: "build: sh build.sh\n" + good, "build.sh": ""}},
		{"package manager", `"install"`, badMount, gradetest.Files{
			intake.ManifestFile: "node: sh -c 'exit 1; node a.js' {id} {listen} {data}\n", "package.json": `{"dependencies": {"a": "file:a"}}`,
		}},
		{"worker", `"Args":["true"]`, badMount, gradetest.Files{intake.ManifestFile: good}},
		{"node", "./server", badMount, gradetest.Files{intake.ManifestFile: good}},
		{"restart", "./server", secondTime, gradetest.Files{intake.ManifestFile: good}},
		{"console", "SUPERVISOR", badMount, gradetest.Files{intake.ManifestFile: "console: c.yaml\n", "c.yaml": console, "bank.sh": ""}},
	} {
		t.Run(stage.name, func(t *testing.T) {
			if stage.name == "package manager" {
				testenv.Need(t, "npm")
			}
			k := newClass(t, "")
			gradetest.Write(t, k.dir, gradetest.Files{
				"suite.yaml": oneNode + provideServer(t) + "sections: [{testset: a.csv, fault: kill, deadline: 1s}]\n",
				"a.csv":      "1,F(n1),\n,R(n1),\n,\"(1, 2, 3)\",\n",
			})
			k.add("ann", stage.files)
			o := k.options()
			o.Sandbox, o.Fetch, o.Dependencies = sandbox.Required, true, t.TempDir()
			t.Setenv("PATH", failingBwrap(t, stage.command, stage.script))
			c := k.grade(t.Context(), o)
			row := k.row("ann")
			if c.ExitCode() != result.ExitInternal || row[3] != "" || !strings.Contains(row[len(row)-1], "/no/such/directory") {
				t.Errorf("exit code %d, %q", c.ExitCode(), row)
			}
		})
	}
}
