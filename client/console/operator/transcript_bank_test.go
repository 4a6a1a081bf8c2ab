package operator

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/console/supervisor"
	"paxbank/client/input/testset"
	"paxbank/client/support/sandbox"
)

// simulatedBank is a host whose programs are a right bank of three nodes, with seeded delays. A command that begins with
// "node" starts a server, "prepare" ends at once, and any other starts the client. Its further words are habits:
//
//	bare        it shows no prompt
//	menu        a menu comes before each prompt
//	sure        it asks a question before each set
//	early       the prompt comes before the transfers have ended
//	late        balances come after the prompt
//	runs, all   it runs the first set, or all sets, without being told
//	hangs, spins, quits, kills
//	            at a transfer of 7 it blocks, computes for ever, exits, or crashes the second server
//	throws      it prints the stack trace of a thread at its start
//	slow, sleeps
//	            a transfer of 7 sleeps for 25 s, or for 100 s
type simulatedBank struct {
	*stage
	random   *rand.Rand
	note     func(format string, args ...any)
	closed   chan struct{}
	balances map[int64]int64
}

// simulatedProgram is a process of a simulatedBank.
type simulatedProgram struct {
	*actor
	bank   *simulatedBank
	words  []string
	lines  chan string
	random *rand.Rand
	sets   []testset.Set
}

// instant lets the terminal take some output before paxbank looks at it. Without that, the order would be a race.
const instant = time.Microsecond

func (b *simulatedBank) OpenTerminal(bool) (Device, error) {
	p := &simulatedProgram{actor: &actor{stage: b.stage}, bank: b, lines: make(chan string, 100)}
	p.random = rand.New(rand.NewPCG(b.random.Uint64(), 0))
	p.PipeReader, p.screen = io.Pipe()
	return p, nil
}

func (b *simulatedBank) Kill(pid int) error {
	b.note("kills %s", b.programs[pid-1].name)
	b.change(func() { b.programs[pid-1].end("signal: killed") })
	time.Sleep(instant)
	return nil
}

func (b *simulatedBank) Close() {
	close(b.closed)
	b.stage.Close()
	time.Sleep(time.Millisecond) // the programs end meanwhile
}

func (b *simulatedBank) change(do func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	do()
}

func (p *simulatedProgram) Spawn(program supervisor.Program) (int, error) {
	p.words = program.Args
	p.bank.change(func() {
		p.programs = append(p.programs, p.actor)
		p.name, p.pid = p.words[0], len(p.programs)
	})
	p.bank.note("starts %s", strings.Join(p.words, " "))
	go p.run()
	return p.pid, nil
}

func (p *simulatedProgram) Write(keys []byte) (int, error) {
	line := strings.TrimSuffix(string(keys), enterKey)
	p.bank.note("types %q to %s", line, p.name)
	p.actor.print(line + "\n")
	time.Sleep(instant / 3) // a program that has just printed goes on at another moment
	p.bank.change(func() { p.input = supervisor.InputIgnored })
	p.lines <- line
	return len(keys), nil
}

func (p *simulatedProgram) print(text string) {
	p.actor.print(text)
	time.Sleep(instant)
}

func (p *simulatedProgram) has(habit string) bool { return slices.Contains(p.words, habit) }

// delay takes a random time up to a limit, and reports whether the bank still runs.
func (p *simulatedProgram) delay(limit time.Duration) bool {
	return p.sleep(10*instant + time.Duration(p.random.Int64N(int64(limit))))
}

func (p *simulatedProgram) sleep(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-p.bank.closed:
		return false
	}
}

// ask prints a question, and returns the words of the answer, or nil if the bank was closed.
func (p *simulatedProgram) ask(question string) []string {
	p.bank.change(func() { p.input = supervisor.InputAwaited })
	p.print(question)
	select {
	case line := <-p.lines:
		p.delay(40 * time.Millisecond)
		return append(strings.Fields(line), "")
	case <-p.bank.closed:
		return nil
	}
}

func (p *simulatedProgram) exit(how sandbox.Result) {
	p.bank.change(func() { p.end(how) })
}

func (p *simulatedProgram) run() {
	p.delay(700 * time.Millisecond)
	prompt := "> "
	switch number, isServer := strings.CutPrefix(p.name, "node"); {
	case p.name == "prepare":
		p.exit(sandbox.Success)
		return
	case isServer:
		prompt = "node> "
		p.bank.change(func() { p.ports = append(p.ports, 5000+int(numberOf(number))) })
		p.print("listening\n")
	case len(p.words) > 1:
		p.load(p.words[1])
	}

	if p.has("throws") {
		p.print("Exception in thread \"worker\" java.lang.Error: lost\n\tat Node.run(Node.java:42)\n")
	}
	if p.has("menu") {
		prompt = "1. go\n2. show\n" + prompt
	}
	if p.has("bare") {
		prompt = ""
	}
	if p.has("runs") {
		p.runSet()
	}
	for p.has("all") && len(p.sets) > 0 {
		p.print(fmt.Sprintf("Set %d\n", p.sets[0].Number))
		p.runSet()
		p.show(1, 2, 3, 4, 5, 6)
	}
	for words := p.ask(prompt); words != nil; words = p.ask(prompt) {
		p.obey(words)
	}
}

func numberOf(word string) int64 {
	n, _ := strconv.ParseInt(word, 10, 64) // 0 is no item
	return n
}

func (p *simulatedProgram) load(path string) {
	data, _ := os.ReadFile(path) // the word may be a habit
	if file, err := testset.Parse("t.csv", data); err == nil {
		p.sets = file.Sets
	}
}

func (p *simulatedProgram) obey(words []string) {
	switch words[0] {
	case "load":
		p.load(words[1])
	case "go":
		if p.has("sure") {
			p.ask("Sure? ")
		}
		if p.has("early") {
			p.print("> ")
		}
		p.runSet()
	case "pay":
		p.transfer(numberOf(words[1]), numberOf(words[2]), numberOf(words[3]))
	case "show":
		if words[1] == "" {
			words = append(words[:1], p.ask("Which item: ")...)
		}
		if p.has("late") {
			p.print("> ")
			p.delay(2 * time.Second)
		}
		p.show(numberOf(append(words, "")[1]))
	case "db":
		p.show(1, 2, 3, 4, 5, 6, 7, 8, 9)
	case "fail", "recover", "skip":
	default:
		p.print("unknown command\n")
	}
}

func (p *simulatedProgram) runSet() {
	if len(p.sets) == 0 {
		return
	}
	for _, c := range p.sets[0].Commands {
		if c.Kind == testset.Transfer {
			p.transfer(c.From, c.To, c.Amount)
		}
	}
	p.sets = p.sets[1:]
	p.delay(time.Second)
	p.print("finished\n")
}

func (p *simulatedProgram) transfer(from, to, amount int64) {
	p.delay(400 * time.Millisecond)
	if amount == 7 {
		p.misbehave()
	}
	result := "aborted"
	p.bank.change(func() {
		if moved := p.bank.balances; 10+moved[from] >= amount {
			moved[from], moved[to], result = moved[from]-amount, moved[to]+amount, "committed"
		}
	})
	p.print(fmt.Sprintf("%d to %d %s\n", from, to, result))
}

func (p *simulatedProgram) misbehave() {
	switch {
	case p.has("slow"):
		p.sleep(25 * time.Second)
	case p.has("sleeps"):
		p.sleep(100 * time.Second)
	case p.has("hangs"), p.has("spins"):
		p.bank.change(func() { p.busy = p.has("spins") })
		select { // only `on_timeout` ends it
		case <-p.lines:
			p.delay(40 * time.Millisecond)
		case <-p.bank.closed:
		}
	case p.has("quits"):
		p.print("panic: no leader\n")
		p.exit("exit status 2")
	case p.has("kills"):
		server := locked(p.stage, func() *actor { return p.named("node2") })
		server.print("panic: no log\n")
		time.Sleep(instant)
		p.bank.change(func() { server.end("exit status 2") })
	}
}

// show prints the balances of a server, or in the client those of all nodes.
func (p *simulatedProgram) show(items ...int64) {
	moved := locked(p.stage, func() map[int64]int64 { return maps.Clone(p.bank.balances) })
	for _, node := range []string{"1", "2", "3"} {
		if strings.HasPrefix(p.name, "node") && p.name != "node"+node {
			continue
		}
		var pairs []string
		for _, item := range items {
			pairs = append(pairs, fmt.Sprintf("%d: %d", item, 10+moved[item]))
		}
		p.delay(30 * time.Millisecond)
		p.print(fmt.Sprintf("n%s: {%s}\n", node, strings.Join(pairs, ", ")))
	}
}
