package bench

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"os"
	"paxbank/client/nodes/launch"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
)

func TestANodeThatEndsFailsTheBenchmarkAtOnce(t *testing.T) {
	testenv.Long(t)
	server := testenv.Program(t, "server")
	bank, err := topology.Uniform(1, 3, 100, 1_000_000)
	if err != nil {
		t.Fatal(err)
	}

	for during, change := range map[string]func(*Command){
		"run 1 of 1":  func(c *Command) { c.Rate, c.Transactions, c.Duration = 50, nil, new(time.Hour) },
		"the peak":    func(c *Command) { c.Clients, c.Inflight, c.Transactions, c.Duration = nil, nil, nil, new(time.Hour) },
		"resetting":   func(c *Command) { c.Sweep = []string{"read=0,50"} },
		"checking ba": func(*Command) {},
	} {
		c := small()
		c.JSON = false
		change(c)

		var out bytes.Buffer
		var nodes *launch.Processes
		env := Env{Stdout: &out, Topology: bank, Dir: t.TempDir(), Processes: func(p *launch.Processes) { nodes = p }}
		env.Command = []string{server, "--id", "{id}", "--listen", "{listen}", "--data", "{data}"}
		env.Progress = func(text string) {
			if strings.Contains(text, during) && nodes.PID("n2") != 0 {
				node, _ := os.FindProcess(nodes.PID("n2"))
				_ = node.Kill() // it may have ended already
			}
		}

		code, err := c.Run(t.Context(), env)
		text := out.String() + testenv.ReadFile(t, filepath.Join(env.Dir, junitFile))
		if code != exitFail || err != nil || strings.Count(text, "node n2 ended by itself") < 2 {
			t.Errorf("%s: exit code %d (%v):\n%s", during, code, err, text)
		}
	}
}
