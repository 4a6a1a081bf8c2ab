package harness

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"paxbank/client/console/operator"
	"paxbank/client/console/supervisor"
	"paxbank/client/support/sandbox"
	"paxbank/internal/clock"
)

// scriptedDescription tells paxbank how to operate a scriptedConsole.
const scriptedDescription = `start: bank
prompt: '> '
type: {transfer: 'pay {from} {to} {amount}'}
ask: ['show {item}']
settle: 100ms
deadline: 5s
`

// scriptedConsole is one start of a console that does what a script says. It is the operator's host, the only
// terminal of that host, and the program in that terminal.
type scriptedConsole struct {
	run    *scriptedRun
	number int // of this start, from 1

	output  *io.PipeReader
	screen  *io.PipeWriter
	typed   chan string
	kill    context.CancelFunc
	reading atomic.Bool
	crashed atomic.Bool
}

func (r *scriptedRun) startConsole(sandbox.Step) (operator.Host, error) {
	c := &scriptedConsole{run: r, number: r.count("start"), typed: make(chan string, 100), kill: func() {}}
	c.output, c.screen = io.Pipe()
	return c, nil
}

func (c *scriptedConsole) log(format string, args ...any) {
	c.run.log(fmt.Sprint("console ", c.number), format, args...)
}

// main is the program. It returns when it is killed or crashes.
func (c *scriptedConsole) main(ctx context.Context) {
	defer c.screen.Close()
	time.Sleep(200*time.Millisecond + time.Duration(c.number*c.number)*1009*time.Nanosecond)
	if c.run.script.nth("starts", c.number, "works") == "fails" {
		c.log("fails to start")
		c.crashed.Store(true)
		return
	}

	c.log("has started")
	gains := map[int]int{} // by item
	for ctx.Err() == nil && !c.crashed.Load() {
		c.print("> ")
		c.reading.Store(true)
		select {
		case line := <-c.typed:
			c.print(line + "\n")
			c.obey(ctx, line, gains)
		case <-ctx.Done():
		}
	}
}

// obey executes a typed line. Transfers of a calibration always commit.
func (c *scriptedConsole) obey(ctx context.Context, line string, gains map[int]int) {
	var command string
	var item, to, amount int
	fmt.Sscan(line, &command, &item, &to, &amount)
	if command == "show" {
		c.print(fmt.Sprintf("n1: %d\n", 10+gains[item]))
		return
	}

	behavior := "commits"
	if amount == scriptedAmount {
		set := item / 10
		var takes time.Duration
		behavior, takes = c.run.script.execution(set, c.run.count(fmt.Sprint("set ", set)))
		if behavior == "hangs" {
			takes = time.Hour
		}
		if clock.Sleep(ctx, takes+time.Duration(set)*17*time.Microsecond) != nil {
			behavior = "is cancelled"
		}
		c.log("set %d %s", set, behavior)
	}

	switch behavior {
	case "commits":
		gains[item] -= amount
		gains[to] += amount
	case "creates money":
		gains[item] -= amount
		gains[to] += amount + 1
	case "loses the credit":
		gains[item] -= amount
	case "crashes":
		c.print("Traceback (most recent call last):\n  File \"bank.py\", line 7, in pay\n    x\nKeyError: 3\n")
		c.crashed.Store(true)
	}
}

func (c *scriptedConsole) print(text string) {
	io.WriteString(c.screen, strings.ReplaceAll(text, "\n", "\r\n"))
}

// The methods of operator.Host.

func (c *scriptedConsole) OpenTerminal(bool) (operator.Device, error) {
	return scriptedTerminal{c}, nil
}
func (c *scriptedConsole) PID() int                                  { return 0 }
func (c *scriptedConsole) Busy() bool                                { return false }
func (c *scriptedConsole) Bound(int) (bool, error)                   { return false, nil }
func (c *scriptedConsole) Lingers(int) bool                          { return false }
func (c *scriptedConsole) Listeners() int                            { return 0 }
func (c *scriptedConsole) Listening() []int                          { return nil }
func (c *scriptedConsole) End() sandbox.End                          { return sandbox.End{} }
func (c *scriptedConsole) Read(string, int64) ([]byte, int64, error) { return nil, 0, nil }

func (c *scriptedConsole) Kill(int) error {
	c.kill()
	return nil
}

func (c *scriptedConsole) Close() {
	c.kill()
	c.screen.Close()
	c.run.logDetail(fmt.Sprint("host ", c.number), "is closed")
}

func (c *scriptedConsole) Exits() (map[int]sandbox.Result, error) {
	if c.crashed.Load() {
		return map[int]sandbox.Result{1: "exit status 2"}, nil
	}
	return nil, nil
}

func (c *scriptedConsole) Input(int) supervisor.Input {
	if c.reading.Load() {
		return supervisor.InputAwaited
	}
	return supervisor.InputIgnored
}

// scriptedTerminal is the operator's side of the terminal of a scriptedConsole.
type scriptedTerminal struct{ console *scriptedConsole }

func (t scriptedTerminal) Read(p []byte) (int, error)  { return t.console.output.Read(p) }
func (t scriptedTerminal) Close() error                { return t.console.output.Close() }
func (t scriptedTerminal) HandOverKey() (string, bool) { return "\x04", true }
func (t scriptedTerminal) HasUnreadInput() bool        { return len(t.console.typed) > 0 }

func (t scriptedTerminal) Spawn(supervisor.Program) (pid int, err error) {
	ctx, kill := context.WithCancel(context.Background())
	t.console.kill = kill
	t.console.run.programs.Go(func() { t.console.main(ctx) })
	return 1, nil
}

func (t scriptedTerminal) Write(keys []byte) (int, error) {
	t.console.reading.Store(false)
	t.console.typed <- strings.TrimSuffix(string(keys), "\r")
	return len(keys), nil
}
