//go:build unix

package grade

import (
	"bufio"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/store"
	"paxbank/internal/testenv"
)

var trials = flag.Uint64("trials", 6, "the number of disturbed gradings, from the seed -first on")

// These banks start no helpers, whose end nobody but they could see. Each is wrong if the provided file says so.
const (
	settledConsole = `. ./settings
while IFS='(,)' read -r _ _ from to amount _ && [ -z "$amount" ]; do :; done <"$1"
moved=0
while printf 'bank> ' && read -r word item; do
	if [ "$word" = go ]; then moved=$((amount)); continue; fi
	echo "n1: $((10 - (item == from) * moved + (item == to) * moved * (1 + edited + %d * (from == 7))))"
done
`
	settledNode = `. ./settings
for stored in "$6"/*; do
	if [ $((edited + %d)) != 0 ] && [ -e "$stored" ]; then exit 1; fi
done
exec '%s' "$@"
`
)

// disturbedClass returns a class with a right and a wrong bank, of which one is a console and the other has nodes.
func disturbedClass(t *testing.T, consoleIsWrong int) (k *class, want map[string]float64) {
	k = &class{t: t, dir: t.TempDir(), server: sharedServer(t)}
	gradetest.Write(t, k.dir, gradetest.Files{
		"suite.yaml": oneNode + "node: sh node.sh --id {id} --listen {listen} --data {data}\nbuild: sh settings\nown_console: true\n" +
			"provide: {settings: settings}\ntools: [" + k.server + "]\nsections: [{testset: a.csv, points: 2, fault: kill, limit: 1m}]\n",
		"a.csv":    "1,\"(5, 6, 2)\",[n1]\n2,\"(7, 8, 3)\",[n1]\n,F(n1),\n,R(n1),\n",
		"settings": "edited=0", "suite.consoles/console.yaml": strings.Replace(oddConsole, "deadline: 1s", "deadline: 5s", 1),
	})
	k.add("console", gradetest.Files{"bank.sh": fmt.Sprintf(settledConsole, consoleIsWrong)})
	k.add("nodes", gradetest.Files{"node.sh": fmt.Sprintf(settledNode, 1-consoleIsWrong, k.server)})
	return k, map[string]float64{"console": float64(2 - consoleIsWrong), "nodes": float64(1 + consoleIsWrong)}
}

// gradeInProcess calls disturb after a number of steps, unless the grading ends before. It returns the steps.
func (k *class) gradeInProcess(after int, disturb func(pid int)) (steps []string) {
	cmd := exec.CommandContext(k.t.Context(), os.Args[0], classCommand, k.dir)
	cmd.Stderr = k.t.Output()
	out, err := cmd.StdoutPipe()
	if err != nil || cmd.Start() != nil {
		k.t.Fatal("the grader does not start", err)
	}
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if steps = append(steps, lines.Text()); len(steps) == after {
			disturb(cmd.Process.Pid)
		}
	}
	_ = cmd.Wait() // only the scores count
	return steps
}

// family returns a process and its descendants.
func family(pid int) []int {
	all := []int{pid}
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	for _, list := range lists {
		children, _ := os.ReadFile(list) // it may have ended
		for word := range strings.FieldsSeq(string(children)) {
			child, _ := strconv.Atoi(word)
			all = append(all, family(child)...)
		}
	}
	return all
}

// victimAmong returns a process of a grading. Most of the time the grader runs alone, so this mostly awaits a bank.
func victimAmong(pid int, random *rand.Rand) int {
	const withBank = 4 // grader, worker, sandbox and program
	all := family(pid)
	if random.IntN(4) == 0 {
		return all[random.IntN(len(all))]
	}
	for end := time.Now().Add(2 * time.Second); len(all) < withBank && time.Now().Before(end); all = family(pid) {
		time.Sleep(5 * time.Millisecond)
	}
	return all[len(all)-1-random.IntN(min(len(all), withBank-1))]
}

func pauseFamily(pid int, d time.Duration) {
	var stopped []int
	for before := -1; before < len(stopped); {
		before = len(stopped)
		for _, member := range family(pid) {
			if !slices.Contains(stopped, member) && syscall.Kill(member, syscall.SIGSTOP) == nil {
				stopped = append(stopped, member)
			}
		}
	}
	time.Sleep(d)
	for _, member := range slices.Backward(stopped) {
		_ = syscall.Kill(member, syscall.SIGCONT)
	}
}

// usualSteps is a little less than a grading of a disturbedClass prints.
const usualSteps = 40

// After a disturbance and one more grading, every score is the undisturbed one.
func TestDisturbedGradings(t *testing.T) {
	testenv.Long(t)
	needSandbox(t)
	t.Parallel()
	if _, err := os.Stat("/proc/thread-self/children"); err != nil {
		testenv.Unsupported(t, "this kernel does not list the children of a process")
	}
	for seed := *firstSeed; seed < *firstSeed+*trials; seed++ {
		kind := []string{"kill", "pause", "edit"}[seed%3]
		t.Run(fmt.Sprint(seed, "-", kind), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0))
			k, want := disturbedClass(t, int(seed%2))
			after, what := 1+random.IntN(usualSteps), "nothing"
			steps := k.gradeInProcess(after, func(pid int) {
				time.Sleep(time.Duration(random.IntN(30)) * time.Millisecond)
				switch what = kind; kind {
				case "kill":
					victim := victimAmong(pid, random)
					command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", victim))
					what = fmt.Sprintf("kill of %.60q", command)
					_ = syscall.Kill(victim, syscall.SIGKILL) // it may have ended
				case "pause":
					pauseFamily(pid, time.Duration(500+random.IntN(6000))*time.Millisecond)
				case "edit":
					gradetest.Write(t, k.dir, gradetest.Files{"settings": "edited=1"})
				}
			})
			t.Logf("%s at step %d of %d, after %q", what, after, len(steps), steps[min(after, len(steps))-1])
			gradetest.Write(t, k.dir, gradetest.Files{"settings": "edited=0"})
			k.despiteStandstills(func() { k.gradeInProcess(0, nil) })
			for name, points := range want {
				g, err := store.Read(filepath.Join(k.dir, "class", "submissions", name, store.GradeFile))
				if err != nil || g == nil || gradetest.Points(g.Score) != points {
					t.Errorf("%s does not have %v points (%v): %q", name, points, err, k.row(name))
				}
			}
		})
	}
}
