package cli

import (
	"fmt"
	"path/filepath"
	"strings"
)

// example is a command line that works as written in the root of the repository.
type example struct{ args, what string }

// examples are printed by the help of every command.
var examples = map[string][]example{
	"init": {
		{"init my-bank --lang go", "in Go"},
		{"init my-bank --lang node", "in Node.js"},
	},
	"testsets": {
		{"testsets", "into ./testsets"},
		{"testsets my-tests", "into another directory"},
	},
	"run": {
		{"run testsets/course.csv", "run all sets"},
		{"run testsets/course.csv --sets 4 --step", "run set 4, then open a prompt at which you can print balances and logs"},
		{"run testsets/steps/1-one-node.csv --watch", "build and run again when a file changes"},
		{"run lab3.csv --console lab3.console.yaml", "a program with a console of its own"},
	},
	"doctor": {
		{"doctor", "two clusters of three nodes"},
		{"doctor --course sbu-2024-3", "the bank of a course"},
		{"doctor --clusters 1 --nodes-per-cluster 1", "a bank of one node, the first step"},
	},
	"shrink": {
		{"shrink testsets/course.csv", "reduce the first set that fails"},
		{"shrink testsets/course.csv --sets 4 --budget 1m", "reduce set 4, for a minute"},
	},
	"explore": {
		{"explore --budget 10s", "search for ten seconds"},
		{"explore --seed 2 --schedules 5 --restarts", "five other schedules, also with restarts"},
		{"explore --histories 20 --write more.csv", "write twenty random sets to a file"},
	},
	"expect": {
		{"expect testsets/course.csv --sets 4 --why", "explain the right outcome of each command in set 4"},
		{"expect testsets/course.csv --update", "write testsets/course.expected.csv, or correct its rows"},
		{"expect testsets/course.csv", "only print the rows of an expected file"},
	},
	"view": {
		{"view", "the last run"},
		{"view results/sample --export trace.json", "for ui.perfetto.dev"},
	},
	"diff": {
		{"diff testsets/course.csv results/course/latest", "run a test set again, and compare with its last run"},
		{"diff before/course/latest results/course/latest", "compare two stored runs; the first was run with --results before"},
		{"diff testsets/course.csv", "compare your bank with the reference server"},
		{`diff testsets/course.csv --b "bin/paxbank-server --id {id} --listen {listen} --data {data}"`, "compare another program with the reference server"},
	},
	"adapter": {
		{"adapter --id {id} --listen {listen} --data {data} python3 node.py", "as the node command in paxbank.yaml"},
		{"adapter --id n1 --listen 127.0.0.1:7001 --data n1 java Node", "one node, by hand"},
	},
	"grade": {
		{"grade submissions/* --suite examples/class/suite.yaml --fetch", "directories and archives, with their dependencies"},
		{"grade --suite examples/class/suite.yaml --roster roster.csv", "fill in the table of a course site"},
		{"grade submissions/* --suite examples/class/suite.yaml --shard 1/4", "a quarter of them, on one of four machines"},
		{"grade merge --suite examples/class/suite.yaml", "put the shards together"},
		{"grade --check --suite examples/class/suite.yaml", "only check the suite and this machine"},
	},
	"regrade": {
		{"regrade results/course/latest", "the last run of course.csv"},
		{"regrade results/sample --expected testsets/walkthrough.expected.csv", "with other expected values"},
	},
	"transcript": {
		{"transcript testsets/walkthrough.csv results/sample/summary.txt", "the output of one program"},
		{"transcript testsets/course.csv submissions/*/output.txt --console console.yaml", "the outputs of a class, read by a description"},
	},
	"console": {
		{"console lab3.csv --learn --start './bank-client {testset}' -o lab3.console.yaml", "operate the program, and get its description"},
		{"console lab3.csv --learn --from typescript", "learn from a saved session"},
	},
	"describe": {
		{"describe ann --suite lab3.suite.yaml", "asks how to start it, then watches you operate it"},
		{"describe late-ed --suite lab3.suite.yaml --start './bank-client {testset}'", "one that is not graded yet"},
	},
	"check": {
		{"check testsets/course.csv", "find errors, and print the test set as paxbank reads it"},
		{"check testsets/course.csv testsets/walkthrough.csv --quiet", "only errors and warnings"},
	},
	"completion": {
		{"completion bash", "in ~/.bashrc: source <(paxbank completion bash)"},
		{"completion zsh", "in ~/.zshrc: source <(paxbank completion zsh)"},
		{"completion fish", "in ~/.config/fish/config.fish: paxbank completion fish | source"},
	},
	"bench": {
		{"bench --duration 20s", "peak throughput, and latency under a light load"},
		{"bench --sweep cross=0,50,100", "the same for 0, 50 and 100 % of transfers across clusters"},
		{"bench --sweep inflight=1,4,16,64", "how latency grows with the load, as a table and a plot"},
		{"bench smallbank --rate 2000 --threshold 'p99 <=50ms'", "a known workload at a given load, with a limit"},
		{"bench --serve", "keep a bank running for a client of your own"},
		{"bench --reshard 10s", "throughput before, while and after items move"},
		{"bench --repeat 6 --save main", "keep a baseline"},
		{"bench --compare main --threshold 'throughput >=-10%'", "measure the same again, and limit the change"},
		{"bench --console lab3.console.yaml --testset lab3.csv", "a course project, by its own console"},
	},
}

// exampleText returns the examples of a command, for a program with the given name.
func exampleText(program, command string) string {
	var b strings.Builder
	b.WriteString("Examples:\n")
	for _, e := range examples[command] {
		fmt.Fprintf(&b, "\n\t# %s\n\t%s %s", e.what, program, e.here())
	}
	return b.String()
}

// stepsDir returns the directory with the test sets of the steps: that of a project of init, or
// that of the shipped test sets. It is "" if the working directory has neither.
func stepsDir() string {
	for _, dir := range []string{projectSteps, "testsets/steps"} {
		if exists(filepath.Join(dir, "1-one-node.csv")) {
			return dir
		}
	}
	return ""
}

// projectSteps is the directory of the test sets in a project of init.
const projectSteps = "steps"

// here returns the arguments for the working directory. A project of init has the test sets under
// other names.
func (e example) here() string {
	if stepsDir() != projectSteps {
		return e.args
	}
	return strings.NewReplacer("testsets/steps/", "steps/", "testsets/course.csv", "steps/9-course.csv",
		"testsets/walkthrough.csv --quiet", "steps/5-leader.csv --quiet", "view results/sample", "view").Replace(e.args)
}
