package transcript

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Listening has the ports on which a program's processes listen before the steps of its start, in ascending order.
// A step is one of the constants, or the name of a further process.
type Listening map[string][]int

// The steps of a start besides those of further processes.
const (
	BeforeServers  = FromServers
	BeforeClient   = "client"
	BeforeLoad     = "load"
	BeforeFirstSet = "first_set"
)

// steps returns the steps of a start in their order.
func (c *Console) steps() (steps []string) {
	processes := func(afterServers bool) {
		for _, p := range c.Processes {
			if p.AfterServers == afterServers {
				steps = append(steps, p.Name)
			}
		}
	}
	processes(false)
	clientFirst := c.Servers != nil && c.Servers.AfterClient
	if clientFirst {
		steps = append(steps, BeforeClient)
	}
	steps = append(steps, BeforeServers)
	processes(true)
	if !clientFirst {
		steps = append(steps, BeforeClient)
	}
	return append(steps, BeforeLoad, BeforeFirstSet)
}

func (r *consoleReader) listening(c *Console) {
	n := r.f["listening"]
	if n == nil {
		return
	}
	c.Listening = Listening{}
	r.file.Pairs(n, "listening", "a mapping of steps to ports", func(key, value *yaml.Node) {
		if !slices.Contains(c.steps(), key.Value) {
			r.file.Bad(key.Line, "listening: there is no step %q; there are %s", key.Value, strings.Join(c.steps(), ", "))
		}
		c.Listening[key.Value] = slices.Sorted(slices.Values(r.ports(value, "listening")))
	})
}

// WithListening returns the proposal with the ports that its starts wait for. Each is named at its first step.
func (p *Proposal) WithListening(l Listening, why string) *Proposal {
	var entries []string
	named := map[int]bool{}
	loads := p.Console.Load != nil || p.Console.RunsFirst && p.Console.Answers != nil
	for _, step := range p.Console.steps() {
		if step == BeforeLoad && !loads || step == BeforeFirstSet && p.Console.RunsFirst {
			continue
		}
		ports := slices.DeleteFunc(slices.Clone(l[step]), func(port int) bool { return named[port] })
		for _, port := range ports {
			named[port] = true
		}
		if len(ports) > 0 {
			entries = append(entries, step+": ["+portRanges(ports)+"]")
		}
	}
	if entries == nil {
		return p.without("listening").with()
	}
	return p.with(Field{Text: "listening: {" + strings.Join(entries, ", ") + "}", Sure: true, Why: "paxbank starts each of these only when its ports are open; " + why})
}

// portRanges writes ascending ports as in 5001-5009, 6380.
func portRanges(ports []int) string {
	var ranges []string
	for len(ports) > 0 {
		n := 1
		for n < len(ports) && ports[n] == ports[0]+n {
			n++
		}
		text := fmt.Sprint(ports[0])
		if n > 1 {
			text += fmt.Sprint("-", ports[n-1])
		}
		ranges, ports = append(ranges, text), ports[n:]
	}
	return strings.Join(ranges, ", ")
}

// Listened returns the ports that listened before the steps of the recording.
func (p *Proposal) Listened() Listening { return p.times.listened }

// listenedOf adds to the ports of a recording's start those that listened when its first set began.
func (l *learner) listenedOf(r *Recording, w way) Listening {
	all := Listening{}
	maps.Copy(all, r.Listened)
	if w.next == nil || w.runsFirst && !w.typed {
		if first := &l.commands[0]; first.process == "" && l.nodesShown(first, false) == 0 { // it may begin the first set
			all[BeforeLoad] = first.listening
		}
		return all
	}
	first := l.position(w.next)
	all[BeforeFirstSet] = l.commands[first].listening
	if first > 0 {
		all[BeforeLoad] = l.commands[0].listening
	}
	return all
}

// chosenPorts returns the ports that will be the same at the next start. The system hands out high ones at random,
// but many programs count up from gRPC's example or from another high port.
func chosenPorts(ports []int) []int {
	const firstEphemeral, grpcExample = 32768, 50051
	return slices.DeleteFunc(slices.Clone(ports), func(port int) bool {
		counted := port == grpcExample || slices.Contains(ports, port-1) || slices.Contains(ports, port+1)
		return port >= firstEphemeral && !counted
	})
}
