package transcript

import (
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"paxbank/internal/yamlfile"
)

// pausedBeforeClient returns the proposal in which the client starts a time after the process before it, or nil. That
// process is a field of the base, so the base is edited:
//
//	servers: ./node    becomes    servers: {start: ./node, ready: 4s}
func (p *Proposal) pausedBeforeClient(pause time.Duration) *Proposal {
	root := (&yamlfile.Reader{}).Document([]byte(p.base))
	if root == nil {
		return nil
	}
	process := lastProcess(root)
	if process == nil {
		return nil
	}
	addReady(process, roundUp(pause))

	base, err := yaml.Marshal(root)
	if err != nil {
		return nil
	}
	next := *p
	next.base = strings.TrimSpace(string(base)) + "\n"
	return next.with()
}

// lastProcess returns the servers or the process that a description has last, or nil.
func lastProcess(root *yaml.Node) (process *yaml.Node) {
	for pair := range slices.Chunk(root.Content, 2) {
		switch key, value := pair[0].Value, pair[1]; {
		case key == FromServers:
			process = value
		case key == "processes" && len(value.Content) > 0:
			process = value.Content[len(value.Content)-1]
		}
	}
	return process
}

// addReady adds a value to the `ready` of a process, beside those that it has.
func addReady(process *yaml.Node, value string) {
	text := func(s string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: s} }
	if command := *process; command.Kind == yaml.ScalarNode {
		*process = yaml.Node{Kind: yaml.MappingNode, Style: yaml.FlowStyle, Content: []*yaml.Node{text("start"), &command}}
	}

	for pair := range slices.Chunk(process.Content, 2) {
		if pair[0].Value != "ready" {
			continue
		}
		if pair[1].Kind != yaml.SequenceNode {
			pair[1] = &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle, Content: []*yaml.Node{pair[1]}}
		}
		pair[1].Content = append(pair[1].Content, text(value))
		return
	}
	process.Content = append(process.Content, text("ready"), text(value))
}
