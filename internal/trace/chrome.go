package trace

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
)

// chromeEvent is an event of the Trace Event Format of Chrome, which ui.perfetto.dev reads.
type chromeEvent struct {
	Name     string         `json:"name"`
	Category string         `json:"cat,omitzero"`
	Phase    string         `json:"ph"`
	Time     int64          `json:"ts"`
	Duration int64          `json:"dur,omitzero"`
	Process  int            `json:"pid"`
	Thread   int            `json:"tid"`
	ID       string         `json:"id,omitzero"`
	Binding  string         `json:"bp,omitzero"`
	Scope    string         `json:"s,omitzero"`
	Args     map[string]any `json:"args,omitzero"`
}

// The rows of a node. Commands and locks have rows of their own, since they overlap.
const (
	rowMessages = 1
	rowLog      = 2
)

// Chrome writes traces in the Trace Event Format of Chrome. Every node is a process, and so
// are the clients. Messages are arrows between processes.
func Chrome(w io.Writer, traces ...*Trace) error {
	var out []chromeEvent
	base := int64(0)
	for i, t := range traces {
		c := &chrome{t: t, base: base, set: i, pid: map[string]int{"": i*1000 + 1}}
		c.processes()
		c.commands()
		c.events()
		out = append(out, c.out...)
		base += t.End + 1000
	}
	return json.NewEncoder(w).Encode(map[string]any{"displayTimeUnit": "ms", "traceEvents": out})
}

type chrome struct {
	t    *Trace
	base int64 // sets follow each other
	set  int
	pid  map[string]int
	out  []chromeEvent
}

func (c *chrome) add(e chromeEvent) {
	e.Time += c.base
	c.out = append(c.out, e)
}

func (c *chrome) processes() {
	name := func(pid, sort int, text string) {
		c.out = append(c.out, chromeEvent{Name: "process_name", Phase: "M", Process: pid, Args: map[string]any{"name": text}},
			chromeEvent{Name: "process_sort_index", Phase: "M", Process: pid, Args: map[string]any{"sort_index": sort}})
	}
	name(c.pid[""], c.pid[""], fmt.Sprintf("set %d: client", c.t.Set))
	for _, cl := range c.t.Clusters {
		for _, n := range cl.Nodes {
			pid := c.set*1000 + len(c.pid) + 1
			c.pid[n] = pid
			name(pid, pid, fmt.Sprintf("set %d: %s (%s)", c.t.Set, n, cl.ID))
			for row, text := range map[int]string{rowMessages: "messages", rowLog: "log"} {
				c.out = append(c.out, chromeEvent{Name: "thread_name", Phase: "M", Process: pid, Thread: row, Args: map[string]any{"name": text}})
			}
		}
	}
}

// span adds something that may overlap with others of its kind.
func (c *chrome) span(name, category, id string, pid int, from, to int64, args map[string]any) {
	id = fmt.Sprintf("%d/%s", c.set, id)
	c.add(chromeEvent{Name: name, Category: category, Phase: "b", Time: from, Process: pid, ID: id, Args: args})
	c.add(chromeEvent{Name: name, Category: category, Phase: "e", Time: max(from, to), Process: pid, ID: id})
}

func (c *chrome) commands() {
	for i := range c.t.Commands {
		cmd := &c.t.Commands[i]
		args := map[string]any{"line": cmd.Line, "outcome": cmd.Outcome}
		if cmd.Message != "" {
			args["message"] = cmd.Message
		}
		c.span(cmd.Text, "command", fmt.Sprintf("command-%d", i+1), c.pid[""], cmd.Start, cmd.End, args)
	}
}

func (c *chrome) events() {
	type lock struct {
		node string
		item int64
	}
	locked := map[lock]Event{}
	unlock := func(l lock, at int64) {
		e, ok := locked[l]
		if !ok {
			return
		}
		delete(locked, l)
		c.span(fmt.Sprintf("%d locked", l.item), "lock", fmt.Sprintf("lock-%s-%d", l.node, l.item), c.pid[l.node], e.Time, at, c.args(&e))
	}
	held := func(node string) (list []lock) {
		for l := range locked {
			if node == "" || l.node == node {
				list = append(list, l)
			}
		}
		slices.SortFunc(list, func(a, b lock) int {
			if a.node != b.node {
				return strings.Compare(a.node, b.node)
			}
			return int(max(-1, min(1, a.item-b.item)))
		})
		return list
	}
	for i := range c.t.Events {
		e := &c.t.Events[i]
		switch e.Kind {
		case Send:
			c.message(i, e)
		case Logs, Apply:
			name := strings.TrimSpace(fmt.Sprintf("%d %s", e.Seq, e.Phase))
			if e.Kind == Apply {
				name += " applied"
			} else {
				name += " on disk"
			}
			c.add(chromeEvent{Name: name, Category: string(e.Kind), Phase: "i", Scope: "t", Time: e.Time, Process: c.pid[e.Node], Thread: rowLog, Args: c.args(e)})
		case Lock:
			locked[lock{e.Node, e.Item}] = *e
		case Unlock:
			unlock(lock{e.Node, e.Item}, e.Time)
		case Lead:
			name := "leads"
			if !e.On {
				name = "no longer leads"
				for _, l := range held(e.Node) {
					unlock(l, e.Time)
				}
			}
			c.add(chromeEvent{Name: name, Category: "lead", Phase: "i", Scope: "p", Time: e.Time, Process: c.pid[e.Node], Thread: rowLog})
		case Link:
			name := "can call " + e.To
			if !e.On {
				name = "cannot call " + e.To
			}
			c.add(chromeEvent{Name: name, Category: "link", Phase: "i", Scope: "t", Time: e.Time, Process: c.pid[e.Node], Thread: rowMessages})
		}
	}
	for _, l := range held("") {
		unlock(l, c.t.End)
	}
}

// message adds a message: a short slice at both ends, and an arrow that joins them.
func (c *chrome) message(i int, e *Event) {
	// Perfetto drops a flow whose id is not a hexadecimal number.
	id, args := fmt.Sprintf("0x%x%08x", c.set+1, i), c.args(e)
	end := func(node, phase string, at int64) {
		c.add(chromeEvent{Name: string(e.Message), Category: "message", Phase: "X", Time: at, Duration: 1, Process: c.pid[node], Thread: rowMessages, Args: args})
		if e.Arrived != 0 {
			c.add(chromeEvent{Name: string(e.Message), Category: "message", Phase: phase, Binding: "e", Time: at, Process: c.pid[node], Thread: rowMessages, ID: id})
		}
	}
	end(e.Node, "s", e.Time)
	if e.Arrived != 0 {
		end(e.To, "f", e.Arrived)
	}
}

// args are the fields of an event that are set.
func (c *chrome) args(e *Event) map[string]any {
	args := map[string]any{}
	set := func(name string, value any, known bool) {
		if known {
			args[name] = value
		}
	}
	var lines []string
	for _, n := range e.Commands {
		lines = append(lines, fmt.Sprintf("%d %s", c.t.Commands[n-1].Line, c.t.Commands[n-1].Text))
	}
	set("commands", strings.Join(lines, ", "), lines != nil)
	set("text", e.Text, e.Text != "")
	set("item", e.Item, e.Item != 0)
	set("balance", fmt.Sprintf("%d → %d", e.Before, e.After), e.Kind == Apply)
	set("index", e.Index, e.Index != 0)
	set("lost", true, e.Lost)
	return args
}
