package operator

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"paxbank/client/console/emulator"
	"paxbank/client/console/transcript"
	"paxbank/client/input/testset"
	"paxbank/client/support/sandbox"
	"paxbank/internal/topology"
)

// processes has the host of a session, and a terminal for each process and each log file that is followed.
type processes struct {
	options   *Options
	workspace *workspace
	down      *downNodes

	host      Host      // nil before openHost
	client    *terminal // an empty one until the client is started
	terminals []*terminal
	printed   chan struct{} // gets a value when some terminal has more output
	polled    time.Time
	onClose   []func()
}

func newProcesses(o *Options, w *workspace, down *downNodes) *processes {
	return &processes{options: o, workspace: w, down: down, client: &terminal{screen: emulator.New()}, printed: make(chan struct{}, 1)}
}

func (p *processes) openHost(step sandbox.Step) (err error) {
	start := p.options.Host
	if start == nil {
		start = startSystem
	}
	p.host, err = start(step)
	if err == nil && p.options.Follow != nil {
		p.callOnClose(p.options.Follow(p.host.PID()))
	}
	return err
}

// callOnClose has a function called before the processes are ended. It may be nil.
func (p *processes) callOnClose(f func()) {
	if f != nil {
		p.onClose = append(p.onClose, f)
	}
}

// close ends all processes. It may be called again.
func (p *processes) close() (err error) {
	for _, f := range p.onClose {
		f()
	}
	if p.host != nil {
		p.host.Close()
	}
	for _, t := range p.terminals {
		err = errors.Join(err, t.close())
	}
	p.onClose, p.terminals = nil, nil
	return err
}

// addTerminal adds a terminal without a process. node is "" unless the terminal has the output of a node.
func (p *processes) addTerminal(name, node string) (*terminal, error) {
	t, err := newTerminal(name, node, p.options, p.printed)
	p.terminals = append(p.terminals, t)
	return t, err
}

func (p *processes) addClient() (_ *terminal, err error) {
	p.client, err = p.addTerminal(clientName, "")
	return p.client, err
}

// named returns the terminal of a process, or nil. A node is found by its number, so S3 is n3.
func (p *processes) named(name string) *terminal {
	if name == "" || name == "client" {
		return p.client
	}
	number := testset.NodeNumber(name)
	for _, t := range p.terminals {
		if t.name == name || number > 0 && testset.NodeNumber(t.name) == number {
			return t
		}
	}
	return nil
}

// others returns the terminals of the processes beside the client.
func (p *processes) others() []*terminal {
	return slices.DeleteFunc(slices.Clone(p.terminals), func(t *terminal) bool { return t == p.client || t.pid == 0 })
}

// input says whether the process of a terminal waits for a line.
func (p *processes) input(t *terminal) input { return t.input(p.host) }

// followFiles adds a terminal for each log file that `read_from` names, as in "node{number}.log".
func (p *processes) followFiles() error {
	description, bank := p.options.Console, p.options.Topology
	path := description.ReadFrom
	namesProcesses := path == transcript.FromServers || p.named(path) != nil
	if path == "" || namesProcesses {
		return nil
	}

	nodes := []string{""}
	if _, byNode := (transcript.Command{path}).Each(); byNode {
		nodes = topology.IDs(bank.Nodes())
	}
	for _, node := range nodes {
		t, err := p.addTerminal(cmp.Or(node, clientName)+".file", node)
		if err != nil {
			return err
		}
		t.followFile(description.OfNode(bank, node).Fill(path))
	}
	return nil
}

// readFiles adds to their terminals what the log files have gained.
func (p *processes) readFiles() error {
	for _, t := range p.terminals {
		if err := t.readFile(p.host); err != nil {
			return inField("read_from", err)
		}
	}
	return nil
}

// isReadFrom reports whether `read_from` names a terminal.
func (p *processes) isReadFrom(t *terminal) bool {
	from := p.options.Console.ReadFrom
	return t.path != "" || t.name == from || from == transcript.FromServers && t.node != ""
}
