package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

// A bank with a protocol of its own passes a test set by its adapter: with transfers in and across
// clusters, and a node that fails and recovers.
func TestAdapter(t *testing.T) {
	testenv.Long(t)
	dir := testenv.Programs(t, "client")
	testenv.Install(t, "examples/course-bank", filepath.Join(dir, "node"))
	run := exec.Command(filepath.Join(dir, "paxbank"), "run", "small.csv", "--clusters", "2", "--items", "600", "--results", filepath.Join(dir, "results"),
		"--node-cmd", filepath.Join(dir, "node")+" --id {id} --listen {listen} --data {data}")
	out, err := run.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "1 of 1 set passed") {
		t.Errorf("%v\n%s", err, out)
	}
}

// The node in docs/reference/adapters.md passes a test set. If it asks for it, it is told when a set begins.
func TestProgramOfThePage(t *testing.T) {
	testenv.Need(t, "python3")
	page, err := os.ReadFile("../../docs/reference/adapters.md")
	if err != nil {
		t.Fatal(err)
	}
	_, program, _ := strings.Cut(string(page), "```python\n")
	program, _, _ = strings.Cut(program, "```")
	program = strings.Replace(program, `q["id"]}`, `q["id"], "begin_set": True}; print(q.get("set"))`, 1)
	dir := testenv.Programs(t, "client")
	client := filepath.Join(dir, "paxbank")
	for name, text := range map[string]string{"node.py": program, "t.csv": "1,\"(1, 2, 3)\",[n1]\n,F(n1),\n,R(n1),\n,(1),\n2,\"(1, 2, 11)\",[n1]\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	run := exec.Command(client, "run", "t.csv", "--clusters", "1", "--nodes-per-cluster", "1",
		"--node-cmd", "./paxbank adapter --id {id} --listen {listen} --data {data} python3 node.py")
	run.Dir = dir
	if out, err := run.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	log, err := os.ReadFile(filepath.Join(dir, "results/t/latest/nodes/n1.log"))
	if got := strings.Count(string(log), "{'live': [1], 'contacts': [1]}"); got != 2 {
		t.Errorf("%d of 2 sets were announced (%v)", got, err)
	}
}
