package transcript

import (
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"

	"go.yaml.in/yaml/v4"

	"paxbank/client/input/testset"
)

// Process is a program that runs beside the client, in its own terminal.
type Process struct {
	Name, Start, Dir string
	// Prompt is shown when it waits for a command.
	Prompt *regexp.Regexp
	// It is ready when it has printed Ready, uses Port and has run for Delay, as far as these are set.
	Ready *regexp.Regexp
	Port  int
	Delay time.Duration
	// AfterServers: it is started after the servers, since it stands below them in the description.
	AfterServers bool
	// For servers: AfterClient starts them last, for a client that they connect to, and Gap is the time
	// between two of them.
	AfterClient bool
	Gap         time.Duration
}

const (
	// FromServers is the ReadFrom of answers that appear in the terminals of the nodes.
	FromServers = "servers"
	// KillServer and StartServer stand in place of a typed line, for a node's process.
	KillServer, StartServer = "Kill", "Start"

	// maxProcesses leaves room for a database and a client for each node of a large bank.
	maxProcesses = 64
)

var processName = regexp.MustCompile(`^[a-zA-Z][\w-]{0,31}$`)

// HasProcesses reports whether anything runs beside the client.
func (c *Console) HasProcesses() bool { return c.Servers != nil || len(c.Processes) > 0 }

// RunsInCopy reports whether every start gets a new copy of the working directory, so that no
// database is left from the last one and no file of the user is replaced.
func (c *Console) RunsInCopy() bool {
	return c.HasProcesses() || c.TestSet != "" || c.Setup != nil || c.Type != nil || c.RestartEachSet
}

// Target splits a line such as "@n3 PrintDB" into the process and what is typed there. The process
// is "" for a line without one.
func (c *Console) Target(line string) (process, typed string) {
	first, rest, _ := strings.Cut(line, " ")
	name, marked := strings.CutPrefix(first, "@")
	node := c.Servers != nil && (name == NodePlace || name == "{from}" || testset.NodeNumber(name) > 0)
	if marked && node && name == "{from}" && c.accounts != nil {
		return "{" + senderProcess + "}", rest
	}
	if marked && (node || name == "client" || slices.ContainsFunc(c.Processes, func(p Process) bool { return p.Name == name })) {
		return name, rest
	}
	return "", line
}

// Port returns the port of the node at a position of the bank, or 0.
func (c *Console) Port(position int) int {
	switch {
	case len(c.Ports) == 1:
		return c.Ports[0] + position
	case position < len(c.Ports):
		return c.Ports[position]
	}
	return 0
}

// processes reads what is started, and where its files are.
func (r *consoleReader) processes(c *Console) {
	c.Dir, c.TestSet, c.ReadFrom = r.localPath(r.f["dir"], "dir"), r.testSetPath(r.f["testset"]), r.localPath(r.f["read_from"], "read_from")
	c.Ports, c.OpenPorts = r.ports(r.f["port"], "port"), r.ports(r.f["open_ports"], "open_ports")
	for _, n := range r.oneOrMore(r.f["setup"], "setup") {
		c.Setup = append(c.Setup, r.commandLine(n, "setup"))
	}
	r.file.Pairs(r.f["env"], "env", "a mapping of variables to their values", func(key, value *yaml.Node) {
		if value.Kind != yaml.ScalarNode {
			r.file.Bad(key.Line, "env: the value of %s must be text; put it in quotes", key.Value)
		}
		c.Env = append(c.Env, key.Value+"="+value.Value)
	})
	servers := r.f["servers"]
	if servers != nil {
		p := r.process(c, servers, "servers")
		c.Servers = &p
		if p.Port != 0 && c.Ports == nil {
			c.Ports = []int{p.Port}
		}
		for _, m := range placeholder.FindAllStringSubmatch(strings.ReplaceAll(p.Start, "${", ""), -1) {
			if !slices.Contains(serverPlaceholders, m[1]) {
				r.file.Bad(servers.Line, "servers: there is no placeholder %s; there are {%s}", m[0], strings.Join(serverPlaceholders, "}, {"))
			} else if strings.HasPrefix(m[1], "port") && c.Ports == nil {
				r.file.Bad(servers.Line, "servers: %s needs the port of the first node, such as port: 5001", m[0])
			}
		}
	}
	if n := r.f["processes"]; n != nil {
		r.file.Pairs(n, "processes", "a mapping of names to commands", func(key, value *yaml.Node) {
			if !processName.MatchString(key.Value) || testset.NodeNumber(key.Value) > 0 || slices.Contains([]string{"client", "console", "setup", FromServers}, key.Value) {
				r.file.Bad(key.Line, "processes: %q cannot name a process; use a word such as database", key.Value)
			}
			p := r.process(c, value, key.Value)
			p.AfterServers = servers != nil && servers.Line < n.Line
			c.Processes = append(c.Processes, p)
		})
		if len(c.Processes) > maxProcesses {
			r.file.Bad(n.Line, "processes: at most %d can be started", maxProcesses)
		}
	}
	if c.ReadFrom == FromServers && servers == nil {
		r.file.Bad(r.f["read_from"].Line, "read_from: servers needs `servers`, the command that starts a node")
	}
}

// process reads a command, or a mapping with one.
func (r *consoleReader) process(c *Console, n *yaml.Node, name string) Process {
	p := Process{Name: name, Dir: c.Dir}
	if n.Kind != yaml.MappingNode {
		p.Start = r.commandLine(n, name)
		return p
	}
	known, after := []string{"start", "dir", "ready", "prompt"}, ""
	if name == FromServers {
		known = append(known, "after", "gap")
	}
	f := r.file.Mapping(n, name, known...)
	r.file.Choice(f, "after", &after, "client")
	r.duration(f, "gap", &p.Gap)
	p.AfterClient = after != ""
	if r.file.Text(f, "start", &p.Start); strings.TrimSpace(p.Start) == "" {
		r.file.Bad(n.Line, "%s lacks start, the command", name)
	}
	if f["dir"] != nil {
		p.Dir = r.localPath(f["dir"], "dir")
	}
	if prompt := f["prompt"]; prompt != nil {
		p.Prompt = r.compile(prompt.Line, "prompt", prompt.Value, false)
	}
	for _, ready := range r.oneOrMore(f["ready"], "ready") {
		if port, err := strconv.ParseUint(ready.Value, 10, 16); err == nil {
			p.Port = int(port)
		} else if delay, err := time.ParseDuration(ready.Value); err == nil {
			p.Delay = delay
		} else {
			p.Ready = r.compile(ready.Line, "ready", ready.Value, false)
		}
	}
	return p
}

func (r *consoleReader) commandLine(n *yaml.Node, what string) string {
	if n.Kind != yaml.ScalarNode || strings.TrimSpace(n.Value) == "" {
		r.file.Bad(n.Line, "%s must be a command", what)
	}
	return n.Value
}

// testSetPath reads a path inside the project, or an absolute one, which then exists only in the sandbox.
func (r *consoleReader) testSetPath(n *yaml.Node) string {
	if n != nil && path.IsAbs(n.Value) {
		return path.Clean(n.Value)
	}
	return r.localPath(n, "testset")
}

// localPath reads a path that stays inside the project.
func (r *consoleReader) localPath(n *yaml.Node, what string) string {
	if n == nil {
		return ""
	}
	clean := path.Clean(n.Value)
	if n.Value == "" || path.IsAbs(clean) || strings.HasPrefix(clean+"/", "../") {
		r.file.Bad(n.Line, "%s must be a path inside the project, from its top directory, got %q", what, n.Value)
	}
	return clean
}

// ports reads ports and ranges such as 5001-5009, or none.
func (r *consoleReader) ports(field *yaml.Node, key string) (all []int) {
	for _, n := range r.oneOrMore(field, key) {
		if n == field && n.Value == "none" {
			return []int{}
		}
		from, to, isRange := strings.Cut(n.Value, "-")
		if !isRange {
			to = from
		}
		first, errFirst := strconv.ParseUint(from, 10, 16)
		last, errLast := strconv.ParseUint(to, 10, 16)
		if errFirst != nil || errLast != nil || first == 0 || last < first || len(all) > 1<<16 {
			r.file.Bad(n.Line, "%s must be ports from 1 to 65535, such as 5001 or 5001-5009, got %q", key, n.Value)
			return nil
		}
		for port := first; port <= last; port++ {
			all = append(all, int(port))
		}
	}
	return all
}
